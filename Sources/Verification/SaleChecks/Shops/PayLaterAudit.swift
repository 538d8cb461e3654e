import Inventory
import Primitives

/// Checks a shard's pay-later orders, whose seats are kept until the guest pays a seller. These are
/// the only pending orders whose seats may change. Their amount must follow their seats, and the
/// feed (the list of changes that shops read) must report each change and each release.
struct PayLaterAudit {
    /// The payments of open pay-later orders, by the number of their order.
    private var open: [UInt64: PaymentRow] = [:]
    /// The holds of pay-later orders that a seller has changed in the current entry, or that were
    /// overdue in it. Their seats may change without a report on the payment.
    private(set) var unlocked: Set<UInt64> = []

    /// - Parameter orders: the orders before the entry.
    mutating func take(_ delta: ShardDelta, _ orders: [UInt64: OrderRow], _ facts: EntryFacts)
        -> [Violation]
    {
        let changes = delta.changes
        // Only a pay-later order's payment has `reservedUntil`.
        let payments = changes.payments.filter { $0.reservedUntil != nil }
        unlocked = []
        guard !open.isEmpty || !payments.isEmpty else { return [] }
        let before = open
        for row in payments where row.status.isOpen || open[row.orderNumber]?.id == row.id {
            open[row.orderNumber] = row.status.isOpen ? row : nil
        }
        for hold in changes.holds {
            guard let order = hold.orderNumber else { continue }
            let own = payments.filter { $0.orderNumber == order }
            let isChanged =
                facts.amendedBySellers.contains(hold.id) && (before[order] != nil || !own.isEmpty)
            if isChanged || own.contains(where: { $0.deadline <= delta.clock }) {
                unlocked.insert(hold.number)
            }
        }
        return changes.orders.flatMap { row in
            let own = payments.filter { $0.orderNumber == row.number }
            let feedRows = changes.feed.filter { $0.orderNumber == row.number }
            let hold = changes.holds.last { $0.number == row.holdNumber }
            return priceFlaws(of: row, hold) + feedFlaws(row, orders[row.number], own, feedRows)
        }
    }

    private func priceFlaws(of order: OrderRow, _ hold: HoldRow?) -> [Violation] {
        guard let payment = open[order.number], let hold,
            order.seats != hold.seats
                || order.amount != hold.amount || payment.amount != hold.amount
        else { return [] }
        return [Violation(.payLaterAmountFollows, "\(payment) of \(order) for \(hold)")]
    }

    private func feedFlaws(
        _ order: OrderRow, _ before: OrderRow?, _ payments: [PaymentRow], _ feedRows: [FeedRow]
    ) -> [Violation] {
        var flaws: [String] = []
        let hasChanged =
            before?.status != .pending || before?.seats != order.seats
            || before?.amount != order.amount
        let last = feedRows.last { $0.kind == .orderReserved }
        if open[order.number] != nil, hasChanged,
            last?.seats != order.seats || last?.amount != order.amount
        {
            flaws.append("is reserved, and the feed says \(last as Any)")
        }
        // Counts the payments that ended without money in this entry. A row with `refusedReports`
        // had ended earlier, and has changed only to record that a seller's late report was
        // refused. The feed may lack a release if a late payment has booked the seats in the same
        // entry.
        let ended = payments.count {
            ($0.status == .declined || $0.status == .cancelled) && $0.refusedReports.isEmpty
        }
        let releases = feedRows.count { $0.kind == .orderReleased }
        if releases > payments.count || releases < ended && order.confirmedAt == nil {
            flaws.append("has lost \(ended) reservations, and the feed tells of \(releases)")
        }
        return flaws.map { Violation(.feedTells, "\(order) \($0)") }
    }
}
