import Inventory
import Primitives
import Testing

extension World {
    fileprivate mutating func setBeacon(
        _ event: EventID, round: UInt64? = nil, value: Digest256? = nil
    ) -> Outcome {
        apply(
            .shard(
                event.shard,
                .setQueue(
                    SetQueue(
                        event: event, state: nil, secret: .zero,
                        beacon: round.map { DrawBeacon(chain: "dice", round: $0) },
                        beaconValue: value))))
    }

    fileprivate mutating func joined(_ event: EventID, count: Int) throws -> [TicketID] {
        try (0..<count).map { try #require(join(event, "u\($0)").ticket).ticket }
    }

    fileprivate func draw(_ event: EventID) -> DrawView? { inventory.queue(of: event)?.draw }

    /// The numbers that follow from the draw's public data.
    fileprivate func promisedStates(_ tickets: [TicketID], _ event: EventID) throws -> [String] {
        let draw = try #require(self.draw(event))
        let list = tickets.map { Hex.encode($0.publicHash.bytes) + "\n" }.joined()
        let digest = SHA256.digest(Array(list.utf8))
        #expect(draw.entries?.digest == digest)
        #expect(draw.entries?.count == UInt32(tickets.count))
        let secret = try #require(draw.secret)
        let parts = [secret, digest, draw.beacon?.value].compactMap { $0 }
        let order = Shuffle(
            key: SHA256.digest(parts.flatMap(\.bytes)), count: UInt32(tickets.count))
        return tickets.indices.map { place in
            let rank = order.rank(of: UInt32(place))
            return "waiting \(rank + 1) behind \(rank)"
        }
    }
}

/// Buyers who join before the sale are put in an order that nobody can predict, and that anybody
/// can check afterwards.
@Suite struct DrawTests {
    private static let value = Digest256(high: 5, low: 6)
    private var world: World
    private let event: EventID
    private let opensAt = World.start + .seconds(100)

    init() { (world, event) = World.withEvent(onSaleAt: opensAt) }

    private mutating func open(after seconds: Int64 = 0) {
        world.now = opensAt + .seconds(seconds)
        world.admit(event, after: .zero)
    }

    @Test mutating func drawIncludesEveryoneInTheLobby() throws {
        _ = world.setQueue(event, .paused, draw: true)
        let tickets = try world.joined(event, count: 50)
        world.admit(event, after: .seconds(99))
        #expect(Set(world.states(tickets, event)) == ["lobby"])
        let before = try #require(world.draw(event))
        #expect(before.commitment == SHA256.digest(World.secret.bytes))
        #expect(before.secret == nil && before.entries == nil)
        #expect(world.inventory.drawEntries(of: event, from: 0) == nil)
        try world.expectSameRoomsAfterRestart()

        // The first buyer to join after the opening is behind them all.
        world.now = opensAt
        let late = try world.joined(event, "late")[0]
        #expect(world.state(late, event) == "waiting 51 behind 50")
        #expect(world.states(tickets, event) == (try world.promisedStates(tickets, event)))
        #expect(world.inventory.drawEntries(of: event, from: 0)?.tickets == tickets)
        #expect(world.inventory.drawEntries(of: event, from: 48)?.tickets == tickets[48...] + [])
        let restarted = try world.tables.restarted()
        #expect(
            restarted.ticket(tickets[7], of: event) == world.inventory.ticket(tickets[7], of: event)
        )
        try world.expectSameRoomsAfterRestart()
    }

    /// A backup from before the sale has the secret and all tickets.
    @Test mutating func backupDoesNotRevealTheDraw() throws {
        _ = world.setQueue(event, .paused, draw: true)
        let tickets = try world.joined(event, count: 50)
        let secret = try #require(world.tables[event.shard].features.queues.rows.first?.secret)
        let foreseen = tickets.sorted { a, b in
            let codes = [a, b].map { ticket in
                HMACSHA256.authenticate(Array(ticket.text.utf8), key: secret.bytes)
            }
            return codes[0].lexicographicallyPrecedes(codes[1])
        }
        open()
        let numbers = foreseen.map { world.state($0, event) }
        #expect(numbers != foreseen.indices.map { "waiting \($0 + 1) behind \($0)" })
    }

