package import Primitives
package import Raft
import SeatStore
import SystemIO
import Wire
import WriteAheadLog

/// Restores a node from each kind of source: a backup file, a backup folder, or the directory of a
/// stopped node. Each function puts the shards' files in place, and `Restoration.swift` does the
/// rest.
///
/// For example, if a folder has a snapshot at entry 500 and the log up to 620, the snapshot is
/// unpacked and 501 to 620 are applied to it. The new cluster's log then begins with entry 621.
///
/// The new cluster's members are those in the configuration. All of them must use the same source,
/// which their handshakes check. An interrupted restore leaves no node, and the next call starts
/// over.
extension DataDirectory {
    /// Restores from a backup file.
    /// - Returns: nil if the node was already restored from this file. It is then left as it is.
    package func restore(
        from file: borrowing BackupFile, sales: SalesAfterRestoration, repairKey: Digest256? = nil
    ) throws(StartError) -> Restoration? {
        let manifest = file.manifest
        try checkCompatibility(manifest.cluster, manifest.shardCount)
        let state = BootstrapState(index: manifest.position.index, digest: manifest.digest)
        if try isRestored(from: state, sales, repairKey) { return nil }
        do throws(BackupError) { try file.check() } catch { throw .backup(error) }
        let damage = BackupError.damaged(file: file.path, part: "the state's digest")
        return try restore(sales, repairKey, to: nil, else: .backup(damage)) {
            (disk) throws(StartError) in
            try unpack(file, &disk)
            try record(source: state, sales, repairKey, &disk)
            return manifest
        }
    }

    /// Restores from a backup folder. Checks every byte that it needs before it writes anything.
    package func restore(
        from folder: BackupFolder, sales: SalesAfterRestoration, repairKey: Digest256? = nil,
        _ replay: LogReplay = LogReplay()
    ) throws(StartError) -> Restoration {
        let plan = try failing(as: StartError.backup) { () throws(BackupError) in
            try folder.restorePlan(to: replay.point)
        }
        let file = try Self.file(plan.snapshot.path)
        let goal = plan.end.position
        // If the folder's log breaks off, later entries existed. So sales are paused even if the
        // operator passed `--open`.
        let sales = plan.flaw == nil ? sales : .paused
        let first = file.manifest
        try checkCompatibility(first.cluster, first.shardCount)
        let damage = BackupError.damaged(file: file.path, part: "the state's digest")
        var restoration = try restore(
            sales, repairKey, to: replay.point, else: .backup(damage),
            leftOut: { try folder.forEachEntry(after: $0, $1) }
        ) {
            (disk) throws(StartError) in
            try unpack(file, &disk)
            // The files carry the old node's identity, and open only for their owner. Give them a
            // temporary one for the replay.
            let owner = newIdentity(.none).store
            var log = FolderLog(folder: folder)
            let replayed = try failing(as: StartError.store) { () throws(StoreError) in
                try SeatStore.adopt(directory: shardDirectory, by: owner)
                return try SeatStore(directory: shardDirectory, identity: owner, mode: .existing)
                    .replayUnconfirmed(&log, upTo: goal, of: owner.node, replay)
            }
            guard replayed.position == goal else {
                throw .unreadableEntry(
                    replayed.position.index.next,
                    reason: "a newer version wrote it, or its file was removed just now")
            }
            return replayed.manifest(of: first.cluster)
        }
        restoration.flaw = plan.flaw.map { "\($0)" }
        return restoration
    }

    /// Restores from a stopped node's files, and everything readable in its log. The directory is
    /// only read. Members that are restored from equal directories get the same state.
    package func restore(
        from node: borrowing StoppedNode, sales: SalesAfterRestoration, repairKey: Digest256? = nil,
        _ replay: LogReplay = LogReplay()
    ) throws(StartError) -> Restoration {
        let source: DirectoryIdentity
        do throws(StoppedNodeError) {
            try node.requireNoMarkers()
            source = try node.identity()
        } catch {
            throw .source(error)
        }
        try checkCompatibility(source.node.cluster, source.shardCount)
        let layout = node.layout
        var caveat = ""
        var flaw: String?
        // A damaged log had later entries, so sales are paused even with `--open`.
        var restoration = try restore(
            flaw == nil ? sales : .paused, repairKey, to: replay.point, else: .distrusted,
            leftOut: { try node.forEachEntry(after: $0, $1) }
        ) {
            (disk) throws(StartError) in
            let (replayed, damage) = try copyState(from: layout, source, replay, &disk)
            if !replay.hasStopped || replayed.reach.isDamaged { flaw = damage }
            let end = LogMoment(position: replayed.position, time: replayed.clock)
            do throws(BackupError) { try replay.point.require(end) } catch { throw .backup(error) }
            // Say how far the node's data reaches, unless an undamaged replay stopped at the
            // restore point.
            if !replay.hasStopped && flaw == nil || replayed.reach.isDamaged {
                caveat = "\n\(replayed.reach)"
            }
            return replayed.manifest(of: source.node.cluster)
        }
        restoration.summary += caveat
        restoration.flaw = flaw
        return restoration
    }

