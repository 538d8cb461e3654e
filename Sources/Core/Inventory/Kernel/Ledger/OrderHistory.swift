package import Primitives

// The history that staff see with an order. For example, an order that was bought with
// shows that A-2 was cancelled on Monday, and that the refund of 50 EUR for it was paid on Tuesday.
// A *movement* is a row of the ledger.

/// What an order has lost since it was bought, and what has become of that money.
package struct OrderHistory: Sendable {
    /// Seats that were cancelled before the rest, or were moved to another event.
    package struct Removal: Sendable {
        package var at: WallTime
        package var seats: [SeatIndex]
        package var movedTo: OrderID?
    }

    /// A refund for the order's seats, whichever order's payment has the money.
    package struct Refund: Sendable {
        package var id: RefundID
        /// When the refund became due for this order. If a payment of another event has the money,
        /// that payment's refund is created later.
        package var at: WallTime
        package var amount: Int64
        package var reason: String
        package var open: OpenRefund?
        package var creditor: Creditor?
        /// Whether it is owed again, because a dispute that had covered it was won.
        package var isRenewal: Bool
        package var movements: [Movement]
    }

    package var removals: [Removal] = []
    package var refunds: [Refund] = []
    /// The payouts of the order's own payments, whichever order's seats they were for, unless they
    /// have failed. After a restore, a shop needs them to tell which ones the cluster has lost.
    package var payouts: [Movement] = []
    /// The API key that has sold all of the order's seats, in the form of `Owner.text`.
    package var seller: String?
    /// Whether that key is the one that asks. The API sets this.
    package var isOwnSale = false
    /// The seats whose tickets have let somebody in.
    package var admitted: [SeatIndex] = []
}

extension Inventory {
    package func withHistory(_ order: OrderView) -> OrderView {
        var order = order
        order.history = read(order.id.shard) { shard in
            guard let index = shard.rawIndex(of: order.id) else { return nil }
            let terms = shard.orders[index].row.terms
            return OrderHistory(
                removals: terms?.removals ?? [],
                refunds: refunds(countedBy: order.id, settledToo: true).sorted().flatMap {
                    history(ofRefund: $0, in: shard.id, at: shard.refunds[$0].row.createdAt)
                },
                payouts: shard.orders[index].payments.flatMap { shard.movements(ofPayment: $0) }
                    .filter { $0.kind == .payout && !shard.isOfFailedPayout($0) },
                seller: shard.onlySeller(ofOrder: index),
                admitted: shard.usedSeats(ofOrder: index))
        }
        return order
    }

    private func history(ofRefund index: RefundIndex, in id: ShardID, at time: WallTime)
        -> [OrderHistory.Refund]
    {
        // If a payment of another event has the money, that payment's refunds are shown instead.
        if let others = refunds(making: index, in: id) {
            return others.flatMap { history(ofRefund: $1, in: $0, at: time) }
        }
        return read(id) { shard in
            let row = shard.refunds[index].row
            let movements = shard.movements(ofPayment: row.paymentIndex)
                .filter { $0.refund == row.number }
            guard row.netAmount > 0 || !movements.isEmpty else { return [] }
            return [
                OrderHistory.Refund(
                    id: row.id, at: time, amount: row.netAmount, reason: row.reason,
                    open: openRefund(index, in: id), creditor: creditor(ofRefund: index, in: id),
                    isRenewal: row.original != nil, movements: movements)
            ]
        } ?? []
    }
}

extension OrderTerms {
    fileprivate var removals: [OrderHistory.Removal] {
        var all: [OrderHistory.Removal] = []
        for moment in history {
            guard case .seatsCancelled(let seats) = moment.change else { continue }
            all.append(.init(at: moment.at, seats: seats))
        }
        for move in moves {
            guard let time = move.movedAt else { continue }
            all.append(.init(at: time, seats: move.seats, movedTo: move.successor?.id))
        }
        return all.sorted { $0.at < $1.at }
    }
}
