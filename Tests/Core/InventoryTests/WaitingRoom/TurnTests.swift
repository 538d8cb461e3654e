import Inventory
import Primitives
import Testing

/// A turn counts only the time in which its buyer can buy.
@Suite struct TurnTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent(onSaleAt: World.start) }

    /// Stops the sale, and checks that it resumes with the same buyers.
    private mutating func interrupt(
        _ stop: (inout AmendEvent) -> Void, _ resume: (inout AmendEvent) -> Void
    ) throws {
        let tickets = try world.admittedAndWaiting(event)
        world.serve(event, for: 40)
        world.change(event, stop)
        world.serve(event, for: 600)
        #expect(world.states(tickets, event) == ["admitted 1", "waiting 2 behind 0"])
        try world.expectSameRoomsAfterRestart()
        world.change(event, resume)
        world.serve(event, for: 19)
        #expect(world.states(tickets, event) == ["admitted 1", "waiting 2 behind 0"])
        #expect(world.hold(event, 1, user: "ann", ticket: tickets[0]).tag == "hold held")
        world.serve(event, for: 1)
        #expect(world.states(tickets, event) == ["over 1", "admitted 2"])
        try world.expectSameRoomsAfterRestart()
    }

    @Test mutating func turnClockStopsWhileTheSaleIsPaused() throws {
        try interrupt({ $0.status = .paused }, { $0.status = .onSale })
    }

    @Test mutating func turnClockStopsUntilAnEndedSaleReopens() throws {
        let end = world.now + .seconds(41)
        try interrupt({ $0.offSaleAt = .some(end) }, { $0.offSaleAt = .some(nil) })
    }

    @Test mutating func turnClockStopsWhenTheOpeningIsMoved() throws {
        let opening = world.now + .seconds(641)
        try interrupt({ $0.onSaleAt = .some(opening) }, { $0.name = "The Show after all" })
    }

    @Test mutating func turnClockStopsWhileTheWaitingRoomIsOff() throws {
        let tickets = try world.admittedAndWaiting(event)
        _ = world.setQueue(event, .off)
        world.serve(event, for: 600)
        _ = world.setQueue(event, .open)
        #expect(world.state(tickets[0], event) == "admitted 1")
        // In a paused room admitted buyers may still buy, so their time runs.
        _ = world.setQueue(event, .paused)
        world.serve(event, for: 60)
        #expect(world.states(tickets, event) == ["over 1", "waiting 2 behind 0"])
    }

    /// This happens when the cluster loses its majority, or is restored from a backup.
    @Test mutating func turnClockStopsWithoutALeader() throws {
        let tickets = try world.admittedAndWaiting(event)
        world.now = world.now + .seconds(600)
        #expect(world.hold(event, 1, user: "ann", ticket: tickets[0]).tag == "hold held")
        world.admit(event, after: .seconds(1))
        #expect(world.states(tickets, event) == ["admitted 1", "waiting 2 behind 0"])
        world.serve(event, for: 60)
        #expect(world.states(tickets, event) == ["over 1", "admitted 2"])
    }

    /// The buyer was admitted while members ran the last release.
    @Test mutating func turnContinuesAfterAnUpgrade() throws {
        world.level = .v8
        let tickets = try world.admittedAndWaiting(event)
        world.serve(event, for: 40)
        world.level = .current
        world.change(event) { $0.status = .paused }
        world.serve(event, for: 600)
        world.change(event) { $0.status = .onSale }
        world.serve(event, for: 19)
        #expect(world.states(tickets, event) == ["admitted 1", "waiting 2 behind 0"])
        world.serve(event, for: 1)
        #expect(world.states(tickets, event) == ["over 1", "admitted 2"])
        try world.expectSameRoomsAfterRestart()
    }

    /// Nodes of the last release apply the same log.
    @Test mutating func turnClockKeepsRunningWhileMembersAreOlder() throws {
        world.level = .v8
        let tickets = try world.admittedAndWaiting(event)
        let hold = try #require(world.hold(event, 0, user: "ann", ticket: tickets[0]).hold)
        world.change(event) { $0.status = .paused }
        world.admit(event, after: .seconds(60))
        world.change(event) { $0.status = .onSale }
        #expect(world.states(tickets, event) == ["over 1", "admitted 2"])
        #expect(world.grow(hold.id, by: [1]).tag == "hold held")
    }

    /// A page shows when the turn will end if nothing changes.
    @Test mutating func ticketShowsWhenItsTurnEnds() throws {
        func end(_ ticket: TicketID) -> WallTime? {
            if case .admitted(_, let end)? = world.inventory.ticket(ticket, of: event)?.state {
                end
            } else {
                nil
            }
        }
        let ticket = try world.admittedAndWaiting(event)[0]
        let first = world.now + .seconds(60)
        world.serve(event, for: 20)
        #expect(end(ticket) == first)
        let opening = world.now + .seconds(500)
        world.change(event) { $0.onSaleAt = .some(opening) }
        #expect(end(ticket) == opening + .seconds(40))
        world.change(event) {
            $0.onSaleAt = .some(nil)
            $0.status = .paused
        }
        world.serve(event, for: 100)
        #expect(end(ticket) == world.now + .seconds(40))
    }

    @Test mutating func nobodyIsAdmittedWhileTheSaleIsClosed() throws {
        _ = world.setQueue(event, rate: 1)
        let ticket = try world.joined(event, "ann")[0]
        world.change(event) { $0.status = .paused }
        world.serve(event, for: 60)
        #expect(world.state(ticket, event) == "waiting 1 behind 0")
        world.change(event) { $0.status = .onSale }
        world.serve(event, for: 1)
        #expect(world.state(ticket, event) == "admitted 1")
        world.change(event) { $0.status = .ended }
        let late = try world.joined(event, "bob")[0]
        world.serve(event, for: 60)
        #expect(world.state(late, event) == "waiting 2 behind 0")
    }
}

