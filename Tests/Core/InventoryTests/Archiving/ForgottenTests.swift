import Inventory
import Primitives
import Testing

/// The results of every read about an event and its purchases. Most of the records are purged when
/// the tests read them, and no result may depend on how many.
private struct Answers {
    var events: [EventID] = []
    var payments: [PaymentDetails] = []
    var refunds: [RefundID] = []

    func all(of inventory: Inventory) throws -> [String] {
        var inventory = inventory
        var answers: [String] = []
        func record(_ answer: Any?) { answers.append("\(answer ?? "nothing")") }
        for event in events {
            record(inventory.event(event)?.content.event.name)
            record(inventory.stage(of: event))
            record(inventory.counts(of: event))
            record(inventory.seatMap(event)?.states.count)
            record((try? inventory.seatMap(event, for: AllotmentKey(name: "none")))??.states.count)
            record(inventory.allotments(of: event)?.count)
            record(inventory.queue(of: event))
            record(inventory.price(of: SeatIndex(0), at: event, forHoldOf: "u", key: "k"))
            record(inventory.history(of: SeatIndex(0), at: event)?.moments.count)
            record(inventory.money(of: event))
            record(
                inventory.orders(ofEvent: event, skipping: 0, status: nil, limit: 9)?.orders.count)
            inventory.indexHoldsByUser(ofEvent: event)
            record(inventory.holds(ofUser: "u", at: event)?.count)
        }
        for payment in payments {
            record(inventory.order(payment.order)?.status)
            record(inventory.hold(payment.hold)?.status)
            record(inventory.payment(payment.id)?.status)
            record(inventory.paymentCount(ofHold: payment.hold))
            record(inventory.openPayment(ofHold: payment.hold, key: "pay"))
            record(inventory.refusal(ofMissing: payment.hold))
        }
        for refund in refunds { record(inventory.refund(refund)?.status) }
        record(inventory.orders(ofUser: "u").map(\.id.text))
        record(inventory.openPayments().map(\.id.text))
        record(inventory.dueRefunds().map(\.id.text))
        record(inventory.events(from: nil, to: nil, words: ["show"], after: nil, limit: 9).count)
        let changes = try #require(inventory.changes(after: nil, limit: 10_000))
        record(changes.changes.map { "\($0.kind) \($0.order?.id.text ?? "")" })
        let ledger = inventory.ledger()
        record(ledger.total)
        record(ledger.unbalancedEvents)
        record(inventory.moneyByCurrency().map { "\($0.currency) \($0.money)" })
        record(inventory.totals(at: .zero).overduePayments)
        record(inventory.eventCounts)
        record(inventory.queueCounts)
        record(inventory.activeHolds)
        record(inventory.appliedLevel)
        let retirement = RetentionPolicy(archiveAge: .zero, purgeAge: .zero, stepMax: 1)
        var cursor = 0
        record(inventory.nextRetirement(retirement, from: &cursor, at: WallTime(.max / 2)))
        record(inventory.dueAdmissions(at: WallTime(.max / 2), percent: 100, by: .current).count)
        for shard in inventory.shards {
            record(inventory.nextDue(shard, for: ExpireDue(limit: 9), by: .current))
        }
        return answers
    }
}

/// Tables are stored in chunks of 1,024 records. A chunk is freed when all its records are purged.
@Suite struct MassPurgeTests {
    private static let count = 1_100

    private func expectSameAfterRestart(_ world: World, _ answers: Answers) throws {
        let running = try answers.all(of: world.inventory)
        let restarted = try answers.all(of: world.tables.restarted())
        #expect(zip(running, restarted).allSatisfy { $0 == $1 })
        #expect(world.inventory.digest == (try world.tables.restarted()).digest)
    }

    /// Each order has a hold, a payment and a refund.
    @Test func purgingAThousandOrdersKeepsReadsConsistent() throws {
        var (world, event) = World.withEvent()
        var answers = Answers(events: [event])
        for number in 0..<Self.count {
            let payment = try world.booked(event, [0], key: "\(number)")
            _ = world.cancel(payment.order)
            if number % 100 == 0 { answers.payments.append(payment) }
            answers.refunds = world.inventory.dueRefunds().map(\.id)
            world.confirmRefunds()
        }
        try world.letPass(event)
        _ = world.archive(event, limit: 2_000)
        try expectSameAfterRestart(world, answers)
        _ = world.purge(event, limit: 1_050)
        try expectSameAfterRestart(world, answers)
        _ = world.purge(event, limit: 1_050)
        #expect(world.inventory.stage(of: event) == nil)
        try expectSameAfterRestart(world, answers)
        let next = try world.booked(world.eventOnSale(in: event.shard), [0])
        answers.payments.append(next)
        #expect(world.inventory.ledger().total.sold == 500)
        try expectSameAfterRestart(world, answers)
    }

    @Test func purgingAThousandEventsKeepsReadsConsistent() throws {
        var (world, first) = World.withEvent()
        var answers = Answers(events: [first])
        try world.letPass(first)
        for _ in 0..<Self.count {
            let event = try world.eventOnSale(in: first.shard)
            _ = world.archive(event, after: .zero)
            _ = world.purge(event, after: .zero)
        }
        try expectSameAfterRestart(world, answers)
        _ = world.archive(first)
        _ = world.purge(first)
        #expect(world.inventory.eventCounts == EventCounts())
        try expectSameAfterRestart(world, answers)
        let last = try world.eventOnSale(in: first.shard)
        answers.events.append(last)
        answers.payments.append(try world.booked(last, [0]))
        try expectSameAfterRestart(world, answers)
    }
}
