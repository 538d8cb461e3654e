import Inventory
import Primitives
import Testing

/// Ann is admitted for 60 s, and Bob is next.
@Suite struct RejoinTests {
    private var world: World
    private let event: EventID
    private let first: TicketID

    init() throws {
        (world, event) = World.withEvent()
        first = try world.admittedAndWaiting(event)[0]
    }

    /// Ann joins a running node and one that has just restarted, which must agree.
    private mutating func join() throws -> TicketID {
        var restarted = world
        restarted.inventory = try world.tables.restarted()
        let ticket = try world.joined(event, "ann")[0]
        #expect(try restarted.joined(event, "ann") == [ticket])
        try world.expectSameRoomsAfterRestart()
        return ticket
    }

    private mutating func hold() throws -> HoldID {
        try #require(world.hold(event, 0, user: "ann", ticket: first).hold).id
    }

    private mutating func allowRejoin(_ isAllowed: Bool) {
        let change = SetQueue(event: event, state: nil, secret: .zero, allowsRejoin: isAllowed)
        world.apply(.shard(event.shard, .setQueue(change)))
    }

    @Test mutating func missedTurnAllowsOneNewPlaceAtTheEnd() throws {
        world.serve(event, for: 59)
        #expect(try join() == first)
        world.serve(event, for: 1)
        let second = try join()
        #expect(try join() == second)
        #expect(world.states([first, second], event) == ["over 1", "waiting 3 behind 0"])
        world.serve(event, for: 60)
        #expect(world.states([first, second], event) == ["over 1", "admitted 3"])
        #expect(world.hold(event, 0, user: "ann", ticket: first).tag == "refused admission over")
        let hold = try #require(world.hold(event, 0, user: "ann", ticket: second).hold)
        _ = world.sell(hold.id, for: 500)
        #expect(world.state(second, event) == "over 3")
        #expect(try join() == second)
    }

    @Test(arguments: ["kept", "cancelled", "handed over"])
    mutating func buyerWithAnOrderCannotRejoin(thatIs fate: String) throws {
        let order = try #require(world.sell(try hold(), for: 500).order).id
        if fate == "cancelled" { _ = world.cancel(order) }
        if fate == "handed over" {
            world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: order, user: "bob"))))
        }
        #expect(try join() == first)
        world.serve(event, for: 130)
        #expect(try join() == first)
        // Bob has bought nothing, even if he was given an order.
        let again = try world.joined(event, "bob")[0]
        #expect(world.state(again, event) == "waiting 3 behind 0")
    }

    /// Only some nodes may have those orders in memory.
    @Test mutating func ordersOfArchivedEventsDoNotPreventARejoin() throws {
        let bob = try world.joined(event, "bob")[0]
        world.serve(event, for: 60)
        _ = world.sell(
            try #require(world.hold(event, 0, user: "bob", ticket: bob).hold).id, for: 500)
        let events = (0..<50).map { world.newEvent("past \($0)", startsAt: .zero) }
        let past = events.filter { $0.event.shard == event.shard }[0]
        _ = world.apply(past)
        for number in 0...500 {
            let hold = try #require(world.hold(past.event, [0], user: "ann", key: "\(number)").hold)
            _ = world.cancel(try #require(world.sell(hold.id, for: 500, key: "\(number)").order).id)
        }
        for refund in world.inventory.dueRefunds() {
            let report = ObserveRefund(refund: refund.id, reference: "", status: .paidOut)
            world.apply(.shard(event.shard, .observeRefund(report)))
        }
        #expect(try join() == first)
        let step = RetireEvent(event: past.event, ageMinSeconds: 0, limit: 1_000)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(try join() != first)
    }

    @Test mutating func rejoiningWaitsForAnOpenPayment() throws {
        let payment = try world.begun(try hold())
        world.serve(event, for: 60)
        #expect(try join() == first)
        _ = world.observe(payment, .declined)
        #expect(try join() != first)
    }

    @Test mutating func lateOrderEndsTheBuyersNewPlace() throws {
        let hold = try hold()
        world.serve(event, for: 60)
        let second = try join()
        let next = try world.joined(event, "cem")[0]
        #expect(world.sell(hold, for: 500).tag == "order confirmed")
        #expect(try join() == second)
        var restarted = world
        restarted.inventory = try world.tables.restarted()
        for var world in [world, restarted] {
            #expect(world.state(second, event) == "over 3")
            world.serve(event, for: 65)
            #expect(world.states([second, next], event) == ["over 3", "admitted 4"])
        }
    }

    @Test mutating func organizerCanForbidRejoining() throws {
        allowRejoin(false)
        world.serve(event, for: 60)
        #expect(try join() == first)
        allowRejoin(true)
        let second = try join()
        allowRejoin(false)
        #expect(try join() == second && second != first)
    }

    @Test mutating func rejoiningIsOffInARoomOfAnEarlierVersion() throws {
        world = World()
        world.level = .v8
        world.makeVenue()
        _ = world.apply(world.newEvent("e"))
        let ticket = try world.admittedAndWaiting(event)[0]
        world.level = .current
        _ = world.setQueue(event, rate: 2)
        world.serve(event, for: 70)
        #expect(world.state(ticket, event) == "over 1")
        #expect(try join() == ticket)
        allowRejoin(true)
        #expect(try join() != ticket)
    }
}
