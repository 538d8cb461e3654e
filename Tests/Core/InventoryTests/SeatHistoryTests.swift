import Inventory
import Primitives
import Testing

/// The owners of a seat over time, for disputes at the door.
@Suite struct SeatHistoryTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    private mutating func bought(_ seats: [UInt32], user: String) throws -> OrderID {
        world.now = world.now + .seconds(1)
        return try world.paid(event, seats, user: user)
    }

    private mutating func hand(_ order: OrderID, to user: String) {
        world.now = world.now + .seconds(1)
        _ = world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: order, user: user))))
    }

    private mutating func exchange(
        _ seats: [UInt32], of order: OrderID, for others: [UInt32], user: String
    ) throws {
        world.now = world.now + .seconds(1)
        let exchange = SeatExchange(
            order: order, seats: seats.map(SeatIndex.init), changesHands: true)
        let hold = try #require(world.hold(event, seats: others, exchange: exchange).hold)
        _ = try #require(world.begin(hold.id, key: "\(world.index)").order)
    }

    /// The history must be equal before and after a restart. A `?` marks a moment without a time.
    private func story(_ seat: UInt32) throws -> [String] {
        let stories = try [world.inventory, world.tables.restarted()].map { inventory in
            try #require(inventory.history(of: SeatIndex(seat), at: event)).moments.map {
                "\($0.change) \($0.user)\($0.at == nil ? " ?" : "")"
            }
        }
        #expect(stories[0] == stories[1])
        return stories[0]
    }

    @Test(arguments: [FeatureLevel.v14, .v15])
    mutating func anOrderKeepsOnlyItsLatestHandoversFromLevel15(level: FeatureLevel) throws {
        (world, _) = World.withEvent(level: level)
        let order = try bought([0, 1], user: "ann")
        _ = world.cancel(order, seats: [1])
        for number in 1...102 { hand(order, to: "u\(number)") }
        let oldest = level == .v14 ? ["u1", "u2"] : ["u2 ?"]
        let handovers = (oldest + (3...102).map { "u\($0)" }).map { "transferred \($0)" }
        #expect(try story(0) == ["held ann", "booked ann"] + handovers)
        #expect(try story(1) == ["booked ann", "cancelled ann"])
    }

    @Test mutating func aHandoverThatNamesACreditorIsNeverDropped() throws {
        (world, _) = World.withEvent(level: .v11)
        let order = try bought([0, 1], user: "ann")
        _ = world.cancel(order, seats: [1])
        hand(order, to: "bob")
        world.level = .current
        for number in 1...102 { hand(order, to: "u\(number)") }
        let view = world.inventory.withHistory(try #require(world.inventory.order(order)))
        #expect(view.history?.refunds.map(\.creditor?.user) == ["ann"])
    }

    @Test mutating func seatHistoryContinuesAfterAnExchange() throws {
        let order = try bought([0, 1], user: "ann")
        try exchange([0], of: order, for: [2], user: "ann")
        #expect(try story(0) == ["booked ann", "exchanged ann"])
        _ = try bought([0], user: "ben")
        #expect(
            try story(0) == ["booked ann", "exchanged ann", "held ben", "booked ben"])
        #expect(try story(1) == ["held ann", "booked ann"])
        // A hold for an exchange isn't an exchange yet.
        let held = SeatExchange(order: order, seats: [SeatIndex(1)], changesHands: true)
        _ = try #require(world.hold(event, seats: [3], exchange: held).hold)
        #expect(try story(1) == ["held ann", "booked ann"])
    }

    @Test mutating func seatHistoryNamesEachOwner() throws {
        let order = try bought([0, 1], user: "ann")
        hand(order, to: "ben")
        world.now = world.now + .seconds(1)
        _ = world.cancel(order, seats: [1])
        hand(order, to: "cem")
        hand(order, to: "ann")
        #expect(
            try story(0) == [
                "held ann", "booked ann", "transferred ben", "transferred cem", "transferred ann",
            ])
        #expect(try story(1) == ["booked ann", "transferred ben", "cancelled ben"])
    }

    @Test mutating func seatHistorySurvivesTheArchive() throws {
        let order = try bought([0, 1, 2], user: "ann")
        try exchange([0], of: order, for: [3], user: "ann")
        world.pass(.seconds(86_400 * 30))
        let step = RetireEvent(event: event, ageMinSeconds: 0, limit: 100)
        _ = world.apply(.shard(event.shard, .archiveEvent(step)))
        #expect(world.inventory.stage(of: event) == .archived)
        #expect(try story(0) == ["booked ann", "exchanged ann"])
        #expect(try story(1) == ["booked ann"])
        let states = [0, 1].map { world.inventory.history(of: SeatIndex($0), at: event)?.state }
        #expect(states == [.available, .booked])
        _ = world.cancel(order)
        #expect(try story(1) == ["booked ann", "cancelled ann"])
    }
}
