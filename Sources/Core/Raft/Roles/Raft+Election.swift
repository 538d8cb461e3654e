// How a node becomes leader (Raft paper §5.2 and §5.4.1).
//
//     follower --timeout--> pre-candidate --majority--> candidate --majority--> leader
//
// Two rules make elections safe. A node votes at most once in a term, and stores its vote before it
// answers, so a term can't have two leaders. And it votes only for a candidate whose log is at
// least as up to date as its own, so the winner has every committed entry.
//
// Two more rules protect a working leader. Without them, a node that is cut off would raise its
// term at every timeout, and would depose the leader with that term when it returned.
//
// - Pre-vote (thesis §9.6): a node first asks whether it could win, without raising its term.
// - Stickiness (thesis §4.2.3): a node that has recently heard from a leader rejects candidates,
//   unless the leader itself has asked them to take over.
//
// Timers decide only how soon an election begins. Nothing relies on a leader's lease, so it is safe
// to begin early when the leader's connection closes (`peerDidDisconnect`). A machine that loses
// power closes nothing, so its followers wait for the whole timeout.

package import Primitives

extension Raft {
    /// Called once, after `eligibility` is set and before any other input. If this node is the only
    /// voter, it needn't wait to find out that there is no leader.
    package mutating func start(effects: inout RaftEffects) {
        leaveDoubtTerm(&effects)
        guard eligibility == .full, voterSets.hasQuorum({ $0 == id }) else { return }
        campaign(effects: &effects)
    }

    /// Behaves as if the election timeout had passed: this node no longer follows a leader, and
    /// starts a pre-vote, unless it is a learner or not eligible. A leader stays leader.
    package mutating func campaign(effects: inout RaftEffects) {
        if case .leader = state { return }
        defer { issueWrite(&effects) }
        timer = ElectionTimer(configuration, random: &random)
        becomeFollower(of: nil, effects: &effects)
        guard mayCampaign else { return }
        become(.preCandidate(Tally()))
        askForVotes(.preVote, term: term.next, effects: &effects)
        count(.granted, from: id, effects: &effects)
    }

    /// The peer's connection to this node has ended. The kernel closes the connections of a process
    /// that dies, so the leader's followers needn't wait for a whole election timeout. They notice
    /// at the same moment, and campaign in the order of their ids so that votes don't split. If
    /// only this node's connection broke, the others still hear the leader and reject the pre-vote.
    package mutating func peerDidDisconnect(_ peer: NodeID) {
        guard role == .follower(leader: peer) else { return }
        let votersAhead = voterSets.members.count { $0 < id && $0 != peer && voterSets.isVoter($0) }
        timer.shorten(
            to: configuration.disconnectTicks + votersAhead * configuration.heartbeatTicks)
    }

    /// Whether this node may start an election. The host must allow it, and a node that may have
    /// lost its last entries must first know that no other log is newer (`LogDoubt.swift`).
    ///
    /// A node that its own log has removed never campaigns. In plain Raft it may have to, because
    /// it can have the only copy of that entry. Here it gets the entry only once that is committed
    /// (`notifyRemovedMembers`).
    var mayCampaign: Bool {
        eligibility == .full && isVoter && doubtAllowsVote(for: lastPositionForVoting)
    }

    /// Starts the next term and votes for this node in it. The requests are sent, and its own vote
    /// counts, once the term and vote are on disk.
    mutating func becomeCandidate(_ kind: VoteKind, effects: inout RaftEffects) {
        timer = ElectionTimer(configuration, random: &random)
        hardState = HardState(term: term.next, vote: id)
        recordVote(for: lastPositionForVoting)
        writeTracker.stage(hardState)
        awaitingSync.removeAll()
        become(.candidate(Tally(), kind))
        askForVotes(kind, term: term, effects: &effects)
    }

    private mutating func askForVotes(
        _ kind: VoteKind, term: Term, effects: inout RaftEffects
    ) {
        let request = Message.voteRequest(
            VoteRequest(kind: kind, term: term, last: lastPositionForVoting))
        for member in voterSets.members where member != id && voterSets.isVoter(member) {
            send(request, to: member, effects: &effects)
        }
    }

    /// The end of the log, as elections compare it (`lastLogTerm` and `lastLogIndex`). If the log
    /// has only the entries of a restored backup, it counts as empty.
    package var lastPositionForVoting: LogPosition { hasOnlyRestoredEntries ? .zero : log.last }

    mutating func countOwnVote(_ effects: inout RaftEffects) {
        guard writeTracker.isHardStateSynced else { return }
        count(.granted, from: id, effects: &effects)
    }

    mutating func handle(
        _ response: VoteResponse, from voter: NodeID, effects: inout RaftEffects
    ) {
        // Ignore responses that belong to another round or term.
        switch (state, response.kind, response.verdict) {
        case (.preCandidate, .preVote, .granted):
            guard response.term == term.next else { return }
        case (.preCandidate, .preVote, .rejected): break
        case (.candidate(_, let asked), let kind, _):
            guard kind == asked, response.term == term else { return }
        case (.preCandidate, _, _), (.follower, _, _), (.leader, _, _): return
        }
        count(response.verdict, from: voter, effects: &effects)
    }

