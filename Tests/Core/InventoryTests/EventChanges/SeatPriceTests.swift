import Primitives
import Testing

@testable import Inventory

private func list(_ prices: KeyValuePairs<String, Int64>) -> [SectionPrice] {
    prices.map { SectionPrice(section: $0.key, amount: $0.value) }
}

/// Seats 0…4 are row `S-A`, 5…9 are `S-B`, and 10…12 are `T-Z`, with the labels x, y and z.
@Suite struct SeatPriceTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    private mutating func set(_ prices: KeyValuePairs<String, Int64>) {
        #expect(world.change(event) { $0.prices = list(prices) }.tag == "event")
    }

    private mutating func amountsOfHolds() throws -> [Int64] {
        world.inventory = try world.restored()
        return try (0..<13).map { try world.held(event, [$0]).amount }
    }

    @Test mutating func seatBeatsItsRunItsRowAndItsSection() throws {
        set(["S-A-3": 1, "S-A-2..4": 2, "S-A": 3, "S": 4, "*": 5, "T-Z-y..z": 6, "S-B-5..5": 0])
        #expect(try amountsOfHolds() == [3, 2, 1, 2, 3, 4, 4, 4, 4, 0, 5, 6, 6])
    }

    @Test mutating func ticketTypesPriceBeatsASeatsPriceOfTheEvent() throws {
        set(["*": 5, "S-A-1": 1, "S-B-1..2": 2])
        let type = TicketType(id: "a", name: "A", prices: list(["S-A": 7, "S-B-2..3": 8]))
        world.change(event) { $0.ticketTypes = [type] }
        #expect(try amountsOfHolds() == [7, 7, 7, 7, 7, 2, 8, 8, 5, 5, 5, 5, 5])
    }

    @Test mutating func orderKeepsItsSeatsPricesAfterAChange() throws {
        set(["*": 500, "S-A-1": 100, "S-A-2..3": 800])
        let hold = try world.held(event, [0, 1, 3])
        set(["*": 50, "S-A-1..2": 70])
        world.inventory = try world.restored()
        let order = try #require(world.sell(hold.id, for: 1_400).order)
        #expect(world.cancel(order.id, seats: [1]).order?.amount == 600)
    }

    @Test mutating func waitingRoomCountsSeatsByTheirOwnPrices() throws {
        _ = world.setQueue(event, .off)
        set(["*": 500, "S-A-3": 100, "S-A-2..4": 800])
        _ = try world.held(event, [0, 1, 2])
        let expected = [(100, 0), (500, 9), (800, 1)].map { PriceCount(amount: $0, remaining: $1) }
        #expect(world.inventory.queue(of: event)?.prices == expected)
    }

    @Test mutating func pickFollowsAChangeOfSeatsPrices() {
        let pair = SeatPick(quantity: 2, priceMax: 100)
        set(["*": 500, "S-A-4..5": 100, "S-B-1..2": 100, "T-Z-x": 100])
        #expect(world.hold(event, pair).hold?.seats.map(\.rawValue) == [3, 4])
        set(["*": 500, "S-B-3..4": 100, "T-Z-x": 100])
        #expect(world.hold(event, pair).hold?.seats.map(\.rawValue) == [7, 8])
        #expect(world.hold(event, pair).tag == "refused too few, 1 free")
    }

    @Test(arguments: ["S-B", "S-B-1..5"])
    mutating func pickSkipsSeatsBelowItsLowestPrice(dearRow: String) {
        set(["*": 100, dearRow: 500, "T": 900])
        let middle = SeatPick(quantity: 5, priceMin: 101, priceMax: 500)
        #expect(world.hold(event, middle).hold?.seats.map(\.rawValue) == [5, 6, 7, 8, 9])
        #expect(world.hold(event, middle).tag == "refused too few, 0 free")
        #expect(world.hold(event, SeatPick(quantity: 4, priceMin: 500)).tag.hasSuffix(" 3 free"))
        #expect(world.hold(event, SeatPick(quantity: 1, priceMin: 901)).tag.hasSuffix(" 0 free"))
    }

    @Test mutating func categoriesSurviveARestartAndChangeNoPrice() throws {
        let names = [PriceCategory(name: "Premium", price: 7, color: "#7a0a8c")]
        set(["*": 500])
        #expect(world.change(event) { $0.priceCategories = names }.tag == "event")
        world.inventory = try world.restored()
        #expect(world.inventory.event(event)?.content.event.categories?.map(\.name) == ["Premium"])
        #expect(try world.held(event, [0]).amount == 500)
        _ = world.change(event) { $0.priceCategories = [] }
        #expect(world.inventory.event(event)?.content.event.categories == nil)
    }

    @Test mutating func waitingListOffersCheapSeatsAtTheEndOfADearRow() throws {
        set(["*": 500, "S-A-4..5": 100])
        let hold = try world.held(event, Array(0..<13))
        world.setWishes(event)
        let wishes = try [5, 4, 3, 2].map {
            try world.wished(event, "u\($0)", SeatPick(quantity: $0, priceMax: 100))
        }
        _ = world.release(hold.id)
        #expect(try world.stateNames(wishes, event).suffix(2) == ["waiting 3", "offered [3, 4]"])
    }

    @Test mutating func oneCheapSeatDoesNotMakeItsRunACandidateForCheapWishes() throws {
        set(["*": 500, "S-A-2": 100])
        let (shard, index) = try #require(world.inventory.locate(event))
        var state = world.inventory.eventShards[shard].events[index]
        var matcher = WishMatcher(sections: [], .current)
        var budget = WishBudget.ofEntry
        // The matcher measures the free seats after a wish has failed.
        for _ in 0..<2 { _ = matcher.seats(for: SeatPick(quantity: 6), in: &state, &budget) }
        #expect(matcher.cheapest[1...6] == [100, 500, 500, 500, 500, .max])
    }

    @Test mutating func releasedLevelRefusesASeatsPrice() {
        (world, _) = World.withEvent(level: .v13)
        let outcome = world.change(event) { $0.prices = list(["*": 1, "S-A-1": 2]) }
        #expect(outcome.refusal == .pricesInvalid(.unknownSection("S-A-1")))
    }
}

