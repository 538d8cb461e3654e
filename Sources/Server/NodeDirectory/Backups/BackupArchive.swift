package import Primitives
import SystemIO

/// The layout of a backup file: a tar archive that has the manifest first, and then the SQLite file
/// of each shard. The manifest lists these files with their sizes and checksums.
///
/// The manifest determines every byte of the archive except the files' contents. So a reader knows
/// what must be where, and never trusts the archive's own headers.
package struct BackupArchive: Sendable {
    /// A consecutive part of the archive.
    package enum Piece: Hashable {
        case bytes([UInt8])
        /// The whole file, as the manifest describes it.
        case file(SnapshotManifest.File)
    }

    /// Everything is unpacked into this folder.
    static let folder = "holdfast-backup"
    /// An archive ends with two blocks of zeros.
    private static let endBytes = 2 * TarHeader.blockBytes

    package let manifest: SnapshotManifest

    /// The bytes before the first shard's file: the manifest's tar header, the manifest, and
    /// padding.
    var preamble: [UInt8] { Self.preamble(manifest.text, modifiedAt: manifest.clock) }

    private static func preamble(_ text: [UInt8], modifiedAt: WallTime) -> [UInt8] {
        let header = TarHeader(
            name: "\(folder)/\(SnapshotManifest.fileName)", bytes: text.count,
            modifiedAt: modifiedAt)
        return header.block + text + zeros(TarHeader.padding(after: text.count))
    }

    /// The whole archive.
    package var pieces: [Piece] {
        var pieces = [Piece.bytes(preamble)]
        for file in manifest.files {
            let header = TarHeader(
                name: "\(Self.folder)/\(file.name)", bytes: file.bytes, modifiedAt: manifest.clock)
            let padding = Self.zeros(TarHeader.padding(after: file.bytes))
            pieces += [.bytes(header.block), .file(file), .bytes(padding)]
        }
        return pieces + [.bytes(Self.zeros(Self.endBytes))]
    }

    /// The size of the whole archive.
    package var bytes: Int {
        pieces.reduce(0) { sum, piece in
            switch piece {
            case .bytes(let bytes): sum + bytes.count
            case .file(let file): sum + file.bytes
            }
        }
    }

    private static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }

    init(_ manifest: SnapshotManifest) { self.manifest = manifest }

    /// An upper bound on the manifest's size, for any number of shards.
    static let preambleBytesMax = 16 * 1_024

    /// Reads the manifest from the beginning of an archive. Returns nil if these bytes aren't the
    /// `preamble` that belongs to that manifest.
    /// - Parameter start: the archive's first `preambleBytesMax` bytes, or all of a shorter
    ///   archive.
    init?(startingWith start: [UInt8]) {
        guard let bytes = TarHeader.bytes(in: start[...]), bytes > 0,
            let manifest = SnapshotManifest(
                Array(start.dropFirst(TarHeader.blockBytes).prefix(bytes)))
        else { return nil }
        self.manifest = manifest
        guard start.starts(with: preamble) else { return nil }
    }
}

/// A snapshot's files, held open so that they stay readable after the snapshot is removed.
package struct BackupSource: Sendable {
    /// The archive that is sent.
    package let archive: BackupArchive
    private var disk = PosixDisk()
    private var handles: [FileHandle] = []

    package init(_ manifest: SnapshotManifest, in folder: String) throws(DiskError) {
        archive = BackupArchive(manifest)
        do throws(DiskError) {
            for file in manifest.files {
                handles.append(try disk.open("\(folder)/\(file.name)", mode: .existing))
            }
        } catch {
            close()
            throw error
        }
    }

    /// Reads up to `count` bytes of one of the archive's files.
    package mutating func read(
        _ file: SnapshotManifest.File, at offset: Int, count: Int
    ) throws(DiskError) -> [UInt8] {
        guard let index = archive.manifest.files.firstIndex(of: file) else { return [] }
        return try disk.read(handles[index], at: offset, count: count)
    }

    /// Closes the files. Call this exactly once, however much was read.
    package mutating func close() {
        for handle in handles { disk.close(handle) }
        handles = []
    }
}
