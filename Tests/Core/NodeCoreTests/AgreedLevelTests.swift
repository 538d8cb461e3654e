import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// The agreed feature level is permanent. No member may forget it in a restart.
@Suite struct AgreedLevelTests {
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
        #expect(cluster.answer(to: sale.hold([1], key: "a", number: 1)).summary == "held")
        #expect(cluster.levelAtLeader == .current)
        #expect(cluster.safety.violations == [])
    }

    /// A node may lead before it has applied the end of its log, and before it gossips again.
    @Test func agreedLevelAppliesFromALeadersFirstEntry() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        for round in 0..<3 {
            let former = cluster.elect() ?? NodeID(1)
            let next = NodeID(former.rawValue % 3 + 1)
            cluster.crash(next)
            cluster.start(next)
            cluster.run(for: Milliseconds(100))
            _ = cluster.answer(to: .administer(.transferLeadership(to: next)), at: former)
            cluster.run(atMost: .seconds(5)) { $0.leader == next }
            let hold = sale.hold([round], key: "\(round)", number: round)
            #expect(cluster.answer(to: hold).summary == "held")
            #expect(cluster.levelAtLeader == .current)
        }
        #expect(cluster.safety.violations == [])
    }

    @Test func agreedLevelIsThatOfTheOldestMemberEvenWhileItIsDown() {
        var cluster = NodeCluster(nodes: 3) {
            if $0.raft.id == NodeID(3) { $0.featureLevel = .oldestWritten }
        }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(6))
        #expect(cluster.levelAtLeader == .oldestWritten)
        Self.restartWithoutTheThird(&cluster)
        #expect(cluster.answer(to: sale.hold([1], key: "a", number: 1)).summary == "held")
        #expect(cluster.levelAtLeader == .oldestWritten)
        #expect(cluster.safety.sale.inventory.appliedLevel == .oldestWritten)
    }
}

/// Nodes 1 and 2 stand for nodes of 0.7.0 with `feature_level_max` 14.
@Suite struct HeldBackTests {
    private static let new = NodeID(3)

    private static func cluster(old: [NodeID] = [NodeID(1), NodeID(2)]) -> NodeCluster {
        NodeCluster(nodes: 3) { if old.contains($0.raft.id) { $0.featureLevel = .v14 } }
    }

    @Test func newNodeDeclinesToLeadMembersThatAreHeldBack() throws {
        var cluster = Self.cluster()
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        _ = cluster.answer(to: .administer(.transferLeadership(to: Self.new)), at: leader)
        cluster.run(for: .seconds(5))
        #expect(cluster.answer(to: sale.hold([1], key: "a", number: 1)).summary == "held")
        #expect(cluster.leader != Self.new && cluster.levelAtLeader == .v14)
        #expect(cluster.core(Self.new).inventory.appliedLevel == .v14)
        #expect(cluster.safety.violations == [])
    }

    @Test func newNodeWithTheOnlyCompleteLogHandsItOverAndWritesNothing() throws {
        var cluster = Self.cluster()
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        let behind = NodeID(3 - leader.rawValue)
        cluster.isolate(behind)
        let first = sale.hold([1], key: "a", number: 1)
        #expect(cluster.answer(to: first).summary == "held")
        cluster.crash(leader)
        cluster.healNetwork()
        cluster.run(for: .seconds(10))
        #expect(cluster.leader == behind)
        #expect(cluster.answer(to: first).summary == "held again")
        #expect(cluster.answer(to: sale.hold([2], key: "b", number: 2)).summary == "held")
        #expect(cluster.core(Self.new).inventory.appliedLevel == .v14)
        #expect(cluster.safety.violations == [])
    }

    @Test func newNodesGoOnWhenTheLastMemberThatIsHeldBackDies() {
        var cluster = Self.cluster(old: [NodeID(1)])
        let sale = cluster.openSale()
        #expect(cluster.leader == NodeID(1))
        cluster.crash(NodeID(1))
        cluster.run(for: .seconds(5))
        #expect(cluster.answer(to: sale.hold([1], key: "a", number: 1)).summary == "held")
        #expect(cluster.safety.sale.inventory.appliedLevel == .oldestWritten)
        #expect(cluster.safety.violations == [])
    }
}

extension NodeCluster {
    /// The feature level in the leader's status.
    fileprivate var levelAtLeader: FeatureLevel? {
        mutating get {
            guard
                case .status(let status)? = leader.flatMap({
                    answer(to: .administer(.status), at: $0)
                })
            else {
                return nil
            }
            return status.featureLevel
        }
    }
}
