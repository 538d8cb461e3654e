import Inventory
import Primitives
import Testing

/// A table frees its first chunk once more than 1,024 rows are purged. Later reads must not notice.
/// A wrong read ends the process, so each test runs in its own.
@Suite struct LongLifeTests {
    /// More rows than fit in one chunk of any table.
    private static let count = 1_100

    @Test func moneyIsCountedAfterAThousandEventsArePurged() async {
        await #expect(processExitsWith: .success) {
            let sale = Self.saleWithoutItsFirstEvents()
            #expect(sale.inventory.ledger().unbalancedEvents == 0)
            #expect(sale.inventory.moneyByCurrency().isEmpty)
        }
    }

    @Test func nodeStartsAfterAThousandOrdersArePurged() async {
        await #expect(processExitsWith: .success) {
            let sale = Self.saleWithoutItsFirstOrders()
            let started = try sale.restarted()
            #expect(started.appliedLevel == sale.inventory.appliedLevel)
        }
    }

    @Test func saleContinuesAfterAThousandRowsArePurged() async {
        await #expect(processExitsWith: .success) {
            for sale in [Self.saleWithoutItsFirstEvents(), Self.saleWithoutItsFirstOrders()] {
                var (running, started) = (sale, sale)
                started.inventory = try sale.restarted()
                #expect(running.sell() == started.sell())
                for sale in [running, started] { sale.readEverything() }
                #expect(running.inventory.digest == started.inventory.digest)
            }
        }
    }

    static func saleWithoutItsFirstEvents() -> Sale {
        var sale = Sale(level: .current)
        sale.publishVenue()
        for number in 0..<count {
            let show = Show(.archived, .plain, number: number)
            sale.apply(.createEvent(show.creation))
            sale.finish([show.event])
        }
        return sale
    }

    /// One event sells the same seat again and again, and has as many holds without an order.
    static func saleWithoutItsFirstOrders() -> Sale {
        var sale = Sale(level: .current)
        sale.publishVenue()
        let show = Show(.archived, .plain, number: 0)
        sale.apply(.createEvent(show.creation))
        for _ in 0..<count {
            if let order = sale.sell(at: show) {
                let refund = sale.refundID(of: order)
                sale.apply(.cancelOrder(CancelOrder(order: order, refund: refund)))
            }
            sale.apply(.releaseHold(sale.hold(at: show)))
        }
        sale.finish([show.event])
        return sale
    }
}

extension Sale {
    fileprivate func restarted() throws -> Inventory {
        let files = try Files()
        try files.write(deltas)
        return try files.started()
    }

    fileprivate mutating func hold(at show: Show) -> HoldID {
        let hold = HoldID(group: Sale.group, shard: Self.shard, bits: bits())
        apply(
            .hold(
                HoldSeats(
                    event: show.event, hold: hold, user: "u", key: "\(hold.bits)",
                    seats: [SeatIndex(0)], ttlSeconds: nil)))
        return hold
    }

    fileprivate mutating func sell(at show: Show) -> OrderID? {
        let hold = hold(at: show)
        let payment = PaymentID(group: Sale.group, shard: Self.shard, bits: bits())
        apply(
            .bookPaid(
                BookPaid(
                    hold: hold, key: "\(hold.bits)", payment: payment,
                    order: OrderID(group: Sale.group, shard: Self.shard, bits: bits()),
                    method: "cash",
                    reference: "1", amount: 500, currency: "EUR")))
        return inventory.payment(payment)?.order
    }

    /// Sells a seat of a new event.
    fileprivate mutating func sell() -> OrderID? {
        let show = Show(.onSale, .plain, number: 1_000_000)
        var creation = show.creation
        creation.terms.offSaleAt = now + .seconds(60)
        apply(.createEvent(creation))
        return sell(at: show)
    }

    /// Makes every read that spans all events.
    fileprivate func readEverything() {
        var inventory = inventory
        #expect(inventory.eventCounts == EventCounts(live: 1))
        #expect(inventory.orders(ofUser: "u").count == 1)
        #expect(inventory.openPayments().isEmpty && inventory.dueRefunds().isEmpty)
        #expect(inventory.activeHolds == 0 && inventory.totals(at: .zero).overduePayments == 0)
        #expect(inventory.changes(after: nil, limit: 9)?.changes.count == 1)
        #expect(inventory.knowsAllVenues)
        let events = inventory.events(from: nil, to: nil, words: [], after: nil, limit: 9)
        #expect(events.count == 1)
        var cursor = 0
        let ages = RetentionPolicy(archiveAge: .zero, purgeAge: .zero, stepMax: 9)
        #expect(inventory.nextRetirement(ages, from: &cursor, at: now) != nil)
        #expect(inventory.nextDue(Self.shard, for: ExpireDue(limit: 9), by: level) == nil)
    }
}
