import Inventory
import Primitives
import Testing

/// Cancelling some of an order's seats refunds their share of the money.
struct PartialCancellationTests {
    /// An order of seats 1, 2 (500 each) and 10 (900).
    private func paidOrder() throws -> (World, EventID, OrderID, HoldID) {
        var (world, event) = World.withEvent()
        let hold = try world.held(event, [1, 2, 10])
        let payment = try world.begun(hold.id)
        _ = world.observe(payment, .succeeded)
        return (world, event, payment.order, hold.id)
    }

    @Test func partialCancellationFreesItsSeatsAndRefundsTheirShare() throws {
        var (world, event, order, hold) = try paidOrder()
        let rest = try #require(world.cancel(order, seats: [10]).order)
        #expect(rest.status == .confirmed)
        #expect(rest.seats.map(\.rawValue) == [1, 2])
        #expect([rest.amount, rest.refunded] == [1_000, 900])
        #expect(world.state(event, 10) == .available)
        #expect(world.state(event, 1) == .booked)
        #expect(world.inventory.hold(hold)?.amount == 1_000)
        #expect(world.inventory.dueRefunds().map(\.amount) == [900])
        #expect(world.hold(event, [10], user: "next").tag == "hold held")
        #expect(
            world.feed == [
                "orderConfirmed confirmed 1900 0", "refundDue confirmed 1000 900",
                "orderChanged confirmed 1000 900",
            ])
    }

    @Test func repeatedPartialCancellationChangesNothing() throws {
        var (world, _, order, _) = try paidOrder()
        _ = world.cancel(order, seats: [1])
        #expect(world.cancel(order, seats: [1]).tag == "order confirmed again")
        #expect(world.inventory.dueRefunds().count == 1)
        // The rest of the request is applied.
        #expect(world.cancel(order, seats: [1, 2]).order?.seats.map(\.rawValue) == [10])
        #expect(world.inventory.dueRefunds().map(\.amount) == [500, 500])
    }

    @Test func cancellingTheLastSeatEndsTheOrder() throws {
        var (world, event, order, hold) = try paidOrder()
        _ = world.cancel(order, seats: [1, 2])
        let end = try #require(world.cancel(order, seats: [10]).order)
        #expect(end.status == .cancelled)
        #expect(end.refunded == 1_900)
        #expect(world.status(hold) == .released)
        #expect(world.state(event, 10) == .available)
        #expect(world.cancel(order, seats: [1]).tag == "order cancelled again")
        #expect(world.cancel(order).tag == "order cancelled again")
    }

    @Test func fullCancellationCanFollowAPartialOne() throws {
        var (world, _, order, _) = try paidOrder()
        _ = world.cancel(order, seats: [1])
        #expect(world.cancel(order).order?.refunded == 1_900)
        #expect(world.inventory.dueRefunds().map(\.amount) == [500, 1_400])
    }

    /// At once, seat by seat, or a part first.
    @Test(arguments: [[], [[1, 2, 10]], [[1], [2], [10]], [[10, 1], [2]], [[2]]])
    func cancellingAtOnceOrInPartsGivesTheSameResult(steps: [[UInt32]]) throws {
        var (world, event, id, hold) = try paidOrder()
        for seats in steps { _ = world.cancel(id, seats: seats) }
        if steps.joined().count < 3 { _ = world.cancel(id) }
        #expect(world.feed.last == "orderCancelled cancelled 1900 1900")
        let released = try #require(world.inventory.hold(hold))
        #expect(released.amount == 1_900 && released.seats.map(\.rawValue) == [1, 2, 10])
        func expectWhole(_ inventory: Inventory) throws {
            let order = try #require(inventory.order(id))
            #expect([order.amount, order.refunded] == [1_900, 1_900])
            #expect(order.status == .cancelled && order.seats.map(\.rawValue) == [1, 2, 10])
            let money = inventory.orders(ofEvent: event, skipping: 0, status: nil, limit: 9)
            let seats = try #require(money?.orders.first?.seats)
            #expect(seats.count == 3 && seats.allSatisfy(\.isCancelled))
            #expect(seats.compactMap(\.price).reduce(0, +) == 1_900)
        }
        try expectWhole(world.inventory)
        try expectWhole(world.restored())
        for refund in world.inventory.dueRefunds() { _ = world.refund(refund.id, .succeeded) }
        world.now = WallTime(9_000_000 + 10_000_000)
        let step = RetireEvent(event: event, ageMinSeconds: 1, limit: 100)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.stage(of: event) == .archived)
        try expectWhole(world.inventory)
    }

    @Test func exchangedSeatsAreExcludedFromACancellation() throws {
        var (world, event, id, _) = try paidOrder()
        let exchange = SeatExchange(order: id, seats: [SeatIndex(10)])
        let hold = try #require(world.hold(event, seats: [11], exchange: exchange).hold)
        _ = try #require(world.begin(hold.id, key: "even").order)
        _ = world.cancel(id, seats: [1])
        let order = try #require(world.cancel(id, seats: [2]).order)
        #expect([order.amount, order.refunded] == [1_000, 1_000])
        #expect(order.seats.map(\.rawValue) == [1, 2])
    }

    @Test func cancellingSeatsOfAnotherOrderIsRefused() throws {
        var (world, event, order, _) = try paidOrder()
        _ = try world.held(event, [3])
        #expect(world.cancel(order, seats: [1, 3]).tag == "refused unknown seat")
        #expect(world.state(event, 1) == .booked)
        #expect(world.inventory.dueRefunds().isEmpty)
    }

    @Test func pendingOrderCannotBePartlyCancelled() throws {
        var (world, event) = World.withEvent()
        let payment = try world.begun(try world.held(event, [1, 2]).id)
        #expect(world.cancel(payment.order, seats: [1]).tag == "refused payment pending")
    }

    /// Archiving has removed the seats and prices.
    @Test func partialCancellationAtAnArchivedEventStillRefunds() throws {
        var (world, event, order, _) = try paidOrder()
        world.now = WallTime(9_000_000 + 10_000_000)
        let step = RetireEvent(event: event, ageMinSeconds: 1, limit: 100)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.cancel(order, seats: [10]).order?.refunded == 900)
        #expect(world.inventory.money(of: event)?.isBalanced == true)
    }

    @Test func orderListsCancelledSeatsWithTheirPrices() throws {
        var (world, event, order, _) = try paidOrder()
        _ = world.cancel(order, seats: [10])
        let page = try #require(
            world.inventory.orders(ofEvent: event, skipping: 0, status: nil, limit: 9))
        #expect(
            page.orders.first?.seats == [
                OrderedSeat(index: SeatIndex(1), price: 500, isCancelled: false, refunded: 0),
                OrderedSeat(index: SeatIndex(2), price: 500, isCancelled: false, refunded: 0),
                OrderedSeat(index: SeatIndex(10), price: 900, isCancelled: true, refunded: 900),
            ])
    }
}
