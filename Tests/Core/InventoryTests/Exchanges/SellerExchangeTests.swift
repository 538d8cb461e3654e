import Inventory
import Primitives
import Testing

/// Exchanges in which the seller takes the money. In any order of events, nothing stays pending and
/// the books balance.
struct SellerExchangeTests {
    private var world: World
    private let event: EventID
    /// The order for seat 0, paid by card.
    private let former: OrderView

    init() throws {
        (world, event) = World.withEvent()
        former = try #require(try world.paidOrder(event, [0]))
    }

    /// The seller is about to be paid the 400 that seat 10 costs more than seat 0.
    private mutating func beginPayment(_ rule: DeadlineRule = .report) throws -> PaymentDetails {
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [10], exchange: exchange).hold)
        return try #require(
            world.begin(
                hold.id, key: "invoice", provider: PaymentRow.external, deadline: .seconds(600),
                rule
            ).payment)
    }

    /// Ways in which the former order loses its seat.
    enum Loss: CaseIterable {
        case cancellation, partialCancellation, exchange, endOfTheEvent
    }

    private mutating func lose(_ loss: Loss) throws {
        switch loss {
        case .cancellation: _ = world.cancel(former.id)
        case .partialCancellation: _ = world.cancel(former.id, seats: [0])
        case .exchange:
            let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
            let hold = try #require(world.hold(event, seats: [1], exchange: exchange).hold)
            _ = try #require(world.begin(hold.id, key: "even").order)
        case .endOfTheEvent:
            world.change(event) { $0.status = .cancelled }
            _ = world.expire(event)
        }
    }

    private func expectNothingPending() throws {
        #expect(world.inventory.openPayments().isEmpty)
        #expect(world.inventory.counts(of: event)?.held == 0)
        #expect(world.inventory.money(of: event)?.isBalanced == true)
        try world.expectSameAfterRestart()
    }

    @Test(arguments: Loss.allCases)
    func sellersPaymentForAFailedExchangeIsDueBack(loss: Loss) throws {
        var test = self
        let payment = try test.beginPayment()
        try test.lose(loss)
        let order = try #require(test.world.settle(payment.id, isPaid: true).order)
        #expect(order.status == .failed && order.payments.map(\.status) == [.succeeded])
        #expect(test.world.state(event, 10) == .available)
        let refund = try #require(
            test.world.inventory.dueRefunds().first { $0.payment == payment.id })
        #expect(refund.isByHand && refund.amount == 400 && refund.reason == "seats_taken")
        try test.expectNothingPending()
        // A second report changes nothing, whatever it says.
        #expect(test.world.settle(payment.id, isPaid: true).tag == "order failed again")
        #expect(test.world.settle(payment.id, isPaid: false).tag == "order failed again")
        #expect(test.world.refund(refund.id, .paidOut).tag == "done")
        try test.expectNothingPending()
    }

    @Test(arguments: Loss.allCases)
    func failedSellerPaymentForAnExchangeFreesTheSeat(loss: Loss) throws {
        var test = self
        let payment = try test.beginPayment()
        try test.lose(loss)
        #expect(test.world.settle(payment.id, isPaid: false).tag == "order failed")
        #expect(test.world.state(event, 10) == .available)
        try test.expectNothingPending()
        // The seller gets the money after all, and learns that the seat is gone.
        #expect(test.world.settle(payment.id, isPaid: true).tag == "refused released")
        try test.expectNothingPending()
    }

    /// The seller reports the payment after its deadline.
    @Test(arguments: [nil] + Loss.allCases)
    func lateSellerReportCountsWhileTheOldSeatsRemain(loss: Loss?) throws {
        var test = self
        let payment = try test.beginPayment(.free)
        test.world.pass(.seconds(600))
        #expect(test.world.state(event, 10) == .available)
        if let loss { try test.lose(loss) }
        let outcome = test.world.settle(payment.id, isPaid: true)
        #expect(outcome.tag == (loss == nil ? "order confirmed" : "refused released"))
        #expect(test.world.state(event, 10) == (loss == nil ? .booked : .available))
        try test.expectNothingPending()
    }

    @Test(arguments: Loss.allCases)
    func cashForAFailedExchangeIsRefused(loss: Loss) throws {
        var test = self
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(test.world.hold(event, seats: [10], exchange: exchange).hold)
        try test.lose(loss)
        #expect(test.world.sell(hold.id, for: 400).tag == "refused released")
        try test.expectNothingPending()
    }

    /// A paused or ended sale refuses only new purchases.
    @Test(arguments: [EventStatus.paused, .ended])
    func stoppedSaleFinishesASellersOpenPayment(status: EventStatus) throws {
        var test = self
        let payment = try test.beginPayment()
        test.world.change(event) { $0.status = status }
        #expect(test.world.settle(payment.id, isPaid: true).tag == "order confirmed")
        try test.expectNothingPending()
    }

    /// This includes payments that succeed while the event is being wound up.
    @Test mutating func cancelledEventRefundsAllSellerPayments() throws {
        let payment = try beginPayment()
        world.change(event) { $0.status = .cancelled }
        #expect(world.settle(payment.id, isPaid: true).tag == "order confirmed")
        _ = world.expire(event)
        #expect(world.inventory.dueRefunds().map(\.amount).sorted() == [400, 500])
        #expect(world.state(event, 10) == .available)
        try expectNothingPending()
    }

    /// An event isn't archived while a payment is open. A later success is refused.
    @Test mutating func archivingWaitsForASellersOpenPayment() throws {
        let payment = try beginPayment(.free)
        world.now = WallTime(9_000_000 + 10_000_000)
        let step = RetireEvent(event: event, ageMinSeconds: 1, limit: 100)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.stage(of: event) == .live)
        world.pass(.zero)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.stage(of: event) == .archived)
        #expect(world.settle(payment.id, isPaid: true).tag == "refused archived")
        #expect(world.settle(payment.id, isPaid: false).tag == "order failed again")
        try expectNothingPending()
    }

    /// Members of the last release refuse the seller's report, so newer members must too.
    @Test mutating func sellersReportFollowsTheOldRulesWhileMembersAreOlder() throws {
        world.level = .v8
        let payment = try beginPayment()
        try lose(.cancellation)
        #expect(world.settle(payment.id, isPaid: true).tag.hasPrefix("refused"))
        #expect(world.inventory.openPayments().count == 1)
        world.level = .current
        #expect(world.settle(payment.id, isPaid: true).tag == "order failed")
        try expectNothingPending()
    }
}

