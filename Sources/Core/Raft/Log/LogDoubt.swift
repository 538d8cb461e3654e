// Keeps a node that may have lost its last entries from helping to forget them.
//
// Raft relies on a voter to refuse a candidate that lacks an entry which the voter has
// acknowledged. A node that drops a bad last record at startup can't be sure of that
// (`LogScan.swift`). For example, A and B commit entry 20 while C is down. Then both lose power,
// and B's copy is damaged. B and C could now elect a leader without entry 20.
//
// So a node in doubt votes only for a log that has everything that it may have lost. It can know
// that in two ways, and neither takes longer than any election:
//
// - It has heard from every voter, and the log is as new as all of theirs.
// - The log is as new as that of the latest leader, which has run ever since (`latestLeadersEnd`).
//
// A may never return, so B stops waiting once it has heard a majority for a minute. If B then votes
// for a log that may not be the newest, that is a *forced election*. The members store it and tell
// each other, so that A doesn't drop entry 20 in silence if it comes back. Even then, B passes over
// no newer log that it hears, so a forced election loses only what silent members have.
//
// The doubt ends when the node has caught up with a leader.

package import Primitives

/// What a member says about its log, four times a second.
package struct LogClaim: Hashable, Sendable {
    /// The member's part in elections.
    package struct Standing: Hashable, Sendable {
        package var term: Term
        /// Whether the member has led that term and stepped down, without a restart since.
        package var hasLed: Bool
        package var canCampaign: Bool
        package init(term: Term, hasLed: Bool = false, canCampaign: Bool = true) {
            self.term = term
            self.hasLed = hasLed
            self.canCampaign = canCampaign
        }
    }

    /// The member's `lastPositionForVoting`.
    package var last: LogPosition
    package var isInDoubt: Bool
    /// Nil before peer protocol 10.
    package var standing: Standing?
    package init(last: LogPosition, isInDoubt: Bool = false, standing: Standing? = nil) {
        self.last = last
        self.isInDoubt = isInDoubt
        self.standing = standing
    }

    fileprivate var term: Term { standing?.term ?? last.term }
}

/// What a node in doubt knows of the other members' logs.
struct LogDoubt: Sendable {
    /// How long the node still waits for silent voters.
    fileprivate var ticksLeft: Int
    /// Each member's latest claim.
    fileprivate var claims: [NodeID: LogClaim] = [:]
    /// The other voters that are heard at the moment.
    fileprivate var heard: [NodeID] = []
    /// The end of a log that is known to have everything that this node has lost.
    fileprivate var sufficientEnd: LogPosition?
    fileprivate var hasSkippedTerms = false

    /// The number of terms that a node skips before it votes without having heard everybody. It may
    /// also have lost the record of a vote. If the election reused that term, two different entries
    /// could have the same term and index, and Raft would take them for the same entry.
    fileprivate static let skippedTerms: UInt64 = 1_000

    init(_ configuration: RaftConfiguration) { ticksLeft = configuration.doubtTicks }
}

/// An election whose winner may have lacked committed entries.
package struct ForcedElection: Hashable, Sendable {
    package var term: Term
    /// The candidate's last entry.
    package var lastKept: LogPosition
    package init(term: Term, lastKept: LogPosition) {
        self.term = term
        self.lastKept = lastKept
    }

    /// Records an election whose winner had every entry up to the end of `keptTerm`.
    fileprivate init(term: Term, keptTerm: Term) {
        self.init(term: term, lastKept: LogPosition(term: keptTerm, index: Self.endOfTerm))
    }

    /// Whether the winner lacked nothing, unless a disk has lost more than its last write. Nobody
    /// is warned of such an election, but a member with later entries still keeps them.
    package var isPrecaution: Bool { lastKept.index == Self.endOfTerm }

    private static let endOfTerm = LogIndex(UInt64(Int64.max))

    /// A node remembers the latest ones, up to this number.
    package static let countMax = 8
}

