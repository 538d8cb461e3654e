package import Primitives
import SystemIO

// Reads and verifies a backup file, and defines the errors of all backups.

/// An error in reading or restoring a backup.
package enum BackupError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The file doesn't begin like a backup of this version.
    case notABackup(file: String)
    /// The manifest is intact, but has a format that this version doesn't know.
    case newerFormat(file: String)
    case wrongLength(file: String, bytes: Int, expected: Int)
    /// This part of the archive doesn't match the manifest.
    case damaged(file: String, part: String)
    case disk(DiskError)
    /// Two files in a folder are from different logs. The choices are its newest snapshots.
    case mixed(file: String, other: String, choices: [String])
    /// The file can't be read from this entry on.
    case damagedLog(file: String, at: LogIndex)
    /// A log file has its final name, but lacks the marker that ends a complete file.
    case truncatedLog(file: String)
    /// The folder lacks these entries, but has later ones.
    case gap(folder: String, ClosedRange<LogIndex>)
    case noSnapshot(folder: String)
    /// The requested restore point is before the source's first moment.
    case beginsLater(LogMoment)
    /// The requested restore point is after the source's last moment.
    case endsEarlier(LogMoment)

    /// Whether an interrupted copy of a healthy backup can cause this error.
    var mayBeFromCopying: Bool {
        switch self {
        case .notABackup, .wrongLength, .damaged, .truncatedLog, .gap: true
        case .disk, .mixed, .damagedLog, .noSnapshot, .beginsLater, .endsEarlier, .newerFormat:
            false
        }
    }

    private static let advice =
        "Use another backup. In a backup folder, move the file away, so that an older one is used"

    package var description: String {
        switch self {
        case .notABackup(let file):
            "\(file) is not a backup, is damaged at its start, or was written by another version "
                + "of holdfast"
        case .newerFormat(let file):
            "a newer version of holdfast wrote \(file), so install that version"
        case .wrongLength(let file, let bytes, let expected):
            "\(file) is incomplete: it has \(bytes) of \(expected) bytes. \(Self.advice)"
        case .damaged(let file, let part):
            "\(file) is damaged: \(part) doesn't match its checksum. \(Self.advice)"
        case .disk(let error): "\(error)"
        case .mixed(let file, let other, let choices):
            "\(file) and \(other) are from different clusters, or from before and after a restore. "
                + "To choose one, add its options:" + choices.map { "\n  \($0)" }.joined()
        case .damagedLog(let file, let index):
            "\(file) is damaged at entry \(index.rawValue). Use another copy of it. If `holdfast "
                + "restore` needs this file, you can give up the later entries with "
                + "`--before \(index.rawValue)`"
        case .gap(let folder, let range):
            "\(folder) has a gap: entries \(range.lowerBound.rawValue) to "
                + "\(range.upperBound.rawValue) are missing. If it is a copy, copy it again"
        case .truncatedLog(let file): "\(file) is incomplete. If it is a copy, copy it again"
        case .noSnapshot(let folder): "\(folder) has no complete snapshot, so it can't be restored"
        case .beginsLater(let moment): "the earliest moment that this source has is \(moment)"
        case .endsEarlier(let moment): "the last moment that this source has is \(moment)"
        }
    }
}

/// Reads a backup file (see `BackupArchive`), and verifies it against the manifest at its start.
package struct BackupFile: ~Copyable {
    private let disk: PosixDisk
    private let file: FileHandle
    let path: String
    /// The size of the whole file.
    package let bytes: Int
    private let archive: BackupArchive
    private static let pieceBytes = 1 << 20

    package var manifest: SnapshotManifest { archive.manifest }

    /// Opens the file and reads the manifest. `check` reads the rest.
    package init(_ path: String) throws(BackupError) {
        var disk = PosixDisk(for: .reading)
        let file = try failing(as: BackupError.disk) { () throws(DiskError) in
            try disk.open(path, mode: .existing)
        }
        let archive: BackupArchive
        do throws(BackupError) {
            archive = try Self.archive(in: file, path, &disk)
        } catch {
            disk.close(file)
            throw error
        }
        self.disk = disk
        self.file = file
        self.path = path
        self.archive = archive
        bytes = archive.bytes
    }

    deinit {
        var disk = disk
        disk.close(file)
    }

    private static func archive(
        in file: FileHandle, _ path: String, _ disk: inout PosixDisk
    ) throws(BackupError) -> BackupArchive {
        let (start, bytes) = try failing(as: BackupError.disk) { () throws(DiskError) in
            (
                try disk.read(file, at: 0, count: BackupArchive.preambleBytesMax),
                try disk.size(file)
            )
        }
        guard let archive = BackupArchive(startingWith: start) else {
            let text = start.dropFirst(TarHeader.blockBytes).prefix { $0 != 0 }
            throw SnapshotManifest.isNewer(Array(text))
                ? .newerFormat(file: path) : .notABackup(file: path)
        }
        guard bytes == archive.bytes else {
            throw .wrongLength(file: path, bytes: bytes, expected: archive.bytes)
        }
        return archive
    }

    /// Verifies every byte against the manifest.
    package func check() throws(BackupError) { try forEachPiece { _, _, _ in } }

    /// Like `check`, but also passes each piece of a shard's file to `receive`, with its offset.
    func forEachPiece(
        _ receive: (SnapshotManifest.File, Int, [UInt8]) throws(DiskError) -> Void
    ) throws(BackupError) {
        var archiveOffset = 0
        var part = SnapshotManifest.fileName
        for piece in archive.pieces {
            switch piece {
            case .bytes(let expected):
                guard try read(at: archiveOffset, expected.count) == expected else {
                    throw .damaged(file: path, part: "the data around \(part)")
                }
                archiveOffset += expected.count
            case .file(let file):
                part = file.name
                try forEachPiece(of: file, at: archiveOffset, receive)
                archiveOffset += file.bytes
            }
        }
    }

    private func forEachPiece(
        of file: SnapshotManifest.File, at archiveOffset: Int,
        _ receive: (SnapshotManifest.File, Int, [UInt8]) throws(DiskError) -> Void
    ) throws(BackupError) {
        var checksum = CRC32C()
        for offset in stride(from: 0, to: file.bytes, by: Self.pieceBytes) {
            let bytes = try read(
                at: archiveOffset + offset, min(Self.pieceBytes, file.bytes - offset))
            checksum.update(bytes)
            try failing(as: BackupError.disk) { () throws(DiskError) in
                try receive(file, offset, bytes)
            }
        }
        guard checksum.value == file.checksum else { throw .damaged(file: path, part: file.name) }
    }

    private func read(at offset: Int, _ count: Int) throws(BackupError) -> [UInt8] {
        var disk = disk
        return try failing(as: BackupError.disk) { () throws(DiskError) in
            try disk.read(file, at: offset, count: count)
        }
    }
}
