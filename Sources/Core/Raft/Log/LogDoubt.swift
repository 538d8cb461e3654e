// Keeps a node that may have lost its last entries from helping to forget them.
//
// Raft relies on a voter to refuse a candidate that lacks an entry which the voter has
// acknowledged. A node that drops a bad last record at its start can't be sure of that
// (`LogScan.swift`). For example, A and B commit entry 20 while C is down. Then both lose power,
// and B's copy is damaged. B and C could now elect a leader without entry 20.
//
// So a node in doubt votes only once it has heard from every voter, and only for a log that is as
// new as all of theirs. A has entry 20, so its log is the newest. If all machines return, this
// takes no longer than any election. The doubt ends when the node has caught up with a leader.
//
// A may never return, so B stops waiting after a minute. If B then votes without having heard all
// logs, the members tell each other of that *forced election*. If A comes back, it sees that the
// cluster went on without some of its entries, and ends instead of dropping them.

package import Primitives

/// What a node in doubt knows of the other members' logs.
struct LogDoubt: Sendable {
    /// How long the node still waits for the others.
    fileprivate var ticksLeft: Int
    /// The last entry that each member has reported.
    fileprivate var ends: [NodeID: LogPosition] = [:]
    /// The latest term in which this node has voted for a log that may not be the newest.
    fileprivate var forcedTerm: Term?

    init(_ configuration: RaftConfiguration) { ticksLeft = configuration.doubtTicks }
}

/// An election whose winner may have lacked committed entries.
package struct ForcedElection: Hashable, Sendable {
    package var term: Term
    /// The last entry of an earlier term that the cluster has kept.
    package var lastKept: LogPosition
    package init(term: Term, lastKept: LogPosition) {
        (self.term, self.lastKept) = (term, lastKept)
    }
}

extension Raft {
    /// Whether this node may lack entries that it had acknowledged before its start.
    package var isInDoubt: Bool { doubt != nil }

    /// Whether this node is in doubt, and still refuses to vote without having heard all logs.
    package var awaitsAllLogs: Bool { doubt.map { $0.ticksLeft > 0 } ?? false }

    /// Takes a member's report of its `electoralLast`.
    package mutating func record(logEnd: LogPosition, of member: NodeID) {
        doubt?.ends[member] = logEnd
    }

    mutating func tickDoubt() {
        if awaitsAllLogs { doubt?.ticksLeft -= 1 }
    }

    /// Whether the doubt, if any, lets this node vote for a log that ends at `last`.
    func doubtAllowsVote(for last: LogPosition) -> Bool {
        if Mutant.doubtIgnored.isPlanted { return true }
        return !awaitsAllLogs || isNewestOfAll(last)
    }

    /// Called when this node votes in the current term, for itself or for another.
    mutating func recordVote(for last: LogPosition) {
        guard isInDoubt, !awaitsAllLogs, !isNewestOfAll(last) else { return }
        let term = term
        doubt?.forcedTerm = term
    }

    private func isNewestOfAll(_ last: LogPosition) -> Bool {
        voterSets.members.allSatisfy { member in
            member == id || !voterSets.isVoter(member)
                || doubt?.ends[member].map { $0 <= last } ?? false
        }
    }

    /// Call this once the log has everything that a leader had committed after this node's start.
    /// - Returns: the election that this node has forced, if any.
    package mutating func endDoubt(effects: inout RaftEffects) -> ForcedElection? {
        guard let ended = doubt.take() else { return nil }
        writeTracker.stageEndOfDoubt()
        issueWrite(&effects)
        guard let term = ended.forcedTerm, let kept = lastEntry(before: term) else { return nil }
        return ForcedElection(term: term, lastKept: kept)
    }

    /// Whether this node has entries that the winner of that election lacked.
    package func hasEntries(missedBy election: ForcedElection) -> Bool {
        lastEntry(before: election.term).map { $0 > election.lastKept } ?? false
    }

    /// Nil if the log no longer has an entry of an earlier term.
    private func lastEntry(before term: Term) -> LogPosition? {
        guard term > .zero else { return nil }
        let limit = LogPosition(term: Term(term.rawValue - 1), index: log.last.index)
        let last = log.newest(atMost: limit)
        return last.term < term ? last : nil
    }

    /// Whether the leader's message may make this node drop entries.
    package func mayDropEntries(for message: Message) -> Bool {
        if case .snapshotOffer(let offer) = message { return !log.matches(offer.base) }
        guard case .appendRequest(let request) = message else { return false }
        return request.entries.contains { $0.index <= log.last.index && !log.matches($0.position) }
    }
}
