package import Primitives

/// Adds up `InventoryTotals` in short steps, because a node may have thousands of events and owe
/// 100,000 refunds, and the sale runs on the same thread.
///
/// The inventory changes between two steps, so the totals don't describe one moment. But each row
/// that is there during the whole census is counted exactly once. Lists are read from their newest
/// row to their oldest, so rows that a busy sale adds can't keep the census from ending.
package struct Census: Sendable {
    private enum List {
        case events, openPayments, dueRefunds
    }

    private var totals = InventoryTotals()
    private var shardNumber = 0
    private var list = List.events
    /// The list's rows before this position have yet to be counted.
    private var end = Int.max

    package init() {}

    /// Counts the next rows.
    /// - Parameter isBlocked: whether the provider refuses the refund, or lacks the money for it.
    /// - Returns: the totals once all rows are counted. The next call then begins a new census.
    package mutating func advance(
        in inventory: Inventory, at now: WallTime, rowsMax: Int, isBlocked: (RefundID) -> Bool
    ) -> InventoryTotals? {
        var rowsLeft = rowsMax
        while shardNumber < inventory.shardCount {
            guard rowsLeft > 0 else { return nil }
            inventory.read(inventory.shards[shardNumber]) { shard in
                countSlice(of: shard, &rowsLeft, at: now, isBlocked)
            }
        }
        defer { self = Census() }
        return totals
    }

    private mutating func countSlice(
        of shard: EventShard, _ rowsLeft: inout Int, at now: WallTime,
        _ isBlocked: (RefundID) -> Bool
    ) {
        switch list {
        case .events:
            for position in take(0..<shard.events.count, \.self, &rowsLeft, then: .openPayments) {
                totals.count(event: EventIndex(position: position), of: shard)
            }
        case .openPayments:
            for index in take(shard.openPayments.numbers, \.position, &rowsLeft, then: .dueRefunds)
            {
                totals.count(openPayment: index, of: shard)
            }
        case .dueRefunds:
            for index in take(shard.dueRefunds.numbers, \.position, &rowsLeft, then: .events) {
                totals.count(dueRefund: index, of: shard, at: now, isBlocked)
            }
            if list == .events { shardNumber += 1 }
        }
    }

    /// The newest rows that aren't counted yet. If they are the last, `next` becomes the list.
    private mutating func take<Rows: RandomAccessCollection>(
        _ rows: Rows, _ position: (Rows.Element) -> Int, _ rowsLeft: inout Int, then next: List
    ) -> Rows.SubSequence where Rows.Index == Int {
        let rest = rows[..<rows.partitionIndex { position($0) >= end }]
        let slice = rest.suffix(rowsLeft)
        rowsLeft -= slice.count
        (list, end) =
            slice.count == rest.count ? (next, .max) : (list, position(slice[slice.startIndex]))
        return slice
    }
}

extension Inventory {
    /// A whole census in one step, for a node that is starting.
    package func totals(at now: WallTime) -> InventoryTotals {
        var census = Census()
        return census.advance(in: self, at: now, rowsMax: .max) { _ in false } ?? InventoryTotals()
    }
}
