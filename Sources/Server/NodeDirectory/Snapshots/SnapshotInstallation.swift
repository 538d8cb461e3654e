import HTTPProtocol
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

/// Replaces a node's log and shards with a downloaded snapshot, during startup.
///
/// The *plan* is a small file that says how the new log begins: after which entry, and with which
/// term and vote. The plan is written first, and every later startup resumes it, so a crash at any
/// moment leaves either the old state or the new one.
struct SnapshotInstallation {
    private static let planName = DirectoryLayout.installationPlanName

    private let directory: DataDirectory
    private let identity: DirectoryIdentity
    private var disk = PosixDisk()
    private var folder: String { directory.incomingDirectory }

    /// Installs the downloaded snapshot, if there is a complete one.
    /// - Returns: its position. Nil if there was no snapshot, or this node no longer needs it.
    static func finish(
        _ directory: DataDirectory, _ identity: DirectoryIdentity
    ) throws(StartError) -> LogPosition? {
        var installation = SnapshotInstallation(directory: directory, identity: identity)
        return try installation.finish()
    }

    private init(directory: DataDirectory, identity: DirectoryIdentity) {
        self.directory = directory
        self.identity = identity
    }

    private mutating func finish() throws(StartError) -> LogPosition? {
        // The first start creates the folder.
        let names = (try? disk.list(directory: folder)) ?? []
        guard names.contains(SnapshotDownload<PosixDisk>.completionMarkerName) else { return nil }
        let plan = names.contains(Self.planName) ? try readPlan() : try makePlan()
        if let plan { try carryOut(plan) }
        try failing(as: StartError.disk) { () throws(DiskError) in
            // Removes the plan first, so that it can't install a later snapshot.
            try disk.empty(
                folder, first: [Self.planName, SnapshotDownload<PosixDisk>.completionMarkerName])
        }
        return plan?.base
    }

    // MARK: the plan

    /// Writes the plan. Returns nil if the log already has everything in the snapshot.
    ///
    /// In that case the snapshot may have been fetched to replace damaged files. This function then
    /// replaces the shards' files at once, and keeps the log. That needs no plan, because after a
    /// crash the log can bring any mix of old and new files to the same index.
    private mutating func makePlan() throws(StartError) -> LogBeginning? {
        let manifest = try readManifest()
        guard manifest.cluster == identity.node.cluster else { return nil }
        // The shards' highest index is known to be committed. Opening and closing their files also
        // empties their SQLite WALs.
        let committed = try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore(
                directory: directory.shardDirectory, identity: identity.store, mode: .existing
            ).shards.reduce(LogIndex.zero) { max($0, $1.appliedIndex) }
        }
        var logContinuesSnapshot = false
        let beginning = try failing(as: directory.logError) {
            () throws(WALError) -> LogBeginning? in
            let (log, _) = try WriteAheadLog.open(
                disk: &disk, directory: directory.logDirectory, identity: identity.node,
                options: directory.configuration.log, committed: committed)
            defer { log.close() }
            logContinuesSnapshot = log.continues(manifest.position)
            return log.beginning(after: manifest.position)
        }
        let replacesOnlyShards =
            logContinuesSnapshot
            && FileSystem.exists("\(folder)/\(DirectoryLayout.replaceShardsName)")
        // `beginning` is nil if the log needn't be replaced.
        guard beginning != nil || replacesOnlyShards else { return nil }
        try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore.adopt(directory: folder, by: identity.store)
        }
        guard let beginning else {
            // Only damaged shards are replaced. Mark the download as used, and move its files.
            // If the process dies halfway, the node finds the remaining damage again.
            try failing(as: StartError.disk) { () throws(DiskError) in
                for name in [
                    SnapshotDownload<PosixDisk>.completionMarkerName, SnapshotManifest.fileName,
                ] {
                    try disk.remove("\(folder)/\(name)")
                    try disk.sync(directory: folder)
                }
            }
            try moveFiles()
            return nil
        }
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(Self.planName, in: folder, Self.text(of: beginning))
        }
        return beginning
    }

    private mutating func readManifest() throws(StartError) -> SnapshotManifest {
        let path = "\(folder)/\(SnapshotManifest.fileName)"
        guard let manifest = SnapshotManifest(try read(path)) else {
            throw .damagedSnapshot(file: path)
        }
        return manifest
    }

    private mutating func readPlan() throws(StartError) -> LogBeginning {
        let path = "\(folder)/\(Self.planName)"
        let bytes = try read(path)
        guard let value = try? JSONValue(parsing: bytes),
            let baseTerm = value["term"]?.integer, let baseIndex = value["index"]?.integer,
            let term = value["current_term"]?.integer, let vote = value["vote"]?.integer,
            let segment = value["segment"]?.integer
        else { throw .damagedSnapshot(file: path) }
        let beginning = LogBeginning(
            base: LogPosition(
                term: Term(UInt64(clamping: baseTerm)), index: LogIndex(UInt64(clamping: baseIndex))
            ),
            hardState: HardState(
                term: Term(UInt64(clamping: term)), vote: NodeID(encoded: UInt16(clamping: vote))),
            segment: SegmentNumber(UInt64(clamping: segment)))
        guard Self.text(of: beginning) == bytes else { throw .damagedSnapshot(file: path) }
        return beginning
    }

    private mutating func read(_ path: String) throws(StartError) -> [UInt8] {
        try failing(as: StartError.disk) { () throws(DiskError) in try disk.readFile(path) }
    }

    private static func text(of beginning: LogBeginning) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            object.field("term", Int64(beginning.base.term.rawValue))
            object.field("index", Int64(beginning.base.index.rawValue))
            object.field("current_term", Int64(beginning.hardState.term.rawValue))
            object.field("vote", Int(beginning.hardState.vote?.rawValue ?? 0))
            object.field("segment", Int64(beginning.segment.rawValue))
        }
        return bytes + [UInt8(ascii: "\n")]
    }

    // MARK: carrying it out

    /// Replaces the log, and then the shards' files. Each step may have been done before a crash.
    private mutating func carryOut(_ plan: LogBeginning) throws(StartError) {
        try failing(as: directory.logError) { () throws(WALError) in
            try WriteAheadLog.replace(
                disk: &disk, directory: directory.logDirectory, identity: identity.node,
                by: plan)
        }
        try moveFiles()
    }

    private mutating func moveFiles() throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            let arrived = try disk.list(directory: folder)
            for shard in identity.store.shards {
                let name = "\(shard.name).sqlite"
                // A file that was already moved is no longer here.
                if arrived.contains(name) { try move(name) }
            }
        }
    }

    /// Removes the old WAL first, because SQLite would take it for the new file's.
    private mutating func move(_ name: String) throws(DiskError) {
        let shards = directory.shardDirectory
        let present = try disk.list(directory: shards)
        for old in ["\(name)-wal", "\(name)-shm"] where present.contains(old) {
            try disk.remove("\(shards)/\(old)")
        }
        try disk.sync(directory: shards)
        try disk.rename("\(folder)/\(name)", to: "\(shards)/\(name)")
        try disk.sync(directory: shards)
    }
}
