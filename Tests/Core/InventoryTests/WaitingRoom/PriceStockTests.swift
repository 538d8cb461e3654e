import Inventory
import Primitives
import Testing

/// Ten seats cost 500 and three cost 900.
@Suite struct PriceStockTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    private func expect(
        _ expected: KeyValuePairs<Int64, Int>, at location: SourceLocation = #_sourceLocation
    ) throws {
        let prices = expected.map { PriceCount(amount: $0.key, remaining: $0.value) }
        for inventory in [world.inventory, try world.tables.restarted()] {
            #expect(inventory.queue(of: event)?.prices == prices, sourceLocation: location)
        }
    }

    @Test mutating func stockByPriceFollowsSeatChanges() throws {
        let early = try world.held(event, [0, 10])
        _ = world.setQueue(event, .off)
        try expect([500: 9, 900: 2])
        _ = world.block(event, [11, 12])
        try expect([500: 9, 900: 0])
        let order = try #require(world.sell(early.id, for: 1_400).order)
        try expect([500: 9, 900: 0])
        _ = world.cancel(order.id)
        try expect([500: 10, 900: 1])
        _ = world.hold(event, 1, user: "ann", ticket: nil)
        try expect([500: 9, 900: 1])
        world.pass(.seconds(301))
        try expect([500: 10, 900: 1])
    }

    @Test mutating func stockByPriceFollowsPriceChanges() throws {
        _ = world.setQueue(event, .off)
        _ = try world.held(event, [0])
        world.change(event) {
            $0.prices = [
                SectionPrice(section: "*", amount: 700), SectionPrice(section: "S-A", amount: 800),
            ]
        }
        try expect([700: 8, 800: 4])
        let usual = TicketType(id: "a", name: "A", prices: [SectionPrice(section: "T", amount: 0)])
        let other = TicketType(id: "b", name: "B", prices: [SectionPrice(section: "*", amount: 1)])
        world.change(event) { $0.ticketTypes = [usual, other] }
        try expect([0: 3, 700: 5, 800: 4])
        world.change(event) { $0.ticketTypes = [other, usual] }
        try expect([1: 12])
    }
}
