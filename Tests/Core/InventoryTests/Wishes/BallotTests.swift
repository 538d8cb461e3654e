import Inventory
import Primitives
import Testing

/// Forty parties of one to three wish for thirteen seats.
@Suite struct BallotTests {
    private var world: World
    private let event: EventID
    private let opensAt = World.start + .seconds(100)
    private let value = Digest256(high: 5, low: 6)
    private var wishes: [WishID] = []
    private let picks = (0..<40).map { (number: UInt32) in
        SeatPick(quantity: number % 3 + 1, priceMax: number % 2 == 0 ? 500 : nil)
    }

    init() throws {
        (world, event) = World.withEvent(onSaleAt: opensAt)
        world.setWishes(event, .open, .lot, round: 7)
        for (number, pick) in picks.enumerated() {
            wishes.append(try world.wished(event, "u\(number)", pick))
        }
    }

    private mutating func open() {
        world.now = opensAt
        world.setWishes(event, nil, value: value)
    }

    private func lines(_ list: BallotList) throws -> [String] {
        let page = try world.inventory.lines(of: list, at: event, from: 0)
        return page.text.split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
    }

    /// The results that follow from what is public.
    private func recomputed(absent: Set<Int> = []) throws -> [String] {
        let draw = try #require(try world.inventory.wishes(of: event).draw)
        let digest = SHA256.digest(try world.inventory.lines(of: .entries, at: event, from: 0).text)
        #expect(draw.entries?.digest == digest)
        let parts = [draw.secret, digest, draw.beacon?.value].compactMap(\.self)
        let order = Shuffle(key: SHA256.digest(parts.flatMap(\.bytes)), count: 40)
        var ballot = Ballot(try world.inventory.ballotHall(of: event), World.layout)
        return picks.indices.sorted { order.rank(of: UInt32($0)) < order.rank(of: UInt32($1)) }
            .map { place in
                var rest = ballot
                guard let seats = rest.serve(picks[place]) else { return "\(place) -" }
                guard !absent.contains(place) else { return "\(place) absent" }
                ballot = rest
                return "\(place) " + seats.map { "\($0.rawValue)" }.joined(separator: ",")
            }
    }

    /// Takes small steps until a wish has an offer.
    private mutating func firstWinner() throws -> WishID {
        open()
        for _ in 0..<100 {
            world.pass(.zero, limit: 1)
            if let wish = try wishes.first(where: { try world.offer(of: $0, event) != nil }) {
                return wish
            }
        }
        throw Refusal.wishes(.noWish)
    }

    @Test mutating func ballotRevealsNothingBeforeTheOpening() throws {
        #expect(try Set(world.stateNames(wishes, event)) == ["waiting in the lobby"])
        #expect(try world.inventory.wishes(of: event).draw?.secret == nil)
        #expect((try? lines(.entries)) == nil)
        #expect(world.setWishes(event, nil, value: value).tag == "refused draw beaconTooEarly")
        #expect(world.setWishes(event, nil, round: 8).tag == "refused draw beaconFixed")
        #expect(world.setWishes(event, nil, .arrival).refusal == .wishes(.orderFixed))
        #expect(world.nextDue(event) == opensAt)
    }

    @Test(arguments: [1, 7, 1_000] as [UInt32], [false, true])
    mutating func ballotResultDoesNotDependOnStepSize(limit: UInt32, restarting: Bool) throws {
        open()
        try world.catchUp(event, limit: limit, restarting: restarting)
        #expect(try lines(.results) == recomputed())
        #expect(world.inventory.seatMap(event)?.states.contains(.available) == false)
        try world.expectSameAfterRestart()
    }

    @Test mutating func ballotRunsBeforePublicHoldsAndLateWishes() throws {
        world.now = opensAt
        let late = try world.wished(event, "late", SeatPick(quantity: 1))
        #expect(world.hold(event, [0]).refusal == .wishes(.ballotRuns))
        #expect(try world.catchUp(event) == 0)
        #expect(try lines(.entries).count == 40)
        world.pass(EntryDraw.beaconTimeout)
        try world.catchUp(event)
        #expect(try lines(.results) == recomputed())
        #expect(try world.inventory.wish(late, of: event).number == 41)
        #expect(world.setWishes(event, nil, value: value).tag == "refused draw drawStands")
    }

