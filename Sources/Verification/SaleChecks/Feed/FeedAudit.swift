import Inventory
import Primitives

/// Checks the sale's rules for the feed.
struct FeedAudit {
    /// The last entry with a change that mentions each order, by order number.
    private var told: [UInt64: LogIndex] = [:]
    private var forgotten = LogIndex.zero

    /// Checks the changes of one entry.
    /// - Parameter orders: the orders before the entry.
    mutating func take(
        _ changes: RowChanges, _ orders: [UInt64: OrderRow], _ words: EntryFacts
    ) -> [Violation] {
        for row in changes.feed { told[row.orderNumber] = row.index }
        forgotten = changes.forgottenFeed ?? forgotten
        var violations = words.hasFeed ? check(changes, orders) : []
        for number in changes.forgottenOrders {
            guard let last = told.removeValue(forKey: number), words.retainsFeedReferences,
                last > forgotten
            else { continue }
            violations.append(
                Violation(.feedTells, "order \(number) was purged, and entry \(last) tells of it"))
        }
        return violations
    }

    /// The feed must report each confirmation and each cancellation of an order exactly once.
    private func check(_ changes: RowChanges, _ orders: [UInt64: OrderRow]) -> [Violation] {
        guard changes.forgottenOrders.isEmpty else { return [] }
        return changes.orders.compactMap { row in
            let kind: FeedKind
            switch row.status {
            case .confirmed: kind = .orderConfirmed
            case .cancelled: kind = .orderCancelled
            case .pending, .failed: return nil
            }
            let isNews = orders[row.number]?.status != row.status
            let count = changes.feed.count { $0.orderNumber == row.number && $0.kind == kind }
            guard count != (isNews ? 1 : 0) else { return nil }
            return Violation(
                .feedTells, "\(row) became what it is, and the feed says so \(count) times")
        }
    }
}