/// Payments for an exchange that succeed after its hold has ended.
struct LateExchangeTests {
    /// One user has two seats, and the limit is three.
    private func exchange(
        _ seats: [UInt32], by level: FeatureLevel = .current
    ) throws -> (World, EventID, PaymentDetails) {
        var (world, event) = World.withEvent(maxSeatsPerUser: 3)
        world.level = level
        let former = try #require(try world.paidOrder(event, [0, 1]))
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: seats, exchange: exchange).hold)
        let payment = try world.begun(hold.id, key: "more")
        _ = world.observe(payment, .cancelled)
        _ = try world.held(event, [5])
        return (world, event, payment)
    }

    @Test func seatsGivenUpInALateExchangeDoNotCountAgainstTheLimit() throws {
        var (world, event, payment) = try exchange([10])
        #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
        #expect(world.state(event, 10) == .booked)
        #expect(world.state(event, 0) == .available)
        #expect(world.inventory.dueRefunds().isEmpty)
        try world.expectSameAfterRestart()
    }

    @Test func lateExchangeAboveTheLimitIsRefunded() throws {
        var (world, event, payment) = try exchange([10, 11])
        _ = world.observe(payment, .succeeded)
        #expect(world.state(event, 10) == .available)
        #expect(world.inventory.dueRefunds().map(\.amount) == [1_300])
    }

    @Test func lateExchangeFollowsTheOldRulesWhileMembersAreOlder() throws {
        var (world, event, payment) = try exchange([10], by: .v8)
        _ = world.observe(payment, .succeeded)
        #expect(world.state(event, 10) == .available)
        #expect(world.inventory.dueRefunds().map(\.amount) == [400])
    }
}
