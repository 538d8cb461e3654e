import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

struct DeletedFileTests {
    typealias Fixture = LogFixture

    @Test(arguments: [0..<99, 0..<1, 2..<3, 3..<99])
    func openLogWritesItsDeletedFilesAgain(deleted: Range<Int>) throws {
        var log = try Fixture.newLog()
        try log.commit(Fixture.write(1, term: 5, vote: 3, Fixture.entries(1...80, bytes: 100)))
        let lackedAtFirst = log.lacksFiles()
        for (index, path) in try Fixture.segmentPaths(on: log.disk).enumerated()
        where deleted.contains(index) { try log.disk.remove(path) }
        try log.commit(Fixture.write(2, Fixture.entries(81...81, bytes: 100)))
        let lacked = log.lacksFiles()
        try log.rewriteMissingFiles()
        #expect([lackedAtFirst, lacked, log.lacksFiles()] == [false, true, false])

        try log.commit(Fixture.write(3, Fixture.entries(82...120, bytes: 100)))
        var (reopened, restored) = try Fixture.open(log.disk)
        #expect(restored.hardState == HardState(term: Term(5), vote: NodeID(3)))
        #expect(try reopened.allEntries() == Fixture.entries(1...120, bytes: 100))
    }
}
