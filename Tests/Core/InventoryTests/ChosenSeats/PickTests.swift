import Inventory
import Primitives
import Testing

/// Seats that are chosen for the buyer.
@Suite struct PickTests {
    /// Rows of six seats, an aisle in `C`, wheelchair places in `D`, and standing places.
    private static let sections = [
        LayoutSection(
            id: "S", name: "Stalls", color: nil,
            rows: [
                LayoutRow(id: "A", seats: .range(first: 1, last: 6)),
                LayoutRow(id: "B", seats: .range(first: 1, last: 6)),
                LayoutRow(
                    id: "C", seats: .labels(["1", "2", "3", "4"]),
                    marks: [[], [], .aisleBefore, []]
                ),
                LayoutRow(
                    id: "D", seats: .labels(["1", "2", "3", "4"]),
                    marks: [[], .accessible, .accessible, []]),
            ]),
        LayoutSection(id: "PIT", name: "Pit", color: nil, rows: [.standing(40)]),
    ]

    private var world = World()
    private let event: EventID

    init() {
        let bytes = LayoutCodec.encode(Self.sections)
        world.apply(
            .system(
                .importVenuePart(
                    ImportVenuePart(venue: World.venue, part: 0, count: 1, bytes: bytes))))
        var venue = World.publishVenue()
        venue.layoutHash = LayoutCodec.hash(ofEncoded: bytes)
        #expect(world.apply(.system(.publishVenue(venue))).tag == "venue")
        var new = world.newEvent("e")
        new.prices = [
            SectionPrice(section: "*", amount: 900), SectionPrice(section: "S-B", amount: 500),
        ]
        event = new.event
        #expect(world.apply(new).tag == "event")
    }

    /// Returns the chosen seats, or the refusal.
    private mutating func pick(_ pick: SeatPick, key: String? = nil) -> String {
        let outcome = world.hold(event, pick, key: key)
        guard let hold = outcome.hold else { return outcome.tag }
        return hold.seats.map { hold.event.content.layout.seatName($0) }.joined(separator: " ")
    }

    @Test mutating func neighboursAreChosenFromTheMiddleOfTheFirstRow() {
        #expect(pick(SeatPick(quantity: 2)) == "S-A-3 S-A-4")
        #expect(pick(SeatPick(quantity: 2)) == "S-A-1 S-A-2")
        #expect(pick(SeatPick(quantity: 3)) == "S-B-1 S-B-2 S-B-3")
    }

    @Test mutating func pickWithoutASectionAvoidsStandingPlaces() {
        #expect(pick(SeatPick(quantity: 2, priceMax: 900)) == "S-A-3 S-A-4")
        #expect(pick(SeatPick(quantity: 20, isTogether: false)) == "refused too few, 16 free")
        #expect(pick(SeatPick(quantity: 1, sections: [1])) == "PIT-1")
    }

    @Test mutating func pickAvoidsLeavingASingleSeat() {
        // Taking two of three adjacent free seats would leave one.
        #expect(pick(SeatPick(quantity: 3)) == "S-A-1 S-A-2 S-A-3")
        #expect(pick(SeatPick(quantity: 2)) == "S-B-3 S-B-4")
        #expect(pick(SeatPick(quantity: 3)) == "S-A-4 S-A-5 S-A-6")
    }

    @Test mutating func theLastPairIsFoundThoughItLeavesASingleSeat() {
        for _ in 0..<3 { #expect(pick(SeatPick(quantity: 2, sections: [0])).hasPrefix("S-A")) }
        #expect(pick(SeatPick(quantity: 3, sections: [0])) == "S-B-1 S-B-2 S-B-3")
        _ = world.hold(event, [12, 13, 14, 15])
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "S-B-4 S-B-5")
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "refused too few, 3 free")
        let apart = SeatPick(quantity: 2, sections: [0], isTogether: false)
        #expect(pick(apart) == "S-D-1 S-D-4")
    }

    @Test mutating func pickDoesNotSpanAnAisle() {
        _ = world.hold(event, Array(0..<12))
        #expect(pick(SeatPick(quantity: 3, sections: [0])) == "refused too few, 6 free")
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "S-C-1 S-C-2")
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "S-C-3 S-C-4")
    }

    @Test mutating func accessibleSeatsArePickedOnlyOnRequest() {
        #expect(pick(SeatPick(quantity: 1, isAccessible: true)) == "S-D-2")
        #expect(pick(SeatPick(quantity: 2, isAccessible: true)) == "S-D-3 S-D-4")
        #expect(pick(SeatPick(quantity: 1, isAccessible: true)) == "refused too few, 0 free")
        _ = world.hold(event, Array(0..<16))
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "refused too few, 1 free")
    }

    @Test mutating func priceAndSectionBoundTheChoice() {
        #expect(pick(SeatPick(quantity: 2, priceMax: 600)) == "S-B-3 S-B-4")
        #expect(pick(SeatPick(quantity: 2, priceMax: 100)) == "refused too few, 0 free")
        #expect(pick(SeatPick(quantity: 3, sections: [1])) == "PIT-1 PIT-2 PIT-3")
        #expect(pick(SeatPick(quantity: 2, sections: [1])) == "PIT-4 PIT-5")
    }

    @Test mutating func releasedStandingPlacesArePickedAgain() throws {
        let first = try #require(world.hold(event, SeatPick(quantity: 2, sections: [1])).hold)
        _ = pick(SeatPick(quantity: 38, sections: [1]))
        #expect(pick(SeatPick(quantity: 1, sections: [1])) == "refused too few, 0 free")
        _ = world.release(first.id)
        #expect(pick(SeatPick(quantity: 2, sections: [1])) == "PIT-1 PIT-2")
    }

    /// A request can take these seats by name, so a pick must be able to take them too.
    @Test mutating func seatsOfLapsedHoldsCanBeChosen() {
        _ = world.hold(event, Array(0..<20), ttl: 10)
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "refused too few, 0 free")
        world.now = world.now + .seconds(10)
        #expect(pick(SeatPick(quantity: 2, sections: [0])) == "S-A-3 S-A-4")
    }

    @Test mutating func retriedPickReturnsTheSameSeats() {
        #expect(pick(SeatPick(quantity: 2), key: "k") == "S-A-3 S-A-4")
        #expect(pick(SeatPick(quantity: 2), key: "k") == "S-A-3 S-A-4")
        #expect(pick(SeatPick(quantity: 3), key: "k") == "refused key reused")
        #expect(world.hold(event, [2, 3], key: "k").tag == "refused key reused")
        world.pass(.seconds(301))
        #expect(pick(SeatPick(quantity: 2), key: "k") == "refused expired")
    }

    /// One of the two inventories is restored. Picks must depend only on the seats.
    @Test mutating func restartDoesNotChangePicks() throws {
        var random = PRNG(seed: 7)
        for _ in 0..<40 {
            let quantity = UInt32(random.next(in: 1...4))
            let wish = SeatPick(quantity: quantity, isTogether: random.next(below: 2) == 0)
            let hold = world.hold(event, wish).hold
            if let hold, random.next(below: 3) == 0 { _ = world.release(hold.id) }
            let restored = try world.restored()
            #expect(restored.digest == world.inventory.digest)
            world.inventory = restored
        }
    }
}
