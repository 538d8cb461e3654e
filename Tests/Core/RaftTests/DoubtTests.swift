import Primitives
import Raft
import Testing

/// Node 1 may have lost entries of term 1 after its second one. Node 2 asks for its vote. The
/// golden scripts `doubt-*.txt` play the model checker's counterexamples.
struct DoubtTests {
    private func bench(voters: [UInt16] = [1, 2, 3], doubtTicks: Int = 100) throws -> Bench {
        var bench = try Bench(voters: voters, terms: [1, 1], doubtTerm: 1) {
            $0.doubtTicks = doubtTicks
        }
        bench.perform { $0.start(effects: &$1) }
        return bench
    }

    private func askForVote(_ bench: inout Bench, for last: LogPosition) -> Bool {
        let term = bench.raft.term.next
        bench.receive(.voteRequest(VoteRequest(kind: .vote, term: term, last: last)), from: 2)
        return bench.writes.last?.hardState == HardState(term: term, vote: NodeID(2))
    }

    private func claim(
        _ last: LogPosition, term: UInt64 = 2, hasLed: Bool = false, canCampaign: Bool = true,
        waitedTicks: UInt32? = nil
    ) -> LogClaim {
        let standing = LogClaim.Standing(
            term: Term(term), hasLed: hasLed, canCampaign: canCampaign,
            doubt: waitedTicks.map { LogClaim.Doubt(term: Term(1), waitedTicks: $0) })
        return LogClaim(last: last, standing: standing)
    }

    @Test func nodeInDoubtMovesOnByOneTermAndClaimsItOnceItIsSynced() throws {
        var bench = try bench()
        #expect(bench.writes.map(\.hardState) == [HardState(term: Term(2), vote: nil)])
        #expect(bench.raft.claim(canCampaign: true).standing.term == Term(1))
        bench.sync()
        #expect(bench.raft.claim(canCampaign: true).standing.term == Term(2))
    }

