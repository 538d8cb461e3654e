import Inventory
import Primitives
import Testing

@Test func beginningAPaymentLocksTheSeatsAndOpensTheOrder() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 12])
    let payment = try world.begun(hold.id)
    #expect(payment.status == .pending)
    #expect(payment.amount == 1_400)
    #expect(payment.currency == "EUR")
    #expect(payment.deadline == world.now + .seconds(120))
    #expect(world.status(hold.id) == .paymentPending)
    #expect(world.state(event, 1) == .paymentPending)
    let order = try #require(world.inventory.order(payment.order))
    #expect(order.status == .pending)
    #expect(order.seats == hold.seats)
    #expect(order.payments.map(\.status) == [.pending])
    #expect(world.inventory.openPayments() == [payment])
    #expect(world.inventory.activeHolds == 1)
    // The hold's time no longer counts.
    world.pass(.seconds(10_000))
    #expect(world.state(event, 1) == .paymentPending)
}

@Test func aHoldThatIsNotHeldStartsNoPayment() throws {
    var (world, event) = World.withEvent()
    #expect(world.begin(HoldID(beside: event, bits: 1)).tag == "refused no hold")
    let released = try world.held(event, [1])
    _ = world.release(released.id)
    #expect(world.begin(released.id).tag == "refused released")
    let expired = try world.held(event, [2], ttl: 10)
    world.pass(.seconds(10))
    #expect(world.begin(expired.id).tag == "refused expired")
    #expect(world.inventory.openPayments().isEmpty)
}

@Test func successBooksTheSeatsAndConfirmsTheOrder() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 2])
    let payment = try world.begun(hold.id)
    world.now = world.now + .seconds(1)
    let outcome = world.observe(payment, .succeeded)
    #expect(outcome.tag == "payment succeeded")
    #expect(outcome.payment?.reference == "pi_1")
    let order = try #require(world.inventory.order(payment.order))
    #expect(order.status == .confirmed)
    #expect(order.confirmedAt == world.now)
    #expect(world.status(hold.id) == .booked)
    #expect(world.inventory.hold(hold.id)?.order == payment.order)
    #expect(world.state(event, 1) == .booked)
    #expect(world.inventory.activeHolds == 0)
    #expect(world.inventory.openPayments().isEmpty)
    // The booking never expires.
    world.pass(.seconds(100_000))
    #expect(world.state(event, 2) == .booked)
    #expect(world.inventory.hold(hold.id) != nil)
}

@Test func aDeclinedPaymentLeavesTheHoldItsRemainingTime() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 60)
    let payment = try world.begun(hold.id)
    world.now = world.now + .seconds(59)
    #expect(world.observe(payment, .declined).tag == "payment declined")
    #expect(world.status(hold.id) == .held)
    #expect(world.state(event, 1) == .held)
    #expect(world.inventory.order(payment.order)?.status == .failed)
    world.pass(.seconds(1))
    #expect(world.status(hold.id) == .expired)
    #expect(world.state(event, 1) == .available)
}

@Test func aDeclinedPaymentAfterTheHoldsTimeExpiresIt() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 10)
    let payment = try world.begun(hold.id)
    world.now = world.now + .seconds(10)
    _ = world.observe(payment, .declined)
    #expect(world.status(hold.id) == .expired)
    #expect(world.state(event, 1) == .available)
    #expect(world.inventory.activeHolds == 0)
}

@Test func aCancelledPaymentFreesTheSeatsAndExpiresTheHold() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    #expect(world.observe(payment, .cancelled).tag == "payment cancelled")
    #expect(world.status(hold.id) == .expired)
    #expect(world.state(event, 1) == .available)
    #expect(world.inventory.order(payment.order)?.status == .failed)
    #expect(world.begin(hold.id).tag == "refused expired")
}

@Test func overduePaymentIsCancellingAndItsSeatsStayLocked() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    world.pass(.seconds(119))
    #expect(world.inventory.payment(payment.id)?.status == .pending)
    world.pass(.seconds(1))
    #expect(world.inventory.payment(payment.id)?.status == .cancelling)
    #expect(world.inventory.openPayments().map(\.id) == [payment.id])
    #expect(world.state(event, 1) == .paymentPending)
    #expect(world.inventory.order(payment.order)?.status == .pending)
    #expect(world.observe(payment, .cancelled).tag == "payment cancelled")
    #expect(world.state(event, 1) == .available)
}

@Test func theSamePurchaseKeyFindsItsPaymentWhateverBecameOfIt() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 60)
    let first = try world.begun(hold.id, key: "a")
    #expect(world.begin(hold.id, key: "a").tag == "payment pending again")
    #expect(world.begin(hold.id, key: "b").tag == "refused in progress")
    _ = world.observe(first, .declined)
    #expect(world.begin(hold.id, key: "a").tag == "refused declined")
    let second = try world.begun(hold.id, key: "b")
    #expect(second.order == first.order)
    #expect(world.inventory.order(first.order)?.payments.map(\.status) == [.declined, .pending])
    _ = world.observe(second, .succeeded)
    #expect(world.begin(hold.id, key: "b").tag == "order confirmed again")
    #expect(world.begin(hold.id, key: "c").tag == "order confirmed again")
    #expect(world.begin(hold.id, key: "a").tag == "refused declined")
}

@Test func theReplayOfADeclinedPurchaseSaysSoEvenAfterTheHoldHasLapsed() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 60)
    _ = world.observe(try world.begun(hold.id), .declined)
    world.pass(.seconds(60))
    #expect(world.begin(hold.id).tag == "refused declined")
    #expect(world.begin(hold.id, key: "another").tag == "refused expired")
    world.pass(.seconds(100_000))
    // A hold with a payment is never forgotten.
    #expect(world.begin(hold.id).tag == "refused declined")
}

@Test func aPurchaseKeyUsedForAnotherHoldIsRefused() throws {
    var (world, event) = World.withEvent()
    let (one, two) = (try world.held(event, [1]), try world.held(event, [2]))
    let other = try world.held(event, [3], user: "v")
    _ = try world.begun(one.id, key: "k")
    #expect(world.begin(two.id, key: "k").tag == "refused key reused")
    #expect(world.begin(other.id, key: "k").tag == "payment pending")
}

@Test func aPurchaseOfACancelledOrderReplaysAsReleased() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .succeeded)
    _ = world.cancel(payment.order)
    #expect(world.begin(hold.id).tag == "refused released")
}

@Test func idsOfAnotherPaymentAreRefused() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    let hold = try world.held(event, [2])
    var again = BeginPayment(
        hold: hold.id, key: "k", token: "t", provider: "p", payment: payment.id,
        order: OrderID(beside: event, bits: 4), deadline: .seconds(1))
    #expect(world.apply(.shard(event.shard, .beginPayment(again))).tag == "refused key reused")
    again.payment = PaymentID(beside: event, bits: 5)
    again.order = payment.order
    #expect(world.apply(.shard(event.shard, .beginPayment(again))).tag == "refused key reused")
}

@Test func paymentChargesTheHoldsAmountAtItsStart() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 12])
    let first = try world.begun(hold.id, key: "a")
    _ = world.observe(first, .declined)
    _ = world.amend(hold.id, drop: [12])
    let second = try world.begun(hold.id, key: "b")
    #expect(second.amount == 500)
    let order = try #require(world.inventory.order(second.order))
    #expect(order.seats == [SeatIndex(1)])
    #expect(order.amount == 500)
}