/// Buyers get seats only during their turn, whatever the request.
@Suite struct TurnRequirementTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    @Test mutating func seatsCannotBeAddedToAHoldWithoutATurn() throws {
        let early = try #require(world.hold(event, 5, user: "bob", ticket: nil, key: "b").hold)
        let tickets = try world.admittedAndWaiting(event)
        let hold = try #require(world.hold(event, 0, user: "ann", ticket: tickets[0]).hold)
        #expect(world.grow(hold.id, by: [1]).tag == "hold held")
        #expect(world.grow(early.id, by: [6]).tag == "refused admission waiting")
        world.serve(event, for: 60)
        #expect(world.grow(hold.id, by: [2]).tag == "refused admission over")
        // Nor can one seat be swapped for another.
        #expect(world.grow(hold.id, by: [2], without: [1]).tag == "refused admission over")
        #expect(world.amend(hold.id, extend: 60, drop: [1]).hold?.seats == [SeatIndex(0)])
        #expect(world.grow(early.id, by: [6]).tag == "hold held")
    }

    /// If a seller sends a buyer's ticket, that buyer waits like the others.
    @Test mutating func sellersNeedNoTurn() throws {
        let tickets = try world.admittedAndWaiting(event)
        func hold(_ seat: UInt32, _ user: String, _ ticket: TicketID? = nil) throws -> Outcome {
            let bits = world.bits()
            var hold = HoldSeats(
                event: event, hold: HoldID(beside: event, bits: bits), user: user,
                key: "\(bits)", seats: [SeatIndex(seat)], ttlSeconds: nil,
                ticketBits: ticket?.bits)
            hold.isBySeller = true
            return world.apply(.shard(event.shard, .hold(hold)))
        }
        let phone = try #require(try hold(0, "phone").hold)
        #expect(world.grow(phone.id, by: [1], isBySeller: true).tag == "hold held")
        #expect(world.grow(phone.id, by: [2]).tag == "refused admission noTicket")
        #expect(try hold(3, "bob", tickets[1]).tag == "refused admission waiting")
        let ann = try #require(try hold(3, "ann", tickets[0]).hold)
        world.serve(event, for: 60)
        #expect(world.grow(ann.id, by: [4], isBySeller: true).tag == "refused admission over")
    }

    @Test mutating func exchangeForAsManySeatsNeedsNoTurn() throws {
        let order = try world.paid(event, [0, 1], user: "u")
        _ = world.setQueue(event)
        let exchange = SeatExchange(order: order, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [2], exchange: exchange).hold)
        #expect(world.grow(hold.id, by: [3]).tag == "refused admission noTicket")
        #expect(world.grow(hold.id, by: [3], without: [2]).tag == "hold held")
        #expect(
            world.hold(event, seats: [4, 5], exchange: exchange).tag
                == "refused admission noTicket")
    }
}
