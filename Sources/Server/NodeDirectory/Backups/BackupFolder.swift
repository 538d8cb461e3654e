import Inventory
package import Primitives
package import Raft
import SystemIO
import WriteAheadLog

/// Reads the folder that `holdfast backup --follow` keeps: snapshots, and the Raft log after them.
/// Reading changes nothing and takes no lock, so the folder can be a copy, or in use.
///
/// | file | contents |
/// |---|---|
/// | `INDEX-TAG.tar` | a `BackupFile` up to that entry. The tag ties it to its history |
/// | `INDEX.log` | a `LogFile` from that entry on. It replaces the rest of the file before it |
/// | `INDEX.open.part` | the log's newest file, while it grows. Copies off site leave it out |
///
/// For example, take snapshots at the entries 100 and 500, and log files that begin at 101 and 420.
/// A restore that stops before entry 450 unpacks the snapshot at 100, and replays 101 to 419 from
/// the first log file and 420 to 449 from the second.
///
/// A file with a final name never changes, and counts only if it is complete, as in PostgreSQL's
/// WAL archive. So an interrupted copy restores at least what it did before. Other names are
/// ignored. A *history* is a cluster's life since it was founded or restored. All files must be
/// from one history, because the same index means something else in another.
package struct BackupFolder: Sendable {
    package struct Snapshot: Sendable {
        package let path: String
        package let manifest: SnapshotManifest
        package init(path: String, manifest: SnapshotManifest) {
            self.path = path
            self.manifest = manifest
        }

        package var moment: LogMoment {
            LogMoment(position: manifest.position, time: manifest.clock)
        }
    }

    package let path: String
    /// The cluster and history that the files belong to. Nil if the folder has no files yet.
    package private(set) var source: LogSource?
    /// Both lists are oldest first.
    package private(set) var snapshots: [Snapshot] = []
    package private(set) var logs: [(path: String, first: LogIndex)] = []

    /// Snapshots that can't be opened. They stop only a restore that can't do without them.
    private var unreadable: [(path: String, index: LogIndex, error: BackupError)] = []

    private static let indexDigits = 20

    package static func name(ofLogFrom first: LogIndex) -> String { "\(digits(first)).log" }

    package static let openSuffix = ".open.part"
    package static func name(ofOpenLogFrom first: LogIndex) -> String { digits(first) + openSuffix }

    /// Returns a snapshot's file name. A manifest doesn't say which history it is from, so the
    /// name's tag does. The tag is the history XOR the state's digest. So if another snapshot is
    /// renamed to this name, `source(of:named:)` yields a history that no other file has.
    package static func name(of manifest: SnapshotManifest, from source: LogSource) -> String {
        let tag = source.history.rawValue ^ UInt32(truncatingIfNeeded: manifest.digest)
        return "\(digits(manifest.position.index))-\(Hex.encode(tag)).tar"
    }

    /// Recovers the cluster and history from a snapshot's file name. Nil if the name has no tag.
    package static func source(of manifest: SnapshotManifest, named name: String) -> LogSource? {
        tag(in: name).map {
            let history = HistoryID($0 ^ UInt32(truncatingIfNeeded: manifest.digest))
            return LogSource(cluster: manifest.cluster, history: history)
        }
    }

    private static func tag(in name: String) -> UInt32? {
        name.hasSuffix(".tar")
            ? UInt32(name.dropFirst(indexDigits + 1).dropLast(4), radix: 16) : nil
    }

    private static func digits(_ index: LogIndex) -> String {
        let text = "\(index.rawValue)"
        return String(repeating: "0", count: indexDigits - text.count) + text
    }

    /// The sorted names that begin with an index, including those of unfinished files.
    package static func names(in path: String) throws(DiskError) -> [String] {
        var disk = PosixDisk(for: .reading)
        return try disk.list(directory: path).sorted().filter {
            $0.count > indexDigits && $0.utf8.prefix(indexDigits).allSatisfy { 0x30...0x39 ~= $0 }
        }
    }

    /// Whether the path is such a folder, and not a node's directory or a file.
    package static func exists(_ path: String) -> Bool {
        !FileSystem.exists(DirectoryLayout(path).identityFile)
            && (try? names(in: path))?.isEmpty == false
    }

    /// Reads the beginning of each file, and checks that they all belong to one log.
    /// - Parameter cluster: the id of the cluster whose files are wanted. After a restore, a copy
    ///   of the folder has the files of two clusters until it has caught up.
    package init(_ path: String, of cluster: String? = nil) throws(BackupError) {
        self.path = path
        let names = try failing(as: BackupError.disk) { () throws(DiskError) in
            try Self.names(in: path)
        }
        var firstFile = ""
        var foreignFile = String?.none
        for name in names {
            let file = "\(path)/\(name)"
            guard let found = try add(name, at: file) else { continue }
            // If another cluster's files are wanted, take back the file that `add` has just added.
            if let cluster, found.cluster.hex != cluster {
                if logs.last?.path == file { logs.removeLast() } else { snapshots.removeLast() }
                continue
            }
            if source == nil { (source, firstFile) = (found, file) }
            if found != source { foreignFile = foreignFile ?? file }
        }
        guard let foreignFile else { return }
        // The folder mixes several logs. Offer each cluster as a choice, with its newest snapshot.
        var named: Set<ClusterID> = []
        let choices = snapshots.reversed().filter { named.insert($0.manifest.cluster).inserted }
            .map { "--cluster \($0.manifest.cluster.hex)   # has a snapshot of \($0.moment)" }
        throw .mixed(file: foreignFile, other: firstFile, choices: choices.reversed())
    }

    /// Adds a file to `logs`, `snapshots` or `unreadable`.
    /// - Returns: the log that the file belongs to, or nil if the file is ignored or unreadable.
    private mutating func add(_ name: String, at file: String) throws(BackupError) -> LogSource? {
        let rest = name.dropFirst(Self.indexDigits)
        guard let number = UInt64(name.prefix(Self.indexDigits)), number < 1 << 62 else {
            return nil
        }
        if rest == ".log" || rest == Self.openSuffix, number > 0 {
            // Ignore the open file of a log file that is also there under its final name.
            guard logs.last?.first != LogIndex(number) else { return nil }
            let head = try read(log: (file, LogIndex(number)), count: LogFile.headBytes)
            // A copy of the folder may have only the first bytes of the newest file.
            guard head.count == LogFile.headBytes else { return nil }
            logs.append((file, LogIndex(number)))
            return LogFile(head)?.source
        }
        guard Self.tag(in: name) != nil else { return nil }
        let manifest: SnapshotManifest
        do throws(BackupError) {
            manifest = try BackupFile(file).manifest
        } catch {
            unreadable.append((file, LogIndex(number), error))
            return nil
        }
        snapshots.append(Snapshot(path: file, manifest: manifest))
        guard let found = Self.source(of: manifest, named: name),
            name == Self.name(of: manifest, from: found)
        else { throw .notABackup(file: file) }
        return found
    }

    /// Reads a whole file of the log. Anything beyond the size that a file can have is cut off.
    package func log(at fileIndex: Int) throws(BackupError) -> LogFile {
        let file = logs[fileIndex].path
        guard let log = LogFile(try read(log: logs[fileIndex], count: LogFile.bytesMax)),
            log.first == logs[fileIndex].first
        else { throw .damagedLog(file: file, at: logs[fileIndex].first) }
        if log.needsClosing, !file.hasSuffix(Self.openSuffix),
            log.ending == .complete || log.ending == .torn
        {
            throw .truncatedLog(file: file)
        }
        return log
    }

    /// Reads the first `count` bytes of a log file. The backup program may have closed or removed
    /// the file since it was listed, so this also tries the final name, and then returns no bytes.
    private func read(log: (path: String, first: LogIndex), count: Int) throws(BackupError)
        -> [UInt8]
    {
        for file in [log.path, "\(path)/\(Self.name(ofLogFrom: log.first))"] {
            do throws(BackupError) {
                return try Self.read(file, count: count)
            } catch {
                guard case .disk(let cause) = error, cause.errno == DiskError.noSuchFile else {
                    throw error
                }
            }
        }
        return []
    }

    private static func read(_ path: String, count: Int) throws(BackupError) -> [UInt8] {
        try failing(as: BackupError.disk) { () throws(DiskError) in
            var disk = PosixDisk(for: .reading)
            let file = try disk.open(path, mode: .existing)
            defer { disk.close(file) }
            return try disk.read(file, at: 0, count: min(count, try disk.size(file)))
        }
    }

    /// The entries from `index` to the end of their file. None if the folder ends before `index`.
    /// Throws if the folder goes on, but lacks that entry.
    package func entries(from index: LogIndex) throws(BackupError) -> [Entry] {
        // Find the last file that begins at or before `index`. Its entries count only up to where
        // the next file begins.
        let following = logs.indices.partitionIndex { logs[$0].first > index }
        let nextFileStart = logs[following...].first?.first
        if let fileIndex = logs[..<following].indices.last {
            let file = try log(at: fileIndex)
            let entries = file.entries.filter {
                $0.index >= index && $0.index < (nextFileStart ?? file.next)
            }
            if !entries.isEmpty { return entries }
            if file.ending == .damaged {
                throw .damagedLog(file: logs[fileIndex].path, at: file.next)
            }
        }
        // No file has the entry. That is a gap if a snapshot or a log file shows that the log went
        // on.
        let snapshotIndexes = snapshots.map(\.moment.index) + unreadable.map(\.index)
        let laterStarts =
            snapshotIndexes.filter { $0 >= index }.map(\.next) + [nextFileStart].compactMap(\.self)
        guard let nextAvailable = laterStarts.min() else { return [] }
        if let broken = unreadable.last, broken.index >= index { throw broken.error }
        throw .gap(folder: path, index...nextAvailable.previous)
    }

    /// Follows the log from a snapshot to `point`, which checks every entry on the way.
    /// - Parameter end: the last entry that was reached, even if an error is thrown.
    package func walk(
        from snapshot: Snapshot, to point: RestorePoint, end: inout LogMoment
    ) throws(BackupError) {
        end = snapshot.moment
        while point != .before(end.index.next),
            case let entries = try entries(from: end.index.next), !entries.isEmpty
        {
            for entry in entries {
                let moment = LogMoment(entry, after: end.time)
                guard point.includes(moment) else { return }
                end = moment
            }
        }
    }

    /// The newest snapshot from which `point` can be reached.
    package func snapshot(for point: RestorePoint) throws(BackupError) -> Snapshot {
        guard let oldest = snapshots.first else {
            throw unreadable.first?.error ?? .noSnapshot(folder: path)
        }
        guard let found = snapshots.last(where: { point.includes($0.moment) }) else {
            throw .beginsLater(oldest.moment)
        }
        return found
    }

    /// Chooses the snapshot and the last entry for a restore to `point`, and checks every byte that
    /// the restore needs. If an interrupted copy may have damaged the snapshot, an older one is
    /// used.
    /// - Returns: also a `flaw` if the log ends early, as it may in an interrupted copy.
    package func restorePlan(to point: RestorePoint) throws(BackupError) -> (
        snapshot: Snapshot, end: LogMoment, flaw: BackupError?
    ) {
        let snapshot = try snapshot(for: point)
        do throws(BackupError) {
            try BackupFile(snapshot.path).check()
        } catch {
            guard error.mayBeFromCopying, snapshot.path != snapshots[0].path else { throw error }
            var rest = self
            rest.snapshots.removeAll { $0.path == snapshot.path }
            rest.unreadable.append((snapshot.path, snapshot.moment.index, error))
            return try rest.restorePlan(to: point)
        }
        var end = snapshot.moment
        do throws(BackupError) {
            try walk(from: snapshot, to: point, end: &end)
        } catch {
            // The log breaks off. Restore what was reached only if the operator named no exact
            // entry, an interrupted copy explains the error, and there is no newer snapshot.
            if case .before = point { throw error }
            guard error.mayBeFromCopying, snapshot.path == snapshots.last?.path else { throw error }
            return (snapshot, end, error)
        }
        try point.require(end)
        return (snapshot, end, nil)
    }

    /// Checks every snapshot, and the log after it. There is more than one span if the backup
    /// program once fell too far behind.
    /// - Returns: the moments that can be restored, oldest first.
    package func check() throws(BackupError) -> [(first: LogMoment, last: LogMoment)] {
        if let broken = unreadable.first { throw broken.error }
        let newest = try snapshot(for: .end).moment
        var spans: [(first: LogMoment, last: LogMoment)] = []
        for snapshot in snapshots {
            try BackupFile(snapshot.path).check()
            if let last = spans.last?.last, snapshot.moment.index <= last.index { continue }
            var end = snapshot.moment
            do throws(BackupError) {
                try walk(from: snapshot, to: .end, end: &end)
            } catch {
                // A gap before the newest snapshot only ends this span.
                guard case .gap = error, end.index < newest.index else { throw error }
            }
            spans.append((snapshot.moment, end))
        }
        return spans
    }

    /// The files that no restore to `time` or later needs. Snapshots come before log files, so that
    /// an interrupted removal leaves no snapshot without its log. The newest snapshot and the log
    /// after it are never among them.
    /// - Parameter next: the index after the last file's entries, if that file won't grow any more.
    package func files(before time: WallTime, next: LogIndex?) -> [String] {
        guard !snapshots.isEmpty else { return [] }
        let kept = snapshots.lastIndex { $0.moment.time <= time } ?? 0
        let needed = snapshots[kept].moment.index.next
        // Each log file ends where the next one begins.
        let ends = logs.dropFirst().map(\.first) + [next ?? LogIndex(.max)]
        let oldSnapshots = snapshots[..<kept].map(\.path)
        let oldUnreadable = unreadable.filter { $0.index < needed }.map(\.path)
        let oldLogs = zip(logs, ends).filter { $0.1 <= needed }.map(\.0.path)
        return oldSnapshots + oldUnreadable + oldLogs
    }
}

/// Reads a folder's log in order, and each file only once.
struct FolderLog: EntrySource {
    let folder: BackupFolder
    var rest: ArraySlice<Entry> = []

    /// Returns no entries instead of an error. `restorePlan` has read these entries before, and the
    /// caller checks that the replay has reached the plan's end.
    mutating func read(from index: LogIndex, bytesMax: Int) throws(WALError) -> [Entry] {
        rest = rest.drop { $0.index < index }
        if rest.first?.index != index {
            rest = []
            rest = ((try? folder.entries(from: index)) ?? [])[...]
        }
        return Array(rest.prefix(1_024))
    }
}
