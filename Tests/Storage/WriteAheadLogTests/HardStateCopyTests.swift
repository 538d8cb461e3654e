import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// The term and vote survive any loss of the log's end.
struct HardStateCopyTests {
    typealias Fixture = LogFixture

    private static let segment = Fixture.path(ofSegment: 1)
    private static let copies = ["vote.1", "vote.2"].map { "\(Fixture.directory)/\($0)" }
    private static let vote = HardState(term: Term(3), vote: NodeID(2))

    /// Three entries of term 1, a vote in term 3, and a fourth entry.
    private func disk() throws -> (disk: SimulatedDisk, voteOffset: Int) {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...3)))
        let offset = log.bytes
        try log.commit(Fixture.write(2, term: 3, vote: 2))
        try log.commit(Fixture.write(3, [Fixture.entry(4, term: 3)]))
        return (log.disk, offset)
    }

    @Test func termAndVoteSurviveACutAtAnyByte() throws {
        let (whole, _) = try disk()
        let size = try #require(whole.contents(of: Self.segment)).count
        for offset in SegmentHeader.bytes..<size {
            var disk = whole
            disk.truncate(Self.segment, to: offset)
            let restored = try Fixture.open(disk).restored
            #expect(restored.hardState == Self.vote && restored.marks.doubtTerm == Term(3))
        }
    }

    @Test(arguments: copies)
    func eitherCopyIsEnoughAndRepairsTheOther(_ damaged: String) throws {
        var (disk, offset) = try disk()
        disk.truncate(Self.segment, to: offset)
        disk.flip(bit: 0, of: damaged)
        let (log, restored) = try Fixture.open(disk)
        #expect(restored.hardState == Self.vote && restored.marks.doubtTerm == Term(3))
        #expect(log.disk.contents(of: Self.copies[0]) == log.disk.contents(of: Self.copies[1]))
    }

    @Test func zerosInPlaceOfAVoteRaiseDoubt() throws {
        var (disk, offset) = try disk()
        disk.misdirect(Array(repeating: 0, count: 2_048), to: Self.segment, at: offset)
        #expect(try Fixture.open(disk).restored.marks.doubtTerm == Term(3))
    }

    @Test func lostVoteIsWrittenToTheLogAgainForEarlierVersions() throws {
        var (disk, offset) = try disk()
        disk.truncate(Self.segment, to: offset)
        disk = try Fixture.open(disk).log.disk
        for copy in Self.copies { try disk.remove(copy) }
        #expect(try Fixture.open(disk).restored.hardState == Self.vote)
    }

    @Test func wholeLogWithoutCopiesIsNotInDoubt() throws {
        var (disk, _) = try disk()
        for copy in Self.copies { try disk.remove(copy) }
        let restored = try Fixture.open(disk).restored
        #expect(restored.hardState == Self.vote && restored.marks.doubtTerm == nil)
    }

    /// An earlier version may have voted in later terms, and lost those records.
    @Test(arguments: [["next.spare"], ["next.spare", "vote.1", "vote.2"], ["vote.1", "vote.2"]])
    func tornLogWithoutCurrentCopiesSkipsAThousandTermsOnce(missing: [String]) throws {
        var (disk, offset) = try disk()
        for name in missing { try disk.remove("\(Fixture.directory)/\(name)") }
        disk.truncate(Self.segment, to: offset + 40)
        let (log, restored) = try Fixture.open(disk)
        #expect(restored.marks.doubtTerm == Term(1_003))
        #expect(try Fixture.open(log.disk).restored.marks.doubtTerm == Term(1_003))
    }

    @Test func onlyAFurtherLossRaisesTheTermOfADoubt() throws {
        var (disk, offset) = try disk()
        disk.truncate(Self.segment, to: offset)
        var log = try Fixture.open(disk).log
        try log.commit(Fixture.write(1, term: 5))
        #expect(try Fixture.open(log.disk).restored.marks.doubtTerm == Term(3))
        let newest = try #require(log.segmentBytes.last)
        log.disk.truncate(log.path(newest.number.fileName), to: newest.bytes - 1)
        #expect(try Fixture.open(log.disk).restored.marks.doubtTerm == Term(5))
    }

    /// The shards have applied entry 3 of term 2, and the log is back at that of term 1.
    @Test func lostTruncationIsDamageIfTheShardsHaveAppliedItsEntries() throws {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...4)))
        let offset = log.bytes
        try log.commit(Fixture.write(2, term: 2, truncateFrom: 3, [Fixture.entry(3, term: 2)]))
        log.disk.truncate(Self.segment, to: offset)
        #expect(try Fixture.open(log.disk, committed: LogIndex(2)).restored.last.term == Term(1))
        #expect(
            throws: WALError.damaged(.first, offset: offset, .committedEntryMissing(LogIndex(3)))
        ) {
            try Fixture.open(log.disk, committed: LogIndex(3))
        }
    }
}
