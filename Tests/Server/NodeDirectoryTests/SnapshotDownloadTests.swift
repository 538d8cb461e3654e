import Primitives
import Raft
import SimulatedDisks
import SystemIO
import Testing
import Wire

@testable import NodeDirectory

/// A snapshot arrives whole, whatever is lost between two pieces.
struct SnapshotDownloadTests {
    private typealias Download = SnapshotDownload<SimulatedDisk>

    /// The files of a node that serves snapshots.
    private struct Source {
        let manifest: SnapshotManifest
        let contents: [[UInt8]]

        init(index: UInt64, seed: UInt64) {
            var random = PRNG(seed: seed)
            let sizes = [SnapshotPiece.bytesMax * 2, 700, SnapshotPiece.bytesMax + 1]
            contents = sizes.map { size in
                (0..<size).map { _ in UInt8(truncatingIfNeeded: random.next()) }
            }
            let shards = [ShardID(0), ShardID(1), .system]
            manifest = SnapshotManifest(
                cluster: ClusterID(0xC1),
                position: LogPosition(term: Term(3), index: LogIndex(index)),
                clock: WallTime(1_764_000_000_000), digest: seed,
                files: zip(shards, contents).map { shard, bytes in
                    SnapshotManifest.File(
                        shard: shard, bytes: bytes.count, checksum: CRC32C.checksum(bytes))
                })
        }

        func piece(_ part: SnapshotPart) -> SnapshotPiece {
            guard case .file(let shard, let index, let offset) = part else {
                return SnapshotPiece(part: part, content: .bytes(manifest.text))
            }
            guard index == manifest.position.index,
                let fileIndex = manifest.files.firstIndex(where: { $0.shard == shard })
            else { return SnapshotPiece(part: part, content: .gone) }
            let rest = contents[fileIndex][offset...]
            return SnapshotPiece(
                part: part, content: .bytes(Array(rest.prefix(SnapshotPiece.bytesMax))))
        }
    }

    private func open(_ disk: SimulatedDisk) throws -> Download {
        try Download(
            disk: disk, folder: "incoming", cluster: ClusterID(0xC1), shardCount: 2)
    }

    private func expectWhole(_ download: Download, _ source: Source) throws {
        var disk = download.disk
        #expect(download.whole == source.manifest.position)
        #expect(download.nextPart == nil)
        #expect(try disk.list(directory: "incoming").contains("whole"))
        for (file, bytes) in zip(source.manifest.files, source.contents) {
            #expect(try disk.readFile("incoming/\(file.name)") == bytes)
        }
    }

    @Test func aSnapshotArrivesPieceByPiece() throws {
        let source = Source(index: 70, seed: 1)
        var download = try open(SimulatedDisk())
        var progress = Download.Progress.more
        var pieces = 0
        while let part = download.nextPart {
            progress = try download.store(source.piece(part))
            pieces += 1
        }
        #expect(progress == .arrived(source.manifest.position))
        #expect(pieces == 1 + 2 + 1 + 2)
        try expectWhole(download, source)
    }

    /// Other pieces are late, duplicated, or from a sender with another snapshot.
    @Test func aDownloadAcceptsOnlyTheRequestedPiece() throws {
        let source = Source(index: 70, seed: 1)
        var download = try open(SimulatedDisk())
        let early = SnapshotPart.file(ShardID(0), snapshot: LogIndex(70), offset: 0)
        #expect(try download.store(source.piece(early)) == .ignored)
        #expect(try download.store(SnapshotPiece(part: .manifest, content: .notReady)) == .later)
        var foreign = source.manifest
        foreign.cluster = ClusterID(0xC2)
        let other = SnapshotPiece(part: .manifest, content: .bytes(foreign.text))
        #expect(try download.store(other) == .ignored)
        #expect(try download.store(source.piece(.manifest)) == .more)
        let first = source.piece(try #require(download.nextPart))
        #expect(try download.store(first) == .more)
        #expect(try download.store(first) == .ignored)
        #expect(try download.store(source.piece(.manifest)) == .ignored)
    }

    @Test func aDownloadRestartsWithTheNextSnapshotIfTheFirstIsGone() throws {
        let (first, second) = (Source(index: 70, seed: 1), Source(index: 90, seed: 2))
        var download = try open(SimulatedDisk())
        for _ in 0..<3 { _ = try download.store(first.piece(try #require(download.nextPart))) }
        while let part = download.nextPart { _ = try download.store(second.piece(part)) }
        try expectWhole(download, second)
    }

    /// Idle nodes make snapshots of the same index, whose files still differ.
    @Test func aDownloadRestartsIfAnotherSourceHasOtherFiles() throws {
        let (first, second) = (Source(index: 70, seed: 1), Source(index: 70, seed: 2))
        var download = try open(SimulatedDisk())
        for _ in 0..<2 { _ = try download.store(first.piece(try #require(download.nextPart))) }
        for _ in 0..<20 {
            // Safe to skip: the download must be whole below.
            guard let part = download.nextPart else { break }
            _ = try download.store(second.piece(part))
        }
        try expectWhole(download, second)
    }

    @Test func aFileDamagedInTransitIsRequestedAgain() throws {
        let source = Source(index: 70, seed: 1)
        var download = try open(SimulatedDisk())
        var isDamaged = false
        while let part = download.nextPart {
            var piece = source.piece(part)
            if !isDamaged, case .file(ShardID(1), _, _) = part,
                case .bytes(var bytes) = piece.content
            {
                bytes[3] ^= 1
                piece.content = .bytes(bytes)
                isDamaged = true
            }
            _ = try download.store(piece)
        }
        try expectWhole(download, source)
    }

    @Test func aDownloadSurvivesAPowerCutAtAnyMoment() throws {
        let source = Source(index: 70, seed: 1)
        for operation in 1...40 {
            for seed in UInt64(0)..<3 {
                var disk = SimulatedDisk()
                disk.faults.losesPowerAt = operation
                if var download = try? open(disk) {
                    while let part = download.nextPart {
                        // Safe to skip: the power is cut, and the download resumes below.
                        guard (try? download.store(source.piece(part))) != nil else { break }
                    }
                    disk = download.disk
                }
                var random = PRNG(seed: seed)
                disk.crash(random: &random)
                var download = try open(disk)
                while let part = download.nextPart { _ = try download.store(source.piece(part)) }
                try expectWhole(download, source)
            }
        }
    }

    /// After a failed sync the kernel considers the file written, so a later sync proves nothing.
    @Test func dataThatFailedToSyncIsRequestedAgain() throws {
        let source = Source(index: 70, seed: 1)
        var download = try open(SimulatedDisk())
        for _ in 0..<2 { _ = try download.store(source.piece(try #require(download.nextPart))) }
        var disk = download.disk
        disk.faults.nextSyncFails = 5
        download = try open(disk)
        let last = source.piece(try #require(download.nextPart))
        var hasFailed = false
        do { _ = try download.store(last) } catch { hasFailed = true }
        #expect(hasFailed)
        while let part = download.nextPart { _ = try download.store(source.piece(part)) }
        disk = download.disk
        var random = PRNG(seed: 1)
        disk.crash(random: &random)
        try expectWhole(try open(disk), source)
    }

    @Test func aManifestHasOneEncoding() throws {
        let manifest = Source(index: 70, seed: 1).manifest
        #expect(SnapshotManifest(manifest.text) == manifest)
        #expect(SnapshotManifest(manifest.text + [0x20]) == nil)
        #expect(SnapshotManifest(Array(manifest.text.dropLast(9))) == nil)
    }
}
