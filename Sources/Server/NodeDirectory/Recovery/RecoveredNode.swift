package import Inventory
import NodeCore
package import Primitives
package import Raft
package import Storage
package import SystemIO
import Wire

/// A node's state on disk after recovery. Every shard has all that is known to be committed.
package struct RecoveredNode<D: Disk> {
    package private(set) var identity: DirectoryIdentity
    package private(set) var inventory: Inventory
    package let restored: RestoredLog
    package private(set) var log: WriteAheadLog<D>
    /// For the thread that will own it.
    package let store: HandOver<SeatStore>
    /// The last damaged log segment that was removed because it was no longer needed.
    let removedSegment: SegmentNumber?

    init(
        _ directory: DataDirectory, _ identity: DirectoryIdentity, on disk: D, bytesMax: Int? = nil
    ) throws(StartError) {
        self.identity = identity
        var disk = disk
        // The spare's space may be all that is free.
        try? WriteAheadLog.removeSpare(in: directory.logDirectory, &disk)
        try failing(as: StartError.disk) { () throws(DiskError) in
            try Self.syncWALsAgain(in: directory.shardDirectory, &disk)
        }
        var shards: [ShardLoad]
        let files: SeatStore
        do {
            files = try SeatStore(
                directory: directory.shardDirectory, identity: identity.store, mode: .existing)
            shards = try files.loadShards(bytesMax: bytesMax ?? directory.configuration.memoryLimit)
        } catch {
            throw .store(error)
        }
        inventory = Inventory(shardCount: identity.shardCount)
        // The system shard comes first, because events refer to venues.
        while let shard = shards.popLast() {
            do {
                inventory.adopt(try shard.get())
            } catch {
                let name = identity.store.shards[shards.count].name
                throw .inventory(file: "\(directory.shardDirectory)/\(name).sqlite", error)
            }
        }
        let committed = inventory.largestAppliedIndex
        let open = { (old: DispensableFiles?) throws(WALError) in
            try WriteAheadLog.open(
                disk: &disk, directory: directory.logDirectory, identity: identity.node,
                options: directory.configuration.log,
                committed: committed, without: old)
        }
        do throws(WALError) {
            (log, restored) = try open(nil)
            removedSegment = nil
        } catch {
            guard let old = Self.dispensableFiles(of: error, files), let opened = try? open(old)
            else { throw .log(directory: directory.logDirectory, error) }
            (log, restored) = opened
            removedSegment = old.last
        }
        store = HandOver(files)
        try catchUp(directory)
        try checkLevel(directory.configuration)
        try checkMembers(directory)
    }

    /// Makes a waiting node found a cluster with these members.
    mutating func foundCluster(of members: BootstrapMembers) { identity.bootstrap = members }

    /// Whether the node has received nothing from any cluster.
    var isEmpty: Bool { restored.last == .zero && inventory.largestAppliedIndex == .zero }

    /// After a failed sync, the kernel returns bytes that it will never write. SQLite would copy
    /// them into the database, and a power failure could leave that half done. So they are
    /// rewritten and synced before SQLite opens the file.
    private static func syncWALsAgain(
        in directory: String, _ disk: inout D
    ) throws(DiskError) {
        for name in try disk.list(directory: directory) where name.hasSuffix(".sqlite-wal") {
            let file = try disk.open("\(directory)/\(name)", mode: .existing)
            defer { disk.close(file) }
            var offset = 0
            while true {
                let piece = try disk.read(file, at: offset, count: 1 << 20)
                guard !piece.isEmpty else { break }
                try disk.write(file, at: offset, piece)
                offset += piece.count
            }
            try disk.sync(file)
        }
    }

    /// The log's files up to the damaged one, if all their entries are durable in every shard's
    /// file. A running node would eventually have removed them. Nil if the damage can't be located.
    private static func dispensableFiles(
        of error: WALError, _ files: SeatStore
    ) -> DispensableFiles? {
        guard let segment = error.segment else { return nil }
        for shard in files.shards { _ = try? shard.checkpoint() }
        return DispensableFiles(last: segment, durable: files.durableIndex)
    }

    /// A node that is limited to a level below the cluster's would halt at the next entry.
    private func checkLevel(_ configuration: NodeConfiguration) throws(StartError) {
        let (reached, allowed) = (inventory.appliedLevel, configuration.core.featureLevel)
        guard reached > allowed else { return }
        throw .configuration(
            configuration.error(
                "feature_level_max", "\(allowed.rawValue)",
                "the cluster is already at level \(reached.rawValue) and can't go back"))
    }

    /// Once the cluster is bootstrapped, the log defines the members.
    private func checkMembers(_ directory: DataDirectory) throws(StartError) {
        let newer = "the list of members was written by a newer version"
        if inventory.members != nil, inventory.membership == nil {
            throw .unreadableEntry(inventory.largestAppliedIndex, reason: newer)
        }
        let memberships = restored.tail.filter {
            $0.kind == .configuration && $0.index > restored.committed
        }
        for entry in memberships where ClusterMembership(decoding: entry.data) == nil {
            throw .unreadableEntry(entry.index, reason: newer)
        }
        let isBootstrapped =
            inventory.members != nil && inventory.largestAppliedIndex > identity.bootstrapIndex
        if !isBootstrapped, memberships.isEmpty { try directory.checkBootstrap(identity) }
    }

    /// Entries up to the highest shard's index are known to be committed, so the other shards apply
    /// them from the log at once. Later entries wait for a leader to confirm them.
    private mutating func catchUp(_ directory: DataDirectory) throws(StartError) {
        do {
            let files = Shelves(directory: directory.shardDirectory)
            try inventory.catchUp(to: inventory.largestAppliedIndex, from: &log, files: files)
        } catch {
            switch error {
            case .log(let error): throw .log(directory: directory.logDirectory, error)
            case .store(let error): throw .store(error)
            case .unreadableEntry(let index, let error):
                throw .unreadableEntry(index, reason: "\(error)")
            }
        }
    }
}
