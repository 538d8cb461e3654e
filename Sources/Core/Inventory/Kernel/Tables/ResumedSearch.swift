import Primitives

// Cursors for jobs that are too long for one step, and continue in the next.

/// A search that continues where it stopped. A stadium has a million seats, so starting from the
/// first seat each time would take minutes.
package struct ResumedSearch: Sendable {
    /// No position before this one matches.
    private var position: Int

    /// - Parameter position: where the search begins. Use `.max` if nothing matches yet.
    package init(from position: Int = 0) { self.position = position }

    /// The first position that matches. Returns the same one again until it no longer matches.
    package mutating func next(upTo end: Int, where matches: (Int) -> Bool) -> Int? {
        while position < end {
            if matches(position) { return position }
            position += 1
        }
        return nil
    }

    /// Called when this position may match again.
    package mutating func goBack(to position: Int) { self.position = min(self.position, position) }
}

/// A search for the earliest of many times that may change at any moment. Each call looks at some
/// of them in turn, and at the earliest so far. So a time is found a few calls late if there are
/// many, but the result is never earlier than the truth. It depends on the earlier calls, so only
/// the leader may use it, to decide when to propose a command.
struct SoonestSearch: Sendable {
    private static let examinedMax = 128
    private var next = 0
    private var soonest = 0

    mutating func soonestTime(among count: Int, _ timeAt: (Int) -> WallTime?) -> WallTime? {
        var found = soonest < count ? timeAt(soonest) : nil
        for _ in 0..<min(count, Self.examinedMax) {
            next = (next + 1) % count
            guard let time = timeAt(next), time <= found ?? time else { continue }
            (found, soonest) = (time, next)
        }
        return found
    }
}

/// A cursor over a list that each shard has, such as its open payments. It takes one row from each
/// shard in turn, so that an event with tens of thousands doesn't keep the others waiting. Rows
/// that are added meanwhile have higher numbers, so they are found, too.
package struct ShardWalk: Sendable {
    /// The last number taken from each shard.
    private var numbers: [UInt64] = []
    private var shard = 0
    /// Whether no shard had any more numbers.
    package private(set) var isOver = false

    package init() {}

    /// - Parameter following: returns a shard's first index after another.
    mutating func next<Index: RowIndex>(
        of shardCount: Int, _ following: (Int, Index) -> Index?
    ) -> (shard: Int, index: Index)? where Index.Number == UInt64 {
        if numbers.isEmpty { numbers = Array(repeating: 0, count: shardCount) }
        for _ in numbers.indices {
            let shardNumber = shard
            shard = (shard + 1) % numbers.count
            guard let index = following(shardNumber, Index(number: numbers[shardNumber])) else {
                continue
            }
            numbers[shardNumber] = index.number
            return (shardNumber, index)
        }
        isOver = true
        return nil
    }

    /// Continues a finished walk, because there may be new numbers.
    package mutating func resume() { isOver = false }
}
