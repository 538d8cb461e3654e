import Primitives
import Testing

@testable import Inventory

/// An order of seats 0 and 1, which cost 500 each.
struct CorrectionTests {
    private var world: World
    private let event: EventID
    private let order: OrderID

    init() throws {
        (world, event) = World.withEvent()
        order = try world.paid(event, [0, 1], user: "u")
    }

    private mutating func correct(_ id: OrderID, _ key: String, _ action: OrderCorrection.Action)
        -> Outcome
    {
        world.apply(.shard(id.shard, .correctOrder(OrderCorrection(order: id, key: key, action))))
    }

    private mutating func reissue(_ id: OrderID, key: String = "k", to user: String? = nil)
        -> Outcome
    {
        let reissue = Reissue(
            order: OrderID(beside: id, bits: world.bits()),
            hold: HoldID(beside: id, bits: world.bits()), user: user)
        return correct(id, key, .reissue(reissue))
    }

    private mutating func exchangeSeatForItself() throws -> HoldView {
        let exchange = SeatExchange(order: order, seats: [SeatIndex(0)])
        let command = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: "u", key: "x",
            seats: [SeatIndex(0)], ttlSeconds: nil, options: HoldOptions(exchange: exchange))
        return try #require(world.apply(.shard(event.shard, .hold(command))).hold)
    }

    @Test mutating func refundIsPaidOnceForEachKey() throws {
        for key in ["a", "a", "b"] {
            #expect(correct(order, key, .refund(101)).order?.amount == 1_000)
        }
        #expect(correct(order, "a", .refund(1)).refusal == .idempotencyKeyReused)
        #expect(correct(order, "c", .refund(799)).refusal == .refundTooHigh(max: 798))
        world.inventory = try world.restored()
        #expect(world.cancel(order, seats: [0]).order?.refunded == 602)
        #expect(world.cancel(order).order?.refunded == 1_000)
        try world.expectSameAfterRestart()
    }

    @Test mutating func moneyOfAnOftenReissuedOrderIsFoundWithoutItsOtherIssues() throws {
        var newest = order
        for _ in 0..<50 { newest = try #require(reissue(newest).order).id }
        let payers = world.inventory.read(newest.shard) { [newest] shard in
            shard.orderIndex(newest).map {
                shard.payers(ofOrder: $0).map { shard.orders[$0].row.id }
            }
        }
        #expect(payers == [newest, order])
        let cancelled = try #require(world.cancel(newest).order)
        #expect(world.inventory.withLinks(cancelled).openRefunds.map(\.amount) == [1_000])
    }

    @Test mutating func reissueKeepsTheRebateAndTheKey() throws {
        _ = correct(order, "k", .refund(100))
        let new = try #require(reissue(order, to: "v").order)
        #expect((new.user, new.amount, new.refunded) == ("v", 1_000, 100))
        world.inventory = try world.restored()
        #expect(reissue(order, to: "v").order?.id == new.id)
        #expect(reissue(order, to: "w").refusal == .idempotencyKeyReused)
        #expect(reissue(order, key: "other").refusal == .orderReplaced(by: new.id))
        let newest = try #require(reissue(new.id).order)
        #expect(world.cancel(newest.id).order?.refunded == 1_000)
        #expect(world.inventory.dueRefunds().map(\.amount).sorted() == [100, 900])
        try world.expectSameAfterRestart()
    }

    @Test mutating func keptSeatOutlastsItsHold() throws {
        let hold = try exchangeSeatForItself()
        world.inventory = try world.restored()
        world.pass(.seconds(300))
        #expect(world.status(hold.id) == .expired && world.state(event, 0) == .booked)
        try world.expectSameAfterRestart()
    }

    @Test mutating func keptSeatThatIsCancelledEndsItsHold() throws {
        let hold = try exchangeSeatForItself()
        _ = world.cancel(order, seats: [0])
        #expect(world.status(hold.id) == .released && world.state(event, 0) == .available)
        try world.expectSameAfterRestart()
    }
}
