import Primitives
import Raft
import Testing

/// Node 1 may have lost entries after its second one. Node 2 asks for its vote.
struct DoubtTests {
    private func bench() throws -> Bench {
        try Bench(terms: [1, 1], isEndInDoubt: true) { $0.doubtTicks = 100 }
    }

    private func votes(_ bench: inout Bench, for last: LogPosition) -> Bool {
        let term = bench.raft.term.next
        bench.receive(.voteRequest(VoteRequest(kind: .vote, term: term, last: last)), from: 2)
        return bench.writes.last?.hardState == HardState(term: term, vote: NodeID(2))
    }

    @Test func nodeInDoubtVotesOnlyForTheNewestOfAllLogs() throws {
        var bench = try bench()
        bench.raft.record(logEnd: at(1, 2), of: NodeID(2))
        #expect(!votes(&bench, for: at(1, 2)), "node 3 isn't heard")
        bench.raft.record(logEnd: at(1, 3), of: NodeID(3))
        #expect(!votes(&bench, for: at(1, 2)), "node 3 has more")
        #expect(votes(&bench, for: at(1, 3)))
    }

    @Test func nodeInDoubtWaitsForALimitedTimeAndReportsTheForcedElection() throws {
        var bench = try bench()
        #expect(bench.tick(99).isEmpty)
        bench.tick()
        #expect(votes(&bench, for: at(1, 2)))
        let stored = bench.writes.last?.marks?.forcedElections
        #expect(stored == [ForcedElection(term: bench.raft.term, lastKept: at(1, 2))])
    }

    /// Node 3 may have entries of terms 2 and 3, which node 1 has lost with its last records.
    @Test func forcedElectionReusesNoTermThatMayBeLost() throws {
        var bench = try bench()
        bench.tick(100)
        #expect(bench.writes.last?.hardState == HardState(term: Term(1_001), vote: nil))
    }

    @Test func nodeThatHasFollowedOneForcedElectionIsNotStoppedByTheNext() throws {
        var bench = try Bench(terms: [1, 1, 2])
        let elections = [(2, at(1, 2)), (4, at(2, 9))].map {
            ForcedElection(term: Term($0), lastKept: $1)
        }
        bench.perform { $0.remember(elections, effects: &$1) }
        #expect(bench.raft.firstEntryMissedByElection == nil)
    }

    /// The winner's log may be longer, with entries of an older term.
    @Test func entriesAfterTheCommonPartMayHaveBeenMissed() throws {
        var bench = try Bench(terms: [1, 1, 3])
        let election = ForcedElection(term: Term(4), lastKept: at(2, 9))
        bench.perform { $0.remember([election], effects: &$1) }
        #expect(bench.raft.firstEntryMissedByElection == LogIndex(3))
    }
}
