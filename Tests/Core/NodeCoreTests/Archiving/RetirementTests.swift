import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing
import Wire

/// Past events are archived and purged automatically, under any leader.
@Suite struct RetirementTests {
    private static func cluster(
        archive: Int64, purge: Int64, stepMax: UInt32 = 2
    ) -> NodeCluster {
        NodeCluster(nodes: 3) {
            $0.retirement = RetentionPolicy(
                archiveAge: .seconds(archive), purgeAge: .seconds(purge), stepMax: stepMax)
            $0.feedAge = .seconds(purge)
        }
    }

    private static func stages(_ cluster: NodeCluster, _ event: EventID) -> Set<EventStage?> {
        Set(cluster.ids.map { cluster.core($0).inventory.stage(of: event) })
    }

    @Test func anEventIsArchivedThenPurged() throws {
        var cluster = Self.cluster(archive: 10, purge: 20)
        let sale = cluster.openSale()
        var orders: [OrderID] = []
        for seat in 0..<5 {
            let hold = try #require(
                cluster.answer(to: sale.hold([seat], key: "\(seat)", number: seat))?.hold)
            let answer = cluster.answer(to: sale.purchase(hold.id, key: "\(seat)", number: seat))
            orders.append(try #require(answer?.order).id)
        }
        #expect(Self.stages(cluster, sale.event) == [.live])
        cluster.run(for: .seconds(12))
        #expect(Self.stages(cluster, sale.event) == [.archived])
        let leader = try #require(cluster.leader)
        for (operation, summary) in [
            (Operation.write(sale.hold([9], key: "late", number: 9)), "event archived"),
            (.write(sale.purchase(sale.holdID(1), key: "again", number: 10)), "event archived"),
            (.read(.seatMap(sale.event), .local), "event archived"),
            (.read(.hold(sale.holdID(1)), .linearizable), "event archived"),
        ] {
            let answer = cluster.answer(to: operation, at: leader)
            #expect(answer.summary == summary, "\(operation)")
        }
        let read = cluster.answer(to: .read(.order(orders[0]), .linearizable), at: leader)
        #expect(read?.order?.status == .confirmed)
        cluster.run(for: .seconds(12))
        #expect(Self.stages(cluster, sale.event) == [nil])
        for node in cluster.ids {
            #expect(cluster[node].events.contains(.eventArchived(sale.event)))
            #expect(cluster[node].events.filter { $0 == .eventPurged(sale.event) }.count == 1)
        }
        #expect(cluster.safety.violations == [])
    }

    @Test func secondPauseDoesNotCutTheGraceOfTheFirstShort() throws {
        var cluster = Self.cluster(archive: 5, purge: 1_000)
        let sale = cluster.openSale()
        _ = cluster.answer(to: sale.hold([0], key: "k", number: 1))
        let order = cluster.answer(to: sale.purchase(sale.holdID(1), key: "k", number: 1))
        try #require(order.summary == "order confirmed")
        // The show is overdue when its first pause ends, but not when the second does.
        for pauseSeconds in [10, 2] as [Int64] {
            var change = AmendEvent(event: sale.event)
            change.startsAt = cluster.wall(NodeID(1)) + .seconds(1)
            change.status = .paused
            _ = cluster.answer(to: .amendEvent(change))
            cluster.run(for: .seconds(pauseSeconds))
            change.startsAt = nil
            change.status = .onSale
            _ = cluster.answer(to: .amendEvent(change))
        }
        cluster.run(for: .seconds(15))
        #expect(Self.stages(cluster, sale.event) == [.live])
    }