    private static func file(_ path: String) throws(StartError) -> BackupFile {
        do throws(BackupError) { return try BackupFile(path) } catch { throw .backup(error) }
    }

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
        // Sync before SQLite opens the files. Linux reports a failed write only to the first sync
        // after it, so this must be that sync.
        try syncFiles(&disk)
    }

    func copyShards(from source: String, to target: String, _ disk: inout PosixDisk)
        throws(StartError)
    {
        try failing(as: StartError.disk) { () throws(DiskError) in
            var old = PosixDisk(for: .reading)
            try disk.makeDirectory(target)
            // The `-shm` files aren't copied, because SQLite rebuilds them.
            for name in try old.list(directory: source)
            where name.hasSuffix(".sqlite") || name.hasSuffix(".sqlite-wal") {
                try disk.copy("\(source)/\(name)", on: &old, to: "\(target)/\(name)")
            }
        }
    }

    /// Copies a stopped node's files and brings the copies to the end of its log.
    /// - Returns: also why that log ends early, if it does.
    private func copyState(
        from stopped: DirectoryLayout, _ source: DirectoryIdentity, _ replay: LogReplay,
        _ disk: inout PosixDisk
    ) throws(StartError) -> (ReplayedState, damage: String?) {
        try copyShards(from: stopped.shardDirectory, to: shardDirectory, &disk)
        let files = try failing(as: StartError.store) { () throws(StoreError) in
            let files = try SeatStore(
                directory: shardDirectory, identity: source.store, mode: .existing)
            for shard in files.shards { try shard.checkColdOrders() }
            return files
        }
        let applied = files.shards.map(\.appliedIndex).min() ?? .zero
        let found = try stopped.log(of: source.node, after: applied)
        var damage = found == nil ? "the node's log can't be read" : found?.damage.map { "\($0)" }
        // A flipped bit in the last write looks like a write that a crash has cut short.
        if let bytes = found?.tornBytes, bytes > 0 {
            damage = "the last \(bytes) bytes of the node's log are damaged, or were cut short"
        }
        let state = try failing(as: StartError.store) { () throws(StoreError) -> ReplayedState in
            // Without a readable log, the result is what the shards' files have.
            guard var log = found else {
                var none: [Entry] = []
                return try files.replayUnconfirmed(
                    &none, upTo: LogPosition(term: Term(1), index: applied), of: source.node.node)
            }
            defer { log.close() }
            let end = log.last
            return try files.replayUnconfirmed(&log, upTo: end, of: source.node.node, replay)
        }
        return (state, damage ?? (state.reach.isDamaged ? "the node's log ends too early" : nil))
    }
}

extension DirectoryLayout {
    /// Opens the readable part of a log. Skips damaged files that are no longer needed.
    /// - Parameter index: entries up to this index aren't needed.
    /// - Returns: nil if none of it can be read.
    fileprivate func log(
        of node: NodeIdentity, after index: LogIndex
    ) throws(StartError) -> LogReader<PosixDisk>? {
        let read = { (old: SegmentNumber?) throws(WALError) in
            try LogReader(
                disk: PosixDisk(for: .reading), directory: logDirectory, identity: node,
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
        // Read again from after the damaged or missing file. Use that part if it has all entries
        // after `index`, and otherwise keep the part before the damage.
        if case .damaged(let segment, _, let reason)? = damage {
            let isMissing = reason == .previousSegmentMissing
            let last = isMissing ? SegmentNumber(segment.rawValue - 1) : segment
            guard let newer = try? read(last), newer.base.index <= index else { return log }
            return newer
        }
        if log == nil, let damage, damage != .missing {
            throw .log(directory: logDirectory, damage)
        }
        return log
    }
}

// These functions read the entries that a restore has left out, so that the command can list them.
// Both throw if they can't read to the end.

extension StoppedNode {
    package func forEachEntry(after index: LogIndex, _ body: (Entry) throws -> Void) throws {
        guard var log = try layout.log(of: try identity().node, after: index) else { return }
        defer { log.close() }
        // No node has applied the entry that traps, or any later one.
        let end = TrappedEntry(in: layout)?.index ?? LogIndex(.max)
        var next = index.next
        while case let entries = try log.read(from: next, bytesMax: 4 << 20),
            let last = entries.last
        {
            for entry in entries where entry.index < end { try body(entry) }
            next = last.index.next
        }
        if let damage = log.damage { throw damage }
    }
}

extension BackupFolder {
    package func forEachEntry(after index: LogIndex, _ body: (Entry) throws -> Void) throws {
        var next = index.next
        while case let entries = try entries(from: next), let last = entries.last {
            try entries.forEach(body)
            next = last.index.next
        }
    }
}
