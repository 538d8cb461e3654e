import Inventory
import Primitives
import Testing

/// Holds that grow and shrink, and retries of the requests that created them.
@Suite struct BasketTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    private mutating func restart() throws {
        let restored = try world.restored()
        #expect(restored.digest == world.inventory.digest)
        world.inventory = restored
    }

    // MARK: retries

    @Test(arguments: ["grown", "shrunk", "both", "dearer", "paid"], [true, false])
    func retryFindsItsHoldAfterTheHoldChanged(change: String, hasPrices: Bool) throws {
        var test = self
        let amounts: [Int64]? = hasPrices ? [300, 900] : nil
        let hold = try test.world.held(test.event, [0, 10], key: "k", amounts: amounts)
        switch change {
        case "grown": _ = test.world.amend(hold.id, adding: [1, 11])
        case "shrunk": _ = test.world.amend(hold.id, drop: [0])
        case "both":
            _ = test.world.amend(hold.id, drop: [10], adding: [1])
            _ = test.world.amend(hold.id, drop: [1], adding: [10])
        case "dearer":
            test.world.change(test.event) {
                $0.prices = [SectionPrice(section: "*", amount: 2_000)]
            }
        default:
            let amount = test.world.amend(hold.id, adding: [1]).hold?.amount
            _ = test.world.observe(try test.world.begun(hold.id, expecting: amount), .succeeded)
        }
        try test.restart()
        let again = test.world.hold(test.event, [0, 10], key: "k", amounts: amounts)
        #expect(again.tag.hasSuffix("again"), "\(again.tag)")
        #expect(again.hold?.id == hold.id)
        for (seats, prices) in [
            ([0], amounts.map { [$0[0]] }), ([0, 10, 1], amounts.map { $0 + [500] }),
            ([10, 0], amounts), ([0, 10], [300, 901]),
        ] as [([UInt32], [Int64]?)] {
            let other = test.world.hold(test.event, seats, key: "k", amounts: prices)
            #expect(other.tag == "refused key reused", "\(seats)")
        }
    }

    /// A request may state a price that equals the event's or differs from it.
    @Test mutating func statingTheEventsOwnPriceEqualsOmittingIt() throws {
        _ = try world.held(event, [0, 10], key: "named", amounts: [500, 900])
        _ = try world.held(event, [1, 11], key: "not named")
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 700)] }
        #expect(world.hold(event, [0, 10], key: "named").tag == "hold held again")
        #expect(
            world.hold(event, [1, 11], key: "not named", amounts: [500, 900]).tag
                == "hold held again")
        #expect(
            world.hold(event, [1, 11], key: "not named", amounts: [700, 700]).tag
                == "refused key reused")
    }

    // MARK: releasing seats

    @Test mutating func aSeatThatWasAddedCanBeReleasedTwice() throws {
        let hold = try world.held(event, [0, 1])
        _ = world.amend(hold.id, adding: [2, 3])
        for _ in 0..<2 {
            #expect(world.amend(hold.id, drop: [2]).hold?.seats.map(\.rawValue) == [0, 1, 3])
            try restart()
        }
        #expect(world.amend(hold.id, drop: [0, 2, 3]).hold?.seats == [SeatIndex(1)])
        #expect(world.amend(hold.id, drop: [0, 2, 3]).tag == "hold held")
        #expect(world.amend(hold.id, drop: [4]).refusal == .unknownSeat(SeatIndex(4)))
    }

    /// The hold grew while members ran the previous version.
    @Test mutating func holdFromAnOlderLeaderRemembersDroppedSeatsAfterTheUpgrade() throws {
        world.level = .v8
        let hold = try world.held(event, [0], key: "k")
        _ = world.amend(hold.id, adding: [1, 2])
        _ = world.amend(hold.id, drop: [1])
        #expect(world.amend(hold.id, drop: [1]).refusal == .unknownSeat(SeatIndex(1)))
        world.level = .current
        for _ in 0..<2 { #expect(world.amend(hold.id, drop: [2]).tag == "hold held") }
        #expect(world.hold(event, [0], key: "k").tag == "hold held again")
    }

    // MARK: limit on changes

    @Test(arguments: [FeatureLevel.v8, .current])
    func numberOfKeyedHoldChangesIsLimited(level: FeatureLevel) throws {
        var test = self
        test.world.level = level
        let hold = try test.world.held(test.event, [0])
        let max = level < .v9 ? 16 : AmendHold.recordsMax
        for number in 0..<max {
            let seat = UInt32(1 + number / 2 % 4)
            let outcome =
                number.isMultiple(of: 2)
                ? test.world.amend(hold.id, adding: [seat], key: "k\(number)")
                : test.world.amend(hold.id, drop: [seat], key: "k\(number)")
            #expect(outcome.tag == "hold held", "\(number)")
        }
        #expect(test.world.amend(hold.id, drop: [0], key: "more").tag == "refused limit amendments")
        #expect(test.world.amend(hold.id, adding: [1], key: "k0").tag == "hold held again")
        #expect(test.world.status(hold.id) == .held)
        try test.restart()
        #expect(test.world.amend(hold.id, adding: [1], key: "k0").tag == "hold held again")
        #expect(AmendHold.recordsMax >= 100)
    }
}
