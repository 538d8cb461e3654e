import Inventory
import Primitives
import Testing

/// Adults pay the event's prices: 500, and 900 from seat 10 on. Children pay 200 in the stalls.
struct FareTests {
    private var world: World
    private let event: EventID

    init() {
        (world, event) = World.withEvent()
        setChildPrice(200)
    }

    private mutating func setChildPrice(_ amount: Int64) {
        world.change(event) {
            $0.ticketTypes = [
                TicketType(id: "adult", name: "Adult"),
                TicketType(
                    id: "child", name: "Child", prices: [SectionPrice(section: "S", amount: amount)]
                ),
            ]
        }
    }

    private func choice(_ seat: UInt32, _ type: String? = nil, _ amount: Int64? = nil) -> FareChoice
    {
        FareChoice(seat: SeatIndex(seat), type: type, amount: amount)
    }

    private mutating func hold(_ seats: [UInt32], _ fares: FareChoice...) -> Outcome {
        var options = HoldOptions()
        options.fares = fares
        let command = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: "u", key: "k",
            seats: seats.map(SeatIndex.init), ttlSeconds: nil,
            options: fares.isEmpty ? nil : options)
        return world.apply(.shard(event.shard, .hold(command)))
    }

    private mutating func change(_ hold: HoldID, _ fares: FareChoice..., adding: [UInt32] = [])
        -> Outcome
    {
        var command = AmendHold(
            hold: hold, extendSeconds: nil, releaseSeats: [], addSeats: adding.map(SeatIndex.init),
            seatsMax: 10, key: nil)
        command.fares = fares
        return world.apply(.shard(hold.shard, .amendHold(command)))
    }

    private func fares(_ outcome: Outcome) -> [String] {
        outcome.hold?.terms?.fares.map { "\($0.type ?? "none") \($0.amount)" } ?? []
    }

    @Test mutating func holdUsesTheTicketTypesPrice() throws {
        let outcome = hold([0, 1, 10], choice(1, "child"), choice(10, "child"))
        #expect(fares(outcome) == ["adult 500", "child 200", "child 900"])
        #expect(outcome.hold?.amount == 1_600)
        try world.expectSameAfterRestart()
    }

    @Test mutating func ticketTypesCanChangeUntilThePayment() throws {
        let id = try #require(hold([0, 1], choice(1, "child")).hold).id
        setChildPrice(250)
        let changed = change(id, choice(0, "child"), choice(1, "child"), adding: [2])
        #expect(fares(changed) == ["child 200", "child 200", "adult 500"])
        #expect(changed.hold?.amount == 900)
        #expect(hold([0, 1], choice(1, "child")).tag == "hold held again")
        #expect(hold([0, 1]).tag == "refused key reused")
        let payment = try world.begun(id, expecting: 900)
        #expect(change(id, choice(2, "child")).tag == "refused payment pending")
        _ = world.observe(payment, .succeeded)
        #expect(world.cancel(payment.order, seats: [1]).order?.refunded == 200)
        try world.expectSameAfterRestart()
    }

    @Test mutating func changingTheTicketTypeKeepsASellersPrice() throws {
        let id = try #require(hold([0, 1], choice(0, nil, 700)).hold).id
        #expect(
            fares(change(id, choice(0, "child"), choice(1, "child"))) == ["child 700", "child 200"])
        #expect(change(id, choice(0, nil, 0)).hold?.amount == 200)
    }

    @Test mutating func addedSeatsCostThePriceAtTheHoldsCreation() throws {
        let id = try #require(hold([0]).hold).id
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 3_000)] }
        #expect(
            fares(change(id, choice(2, nil, 5_000), adding: [1, 2])) == [
                "adult 500", "adult 500", "adult 5000",
            ])
        _ = world.amend(id, drop: [2])
        #expect(change(id, adding: [2]).hold?.amount == 6_000)
    }

    @Test mutating func invalidTicketChoiceChangesNothing() throws {
        #expect(
            hold([0], choice(0, "dog")).refusal
                == .fareInvalid(.unknownType(seat: "S-A-1", known: ["adult", "child"])))
        let id = try #require(hold([0]).hold).id
        let refusal = change(id, choice(0, "child"), choice(1, "child")).refusal
        #expect(refusal == .fareInvalid(.seatNotHeld(seat: "S-A-2", hasType: true)))
        #expect(world.inventory.hold(id)?.amount == 500)
    }

    @Test mutating func aSellerChangesPricesOfAnEventWithoutTypes() throws {
        world.change(event) { $0.ticketTypes = [] }
        let id = try world.held(event, [0, 1], key: "k", amounts: [300, 400]).id
        #expect(fares(change(id, choice(1, nil, 50))) == ["none 300", "none 50"])
        #expect(world.hold(event, [0, 1], key: "k", amounts: [300, 400]).tag == "hold held again")
        #expect(world.amend(id, drop: [0]).hold?.amount == 50)
    }

    /// Older members ignored the ticket types of the first request.
    @Test mutating func aRetryAfterAnUpgradeFindsItsHold() {
        world.change(event) { $0.ticketTypes = [] }
        #expect(hold([0]).tag == "hold held")
        #expect(hold([0], choice(0, "child")).tag == "hold held again")
    }

    @Test mutating func aHoldKeepsATypeThatIsRemoved() throws {
        let id = try #require(hold([0], choice(0, "child")).hold).id
        world.change(event) { $0.ticketTypes = [] }
        #expect(fares(change(id, choice(0, "child"), adding: [1])) == ["child 200", "none 500"])
    }
}