    @Test mutating func drawWaitsForItsAnnouncedBeacon() throws {
        _ = world.setQueue(event, draw: true)
        #expect(world.setBeacon(event, round: 9).tag == "queue open")
        let tickets = try world.joined(event, count: 20)
        #expect(world.setBeacon(event, round: 8).tag == "refused draw beaconFixed")
        #expect(world.setBeacon(event, value: Self.value).tag == "refused draw beaconTooEarly")
        open()
        let closed = try #require(world.draw(event))
        #expect(closed.secret == nil && closed.entries?.count == 20)
        #expect(world.inventory.queueCounts.pendingDraws == 1)
        let late = try world.joined(event, "late")[0]
        world.admit(event, after: .seconds(59))
        #expect(Set(world.states(tickets, event)) == ["lobby"])
        #expect(world.state(late, event) == "waiting 21 behind 20")
        try world.expectSameRoomsAfterRestart()

        #expect(world.setBeacon(event, value: Self.value).tag == "queue open")
        #expect(world.states(tickets, event) == (try world.promisedStates(tickets, event)))
        #expect(world.draw(event)?.beacon?.value == Self.value)
        #expect(world.setBeacon(event, value: Self.value).tag == "queue open")
        #expect(world.setBeacon(event, value: .zero).tag == "refused draw drawStands")
        try world.expectSameRoomsAfterRestart()
        world.admit(event)
        #expect(world.inventory.queue(of: event)?.serving == 21)
    }

    @Test mutating func drawProceedsWithoutTheBeaconAfterAMinute() throws {
        _ = world.setQueue(event, .paused, draw: true)
        _ = world.setBeacon(event, round: 9)
        let tickets = try world.joined(event, count: 20)
        open()
        world.admit(event, after: Milliseconds(59_999))
        #expect(world.state(tickets[0], event) == "lobby")
        world.admit(event, after: Milliseconds(1))
        #expect(world.states(tickets, event) == (try world.promisedStates(tickets, event)))
        #expect(world.setBeacon(event, value: Self.value).tag == "refused draw drawStands")
    }

    @Test mutating func drawMustBeAnnouncedBeforeAnybodyJoins() throws {
        _ = world.setQueue(event, draw: true)
        _ = world.setQueue(event, draw: false)
        #expect(world.setBeacon(event, round: 9).tag == "refused draw noBeacon")
        _ = world.join(event, "ann")
        #expect(world.setQueue(event, draw: true).tag == "refused draw drawFixed")
        #expect(world.setBeacon(event, value: Self.value).tag == "refused draw noBeacon")
    }

    /// The sale has begun, so there is no lobby and nothing to wait for.
    @Test mutating func drawOfAnOpenSaleKeepsTheOrderOfArrival() throws {
        world.now = opensAt
        _ = world.setQueue(event, rate: 1, draw: true)
        #expect(world.setBeacon(event, round: 9).tag == "queue open")
        let tickets = try world.joined(event, "ann", "bob")
        #expect(world.states(tickets, event) == ["waiting 1 behind 0", "waiting 2 behind 1"])
        #expect(world.draw(event)?.secret == World.secret)
        world.admit(event)
        #expect(world.state(tickets[0], event) == "admitted 1")
        try world.expectSameRoomsAfterRestart()
    }

    /// The list that was published when the lobby closed is final.
    @Test mutating func movingTheOpeningDoesNotReopenTheLobby() throws {
        _ = world.setQueue(event, .paused, draw: true)
        let tickets = try world.joined(event, count: 3)
        open()
        let later = opensAt + .seconds(1_000)
        world.change(event) { $0.onSaleAt = .some(later) }
        let late = try world.joined(event, "late")[0]
        #expect(world.state(late, event) == "waiting 4 behind 3")
        #expect(world.states(tickets, event) == (try world.promisedStates(tickets, event)))
        try world.expectSameRoomsAfterRestart()
    }

