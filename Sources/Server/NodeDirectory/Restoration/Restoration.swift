import Inventory
import NodeCore
package import Primitives
import Raft
import Storage
import SystemIO
import Wire

/// Whether a cluster that begins with a backup sells at once. The words are those of the file
/// `restored`.
package enum SalesAfterRestoration: String, Sendable {
    /// Events that were on sale are paused until somebody resumes them.
    case paused
    case unchanged
}

/// An event that a restoration has paused.
package struct PausedEvent: Sendable {
    package var id: String
    package var name: String
}

/// What a node was made from.
package struct Restoration: Sendable {
    /// For people: of which cluster, up to where and when, and what that leaves open.
    package var summary: String
    package var pausedEvents: [PausedEvent] = []
    /// How far the old log's clock was ahead of this machine's, if it was set back.
    package var clockLead: Milliseconds?
}

extension DataDirectory {
    /// The identity until the rest is there: renaming it ends a restoration. While it has this name
    /// everything here is the remains of one.
    static let restorationDraftName = "\(DirectoryLayout.identityName).restoring"

    /// Makes a bootstrap member's directory that holds what a backup holds. The new cluster's log
    /// goes on where the backup ends; its members are those of the configuration. Every bootstrap
    /// member begins with the same backup: their handshakes compare it. Cut short at any moment, it
    /// leaves no node, and begins again when it is called again; a node that was restored from this
    /// file stays as it is.
    /// - Returns: nil if the node is there already.
    package func restore(
        from file: borrowing BackupFile, sales: SalesAfterRestoration
    ) throws(StartError) -> Restoration? {
        let manifest = file.manifest
        try checkPurpose(manifest.cluster, manifest.shardCount)
        let state = BootstrapState(index: manifest.position.index, digest: manifest.digest)
        if try isRestored(from: state, sales) { return nil }
        do throws(BackupError) { try file.check() } catch { throw .backup(error) }
        var disk = PosixDisk()
        let lock = try beginRestoration(&disk)
        let restoration: Restoration
        do throws(StartError) {
            try unpack(file, &disk)
            try note(source: state, sales, &disk)
            guard let made = try begin(with: manifest, sales, &disk)
            else { throw .backup(.damaged(file: file.path, part: "the state's digest")) }
            restoration = made
        } catch {
            // The first error says more than one of these.
            try? removeRemains(&disk)
            throw error
        }
        _ = consume lock
        return restoration
    }

    /// The same with what the directory of a stopped node comes to, which is only read: its files,
    /// and everything that its log can give. Equal directories make equal bootstrap members.
    package func restore(
        from node: borrowing StoppedNode, sales: SalesAfterRestoration
    ) throws(StartError) -> Restoration {
        let source: DirectoryIdentity
        do throws(StoppedNodeError) {
            try node.refuseMarks()
            source = try node.identity()
        } catch {
            throw .source(error)
        }
        try checkPurpose(source.node.cluster, source.shardCount)
        var disk = PosixDisk()
        let lock = try beginRestoration(&disk)
        var restoration: Restoration
        do throws(StartError) {
            let salvage = try copyState(from: node.layout, source, &disk)
            let manifest = SnapshotManifest(
                cluster: source.node.cluster, position: salvage.position, clock: salvage.clock,
                digest: salvage.digest, files: [])
            guard let made = try begin(with: manifest, sales, &disk) else { throw .distrusted }
            restoration = made
            restoration.summary += "\n\(salvage.reach)"
        } catch {
            try? removeRemains(&disk)
            throw error
        }
        _ = consume lock
        return restoration
    }

    private func checkPurpose(_ cluster: ClusterID, _ shardCount: Int) throws(StartError) {
        guard cluster != configuration.clusterID else {
            throw configuration.unusable(
                "cluster_id", configuration.clusterID.hex,
                "the backup is from this cluster; generate a new cluster_id so that no old node "
                    + "can take part. To bring back a node that has lost its data, use "
                    + "`holdfast init --join` instead")
        }
        guard shardCount == configuration.shardCount else {
            throw configuration.unusable(
                "shards", "\(configuration.shardCount)",
                "must be \(shardCount), as in the backup")
        }
    }

    private func beginRestoration(_ disk: inout PosixDisk) throws(StartError) -> DirectoryLock {
        // The directory that is to be read may be this one, and locked for that.
        if FileSystem.exists(identityFile) { throw isInTheWay }
        try makeFolders(&disk)
        let lock = try lock()
        try removeInitialisation(&disk)
        try removeRemains(&disk)
        try requireNoData(&disk)
        try removeTraces(&disk)
        try writeDraft([], &disk)
        return lock
    }

