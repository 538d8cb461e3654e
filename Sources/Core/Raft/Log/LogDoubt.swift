// Keeps a node that may have lost its last entries from helping to forget them.
//
// Raft relies on a voter to refuse a candidate that lacks an entry which the voter has
// acknowledged. A node that drops bad records at startup can't be sure of that (`LogScan.swift`).
// For example, A and B commit entry 20 while C is down. Then both lose power, and B's copy is
// damaged. B and C could now elect a leader without entry 20.
//
// Such a node is *in doubt*. It still has its term T, so it can only have lost entries that it
// acknowledged in T or before. It moves on to T + 1 at once, and votes only for a log that has all
// those entries. It can know that in two ways, and neither takes longer than an election:
//
// - It has heard every member in a later term, and the log is as new as all of theirs.
// - The log is as new as that of a former leader of T or a later term, which has kept running.
//
// A may never return, so an operator can end the wait, or limit it to `doubtTicks`. If B then votes
// for a log that may not be the newest, that is a *forced election* (`ForcedElections.swift`). Even
// then, B passes over no newer log that it hears, so a forced election loses only what silent
// members have.
//
// The doubt ends when the node has caught up with a leader. `Doubt.md` argues each of these rules,
// and a model checker explores them.

package import Primitives

/// What a member says about its log, four times a second.
package struct LogClaim: Hashable, Sendable {
    /// The member's part in elections.
    package struct Standing: Hashable, Sendable {
        /// The term on its disk, because a crash could take a later one back.
        package var term: Term
        /// Whether it has led the term of its last entry and stepped down, without a restart since.
        package var hasLed: Bool
        package var canCampaign: Bool
        /// Nil if it isn't in doubt.
        package var doubt: Doubt?
        package init(
            term: Term, hasLed: Bool = false, canCampaign: Bool = true, doubt: Doubt? = nil
        ) {
            self.term = term
            self.hasLed = hasLed
            self.canCampaign = canCampaign
            self.doubt = doubt
        }
    }

    /// The member's `LogDoubt`, as far as other nodes in doubt need it.
    package struct Doubt: Hashable, Sendable {
        package var term: Term
        package var waitedTicks: UInt32
        package init(term: Term, waitedTicks: UInt32) {
            self.term = term
            self.waitedTicks = waitedTicks
        }
    }

    /// The member's `lastPositionForVoting`.
    package var last: LogPosition
    package var isInDoubt: Bool
    package var standing: Standing
    package init(last: LogPosition, isInDoubt: Bool = false, standing: Standing) {
        self.last = last
        self.isInDoubt = isInDoubt
        self.standing = standing
    }
}

/// What a node in doubt knows of the other members' logs.
struct LogDoubt: Sendable {
    /// The latest term in which this node can have acknowledged an entry that it has lost.
    let term: Term
    /// Whether it is certain that none of the lost entries has changed the members.
    fileprivate let hasAllMemberChanges: Bool
    /// For how long a majority has been heard without a leader.
    fileprivate var waitedTicks: UInt32 = 0
    /// Whether an operator has ended the wait of this outage.
    fileprivate var isLossAccepted = false
    fileprivate var ticksWithLeader = 0
    /// Each member's latest claim.
    fileprivate var claims: [NodeID: LogClaim] = [:]
    /// The other members that are heard at the moment.
    fileprivate var heard: [NodeID] = []
    /// The end of a former leader's log, which has everything that this node has lost.
    fileprivate var formerLeadersEnd: LogPosition?
    /// The members, if a peer knows newer ones than this node's log has.
    fileprivate var newerMembers: (index: LogIndex, instances: [NodeInstance])?

    /// Once a leader has lasted for this long, the next outage has a wait of its own.
    fileprivate static let lastingLeaderTicks = 200

    init(term: Term, hasAllMemberChanges: Bool) {
        self.term = term
        self.hasAllMemberChanges = hasAllMemberChanges
    }
}

/// What a node stores on disk about its doubt, beside its log.
package struct DoubtMarks: Hashable, Sendable {
    /// Set if the log may have lost entries that this node acknowledged in this term or before.
    package var doubtTerm: Term?
    /// Oldest first.
    package var forcedElections: [ForcedElection]
    package init(doubtTerm: Term? = nil, forcedElections: [ForcedElection] = []) {
        self.doubtTerm = doubtTerm
        self.forcedElections = forcedElections
    }
}

extension Raft {
    /// Whether this node may lack entries that it had acknowledged before it started.
    package var isInDoubt: Bool { doubt != nil }

