import Inventory
import Primitives

/// Checks the feed, which is the list of changes that shops read from `/changes`.
///
/// The feed must report each confirmation and each cancellation of an order exactly once. An order
/// must not be purged while the feed still has a change that mentions it.
struct FeedAudit {
    /// The last entry with a change that mentions each order, by order number.
    private var lastMention: [UInt64: LogIndex] = [:]
    /// The log index up to which the feed has been trimmed.
    private var trimmedThrough = LogIndex.zero

    /// Checks the changes of one entry, and returns the rules that they break.
    ///
    /// - Parameter orders: the orders before the entry.
    mutating func take(
        _ changes: RowChanges, _ orders: [UInt64: OrderRow]
    ) -> [Violation] {
        for row in changes.feed { lastMention[row.orderNumber] = row.index }
        trimmedThrough = changes.forgottenFeed ?? trimmedThrough
        var violations = check(changes, orders)
        for number in changes.forgottenOrders {
            guard let last = lastMention.removeValue(forKey: number), last > trimmedThrough
            else { continue }
            violations.append(
                Violation(.feedTells, "order \(number) was purged, and entry \(last) tells of it"))
        }
        return violations
    }

    /// Checks that the entry reports exactly the confirmations and cancellations that it made.
    private func check(_ changes: RowChanges, _ orders: [UInt64: OrderRow]) -> [Violation] {
        // Skips entries that purge orders.
        guard changes.forgottenOrders.isEmpty else { return [] }
        return changes.orders.compactMap { row in
            let kind: FeedKind
            switch row.status {
            case .confirmed: kind = .orderConfirmed
            case .cancelled: kind = .orderCancelled
            case .pending, .failed: return nil
            }
            let before = orders[row.number]
            // Facts can pay for an unpaid order that was cancelled, and cancel it again.
            let hasChanged = before?.status != row.status || before?.confirmedAt != row.confirmedAt
            let count = changes.feed.count { $0.orderNumber == row.number && $0.kind == kind }
            guard count != (hasChanged ? 1 : 0) else { return nil }
            return Violation(
                .feedTells, "\(row) became what it is, and the feed says so \(count) times")
        }
    }
}
