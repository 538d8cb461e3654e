import Foundation
import Primitives
import Raft
import SystemIO
import TestSupport
import Testing

@testable import NodeDirectory

/// A backup file is accepted only exactly as it was written.
@Suite struct BackupFileTests {
    private static let contents: [[UInt8]] = {
        var random = PRNG(seed: 7)
        return [1_500_000, 512, 700].map { size in
            (0..<size).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        }
    }()

    private static let manifest = SnapshotManifest(
        cluster: ClusterID(0xC1), position: LogPosition(term: Term(3), index: LogIndex(99)),
        clock: WallTime(1_797_500_697_113), digest: 0xD1,
        files: zip([ShardID(0), ShardID(1), .system], contents).map { shard, bytes in
            SnapshotManifest.File(
                shard: shard, bytes: bytes.count, checksum: CRC32C.checksum(bytes))
        })

    /// The archive as a node sends it.
    private static let archive: [UInt8] = {
        var archive: [UInt8] = []
        var files = contents.makeIterator()
        for piece in BackupArchive(manifest).pieces {
            switch piece {
            case .bytes(let bytes): archive += bytes
            case .file: archive += files.next() ?? []
            }
        }
        return archive
    }()

    /// Opens the archive and reads all of it.
    private func check(_ bytes: [UInt8]) throws -> [UInt8] {
        let folder = try TemporaryDirectory()
        let file = URL(filePath: folder.file("backup.tar"))
        try Data(bytes).write(to: file)
        let backup = try BackupFile(file.path)
        try backup.check()
        #expect(backup.manifest == Self.manifest)
        var read: [UInt8] = []
        try backup.forEachPiece { file, offset, bytes throws(DiskError) in
            #expect(offset == 0 || file.name == "00.sqlite")
            read += bytes
        }
        return read
    }

    @Test func aBackupRoundTrips() throws {
        #expect(Self.archive.count == BackupArchive(Self.manifest).bytes)
        #expect(Self.archive.count % TarHeader.blockBytes == 0)
        #expect(try check(Self.archive) == Self.contents.flatMap(\.self))
    }

    @Test func aTruncatedBackupIsRefused() throws {
        let whole = Self.archive.count
        for length in [0, 1, 511, 512, 900, 1_024, 1_000_000, whole - 512, whole - 1] {
            #expect(throws: BackupError.self, "\(length)") {
                try check(Array(Self.archive.prefix(length)))
            }
        }
        #expect(throws: BackupError.self) { try check(Self.archive + [0]) }
    }

    /// The bit may be in a header, the manifest, a file, or a block's padding.
    @Test func aBackupWithAFlippedBitIsRefused() throws {
        var random = PRNG(seed: 3)
        let opening = BackupArchive(Self.manifest).preamble.count
        var offsets = Array(stride(from: 0, to: opening + 1_024, by: 37))
        for _ in 0..<20 { offsets.append(random.next(in: 0...Self.archive.count - 1)) }
        offsets += [Self.archive.count - 1, Self.archive.count - 1_025]
        for offset in offsets {
            var damaged = Self.archive
            damaged[offset] ^= 1 << UInt8(random.next(in: 0...7))
            #expect(throws: BackupError.self, "byte \(offset)") { try check(damaged) }
        }
    }

    @Test func aBackupOfALaterVersionIsCalledNewerButADamagedFormatIsNot() throws {
        let later = SnapshotManifest(
            cluster: Self.manifest.cluster, position: Self.manifest.position,
            clock: Self.manifest.clock, digest: 0, files: Self.manifest.files, fileFormat: 94)
        var start = BackupArchive(later).preamble
        let newer = #expect(throws: BackupError.self) { try check(start) }
        #expect(newer?.description.contains("a newer version") == true)
        start[TarHeader.blockBytes + #"{"format":9"#.count] = UInt8(ascii: "1")
        let damaged = #expect(throws: BackupError.self) { try check(start) }
        #expect(damaged?.description.contains("damaged") == true)
    }

    /// A valid archive of something else. Names and sizes are never taken from the archive.
    @Test func aBackupWithOtherNamesOrSizesIsRefused() throws {
        let (start, end) = (Self.archive.prefix(512), Self.archive.dropFirst(512))
        let text = Self.manifest.text.count
        for (name, bytes) in [
            ("/etc/passwd", text), ("../manifest", text), ("holdfast-backup/manifest", text + 1),
            ("holdfast-backup/manifest", 0), ("holdfast-backup/manifest", 1 << 32),
            ("holdfast-backup/manifest", 1 << 62),
        ] {
            let header = TarHeader(name: name, bytes: bytes, modifiedAt: Self.manifest.clock)
            #expect(header.block != Array(start))
            #expect(throws: BackupError.self, "\(name) \(bytes)") {
                try check(header.block + end)
            }
        }
        var greedy = Self.manifest
        for size in [Int.max, Int.max / 2, 1 << 60] {
            for index in greedy.files.indices { greedy.files[index].bytes = size }
            #expect(SnapshotManifest(greedy.text) == nil)
        }
    }

    @Test func aBackupHasStandardTarHeaders() {
        let small = TarHeader(name: "a/b", bytes: 8, modifiedAt: WallTime(1_000)).block
        #expect(small.count == 512)
        #expect(Array(small[124..<136]) == Array("00000000010\0".utf8))
        #expect(Array(small[257..<265]) == Array("ustar\u{0}00".utf8))
        #expect(TarHeader.bytes(in: small[...]) == 8)
        // Sizes beyond eight gigabytes are binary, aligned to the field's end.
        let large = TarHeader(name: "a/b", bytes: 1 << 40, modifiedAt: WallTime(1_000)).block
        #expect(Array(large[124..<136]) == [0x80, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0])
        for block in [small, large] {
            let sum = block.enumerated().reduce(0) { sum, byte in
                sum + ((148..<156).contains(byte.offset) ? 0x20 : Int(byte.element))
            }
            let stated = Int(String(decoding: block[148..<154], as: UTF8.self), radix: 8)
            #expect(stated == sum)
        }
    }
}
