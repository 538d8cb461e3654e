package import Primitives

/// The money of an event, or of one of its orders, in minor units. At all times, money that was
/// captured and not refunded is the price of sold seats, due back, or retained.
///
/// For example, two seats are sold for 50 EUR each, and one is cancelled with a refund of 45 EUR.
/// `captured` is then 100 EUR, `sold` 50, `due` 45 and `retained` 5. When the provider confirms the
/// refund, the 45 EUR move from `due` to `refunded`.
package struct EventMoney: Hashable, Sendable {
    /// Money taken from buyers.
    package var captured: Int64 = 0
    /// Money returned to them.
    package var refunded: Int64 = 0
    /// Money that still has to be returned.
    package var due: Int64 = 0
    /// The price of all confirmed orders.
    package var sold: Int64 = 0
    /// After exchanges of seats: money for these orders that other orders' payments hold, minus
    /// money for other orders that their own payments hold. The sum for all orders of an event is
    /// zero.
    package var carried: Int64 = 0
    /// After exchanges between events: money for these orders that other events' payments hold,
    /// minus money that is held here for other events' orders.
    package var moved: Int64 = 0
    /// Money for cancelled seats that the seller has not refunded.
    package var retained: Int64 = 0
    package var refunds = RefundCounts()
    package init() {}

    /// Money that was taken and is kept for seats.
    package var kept: Int64 { captured + carried + moved - refunded - due - retained }
    /// Whether the kept money is exactly the price of the orders.
    package var isBalanced: Bool { kept == sold }

    static func += (a: inout EventMoney, b: EventMoney) {
        a.captured += b.captured
        a.refunded += b.refunded
        a.due += b.due
        a.sold += b.sold
        a.carried += b.carried
        a.moved += b.moved
        a.retained += b.retained
        a.refunds.expected += b.refunds.expected
        a.refunds.due += b.refunds.due
        a.refunds.done += b.refunds.done
    }

    static func -= (a: inout EventMoney, b: EventMoney) {
        a.captured -= b.captured
        a.refunded -= b.refunded
        a.due -= b.due
        a.sold -= b.sold
        a.carried -= b.carried
        a.moved -= b.moved
        a.retained -= b.retained
        a.refunds.expected -= b.refunds.expected
        a.refunds.due -= b.refunds.due
        a.refunds.done -= b.refunds.done
    }
}

extension EventShard {
    /// Makes a change to an order, its payments or its refunds. The event's money is updated by
    /// comparing the rows before and after, whichever rule made the change.
    mutating func changeMoney(ofOrder index: OrderIndex, _ change: (inout EventShard) -> Void) {
        let event = orders[index].row.eventIndex
        // An order has no hold once its event is archived.
        if orders[index].holdSlot == nil { prepareChange(ofArchivedOrder: index) }
        events[event].money -= money(ofOrder: index)
        let hasSales = events[event].sales != nil
        if hasSales { addSales(ofOrder: index, times: -1) }
        change(&self)
        if hasSales { addSales(ofOrder: index, times: 1) }
        lookupIndex.didChange(index)
        events[event].money += money(ofOrder: index)
    }

    /// Computes the order's money from its row, its payments and their refunds.
    func money(ofOrder index: OrderIndex) -> EventMoney {
        var money = EventMoney()
        let terms = orders[index].row.terms
        let amount = orders[index].row.amount
        let credits = terms?.credits ?? []
        if orders[index].row.status == .confirmed {
            money.sold = amount
            // Each payment needs its own refund: the order's own, and those of other orders.
            let own = credits.reduce(amount) { $0 - $1.amount }
            money.refunds.expected = credits.count + (own > 0 ? 1 : 0)
        }
        if let terms {
            // `credits` is money that payments of earlier orders hold for this order, and `lent` is
            // money that its own payments hold for later orders. `moved` is the money of seats that
            // were exchanged for seats of another event.
            let moved = terms.moves.flatMap(\.funds)
            money.carried =
                (credits + moved).filter { !isOwn($0, ofOrder: index) }.total - terms.lent
            money.moved = -moved.total
            money.retained = terms.retained
        }
        for payment in orders[index].payments {
            // *Surplus* money never paid for the order, such as a payment of the wrong amount. It
            // is refunded in full, so its first refund says how much was captured.
            var surplus: Int64?
            for refundIndex in payments[payment].refunds {
                let refund = refunds[refundIndex].row
                if refund.isSurplus, refund.original == nil { surplus = refund.amount }
                // A refund that another event pays only reduces the money that was moved here.
                let amount = needsPassingOn(refund) ? 0 : refund.netAmount
                money.moved -= refund.netAmount - amount
                switch refund.status {
                case .due:
                    money.due += amount
                    money.refunds.due += 1
                case .confirmed:
                    money.refunded += amount
                    money.refunds.done += 1
                }
            }
            // A stand-in for money that a payment of another event holds has captured nothing.
            if payments[payment].row.isMoved {
                money.moved += payments[payment].row.amount
                continue
            }
            let isPaid = payments[payment].row.status == .succeeded
            money.captured += surplus ?? (isPaid ? payments[payment].row.amount : 0)
        }
        return money
    }
}

extension Inventory {
    /// The event's money. Nil if the event isn't known.
    package func money(of id: EventID) -> EventMoney? {
        read(id.shard) { shard in shard.rawIndex(of: id).map { shard.events[$0].money } }
    }

    /// The order's money. Nil if the order isn't known.
    package func money(of id: OrderID) -> EventMoney? {
        read(id.shard) { shard in shard.rawIndex(of: id).map { shard.money(ofOrder: $0) } }
    }

    /// The shard's first order whose money does not balance. There must be none.
    package func unbalancedOrder(in shard: ShardID) -> (order: OrderID, money: EventMoney)? {
        guard let shardNumber = shardNumber(shard) else { return nil }
        for index in eventShards[shardNumber].orders.presentIndices {
            let money = eventShards[shardNumber].money(ofOrder: index)
            if !money.isBalanced { return (eventShards[shardNumber].orders[index].row.id, money) }
        }
        return nil
    }

    /// The money of all events together, ignoring currencies, and the number of events whose money
    /// does not balance. That number must be zero.
    package func ledger() -> (total: EventMoney, unbalancedEvents: Int) {
        var ledger = (total: EventMoney(), unbalancedEvents: 0)
        for shard in eventShards.indices {
            for event in eventShards[shard].events.presentIndices {
                let money = eventShards[shard].events[event].money
                ledger.total += money
                // `carried` only adds up to zero while the event has all of its orders, and an
                // archived event's orders are purged one by one.
                let isWhole = !eventShards[shard].events[event].isArchived
                if !money.isBalanced || isWhole && money.carried != 0 {
                    ledger.unbalancedEvents += 1
                }
            }
        }
        return ledger
    }

    /// The money of all events, by currency.
    package func moneyByCurrency() -> [(currency: String, money: EventMoney)] {
        var sums: [String: EventMoney] = [:]
        for shard in eventShards.indices {
            for index in eventShards[shard].events.presentIndices {
                let event = eventShards[shard].events[index]
                sums[event.row.content.currency, default: EventMoney()] += event.money
            }
        }
        return sums.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Payments that their seller has left open for a long time.
    package var overduePaymentCount: Int {
        eventShards.indices.reduce(0) { count, shard in
            count
                + eventShards[shard].openPayments.numbers.count { payment in
                    eventShards[shard].payments[payment].row.deadlineRule == .reported
                }
        }
    }
}
