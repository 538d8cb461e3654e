import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// The agreed feature level is permanent. No member may forget it in a restart.
@Suite struct AgreedLevelTests {
    private static func pick(_ sale: NodeSale, _ number: Int) -> WriteOperation {
        var options = NewHoldOptions()
        options.pick = SeatPick(quantity: 1)
        return .hold(
            NewHold(
                event: sale.event, user: "u", key: "\(number)", seats: [], ttlSeconds: nil,
                options: options, holdBits: NodeSale.bits(number)))
    }

    private static func restartWithoutTheThird(_ cluster: inout NodeCluster) {
        for id in cluster.ids { cluster.crash(id) }
        for id in cluster.ids.dropLast() { cluster.start(id) }
        cluster.elect()
    }

    /// - Parameter hasSale: whether anything but the agreement was written before.
    @Test(arguments: [false, true])
    func agreedLevelSurvivesARestartWhileAMemberIsDown(hasSale: Bool) {
        var cluster = NodeCluster(nodes: 3)
        if hasSale { _ = cluster.openSale() }
        cluster.run(for: .seconds(6))
        for _ in 0..<2 {
            Self.restartWithoutTheThird(&cluster)
            cluster.run(for: .seconds(6))
        }
        let sale = cluster.openSale()
        #expect(cluster.answer(to: Self.pick(sale, 1)).summary == "held")
        #expect(cluster.safety.violations == [])
    }

    /// A node may lead before it has applied the end of its log, and before it gossips again.
    @Test func agreedLevelAppliesFromALeadersFirstEntry() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        for round in 0..<3 {
            let former = cluster.elect() ?? NodeID(1)
            let next = NodeID(former.rawValue % 3 + 1)
            cluster.crash(next)
            cluster.start(next)
            cluster.run(for: Milliseconds(100))
            _ = cluster.answer(to: .administer(.transferLeadership(to: next)), at: former)
            cluster.run(atMost: .seconds(5)) { $0.leader == next }
            #expect(cluster.answer(to: Self.pick(sale, round)).summary == "held")
        }
        #expect(cluster.safety.violations == [])
    }

    @Test func agreedLevelIsThatOfTheOldestMember() {
        var cluster = NodeCluster(nodes: 3) {
            if $0.raft.id == NodeID(3) { $0.featureLevel = .v5 }
        }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(6))
        #expect(cluster.answer(to: Self.pick(sale, 1)).summary == "membersAreOlder")
        Self.restartWithoutTheThird(&cluster)
        #expect(cluster.answer(to: Self.pick(sale, 2)).summary == "membersAreOlder")
    }
}
