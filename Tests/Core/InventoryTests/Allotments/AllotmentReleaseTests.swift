import Inventory
import Primitives
import Testing

/// A presale of three seats, whose free seats go on general sale when it closes.
@Suite struct AllotmentReleaseTests {
    private var world: World
    private let event: EventID
    private let closesAt = World.start + .seconds(20)

    init() {
        (world, event) = World.withEvent(onSaleAt: closesAt)
        let block = SetBlocked(
            event: event, seats: [0, 1, 2].map(SeatIndex.init), target: .blocked, allotment: "fans")
        _ = world.apply(.shard(event.shard, .setBlocked(block)))
        var terms = SetAllotment(event: event, name: "fans")
        terms.opensAt = World.start
        terms.closesAt = closesAt
        terms.afterClosing = .public
        _ = world.apply(.shard(event.shard, .setAllotment(terms)))
    }

    private var states: [SeatState?] { (0..<3).map { world.state(event, $0) } }

    private mutating func set(_ status: EventStatus) {
        var change = AmendEvent(event: event)
        change.status = status
        _ = world.apply(.shard(event.shard, .amendEvent(change)))
    }

    @Test mutating func freeSeatsGoOnSaleAtClosingAndOthersWhenTheyComeBack() throws {
        let hold = try #require(
            world.hold(event, seats: [0], allotment: AllotmentKey(name: "fans")).hold)
        world.pass(.seconds(19))
        #expect(states == [.held, .blocked, .blocked])
        world.pass(.seconds(1), limit: 1)
        #expect(states == [.held, .available, .blocked])
        try world.expectSameAfterRestart()
        world.pass(.zero)
        #expect(world.hold(event, seats: [1, 2]).hold != nil)
        _ = world.release(hold.id)
        world.pass(.zero)
        #expect(states == [.available, .held, .held])
    }

    @Test mutating func pausedSaleKeepsItsPresalesSeatsUntilItResumes() {
        set(.paused)
        world.pass(.seconds(20))
        #expect(states == [.blocked, .blocked, .blocked])
        set(.onSale)
        world.pass(.zero)
        #expect(states == [.available, .available, .available])
    }

    @Test mutating func ballotHasTheSeatsOfAPresaleThatClosesWithItsLobby() throws {
        world.setWishes(event, .open, .lot, round: 7)
        _ = try world.wished(event, "ann", SeatPick(quantity: 1))
        world.pass(.seconds(20))
        #expect(try world.inventory.ballotHall(of: event).free[0] == 0xFF)
    }
}
