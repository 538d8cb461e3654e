// Remembers the elections whose winner may have lacked committed entries (`LogDoubt.swift`).
//
// The members store each such election and tell each other. So a node that returns with the only
// copy of an entry knows that the leader may lack it, and doesn't drop it in silence.

package import Primitives

/// An election whose winner may have lacked committed entries.
package struct ForcedElection: Hashable, Sendable {
    package var term: Term
    /// The candidate's last entry.
    package var lastKept: LogPosition
    package init(term: Term, lastKept: LogPosition) {
        self.term = term
        self.lastKept = lastKept
    }

    /// Whether version 0.6.0 has recorded the election although it trusted the winner. Nobody is
    /// warned of such an election, but a member with later entries still keeps them.
    package var isPrecaution: Bool { lastKept.index == LogIndex(UInt64(Int64.max)) }

    /// A node remembers the latest ones, up to this number.
    package static let countMax = 8
}

extension Raft {
    /// Records a forced election if this node votes for a log that may not be the newest. Called
    /// when this node votes in the current term, for itself or for another.
    mutating func recordVote(for last: LogPosition) {
        guard !hasAllLostEntries(last) else { return }
        store(forcedElections + [ForcedElection(term: term, lastKept: last)])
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
        // A planted bug, which only the simulator can switch on.
        plant(.earlierElectionsForgotten) { latest = latest.suffix(1) }
        guard latest != forcedElections else { return }
        forcedElections = latest
        writeTracker.stage(doubtMarks)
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
