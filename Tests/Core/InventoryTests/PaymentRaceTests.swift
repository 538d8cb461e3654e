import Inventory
import Primitives
import Testing

// Races between buyers, timers, the provider's answers and its webhooks.

private func refundReasons(_ world: World, _ event: EventID) -> [String] {
    world.tables[event.shard].refunds.values.sorted { $0.number < $1.number }.map(\.reason)
}

@Test func expiryAndPurchaseAreDecidedByTheLogsOrder() throws {
    var (world, event) = World.withEvent()
    let (one, two) = (try world.held(event, [1], ttl: 10), try world.held(event, [2], ttl: 10))
    world.now = world.now + Milliseconds(9_999)
    _ = try world.begun(one.id, key: "a")
    world.pass(Milliseconds(1))
    #expect(world.begin(two.id, key: "b").tag == "refused expired")
    #expect(world.state(event, 1) == .paymentPending)
    #expect(world.state(event, 2) == .available)
    #expect(world.inventory.openPayments().count == 1)
}

@Test(arguments: [ObservePayment.Status.succeeded, .declined, .cancelled])
func repeatedPaymentReportIsAppliedOnce(status: ObservePayment.Status) throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    #expect(world.observe(payment, status).tag == "payment \(status)")
    let digest = world.inventory.digest
    #expect(world.observe(payment, status).tag == "payment \(status) again")
    #expect(world.inventory.digest == digest)
}

@Test(arguments: [ObservePayment.Status.declined, .cancelled])
func paymentSuccessIsFinal(status: ObservePayment.Status) throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .succeeded)
    #expect(world.observe(payment, status).tag == "payment succeeded again")
    #expect(world.state(event, 1) == .booked)
}

@Test func cancellationAfterADeclineChangesNothing() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .declined)
    #expect(world.observe(payment, .cancelled).tag == "payment declined again")
    #expect(world.state(event, 1) == .held)
}

@Test func successWhileCancellingBooksWithoutARefund() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1], ttl: 10).id)
    world.pass(.seconds(120))
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(world.state(event, 1) == .booked)
    #expect(world.inventory.dueRefunds().isEmpty)
}

@Test func declineAfterTheHoldLapsedFreesTheSeats() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1], ttl: 10).id)
    world.pass(.seconds(120))
    _ = world.observe(payment, .declined)
    #expect(world.state(event, 1) == .available)
}

@Test func aLateSuccessOnFreeSeatsBooksThem() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 2])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .cancelled)
    #expect(world.state(event, 1) == .available)
    world.now = world.now + .seconds(5)
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(world.status(hold.id) == .booked)
    #expect(world.state(event, 2) == .booked)
    #expect(world.inventory.order(payment.order)?.confirmedAt == world.now)
    #expect(world.begin(hold.id).tag == "order confirmed again")
    #expect(world.inventory.dueRefunds().isEmpty)
}

@Test func lateSuccessOnATakenSeatIsRefunded() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 2])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .cancelled)
    _ = try world.held(event, [2])
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(refundReasons(world, event) == ["seats_taken"])
    #expect(world.inventory.dueRefunds().map(\.amount) == [1_000])
    #expect(world.state(event, 1) == .available)
    #expect(world.status(hold.id) == .expired)
    #expect(world.inventory.order(payment.order)?.status == .failed)
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded again")
    #expect(world.inventory.dueRefunds().count == 1)
    #expect(world.begin(hold.id).tag == "refused expired")
}

@Test func aLateSuccessTakesSeatsFromALapsedHold() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1, 2]).id)
    _ = world.observe(payment, .cancelled)
    let lapsed = try world.held(event, [2, 3], ttl: 10)
    world.now = world.now + .seconds(10)
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(world.state(event, 2) == .booked)
    #expect(world.state(event, 3) == .available)
    #expect(world.status(lapsed.id) == .expired)
}

@Test func lateSuccessOnABlockedSeatIsRefunded() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .cancelled)
    _ = world.block(event, [1])
    _ = world.observe(payment, .succeeded)
    #expect(refundReasons(world, event) == ["seats_taken"])
    #expect(world.state(event, 1) == .blocked)
}

@Test func aLateSuccessAfterADeclineBooksTheHoldThatStillStands() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 60)
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    world.now = world.now + .seconds(60)
    // The hold has lapsed, but its expiry isn't written, so it still has the seat.
    _ = world.observe(payment, .succeeded)
    #expect(world.status(hold.id) == .booked)
    world.pass(.seconds(1))
    #expect(world.state(event, 1) == .booked)
}

@Test func aLateSuccessAfterAReleaseBooksIfTheSeatsAreFree() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    _ = world.release(hold.id)
    _ = world.observe(payment, .succeeded)
    #expect(world.status(hold.id) == .booked)
}

@Test func lateSuccessAfterSeatsWereDroppedIsRefunded() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 2])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    _ = world.amend(hold.id, drop: [2])
    _ = world.observe(payment, .succeeded)
    #expect(refundReasons(world, event) == ["amount_mismatch"])
    #expect(world.status(hold.id) == .held)
    #expect(world.begin(hold.id).tag == "refused declined")
    #expect(world.begin(hold.id, key: "again").tag == "payment pending")
}