    /// Buyers were told that the secret decides, and how.
    @Test mutating func drawAnnouncedByAnEarlierVersionKeepsItsRules() throws {
        world.level = .v8
        _ = world.setQueue(event, rate: 10_000, draw: true)
        var tickets = try world.joined(event, count: 100)
        world.level = .current
        tickets += try (100..<200).map { try #require(world.join(event, "u\($0)").ticket).ticket }
        #expect(world.setBeacon(event, round: 9).tag == "refused draw beaconFixed")
        world.now = opensAt
        let late = try world.joined(event, "late")[0]
        #expect(world.state(late, event) == "waiting 201 behind 200")
        #expect(world.draw(event)?.secret == World.secret && world.draw(event)?.entries == nil)
        #expect(world.inventory.refusal(ofMissingEntries: event) == .notFound(.draw))
        let codes = Dictionary(
            uniqueKeysWithValues: tickets.map { ticket in
                (ticket, HMACSHA256.authenticate(Array(ticket.text.utf8), key: World.secret.bytes))
            })
        let order = tickets.sorted {
            (codes[$0] ?? []).lexicographicallyPrecedes(codes[$1] ?? [])
        }
        #expect(
            world.states(order, event)
                == order.indices.map { "waiting \($0 + 1) behind \($0)" })
        try world.expectSameRoomsAfterRestart()
        world.admit(event)
        #expect(world.state(order[0], event) == "admitted 1")
    }
}

// Attempts to cheat within the rules. `DrawCommandTests` has those that break them.
extension DrawTests {
    /// The ticket's state if the lobby closed now. An insider computes this from a backup.
    private func forecast(_ ticket: TicketID, value: Digest256?) -> String {
        var copy = self
        copy.open()
        if let value { _ = copy.world.setBeacon(event, value: value) }
        copy.open(after: 60)
        return copy.world.state(ticket, event)
    }

    /// The insider joins under new names until their latest ticket would come first.
    @Test(arguments: [false, true])
    mutating func lastToJoinCanRigADrawUnlessItHasABeacon(hasBeacon: Bool) throws {
        let best = "waiting 1 behind 0"
        _ = world.setQueue(event, .paused, draw: true)
        if hasBeacon { _ = world.setBeacon(event, round: 1) }
        var ticket = try world.joined(event, count: 20)[19]
        for attempt in 0..<1_000 where forecast(ticket, value: nil) != best {
            ticket = try world.joined(event, "insider \(attempt)")[0]
        }
        #expect((forecast(ticket, value: hasBeacon ? Self.value : nil) == best) == !hasBeacon)
        // Withholding the value brings back the chosen order. The check reports that.
        #expect(forecast(ticket, value: nil) == best)
    }

    @Test mutating func drawGivesEachUserOneChance() throws {
        _ = world.setQueue(event, .paused, draw: true)
        let tickets = try world.joined(event, count: 1_000)
        for _ in 0..<1_000 { _ = world.join(event, "u0") }
        let masks = try (0..<1_000).map { try world.joined(event, "mask \($0)")[0] }
        open()
        #expect(world.draw(event)?.entries?.count == 2_000)
        // A thousand names get a thousand chances, but each is no better than anybody else's.
        let front = Set((1...400).map { "waiting \($0) behind \($0 - 1)" })
        for group in [tickets, masks] {
            #expect(170...230 ~= world.states(group, event).count(where: front.contains))
        }
    }

    /// An older level draws an empty lobby, which publishes the secret. Then the sale is postponed.
    @Test mutating func repeatedDrawUsesANewSecret() throws {
        world.level = .v9
        _ = world.setQueue(event, .paused, draw: true)
        open()
        #expect(world.draw(event)?.secret == World.secret)
        world.change(event) { [opensAt] in $0.onSaleAt = opensAt + .seconds(100) }
        _ = world.setBeacon(event, round: 1)
        #expect(world.draw(event)?.commitment != SHA256.digest(World.secret.bytes))
        let tickets = try world.joined(event, count: 20)
        open(after: 100)
        _ = world.setBeacon(event, value: Self.value)
        #expect(world.states(tickets, event) == (try world.promisedStates(tickets, event)))
        try world.expectSameRoomsAfterRestart()
    }
}
