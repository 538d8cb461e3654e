package import Inventory
package import Primitives

/// A shard's file on a simulated node. Transactions write to it, and a start reads the result.
/// `RowTables` is a model of it, but a simulation may supply another kind of file.
package protocol ShardRows: Sendable {
    var shard: ShardID { get }
    /// The last entry whose rows it has.
    var appliedIndex: LogIndex { get }
    /// Changes that were inconsistent with the file when they were written.
    var faults: [String] { get }
    /// Writes the deltas in one transaction.
    mutating func storeDeltas(_ deltas: [ShardDelta])
    /// Reads the file as a start does. Throws any error that would keep the node from starting.
    func imageAtStart() throws -> ShardImage
    func answer(_ query: PastQuery) throws -> PastAnswer
}

extension RowTables: ShardRows {
    package var faults: [String] { disagreements.map { "\($0)" } }
    package mutating func storeDeltas(_ deltas: [ShardDelta]) {
        for delta in deltas { applyDelta(delta) }
    }
}

/// Creates a shard's empty file, given the number of event shards.
package struct ShardRowsMaker: Sendable {
    package var make: @Sendable (_ shard: ShardID, _ shardCount: Int) -> any ShardRows
    package init(_ make: @escaping @Sendable (_ shard: ShardID, _ shardCount: Int) -> any ShardRows)
    {
        self.make = make
    }

    /// Creates in-memory files.
    package static let model = ShardRowsMaker { shard, shardCount in
        let empty = Inventory(shardCount: shardCount)
        return RowTables(shard, emptyDigest: empty.position(of: shard).digest)
    }
}
