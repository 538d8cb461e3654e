import Primitives
import Raft
import SimulatedDisks
import Testing

@testable import WriteAheadLog

/// A snapshot replaces a whole log.
struct ReplaceTests {
    typealias Fixture = LogFixture

    private let snapshot = LogPosition(term: Term(6), index: LogIndex(500))

    private func oldLog() throws -> Fixture.Log {
        var log = try Fixture.newLog()
        try log.commit(
            Fixture.write(1, term: 7, vote: 3, Fixture.entries(1...80, term: 4, bytes: 100)))
        return log
    }

    @Test func snapshotReplacesEntriesButKeepsTermAndVote() throws {
        var log = try oldLog()
        let beginning = try #require(log.beginning(after: snapshot))
        try Fixture.Log.replace(
            disk: &log.disk, directory: Fixture.directory, identity: Fixture.identity,
            by: beginning)
        var (new, restored) = try Fixture.open(log.disk, committed: snapshot.index)
        #expect(restored.terms.base == snapshot)
        #expect(restored.last == snapshot)
        #expect(restored.hardState == HardState(term: Term(7), vote: NodeID(3)))
        #expect(restored.tail.isEmpty)
        try new.commit(Fixture.write(1, Fixture.entries(501...540, term: 7, bytes: 100)))
        #expect(
            try Fixture.open(new.disk, committed: snapshot.index).restored.last.index
                == LogIndex(540))
    }

    /// This happens when the node can't reach that term's leader, but can reach a member with its
    /// snapshot.
    @Test func aSnapshotOfALaterTermBringsItsTerm() throws {
        var log = try oldLog()
        let later = LogPosition(term: Term(9), index: LogIndex(500))
        let beginning = try #require(log.beginning(after: later))
        try Fixture.Log.replace(
            disk: &log.disk, directory: Fixture.directory, identity: Fixture.identity,
            by: beginning)
        let restored = try Fixture.open(log.disk, committed: later.index).restored
        #expect(restored.last == later)
        #expect(restored.hardState == HardState(term: Term(9), vote: nil))
    }

    /// Entries that arrived in the meantime may have been acknowledged.
    @Test func aLogThatHoldsTheSnapshotsEntryIsKept() throws {
        let log = try oldLog()
        #expect(log.beginning(after: LogPosition(term: Term(4), index: LogIndex(80))) == nil)
        #expect(log.beginning(after: LogPosition(term: Term(4), index: LogIndex(3))) == nil)
        #expect(log.beginning(after: LogPosition(term: Term(5), index: LogIndex(80))) != nil)
    }

    @Test func aReplacementIsFinishedAfterAPowerCutAtAnyMoment() throws {
        for operation in 1...14 {
            for seed in UInt64(0)..<8 {
                var log = try oldLog()
                while try log.prepareSpare() != .ready {}
                let beginning = try #require(log.beginning(after: snapshot))
                log.losePower(after: operation)
                _ = try? Fixture.Log.replace(
                    disk: &log.disk, directory: Fixture.directory, identity: Fixture.identity,
                    by: beginning)
                var disk = log.disk
                var random = PRNG(seed: seed)
                disk.crash(random: &random)
                try Fixture.Log.replace(
                    disk: &disk, directory: Fixture.directory, identity: Fixture.identity,
                    by: beginning)
                let restored = try Fixture.open(disk, committed: snapshot.index).restored
                #expect(restored.terms.base == snapshot && restored.last == snapshot)
                #expect(restored.hardState == beginning.hardState)
                #expect(try Fixture.segmentPaths(on: disk).count == 1)
            }
        }
    }
}