/// What a node stores on disk about its doubt, beside its log.
package struct DoubtMarks: Hashable, Sendable {
    /// Whether the log may have lost entries at its end that this node had acknowledged.
    package var isEndInDoubt: Bool
    /// Oldest first.
    package var forcedElections: [ForcedElection]
    package init(isEndInDoubt: Bool = false, forcedElections: [ForcedElection] = []) {
        self.isEndInDoubt = isEndInDoubt
        self.forcedElections = forcedElections
    }
}

extension Raft {
    /// Whether this node may lack entries that it had acknowledged before it started.
    package var isInDoubt: Bool { doubt != nil }

    /// Whether this node is in doubt, and its time to wait for silent voters hasn't run out.
    package var awaitsAllLogs: Bool { doubt.map { $0.ticksLeft > 0 } ?? false }

    /// Whether this node has led the current term since it started, and has stepped down.
    package var hasLedThisTerm: Bool { ledTerm == term && role != .leader }

    /// Records what a member says about its log.
    package mutating func record(
        _ claim: LogClaim, of member: NodeInstance, effects: inout RaftEffects
    ) {
        doubt?.claims[member.node] = claim
        guard membership.hasMember(member) else {
            // A wiped member has forgotten its votes, too.
            doubt?.claims[member.node]?.isInDoubt = true
            return
        }
        if doubt?.heard.contains(member.node) == false { doubt?.heard.append(member.node) }
        // The member has skipped terms. Learning that from a rejection would cost another timeout.
        guard claim.isInDoubt, claim.term > term, leader == nil else { return }
        follow(term: claim.term, effects: &effects)
        issueWrite(&effects)
    }

    /// Lets time pass for a node in doubt.
    /// - Parameter heard: the other voters from which frames are arriving.
    package mutating func wait(ticks: Int, hearing heard: [NodeID], effects: inout RaftEffects) {
        guard var doubt else { return }
        doubt.heard = heard
        var hearsMajority = voterSets.hasMajority { $0 == id || heard.contains($0) }
        // A planted bug, which only the simulator can switch on.
        plant(.minuteRunsAlone) { hearsMajority = true }
        if hearsMajority { doubt.ticksLeft = max(0, doubt.ticksLeft - ticks) }
        doubt.sufficientEnd = doubt.sufficientEnd ?? latestLeadersEnd(doubt)
        let hasWaitedEnough = doubt.ticksLeft == 0 || doubt.sufficientEnd != nil
        if hasWaitedEnough, !doubt.hasSkippedTerms, leader == nil {
            doubt.hasSkippedTerms = true
            skipTerms(after: doubt.claims.values.reduce(term) { max($0, $1.term) }, &effects)
        }
        self.doubt = doubt
    }

    private mutating func skipTerms(after highest: Term, _ effects: inout RaftEffects) {
        if Mutant.termsNotSkipped.isPlanted { return }
        follow(term: Term(highest.rawValue + LogDoubt.skippedTerms), effects: &effects)
        issueWrite(&effects)
    }

    /// Where the log of the latest leader ends, if this node hears it and it has run ever since.
    /// That log has every entry that this node has acknowledged.
    ///
    /// The latest leader is that of the highest term which a majority knows. Any later leader would
    /// have needed this node's vote, and then its acknowledgement. Those are two writes, and a torn
    /// log loses only the last, so this node would know the term. That isn't true of two nodes in
    /// doubt, because one may have lost the vote and the other the entries. So they don't both
    /// count towards the majority.
    private func latestLeadersEnd(_ doubt: LogDoubt) -> LogPosition? {
        if Mutant.latestLeaderIgnored.isPlanted { return nil }
        let isKnownToMajority = voterSets.hasMajority { voter in
            if voter == id { return true }
            guard let claim = doubt.claims[voter] else { return false }
            return claim.standing != nil && !claim.isInDoubt
        }
        guard isKnownToMajority else { return nil }
        var highest = doubt.claims.values.reduce(term) { max($0, $1.term) }
        let leaders = doubt.heard.compactMap { doubt.claims[$0] }
            .filter { $0.standing?.hasLed == true && !$0.isInDoubt }
        plant(.deposedLeaderTrusted) { highest = leaders.first?.term ?? highest }
        return leaders.first { $0.term == highest }?.last
    }

