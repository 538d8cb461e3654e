// Keeps a node that may have lost its last entries from helping to forget them.
//
// Raft relies on a voter to refuse a candidate that lacks an entry which the voter has
// acknowledged. A node that drops a bad last record at startup can't be sure of that
// (`LogScan.swift`). For example, A and B commit entry 20 while C is down. Then both lose power,
// and B's copy is damaged. B and C could now elect a leader without entry 20.
//
// So a node in doubt votes only once it has heard from every voter, and only for a log that is as
// new as all of theirs. A has entry 20, so its log is the newest. If all machines return, this
// takes no longer than any election. The doubt ends when the node has caught up with a leader.
//
// A may never return, so B stops waiting after a minute. If B then votes for a log that may not be
// the newest, that is a *forced election*. The members store it and tell each other. If A comes
// back and the leader wants to replace its entries, A halts instead of dropping them.

package import Primitives

/// What a node in doubt knows of the other members' logs.
struct LogDoubt: Sendable {
    /// How long the node still waits for the others.
    fileprivate var ticksLeft: Int
    /// The last entry that each member has reported.
    fileprivate var lastPositions: [NodeID: LogPosition] = [:]

    /// The number of terms that a node skips when it stops waiting. It may also have lost the
    /// record of a newer term. If a forced election reused that term, two different entries could
    /// have the same term and index, and Raft would take them for the same entry.
    fileprivate static let skippedTerms: UInt64 = 1_000

    init(_ configuration: RaftConfiguration) { ticksLeft = configuration.doubtTicks }
}

/// An election whose winner may have lacked committed entries.
package struct ForcedElection: Hashable, Sendable {
    package var term: Term
    /// The candidate's last entry.
    package var lastKept: LogPosition
    package init(term: Term, lastKept: LogPosition) {
        (self.term, self.lastKept) = (term, lastKept)
    }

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
        (self.isEndInDoubt, self.forcedElections) = (isEndInDoubt, forcedElections)
    }
}

extension Raft {
    /// Whether this node may lack entries that it had acknowledged before it started.
    package var isInDoubt: Bool { doubt != nil }

    /// Whether this node is in doubt, and still refuses to vote without having heard all logs.
    package var awaitsAllLogs: Bool { doubt.map { $0.ticksLeft > 0 } ?? false }

    /// Records where a member says that its log ends (its `lastPositionForVoting`).
    package mutating func record(logEnd: LogPosition, of member: NodeID) {
        doubt?.lastPositions[member] = logEnd
    }

    mutating func tickDoubt(_ effects: inout RaftEffects) {
        guard awaitsAllLogs else { return }
        doubt?.ticksLeft -= 1
        // If the wait has just ended without a leader, skip the terms that may have been lost.
        guard !awaitsAllLogs, leader == nil else { return }
        follow(term: Term(term.rawValue + LogDoubt.skippedTerms), effects: &effects)
    }

    /// Whether the doubt, if any, lets this node vote for a log that ends at `last`.
    func doubtAllowsVote(for last: LogPosition) -> Bool {
        // A planted bug, which only the simulator can switch on.
        if Mutant.doubtIgnored.isPlanted { return true }
        return !awaitsAllLogs || isAtLeastAsNewAsAllVoters(last)
    }

    /// Records a forced election if this node votes for a log that may not be the newest. Called
    /// when this node votes in the current term, for itself or for another.
    mutating func recordVote(for last: LogPosition) {
        guard isInDoubt, !awaitsAllLogs, !isAtLeastAsNewAsAllVoters(last) else { return }
        store(forcedElections + [ForcedElection(term: term, lastKept: last)])
    }

    /// Whether all other voters have reported their logs, and none of them ends after `last`.
    private func isAtLeastAsNewAsAllVoters(_ last: LogPosition) -> Bool {
        voterSets.members.allSatisfy { member in
            member == id || !voterSets.isVoter(member)
                || doubt?.lastPositions[member].map { $0 <= last } ?? false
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
        let sorted = Set(elections).sorted { ($0.term, $0.lastKept) < ($1.term, $1.lastKept) }
        let latest = Array(sorted.suffix(ForcedElection.countMax))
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
        // Find an election that came after this log's last term, but whose winner's log ended
        // before this one. The missed entries begin after the last one that both logs can share.
        forcedElections.first { log.last.term < $0.term && log.last > $0.lastKept }
            .map { log.newest(atMost: $0.lastKept).index.next }
    }

    /// Whether the leader's message may make this node drop entries.
    package func mayDropEntries(for message: Message) -> Bool {
        if case .snapshotOffer(let offer) = message { return !log.matches(offer.base) }
        guard case .appendRequest(let request) = message else { return false }
        return request.entries.contains { $0.index <= log.last.index && !log.matches($0.position) }
    }
}
