import Inventory
import Primitives
import Testing

/// Exchanges, order transfers, and holds that grow.
@Suite struct ExchangeTests {
    private var world: World
    private let event: EventID

    init() { (world, event) = World.withEvent() }

    /// An order paid by card.
    private mutating func ordered(_ seats: [UInt32], key: String = "pay") throws -> OrderView {
        let hold = try world.held(event, seats)
        return try paid(hold.id, key: key)
    }

    private mutating func paid(_ hold: HoldID, key: String) throws -> OrderView {
        let payment = try world.begun(hold, key: key)
        _ = world.observe(payment, .succeeded)
        return try #require(world.inventory.order(payment.order))
    }

    private func order(_ order: OrderView) throws -> OrderView {
        try #require(world.inventory.order(order.id))
    }

    private var due: [Int64] { world.inventory.dueRefunds().map(\.amount).sorted() }

    @Test mutating func exchangeForMoreExpensiveSeatsCostsTheDifference() throws {
        let former = try ordered([0, 1])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [10], exchange: exchange).hold)
        #expect(hold.amount == 400)
        #expect(world.state(event, 0) == .booked, "nothing changes before the payment")
        let new = try paid(hold.id, key: "more")
        #expect((new.amount, new.seats) == (900, [SeatIndex(10)]))
        #expect(new.terms?.exchange == exchange)
        #expect(try order(former).amount == 500)
        #expect(try order(former).seats == [SeatIndex(1)])
        #expect(world.state(event, 0) == .available)
        // The whole amount is refunded to the cards that paid it.
        _ = world.cancel(new.id)
        #expect(due == [400, 500])
        #expect(try order(new).refunded == 900)
        #expect(try order(former).refunded == 0)
        _ = world.cancel(former.id)
        #expect(due == [400, 500, 500])
    }

    @Test mutating func exchangeForCheaperSeatsRefundsTheDifference() throws {
        let former = try ordered([10, 11])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(10), SeatIndex(11)])
        let hold = try #require(world.hold(event, seats: [0], exchange: exchange).hold)
        #expect(hold.amount == -1_300)
        let new = try #require(world.begin(hold.id, key: "less").order)
        #expect((new.status, new.amount) == (.confirmed, 500))
        #expect(due == [1_300])
        #expect(try order(former).status == .cancelled)
        #expect(try order(former).seats.isEmpty)
        #expect(world.inventory.takeDerivedRefunds(of: event.shard).count == 1)
        // A second exchange moves the money on.
        let next = SeatExchange(order: new.id, seats: [SeatIndex(0)])
        let last = try #require(world.hold(event, seats: [1], exchange: next).hold)
        #expect(last.amount == 0)
        let final = try #require(world.begin(last.id, key: "same").order)
        _ = world.cancel(final.id)
        #expect(due == [500, 1_300])
        let restored = try world.restored()
        #expect(restored.digest == world.inventory.digest)
    }

    /// Level 13 guesses the order, and its entries must replay with the same guess.
    @Test(arguments: [(FeatureLevel.v14, [500, 0, 0]), (.v13, [0, 500, 0])])
    mutating func latePaymentForAReplacedOrderIsOwedByThatOrder(
        level: FeatureLevel, owed: [Int64]
    ) throws {
        world = World.withEvent(level: level).0
        let hold = try world.held(event, [0])
        let late = try world.begun(hold.id, key: "late")
        _ = world.observe(late, .declined)
        var orders = [try paid(hold.id, key: "pay")]
        for seat: UInt32 in [1, 2] {
            world.now = world.now + .seconds(1)
            let former = try #require(orders.last)
            let exchange = SeatExchange(order: former.id, seats: former.seats)
            let new = try #require(world.hold(event, seats: [seat], exchange: exchange).hold)
            orders.append(try #require(world.begin(new.id, key: "to \(seat)").order))
        }
        // The money arrives in the same millisecond as the second exchange.
        _ = world.observe(late, .succeeded)
        #expect(try orders.map { try order($0).refundOwed } == owed)
        try world.expectSameAfterRestart()
    }

    @Test mutating func seatCannotBeExchangedTwice() throws {
        let former = try ordered([0])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let first = try #require(world.hold(event, seats: [1], exchange: exchange).hold)
        let second = try #require(world.hold(event, seats: [10], exchange: exchange).hold)
        let late = try world.begun(second.id, key: "late")
        _ = try #require(world.begin(first.id, key: "first").order)
        // The difference bought nothing, so it is refunded and the seats are freed.
        _ = world.observe(late, .succeeded)
        #expect(due == [400])
        #expect(world.state(event, 10) == .available)
        #expect(
            world.hold(event, seats: [2], exchange: exchange).tag
                == "refused order replaced")
    }

    @Test(arguments: ["cancel", "cancel a seat", "exchange"])
    func exchangeHoldIsReleasedWhenTheOldSeatsAreGone(way: String) throws {
        var test = self
        let former = try test.ordered([0, 1])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let vain = try #require(test.world.hold(event, seats: [10], exchange: exchange).hold)
        let other = SeatExchange(order: former.id, seats: [SeatIndex(1)])
        let good = try #require(test.world.hold(event, seats: [11], exchange: other).hold)
        switch way {
        case "cancel": _ = test.world.cancel(former.id)
        case "cancel a seat": _ = test.world.cancel(former.id, seats: [0])
        default:
            let hold = try #require(test.world.hold(event, seats: [2], exchange: exchange).hold)
            _ = try #require(test.world.begin(hold.id, key: "other").order)
        }
        #expect(test.world.state(event, 10) == .available)
        #expect(test.world.inventory.hold(vain.id, at: test.world.now)?.status == .released)
        #expect(test.world.state(event, 11) == (way == "cancel" ? .available : .held))
        #expect(test.world.inventory.digest == (try test.world.restored()).digest)
        _ = good
    }

    /// The request may be older than the exchange.
    @Test mutating func cancellingAnExchangedSeatReturnsTheRemainingOrder() throws {
        let former = try ordered([0, 1])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [2], exchange: exchange).hold)
        _ = try #require(world.begin(hold.id, key: "k").order)
        for inventory in [world.inventory, try world.restored()] {
            world.inventory = inventory
            let outcome = world.cancel(former.id, seats: [0])
            #expect(outcome.tag == "order confirmed again")
            #expect(outcome.order?.seats == [SeatIndex(1)])
        }
        #expect(world.cancel(former.id, seats: [2]).refusal == .unknownSeat(SeatIndex(2)))
        #expect(due.isEmpty)
    }

    @Test mutating func exchangeCannotBePaidAfterTheOldSeatIsCancelled() throws {
        let former = try ordered([0, 1])
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(0)])
        let hold = try #require(world.hold(event, seats: [2], exchange: exchange).hold)
        _ = world.cancel(former.id, seats: [0])
        #expect(world.begin(hold.id, key: "k").tag == "refused released")
    }

    /// A cluster is restored from a backup, but the provider remembers every refund made since. A
    /// new refund for something else must not get the id of one of those.
    @Test func refundIDIdentifiesWhatIsRefunded() throws {
        var backup = self
        let former = try backup.ordered([10, 11])
        /// The ids of the refunds that are due after other decisions from the same backup.
        func due(_ decide: (inout ExchangeTests) throws -> Void) throws -> Set<RefundID> {
            var history = backup
            try decide(&history)
            return Set(history.world.inventory.dueRefunds().map(\.id))
        }
        func exchange(
            _ seat: UInt32, for other: UInt32, key: String = "less"
        ) -> (inout ExchangeTests) throws -> Void {
            { history in
                let exchange = SeatExchange(order: former.id, seats: [SeatIndex(seat)])
                let hold = history.world.hold(event, seats: [other], exchange: exchange).hold
                _ = history.world.begin(try #require(hold).id, key: key)
            }
        }
        let ways: [(inout ExchangeTests) throws -> Void] = [
            exchange(10, for: 0), exchange(10, for: 1), exchange(11, for: 0),
            { _ = $0.world.cancel(former.id, seats: [10]) }, { _ = $0.world.cancel(former.id) },
            { history in
                try exchange(10, for: 12)(&history)
                _ = history.world.cancel(former.id)
            },
        ]
        let ids = try ways.map(due)
        #expect(ids.allSatisfy { $0.count == 1 })
        #expect(Set(ids).count == ways.count, "\(ids)")
        // A decision that is made again isn't refunded twice.
        #expect(try ways.map(due) == ids)
        #expect(try due { _ = $0.world.cancel(former.id) } == [former.payments[0].id.refund])
        // Within one history, every refund has its own id.
        let both = try due { history in
            try exchange(10, for: 0, key: "a")(&history)
            try exchange(11, for: 1, key: "b")(&history)
            _ = history.world.cancel(former.id)
        }
        #expect(both.count == 2)
    }

    /// The cancellation's refund got its id before the exchange was decided.
    @Test mutating func cancellationMayRaceWithAnExchange() throws {
        let former = try ordered([10, 1])
        let payment = try #require(former.payments.first?.id)
        let exchange = SeatExchange(order: former.id, seats: [SeatIndex(10)])
        let hold = try #require(world.hold(event, seats: [0], exchange: exchange).hold)
        _ = try #require(world.begin(hold.id, key: "less").order)
        #expect(due == [400])
        let cancellation = CancelOrder(order: former.id, refund: payment.refund)
        #expect(
            world.apply(.shard(event.shard, .cancelOrder(cancellation))).tag == "order cancelled")
        #expect(due == [400, 500])
    }

    @Test mutating func transferredOrderIsListedForItsNewUser() throws {
        let order = try ordered([0])
        let command = ShardCommand.giveOrder(GiveOrder(order: order.id, user: "friend"))
        #expect(world.apply(.shard(event.shard, command)).tag == "order confirmed")
        #expect(world.apply(.shard(event.shard, command)).tag == "order confirmed again")
        for inventory in [world.inventory, try world.restored()] {
            #expect(inventory.orders(ofUser: "friend").map(\.id) == [order.id])
            #expect(inventory.orders(ofUser: "u").isEmpty)
        }
        // The buyer's key still finds the payment.
        #expect(world.begin(order.hold, key: "pay").tag == "order confirmed again")
        #expect(world.feed.last == "orderChanged confirmed 500 0")
    }

    @Test mutating func addingSeatsDoesNotExtendAHold() throws {
        let hold = try world.held(event, [0, 1])
        _ = try world.held(event, [5], user: "v")
        func grow(_ seats: [UInt32], drop: [UInt32] = []) -> Command {
            .shard(
                event.shard,
                .amendHold(
                    AmendHold(
                        hold: hold.id, extendSeconds: nil, releaseSeats: drop.map(SeatIndex.init),
                        addSeats: seats.map(SeatIndex.init), seatsMax: 4, key: nil)))
        }
        #expect(world.apply(grow([2, 5])).tag == "refused seats unavailable")
        #expect(world.state(event, 2) == .available)
        let grown = try #require(world.apply(grow([2, 10], drop: [0])).hold)
        #expect(grown.seats.map(\.rawValue) == [1, 2, 10])
        #expect((grown.amount, grown.expiresAt) == (1_900, hold.expiresAt))
        #expect(world.apply(grow([3, 4])).tag == "refused limit seatsPerHold(max: 4)")
        #expect(world.apply(grow([2])).tag == "hold held")
        world.inventory.indexHoldsByUser(ofEvent: event)
        #expect(world.inventory.holds(ofUser: "u", at: event)?.map(\.id) == [hold.id])
        _ = world.release(hold.id)
        #expect(world.inventory.holds(ofUser: "u", at: event)?.isEmpty == true)
    }
}
