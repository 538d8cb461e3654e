import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// Startup tells Raft if the log may have lost its last records, and only then.
struct DoubtTests {
    typealias Fixture = LogFixture

    /// A log whose newest segment is recycled, and the bytes of its last batch.
    private func recycledLog() throws -> (disk: SimulatedDisk, path: String, batch: Range<Int>) {
        var log = try Fixture.newLog()
        while try log.prepareSpare() != .ready {}
        try log.commit(Fixture.write(1, term: 1, Fixture.entries(1...40, bytes: 52)))
        while try log.prepareSpare() != .ready {}
        try log.commit(Fixture.write(2, Fixture.entries(41...60, bytes: 52)))
        try log.compact(below: LogIndex(60))
        let count = log.segments.count
        var next: UInt64 = 61
        while log.segments.count == count {
            try log.commit(Fixture.write(next, [Fixture.entry(next, bytes: 52)]))
            next += 1
        }
        let start = log.segments[count].end
        try log.commit(Fixture.write(next, Fixture.entries(next...next + 1)))
        let newest = log.segments[count]
        let path = log.path(newest.number.fileName)
        #expect(log.disk.contents(of: path)?[newest.end...].contains { $0 != 0 } == true)
        return (log.disk, path, start..<newest.end)
    }

    private func isInDoubt(_ disk: SimulatedDisk) throws -> Bool {
        try Fixture.open(disk, committed: LogIndex(60)).restored.marks.doubtTerm != nil
    }

    @Test func wholeLogIsNotInDoubt() throws {
        #expect(try !isInDoubt(recycledLog().disk))
        #expect(try Fixture.open(Fixture.disk()).restored.marks.doubtTerm == nil)
    }

    @Test func anyDamageToTheLastBatchRaisesDoubt() throws {
        let (disk, path, batch) = try recycledLog()
        for offset in batch {
            var (flipped, cut) = (disk, disk)
            flipped.flip(bit: offset * 8, of: path)
            cut.truncate(path, to: offset)
            #expect(try isInDoubt(flipped) && isInDoubt(cut), "at \(offset)")
        }
    }

    @Test func doubtSurvivesRestartsUntilRaftEndsIt() throws {
        var (disk, path, batch) = try recycledLog()
        disk.truncate(path, to: batch.lowerBound)
        disk = try Fixture.open(disk, committed: LogIndex(60)).log.disk
        var random = PRNG(seed: 1)
        disk.crash(random: &random)
        var (log, restored) = try Fixture.open(disk, committed: LogIndex(60))
        #expect(restored.marks.doubtTerm == Term(1))
        var write = Fixture.write(1)
        let elections = [6, 10].map { ForcedElection(term: Term($0), lastKept: restored.last) }
        for marks in [DoubtMarks(forcedElections: elections), DoubtMarks()] {
            write.marks = marks
            try log.commit(write)
            #expect(try Fixture.open(log.disk, committed: LogIndex(60)).restored.marks == marks)
            write.id = write.id.next
        }
    }
}
