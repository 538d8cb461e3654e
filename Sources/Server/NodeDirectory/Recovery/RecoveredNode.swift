package import Inventory
package import NodeCore
package import Primitives
package import Raft
package import SeatStore
package import SystemIO
import Wire
package import WriteAheadLog

/// Loads a node's state at startup: opens the shards' files and the Raft log, and brings all shards
/// to the same log index.
///
/// For example, if the files are at the indexes 90 and 100 and the log ends at 105, entry 100 must
/// have been committed, because only committed entries are applied. So the first shard applies 91
/// to 100 at once. Entries 101 to 105 are left to Raft.
package struct RecoveredNode<D: Disk> {
    package private(set) var identity: DirectoryIdentity
    package private(set) var inventory: Inventory
    package let restored: RestoredLog
    package private(set) var log: WriteAheadLog<D>
    /// The recent calls that the shards' files include, so that the node doesn't repeat them.
    package private(set) var calls: [CallID] = []
    /// The shards' open files, to be passed to the storage thread.
    package let store: HandOver<SeatStore>
    /// The last damaged log segment that was removed because it was no longer needed.
    let removedSegment: SegmentNumber?

    init(
        _ directory: DataDirectory, _ identity: DirectoryIdentity, on disk: D, bytesMax: Int? = nil
    ) throws(StartError) {
        self.identity = identity
        var disk = disk
        // The spare is a log file that was allocated in advance. On a full disk, its space may be
        // all that the startup can get.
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
        // The system shard is last in the list. Adopt it first, because events refer to its venues.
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
            // Try again without the damaged log files, if the shards no longer need them.
            guard let old = Self.dispensableFiles(of: error, files), let opened = try? open(old)
            else { throw .log(directory: directory.logDirectory, error) }
            (log, restored) = opened
            removedSegment = old.last
        }
        store = HandOver(files)
        try catchUp(directory)
        try directory.checkLevel(inventory.appliedLevel)
        try checkMembers(directory)
        calls = CallID.recent(through: committed) { index in
            index > log.base.index ? try? log.read(from: index, bytesMax: 0).first : nil
        }
    }

    /// Makes a waiting node found a cluster with these members.
    mutating func foundCluster(of members: BootstrapMembers) { identity.bootstrap = members }

    /// Whether the node has received nothing from any cluster.
    var isEmpty: Bool { restored.last == .zero && inventory.largestAppliedIndex == .zero }

    /// Rewrites and syncs SQLite's WAL files before SQLite opens them. After a failed sync, Linux
    /// keeps the pages in its cache but marks them as clean, so they can be read but never reach
    /// the disk. SQLite would copy them into the database, and after a power failure in the middle,
    /// the WAL couldn't finish that copy.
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

    /// Describes the log files that may be dropped to get past a damaged one: all up to the damaged
    /// file, provided that their entries are durable in every shard's file. A running node would
    /// eventually have removed them. Nil if the damage can't be located.
    private static func dispensableFiles(
        of error: WALError, _ files: SeatStore
    ) -> DispensableFiles? {
        guard let segment = error.segment else { return nil }
        for shard in files.shards { _ = try? shard.checkpoint() }
        return DispensableFiles(last: segment, durable: files.durableIndex)
    }

    /// Checks that this version can read every list of members in the files and the log. If the
    /// cluster hasn't recorded its members yet, checks the configuration's list instead.
    private func checkMembers(_ directory: DataDirectory) throws(StartError) {
        let newer = "the list of members was written by a newer version"
        // `members` is the stored list, and `membership` is nil if that can't be decoded.
        if inventory.members != nil, inventory.membership == nil {
            throw .unreadableEntry(inventory.largestAppliedIndex, reason: newer)
        }
        let memberships = restored.tail.filter {
            $0.kind == .configuration && $0.index > restored.committed
        }
        for entry in memberships where ClusterMembership(decoding: entry.data) == nil {
            throw .unreadableEntry(entry.index, reason: newer)
        }
        // After a restore, members up to `bootstrapIndex` are the old cluster's, and don't count.
        let isBootstrapped =
            inventory.members != nil && inventory.largestAppliedIndex > identity.bootstrapIndex
        if !isBootstrapped, memberships.isEmpty { try directory.checkBootstrap(identity) }
    }

    /// Entries up to the highest shard's index are known to be committed, so the other shards apply
    /// them from the log at once. Later entries wait for a leader to confirm them.
    private mutating func catchUp(_ directory: DataDirectory) throws(StartError) {
        do {
            let files = ColdOrderStore(directory: directory.shardDirectory)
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

/// The file `trapped`, which names the log entry that a node was applying when it trapped (crashed
/// on a failed check). The node writes the file as its last act, so a kill or a power failure
/// leaves none.
package struct TrappedEntry: Hashable, Sendable {
    package var index: LogIndex
    /// The command's index within the entry, from 0.
    package var command: Int

    package init(index: LogIndex, command: Int) {
        self.index = index
        self.command = command
    }

    /// Returns nil if the directory has no such file.
    package init?(in directory: DirectoryLayout) {
        let bytes = (try? readFile(Self.file(in: directory))) ?? []
        let fields = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        guard fields.count == 2, let index = UInt64(fields[0]), let command = UInt32(fields[1]),
            1...UInt64(Int64.max) ~= index
        else { return nil }
        self.init(index: LogIndex(index), command: Int(command))
    }

    package func write(to directory: DirectoryLayout) {
        var disk = PosixDisk()
        let text = Array("\(index.rawValue) \(command)\n".utf8)
        try? disk.writeFile(DirectoryLayout.trappedName, in: directory.path, text)
    }

    package static func remove(from directory: DirectoryLayout) {
        var disk = PosixDisk()
        try? disk.remove(file(in: directory))
    }

    private static func file(in directory: DirectoryLayout) -> String {
        "\(directory.path)/\(DirectoryLayout.trappedName)"
    }

    /// The runbook's page, as the package installs it.
    package static let runbook =
        "Sources/Documentation/Operations/Runbook/Restore.md#an-entry-that-stops-every-node"
}
