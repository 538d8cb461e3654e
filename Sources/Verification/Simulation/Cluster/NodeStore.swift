package import Inventory
package import Primitives

/// Simulates a node's shard files. Each shard is a part of the state with a file of its own.
///
/// A transaction is first queued, then written, and durable only after a checkpoint. A killed
/// process loses the queue. In a power loss, each shard also loses any number of its newest
/// transactions since its last checkpoint.
struct NodeStore: Sendable {
    private struct Shard {
        /// The state at the last checkpoint.
        var durable: any ShardRows
        /// Written since then, one transaction each.
        var volatile: [ShardDelta] = []
    }

    private var shards: [Shard]
    /// The transactions that the core has handed over, but that aren't written yet. Each delta has
    /// one shard's changed rows.
    private(set) var queue: [ShardDelta] = []
    private(set) var queuedRows = 0

    init(shardCount: Int, _ files: ShardRowsMaker) {
        shards = Inventory(shardCount: shardCount).shards.map { shard in
            Shard(durable: files.make(shard, shardCount))
        }
    }

    mutating func take(_ delta: ShardDelta) {
        queue.append(delta)
        queuedRows += delta.changes.count
    }

    /// Writes everything that was handed over.
    /// - Returns: the shards in which this has written cold orders (those of archived events).
    @discardableResult
    mutating func writePending() -> [ShardID] {
        let withColdOrders = queue.filter(\.changes.coldOrders.addsColdOrders).map(\.shard)
        for delta in queue {
            guard let slot = shards.firstIndex(where: { $0.durable.shard == delta.shard }) else {
                invariantFailure("a delta of unknown \(delta.shard)")
            }
            shards[slot].volatile.append(delta)
        }
        queue = []
        queuedRows = 0
        return withColdOrders
    }

    /// Answers a query for cold orders. It checkpoints the shard first, because this model puts
    /// transactions into the file only then.
    mutating func answer(_ query: ColdOrderQuery) -> ColdOrderAnswer {
        let slot = Int(query.shard.rawValue)
        checkpoint(slot)
        do {
            return try shards[slot].durable.answer(query)
        } catch {
            invariantFailure("\(query): \(error)")
        }
    }

    /// Makes one shard's writes durable.
    mutating func checkpoint(_ slot: Int) {
        guard !shards[slot].volatile.isEmpty else { return }
        shards[slot].durable.storeDeltas(shards[slot].volatile)
        shards[slot].volatile = []
    }

    /// The index up to which every file is durable.
    var durableIndex: LogIndex {
        shards.reduce(shards[0].durable.appliedIndex) { min($0, $1.durable.appliedIndex) }
    }

    mutating func checkpointAll() {
        for slot in shards.indices { checkpoint(slot) }
    }

    /// Ends the process. Its writes survive in the page cache.
    mutating func kill() {
        queue = []
        queuedRows = 0
    }

    /// Simulates a power loss, in which a prefix of each shard's volatile transactions survives.
    mutating func crash(_ random: inout PRNG) {
        kill()
        for slot in shards.indices {
            let surviving = random.next(in: 0...shards[slot].volatile.count)
            shards[slot].volatile.removeLast(shards[slot].volatile.count - surviving)
            checkpoint(slot)
        }
    }

    /// Describes each change that didn't start from the row in its file. Changes are compared only
    /// at a checkpoint.
    var faults: [String] { shards.flatMap(\.durable.faults) }

    /// The files as a start would find them.
    var files: [any ShardRows] {
        shards.map { shard in
            guard !shard.volatile.isEmpty else { return shard.durable }
            var file = shard.durable
            file.storeDeltas(shard.volatile)
            return file
        }
    }

    /// The highest index in any file, unless power is lost.
    var largestIndex: LogIndex {
        shards.reduce(LogIndex.zero) {
            max($0, $1.volatile.last?.appliedIndex ?? $1.durable.appliedIndex)
        }
    }

    var shardCount: Int { shards.count }
}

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
    func answer(_ query: ColdOrderQuery) throws -> ColdOrderAnswer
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
