import Inventory
import Primitives
import Testing

@Suite struct CompanionTests {
    private var world = World()
    private let event: EventID

    /// `W` is a wheelchair place and `|` an aisle. Row A is `1 W W 4 5 6`, and row B `W | 2 3`.
    init() {
        let rows = [
            LayoutRow(
                id: "A", seats: .labels(["1", "2", "3", "4", "5", "6"]),
                marks: [[], .accessible, .accessible, [], [], []]),
            LayoutRow(
                id: "B", seats: .labels(["1", "2", "3"]), marks: [.accessible, .aisleBefore, []]),
        ]
        let bytes = LayoutCodec.encode([LayoutSection(id: "T", name: "T", color: nil, rows: rows)])
        let part = ImportVenuePart(venue: World.venue, part: 0, count: 1, bytes: bytes)
        world.apply(.system(.importVenuePart(part)))
        var venue = World.publishVenue()
        venue.layoutHash = LayoutCodec.hash(ofEncoded: bytes)
        world.apply(.system(.publishVenue(venue)))
        let creation = world.newEvent("e")
        event = creation.event
        _ = world.apply(creation)
    }

    private mutating func pick(
        _ quantity: UInt32, accessible: UInt32? = nil, together: Bool = true, key: String? = nil
    ) -> String {
        let pick = SeatPick(quantity: quantity, isTogether: together, accessibleCount: accessible)
        let outcome = world.hold(event, pick, key: key)
        guard let hold = outcome.hold else { return outcome.tag }
        return hold.seats.map { hold.event.content.layout.seatName($0).dropFirst(2) }
            .joined(separator: " ")
    }

    @Test mutating func partyGetsExactlyTheWheelchairPlacesItRequests() {
        #expect(pick(5, accessible: 1) == "refused too few, 3 free")
        #expect(pick(4, accessible: 1, key: "k") == "A-3 A-4 A-5 A-6")
        #expect(pick(4, accessible: 1, key: "k") == "A-3 A-4 A-5 A-6")
        #expect(pick(4, accessible: 2, key: "k") == "refused key reused")
        #expect(pick(2, accessible: 1) == "A-1 A-2")
        #expect(pick(2, accessible: 1) == "refused too few, 1 free")
        #expect(pick(1, accessible: 2).hasPrefix("refused limit"))
    }

    @Test mutating func aPartyThatMaySitApartGetsTheClosestSeats() {
        #expect(pick(9, accessible: 1, together: false) == "refused too few, 3 free")
        #expect(pick(6, accessible: 1, together: false) == "A-2 A-1 A-4 A-5 A-6 B-2")
        #expect(pick(2, accessible: 2, together: false) == "A-3 B-1")
    }

    @Test(arguments: [false, true])
    mutating func companionSeatsAreSoldToOthersLast(restarts: Bool) throws {
        var seats: [String] = []
        for _ in 0..<6 {
            seats.append(pick(1))
            if restarts { world.inventory = try world.restored() }
        }
        #expect(seats == ["A-5", "A-6", "B-2", "B-3", "A-4", "A-1"])
    }

    @Test mutating func companionSeatIsSparedOnlyWhileItsWheelchairPlaceIsFree() throws {
        #expect(pick(2) == "A-5 A-6")
        let place = try world.held(event, [1])
        #expect(
            world.release(try #require(world.hold(event, SeatPick(quantity: 1)).hold).id).isEffect)
        _ = world.release(place.id)
        #expect(pick(1) == "B-2")
        _ = try world.held(event, [1])
        #expect(pick(1) == "A-1")
    }

    @Test mutating func companionSeatsAreNotSparedWhileMembersAreOlder() {
        world.level = .v8
        #expect(pick(1) == "A-4")
    }
}
