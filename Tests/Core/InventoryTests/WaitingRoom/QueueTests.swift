import Inventory
import Primitives
import Testing

/// A waiting room decides who may buy, and when.
@Suite struct WaitingRoomTests {
    @Test func waitingRoomHasOnePlacePerUser() throws {
        var (world, event) = World.withEvent()
        #expect(world.join(event, "ann").tag == "refused no queue")
        #expect(world.setQueue(event).tag == "queue open")
        let tickets = try world.joined(event, "ann", "bob", "ann")
        #expect(tickets[0] == tickets[2])
        #expect(tickets[0] != tickets[1])
        #expect(world.inventory.queue(of: event)?.joined == 2)
        #expect(world.state(tickets[1], event) == "waiting 2 behind 1")
        try world.expectSameRoomsAfterRestart()
    }

    @Test func holdBeforeTheBuyersTurnIsRefused() throws {
        var (world, event) = World.withEvent()
        #expect(world.hold(event, 0, user: "early", ticket: nil).tag == "hold held")
        _ = world.setQueue(event, rate: 1, session: 60)
        let tickets = try world.joined(event, "ann", "bob")
        #expect(world.hold(event, 1, user: "ann", ticket: nil).tag == "refused admission noTicket")
        #expect(
            world.hold(event, 1, user: "ann", ticket: tickets[0]).tag == "refused admission waiting"
        )
        world.admit(event)
        #expect(world.state(tickets[0], event) == "admitted 1")
        #expect(
            world.hold(event, 1, user: "bob", ticket: tickets[0]).tag
                == "refused admission otherTicket")
        #expect(
            world.hold(event, 1, user: "bob", ticket: tickets[1]).tag == "refused admission waiting"
        )
        #expect(world.hold(event, 1, user: "ann", ticket: tickets[0]).tag == "hold held")
        // A retry is answered, whatever has become of the ticket.
        world.serve(event, for: 60)
        #expect(world.state(tickets[0], event) == "over 1")
        #expect(world.hold(event, 1, user: "ann", ticket: nil).tag == "hold held again")
        #expect(
            world.hold(event, 2, user: "ann", ticket: tickets[0], key: "other").tag
                == "refused admission over")
        try world.expectSameRoomsAfterRestart()
    }

    @Test func completedOrderPassesTheTurnToTheNextBuyer() throws {
        var (world, event) = World.withEvent()
        _ = world.setQueue(event, rate: 50, active: 2, session: 600)
        let tickets = try world.joined(event, "ann", "bob", "cem", "dan")
        world.admit(event)
        #expect(
            tickets.map { world.state($0, event) }[1...2] == ["admitted 2", "waiting 3 behind 0"])
        let hold = try #require(world.hold(event, 0, user: "ann", ticket: tickets[0]).hold)
        #expect(world.sell(hold.id, for: 500).tag == "order confirmed")
        #expect(world.state(tickets[0], event) == "over 1")
        #expect(world.inventory.queueCounts.admitted == 1)
        try world.expectSameRoomsAfterRestart()
        world.admit(event)
        #expect(
            tickets.map { world.state($0, event) }[2...3] == ["admitted 3", "waiting 4 behind 0"])
        // The others' turns end on time.
        world.serve(event, for: 599)
        #expect(
            tickets.map { world.state($0, event) }[1...3] == ["over 2", "admitted 3", "admitted 4"])
        try world.expectSameRoomsAfterRestart()
    }

    @Test func waitingRoomAdmitsNoFasterThanItsRate() throws {
        var (world, event) = World.withEvent()
        _ = world.setQueue(event, rate: 3)
        for user in 0..<30 { _ = world.join(event, "u\(user)") }
        // Two leaders may propose one step, and one of them late.
        for _ in 0..<8 {
            world.admit(event, after: Milliseconds(250))
            world.admit(event, after: .zero)
        }
        #expect(world.inventory.queue(of: event)?.serving == 6)
        // A minute without a leader saves up only one second of admissions.
        world.admit(event, after: .seconds(60))
        #expect(world.inventory.queue(of: event)?.serving == 9)
        try world.expectSameRoomsAfterRestart()
    }

    /// A buyer may have to wait until somebody else's turn ends.
    @Test func longestWaitIsEstimatedInWholeSessions() throws {
        var (world, event) = World.withEvent()
        _ = world.setQueue(event, rate: 10, active: 2)
        let tickets = try world.joined(event, "ann", "bob", "cid", "dan", "eve")
        world.admit(event)
        let longest = tickets.map { ticket in
            world.inventory.ticket(ticket, of: event)?.estimate?.upperBound
        }
        #expect(longest == [nil, nil, 600, 600, 1_200])
    }

    @Test func pausedWaitingRoomKeepsItsPlaces() throws {
        var (world, event) = World.withEvent()
        _ = world.setQueue(event, rate: 1)
        let tickets = try world.joined(event, "ann", "bob")
        world.admit(event)
        #expect(world.setQueue(event, .paused).tag == "queue paused")
        world.admit(event, after: .seconds(9))
        #expect(tickets.map { world.state($0, event) } == ["admitted 1", "waiting 2 behind 0"])
        #expect(world.inventory.ticket(tickets[1], of: event)?.estimate == nil)
        #expect(world.hold(event, 0, user: "ann", ticket: tickets[0]).tag == "hold held")
        #expect(world.hold(event, 1, user: "bob", ticket: nil).tag == "refused admission noTicket")
        _ = world.setQueue(event, .open)
        world.admit(event, after: Milliseconds(999))
        #expect(world.state(tickets[1], event) == "waiting 2 behind 0")
        world.admit(event, after: Milliseconds(1))
        #expect(world.state(tickets[1], event) == "admitted 2")
        _ = world.setQueue(event, .off)
        #expect(world.hold(event, 1, user: "eve", ticket: nil).tag == "hold held")
        try world.expectSameRoomsAfterRestart()
    }

    @Test func waitingRoomAdmitsNobodyWhileSoldOut() throws {
        var (world, event) = World.withEvent()
        _ = world.block(event, Array(1..<13))
        _ = world.setQueue(event, rate: 1)
        let tickets = try world.joined(event, "ann", "bob")
        world.admit(event)
        let hold = try #require(world.hold(event, 0, user: "ann", ticket: tickets[0]).hold)
        world.admit(event)
        #expect(world.inventory.queue(of: event)?.isSoldOut == false)
        let order = try #require(world.sell(hold.id, for: 500).order)
        #expect(world.inventory.queue(of: event)?.isSoldOut == true)
        world.admit(event)
        #expect(world.state(tickets[1], event) == "waiting 2 behind 0")
        _ = world.cancel(order.id)
        world.admit(event)
        #expect(world.state(tickets[1], event) == "admitted 2")
    }

    @Test func waitingRoomIsRemovedWithItsEvent() throws {
        var (world, event) = World.withEvent()
        let other = world.newEvent("other")
        _ = world.apply(other)
        for event in [event, other.event] { _ = world.setQueue(event) }
        _ = try world.joined(event, "ann", "bob")
        world.now = world.now + .seconds(1_000_000)
        let step = RetireEvent(event: event, ageMinSeconds: 0, limit: 100)
        world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.queue(of: event) == nil)
        #expect(world.inventory.queueCounts.waiting == 0)
        #expect(world.join(event, "ann").tag == "refused archived")
        #expect(world.join(other.event, "ann").tag == "ticket")
        try world.expectSameRoomsAfterRestart()
    }
}
