import Inventory
import Primitives
import Testing

struct ResendTests {
    private var world: World
    private let event: EventID
    private let holder = TicketHolder(email: "Ann@example.org", language: "de")

    init() { (world, event) = World.withEvent() }

    /// How many orders have been asked for so far.
    private mutating func resend() -> Int? {
        let command = ResendTickets(event: event, email: "ann@example.org")
        world.apply(.shard(event.shard, .feature(.resend(command))))
        return world.inventory.changes(after: nil, limit: 99)?.changes
            .count { $0.kind == .ticketsRequested }
    }

    @Test mutating func ticketsAreSentOnceInTenMinutesEvenAcrossARestart() throws {
        let order = try world.paid(event, [0], user: "u")
        let naming = GiveOrder(order: order, user: nil, annotations: Annotations(holder: holder))
        world.apply(.shard(event.shard, .giveOrder(naming)))
        #expect(resend() == 1)
        world.inventory = try world.restored()
        #expect(world.inventory.order(order)?.terms?.annotations.holder == holder)
        world.now = world.now + .seconds(599)
        #expect(resend() == 1)
        world.now = world.now + .seconds(1)
        #expect(resend() == 2)
        world.now = world.now + .seconds(600)
        world.apply(.shard(event.shard, .erasePersonalData(ErasePersonalData(user: "u"))))
        #expect(resend() == 2)
        try world.expectSameAfterRestart()
    }

    @Test mutating func erasureFindsAWishAndItsOfferAfterARestart() throws {
        world.setWishes(event, .open)
        var wish = MakeWish(
            event: event, user: "u", pick: SeatPick(quantity: 1), randomBits: world.bits())
        wish.holder = holder
        world.apply(.shard(event.shard, .feature(.wishes(.make(wish)))))
        func holders() -> [TicketHolder?] {
            let offer = world.inventory.changes(after: nil, limit: 99)?.changes.last?.offer
            let hold = offer.flatMap { world.inventory.hold($0.offer.hold) }
            return [offer?.holder, hold?.terms?.annotations.holder]
        }
        world.inventory = try world.restored()
        #expect(holders() == [holder, holder])
        world.apply(.shard(event.shard, .erasePersonalData(ErasePersonalData(user: "u"))))
        #expect(holders() == [nil, nil])
        try world.expectSameAfterRestart()
    }
}
