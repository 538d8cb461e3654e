import API
import CommandSupport
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Writes the folder of `holdfast backup --follow`: snapshots, and the Raft log in numbered files.
/// It also removes what is too old. The log grows in an open file, which gets its final name within
/// ten seconds, so that the copy off site can have it.
///
/// A log can only be restored on top of a snapshot. So until that snapshot has arrived, the log's
/// files are *drafts*, which readers ignore and the next startup removes.
struct FolderWriter: ~Copyable {
    private struct OpenFile {
        let handle: FileHandle
        let first: LogIndex
        let path: String
        var bytes = LogFile.headBytes
        let closesAt = SystemClock.monotonicNow() + .seconds(10)
    }

    let path: String
    /// Nil until the folder has had a page of the log.
    private(set) var source: LogSource?
    /// The entry that is needed next. Nil if the log may begin anywhere.
    private(set) var next: LogIndex?
    /// The folder's last entries, by which a node verifies that it has the same log. They go back
    /// to the last entry with commands, because entries without commands may be equal in two logs
    /// that have diverged. Nil until they are known.
    private(set) var tail: [Entry]?
    private(set) var newestSnapshot: BackupFolder.Snapshot?
    /// The closed drafts. Nil if the log continues from a snapshot.
    private var drafts: [OpenFile]?
    private var file: OpenFile?
    private var disk = PosixDisk()
    private let lock: DirectoryLock

    private static let draftSuffix = ".part"
    private static let snapshotDraftPrefix = String(repeating: "0", count: 20) + "."

    /// Creates the folder if necessary. Call `findEnd` next.
    init(_ path: String) throws {
        guard !FileSystem.exists(DirectoryLayout(path).identityFile) else {
            throw CommandError("\(path) is a node's directory; choose another folder")
        }
        var disk = PosixDisk()
        try disk.makeDirectory(path)
        let lock = try DirectoryLock(directory: path)
        self.path = path
        self.lock = lock
    }

    /// Closes the file that a crash has left open, removes drafts, and reads the position back.
    mutating func findEnd() throws {
        let found = try BackupFolder(path)
        for offset in found.logs.indices where found.logs[offset].path.hasSuffix(Self.draftSuffix) {
            guard let log = try? found.log(at: offset), !log.entries.isEmpty else { continue }
            try disk.writeFile(
                BackupFolder.name(ofLogFrom: log.first), in: path,
                LogFile.head(of: log.source, first: log.first, needsClosing: true)
                    + LogFile.records(of: log.entries, from: log.source) + LogFile.closing)
        }
        for name in try BackupFolder.names(in: path)
        where name.hasSuffix(Self.draftSuffix) || name.hasSuffix(".new") {
            try disk.remove("\(path)/\(name)")
        }
        let folder = try BackupFolder(path)
        source = source ?? folder.source
        newestSnapshot = folder.snapshots.last
        // If the last file can't be read at all, it is written again.
        next =
            folder.logs.indices.last.map { (try? folder.log(at: $0).next) ?? folder.logs[$0].first }
            ?? afterSnapshot
        // Rebuild the tail by reading backwards, up to the last entry with commands.
        tail = nil
        while tail?.first?.kind != .commands, tail?.count != LogQuery.tailEntriesMax,
            let index = tail?.first?.index ?? next,
            let entry = try? folder.entries(from: index.previous).first
        {
            tail = [entry] + (tail ?? [])
        }
    }

    /// The last entry that the folder can restore. Zero while it waits for a snapshot.
    var saved: LogIndex { needsSnapshot ? .zero : next?.previous ?? .zero }
    var needsSnapshot: Bool { drafts != nil }
    /// The first entry after the newest snapshot. The folder's log may end before it.
    private var afterSnapshot: LogIndex? { newestSnapshot?.moment.index.next }

    /// The name for a snapshot while it is downloaded.
    func snapshotDraft(_ number: Int) -> String {
        "\(path)/\(Self.snapshotDraftPrefix)\(number)\(Self.draftSuffix)"
    }

    // MARK: the log

    /// Accepts a node's copy of the entry before `next` as the tail, because no log file in the
    /// folder has that entry.
    /// - Parameter entry: nil if the node doesn't have it either.
    /// - Returns: false if the snapshot has ended with another entry.
    mutating func adopt(tail entry: Entry?) -> Bool {
        if let entry, let own = newestSnapshot?.moment, own.index == entry.index,
            own != LogMoment(entry, after: own.time)
        {
            return false
        }
        tail = [entry].compactMap(\.self)
        return true
    }

