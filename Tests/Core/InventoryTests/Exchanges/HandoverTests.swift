import Inventory
import Primitives
import Testing

/// An exchange may take only certain users' seats.
@Suite struct HandoverTests {
    private var world: World
    private let event: EventID
    /// The order for seats 0 and 1.
    private let former: OrderID

    init() throws {
        (world, event) = World.withEvent()
        former = try world.paid(event, [0, 1], user: "u")
    }

    private mutating func exchange(
        _ given: UInt32, for seat: UInt32, by user: String, changesHands: Bool = false,
        key: String? = nil
    ) -> Outcome {
        let exchange = SeatExchange(
            order: former, seats: [SeatIndex(given)], changesHands: changesHands)
        return world.hold(event, seats: [seat], user: user, key: key, exchange: exchange)
    }

    private mutating func give(to user: String) -> Outcome {
        world.apply(.shard(event.shard, .giveOrder(GiveOrder(order: former, user: user))))
    }

    @Test mutating func anExchangeKeepsTheHolderUnlessAnOrganizerSaysOtherwise() throws {
        let refused = "refused wish seatsOfAnother"
        #expect(exchange(0, for: 2, by: "v").tag == refused)
        #expect(exchange(0, for: 2, by: "u").hold?.terms?.exchange?.changesHands == false)
        _ = give(to: "v")
        #expect(exchange(0, for: 3, by: "u").tag == refused)
        #expect(exchange(0, for: 3, by: "v").tag == "hold held")
        let hold = try #require(exchange(1, for: 4, by: "w", changesHands: true).hold)
        #expect(hold.terms?.exchange?.changesHands == true)
        let order = try #require(world.begin(hold.id, key: "k").order)
        #expect((order.user, order.terms?.exchange?.changesHands) == ("w", true))
    }

    @Test mutating func exchangeRetryReplaysAfterTheOrderIsTransferred() throws {
        let hold = try #require(exchange(0, for: 2, by: "u", key: "k").hold)
        _ = try #require(world.begin(hold.id, key: "pay again").order)
        _ = give(to: "v")
        #expect(exchange(0, for: 2, by: "u", key: "k").tag == "hold booked again")
    }

    /// The order's new user never agreed to the exchange.
    @Test(arguments: [false, true])
    func transferringAnOrderReleasesItsExchangeHolds(changesHands: Bool) throws {
        var test = self
        let user = changesHands ? "w" : "u"
        let hold = try #require(
            test.exchange(0, for: 2, by: user, changesHands: changesHands).hold)
        #expect(test.give(to: "v").tag == "order confirmed")
        #expect(test.world.status(hold.id) == .released)
        #expect(test.world.state(test.event, 2) == .available)
        #expect(test.world.begin(hold.id, key: "k").tag == "refused released")
        #expect(test.world.inventory.digest == (try test.world.restored()).digest)
    }

    /// The payment is either in progress, or succeeds after it was cancelled.
    @Test(arguments: [false, true])
    func exchangePaymentTakesNoSeatsFromATransferredOrder(isLate: Bool) throws {
        var test = self
        let hold = try #require(test.exchange(0, for: 10, by: "u").hold)
        let payment = try test.world.begun(hold.id, key: "more")
        if isLate { _ = test.world.observe(payment, .cancelled) }
        _ = test.give(to: "v")
        test.world.inventory = try test.world.restored()
        _ = test.world.observe(payment, .succeeded)
        #expect(test.world.inventory.dueRefunds().map(\.amount) == [400])
        #expect(test.world.inventory.order(test.former)?.seats.count == 2)
        #expect(test.world.state(test.event, 10) == .available)
    }

    @Test mutating func exchangeIgnoresTheOrdersUserWhileMembersAreOlder() throws {
        world.level = .v8
        let hold = try #require(exchange(0, for: 2, by: "v").hold)
        #expect(give(to: "w").tag == "order confirmed")
        #expect(world.status(hold.id) == .held)
    }
}
