import Inventory
import Primitives
import Testing

/// Exchanges under a per-user seat limit. A user never exceeds the limit, however many of their
/// holds are paid, and may always make an exchange that adds no seats.
@Suite struct ExchangeLimitTests {
    private var world: World
    private let event: EventID
    /// The order for seats 0 and 1, which uses up its buyer's limit.
    private let former: OrderID
    private static let refused = "refused limit seatsPerUser(max: 2)"

    init() throws {
        (world, event) = World.withEvent(maxSeatsPerUser: 2)
        former = try world.paid(event, [0, 1], user: "u")
    }

    private mutating func exchange(_ given: [UInt32], for seats: [UInt32]) -> Outcome {
        let exchange = SeatExchange(order: former, seats: given.map(SeatIndex.init))
        return world.hold(event, seats: seats, exchange: exchange)
    }

    @Test mutating func seatsGivenUpInAnExchangeDoNotCountTowardTheLimit() throws {
        #expect(world.hold(event, [2]).tag == Self.refused)
        let hold = try #require(exchange([0, 1], for: [2]).hold)
        #expect(world.amend(hold.id, adding: [3]).tag == "hold held")
        #expect(world.amend(hold.id, adding: [4]).tag == Self.refused)
        #expect(world.hold(event, [4]).tag == Self.refused, "the exchange may never be paid")
        #expect(world.amend(hold.id, drop: [2]).tag == "hold held")
        #expect(world.amend(hold.id, adding: [4]).tag == "hold held")
        #expect(world.begin(hold.id, key: "new").tag == "order confirmed")
        #expect(world.hold(event, [5]).tag == Self.refused)
        #expect(world.inventory.digest == (try world.restored()).digest)
    }

    @Test mutating func eachSeatMayBeExchangedByItself() throws {
        let holds = try [(0, 2), (1, 3)].map { (given, seat) in
            try #require(exchange([given], for: [seat]).hold)
        }
        #expect(exchange([0], for: [4, 5]).tag == Self.refused)
        for hold in holds {
            #expect(world.begin(hold.id, key: hold.id.text).tag == "order confirmed")
        }
        #expect(world.hold(event, [4]).tag == Self.refused)
    }

    @Test mutating func exchangeDoesNotUseUpTheRemainingLimit() throws {
        _ = world.cancel(former, seats: [1])
        _ = try #require(exchange([0], for: [2]).hold)
        #expect(world.hold(event, [3]).tag == "hold held")
        #expect(world.hold(event, [4]).tag == Self.refused)
    }

    @Test(arguments: [false, true])
    func orderCancelledDuringAnExchangeNoLongerCounts(isBeingPaid: Bool) throws {
        var test = self
        let hold = try #require(test.exchange([0, 1], for: [10, 11]).hold)
        let payment = isBeingPaid ? try test.world.begun(hold.id, key: "more") : nil
        _ = test.world.cancel(test.former)
        #expect(test.world.hold(test.event, [2, 3]).tag == "hold held")
        #expect(test.world.hold(test.event, [4]).tag == Self.refused)
        // Safe to skip: the test's argument decides whether there is a payment.
        guard let payment else { return }
        _ = test.world.observe(payment, .succeeded)
        #expect(test.world.state(test.event, 10) == .available)
        #expect(test.world.inventory.dueRefunds().map(\.amount).sorted() == [800, 1_000])
    }

    @Test mutating func userAboveALoweredLimitMayStillExchange() throws {
        world.change(event) { $0.maxSeatsPerUser = .some(1) }
        #expect(exchange([0], for: [2, 3]).tag == "refused limit seatsPerUser(max: 1)")
        let hold = try #require(exchange([0], for: [2]).hold)
        #expect(world.amend(hold.id, adding: [3]).tag == "refused limit seatsPerUser(max: 1)")
        #expect(world.amend(hold.id, drop: [2], adding: [3]).tag == "hold held")
    }

    /// Until the exchange, the seats count against their buyer.
    @Test mutating func recipientOfAnOrderMayExchangeItsSeats() throws {
        _ = try world.paid(event, [3, 4], user: "friend")
        _ = world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: former, user: "friend"))))
        let exchange = SeatExchange(order: former, seats: [SeatIndex(0)])
        let hold = try #require(
            world.hold(event, seats: [2], user: "friend", exchange: exchange).hold)
        #expect(world.amend(hold.id, adding: [5]).tag == Self.refused)
        #expect(world.begin(hold.id, key: "new").tag == "order confirmed")
        #expect(world.hold(event, [5], user: "friend").tag == Self.refused)
        #expect(world.hold(event, [5]).tag == "hold held")
    }

    /// The exchange's hold has ended, and nobody has taken the seats since.
    @Test mutating func lateExchangePaymentDeductsTheSeatsGivenUp() throws {
        let hold = try #require(exchange([0, 1], for: [10, 11]).hold)
        let payment = try world.begun(hold.id, key: "more")
        _ = world.observe(payment, .cancelled)
        #expect(world.state(event, 10) == .available)
        _ = world.observe(payment, .succeeded)
        #expect(world.state(event, 10) == .booked)
        #expect(world.inventory.dueRefunds().isEmpty)
    }

    @Test mutating func exchangeLimitFollowsTheOldRulesWhileMembersAreOlder() throws {
        world.level = .v8
        let hold = try #require(exchange([0, 1], for: [2]).hold)
        #expect(world.amend(hold.id, adding: [3]).tag == Self.refused)
        #expect(exchange([0], for: [4]).tag == Self.refused)
    }
}
