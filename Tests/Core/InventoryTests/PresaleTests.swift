import Inventory
import Primitives
import Testing

/// Allotments at an event with a waiting room.
@Suite struct PresaleTests {
    private var world: World
    private let event: EventID
    private let fans = AllotmentKey(name: "fans", code: "F4N")

    init() { (world, event) = World.withEvent() }

    private mutating func allot(_ seats: [UInt32], code: String?, to name: String = "fans") {
        let seats = seats.map(SeatIndex.init)
        world.apply(
            .shard(
                event.shard,
                .setBlocked(
                    SetBlocked(event: event, seats: seats, target: .blocked, allotment: name))))
        var terms = SetAllotment(event: event, name: name)
        terms.code = .some(code)
        world.apply(.shard(event.shard, .setAllotment(terms)))
    }

    @Test mutating func presaleWithACodeNeedsNoTurn() throws {
        allot([0, 1, 2], code: "F4N")
        allot([3], code: nil, to: "friends")
        world.open("friends", of: event)
        _ = world.setQueue(event)
        let hold = try #require(world.hold(event, seats: [0], allotment: fans).hold)
        #expect(world.grow(hold.id, by: [1]).tag == "hold held")
        // The code opens no other seats.
        #expect(
            world.hold(event, seats: [2, 4], allotment: fans).tag == "refused admission noTicket")
        #expect(world.grow(hold.id, by: [4]).tag == "refused admission noTicket")
        // An opening time makes a presale, too.
        let friends = AllotmentKey(name: "friends")
        #expect(world.hold(event, seats: [3], allotment: friends).tag == "hold held")
        #expect(world.hold(event, SeatPick(quantity: 1), allotment: fans).tag == "hold held")
    }

    @Test mutating func presalePurchaseDoesNotEndATurn() throws {
        allot([0, 1, 2], code: "F4N")
        let tickets = try world.admittedAndWaiting(event)
        let hold = try #require(world.hold(event, seats: [0], user: "ann", allotment: fans).hold)
        #expect(world.sell(hold.id, for: 500).tag == "order confirmed")
        #expect(world.state(tickets[0], event) == "admitted 1")
        let other = try #require(world.hold(event, 5, user: "ann", ticket: tickets[0]).hold)
        #expect(world.sell(other.id, for: 500, key: "till-2").tag == "order confirmed")
        #expect(world.state(tickets[0], event) == "over 1")
    }
}
