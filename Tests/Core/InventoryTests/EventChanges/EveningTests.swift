import Inventory
import Primitives
import Testing

private let start = WallTime(9_000_000)
private let closing = start + .seconds(600)

private func day(_ number: Int64) -> WallTime { start + .seconds(number * 86_400) }

@Suite struct FestivalTests {
    private var (world, concert) = World.withEvent()
    private let event: EventID

    init() {
        var creation = world.newEvent("festival")
        creation.endsAt = day(10)
        event = creation.event
        #expect(world.apply(creation).tag == "event")
    }

    private func listed(from time: WallTime, in inventory: Inventory) -> [EventID] {
        inventory.events(from: time, to: nil, words: [], after: nil, limit: 10)
            .map(\.content.event.event)
    }

    @Test func festivalIsListedUntilItEnds() throws {
        for inventory in [world.inventory, try world.restored()] {
            #expect(listed(from: start, in: inventory).count == 2)
            #expect(listed(from: day(2), in: inventory) == [event])
            #expect(listed(from: day(10), in: inventory) == [event])
            #expect(listed(from: day(11), in: inventory) == [])
        }
    }

    @Test mutating func festivalIsArchivedAndPurgedByItsEndTime() throws {
        world.keepSelling(event)
        world.now = day(10)
        _ = (world.archive(event), world.archive(concert))
        #expect(world.hold(concert, [0]).tag == "refused archived")
        #expect(world.release(try world.held(event, [0]).id).tag == "released")
        world.now = day(11)
        _ = (world.archive(event), world.purge(event, after: .seconds(2 * 86_400)))
        #expect(world.change(event) { $0.endsAt = .some(nil) }.tag == "refused archived")
        #expect(world.content(event)?.event.endsAt == day(10))
        try world.expectSameAfterRestart()
        world.now = day(12)
        _ = world.purge(event, after: .seconds(2 * 86_400))
        #expect(world.change(event) { $0.endsAt = .some(nil) }.tag == "refused no event")
        try world.expectSameAfterRestart()
    }

    @Test mutating func eventMustEndAfterItStarts() {
        #expect(world.change(event) { $0.startsAt = day(10) }.tag == "refused event startAfterEnd")
        #expect(world.change(event) { $0.endsAt = start }.tag == "refused event endBeforeStart")
        #expect(world.change(event) { ($0.startsAt, $0.endsAt) = (day(20), day(30)) }.isEffect)
        #expect(world.change(event) { $0.onSaleAt = day(22) }.isEffect)
        #expect(world.change(event) { $0.endsAt = .some(nil) }.isEffect)
        #expect(listed(from: day(21), in: world.inventory) == [])
        var creation = world.newEvent("backwards")
        creation.endsAt = start
        #expect(world.apply(creation).tag == "refused event endBeforeStart")
    }
}

@Suite struct BoxOfficeTests {
    private var (world, event) = World.withEvent()

    private mutating func hold(_ seat: UInt32, for exchange: SeatExchange? = nil) -> Outcome {
        var hold = HoldSeats(
            event: event, hold: HoldID(beside: event, bits: world.bits()), user: "u",
            key: "till \(seat)", seats: [SeatIndex(seat)], ttlSeconds: nil,
            options: exchange.map { HoldOptions(exchange: $0) })
        hold.isBySeller = true
        return world.apply(.shard(event.shard, .hold(hold)))
    }

    @Test mutating func boxOfficeSellsAndExchangesAfterThePublicSale() throws {
        #expect(world.change(event) { $0.offSaleAt = closing }.isEffect)
        world.now = start + .seconds(1)
        #expect(world.hold(event, [9]).isEffect)
        world.now = closing
        #expect(world.hold(event, [0]).tag == "refused closed onSale")
        let basket = try #require(hold(0).hold)
        #expect(world.amend(basket.id, adding: [1]).tag == "refused closed onSale")
        var growth = AmendHold(
            hold: basket.id, extendSeconds: nil, releaseSeats: [], addSeats: [SeatIndex(1)],
            seatsMax: 10, key: nil)
        growth.isBySeller = true
        #expect(world.apply(.shard(event.shard, .amendHold(growth))).hold?.seats.count == 2)
        let order = try #require(world.sell(basket.id, for: 1_000).order).id
        let exchange = SeatExchange(order: order, seats: [SeatIndex(0)])
        let other = try #require(hold(2, for: exchange).hold)
        #expect(world.sell(other.id, for: 0, key: "exchange").isEffect)
        #expect(world.state(event, 0) == .available && world.state(event, 2) == .booked)
    }

    @Test(arguments: [EventStatus.paused, .ended, .cancelled])
    mutating func boxOfficeClosesWithTheEvent(_ status: EventStatus) {
        world.change(event) { $0.status = status }
        #expect(hold(0).refusal == .saleClosed(status))
    }

    @Test mutating func boxOfficeClosesWithThePublicSaleWhileMembersAreOlder() {
        world.level = .v8
        let late = world.change(event) { $0.offSaleAt = closing }
        #expect(late.tag == "refused event offSaleAfterStart")
        world.change(event) { $0.offSaleAt = World.start }
        #expect(hold(0).tag == "refused closed onSale")
    }
}