    private mutating func count(
        _ verdict: VoteResponse.Verdict, from voter: NodeID, effects: inout RaftEffects
    ) {
        switch state {
        case .preCandidate(var tally):
            tally.count(verdict, from: voter)
            become(.preCandidate(tally))
            switch tally.outcome(in: voterSets) {
            case .open: break
            case .won: becomeCandidate(.vote, effects: &effects)
            case .lost: becomeFollower(of: nil, effects: &effects)
            }
        case .candidate(var tally, let kind):
            tally.count(verdict, from: voter)
            become(.candidate(tally, kind))
            switch tally.outcome(in: voterSets) {
            case .open: break
            // The host may have changed `eligibility` since the campaign began.
            case .won where mayCampaign: becomeLeader(&effects)
            case .won, .lost: becomeFollower(of: nil, effects: &effects)
            }
        case .follower, .leader: return
        }
    }

    /// Whether this node heard from a leader too recently to help replace it (leader stickiness).
    func sticksToLeader(against kind: VoteKind) -> Bool {
        guard kind != .transfer else { return false }
        switch state {
        case .follower(let leader):
            return leader != nil && timer.elapsed < configuration.electionTicksMin
                && !timer.isShortened
        case .preCandidate, .candidate: return false
        // A leader that had lost its quorum would have stepped down already (CheckQuorum).
        case .leader: return true
        }
    }

    /// Votes for at most one candidate per term, and only if its log is at least as up to date.
    /// Learners vote when asked, because their promotion may be committed without having arrived
    /// here (etcd-io/raft, `Step`). A node that knows no members is waiting to join an existing
    /// cluster. It rejects candidates with an empty log, because they would start a second cluster.
    mutating func handle(
        _ request: VoteRequest, from candidate: NodeID, effects: inout RaftEffects
    ) {
        // The election restriction (Raft paper §5.4.1).
        var isUpToDate = request.last >= lastPositionForVoting
        // A planted bug, which only the simulator can switch on.
        plant(.staleLogElected) { isUpToDate = true }
        let mayStartSecondCluster = request.last == .zero && membership.members.isEmpty
        let mayGrant =
            !sticksToLeader(against: request.kind) && isUpToDate && !mayStartSecondCluster
            && doubtAllowsVote(for: request.last)
        switch request.kind {
        case .preVote:
            let granted = mayGrant && request.term > term
            let answer = VoteResponse(
                kind: .preVote, term: granted ? request.term : term,
                verdict: granted ? .granted : .rejected)
            send(.voteResponse(answer), to: candidate, effects: &effects)
        case .vote, .transfer:
            var isVoteFree = hardState.vote == candidate || (hardState.vote == nil && leader == nil)
            plant(.voteTwice) { isVoteFree = true }
            let granted = mayGrant && request.term == term && isVoteFree
            if granted {
                if hardState.vote == nil { castVote(for: candidate) }
                recordVote(for: request.last)
                timer.restart()
            }
            let answer = VoteResponse(
                kind: request.kind, term: term, verdict: granted ? .granted : .rejected)
            send(.voteResponse(answer), to: candidate, effects: &effects)
        }
    }

    private mutating func castVote(for candidate: NodeID) {
        invariant(hardState.vote == nil, "INV-04: \(id) voted for \(hardState), \(candidate)")
        hardState.vote = candidate
        if Mutant.voteNotWritten.isPlanted { return }
        writeTracker.stage(hardState)
    }
}

/// The election timeout. It counts the ticks since this node heard from a leader, granted a vote or
/// started a campaign (Raft paper §5.2). Nothing else restarts the timer, so that a node campaigns
/// if it only hears from candidates that it rejects.
struct ElectionTimer: Sendable {
    private(set) var elapsed = 0
    private var timeout: Int
    /// Applies instead of `timeout` until the timer restarts.
    private var shorterTimeout: Int?

    /// A random timeout between the configured bounds, drawn again each time so that split votes
    /// don't repeat.
    init(_ configuration: RaftConfiguration, random: inout PRNG) {
        timeout = random.next(
            in: configuration.electionTicksMin...configuration.electionTicksMax)
    }

    var isShortened: Bool { shorterTimeout != nil }

    mutating func restart() {
        elapsed = 0
        shorterTimeout = nil
    }

    /// Makes the timer run out after this many more ticks, unless it would do so anyway.
    mutating func shorten(to ticks: Int) {
        if elapsed + ticks < (shorterTimeout ?? timeout) { shorterTimeout = elapsed + ticks }
    }

    /// Whether the timer has run out.
    mutating func tick() -> Bool {
        elapsed += 1
        return elapsed >= (shorterTimeout ?? timeout)
    }
}

/// The votes of one round. Only voters count, and only their first response.
struct Tally: Sendable {
    private var granted: [NodeID] = []
    private var rejected: [NodeID] = []

    enum Outcome {
        case open
        case won
        /// Too few voters are left that could still vote for it.
        case lost
    }

    mutating func count(_ verdict: VoteResponse.Verdict, from voter: NodeID) {
        guard !granted.contains(voter), !rejected.contains(voter) else { return }
        switch verdict {
        case .granted: granted.append(voter)
        case .rejected: rejected.append(voter)
        }
    }

    func outcome(in voterSets: VoterSets) -> Outcome {
        if voterSets.hasQuorum({ granted.contains($0) }) { return .won }
        return voterSets.hasQuorum { !rejected.contains($0) } ? .open : .lost
    }
}
