import Inventory
import Primitives
import Testing

/// How many plain values, such as numbers and texts, a value has. It stands for the cost of
/// keeping, hashing and writing the value.
private func weight(of value: Any?) -> Int {
    guard let value else { return 0 }
    return max(1, Mirror(reflecting: value).children.reduce(0) { $0 + weight(of: $1.value) })
}

/// Earlier holds and orders keep their prices, and that costs only what has changed.
@Suite struct PriceHistoryTests {
    private var world = World()

    private func row(of event: EventID) -> EventRow? { world.tables[event.shard].events[1] }

    /// Holds a seat after each change. Change number `n` gives seat `n` a new price.
    private mutating func reprice(
        _ event: EventID, times: UInt32, _ set: (inout AmendEvent, [SectionPrice]) -> Void
    ) throws {
        var prices = World.pricesBySeat
        for seat in 0..<times {
            prices[Int(seat)].amount += 1_000
            world.change(event) { set(&$0, prices) }
            _ = try world.held(event, [seat])
        }
    }

    @Test(arguments: [false, true])
    mutating func formerPriceListsCostOnlyTheirDifferences(ofTicketType: Bool) throws {
        let event = world.eventPricedBySeat()
        try reprice(event, times: 12) { change, prices in
            guard ofTicketType else { return change.prices = prices }
            change.ticketTypes = [TicketType(id: "a", name: "A", prices: prices)]
        }
        let former = weight(of: row(of: event)) - weight(of: row(of: event)?.content)
        #expect(former < weight(of: World.pricesBySeat))
        try world.expectSameAfterRestart()
    }

    @Test mutating func nextChangeCompactsTheWholePriceListsOfLevel14() throws {
        world.level = .v14
        let event = world.eventPricedBySeat()
        try reprice(event, times: 6) { change, prices in
            (change.prices, change.ticketTypes) = (
                prices, [.init(id: "a", name: "", prices: prices)]
            )
        }
        let before = allPrices(of: event, holds: 6)
        world.level = .current
        world.change(event) { $0.status = .paused }
        let former = weight(of: row(of: event)) - weight(of: row(of: event)?.content)
        #expect(former < weight(of: World.pricesBySeat))
        #expect(allPrices(of: event, holds: 6) == before)
        world.inventory = try world.restored()
        #expect(allPrices(of: event, holds: 6) == before)
    }

    /// The prices of the first 13 seats, for each hold and each ticket type.
    private func allPrices(of event: EventID, holds: UInt64, in other: World? = nil) -> [[Int64]] {
        guard let content = (other ?? world).content(event) else { return [] }
        return (1...holds + 1).flatMap { hold in
            ([nil] + (0..<content.ticketTypes.count).map(Optional.some)).map { type in
                (0..<13).map { content.price(of: SeatIndex($0), asType: type, atHold: hold) }
            }
        }
    }

    /// Level 14 keeps whole lists, so it is the model.
    @Test mutating func randomPriceChangesGiveTheSamePricesAsWholeLists() throws {
        var random = PRNG(seed: 1)
        var (model, event) = World.withEvent(level: .v14)
        (world, _) = World.withEvent()
        func prices(_ keys: [String]) -> [SectionPrice] {
            keys.filter { $0 == "*" || random.next(below: 3) == 0 }
                .map { SectionPrice(section: $0, amount: Int64(random.next(below: 3))) }
        }
        var holds: UInt64 = 0
        for step in 0..<130 {
            var change = AmendEvent(event: event)
            change.prices = prices(["*", "S", "S-B", "S-A-2..4", "S-A-3", "T-Z-z"])
            if step % 3 == 0 {
                change.ticketTypes = ["a", "b", "c"].filter {
                    $0 == "a" || random.next(below: 3) > 0
                }
                .map { TicketType(id: $0, name: "", prices: prices(["T", "S-A", "S-B-1"])) }
            }
            world.change(event) { $0 = change }
            model.change(event) { $0 = change }
            if random.next(below: 4) > 0 {
                holds += 1
                _ = world.release(try world.held(event, [0]).id)
                _ = model.release(try model.held(event, [0]).id)
            }
            // Both keep only the latest 16 versions of ticket types, but count them differently.
            if step == 44 {
                #expect(
                    allPrices(of: event, holds: holds)
                        == allPrices(of: event, holds: holds, in: model))
            }
        }
        world.inventory = try world.restored()
        world.change(event) { $0.ticketTypes = [] }
        model.change(event) { $0.ticketTypes = [] }
        #expect(allPrices(of: event, holds: holds) == allPrices(of: event, holds: holds, in: model))
    }

    /// - Parameters:
    ///   - sale: the level of the sale.
    ///   - archiving: the level of the first step of archiving.
    @Test(arguments: [(FeatureLevel.v15, FeatureLevel.v15), (.v14, .v15), (.v14, .v14)])
    mutating func archivingFreesFormerPricesButOrdersKeepTheirs(
        sale: FeatureLevel, archiving: FeatureLevel
    ) throws {
        let event: EventID
        (world, event) = World.withEvent(level: sale)
        var orders: [OrderID] = []
        for (seat, amount) in [(0, 100), (2, 200), (4, 300)] as [(UInt32, Int64)] {
            world.change(event) { $0.prices = [SectionPrice(section: "*", amount: amount)] }
            let hold = try world.held(event, [seat])
            _ = world.amend(hold.id, adding: [seat + 1])
            orders.append(
                try #require(world.sell(hold.id, for: 2 * amount, key: "\(seat)").order).id)
        }
        try world.letPass(event)
        for level in [archiving, .current, .current] {
            world.level = level
            _ = world.archive(event, limit: 1)
            world.inventory = try world.restored()
        }
        let isFreed = weight(of: row(of: event)?.terms) == weight(of: EventTerms(revision: .zero))
        #expect(isFreed == (archiving == .v15))
        let amountsLeft = zip(orders, [1, 3, 5]).map { world.cancel($0, seats: [$1]).order?.amount }
        #expect(amountsLeft == [100, 200, 300])
        _ = world.purge(event)
        try world.expectSameAfterRestart()
    }
}