    /// Whether this node is in doubt, and hasn't given up waiting for silent members.
    package var awaitsAllLogs: Bool {
        guard let doubt else { return false }
        var isGivenUp = doubt.isLossAccepted
        // Planted bugs, which only the simulator can switch on.
        plant(.waitEndsUnasked) { isGivenUp = isGivenUp || doubt.waitedTicks >= 6_000 }
        plant(.acceptanceIgnored) { isGivenUp = false }
        return !isGivenUp && doubt.waitedTicks < configuration.doubtTicks
    }

    /// The members that may have this node's lost entries, if no log that could win is known to.
    package var awaitedMembers: [NodeID] {
        guard let doubt, awaitsAllLogs, leader == nil else { return [] }
        let candidates = doubt.heard.compactMap { doubt.claims[$0] }.filter(\.standing.canCampaign)
        let newest = candidates.map(\.last).reduce(lastPositionForVoting, max)
        guard !hasAllLostEntries(newest) else { return [] }
        return otherMembers(doubt).filter { member in
            !doubt.heard.contains(member)
                || lastAfterDoubtTerm(of: member, doubt).map { $0 > newest } ?? true
        }
    }

    /// Gives up waiting for `awaitedMembers`, and so gives up the entries that only they have.
    package mutating func acceptLoss() {
        if !awaitedMembers.isEmpty { doubt?.isLossAccepted = true }
    }

    /// What this node tells the others about its log.
    package func claim(canCampaign: Bool) -> LogClaim {
        let standing = LogClaim.Standing(
            term: syncedTerm, hasLed: ledTerm == log.last.term && role != .leader,
            canCampaign: canCampaign,
            doubt: doubt.map { LogClaim.Doubt(term: $0.term, waitedTicks: $0.waitedTicks) })
        return LogClaim(last: lastPositionForVoting, isInDoubt: isInDoubt, standing: standing)
    }

