import Inventory
import Primitives
import Testing

/// Seats that are blocked until their order is booked. Seat 0 is the public's, the organizer has
/// blocked seat 1, and seat 2 is the fans'.
@Suite struct AwaitedSeatTests {
    private var world: World
    private let event: EventID
    private let seats = [0, 1, 2].map { SeatIndex($0) }

    init() {
        (world, event) = World.withEvent()
        send(SetBlocked(event: event, seats: [seats[1]], target: .blocked))
        send(SetBlocked(event: event, seats: [seats[2]], target: .blocked, allotment: "fans"))
    }

    @discardableResult private mutating func send(_ block: SetBlocked) -> Outcome {
        world.apply(.shard(event.shard, .setBlocked(block)))
    }

    @discardableResult
    private mutating func wait(_ target: SetBlocked.Target, includesTaken: Bool = false) -> Outcome
    {
        send(
            SetBlocked(
                event: event, seats: seats, target: target, includesTaken: includesTaken,
                isUntilBooked: true))
    }

    private mutating func book() -> OrderID {
        var facts = StatedOrder(
            OrderID(beside: event, bits: world.bits()),
            hold: HoldID(beside: event, bits: world.bits()), user: "lost")
        facts.seats = seats.map { StatedOrder.Seat($0, amount: 0) }
        _ = world.apply(.shard(event.shard, .bookOrders(BookOrders(event: event, orders: [facts]))))
        #expect(states == [.booked, .booked, .booked])
        return facts.id
    }

    private var states: [SeatState?] { seats.map { world.state(event, $0.rawValue) } }

    private var places: [UInt32] {
        world.tables.image(of: event.shard).features.allotments.seats.map(\.storedNumber)
    }

    @Test(arguments: [false, true]) mutating func bookingKeepsTheOrganizersChoice(waits: Bool)
        throws
    {
        if waits { wait(.blocked) }
        try world.expectSameAfterRestart()
        _ = world.cancel(book())
        #expect(states == [.available, .blocked, .blocked])
        #expect(places == [255, 1])
    }

    @Test mutating func liftingEndsOnlyTheWait() {
        wait(.blocked)
        #expect(states == [.blocked, .blocked, .blocked] && places == [256, 511, 257])
        wait(.available)
        #expect(states == [.available, .blocked, .blocked] && places == [255, 1])
    }

    @Test mutating func soldSeatsWaitOnceTheyAreFree() throws {
        let order = book()
        #expect(wait(.blocked).refusal != nil)
        wait(.blocked, includesTaken: true)
        _ = world.cancel(order)
        #expect(states == [.blocked, .blocked, .blocked])
        try world.expectSameAfterRestart()
        _ = world.cancel(book())
        #expect(states == [.available, .blocked, .blocked] && places == [255, 1])
    }

    @Test mutating func laterBlocksCountOnlyAfterTheWait() {
        wait(.blocked)
        send(SetBlocked(event: event, seats: [seats[0]], target: .blocked, allotment: "fans"))
        send(SetBlocked(event: event, seats: [seats[2]], target: .blocked))
        #expect(world.inventory.awaitedSeats(of: event) == seats)
        wait(.available)
        #expect(places == [1, 255, 255] && world.inventory.awaitedSeats(of: event).isEmpty)
    }

    @Test mutating func unblockingPutsAwaitedSeatsOnSale() {
        wait(.blocked)
        send(SetBlocked(event: event, seats: seats, target: .available))
        #expect(states == [.available, .available, .available] && places.isEmpty)
    }
}
