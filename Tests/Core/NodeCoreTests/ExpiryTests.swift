import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing
import Wire

/// Expiry goes through the log, and is written promptly.
@Suite struct ExpiryTests {
    private static func status(_ cluster: NodeCluster, _ hold: HoldID) -> HoldStatus? {
        guard let leader = cluster.leader else { return nil }
        return cluster.core(leader).inventory.hold(hold, at: .zero)?.status
    }

    @Test func aLapsedHoldsExpiryIsWrittenWithinASecond() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let hold = try #require(
            cluster.answer(to: sale.hold([0], key: "k", ttlSeconds: 3, number: 1))?.hold)
        let leader = try #require(cluster.leader)
        cluster.run(for: hold.expiresAt - cluster.wall(leader) - Milliseconds(20))
        #expect(Self.status(cluster, hold.id) == .held)
        cluster.run(for: .seconds(1))
        #expect(Self.status(cluster, hold.id) == .expired)
        #expect(cluster.core(leader).inventory.counts(of: sale.event)?.held == 0)
    }

    @Test func manyHoldsThatLapseTogetherAreWrittenWithinASecond() throws {
        var cluster = NodeCluster(nodes: 3) { $0.expiryStep.limit = 1 }
        let sale = cluster.openSale()
        for seat in 0..<NodeSale.seatCount {
            cluster.submit(
                sale.hold([seat], key: "\(seat)", ttlSeconds: 3, number: seat),
                to: cluster.leader ?? NodeID(1))
        }
        cluster.run(for: Milliseconds(2_900))
        let leader = try #require(cluster.leader)
        #expect(cluster.core(leader).inventory.activeHolds == NodeSale.seatCount)
        cluster.run(for: Milliseconds(1_200))
        #expect(cluster.core(leader).inventory.activeHolds == 0)
    }

    /// Buyers wait for the whole entry, however many shards have holds to expire.
    @Test func cleanupStepsOfAnEntryShareOneLimit() throws {
        var cluster = NodeCluster(nodes: 1, shardCount: 8) { $0.expiryStep.limit = 16 }
        _ = cluster.openSale()
        for number in 0..<16 {
            let sale = NodeSale(shardCount: 8, key: "event \(number)")
            _ = cluster.answer(to: NodeSale.newEvent(sale.event, ttlSeconds: 20))
            cluster.submit(sale.hold([0], key: "k", ttlSeconds: 20, number: number), to: NodeID(1))
        }
        cluster.run(for: .seconds(30))
        #expect(cluster.core(NodeID(1)).inventory.activeHolds == 0)
        let limits = try cluster.safety.committed.filter { $0.kind == .commands }.map { entry in
            try CommandBatch(decoding: entry.data).commands.map { command -> UInt32 in
                if case .shard(_, .expireDue(let step)) = command { step.limit } else { 0 }
            }
        }
        #expect(limits.contains { $0.count { $0 > 0 } > 1 })
        #expect(limits.allSatisfy { $0.reduce(0, +) <= 16 })
    }

    /// A former leader's step must not keep the next leader from proposing its own.
    @Test func expiryContinuesUnderTheNextLeader() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let hold = try #require(
            cluster.answer(to: sale.hold([0], key: "k", ttlSeconds: 2, number: 1))?.hold)
        let old = try #require(cluster.leader)
        cluster.run(for: Milliseconds(1_900))
        cluster.isolate(old)
        cluster.run(for: .seconds(3))
        cluster.healNetwork()
        cluster.elect()
        cluster.run(for: .seconds(1))
        #expect(Self.status(cluster, hold.id) == .expired)
        #expect(cluster.safety.violations == [])
    }

    /// Without a leader nothing expires, whatever the clocks say (etcd #15247).
    @Test func noHoldExpiresWithoutALeader() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let hold = try #require(
            cluster.answer(to: sale.hold([0], key: "k", ttlSeconds: 2, number: 1))?.hold)
        cluster.run(for: .seconds(1))
        for id in cluster.ids { cluster.isolate(id) }
        cluster.run(for: .seconds(10))
        for id in cluster.ids {
            #expect(cluster.core(id).inventory.hold(hold.id, at: .zero)?.status == .held)
        }
    }

    /// The stamp decides whether a hold has lapsed, even before its expiry is written. A commit
    /// that comes first in the log wins.
    @Test func theLogsOrderDecidesBetweenExpiryAndCommit() throws {
        for (wait, commit) in [
            (Milliseconds(-30), "order confirmed"), (Milliseconds(30), "hold expired"),
        ] {
            var cluster = NodeCluster(nodes: 3) { $0.expiryInterval = .seconds(60) }
            let sale = cluster.openSale()
            let hold = try #require(
                cluster.answer(
                    to: sale.hold([0], key: "k", ttlSeconds: 2, number: 1))?.hold)
            let leader = try #require(cluster.leader)
            cluster.run(for: hold.expiresAt - cluster.wall(leader) + wait)
            #expect(Self.status(cluster, hold.id) == .held)
            let answer = cluster.answer(to: sale.purchase(hold.id, key: "c", number: 2))
            #expect(answer.summary == commit)
        }
    }

    /// A retry doesn't show the hold as live, and a refusal doesn't list its seats as conflicts.
    @Test func aLapsedHoldIsShownAsSuchBeforeItsExpiryIsWritten() throws {
        var cluster = NodeCluster(nodes: 3) { $0.expiryInterval = .seconds(60) }
        let sale = cluster.openSale()
        let again = sale.hold([0], key: "k", ttlSeconds: 2, number: 1)
        let hold = try #require(cluster.answer(to: again)?.hold)
        #expect(cluster.answer(to: sale.hold([1], key: "m", number: 3)).summary == "held")
        let leader = try #require(cluster.leader)
        cluster.run(for: hold.expiresAt - cluster.wall(leader) + Milliseconds(30))
        let refused = cluster.answer(to: sale.hold([0, 1], key: "l", number: 2))
        guard case .outcome(.refused(.seatsUnavailable(let conflicts, in: _)))? = refused else {
            Issue.record("\(refused.summary)")
            return
        }
        #expect(conflicts.map(\.seat) == [SeatIndex(1)])
        #expect(cluster.answer(to: again).summary == "hold expired")
    }

    @Test func aLapsedSeatIsSoldBeforeItsExpiryIsWritten() throws {
        var cluster = NodeCluster(nodes: 3) { $0.expiryInterval = .seconds(60) }
        let sale = cluster.openSale()
        let hold = try #require(
            cluster.answer(to: sale.hold([0], key: "k", ttlSeconds: 2, number: 1))?.hold)
        let leader = try #require(cluster.leader)
        cluster.run(for: hold.expiresAt - cluster.wall(leader) + Milliseconds(30))
        #expect(cluster.answer(to: sale.hold([0], key: "l", number: 2)).summary == "held")
        #expect(Self.status(cluster, hold.id) == .expired)
    }
}
