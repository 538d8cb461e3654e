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
        let stored = bench.writes.last?.marks?.forcedElection
        #expect(stored == ForcedElection(term: Term(2), lastKept: at(1, 2)))
    }

    /// The winner's log may be longer, with entries of an older term.
    @Test func entriesAfterTheCommonPartMayHaveBeenMissed() throws {
        var bench = try Bench(terms: [1, 1, 3])
        bench.perform { $0.record(ForcedElection(term: Term(4), lastKept: at(2, 9)), effects: &$1) }
        #expect(bench.raft.firstEntryMissedByElection == LogIndex(3))
    }
}
