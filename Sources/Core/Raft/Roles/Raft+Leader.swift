// What a leader does, from its first entry until it steps down or hands over.
// `Raft+Replication.swift` sends the entries, and this file decides when they are committed.
//
// `propose` sends an entry to the followers and to the leader's own disk at the same time, so a
// commit waits for one sync rather than two in a row (thesis §10.2.1). The majority needn't include
// the leader. If its disk is slow, `commitIndex` can therefore be ahead of `durableIndex`.
//
// A new leader has every committed entry, but doesn't know which of its last entries those are.
// Counting copies wouldn't tell it, because an entry of an earlier term can still be replaced even
// if a majority has it. So the leader begins by appending an entry of its own term. Committing that
// entry commits everything before it. Linearizable reads and membership changes wait for this
// moment (`hasCommittedInTerm`).
//
// A proposal has no result of its own. If the leader is deposed, its successor may either commit
// the entry or replace it. The host finds out by looking at what is committed at that index.

package import Primitives

/// Why a proposal was rejected. Nothing was written.
package enum ProposalError: Error, Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// Another node is taking over leadership.
    case transferring(to: NodeID)
    /// Too many bytes are waiting to be committed.
    case uncommittedBytesFull
}

/// Why a leadership transfer was not started.
package enum TransferError: Error, Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// The target is this node, or not a voter.
    case unfitTarget
    /// Another transfer is in progress.
    case transferring(to: NodeID)
}

extension Raft {
    /// Appends an entry with at most `Entry.dataBytesMax` of data to the log. The entry is
    /// committed if `commitIndex` reaches the returned position's index while the term there is
    /// still the same.
    package mutating func propose(
        _ data: [UInt8], effects: inout RaftEffects
    ) throws(ProposalError) -> LogPosition {
        invariant(data.count <= Entry.dataBytesMax, "INV-09: \(data.count) bytes in an entry")
        guard case .leader = state else { throw .notLeader(leader: leader) }
        if let transfer = state.leading.transfer { throw .transferring(to: transfer.target) }
        let entry = Entry(index: log.last.index.next, term: term, kind: .commands, data: data)
        let uncommitted = state.leading.uncommittedBytes
        guard uncommitted == 0 || uncommitted + entry.bytes <= configuration.uncommittedBytesMax
        else { throw .uncommittedBytesFull }
        defer { issueWrite(&effects) }
        state.leading.uncommittedBytes += entry.bytes
        appendToLog([entry])
        replicateToAll(&effects)
        return entry.position
    }

    /// Makes a leader a follower without a leader, and makes a candidate give up. The host calls
    /// this if the node's disk stalls or its clock differs. Set `eligibility` as well, or the node
    /// may soon campaign again.
    package mutating func stepDown(effects: inout RaftEffects) {
        defer { issueWrite(&effects) }
        switch state {
        case .leader, .candidate, .preCandidate: becomeFollower(of: nil, effects: &effects)
        case .follower: break
        }
    }

    /// Called for each tick of the host's clock.
    package mutating func tick(effects: inout RaftEffects) {
        defer { issueWrite(&effects) }
        guard case .leader = state else {
            // A candidate whose own vote is still waiting for the disk has not asked anybody yet.
            // Another term would have to wait for the disk, too, so a node with a slow disk could
            // never win.
            if case .candidate = state, !writeTracker.isHardStateSynced { return }
            if timer.tick() { campaign(effects: &effects) }
            return
        }
        let tick = state.leading.tick(voterSets, configuration)
        // CheckQuorum: a leader without a quorum can't commit, and only keeps others from leading
        // (thesis §6.2).
        guard tick != .lostQuorum else { return becomeFollower(of: nil, effects: &effects) }
        proceedWithMembers(&effects)
        if tick == .heartbeat { sendHeartbeats(&effects) }
    }

    mutating func becomeLeader(_ effects: inout RaftEffects) {
        // A new cluster's first entry must name every member's data directory (its incarnation). If
        // one is still unknown, this node can't lead.
        guard let firstEntry = termStartEntry else {
            return becomeFollower(of: nil, effects: &effects)
        }
        ledTerm = term
        appendToLog([firstEntry])
        let peers = voterSets.members.filter { $0 != id }.map {
            Progress(id: $0, nextIndex: firstEntry.index, configuration: configuration)
        }
        let reads = ReadQueue(waitingMax: configuration.waitingReadsMax)
        become(
            .leader(Leader(id: id, peers: peers, termStartIndex: firstEntry.index, reads: reads)))
        replicateToAll(&effects)
    }