    /// Whether the doubt, if any, lets this node vote for a log that ends at `last`.
    func doubtAllowsVote(for last: LogPosition) -> Bool {
        if Mutant.doubtIgnored.isPlanted { return true }
        guard let doubt, !isAtLeastAsNewAsAllVoters(last) else { return true }
        var passesOverNewerLog = doubt.heard.contains { voter in
            guard voterSets.isVoter(voter), let claim = doubt.claims[voter] else { return false }
            return claim.last > last && claim.standing?.canCampaign != false
        }
        plant(.newerLogPassedOver) { passesOverNewerLog = false }
        guard doubt.hasSkippedTerms, !passesOverNewerLog else { return false }
        return doubt.ticksLeft == 0 || isSufficient(last)
    }

    /// Records a forced election if this node votes for a log that may not be the newest. Called
    /// when this node votes in the current term, for itself or for another.
    mutating func recordVote(for last: LogPosition) {
        guard isInDoubt, !isAtLeastAsNewAsAllVoters(last) else { return }
        let election =
            isSufficient(last)
            ? ForcedElection(term: term, keptTerm: last.term)
            : ForcedElection(term: term, lastKept: last)
        store(forcedElections + [election])
    }

    private func isSufficient(_ last: LogPosition) -> Bool {
        guard let end = doubt?.sufficientEnd else { return false }
        return last >= end
    }

    /// Whether all other voters have reported their logs, and none of them ends after `last`.
    private func isAtLeastAsNewAsAllVoters(_ last: LogPosition) -> Bool {
        voterSets.members.allSatisfy { member in
            if member == id || !voterSets.isVoter(member) { return true }
            guard let claim = doubt?.claims[member] else { return false }
            return claim.last <= last
        }
    }

    /// Call this once the log has everything that a leader had committed after this node started.
    package mutating func endDoubt(effects: inout RaftEffects) {
        doubt = nil
        writeTracker.stage(doubtMarks)
        issueWrite(&effects)
    }

    /// Replaces the forced elections that this node remembers.
    package mutating func remember(_ elections: [ForcedElection], effects: inout RaftEffects) {
        store(elections)
        issueWrite(&effects)
    }

    private mutating func store(_ elections: [ForcedElection]) {
        var latest = Set(elections).sorted { ($0.term, $0.lastKept) < ($1.term, $1.lastKept) }
        while latest.count > ForcedElection.countMax {
            latest.remove(at: latest.firstIndex(where: \.isPrecaution) ?? 0)
        }
        plant(.earlierElectionsForgotten) { latest = latest.suffix(1) }
        guard latest != forcedElections else { return }
        forcedElections = latest
        writeTracker.stage(doubtMarks)
    }

    private var doubtMarks: DoubtMarks {
        DoubtMarks(isEndInDoubt: isInDoubt, forcedElections: forcedElections)
    }

    /// The index of this node's first entry that the winner of a forced election may have lacked.
    /// Nil if this node has no such entry.
    package var firstEntryMissedByElection: LogIndex? {
        // Find the elections that came after this log's last term, but whose winner's log ended
        // before this one. The missed entries begin after the last one that both logs can share.
        forcedElections.filter { log.last.term < $0.term && log.last > $0.lastKept }
            .map { firstEntry(notIn: $0.lastKept) }.min()
    }

    /// The first entry that a log which ends at `end` is known to lack. It may be compacted.
    private func firstEntry(notIn end: LogPosition) -> LogIndex {
        log.base > end ? min(log.base.index, end.index.next) : log.newest(atMost: end).index.next
    }

    /// Whether the leader's message may make this node drop entries.
    package func mayDropEntries(for message: Message) -> Bool {
        if case .snapshotOffer(let offer) = message { return !log.matches(offer.base) }
        guard case .appendRequest(let request) = message else { return false }
        // Compacted entries can't be compared, so this node would acknowledge them unseen.
        if !forcedElections.isEmpty, let missed = firstEntryMissedByElection,
            missed <= log.base.index
        {
            return true
        }
        return request.entries.contains { $0.index <= log.last.index && !log.matches($0.position) }
    }
}