    /// Moves on to the next term, so that no leader goes on that has counted this node's lost
    /// entries as stored.
    mutating func leaveDoubtTerm(_ effects: inout RaftEffects) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.doubtKeepsTerm.isPlanted { return }
        guard let doubt, term <= doubt.term else { return }
        follow(term: doubt.term.next, effects: &effects)
        issueWrite(&effects)
    }

    /// Records the members that a peer knows to be committed. This node may have lost the entry
    /// that added some of them, and they may have the other copies of its later entries.
    package mutating func record(members: [NodeInstance], asOf index: LogIndex) {
        guard let doubt, index > doubt.newerMembers?.index ?? membershipIndex else { return }
        self.doubt?.newerMembers = (index, members)
        for member in members where !isCurrent(member, doubt) {
            self.doubt?.claims[member.node] = nil
        }
    }

    /// Records what a member says about its log.
    package mutating func record(
        _ claim: LogClaim, of member: NodeInstance, effects: inout RaftEffects
    ) {
        if let doubt, isCurrent(member, doubt) {
            self.doubt?.claims[member.node] = claim
            if !doubt.heard.contains(member.node) { self.doubt?.heard.append(member.node) }
            var isTrusted = claim.standing.hasLed && claim.last.term >= doubt.term
            plant(.deposedLeaderTrusted) { isTrusted = claim.standing.hasLed }
            plant(.latestLeaderIgnored) { isTrusted = false }
            if isTrusted, doubt.formerLeadersEnd == nil {
                self.doubt?.formerLeadersEnd = claim.last
            }
        }
        // A member in doubt needs this node's claim from its own new term. A learner that is still
        // receiving its first snapshot knows no members.
        guard claim.isInDoubt, membership.hasMember(member) || !isVoter else { return }
        if claim.standing.term > term {
            follow(term: claim.standing.term, effects: &effects)
            issueWrite(&effects)
        }
        // That term has deposed this node, which is likely to win again. So it campaigns at once.
        if ledTerm?.next == term, role == .follower(leader: nil), hardState.vote == nil {
            timer.shorten(to: configuration.heartbeatTicks)
        }
    }

    /// Lets time pass for a node in doubt.
    /// - Parameter heard: the nodes whose claims are arriving.
    package mutating func wait(ticks: Int, hearing heard: [NodeInstance]) {
        guard var doubt else { return }
        defer { self.doubt = doubt }
        let members = heard.filter { isCurrent($0, doubt) }.map(\.node)
        doubt.heard = members.filter { doubt.claims[$0] != nil }.sorted()
        guard leader == nil else {
            doubt.ticksWithLeader += ticks
            if doubt.ticksWithLeader >= LogDoubt.lastingLeaderTicks {
                (doubt.waitedTicks, doubt.isLossAccepted) = (0, false)
            }
            return
        }
        doubt.ticksWithLeader = 0
        var hearsMajority = voterSets.hasMajority { $0 == id || doubt.heard.contains($0) }
        // A peer's list doesn't say which of the newer members vote, so all of them count.
        if let newer = doubt.newerMembers, 2 * (doubt.heard.count + 1) > newer.instances.count {
            hearsMajority = true
        }
        plant(.minuteRunsAlone) { hearsMajority = true }
        guard hearsMajority else { return }
        // A node that comes late joins the others' wait, or the outage would last for both.
        var others = doubt.heard.compactMap { doubt.claims[$0]?.standing.doubt?.waitedTicks }
        plant(.waitNotShared) { others = [] }
        doubt.waitedTicks = others.reduce(UInt32(clamping: Int(doubt.waitedTicks) + ticks), max)
    }

    /// Whether the doubt, if any, lets this node vote for a log that ends at `last`.
    func doubtAllowsVote(for last: LogPosition) -> Bool {
        if Mutant.doubtIgnored.isPlanted { return true }
        guard let doubt, !hasAllLostEntries(last) else { return true }
        var passesOverNewerLog = doubt.heard.contains { member in
            guard let claim = doubt.claims[member], claim.last > last else { return false }
            return claim.standing.canCampaign
        }
        plant(.newerLogPassedOver) { passesOverNewerLog = false }
        return !awaitsAllLogs && !passesOverNewerLog
    }

    /// Whether a log that ends at `last` is known to have every entry that this node has lost.
    func hasAllLostEntries(_ last: LogPosition) -> Bool {
        guard let doubt else { return true }
        return isAtLeastAsNewAsFormerLeader(last, doubt) || isAtLeastAsNewAsAllVoters(last, doubt)
    }

    private func isAtLeastAsNewAsFormerLeader(_ last: LogPosition, _ doubt: LogDoubt) -> Bool {
        doubt.formerLeadersEnd.map { $0 <= last } ?? false
    }

    private func isAtLeastAsNewAsAllVoters(_ last: LogPosition, _ doubt: LogDoubt) -> Bool {
        otherMembers(doubt).allSatisfy { member in
            lastAfterDoubtTerm(of: member, doubt).map { $0 <= last } ?? false
        }
    }

    /// Where the member's log ends. Nil unless the member has left the doubt's term, because until
    /// then it may still get more of the entries that this node has lost.
    ///
    /// The same goes for the other members' doubts. Otherwise A could pass an entry on to B after
    /// B's claim, and lose it before its own claim, so that neither claim would show the entry.
    private func lastAfterDoubtTerm(of member: NodeID, _ doubt: LogDoubt) -> LogPosition? {
        guard let claim = doubt.claims[member] else { return nil }
        let latest = doubt.claims.values.compactMap(\.standing.doubt?.term).reduce(doubt.term, max)
        return claim.standing.term > latest ? claim.last : nil
    }

    /// Learners count too, because this node may have lost the entry that promoted them. If it
    /// hasn't, no learner's copy has helped to commit its lost entries. It then only considers the
    /// learners that have claimed to have entries.
    private func otherMembers(_ doubt: LogDoubt) -> [NodeID] {
        if let newer = doubt.newerMembers { return newer.instances.map(\.node).filter { $0 != id } }
        return voterSets.members.filter { member in
            let mayHaveVoted = voterSets.isVoter(member) || !doubt.hasAllMemberChanges
            return member != id && (mayHaveVoted || doubt.claims[member]?.last ?? .zero > .zero)
        }
    }

    /// A wiped member isn't current. It can't speak for its former disk, which may still exist.
    private func isCurrent(_ member: NodeInstance, _ doubt: LogDoubt) -> Bool {
        doubt.newerMembers?.instances.contains(member) ?? membership.hasMember(member)
    }

    /// Call this once the log has everything that a leader had committed after this node started.
    package mutating func endDoubt(effects: inout RaftEffects) {
        doubt = nil
        writeTracker.stage(doubtMarks)
        issueWrite(&effects)
    }

    var doubtMarks: DoubtMarks {
        DoubtMarks(doubtTerm: doubt?.term, forcedElections: forcedElections)
    }
}
