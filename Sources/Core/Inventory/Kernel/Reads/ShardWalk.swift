/// Goes through the open numbers of all shards, taking one from each shard in turn, so that an
/// event with tens of thousands doesn't keep the others waiting. Numbers that are added meanwhile
/// are higher, so they are found, too.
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
            let place = shard
            shard = (shard + 1) % numbers.count
            guard let index = following(place, Index(number: numbers[place])) else { continue }
            numbers[place] = index.number
            return (place, index)
        }
        isOver = true
        return nil
    }

    /// Continues a finished walk, because there may be new numbers.
    package mutating func goOn() { isOver = false }
}