    /// The log's time follows a wrong clock, and never goes back.
    @Test func brieflyWrongClockPurgesNothing() {
        var cluster = NodeCluster(nodes: 1) {
            $0.retirement = RetentionPolicy(
                archiveAge: .seconds(10), purgeAge: Self.day, stepMax: 2)
        }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(25))
        #expect(Self.stages(cluster, sale.event) == [.archived])
        cluster[NodeID(1)].skew = Self.day + Self.day
        cluster.run(for: .seconds(3))
        let other = NodeSale(shardCount: cluster.shardCount, key: "another")
        _ = cluster.answer(to: NodeSale.newEvent(other.event, ttlSeconds: 1))
        cluster[NodeID(1)].skew = .zero
        cluster.run(for: .seconds(60))
        #expect(Self.stages(cluster, sale.event) == [.archived])
    }

    @Test func startWithAWrongClockArchivesNothing() {
        var cluster = NodeCluster(nodes: 1) {
            $0.retirement = RetentionPolicy(archiveAge: Self.day, purgeAge: Self.day, stepMax: 2)
        }
        let sale = cluster.openSale()
        cluster[NodeID(1)].skew = Self.day + Self.day
        cluster.run(for: .seconds(3))
        cluster.crash(NodeID(1))
        cluster.start(NodeID(1))
        cluster.elect()
        cluster.run(for: .seconds(60))
        #expect(Self.stages(cluster, sale.event) == [.live])
    }

    /// Mail and webhooks would never deliver these changes.
    @Test func startWithAWrongClockKeepsTheFeed() throws {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        let node = NodeID(1)
        let hold = try #require(cluster.answer(to: sale.hold([0], key: "k", number: 0))?.hold)
        _ = cluster.answer(to: sale.purchase(hold.id, key: "k", number: 0))
        for skew in [Milliseconds(40 * Self.day.rawValue), .zero] {
            cluster.crash(node)
            cluster[node].skew = skew
            cluster.start(node)
            cluster.elect()
            cluster.run(for: .seconds(2))
            let feed = cluster.core(node).inventory.changes(after: nil, limit: 9)?.changes
            #expect(feed?.contains { $0.kind == .orderConfirmed } == true)
        }
    }

    private static let day = Milliseconds.seconds(86_400)

    /// A former leader's step must not keep the next leader from proposing its own. A node that
    /// restarts in between continues from its rows.
    @Test func nextLeaderContinuesArchiving() throws {
        var cluster = Self.cluster(archive: 5, purge: 1_000, stepMax: 1)
        let sale = cluster.openSale()
        for seat in 0..<12 {
            let hold = try #require(
                cluster.answer(to: sale.hold([seat], key: "\(seat)", number: seat))?.hold)
            _ = cluster.answer(to: sale.purchase(hold.id, key: "\(seat)", number: seat))
        }
        cluster.run(atMost: .seconds(10)) { cluster in
            Self.stages(cluster, sale.event) == [.archiving]
        }
        let old = try #require(cluster.leader)
        cluster.crash(old)
        cluster.start(old)
        cluster.elect()
        cluster.run(for: .seconds(5))
        #expect(Self.stages(cluster, sale.event) == [.archived])
        #expect(cluster.safety.violations == [])
    }

    /// Years compressed into minutes, in which events come and go and nodes crash.
    @Test func retiredEventsDoNotAccumulateOverTheYears() throws {
        var cluster = Self.cluster(archive: 4, purge: 8, stepMax: 3)
        cluster.timings.checkpointInterval = Milliseconds(500)
        _ = cluster.openSale()
        var largest: [Int] = []
        for round in 0..<60 {
            let sale = NodeSale(shardCount: cluster.shardCount, key: "event \(round)")
            _ = cluster.answer(to: NodeSale.newEvent(sale.event, ttlSeconds: 1))
            for offset in 0..<3 {
                let number = 10 * round + offset
                let hold = try #require(
                    cluster.answer(
                        to: sale.hold([offset], key: "\(number)", number: number))?.hold)
                _ = cluster.answer(
                    to: sale.purchase(hold.id, key: "\(number)", number: number))
            }
            if round % 9 == 8 {
                let victim = cluster.ids[round % 3]
                cluster.crash(victim)
                cluster.run(for: Milliseconds(300))
                cluster.start(victim)
                cluster.elect()
            }
            cluster.run(for: .seconds(2))
            largest.append(
                cluster.ids.map { id in
                    cluster[id].files.reduce(0) { $0 + $1.rowCount }
                }.max() ?? 0)
        }
        let leader = try #require(cluster.leader)
        let counts = cluster.core(leader).inventory.eventCounts
        #expect(counts.live + counts.archived <= 8)
        #expect(try #require(largest.max()) <= 8 * (NodeSale.seatCount + 20), "\(largest)")
        #expect(cluster.safety.violations == [])
    }
}
