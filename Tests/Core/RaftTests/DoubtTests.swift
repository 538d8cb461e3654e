import Primitives
import Raft
import Testing

/// Node 1 may have lost entries after its second one. Node 2 asks for its vote.
struct DoubtTests {
    private func bench(voters: [UInt16] = [1, 2, 3]) throws -> Bench {
        try Bench(voters: voters, terms: [1, 1], isEndInDoubt: true) { $0.doubtTicks = 100 }
    }

    private func askForVote(_ bench: inout Bench, for last: LogPosition) -> Bool {
        let term = bench.raft.term.next
        bench.receive(.voteRequest(VoteRequest(kind: .vote, term: term, last: last)), from: 2)
        return bench.writes.last?.hardState == HardState(term: term, vote: NodeID(2))
    }

    private func claim(
        _ last: LogPosition, term: UInt64 = 1, hasLed: Bool = false, canCampaign: Bool = true
    ) -> LogClaim {
        let standing = LogClaim.Standing(term: Term(term), hasLed: hasLed, canCampaign: canCampaign)
        return LogClaim(last: last, standing: standing)
    }

    @Test func nodeInDoubtVotesOnlyForTheNewestOfAllLogs() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2))])
        #expect(!askForVote(&bench, for: at(1, 2)), "node 3 isn't heard")
        bench.hear([3: claim(at(1, 3))])
        #expect(!askForVote(&bench, for: at(1, 2)), "node 3 has more")
        #expect(askForVote(&bench, for: at(1, 3)))
        #expect(bench.raft.forcedElections.isEmpty)
    }

    @Test func nodeInDoubtWaitsForALimitedTimeAndReportsTheForcedElection() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2))], ticks: 99)
        #expect(!askForVote(&bench, for: at(1, 2)))
        bench.hear([2: claim(at(1, 2))])
        #expect(askForVote(&bench, for: at(1, 2)))
        let stored = bench.writes.last?.marks?.forcedElections
        #expect(stored == [ForcedElection(term: bench.raft.term, lastKept: at(1, 2))])
    }

    @Test func timeOfDoubtRunsOnlyWhileAMajorityIsHeard() throws {
        var bench = try bench()
        bench.hear([:], ticks: 1_000)
        bench.hear([2: claim(at(1, 2))])
        #expect(!askForVote(&bench, for: at(1, 2)))
    }

    @Test(arguments: [true, false])
    func forcedElectionPassesOverANewerLogOnlyIfItCannotCampaign(canCampaign: Bool) throws {
        var bench = try bench(voters: [1, 2, 3, 4, 5])
        bench.hear([2: claim(at(1, 2)), 3: claim(at(1, 3), canCampaign: canCampaign)], ticks: 100)
        #expect(askForVote(&bench, for: at(1, 2)) == !canCampaign)
    }

    @Test func nodeInDoubtVotesAtOnceForTheLogOfALeaderThatKeptRunning() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 3), hasLed: true)])
        #expect(!askForVote(&bench, for: at(1, 2)))
        #expect(askForVote(&bench, for: at(1, 3)))
        #expect(bench.raft.forcedElections.map(\.isPrecaution) == [true])
    }

    @Test func leaderThatHadASuccessorProvesNothing() throws {
        var bench = try bench(voters: [1, 2, 3, 4, 5])
        bench.hear([2: claim(at(1, 3), hasLed: true), 3: claim(at(1, 2), term: 2)])
        #expect(!askForVote(&bench, for: at(1, 3)))
    }

    /// Node 3 may have lost its vote for a later leader, and node 1 that leader's entries.
    @Test func twoNodesInDoubtAreNoWitnessesForEachOther() throws {
        var bench = try bench(voters: [1, 2, 3, 4, 5])
        var torn = claim(at(1, 2))
        torn.isInDoubt = true
        bench.hear([2: claim(at(1, 3), hasLed: true), 3: torn])
        #expect(!askForVote(&bench, for: at(1, 3)))
    }

    /// Node 3 may have entries of terms 8 and 9, which node 1 has lost with its last records.
    @Test func forcedElectionReusesNoTermThatMayBeLost() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2), term: 7)], ticks: 100)
        #expect(bench.writes.last?.hardState == HardState(term: Term(1_007), vote: nil))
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

extension Bench {
    /// Lets time pass while only these nodes are heard.
    fileprivate mutating func hear(_ claims: KeyValuePairs<UInt16, LogClaim>, ticks: Int = 1) {
        for (node, claim) in claims {
            perform { $0.record(claim, of: NodeInstance(NodeID(node)), effects: &$1) }
        }
        perform { $0.wait(ticks: ticks, hearing: claims.map { NodeID($0.key) }, effects: &$1) }
    }
}
