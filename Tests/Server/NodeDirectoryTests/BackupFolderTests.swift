import Foundation
import Inventory
import Primitives
import Raft
import TestSupport
import Testing
import Wire

@testable import NodeDirectory

private let source = LogSource(cluster: ClusterID(0xC1), history: HistoryID(0xA1))

/// Entry `n` is made at second `n`.
private func entries(_ indexes: ClosedRange<UInt64>) -> [Entry] {
    indexes.map { index in
        let batch = CommandBatch(stamp: WallTime(Int64(index) * 1_000), level: .v1, commands: [])
        return Entry(index: LogIndex(index), term: Term(2), kind: .commands, data: batch.encoded())
    }
}

private func bytes(_ indexes: ClosedRange<UInt64>, from source: LogSource = source) -> [UInt8] {
    LogFile.head(of: source, first: LogIndex(indexes.lowerBound))
        + LogFile.records(of: entries(indexes), from: source)
}

@Suite struct LogFileTests {
    /// Later versions must read these bytes.
    @Test func formatOneIsUnchanged() {
        let head =
            "48464241434b555001c1000000000000000000000000000000a100000007000000000000003dd69bbf"
        let entry =
            "07000000000000000200000000000000010b000000b1924010010100581b000000000000d405c58b0a"
        #expect(Hex.encode(bytes(7...7)) == head + entry)
    }

    @Test func aCutAnywhereIsATornTail() throws {
        let whole = bytes(1...3)
        let recordBytes = (whole.count - LogFile.headBytes) / 3
        for count in LogFile.headBytes...whole.count {
            let (complete, rest) = (count - LogFile.headBytes)
                .quotientAndRemainder(dividingBy: recordBytes)
            let file = try #require(LogFile(Array(whole.prefix(count))))
            #expect(file.entries == Array(entries(1...3).prefix(complete)))
            #expect(file.ending == (rest == 0 ? .complete : .torn))
            let padded = try #require(LogFile(whole.prefix(count) + Array(repeating: 0, count: 99)))
            #expect(padded.entries == file.entries && padded.ending == .torn)
        }
    }

    @Test func aChangedByteBeforeTheLastEntryIsDamage() {
        let whole = bytes(1...3)
        for offset in 0..<bytes(1...2).count {
            var changed = whole
            changed[offset] ^= 0x10
            #expect(LogFile(changed)?.ending == (offset < LogFile.headBytes ? nil : .damaged))
        }
    }

    @Test func moreGarbageThanASectorIsDamage() {
        #expect(LogFile(bytes(1...1) + Array(repeating: 9, count: 512))?.ending == .torn)
        #expect(LogFile(bytes(1...1) + Array(repeating: 9, count: 513))?.ending == .damaged)
    }

    @Test func anotherHistorysEntriesAreNotRead() {
        let other = LogSource(cluster: source.cluster, history: HistoryID(0xA2))
        let mixed = bytes(1...1) + LogFile.records(of: entries(2...3), from: other)
        #expect(LogFile(mixed)?.entries == entries(1...1))
    }
}

@Suite final class BackupFolderTests {
    private let scratch: TemporaryDirectory
    private var url: URL { URL(filePath: scratch.path) }
    private var folder: BackupFolder { get throws { try BackupFolder(url.path) } }

    init() throws { scratch = try TemporaryDirectory() }

    private func addLog(
        _ indexes: ClosedRange<UInt64>, from source: LogSource = source,
        change: (inout [UInt8]) -> Void = { _ in }
    ) throws {
        var bytes = bytes(indexes, from: source)
        change(&bytes)
        let name = BackupFolder.name(ofLogFrom: LogIndex(indexes.lowerBound))
        try Data(bytes).write(to: url.appending(path: name))
    }

    private func addSnapshot(_ index: UInt64, from source: LogSource = source) throws {
        let manifest = SnapshotManifest(
            cluster: source.cluster, position: LogPosition(term: Term(2), index: LogIndex(index)),
            clock: WallTime(Int64(index) * 1_000), digest: index,
            files: [ShardID(0), .system].map {
                SnapshotManifest.File(
                    shard: $0, bytes: 1, checksum: CRC32C.checksum([7] as [UInt8]))
            })
        let archive = BackupArchive(manifest).pieces.flatMap { piece -> [UInt8] in
            if case .bytes(let bytes) = piece { bytes } else { [7] }
        }
        try Data(archive).write(
            to: url.appending(path: BackupFolder.name(of: manifest, from: source)))
    }

    /// The indexes of the snapshot and the last entry that a restore would use.
    private func reach(_ point: RestorePoint) throws -> [UInt64] {
        let snapshot = try folder.snapshot(for: point)
        var end = snapshot.moment
        try folder.walk(from: snapshot, to: point, end: &end)
        try point.require(end)
        return [snapshot.moment.index.rawValue, end.index.rawValue]
    }

