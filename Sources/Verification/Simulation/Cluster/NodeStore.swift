import Inventory
import Primitives

/// A node's shard files. Transactions are written in order. In a crash, each shard independently
/// loses any suffix of those since its last checkpoint.
struct NodeStore: Sendable {
    private struct Shard {
        /// The state at the last checkpoint.
        var durable: any ShardRows
        /// Written since then, one transaction each.
        var volatile: [ShardDelta] = []
    }

    private var shards: [Shard]
    /// Handed over, not yet written.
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
    /// - Returns: the shards in which this has shelved orders.
    @discardableResult
    mutating func writePending() -> [ShardID] {
        let shelving = queue.filter(\.changes.past.shelves).map(\.shard)
        for delta in queue {
            guard let slot = shards.firstIndex(where: { $0.durable.shard == delta.shard }) else {
                invariantFailure("a delta of unknown \(delta.shard)")
            }
            shards[slot].volatile.append(delta)
        }
        queue = []
        queuedRows = 0
        return shelving
    }

    /// Reads what has been written. That makes it durable, because only then is it in the file.
    mutating func answer(_ query: PastQuery) -> PastAnswer {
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

    /// Changes that were inconsistent with a file, as of each shard's checkpoint.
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
