import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

@Suite struct MemoryTests {
    private static let bytesMax = 1_600_000

    private static func cluster() -> (NodeCluster, NodeSale) {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        return (cluster, sale)
    }

    private static func use(_ bytes: Int, at id: NodeID, _ cluster: inout NodeCluster) {
        cluster.handle(.memory(MemoryUse(usedBytes: bytes, bytesMax: bytesMax)), at: id)
        // Wait until all members have heard of it.
        cluster.run(for: Milliseconds(500))
    }

    @Test(arguments: [1, 2, 3] as [UInt16]) func theFullestMemberStopsNewHolds(full: UInt16) {
        var (cluster, sale) = Self.cluster()
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        Self.use(1_200_000, at: NodeID(full), &cluster)
        #expect(cluster.ids.allSatisfy { cluster.core($0).isMemoryFull })
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "memoryFull")
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held again")
        #expect(cluster.answer(to: .releaseHold(sale.holdID(1))).summary == "released")
        Self.use(1_150_000, at: NodeID(full), &cluster)
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "memoryFull")
        Self.use(1_000_000, at: NodeID(full), &cluster)
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "held")
    }

    @Test func exhaustedMemoryAllowsOnlyAFewPaymentAttemptsPerHold() {
        var (cluster, sale) = Self.cluster()
        for seat in 0...1 {
            let hold = sale.hold([seat], key: "\(seat)", number: 1 + seat)
            #expect(cluster.answer(to: hold).summary == "held")
        }
        Self.use(1_400_000, at: NodeID(1), &cluster)
        let paid = cluster.answer(to: sale.purchase(sale.holdID(1), key: "p", number: 3))
        #expect(paid.summary == "order confirmed")
        let refused = (4...6).map {
            let attempt = sale.purchase(
                sale.holdID(2), key: "\($0)", token: "tok_declined", number: $0)
            return cluster.answer(to: attempt).summary == "memoryFull"
        }
        #expect(refused == [false, false, true])
    }

    @Test(arguments: [1, 2, 3] as [UInt16]) func aMemberAtItsLimitStopsNewPayments(full: UInt16) {
        var (cluster, sale) = Self.cluster()
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        let purchase = sale.purchase(sale.holdID(1), key: "p", number: 2)
        Self.use(1_500_000, at: NodeID(full), &cluster)
        #expect(cluster.answer(to: purchase).summary == "memoryFull")
        Self.use(1_499_999, at: NodeID(full), &cluster)
        #expect(cluster.answer(to: purchase).summary == "order confirmed")
    }

    @Test func fullMemoryAllowsACancellationToBeScheduledAndTakenBack() {
        var (cluster, sale) = Self.cluster()
        Self.use(1_500_000, at: NodeID(1), &cluster)
        var change = AmendEvent(event: sale.event)
        let summaries = [NodeCluster.epoch + .seconds(600), nil, nil].enumerated().map {
            step, time in
            change.cancelAt = .some(time)
            change.name = "Show \(step)"
            return cluster.answer(to: .amendEvent(change)).summary
        }
        #expect(summaries == ["event", "event", "memoryFull"])
    }

    @Test func openHoldsKeepSpaceForTheirOrders() {
        var (cluster, sale) = Self.cluster()
        Self.use(1_199_999, at: NodeID(1), &cluster)
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
        cluster.run(for: Milliseconds(100))
        Self.use(1_199_999, at: NodeID(1), &cluster)
        #expect(cluster.answer(to: sale.hold([1], key: "b", number: 2)).summary == "memoryFull")
    }

    @Test func aMemberThatIsDownDoesNotStopTheSale() throws {
        var (cluster, sale) = Self.cluster()
        let follower = try #require(cluster.ids.first { $0 != cluster.leader })
        Self.use(Self.bytesMax, at: follower, &cluster)
        cluster.crash(follower)
        cluster.run(for: .seconds(11))
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
    }
}
