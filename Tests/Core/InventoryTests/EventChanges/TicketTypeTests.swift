import Inventory
import Primitives
import Testing

private func type(_ id: String, _ prices: KeyValuePairs<String, Int64> = [:]) -> TicketType {
    TicketType(id: id, name: id, prices: prices.map { SectionPrice(section: $0, amount: $1) })
}

@Suite struct TicketTypeTests {
    private var (world, event) = World.withEvent()

    /// The prices of one seat in each of `S-A`, `S-B` and `T-Z`.
    private func prices(asType index: Int, in inventory: Inventory? = nil) -> [Int64?] {
        let content = (inventory ?? world.inventory).event(event)?.content
        return [0, 5, 10].map { content?.price(of: SeatIndex($0), asType: index) }
    }

    @Test mutating func ticketTypePricesOverrideEventPrices() throws {
        #expect(prices(asType: 0) == [500, 500, 900])
        world.change(event) {
            $0.ticketTypes = [
                type("adult"), type("child", ["S": 200]), type("guest", ["S-B": 0]),
                type("member", ["*": 100, "S-A": 300]),
            ]
        }
        #expect(prices(asType: 0) == [500, 500, 900])
        #expect(prices(asType: 1) == [200, 200, 900])
        #expect(prices(asType: 2) == [500, 0, 900])
        #expect(prices(asType: 3) == [300, 100, 100])
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 700)] }
        #expect(prices(asType: 2) == [700, 0, 700])
        #expect(prices(asType: 2, in: try world.restored()) == [700, 0, 700])
        try world.expectSameAfterRestart()
    }

    @Test mutating func ticketTypesAreReplacedAndRemoved() {
        let before = world.inventory.digest
        #expect(world.change(event) { $0.ticketTypes = [] }.tag == "event again")
        #expect(world.inventory.digest == before)
        #expect(world.change(event) { $0.ticketTypes = [type("a")] }.tag == "event")
        #expect(world.change(event) { $0.ticketTypes = [type("a")] }.tag == "event again")
        world.change(event) { $0.status = .paused }
        #expect(world.change(event) { $0.ticketTypes = [type("b")] }.tag == "event")
        #expect(world.content(event)?.ticketTypes == [type("b")])
        #expect(world.change(event) { $0.ticketTypes = [] }.tag == "event")
        for status in [EventStatus.ended, .cancelled] {
            world.change(event) { $0.status = status }
            let outcome = world.change(event) { $0.ticketTypes = [type("c")] }
            #expect(outcome.refusal == .eventInvalid(.final(status)))
        }
    }

    @Test mutating func ticketTypePriceForAnUnknownSectionIsRefused() {
        let types = [type("adult"), type("child", ["BOX": 1])]
        let refusal = Refusal.eventInvalid(.pricesOfType(1, .unknownSection("BOX")))
        #expect(world.change(event) { $0.ticketTypes = types }.refusal == refusal)
        var creation = world.newEvent("other")
        creation.ticketTypes = types
        #expect(world.apply(creation).refusal == refusal)
    }

    @Test mutating func eventCreationReplaysOnlyWithTheSameTicketTypes() {
        var creation = world.newEvent("other")
        creation.ticketTypes = [type("child", ["S": 1, "T": 2])]
        #expect(world.apply(creation).tag == "event")
        creation.ticketTypes = [type("child", ["T": 2, "S": 1])]
        #expect(world.apply(creation).tag == "event again")
        creation.ticketTypes = [type("child", ["T": 1, "S": 2])]
        #expect(world.apply(creation).tag == "refused key reused")
    }

    @Test mutating func pickPriceLimitUsesTheFirstTicketType() {
        world.change(event) {
            $0.ticketTypes = [type("adult", ["S": 800, "S-B": 400]), type("child", ["*": 1])]
        }
        let pick = SeatPick(quantity: 5, priceMax: 500)
        #expect(world.hold(event, pick).hold?.seats.first == SeatIndex(5))
        #expect(world.hold(event, pick).tag == "refused too few, 0 free")
    }
}