    /// "If there exists an N > commitIndex such that a majority of matchIndex ≥ N, and log[N].term
    /// == currentTerm: set commitIndex = N" (Raft paper, figure 2). Entries of older terms are only
    /// committed together with a newer one, never by counting copies (figure 8). The leader counts
    /// like any other voter, once the entry is on its own disk.
    mutating func advanceCommit(_ effects: inout RaftEffects) {
        var own = writeTracker.durableIndex
        // A planted bug, which only the simulator can switch on.
        plant(.ownCopyUnsynced) { own = log.last.index }
        let quorumIndex = state.leading.indexReachedByQuorum(voterSets, own: own)
        guard quorumIndex > commitIndex else { return }
        var isOfCurrentTerm = log.term(at: quorumIndex) == term
        plant(.oldTermsCounted) { isOfCurrentTerm = true }
        guard isOfCurrentTerm else { return }
        state.leading.uncommittedBytes -= proposedBytes(after: commitIndex, through: quorumIndex)
        let hadCommittedInTerm = hasCommittedInTerm
        commitIndex = quorumIndex
        memberships.commit(through: quorumIndex)
        invariant(
            commitIndex <= log.last.index && state.leading.uncommittedBytes >= 0,
            "INV-03: commit \(commitIndex), log ends at \(log.last), \(state.leading) bytes")
        // Reads have waited for the term's first commit, and can begin now.
        if !hadCommittedInTerm { confirmReads(&effects) }
        replicateToAll(&effects)
        notifyRemovedMembers(&effects)
    }

    /// Bytes of this term's proposals in a range of the log that wasn't committed before. These
    /// entries are still in memory, because `releaseEntries` removes only committed ones.
    private func proposedBytes(after: LogIndex, through: LogIndex) -> Int {
        let from = max(after, state.leading.termStartIndex).next
        guard from <= through else { return 0 }
        return log.tail[from, through.next].reduce(0) { $0 + $1.bytes }
    }
}

// Leadership transfer: thesis §3.10.
extension Raft {
    /// Rejects new proposals, brings the target up to date and asks it to campaign. If this takes
    /// longer than the longest election timeout, the transfer is abandoned and proposals are
    /// accepted again.
    package mutating func transferLeadership(
        to target: NodeID, effects: inout RaftEffects
    ) throws(TransferError) {
        guard case .leader = state else { throw .notLeader(leader: leader) }
        guard target != id, voterSets.isVoter(target) else { throw .unfitTarget }
        if let transfer = state.leading.transfer { throw .transferring(to: transfer.target) }
        state.leading.transfer = LeadershipTransfer(target: target)
        proceedWithTransfer(&effects)
    }

    /// The best target for a leadership transfer: among the voters that respond and are fit, the
    /// one with the highest matchIndex. Voters that did not take over when asked are the last
    /// choice.
    package func bestSuccessor(where isFit: (NodeID) -> Bool = { _ in true }) -> NodeID? {
        guard case .leader(let leader) = state else { return nil }
        let voters = peers.filter {
            $0.health == .healthy && voterSets.isVoter($0.id) && !skewedMembers.contains($0.id)
                && isFit($0.id)
        }
        let untried = voters.filter { !leader.failedSuccessors.contains($0.id) }
        let willing = untried.filter { !lastChoices.contains($0.id) }
        return (willing.isEmpty ? untried : willing).max { $0.matchIndex < $1.matchIndex }?.id
            ?? leader.failedSuccessors.first { id in voters.contains { $0.id == id } }
    }

    /// Asks the target to campaign, once, when it has every entry.
    mutating func proceedWithTransfer(_ effects: inout RaftEffects) {
        guard var transfer = state.leading.transfer, transfer.stage == .catchingUp,
            let slot = state.leading.slot(of: transfer.target),
            state.leading.peers[slot].matchIndex == log.last.index
        else { return }
        transfer.stage = .asked
        state.leading.transfer = transfer
        send(.timeoutNow(TimeoutNow(term: term)), to: transfer.target, effects: &effects)
    }
}
