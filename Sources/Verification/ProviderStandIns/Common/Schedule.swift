import Primitives

/// Scheduled items, earliest first. Items with the same time stay in insertion order.
struct Schedule<Item: Sendable>: Sendable {
    private struct Due: Comparable {
        var time: WallTime
        var number: UInt64

        static func < (a: Due, b: Due) -> Bool { (a.time, a.number) < (b.time, b.number) }
    }

    private var due = BinaryHeap<Due>()
    private var items: [UInt64: Item] = [:]
    private var count: UInt64 = 0

    mutating func add(_ item: Item, at time: WallTime) {
        count += 1
        items[count] = item
        due.insert(Due(time: time, number: count))
    }

    /// Removes and returns the next item that is due by `now`, with its scheduled time.
    mutating func next(by now: WallTime) -> (item: Item, time: WallTime)? {
        guard let first = due.min, first.time <= now,
            let item = items.removeValue(
                forKey: first.number)
        else { return nil }
        _ = due.removeMin()
        return (item, first.time)
    }
}