    private func writeDraft(_ text: [UInt8], _ disk: inout PosixDisk) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(Self.restorationDraftName, in: path, text)
        }
    }

    private func removeRemains(_ disk: inout PosixDisk) throws(StartError) {
        try removeRemains(of: Self.restorationDraftName, &disk)
    }

    // MARK: files

    private func unpack(
        _ file: borrowing BackupFile, _ disk: inout PosixDisk
    ) throws(StartError) {
        do throws(BackupError) {
            try file.forEachPiece { (shard, offset, bytes) throws(DiskError) in
                let path = "\(shardDirectory)/\(shard.name)"
                let target = try disk.open(path, mode: offset == 0 ? .create : .existing)
                defer { disk.close(target) }
                try disk.write(target, at: offset, bytes)
            }
        } catch {
            throw .backup(error)
        }
        // Before anything else syncs them: only the first one after a failed write tells of it.
        try syncFiles(&disk)
    }

    /// Copies a stopped node's files and brings the copies to the end of its log.
    private func copyState(
        from stopped: DirectoryLayout, _ source: DirectoryIdentity, _ disk: inout PosixDisk
    ) throws(StartError) -> Salvage {
        try failing(as: StartError.disk) { () throws(DiskError) in
            var old = PosixDisk(for: .reading)
            let names = try old.list(directory: stopped.shardDirectory)
            // SQLite makes the WAL's index again.
            for name in names where name.hasSuffix(".sqlite") || name.hasSuffix(".sqlite-wal") {
                try disk.copy(
                    "\(stopped.shardDirectory)/\(name)", on: &old,
                    to: "\(shardDirectory)/\(name)")
            }
        }
        let files = try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore(directory: shardDirectory, identity: source.store, mode: .existing)
        }
        let applied = files.shards.map(\.appliedIndex).min() ?? .zero
        let found = try Self.log(in: stopped.logDirectory, of: source.node, after: applied)
        return try failing(as: StartError.store) { () throws(StoreError) -> Salvage in
            guard var log = found else {
                var none: [Entry] = []
                return try files.salvage(
                    &none, upTo: LogPosition(term: Term(1), index: applied), of: source.node.node)
            }
            defer { log.close() }
            let end = log.last
            return try files.salvage(&log, upTo: end, of: source.node.node)
        }
    }

    /// A log as far as it can be read. Damaged files that nobody needs any more are left out.
    /// - Parameter index: up to here no entry is needed.
    /// - Returns: nil when none of it can be read.
    private static func log(
        in directory: String, of node: NodeIdentity, after index: LogIndex
    ) throws(StartError) -> LogReader<PosixDisk>? {
        let read = { (old: SegmentNumber?) throws(WALError) in
            try LogReader(
                disk: PosixDisk(for: .reading), directory: directory, identity: node,
                after: old)
        }
        var log: LogReader<PosixDisk>?
        var damage: WALError?
        do throws(WALError) {
            log = try read(nil)
            damage = log?.damage
        } catch {
            damage = error
        }
        if case .damaged(let segment, _, let reason)? = damage {
            let isMissing = reason == .previousSegmentMissing
            let last = isMissing ? SegmentNumber(segment.rawValue - 1) : segment
            guard let newer = try? read(last), newer.base.index <= index else { return log }
            return newer
        }
        if log == nil, let damage, damage != .missing {
            throw .log(directory: directory, damage)
        }
        return log
    }

    // MARK: where it came from

    private static func text(of source: BootstrapState, _ sales: SalesAfterRestoration) -> [UInt8] {
        Array("\(source.index) \(Hex.encode(source.digest)) \(sales.rawValue)\n".utf8)
    }

    /// Pauses have changed the state: so its own digest no longer tells.
    private func note(
        source: BootstrapState, _ sales: SalesAfterRestoration, _ disk: inout PosixDisk
    ) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.writeFile(
                DirectoryLayout.restoredName, in: path, Self.text(of: source, sales))
        }
    }

    /// Whether the node is there, made from this backup in this way.
    private func isRestored(
        from source: BootstrapState, _ sales: SalesAfterRestoration
    ) throws(StartError) -> Bool {
        guard let bytes = try? readFile(identityFile) else { return false }
        // A node of the old cluster is no fault of the configuration.
        if let former = DirectoryIdentity(bytes), former.node.cluster != configuration.clusterID {
            throw isInTheWay
        }
        let identity = try identity()
        let note = try? readFile("\(path)/\(DirectoryLayout.restoredName)")
        switch note {
        case Self.text(of: source, sales): return true
        case Self.text(of: source, sales == .paused ? .unchanged : .paused):
            throw unusable(
                "was restored from this backup \(sales == .paused ? "with" : "without") --open. If "
                    + "nothing was sold since, delete the folder and restore again")
        // Before there was such a note, nothing was paused.
        default: return identity.bootstrap.state == source
        }
    }

    private var isInTheWay: StartError {
        unusable(
            "already holds a node, and data is never overwritten. Move its contents to another "
                + "folder, which `holdfast restore` can also read")
    }

    // MARK: the new node

    /// Makes the shards this node's own, begins its log where they end, and gives it its identity.
    /// - Returns: nil if the state doesn't have the manifest's digest. Then there is no node.
    private func begin(
        with manifest: SnapshotManifest, _ sales: SalesAfterRestoration, _ disk: inout PosixDisk
    ) throws(StartError) -> Restoration? {
        var identity = newIdentity(.none)
        try failing(as: StartError.store) { () throws(StoreError) in
            try SeatStore.adopt(directory: shardDirectory, by: identity.store)
        }
        let (position, now) = (manifest.position, SystemClock.wallNow())
        var (digest, restoration) = (manifest.digest, Restoration(summary: manifest.summary))
        if manifest.clock - now > LogClock.leadMax { restoration.clockLead = manifest.clock - now }
        if sales == .paused { try checkLevelForPausing() }
        if sales == .paused || restoration.clockLead != nil {
            let amended = try amendFiles(identity, digest) { inventory in
                // First, because every member must pause at the same time.
                if sales == .paused {
                    restoration.pausedEvents = inventory.pauseSales().map {
                        PausedEvent(id: $0.id.text, name: $0.name)
                    }
                }
                // The margin is for a leader whose clock is behind this machine's.
                guard restoration.clockLead != nil else { return }
                inventory.setClockBack(to: now + (.zero - LogClock.leadMax))
            }
            guard let amended else { return nil }
            digest = amended
        }
        // The digest leaves out ended holds. Members that differ in them must refuse each other.
        let origin = restoration.clockLead == nil ? digest : ~digest
        identity.bootstrap = configuration.bootstrapMembers(
            with: BootstrapState(index: position.index, digest: origin))
        try writeDraft(identity.text, &disk)
        try failing(as: logError) { () throws(WALError) in
            try WriteAheadLog.replace(
                disk: &disk, directory: logDirectory, identity: identity.node,
                by: LogBeginning(
                    base: position, hardState: HardState(term: position.term, vote: nil),
                    segment: .first))
        }
        guard try digestAtStart(of: identity) == digest else { return nil }
        try finish(&disk)
        return restoration
    }

    private func checkLevelForPausing() throws(StartError) {
        let level = configuration.core.featureLevel
        guard level >= .eventChanges else {
            throw configuration.unusable(
                "feature_level_max", "\(level.rawValue)",
                "must be at least \(FeatureLevel.eventChanges.rawValue) to pause events. Raise it, "
                    + "or restore with --open")
        }
    }

    /// Changes the state without a log entry. Every member must come to the same digest.
    /// - Returns: the new digest. Nil if the state had another digest than `digest` before.
    private func amendFiles(
        _ identity: DirectoryIdentity, _ digest: UInt64, _ change: (inout Inventory) -> Void
    ) throws(StartError) -> UInt64? {
        try failing(as: StartError.store) { () throws(StoreError) -> UInt64? in
            let files = try SeatStore(
                directory: shardDirectory, identity: identity.store, mode: .existing)
            var inventory = try files.restoredInventory()
            guard inventory.digest == digest else { return nil }
            change(&inventory)
            for shard in inventory.shards {
                if let delta = inventory.takeDelta(of: shard, idle: .writePosition) {
                    try files[shard].amend(delta)
                }
            }
            // All is to be in the databases, as their WALs are not synced by hand.
            for shard in files.shards where try shard.checkpoint().outcome != .complete {
                throw .interrupted
            }
            return inventory.digest
        }
    }

    /// Reads everything as a start does, which recomputes the digest and the seal of each file.
    private func digestAtStart(of identity: DirectoryIdentity) throws(StartError) -> UInt64 {
        let node = try RecoveredNode(self, identity, on: PosixDisk())
        node.log.close()
        return node.inventory.digest
    }

    /// Nothing of the files may be in memory only when the identity gets its name.
    private func finish(_ disk: inout PosixDisk) throws(StartError) {
        try syncFiles(&disk)
        try failing(as: StartError.disk) { () throws(DiskError) in
            try disk.sync(directory: shardDirectory)
            try disk.rename("\(path)/\(Self.restorationDraftName)", to: identityFile)
            try disk.sync(directory: path)
        }
    }

    private func syncFiles(_ disk: inout PosixDisk) throws(StartError) {
        try failing(as: StartError.disk) { () throws(DiskError) in
            for name in try disk.list(directory: shardDirectory) where name.hasSuffix(".sqlite") {
                let file = try disk.open("\(shardDirectory)/\(name)", mode: .existing)
                defer { disk.close(file) }
                try disk.sync(file)
            }
        }
    }
}
