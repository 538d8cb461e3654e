import Inventory
import NodeCore
import Primitives
import Testing

/// No step that a node takes by itself may grow with what it stores. The smaller size of each test
/// already fills the slices in which the node goes through its rows.
@Suite struct IdleCostTests {
    /// Allows a third more, because binary searches take longer in a larger table.
    private func expectFlat(
        _ costs: [UInt64], _ step: Comment, at location: SourceLocation = #_sourceLocation
    ) {
        #expect(costs[1] <= costs[0] + costs[0] / 3 + 20, step, sourceLocation: location)
    }

    /// The costliest step in counting what the health check, the gauges and the poll of the payment
    /// program need.
    private func costliestCount(of core: NodeCore) -> UInt64 {
        var census = Census()
        var totals: InventoryTotals?
        var costs: [UInt64] = []
        while totals == nil {
            costs.append(allocations { totals = core.advance(&census, at: .zero, rowsMax: 100) })
        }
        let rows = core.inventory.dueRefundCount + core.inventory.eventCounts.live
        #expect(costs.count >= rows / 100)
        return costs.max() ?? 0
    }

    private func expectFlatSteps(with inventories: [Inventory]) throws {
        var nodes = try inventories.map { try IdleNode($0) }
        expectFlat(nodes.indices.map { nodes[$0].costliestTick(of: 60) }, "a leader's tick")
        #expect(nodes.allSatisfy { $0.core.isReadyToLead })
        expectFlat(nodes.map { costliestCount(of: $0.core) }, "health and gauges")
        expectFlat(
            nodes.map { node in allocations { _ = node.core.inventory.reservedBytes } }, "memory")
    }

    @Test func stepsOfAnIdleNodeDoNotGrowWithTheRefundsOfACancelledShow() throws {
        let inventories = [800, 2_400].map { count in
            var sales = StoredSales(seatCount: count)
            let event = sales.createEvent()
            sales.sell(0..<count, of: event)
            sales.cancel(event)
            #expect(sales.inventory.dueRefundCount == count)
            return sales.inventory
        }
        try expectFlatSteps(with: inventories)
    }

    @Test func stepsOfAnIdleNodeDoNotGrowWithItsWaitingRoomsAndWishLists() throws {
        let inventories = [260, 780].map { count in
            var sales = StoredSales(seatCount: 1)
            for _ in 0..<count { sales.addCrowd(to: sales.createEvent()) }
            return sales.inventory
        }
        try expectFlatSteps(with: inventories)
        let steps = inventories.map { inventory in
            var inventory = inventory
            let step = Command.shard(ShardID(0), .expireDue(ExpireDue(limit: 10)))
            return allocations { inventory.applyAlone(step, at: StoredSales.start) }
        }
        expectFlat(steps, "an expiry step")
    }

    @Test func leaderAdmitsBuyersFromMoreWaitingRoomsThanOneTickLooksAt() throws {
        var sales = StoredSales(seatCount: 1)
        for _ in 0..<130 {
            let event = sales.createEvent()
            sales.apply(.setQueue(SetQueue(event: event, state: .open, secret: StoredSales.secret)))
            sales.apply(.joinQueue(JoinQueue(event: event, user: "u", ticketBits: 1 << 64)))
        }
        var leader = try IdleNode(sales.inventory)
        _ = leader.costliestTick(of: 60)
        #expect(leader.core.inventory.queueCounts.admitted == 130)
    }

    @Test func callsForThousandsOfPaymentsThatAreDueTogetherTakeSeveralIterations() {
        var driver = PaymentDriver()
        for bits in 1...1_500 as ClosedRange<UInt128> {
            let payment = PaymentID(group: .first, shard: ShardID(0), bits: bits)
            driver.drive(.payment(payment), at: .zero)
        }
        #expect((0..<3).map { _ in driver.dueCalls(at: .zero).count } == [1_024, 476, 0])
    }

    /// The timers of paid holds pile up behind that of an older hold, which is then released.
    @Test func followersExpiryStepDoesNotGrowWithTheHoldsThatWerePaid() throws {
        let costs = try [20, 200].map { count in
            var sales = StoredSales(seatCount: count)
            let event = sales.createEvent()
            let oldest = sales.hold(0, of: event)
            sales.sell(1..<count, of: event)
            sales.apply(.releaseHold(oldest))
            var follower = try IdleNode(sales.inventory, leads: false)
            _ = follower.costliestTick(of: 2)
            var inventory = follower.core.inventory
            let step = Command.shard(event.shard, .expireDue(ExpireDue(limit: 10)))
            return allocations { inventory.applyAlone(step, at: StoredSales.start + .seconds(600)) }
        }
        expectFlat(costs, "an expiry step")
    }
}