    @Test func restartInDoubtCostsNoFurtherTerm() throws {
        var bench = try Bench(terms: [1, 1], term: 2, doubtTerm: 1)
        bench.perform { $0.start(effects: &$1) }
        #expect(bench.raft.term == Term(2) && bench.raft.isInDoubt)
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

    @Test func nodeInDoubtWaitsUntilAnOperatorAcceptsTheLoss() throws {
        var bench = try bench(doubtTicks: .max)
        bench.hear([2: claim(at(1, 2))], ticks: 1_000_000)
        #expect(!askForVote(&bench, for: at(1, 2)) && bench.raft.awaitedMembers == [NodeID(3)])
        bench.perform { raft, _ in raft.acceptLoss() }
        #expect(askForVote(&bench, for: at(1, 2)) && bench.raft.forcedElections.count == 1)
    }

    @Test func acceptingALossDoesNothingUnlessTheNodeWaits() throws {
        var bench = try bench(doubtTicks: .max)
        bench.hear([2: claim(at(1, 2)), 3: claim(at(1, 3))])
        bench.perform { raft, _ in raft.acceptLoss() }
        #expect(bench.raft.awaitsAllLogs)
    }

    @Test(arguments: [true, false])
    func silentLearnerIsAwaitedOnlyIfItsPromotionMayBeLost(hasAllMemberChanges: Bool) throws {
        var bench = try Bench(
            learners: [4], terms: [1, 1], doubtTerm: 1, hasAllMemberChanges: hasAllMemberChanges)
        bench.perform { $0.start(effects: &$1) }
        bench.hear([2: claim(at(1, 2)), 3: claim(at(1, 2))])
        #expect(bench.raft.awaitedMembers == (hasAllMemberChanges ? [] : [NodeID(4)]))
        #expect(askForVote(&bench, for: at(1, 2)) == hasAllMemberChanges)
        #expect(bench.raft.forcedElections.isEmpty)
    }

    @Test func operatorEndsTheWaitForANewerLogThatCannotCampaign() throws {
        var bench = try bench(doubtTicks: .max)
        bench.hear([2: claim(at(1, 2)), 3: claim(at(1, 3), canCampaign: false)])
        #expect(!askForVote(&bench, for: at(1, 2)) && bench.raft.awaitedMembers == [NodeID(3)])
        bench.perform { raft, _ in raft.acceptLoss() }
        #expect(askForVote(&bench, for: at(1, 2)))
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
        #expect(bench.raft.forcedElections.isEmpty)
    }

    @Test func nodeThatWaitsForeverForcesNoElectionAndNamesTheSilentMember() throws {
        var bench = try bench(doubtTicks: .max)
        for _ in 0..<3 { bench.hear([2: claim(at(1, 2), waitedTicks: .max)], ticks: 1 << 31) }
        #expect(!askForVote(&bench, for: at(1, 2)))
        #expect(bench.raft.awaitedMembers == [NodeID(3)])
    }

    @Test func nodeInDoubtThatComesLateJoinsTheOthersWait() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2), waitedTicks: 90)])
        #expect(!askForVote(&bench, for: at(1, 2)))
        bench.hear([2: claim(at(1, 2), waitedTicks: 90)], ticks: 10)
        #expect(askForVote(&bench, for: at(1, 2)))
    }

    @Test func waitOfANodeInDoubtBeginsAgainAfterALeaderHasLasted() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2))], ticks: 100)
        bench.receive(.heartbeat(3), from: 3)
        bench.hear([3: claim(at(3, 9), term: 3)], ticks: 200)
        #expect(bench.raft.awaitsAllLogs)
    }

    @Test func nodeInDoubtAwaitsTheMembersThatItsLostEntriesHaveAdded() throws {
        var bench = try bench()
        let members = [1, 2, 4].map { NodeInstance(NodeID($0)) }
        bench.perform { raft, _ in raft.record(members: members, asOf: LogIndex(3)) }
        bench.hear([2: claim(at(1, 3)), 3: claim(at(1, 2))])
        #expect(!askForVote(&bench, for: at(1, 3)), "node 4 may have entry 4")
        bench.hear([4: claim(at(1, 3))])
        #expect(askForVote(&bench, for: at(1, 3)))
    }

    /// Node 3 has been replaced by node 4, and node 2 is dead.
    @Test func timeOfDoubtRunsWhileAMajorityOfTheNewerMembersIsHeard() throws {
        var bench = try bench()
        let members = [1, 2, 4].map { NodeInstance(NodeID($0)) }
        bench.perform { raft, _ in raft.record(members: members, asOf: LogIndex(3)) }
        bench.hear([4: claim(at(1, 4))], ticks: 100)
        #expect(!bench.raft.awaitsAllLogs)
    }

    @Test func timeOfDoubtDoesNotRunWhileOnlyHalfOfTheMembersAreHeard() throws {
        var bench = try bench(voters: [1, 2, 3, 4])
        let members = [1, 2, 3, 4].map { NodeInstance(NodeID($0)) }
        bench.perform { raft, _ in raft.record(members: members, asOf: LogIndex(3)) }
        bench.hear([2: claim(at(1, 2))], ticks: 100)
        #expect(bench.raft.awaitsAllLogs)
    }

    @Test func wipedMemberDoesNotKeepTheClaimOfItsFormerDiskAlive() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 2)), 3: claim(at(1, 3))], ticks: 100)
        let heard = [NodeInstance(NodeID(2)), NodeInstance(NodeID(3), Incarnation(7))]
        bench.perform { raft, _ in raft.wait(ticks: 1, hearing: heard) }
        #expect(askForVote(&bench, for: at(1, 2)))
    }

    @Test func forcedElectionDoesNotPassOverAVoterThatTheLostEntriesHaveAdded() throws {
        var bench = try bench()
        let members = [1, 2, 3, 4].map { NodeInstance(NodeID($0)) }
        bench.perform { raft, _ in raft.record(members: members, asOf: LogIndex(3)) }
        bench.hear([2: claim(at(1, 2)), 4: claim(at(1, 4))], ticks: 100)
        #expect(!askForVote(&bench, for: at(1, 2)))
        #expect(askForVote(&bench, for: at(1, 4)))
    }

    @Test func nodeInDoubtNamesAFormerLeaderThatHasFallenSilent() throws {
        var bench = try bench()
        bench.hear([2: claim(at(1, 3), hasLed: true)])
        #expect(bench.raft.awaitedMembers == [])
        bench.hear([3: claim(at(1, 2))])
        #expect(bench.raft.awaitedMembers == [NodeID(2)])
    }

    @Test func learnerTakesTheTermOfANodeInDoubtThatItDoesNotKnowYet() throws {
        var bench = try Bench(voters: [2], learners: [1], terms: [1])
        var doubting = claim(at(1, 2), waitedTicks: 0)
        doubting.isInDoubt = true
        bench.hear([3: doubting])
        #expect(bench.raft.term == Term(2))
    }

    /// Its disk may only be unmounted.
    @Test func emptyNodeDoesNotSpeakForTheMemberThatItReplaces() throws {
        var bench = try bench()
        let empty = NodeInstance(NodeID(3), Incarnation(7))
        bench.perform { $0.record(claim(.zero), of: empty, effects: &$1) }
        bench.hear([2: claim(at(1, 2))])
        #expect(!askForVote(&bench, for: at(1, 2)))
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
        raft.wait(ticks: ticks, hearing: claims.map { NodeInstance(NodeID($0.key)) })
    }
}
