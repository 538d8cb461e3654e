import Inventory
import Primitives
import Testing

/// When lobbies close, and what is fixed then. Entries of the level before keep their old results.
struct LobbyTests {
    private static let levels = [FeatureLevel.v9, .current]
    private let opensAt = World.start + .seconds(100)
    private let value = Digest256(high: 5, low: 6)

    /// A waiting room and a ballot with one entry each, which both wait for a beacon.
    private func lobbies(_ level: FeatureLevel) throws -> (World, EventID, WishID) {
        var (world, event) = World.withEvent(onSaleAt: opensAt)
        world.level = level
        let room = SetQueue(
            event: event, state: .open, hasDraw: true, secret: World.secret,
            beacon: DrawBeacon(chain: "dice", round: 7))
        world.apply(.shard(event.shard, .setQueue(room)))
        world.setWishes(event, .open, .lot, round: 7)
        _ = try world.joined(event, "ann")
        let wish = try world.wished(event, "ann", SeatPick(quantity: 1, priceMax: 500))
        return (world, event, wish)
    }

    private func draws(_ world: inout World, _ event: EventID) throws -> [DrawView?] {
        world.admit(event, after: .zero)
        try world.catchUp(event, restarting: true)
        return [world.inventory.queue(of: event)?.draw, try world.inventory.wishes(of: event).draw]
    }

    @Test(arguments: levels, [false, true])
    func emptyLobbyWaitsForALaterOpening(level: FeatureLevel, isDraft: Bool) throws {
        var (world, event) = World.withEvent()
        world.level = level
        if isDraft { world.change(event) { $0.status = .paused } }
        _ = world.setQueue(event, draw: true)
        world.admit(event)
        world.change(event) { $0.onSaleAt = opensAt }
        let tickets = try world.joined(event, "ann")
        #expect((world.states(tickets, event) == ["lobby"]) == (level == .current))
    }

    @Test(arguments: levels)
    func outageDoesNotMoveTheClosingTime(level: FeatureLevel) throws {
        var (world, event, _) = try lobbies(level)
        world.now = opensAt + .seconds(600)
        let closing = level == .current ? opensAt : world.now
        #expect(try draws(&world, event).map { $0?.entries?.closedAt } == [closing, closing])
        world.now = world.now + .seconds(59)
        #expect(try draws(&world, event).allSatisfy { $0?.secret == nil })
        world.now = world.now + .seconds(1)
        #expect(try draws(&world, event).allSatisfy { $0?.secret != nil })
    }

    @Test func openingInThePastDoesNotBackdateTheClosing() throws {
        var (world, event, _) = try lobbies(.current)
        world.now = World.start + .seconds(50)
        let change = world.now
        world.change(event) { $0.onSaleAt = World.start + .seconds(1) }
        world.now = change + .seconds(5)
        #expect(try draws(&world, event).map { $0?.entries?.closedAt } == [change, change])
    }

    @Test(arguments: levels)
    func priceRiseAfterTheDrawDoesNotChangeTheWinner(level: FeatureLevel) throws {
        var (world, event, wish) = try lobbies(level)
        world.change(event) { $0.status = .paused }
        world.now = opensAt
        world.setWishes(event, nil, value: value)
        world.change(event) { $0.prices = [SectionPrice(section: "*", amount: 501)] }
        world.change(event) { $0.status = .onSale }
        try world.catchUp(event, restarting: true)
        let amount = try world.offer(of: wish, event).flatMap { world.inventory.hold($0.hold) }?
            .amount
        #expect(amount == (level == .current ? 500 : nil))
    }

    @Test func endingTheWishesAfterTheClosingEndsTheBallot() throws {
        var (world, event, _) = try lobbies(.current)
        world.now = opensAt + .seconds(1)
        world.change(event) { $0.status = .paused }
        world.setWishes(event, nil, value: value)
        world.change(event) { $0.offSaleAt = opensAt + Milliseconds(1) }
        world.change(event) {
            $0.offSaleAt = .some(nil)
            $0.status = .onSale
        }
        try world.catchUp(event, restarting: true)
        #expect(try world.inventory.wishes(of: event).ballot?.decided == 0)
    }

    @Test func newLimitAfterTheClosingEndsTheBallot() throws {
        var (world, event, wish) = try lobbies(.current)
        world.now = opensAt
        world.change(event) { $0.maxSeatsPerUser = 1 }
        world.setWishes(event, nil, value: value)
        try world.catchUp(event, restarting: true)
        #expect(try world.inventory.wishes(of: event).ballot?.decided == 0)
        #expect(try world.offer(of: wish, event) != nil)
    }
}
