import CommandSupport
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// Adds to a backup folder, and removes what is too old. It never changes a byte that it has
/// written, so a copy can be made at any time. After a restart it begins a new file.
///
/// A log that no snapshot leads to is useless. So until its snapshot has arrived, such a log's
/// files are drafts, which readers ignore and the next start removes.
struct FolderWriter: ~Copyable {
    let path: String
    /// Nil until the folder has had a page of the log.
    private(set) var source: LogSource?
    /// The entry that is needed next. Nil if the log may begin anywhere.
    private(set) var next: LogIndex?
    /// The first index of each draft. Nil if the log continues from a snapshot.
    private var drafts: [LogIndex]?
    private var file: (handle: FileHandle, bytes: Int)?
    /// The entry after the snapshot that was newest at the start. The log may end before it.
    private let afterSnapshot: LogIndex?
    /// The files that must be there, unless somebody else has removed them.
    private var known: Set<String> = []
    private var disk = PosixDisk()
    private let lock: DirectoryLock

    private static let draftSuffix = ".part"
    private static let snapshotDraftPrefix = String(repeating: "0", count: 20) + "."

    /// Creates the folder if necessary, and finds its end.
    init(_ path: String) throws {
        guard !FileSystem.exists(DirectoryLayout(path).identityFile) else {
            throw CommandFailure("\(path) is a node's directory; choose another folder")
        }
        var disk = PosixDisk()
        try disk.makeDirectory(path)
        let lock = try DirectoryLock(directory: path)
        for name in try BackupFolder.names(in: path)
        where name.hasSuffix(Self.draftSuffix) || name.hasSuffix(".new") {
            try disk.remove("\(path)/\(name)")
        }
        let folder = try BackupFolder(path)
        self.path = path
        self.lock = lock
        afterSnapshot = folder.snapshots.last?.moment.index.next
        // If the last file can't be read at all, it is written again.
        next =
            folder.logs.indices.last.map { (try? folder.log(at: $0).next) ?? folder.logs[$0].first }
            ?? afterSnapshot
        source = folder.source
    }

    /// The last entry that the folder can restore. Zero while it waits for a snapshot.
    var saved: LogIndex { drafts == nil ? next?.previous ?? .zero : .zero }
    var needsSnapshot: Bool { drafts != nil }

    /// The name for a snapshot while it is downloaded.
    func snapshotDraft(_ number: Int) -> String {
        "\(path)/\(Self.snapshotDraftPrefix)\(number)\(Self.draftSuffix)"
    }

    private func name(ofLogFrom first: LogIndex) -> String {
        BackupFolder.name(ofLogFrom: first) + (drafts == nil ? "" : Self.draftSuffix)
    }

    /// Makes the page's entries durable. The page must begin at `next`, if that is set.
    mutating func append(_ page: LogFile) throws(DiskError) {
        if next == nil { (source, drafts) = (page.source, []) }
        next = page.first
        guard !page.entries.isEmpty else { return }
        let (handle, offset) = if let file { file } else { try beginFile(for: page) }
        let records = LogFile.records(of: page.entries, from: page.source)
        try disk.write(handle, at: offset, records)
        try disk.sync(handle)
        (file, next) = ((handle, offset + records.count), page.next)
        if offset + records.count >= LogFile.fullBytes { closeFile() }
    }

    private mutating func beginFile(for page: LogFile) throws(DiskError) -> (FileHandle, Int) {
        let name = name(ofLogFrom: page.first)
        try disk.writeFile(name, in: path, LogFile.head(of: page.source, first: page.first))
        drafts?.append(page.first)
        if drafts == nil { known.insert("\(path)/\(name)") }
        return (try disk.open("\(path)/\(name)", mode: .existing), LogFile.headBytes)
    }

    private mutating func closeFile() {
        if let file = file.take() { disk.close(file.handle) }
    }

    /// Gives up on the entries that the nodes no longer have. The log goes on after the newest
    /// snapshot if that is ahead of it, and otherwise with a new one.
    mutating func skipAhead() throws(DiskError) {
        closeFile()
        for first in drafts ?? [] { try disk.remove("\(path)/\(name(ofLogFrom: first))") }
        drafts = drafts.map { _ in [] }
        if let afterSnapshot, let gone = next, gone < afterSnapshot {
            next = afterSnapshot
        } else {
            next = nil
        }
    }

    /// Gives the downloaded snapshot its name, and also the drafts if they continue it. Removes
    /// what is left of failed downloads.
    mutating func addSnapshot(_ draft: String, _ manifest: SnapshotManifest, from source: LogSource)
        throws(DiskError)
    {
        // A file that spans two snapshots would outlive the older one.
        closeFile()
        try disk.rename(
            draft, to: "\(path)/\(BackupFolder.name(of: manifest, from: source))")
        for name in try BackupFolder.names(in: path) where name.hasPrefix(Self.snapshotDraftPrefix)
        {
            try? disk.remove("\(path)/\(name)")
        }
        try disk.sync(directory: path)
        guard let firsts = drafts, let first = firsts.first ?? next,
            first <= manifest.position.index.next
        else { return }
        for first in firsts {
            let name = "\(path)/\(BackupFolder.name(ofLogFrom: first))"
            try disk.rename(name + Self.draftSuffix, to: name)
            try disk.sync(directory: path)
        }
        drafts = nil
    }

    /// Removes what no restore to `time` or later needs. If a file has gone missing, the log waits
    /// for a new snapshot.
    /// - Returns: the folder as it was before.
    mutating func removeFiles(before time: WallTime) throws -> BackupFolder {
        let folder = try BackupFolder(path)
        let present = Set(try BackupFolder.names(in: path).map { "\(path)/\($0)" })
        if drafts == nil, let missing = known.subtracting(present).min() {
            report("\(missing) has disappeared")
            closeFile()
            drafts = []
        }
        known = Set(folder.snapshots.map(\.path) + folder.logs.map(\.path))
        for old in folder.files(before: time, next: file == nil ? next : nil) {
            known.remove(old)
            try disk.remove(old)
            try disk.sync(directory: path)
        }
        return folder
    }
}
