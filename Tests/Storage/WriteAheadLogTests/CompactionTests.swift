import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

struct CompactionTests {
    typealias Fixture = LogFixture

    private func longLog() throws -> Fixture.Log {
        var log = try Fixture.newLog()
        try log.commit(
            Fixture.write(1, term: 5, vote: 3, Fixture.entries(1...80, term: 4, bytes: 100)))
        return log
    }

    /// The floor is the first entry that the shards have not made durable. Neither it nor any later
    /// entry may be compacted.
    @Test func noEntryAtOrAboveTheFloorIsCompacted() throws {
        for floor in UInt64(1)...80 {
            var log = try longLog()
            try log.compact(below: LogIndex(floor))
            #expect(log.base.index < LogIndex(floor))
            let entries = try log.allEntries()
            #expect(entries.last?.index == LogIndex(80))
            #expect(
                entries == Fixture.entries((log.base.index.rawValue + 1)...80, term: 4, bytes: 100))
        }
    }

    @Test func baseTermAndVoteSurviveTheSegmentsThatHeldThem() throws {
        var log = try longLog()
        try log.compact(below: LogIndex(70))
        #expect(log.base.index > LogIndex(40))
        let restored = try Fixture.open(log.disk, committed: LogIndex(75)).restored
        #expect(restored.terms.base == log.base)
        #expect(restored.terms.base.term == Term(4))
        #expect(restored.hardState == HardState(term: Term(5), vote: NodeID(3)))
        #expect(restored.terms.runs.map(\.term) == [Term(4)])
        #expect(restored.terms.runs.map(\.first) == [log.base.index.next])
        #expect(restored.last.index == LogIndex(80))
    }

    @Test func readsBelowTheBaseSayThatASnapshotIsNeeded() throws {
        var log = try longLog()
        try log.compact(below: LogIndex(50))
        #expect(throws: WALError.compacted(log.base)) {
            try log.read(from: log.base.index, bytesMax: 100)
        }
        #expect(try log.read(from: log.base.index.next, bytesMax: 0).count == 1)
    }

    @Test func optionalEntriesAreCompactedOnlyAboveTheSizeLimit() throws {
        var log = try longLog()
        let bytes = log.bytes
        try log.compact(targetIndex: .zero, safeIndex: LogIndex(70), bytesMax: bytes)
        #expect(log.base == .zero)
        try log.compact(targetIndex: .zero, safeIndex: LogIndex(70), bytesMax: bytes - 1)
        #expect(log.base.index > .zero && log.bytes < bytes)
        let base = log.base.index
        #expect(base < LogIndex(40), "no more than there is room for")
        try log.compact(targetIndex: LogIndex(50), safeIndex: LogIndex(70), bytesMax: bytes)
        #expect(log.base.index > base && log.base.index <= LogIndex(50))
        try log.compact(targetIndex: LogIndex(50), safeIndex: LogIndex(70), bytesMax: 0)
        #expect(log.base.index > LogIndex(50) && log.base.index <= LogIndex(70))
        #expect(try log.allEntries().last?.index == LogIndex(80))
    }

    @Test func theCurrentSegmentIsNeverCompacted() throws {
        var log = try longLog()
        try log.compact(below: LogIndex(1_000))
        #expect(log.segments.count == 1)
        try log.commit(Fixture.write(2, [Fixture.entry(81, term: 5)]))
        #expect(
            try Fixture.open(log.disk, committed: LogIndex(80)).restored.last.index.rawValue == 81)
    }

    /// After a truncation that reaches back over a segment's start the base in its header is wrong.
    @Test func theLogNeverBeginsAtABaseThatWasTruncated() throws {
        for floor in UInt64(1)...40 {
            var log = try Fixture.newLog()
            try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...17, bytes: 100)))
            let base = log.segments[1].base.index.rawValue
            try log.commit(
                Fixture.write(
                    2, term: 2, truncateFrom: base - 2,
                    Fixture.entries((base - 2)...40, term: 2, bytes: 100)))
            try log.compact(below: LogIndex(floor))
            let expected = try log.allEntries()
            var (reopened, restored) = try Fixture.open(log.disk, committed: LogIndex(40))
            #expect(restored.terms.base == log.base)
            #expect(try reopened.allEntries() == expected)
        }
    }

    @Test func startupFinishesInterruptedCompactionOfTruncatedSegments() throws {
        for operation in 1...12 {
            for seed in UInt64(0)..<10 {
                var log = try Fixture.newLog()
                try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...17, bytes: 100)))
                let base = log.segments[1].base.index.rawValue
                try log.commit(
                    Fixture.write(
                        2, term: 2, truncateFrom: base - 2,
                        Fixture.entries((base - 2)...60, term: 2, bytes: 100)))
                let expected = try log.allEntries()
                log.losePower(after: operation)
                _ = try? log.compact(below: LogIndex(60))
                var disk = log.disk
                var random = PRNG(seed: seed)
                disk.crash(random: &random)
                var reopened = try Fixture.open(disk, committed: LogIndex(60)).log
                let entries = try reopened.allEntries()
                #expect(entries == expected.suffix(entries.count) && !entries.isEmpty)
                #expect(reopened.base.index.next == entries.first?.index)
            }
        }
    }

    @Test func oldRecordsInARecycledSegmentAreIgnored() throws {
        var log = try Fixture.newLog()
        while try log.prepareSpare() != .ready {}
        // The second segment is full size; it will be recycled.
        try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...40, bytes: 52)))
        while try log.prepareSpare() != .ready {}
        try log.commit(Fixture.write(2, Fixture.entries(41...60, bytes: 52)))
        try log.compact(below: LogIndex(60))
        guard case .ready = log.spare else {
            Issue.record("no segment was recycled")
            return
        }
        var next: UInt64 = 61
        let current = log.segments.count
        while log.segments.count == current {
            try log.commit(Fixture.write(next, [Fixture.entry(next, bytes: 52)]))
            next += 1
        }
        let newest = try #require(log.segments.last)
        let bytes = try #require(log.disk.contents(of: log.path(newest.number.fileName)))
        #expect(bytes.count == Fixture.options.segmentBytes)
        #expect(bytes[newest.end...].contains { $0 != 0 }, "old records stand behind the new ones")
        let restored = try Fixture.open(log.disk, committed: LogIndex(60)).restored
        #expect(restored.last.index == LogIndex(next - 1))
    }

    @Test func logWorksAfterItsSpareIsDropped() throws {
        var log = try Fixture.newLog()
        #expect(log.spareBytesMissing == Fixture.options.segmentBytes)
        while try log.prepareSpare() != .ready {}
        #expect(log.spareBytesMissing == 0)
        log.dropSpare()
        #expect(log.spareBytesMissing == Fixture.options.segmentBytes)
        #expect(try log.fileCount == 1)
        try log.commit(Fixture.write(1, Fixture.entries(1...40, bytes: 100)))
        #expect(log.segments.count > 2)
        while try log.prepareSpare() != .ready {}
        #expect(try Fixture.open(log.disk).restored.last.index == LogIndex(40))
    }

    @Test func aPreparedSpareSavesTheRolloverFromGrowingAFile() throws {
        var log = try Fixture.newLog()
        var steps = 0
        while try log.prepareSpare() != .ready { steps += 1 }
        #expect(steps == 4, "one to create, 2,048 bytes in steps of 600")
        try log.commit(Fixture.write(1, Fixture.entries(1...14, bytes: 100)))
        #expect(log.segments.count == 2)
        let path = Fixture.path(ofSegment: 2)
        #expect(log.disk.contents(of: path)?.count == Fixture.options.segmentBytes)
        #expect(try log.fileCount == 2, "the spare is used up")
    }

    @Test func withoutASpareAFileGrowsAheadOfItsRecords() throws {
        var log = try Fixture.newLog(options: Fixture.options(preallocatedBytes: 500))
        var sizes: [Int] = []
        for id in UInt64(1)...60 {
            try log.commit(Fixture.write(id, [Fixture.entry(id)]))
            let newest = try #require(log.segments.last)
            let size = try log.disk.size(newest.file)
            #expect(newest.end <= size && size <= Fixture.options.segmentBytes)
            if sizes.last != size { sizes.append(size) }
        }
        #expect(log.segments.count > 1)
        #expect(sizes.count < 12, "it grew \(sizes.count) times for 60 records")
        #expect(try Fixture.open(log.disk).restored.last.index == LogIndex(60))
    }

    @Test func preallocationOnAFullDiskIsHarmless() throws {
        var log = try Fixture.newLog(options: Fixture.options(preallocatedBytes: 1_500))
        log.disk.faults.capacityBytes = log.disk.usedBytes + 480
        for id in UInt64(1)...5 { try log.commit(Fixture.write(id, [Fixture.entry(id)])) }
        log.disk.faults.capacityBytes = nil
        #expect(try Fixture.open(log.disk).restored.last.index == LogIndex(5))
    }

    @Test func aSpareLeftByAnEarlierProcessIsNotUsed() throws {
        var log = try Fixture.newLog()
        while try log.prepareSpare() != .ready {}
        var reopened = try Fixture.open(log.disk).log
        #expect(try reopened.fileCount == 1)
        #expect(try reopened.prepareSpare() == .more)
    }
}
