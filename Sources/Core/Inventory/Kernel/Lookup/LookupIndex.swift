import Primitives

/// Suggests the orders in memory that may have one of the `lookupTexts`, or may have lost a seat.
/// It isn't part of the state.
///
/// A sale doesn't update the index, because that would cost it instructions. The index catches up
/// in short steps instead, while the node is idle or a lookup waits. Entries are never removed,
/// because a wrong suggestion does no harm. Once about half are outdated, the index begins anew.
struct LookupIndex: Sendable {
    /// The most orders that one step indexes, which takes about two milliseconds.
    static let stepMax = 512

    /// Sorted lists, of which a key's hash chooses one, so that an insertion moves little. An entry
    /// has 32 other bits of that hash, followed by the order's position.
    private var segments = [[UInt64]](repeating: [], count: 256)
    /// Orders from this position on are still to be indexed.
    fileprivate var next = 0
    /// Earlier orders that have changed since they were indexed.
    fileprivate var changed: [OrderIndex] = []
    /// How often an order was added.
    fileprivate var addedCount = 0

    private static func place(of key: ColdOrderKey) -> (segment: Int, lowest: UInt64) {
        let hash = mix64(UInt64(truncatingIfNeeded: key.bits))
        return (Int(hash >> 56), hash << 32)
    }

    /// By falling number.
    func orders(with key: ColdOrderKey) -> some Sequence<OrderIndex> {
        let (segment, lowest) = Self.place(of: key)
        let entries = segments[segment]
        let start = entries.partitionIndex { $0 >= lowest }
        let end = entries.partitionIndex { $0 > lowest | UInt64(UInt32.max) }
        return entries[start..<end].reversed().lazy.map { OrderIndex(position: Int($0 - lowest)) }
    }

    mutating func add(_ order: ColdOrder) {
        addedCount += 1
        let seats = order.formerSeats.map { ColdOrderKey(event: order.order.eventNumber, seat: $0) }
        for key in order.lookupTexts.map(ColdOrderKey.init(text:)) + seats {
            let (segment, lowest) = Self.place(of: key)
            let entry = lowest | UInt64(OrderIndex(number: order.order.number).position)
            let count = segments[segment].count
            let offset = segments[segment].partitionIndex { $0 >= entry }
            guard offset == count || segments[segment][offset] != entry else { continue }
            // An array would double its size by itself.
            if count == segments[segment].capacity {
                segments[segment].reserveCapacity(count + count / 4 + 2)
            }
            segments[segment].insert(entry, at: offset)
        }
    }

    /// Called when the order, its payments, its refunds or its annotations change.
    mutating func didChange(_ order: OrderIndex) {
        if order.position < next, changed.last != order { changed.append(order) }
    }
}

extension ColdOrder {
    /// The seats that the order has lost, or has taken from another order in an exchange.
    fileprivate var formerSeats: [SeatIndex] {
        (order.status == .cancelled ? order.seats : []) + order.cancelledSeats
            + order.moves.flatMap(\.seats) + (terms?.exchangedSeats ?? [])
    }
}

extension EventShard {
    /// At least the orders that have or had a seat of this live event, or have replaced it. Rising.
    func orders(concerning seat: SeatIndex, ofEvent event: EventIndex) -> [OrderIndex] {
        let all = events[event].orders
        let indexedCount = all.partitionIndex { $0.position >= lookupIndex.next }
        // Going through the event's orders is faster than sorting many of them.
        guard all.count - indexedCount + lookupIndex.changed.count < all.count / 8 + 8 else {
            return all
        }
        var found = Set(all[indexedCount...] + lookupIndex.changed)
        found.formUnion(lookupIndex.orders(with: ColdOrderKey(event: event.number, seat: seat)))
        if let hold = events[event].claim(of: seat), let order = holds.row(at: hold).orderIndex {
            found.insert(order)
        }
        let own = found.filter { orders.contains($0) && orders[$0].row.eventIndex == event }
        return own.union(own.compactMap { formerOrder(ofHold: orders[$0].row.holdNumber) }).sorted()
    }

    fileprivate var unindexedOrderCount: Int {
        orders.count - lookupIndex.next + lookupIndex.changed.count
    }

    /// - Returns: how many of `limit` orders are left for other shards.
    fileprivate mutating func indexOrders(atMost limit: Int) -> Int {
        var left = limit
        // Positions of evicted orders cost almost nothing, and there may be millions.
        var positionsLeft = limit * 64
        while left > 0, positionsLeft > 0, unindexedOrderCount > 0 {
            let index = lookupIndex.changed.popLast() ?? OrderIndex(position: lookupIndex.next)
            lookupIndex.next = max(lookupIndex.next, index.position + 1)
            positionsLeft -= 1
            guard orders.contains(index) else { continue }
            lookupIndex.add(coldOrder(index))
            left -= 1
        }
        return min(left, positionsLeft / 64)
    }

    fileprivate mutating func dropOutdatedLookupIndex() {
        guard lookupIndex.addedCount + lookupIndex.changed.count > 2 * orders.presentCount + 1_024
        else { return }
        lookupIndex = LookupIndex()
    }
}

extension Inventory {
    var unindexedOrderCount: Int {
        shards.reduce(0) { $0 + (read($1) { $0.unindexedOrderCount } ?? 0) }
    }

    /// Takes one step to bring the index of `orders(foundBy:in:)` up to date.
    package mutating func indexOrders() {
        var left = LookupIndex.stepMax
        for shard in eventShards.indices { left = eventShards[shard].indexOrders(atMost: left) }
    }

    /// Frees the parts of that index whose orders have mostly changed or left memory.
    package mutating func dropOutdatedLookupIndexes() {
        for shard in eventShards.indices { eventShards[shard].dropOutdatedLookupIndex() }
    }
}
