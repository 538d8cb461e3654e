// How a follower makes its log match the leader's (Raft paper §5.3 and figure 2).
//
// Each append names the index and term of the entry just before the new ones. The follower accepts
// the append only if it has that entry. A leader creates at most one entry for each index, so by
// induction, two logs that share an entry also share everything before it. If the check fails, the
// follower sends a hint, and the leader tries again from an earlier entry.
//
// An append proves only that the logs match up to its last entry. Beyond that, the follower may
// have newer entries from this leader, or leftovers from a deposed one. So it doesn't remove those
// entries unless they conflict, and it neither acknowledges nor commits them on the strength of
// this append.
//
// The code below seems to acknowledge entries before they are written. In fact, `send` holds each
// acceptance back until the log is on disk (`MessagesAwaitingSync`).

import Primitives

extension Raft {
    /// Follows the sender of a leader's message.
    /// - Returns: false, and changes nothing, if the message isn't from the current term.
    private mutating func acceptLeader(
        _ sender: NodeID, of messageTerm: Term, effects: inout RaftEffects
    ) -> Bool {
        guard messageTerm == term else { return false }
        if case .leader = state {
            invariantFailure("INV-01: \(sender) and \(id) both lead term \(term)")
        }
        becomeFollower(of: sender, effects: &effects)
        timer.restart()
        return true
    }

    mutating func handle(
        _ request: AppendRequest, from sender: NodeID, effects: inout RaftEffects
    ) {
        let previous = request.previous
        guard isWellFormed(request) else { return }
        guard acceptLeader(sender, of: request.term, effects: &effects) else {
            // The sender is a deposed leader, and the rejection tells it the current term. It might
            // never learn that otherwise, because pre-votes don't spread terms (etcd #8501).
            reject(previous.index, hint: .zero, to: sender, effects: &effects)
            return
        }
        guard previous.index >= log.base.index else {
            // This node has compacted the entry before the new ones. Compacted entries were
            // committed, so the leader has them, too, and can go on from this node's commit index.
            // That isn't true if they come from the restored backup of another cluster.
            if !hasOnlyRestoredEntries { accept(commitIndex, from: sender, effects: &effects) }
            return
        }
        // The consistency check (Raft paper §5.3).
        var hasPrevious = log.matches(previous)
        // A planted bug, which only the simulator can switch on.
        plant(.previousNotCompared) { hasPrevious = previous.index <= log.last.index }
        guard hasPrevious else {
            reject(
                previous.index, hint: log.newest(atMost: previous), to: sender, effects: &effects)
            return
        }
        guard store(request.entries, effects: &effects) else { return }
        let verified = request.entries.last?.index ?? previous.index
        var newCommit = min(request.commit, verified)
        plant(.commitBeyondVerified) { newCommit = min(request.commit, log.last.index) }
        commit(through: newCommit)
        accept(verified, from: sender, effects: &effects)
    }

    /// Whether entries are consecutive, terms never fall (openraft #1795: a leader's failing disk
    /// left a gap), and memberships can be read. A membership in a newer version's format must not
    /// take effect here.
    private func isWellFormed(_ request: AppendRequest) -> Bool {
        var position = request.previous
        for entry in request.entries {
            guard entry.index == position.index.next, entry.term >= position.term,
                entry.kind != .configuration || ClusterMembership(decoding: entry.data) != nil
            else { return false }
            position = entry.position
        }
        return position.term <= request.term
    }

    /// Skips entries that are already there, because a late append may end before entries that a
    /// newer one brought. Removes entries only from the first conflict on.
    /// - Returns: false if the leader lacks an entry that this node knows to be committed.
    private mutating func store(_ entries: [Entry], effects: inout RaftEffects) -> Bool {
        // Don't keep `log` in a variable here. With a second reference, the append below would copy
        // all its entries.
        var firstNew = entries.firstIndex { !log.matches($0.position) }
        plant(.truncateOnOverlap) {
            firstNew = entries.firstIndex { !log.matches($0.position) || $0.index > commitIndex }
        }
        guard let firstNew else { return true }
        let index = entries[firstNew].index
        if index <= log.last.index {
            guard index > commitIndex else {
                effects.entryMissingAtLeader = index
                return false
            }
            log.truncate(from: index)
            memberships.truncate(from: index)
            writeTracker.stage(truncateFrom: index)
        }
        appendToLog(firstNew == 0 ? entries : Array(entries[firstNew...]))
        return true
    }

    /// The leader says that entries up to `index` are committed.
    private mutating func commit(through index: LogIndex) {
        guard index > commitIndex else { return }
        invariant(index <= log.last.index, "INV-03: commit \(index), log ends at \(log.last)")
        commitIndex = index
        memberships.commit(through: index)
    }

    private mutating func accept(
        _ match: LogIndex, from leader: NodeID, effects: inout RaftEffects
    ) {
        let response = AppendResponse(term: term, result: .accepted(match: match))
        send(.appendResponse(response), to: leader, effects: &effects)
    }

    private mutating func reject(
        _ previous: LogIndex, hint: LogPosition, to leader: NodeID, effects: inout RaftEffects
    ) {
        let response = AppendResponse(
            term: term, result: .rejected(previous: previous, hint: hint))
        send(.appendResponse(response), to: leader, effects: &effects)
    }

    mutating func handle(
        _ heartbeat: Heartbeat, from sender: NodeID, effects: inout RaftEffects
    ) {
        if acceptLeader(sender, of: heartbeat.term, effects: &effects) {
            // The leader limits a heartbeat's commit index to what this node has acknowledged
            // (`sendHeartbeat`). So if the log ends before it, this node's disk has lost entries.
            var hasEntry = heartbeat.commit <= log.last.index
            plant(.heartbeatCommitUnbounded) { hasEntry = true }
            guard hasEntry else {
                effects.lostEntry = heartbeat.commit
                return
            }
            commit(through: min(heartbeat.commit, log.last.index))
        }
        // A heartbeat without a round only carries the commit index, and needs no answer.
        guard heartbeat.round > .zero else { return }
        let response = HeartbeatResponse(term: term, round: heartbeat.round)
        send(.heartbeatResponse(response), to: sender, effects: &effects)
    }

    /// This node needs no snapshot if it has committed the offer's entry or has exactly that entry.
    /// Up to there its log and the leader's are the same, so replication can continue.
    mutating func handle(
        _ offer: SnapshotOffer, from sender: NodeID, effects: inout RaftEffects
    ) {
        guard acceptLeader(sender, of: offer.term, effects: &effects) else { return }
        // This node has committed another entry at that index, so the leader's log has lost data.
        if offer.base.index <= commitIndex, offer.base.index >= log.base.index,
            !log.matches(offer.base), !hasOnlyRestoredEntries
        {
            effects.entryMissingAtLeader = offer.base.index
            return
        }
        guard commitIndex >= offer.base.index || log.matches(offer.base) else {
            effects.snapshotSource = sender
            return
        }
        // Entries from another cluster's backup say nothing about this leader's log.
        guard !hasOnlyRestoredEntries else { return }
        accept(max(commitIndex, offer.base.index), from: sender, effects: &effects)
    }

    /// The leader wants this node to take over, without a pre-vote or a timeout (thesis §3.10).
    mutating func handle(
        _ request: TimeoutNow, from sender: NodeID, effects: inout RaftEffects
    ) {
        guard request.term == term, leader == sender, mayCampaign else { return }
        becomeCandidate(.transfer, effects: &effects)
    }
}