/// However the second payment ends, its key has already been answered with the order.
@Test(arguments: [ObservePayment.Status.cancelled, .declined])
func lateSuccessBooksTheOrderAndCancelsTheOtherPayment(
    _ end: ObservePayment.Status
) throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let first = try world.begun(hold.id, key: "a")
    _ = world.observe(first, .declined)
    let second = try world.begun(hold.id, key: "b")
    _ = world.observe(first, .succeeded)
    #expect(world.status(hold.id) == .booked)
    #expect(world.inventory.payment(second.id)?.status == .cancelling)
    #expect(world.begin(hold.id, key: "b").tag == "order confirmed again")
    world.pass(.seconds(1))
    #expect(world.observe(second, end).tag == "payment \(end)")
    #expect(world.begin(hold.id, key: "b").tag == "order confirmed again")
    #expect(world.state(event, 1) == .booked)
    #expect(world.inventory.order(first.order)?.status == .confirmed)
}

@Test func anOrderNamesThePaymentThatPaidIt() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 2])
    let first = try world.begun(hold.id, key: "a")
    _ = world.observe(first, .declined)
    _ = world.amend(hold.id, drop: [2])
    _ = world.observe(first, .succeeded)
    _ = world.observe(try world.begun(hold.id, key: "b"), .succeeded)
    let order = try #require(world.inventory.order(first.order))
    #expect(order.status == .confirmed)
    #expect(order.payments.map(\.isSurplus) == [true, false])
}

@Test func secondSuccessOnABookedOrderIsRefunded() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let first = try world.begun(hold.id, key: "a")
    _ = world.observe(first, .declined)
    let second = try world.begun(hold.id, key: "b")
    _ = world.observe(second, .succeeded)
    _ = world.observe(first, .succeeded)
    #expect(refundReasons(world, event) == ["second_payment"])
    #expect(world.inventory.dueRefunds().map(\.payment) == [first.id])
    // The order shows that the other payment paid for it.
    #expect(world.inventory.order(first.order)?.payments.map(\.isSurplus) == [true, false])
    #expect(world.status(hold.id) == .booked)
    // Cancelling the order refunds the payment that paid for it, and not the surplus one again.
    _ = world.cancel(first.order)
    #expect(world.inventory.dueRefunds().map(\.payment) == [first.id, second.id])
}

@Test(arguments: [(499, "EUR"), (501, "EUR"), (500, "USD")] as [(Int64, String)])
func wrongAmountOrCurrencyIsDeclinedAndRefunded(
    amount: Int64, currency: String
) throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    let outcome = world.observe(payment, .succeeded, amount: amount, currency: currency)
    #expect(outcome.tag == "payment declined")
    #expect(refundReasons(world, event) == ["amount_mismatch"])
    #expect(world.inventory.dueRefunds().map(\.amount) == [amount])
    #expect(world.status(hold.id) == .held)
    #expect(world.begin(hold.id).tag == "refused declined")
    // The mismatch is recorded now, so any repeat of it is a replay.
    #expect(
        world.observe(payment, .succeeded, amount: amount, currency: currency).tag
            == "payment declined again")
    #expect(world.observe(payment, .succeeded).tag == "payment declined again")
    #expect(world.inventory.dueRefunds().count == 1)
}

@Test func successWithAZeroAmountIsADecline() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    #expect(world.observe(payment, .succeeded, amount: 0).tag == "payment declined")
    #expect(world.inventory.dueRefunds().isEmpty)
    #expect(world.observe(payment, .succeeded, amount: 0).tag == "payment declined again")
}

@Test func lateSuccessOfACancelledOrderIsRefunded() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    _ = world.cancel(payment.order)
    _ = world.observe(payment, .succeeded)
    #expect(refundReasons(world, event) == ["order_cancelled"])
    #expect(world.state(event, 1) == .available)
    #expect(world.begin(hold.id).tag == "refused released")
}

@Test func aRefundIdUsedBeforeDoesNotLoseTheRefund() throws {
    var (world, event) = World.withEvent()
    let payments = [
        try world.begun(try world.held(event, [1]).id, key: "a"),
        try world.begun(try world.held(event, [2]).id, key: "b"),
    ]
    let refund = RefundID(beside: event, bits: 77)
    let outcomes = payments.map { payment in
        world.apply(
            .shard(
                event.shard,
                .observePayment(
                    ObservePayment(
                        payment: payment.id, status: .succeeded, amount: 1, currency: "EUR",
                        reference: "pi", refund: refund)))
        ).tag
    }
    // The report is refused, so the provider's message is retried with another id.
    #expect(outcomes == ["payment declined", "refused key reused"])
    #expect(world.observe(payments[1], .succeeded, amount: 1).tag == "payment declined")
    #expect(world.inventory.dueRefunds().count == 2)
}

@Test func anUnknownPaymentIsNotFound() {
    var (world, event) = World.withEvent()
    let unknown = PaymentDetails(
        id: PaymentID(beside: event, bits: 1), order: OrderID(beside: event, bits: 1),
        hold: HoldID(beside: event, bits: 1), status: .pending, token: "", provider: "",
        amount: 1, currency: "EUR", deadline: .zero, reference: "")
    #expect(world.observe(unknown, .succeeded).tag == "refused no payment")
}