    /// Makes the page's entries durable. The page must begin at `next`, if that is set.
    mutating func append(_ page: LogFile) throws(DiskError) {
        // The log begins anew here, so its files are drafts until a snapshot has arrived.
        if next == nil {
            source = page.source
            drafts = []
        }
        next = page.first
        guard !page.entries.isEmpty else { return }
        var open = if let file = file.take() { file } else { try beginFile(for: page) }
        let records = LogFile.records(of: page.entries, from: page.source)
        try disk.write(open.handle, at: open.bytes, records)
        try disk.sync(open.handle)
        open.bytes += records.count
        let recent = ((tail ?? []) + page.entries).suffix(LogQuery.tailEntriesMax)
        let tailStart = recent.lastIndex { $0.kind == .commands } ?? recent.startIndex
        tail = Array(recent[tailStart...])
        (file, next) = (open, page.next)
    }

    private mutating func beginFile(for page: LogFile) throws(DiskError) -> OpenFile {
        let final = BackupFolder.name(ofLogFrom: page.first)
        let name =
            needsSnapshot ? final + Self.draftSuffix : BackupFolder.name(ofOpenLogFrom: page.first)
        // Remove an existing file with the final name. It has no readable entry, and would hide the
        // new file.
        if FileSystem.exists("\(path)/\(final)") { try disk.remove("\(path)/\(final)") }
        try disk.writeFile(
            name, in: path, LogFile.head(of: page.source, first: page.first, needsClosing: true))
        let handle = try disk.open("\(path)/\(name)", mode: .existing)
        return OpenFile(handle: handle, first: page.first, path: "\(path)/\(name)")
    }

    var isFileDue: Bool {
        guard let file else { return false }
        return file.bytes >= LogFile.fullBytes || SystemClock.monotonicNow() >= file.closesAt
    }

    mutating func closeFile() throws(DiskError) {
        guard let open = file.take() else { return }
        try disk.write(open.handle, at: open.bytes, LogFile.closing)
        try disk.sync(open.handle)
        disk.close(open.handle)
        if needsSnapshot { drafts?.append(open) } else { try publish(open) }
    }

    private mutating func publish(_ closed: OpenFile) throws(DiskError) {
        try disk.rename(closed.path, to: "\(path)/\(BackupFolder.name(ofLogFrom: closed.first))")
        try disk.sync(directory: path)
    }

    /// Gives up on the entries that the nodes no longer have. The log goes on after the newest
    /// snapshot if that is ahead of it, and otherwise with a new one.
    mutating func skipAhead() throws(DiskError) {
        try closeFile()
        for draft in drafts ?? [] { try disk.remove(draft.path) }
        if needsSnapshot { drafts = [] }
        tail = nil
        if let afterSnapshot, let gone = next, gone < afterSnapshot {
            next = afterSnapshot
        } else {
            next = nil
        }
    }

    // MARK: snapshots and new beginnings

    /// Gives the downloaded snapshot its name, and also the drafts if they continue it. Removes
    /// what is left of failed downloads.
    mutating func addSnapshot(_ draft: String, _ manifest: SnapshotManifest, from source: LogSource)
        throws(DiskError)
    {
        // A file that spans two snapshots would outlive the older one.
        try closeFile()
        let final = "\(path)/\(BackupFolder.name(of: manifest, from: source))"
        // Keep a sound file with the same name. If it were replaced, `holdfast offsite` would set
        // its copy aside before it has uploaded the new one.
        if (try? BackupFile(final).check()) == nil { try disk.rename(draft, to: final) }
        newestSnapshot = BackupFolder.Snapshot(path: final, manifest: manifest)
        for name in try BackupFolder.names(in: path) where name.hasPrefix(Self.snapshotDraftPrefix)
        {
            try? disk.remove("\(path)/\(name)")
        }
        try disk.sync(directory: path)
        guard let closed = drafts, let first = closed.first?.first ?? next,
            first <= manifest.position.index.next
        else { return }
        for draft in closed { try publish(draft) }
        drafts = nil
    }

    /// The open log file or the newest snapshot, if it has disappeared. This needs a check, because
    /// writes to an open file succeed even after its folder was emptied or replaced.
    var missingFile: String? {
        [file?.path, newestSnapshot?.path].compactMap(\.self).first { !FileSystem.exists($0) }
    }

    /// Starts over, because the folder can't be restored to its end. New log files are drafts until
    /// a new snapshot has arrived.
    mutating func beginAgain() throws {
        if let open = file.take() { disk.close(open.handle) }
        try findEnd()
        drafts = []
    }

    /// Removes what no restore to the horizon or later needs.
    /// - Parameter horizon: gets the times of the snapshots.
    mutating func removeFiles(before horizon: ([WallTime]) -> WallTime) throws {
        let folder = try BackupFolder(path)
        let time = horizon(folder.snapshots.map(\.moment.time))
        let old = folder.files(before: time, next: file == nil ? next : nil)
        guard !old.isEmpty else { return }
        report("removing \(old.count) files that only a restore to before \(time.text) needs")
        for name in old { try disk.remove(name) }
        try disk.sync(directory: path)
    }
}
