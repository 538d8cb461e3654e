import Inventory
import Primitives
import Testing

@Test func cancellingAConfirmedOrderFreesItsSeatsAndOwesTheRefund() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1, 12])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .succeeded)
    #expect(world.cancel(payment.order).tag == "order cancelled")
    #expect(world.state(event, 1) == .available)
    #expect(world.status(hold.id) == .released)
    let refund = try #require(world.inventory.dueRefunds().first)
    #expect(refund.payment == payment.id)
    #expect(refund.amount == 1_400)
    #expect(refund.paymentReference == "pi_1")
    #expect(refund.status == .due)
    #expect(world.cancel(payment.order).tag == "order cancelled again")
    #expect(world.inventory.dueRefunds().count == 1)
    // The seats are for sale again; the order and its hold stay known.
    #expect(world.hold(event, [1]).tag == "hold held")
    world.pass(.seconds(100_000))
    #expect(world.inventory.order(payment.order)?.status == .cancelled)
    #expect(world.release(hold.id).tag == "released")
}

@Test func anOrderInPaymentIsNotCancelled() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    #expect(world.cancel(payment.order).tag == "refused payment pending")
    #expect(world.cancel(OrderID(beside: event, bits: 1)).tag == "refused no order")
}

@Test func cancellingAFailedOrderRefundsNothingAndReleasesItsHold() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1])
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    #expect(world.cancel(payment.order).tag == "order cancelled")
    #expect(world.inventory.dueRefunds().isEmpty)
    #expect(world.status(hold.id) == .released)
    #expect(world.state(event, 1) == .available)
}

@Test func cancellingAFailedOrderLeavesALapsedHoldExpired() throws {
    var (world, event) = World.withEvent()
    let hold = try world.held(event, [1], ttl: 10)
    let payment = try world.begun(hold.id)
    _ = world.observe(payment, .declined)
    world.now = world.now + .seconds(10)
    #expect(world.cancel(payment.order).tag == "order cancelled")
    #expect(world.status(hold.id) == .expired)
    #expect(world.state(event, 1) == .available)
}

@Test func aRefundIsConfirmedOnce() throws {
    var (world, event) = World.withEvent()
    let payment = try world.begun(try world.held(event, [1]).id)
    _ = world.observe(payment, .succeeded)
    _ = world.cancel(payment.order)
    let refund = try #require(world.inventory.dueRefunds().first)
    let command = Command.shard(
        event.shard, .observeRefund(ObserveRefund(refund: refund.id, reference: "re_1")))
    #expect(world.apply(command).tag == "done")
    #expect(world.inventory.dueRefunds().isEmpty)
    #expect(world.inventory.refund(refund.id)?.status == .confirmed)
    #expect(world.tables[event.shard].refunds[1]?.reference == "re_1")
    let digest = world.inventory.digest
    #expect(world.apply(command).tag == "done")
    #expect(world.inventory.digest == digest)
    let unknown = ObserveRefund(refund: RefundID(beside: event, bits: 1), reference: "")
    #expect(world.apply(.shard(event.shard, .observeRefund(unknown))).tag == "refused no refund")
}

/// Under the rules of older members, even a free order goes to the provider.
@Test func freeSeatsAreBookedAndCancelledWithoutARefund() throws {
    var world = World()
    world.level = .v4
    world.makeVenue()
    var free = world.newEvent("free")
    free.prices = [SectionPrice(section: "*", amount: 0)]
    _ = world.apply(free)
    let payment = try world.begun(try world.held(free.event, [1]).id)
    #expect(world.observe(payment, .succeeded).tag == "payment succeeded")
    #expect(world.cancel(payment.order).tag == "order cancelled")
    #expect(world.inventory.dueRefunds().isEmpty)
}

@Test func usersOrdersFromAllShardsAreSortedByCreation() throws {
    var world = World()
    world.makeVenue()
    var orders: [OrderID] = []
    for key in ["a", "b", "c", "d", "e"] {
        let event = world.newEvent(key)
        _ = world.apply(event)
        let payment = try world.begun(try world.held(event.event, [1]).id, key: key)
        _ = world.begin(try world.held(event.event, [2], user: "v").id, key: key)
        orders.append(payment.order)
        world.now = world.now + .seconds(1)
    }
    #expect(Set(orders.map(\.shard)).count > 1)
    #expect(world.inventory.orders(ofUser: "u").map(\.id) == orders)
    #expect(world.inventory.orders(ofUser: "nobody").isEmpty)
}

/// Many orders may share one timestamp.
@Test(arguments: 1...9) func usersOrdersArePaged(limit: Int) throws {
    var world = World()
    world.makeVenue()
    let events = ["a", "b", "c"].map { world.newEvent($0) }
    for event in events { _ = world.apply(event) }
    for number in 0..<8 {
        let event = events[number % 3].event
        let hold = try world.held(event, [UInt32(number)], key: "\(number)")
        _ = try world.begun(hold.id, key: "\(number)")
        if number % 4 == 3 { world.now = world.now + .seconds(1) }
    }
    let all = world.inventory.orders(ofUser: "u").map(\.id)
    #expect(Set(all).count == 8)
    var paged: [OrderID] = []
    var after: OrderPosition?
    while true {
        let page = world.inventory.orders(ofUser: "u", after: after, limit: limit)
        #expect(page.count <= limit)
        // Safe to skip: the pages are checked below.
        guard let last = page.last else { break }
        paged += page.map(\.id)
        after = OrderPosition(createdAt: last.createdAt, order: last.id)
    }
    #expect(paged == all)
}