@Suite struct SeatKeyTests {
    /// Seat 1 of row `A` has the same id as the row `A-1`.
    private let layout = Layout(
        sections: [
            LayoutSection(
                id: "", name: "Stalls", color: nil,
                rows: [
                    LayoutRow(id: "A", seats: .labels(["5", "3", "1", "2", "4"])),
                    LayoutRow(id: "A-1", seats: .labels(["a.", "b..c", "\u{FC}"])),
                ]),
            LayoutSection(id: "PIT", name: "Pit", color: nil, rows: [.standing(2)]),
        ], hash: 1)

    private func error(_ keys: String...) -> PriceError? {
        keys.map { SectionPrice(section: $0, amount: 1) }.firstError(in: layout, by: .current)
    }

    private func seats(of key: String) -> [UInt32] {
        let prices = SeatPrices([SectionPrice(section: key, amount: 1)], in: layout)
        return (0..<10).filter { prices.price(ofOne: SeatIndex($0), in: layout) == 1 }
    }

    @Test func runFollowsTheRowsOrderAndLabels() {
        #expect(seats(of: "A-3..2") == [1, 2, 3])
        #expect(seats(of: "A-1-a...b..c") == [5, 6])
        #expect(seats(of: "A-1-b..c") == [6])
    }

    @Test func keyOfARowKeepsItsMeaningIfASeatHasTheSameID() {
        #expect(seats(of: "A-1") == [5, 6, 7])
        #expect(seats(of: "A-1..1") == [2])
    }

    @Test func invalidKeysOfSeatsAreRefused() {
        for key in ["A-6", "A-5..6", "A-5..", "..5", "A-5..A-3", "A-5..a.", ".."] {
            #expect(error("*", key) == .unknownSection(key))
        }
        #expect(error("*", "PIT-1") == .standingPlace("PIT-1"))
        #expect(error("*", "PIT-1..2") == .standingPlace("PIT-1..2"))
        #expect(error("*", "A-2..3") == .backwardRun("A-2..3"))
        #expect(error("*", "A-1..4", "A-5..1") == .overlappingRun("A-1..4", with: "A-5..1"))
    }

    @Test func rowNeedsNoPriceIfAllItsSeatsHaveOne() {
        #expect(error("PIT", "A-1", "A-5..1", "A-4") == .missingSeat("A-2"))
        #expect(error("PIT", "A-1", "A-5..1", "A-2..4") == nil)
    }

    @Test func keysOfSeatsGetTheVenuesSpelling() {
        var change = AmendEvent(event: World().newEvent("e").event)
        change.prices = list(["A - 5": 1, "A-1-u\u{308}": 1, "A - 3 .. 2": 1])
        let keys = change.spelled(as: layout).prices?.map { Array($0.section.utf8) }
        #expect(keys == ["A-5", "A-1-\u{FC}", "A-3..2"].map { Array($0.utf8) })
    }
}

/// There are more prices than an event keeps indexes for.
@Test(arguments: 1...20 as ClosedRange<UInt64>)
func pickWithALimitChoosesAsIfOtherSeatsWereTaken(seed: UInt64) {
    var random = PRNG(seed: seed)
    let kinds: [SeatMarks] = [.accessible, .aisleBefore] + Array(repeating: [], count: 10)
    let marks = (0..<160).map { _ in kinds[random.next(in: 0...11)] }
    let rows = (0..<8).map {
        LayoutRow(
            id: "R\($0)", seats: .range(first: 1, last: 20),
            marks: Array(marks[(20 * $0)...].prefix(20)))
    }
    let layout = Layout(sections: [.init(id: "", name: "", color: nil, rows: rows)], hash: 1)
    let prices = marks.indices.map {
        SectionPrice(
            section: layout.seatName(SeatIndex(UInt32($0))), amount: Int64(random.next(in: 0...200))
        )
    }
    func ballot(of seats: some Sequence<Int>, _ prices: [SectionPrice]) -> Ballot {
        var free = [UInt8](repeating: 0, count: 20)
        for seat in seats { free[seat / 8] |= 0x80 >> (seat % 8) }
        return Ballot(HallRow(eventNumber: 1, free: free, prices: prices, typePrices: []), layout)
    }
    var free = Set(marks.indices)
    var priced = ballot(of: free, prices)
    for _ in 0..<80 {
        let limit = Int64(random.next(in: 0...210))
        let lowest = seed.isMultiple(of: 2) ? 0 : Int64(random.next(in: 0...Int(limit / 2)))
        let pick = SeatPick(
            quantity: UInt32(random.next(in: 1...3)), priceMin: lowest, priceMax: limit,
            isTogether: random.next(below: 2) == 0,
            accessibleCount: random.next(below: 6) == 0 ? 1 : nil)
        // An ordinary pick spares the companions of all free accessible seats.
        let accepted = free.filter {
            lowest...limit ~= prices[$0].amount
                || !pick.needsAccessible && marks[$0].contains(.accessible)
        }
        var unpriced = ballot(of: accepted, [])
        var anyPrice = pick
        anyPrice.priceMin = 0
        let (seats, expected) = (priced.serve(pick), unpriced.serve(anyPrice))
        #expect(seats == expected)
        free.subtract((seats ?? []).map { Int($0.rawValue) })
    }
    #expect(free.count < 100)
}
