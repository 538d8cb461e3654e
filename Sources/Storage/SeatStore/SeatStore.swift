import Dispatch
package import Inventory
package import Primitives
import Synchronization

/// The SQLite files in which a node stores its state, one for each shard: `system.sqlite`,
/// `00.sqlite`, `01.sqlite`, … Changes are written a few seconds after they were made in memory,
/// and the Raft log covers that gap. Only one thread may use the store at a time.
package final class SeatStore {
    /// The event shards in order, then the system shard.
    package let shards: [ShardStore]
    package let directory: String

    /// Opens all files. With `.create`, it also creates missing ones. The directory must exist.
    package init(
        directory: String, identity: StoreIdentity, mode: StoreMode
    ) throws(StoreError) {
        var shards: [ShardStore] = []
        for shard in identity.shards {
            shards.append(
                try ShardStore(
                    path: "\(directory)/\(shard.name).sqlite", shard: shard, identity: identity,
                    mode: mode))
        }
        self.shards = shards
        self.directory = directory
    }

    /// The shard's store; the shard must be one of this node's.
    package subscript(shard: ShardID) -> ShardStore {
        let index = position(of: shard)
        invariant(shards[index].shard == shard, "no shard \(shard.name) of \(shards.count)")
        return shards[index]
    }

    /// The shard's position in `shards`.
    package func position(of shard: ShardID) -> Int {
        shard.isSystem ? shards.count - 1 : Int(shard.rawValue)
    }

    /// The highest feature level of an entry in the files. Nil below level 9.
    package func storedLevel() throws(StoreError) -> FeatureLevel? {
        let system = self[.system]
        guard system.format >= AgreementTable.format else { return nil }
        return try AgreementTable.level(in: system.connection)
    }

    /// Every shard's rows, even the old orders that startup skips, in the order of `shards`.
    package func loadAll() throws(StoreError) -> [ShardImage] {
        try loadAll { shard throws(StoreError) in try shard.load() }
    }

    /// Builds every shard, in the order of `shards`. If memory may not suffice for all their rows
    /// at once, it reads them piece by piece, which takes longer.
    package func loadShards(bytesMax: Int) throws(StoreError) -> [ShardLoad] {
        let sizes = try shards.map { shard throws(StoreError) in
            try shard.connection.loadingBytes(of: shard.shard)
        }
        let fitsInMemory = sizes.reduce(0, +) <= bytesMax / 2
        if !fitsInMemory {
            return try shards.map { shard throws(StoreError) in try shard.loadInPieces() }
        }
        return try loadAll { shard throws(StoreError) in
            let image = try shard.loadForStartup()
            return Result { () throws(InventoryRestoreError) in try RestoredShard(image) }
        }
    }

    /// Gives every shard to `make`, and returns the results in the order of
    /// `shards`. Loads as many shards at a time as there are processors. The largest come first, so
    /// that none of them is left alone at the end.
    private func loadAll<Made: Sendable>(
        _ make: @Sendable (ShardStore) throws(StoreError) -> Made
    ) throws(StoreError) -> [Made] {
        let sizes = try shards.map { shard throws(StoreError) in
            try shard.connection.loadingBytes(of: shard.shard)
        }
        let largestFirst = shards.indices.sorted { sizes[$0] > sizes[$1] }
        let results = Mutex([Result<Made, StoreError>?](repeating: nil, count: shards.count))
        // Proof: each index occurs once, so no two threads use the same shard's file, and this one
        // waits for all of them.
        nonisolated(unsafe) let shards = shards
        DispatchQueue.concurrentPerform(iterations: largestFirst.count) { iteration in
            let index = largestFirst[iteration]
            let result = Result { () throws(StoreError) in try make(shards[index]) }
            results.withLock { $0[index] = result }
        }
        var all: [Made] = []
        for case let result? in results.withLock({ $0 }) { all.append(try result.get()) }
        return all
    }

    /// Writes deltas of any shards in the given order, in one transaction per shard. If it throws,
    /// some shards may have been written.
    /// - Parameter betweenRows: called every few rows.
    package func write(
        _ deltas: [ShardDelta], betweenRows: @escaping () -> Void = {}
    ) throws(StoreError) {
        var batches = [[ShardDelta]](repeating: [], count: shards.count)
        for delta in deltas { batches[position(of: delta.shard)].append(delta) }
        for (shard, batch) in zip(shards, batches) {
            try shard.write(batch, betweenRows: betweenRows)
        }
    }

    /// The last log entry whose changes all shards' files keep through a power failure. The log may
    /// be compacted up to here.
    package var durableIndex: LogIndex {
        shards.reduce(shards[0].durableIndex) { min($0, $1.durableIndex) }
    }
}

extension SeatStore {
    /// Writes this node's identity into copied files. Rows are the same on all nodes, but each file
    /// names its node. If this is interrupted, it may be called again.
    package static func adopt(
        directory: String, by identity: StoreIdentity
    ) throws(StoreError) {
        for shard in identity.shards {
            try ShardFile.adopt(
                path: "\(directory)/\(shard.name).sqlite", shard: shard, identity: identity)
        }
    }
}

/// The owner of a node's files. Every shard file repeats it, so that a file of another cluster,
/// node or incarnation is noticed.
package struct StoreIdentity: Hashable, Sendable {
    package var cluster: ClusterID
    package var group: GroupID
    package var node: NodeID
    /// The random id that `holdfast init` gave the node's data directory.
    package var incarnation: UInt64
    /// The number of shards, 1…64, without the system shard. It is fixed at `init`.
    package var shardCount: Int

    package init(
        cluster: ClusterID, group: GroupID, node: NodeID, incarnation: UInt64, shardCount: Int
    ) {
        invariant((1...64).contains(shardCount), "\(shardCount) shards: 1...64 are possible")
        self.cluster = cluster
        self.group = group
        self.node = node
        self.incarnation = incarnation
        self.shardCount = shardCount
    }

    /// Reads the identity from a shard's file, for files without their node's directory.
    package init(statedBy path: String) throws(StoreError) {
        let connection = try Connection(path: path, mode: .readOnly)
        try ShardFile.checkFormat(connection)
        self = try MetaTable.owner(in: connection)
    }

    /// The event shards in order, then the system shard.
    package var shards: [ShardID] { (0..<UInt8(shardCount)).map { ShardID($0) } + [.system] }
}

extension ShardID {
    /// `system`, or two digits: the name of the shard's file.
    package var name: String {
        if isSystem { return "system" }
        return rawValue < 10 ? "0\(rawValue)" : "\(rawValue)"
    }
}