    private func spans() throws -> [[UInt64]] {
        try folder.check().map { [$0.first.index.rawValue, $0.last.index.rawValue] }
    }

    @Test func aRestoreBeginsWithTheNewestSnapshotBeforeItsPoint() throws {
        try addSnapshot(3)
        try addSnapshot(8)
        try addLog(2...6) { $0.removeLast(3) }
        try addLog(6...12) { $0.removeLast(3) }
        #expect(try reach(.end) == [8, 11])
        #expect(try reach(.before(LogIndex(8))) == [3, 7])
        #expect(try reach(.before(LogIndex(9))) == [8, 8])
        #expect(try reach(.until(WallTime(6_999))) == [3, 6])
        #expect(try reach(.until(WallTime(99_000))) == [8, 11])
        #expect(try spans() == [[3, 11]])
        for point in [RestorePoint.before(LogIndex(3)), .until(.zero), .before(LogIndex(13))] {
            #expect(throws: BackupError.self) { try self.reach(point) }
        }
    }

    @Test func aGapStopsEveryRestoreThatWouldCrossIt() throws {
        try addSnapshot(3)
        try addLog(4...6)
        try addLog(10...12)
        let gap = BackupError.gap(folder: url.path, LogIndex(7)...LogIndex(9))
        #expect(throws: gap) { try self.reach(.end) }
        #expect(throws: gap) { try self.spans() }
        #expect(try reach(.before(LogIndex(7))) == [3, 6])
        try addSnapshot(11)
        #expect(try spans() == [[3, 6], [11, 12]])
        #expect(throws: gap) { try self.reach(.until(WallTime(8_000))) }
    }

    @Test func aSnapshotMayBeAheadOfTheLog() throws {
        try addSnapshot(3)
        try addLog(4...6)
        try addSnapshot(20)
        #expect(try reach(.end) == [20, 20])
        #expect(try spans() == [[3, 6], [20, 20]])
    }

    @Test func aClosedFileCountsOnlyIfItIsWhole() throws {
        try addSnapshot(3)
        let whole =
            LogFile.head(of: source, first: LogIndex(4), needsClosing: true)
            + LogFile.records(of: entries(4...5), from: source) + Array("HFCLOSED".utf8)
        for count in 0...whole.count {
            try addLog(4...5) { $0 = Array(whole.prefix(count)) }
            #expect(
                try folder.restorePlan(to: .end).end.index == LogIndex(count == whole.count ? 5 : 3)
            )
        }
    }

    @Test func aBrokenSnapshotStopsOnlyARestoreThatNeedsIt() throws {
        for index: UInt64 in [3, 8] { try addSnapshot(index) }
        try addLog(4...6)
        try Data([1]).write(to: URL(filePath: try folder.snapshots[1].path))
        #expect(throws: BackupError.self) { try self.reach(.end) }
        try addLog(7...9)
        #expect(try reach(.end) == [3, 9])
        #expect(throws: BackupError.self) { try self.spans() }
    }

    @Test func damageIsNotMistakenForTheEnd() throws {
        try addSnapshot(3)
        try addLog(4...9) { $0[bytes(4...6).count + 2] ^= 1 }
        let damage = BackupError.damagedLog(file: try folder.logs[0].path, at: LogIndex(7))
        #expect(throws: damage) { try self.reach(.end) }
        #expect(try reach(.before(LogIndex(7))) == [3, 6])
        try addLog(7...10)
        #expect(try reach(.end) == [3, 10])
    }

    @Test(arguments: [true, false])
    func aFileOfAnotherHistoryIsRefused(isSnapshot: Bool) throws {
        let other = LogSource(cluster: source.cluster, history: HistoryID(0xA2))
        try addSnapshot(3)
        try isSnapshot ? addSnapshot(5, from: other) : addLog(4...6, from: other)
        let error = #expect(throws: BackupError.self) { try BackupFolder(self.url.path) }
        #expect("\(try #require(error))".contains("different clusters"))
    }

    @Test func oldFilesGoOnlyIfNoLaterMomentNeedsThem() throws {
        for index: UInt64 in [3, 8, 12] { try addSnapshot(index) }
        for indexes: ClosedRange<UInt64> in [4...6, 7...9, 10...12] { try addLog(indexes) }
        let (snapshots, logs) = (try folder.snapshots.map(\.path), try folder.logs.map(\.path))
        #expect(try folder.files(before: WallTime(7_999), next: nil) == [])
        #expect(try folder.files(before: WallTime(8_000), next: nil) == [snapshots[0], logs[0]])
        let late = WallTime(99_000)
        #expect(try folder.files(before: late, next: nil) == Array(snapshots[..<2] + logs[..<2]))
        #expect(try folder.files(before: late, next: LogIndex(13)) == snapshots.dropLast() + logs)
    }
}