    /// A restore pauses the sale in this way.
    @Test mutating func ballotWaitsForTheBeaconWhileTheSaleIsPaused() throws {
        _ = world.change(event) { $0.status = .paused }
        world.pass(.seconds(100))
        world.pass(.seconds(3_600))
        #expect(try world.catchUp(event) == 0)
        world.setWishes(event, nil, value: value)
        _ = world.change(event) { $0.status = .onSale }
        try world.catchUp(event)
        #expect(try world.inventory.wishes(of: event).draw?.beacon?.value == value)
        #expect(try lines(.results) == recomputed())
    }

    @Test mutating func waitingRoomAdmitsNobodyUntilTheBallotEnds() throws {
        _ = world.setQueue(event, .open)
        _ = world.join(event, "ann")
        for wish in wishes.dropFirst() { _ = world.withdraw(wish, event) }
        world.now = opensAt
        world.admit(event, after: .seconds(1))
        #expect(world.inventory.queue(of: event)?.serving == 0)
        open()
        try world.catchUp(event)
        world.admit(event, after: .seconds(1))
        #expect(world.inventory.queue(of: event)?.serving == 1)
    }

    @Test mutating func ballotSkipsWithdrawnWishes() throws {
        let absent = Set(stride(from: 0, to: 40, by: 2))
        for place in absent { _ = world.withdraw(wishes[place], event) }
        open()
        try world.catchUp(event)
        #expect(try lines(.results) == recomputed(absent: absent))
        #expect(try lines(.results).contains { $0.hasSuffix("absent") })
    }

    @Test mutating func seatsReleasedDuringABallotGoToTheWaitingList() throws {
        let winner = try firstWinner()
        #expect(world.withdraw(winner, event).tag == "released")
        try world.catchUp(event, limit: 1, restarting: true)
        #expect(try lines(.results) == recomputed())
        #expect(world.inventory.seatMap(event)?.states.contains(.available) == false)
    }

    @Test mutating func ballotStopsWhileTheSaleIsPaused() throws {
        _ = try firstWinner()
        _ = world.change(event) { $0.status = .paused }
        #expect(try world.catchUp(event) == 0)
        _ = world.change(event) { $0.status = .onSale }
        try world.catchUp(event)
        #expect(try lines(.results) == recomputed())
    }

    @Test mutating func priceChangeInterruptsABallotOfAnOlderLevel() throws {
        world.level = .v9
        _ = try firstWinner()
        _ = world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 501)] }
        try world.catchUp(event)
        let (results, planned) = (try lines(.results), try recomputed())
        #expect(results.count < 40 && planned.starts(with: results))
        // The others are served as a waiting list, at the new prices.
        let offers = try zip(wishes, picks).filter { try world.offer(of: $0.0, event) != nil }
        #expect(offers.count > 1 && offers.count { $0.1.priceMax != nil } <= 1)
    }

    @Test mutating func ballotEndsIfTheEventIsCancelledFirst() throws {
        _ = world.change(event) { $0.status = .cancelled }
        open()
        try world.catchUp(event)
        #expect(try Set(world.stateNames(wishes, event)) == ["sale_over"])
        #expect(try lines(.results).isEmpty)
    }

    @Test(arguments: [4, 5] as [UInt128])
    func ballotIsRenewedIfTheSaleIsPostponedAfterAnEmptyDraw(secret: UInt128) throws {
        var (world, event) = World.withEvent(onSaleAt: opensAt)
        world.setWishes(event, .open, .lot)
        world.pass(.seconds(100))
        let later = opensAt + .seconds(100)
        _ = world.change(event) { $0.onSaleAt = .some(later) }
        #expect(world.wish(event, "ann", picks[0]).refusal == .wishes(.closed))
        world.setWishes(event, .open, .lot, secret: secret)
        let wish = try world.wished(event, "ann", picks[0])
        #expect(try world.stateNames([wish], event) == ["waiting in the lobby"])
    }

    @Test mutating func ballotDoesNotDelayAnotherEventOfItsShard() throws {
        let events = (0..<100).map { world.newEvent("other\($0)", onSaleAt: opensAt) }
        let other = try #require(events.first { $0.event.shard == event.shard })
        _ = world.apply(other)
        world.setWishes(other.event, .open, .lot)
        let wish = try world.wished(other.event, "ann", picks[0])
        open()
        for _ in 0..<100 where try world.offer(of: wish, other.event) == nil {
            world.pass(Milliseconds(1), limit: 1)
        }
        #expect(try world.offer(of: wish, other.event) != nil)
        #expect(try world.inventory.wishes(of: event).ballot?.endedAt == nil)
    }

    @Test func ballotNeedsASaleThatHasNotOpened() {
        var (world, event) = World.withEvent()
        #expect(world.setWishes(event, .open, .lot).refusal == .wishes(.lotTooLate))
    }
}
