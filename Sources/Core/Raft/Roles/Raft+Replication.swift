// How a leader gets its entries to the other members. It keeps a `Progress` for each member, which
// decides what to send next. This file turns those decisions into effects, and feeds the answers
// back.
//
// A new leader doesn't know where a member's log stops matching its own, so it probes with one
// append at a time. Once an append is accepted, it sends further ones without waiting for answers.
// A window limits the messages and bytes in flight, so a slow member can't fill the leader's
// buffers.
//
// Recent entries come from memory. For older ones, the leader asks the host to read the log's files
// (`LogFetch`), and goes on with other work meanwhile. If the files no longer have them either, it
// offers a snapshot, which the member downloads by itself.
//
// Lost appends need no timer. When a member that is behind answers a heartbeat, the leader sends it
// an append, if necessary an empty one. The member rejects that append if something before it was
// lost, and the leader returns to probing.

package import Primitives

extension Raft {
    mutating func replicateToAll(_ effects: inout RaftEffects) {
        for slot in state.leading.peers.indices { replicate(to: slot, effects: &effects) }
    }

    /// Sends one member the entries that it lacks, as far as its window allows.
    private mutating func replicate(
        to slot: Int, withoutEntries: Progress.WithoutEntries = .commitIndex,
        effects: inout RaftEffects
    ) {
        let peer = state.leading.peers[slot].id
        var withoutEntries = withoutEntries
        while true {
            let step = state.leading.peers[slot].step(
                log, term: term, commit: commitIndex, bytesMax: configuration.appendBytesMax,
                withoutEntries: withoutEntries)
            switch step {
            case .append(let request): send(.appendRequest(request), to: peer, effects: &effects)
            case .commitIndex(let commit):
                // Send the commit index in a heartbeat without a round. Unlike an empty append,
                // that needs no answer.
                let heartbeat = Heartbeat(term: term, commit: commit, round: .zero)
                return send(.heartbeat(heartbeat), to: peer, effects: &effects)
            case .fetch(let fetch): return effects.fetches.append(fetch)
            case .offer(let base):
                let offer = SnapshotOffer(term: term, base: base)
                return send(.snapshotOffer(offer), to: peer, effects: &effects)
            case .wait: return
            }
            withoutEntries = .commitIndex
        }
    }

    /// Takes the entries that a `LogFetch` asked for. The host answers each fetch once. If the
    /// entries have been compacted in the meantime, it passes none.
    package mutating func fetched(
        _ fetch: LogFetch, entries: [Entry], effects: inout RaftEffects
    ) {
        guard case .leader = state, let slot = state.leading.slot(of: fetch.peer),
            state.leading.peers[slot].fetching == fetch.from
        else { return }
        // The log may have changed since. Only entries that are still in this log may be sent,
        // without a gap.
        var expected = fetch.from
        let usable = entries.prefix { entry in
            defer { expected = expected.next }
            return entry.index == expected && log.matches(entry.position)
        }
        let request = state.leading.peers[slot].step(
            log, fetched: Array(usable), term: term, commit: commitIndex)
        if let request { send(.appendRequest(request), to: fetch.peer, effects: &effects) }
        // If nothing could be read, this node tries again when the next heartbeat is answered.
        if state.leading.peers[slot].nextIndex != fetch.from {
            replicate(to: slot, effects: &effects)
        }
    }

    mutating func handle(
        _ response: AppendResponse, from peer: NodeID, effects: inout RaftEffects
    ) {
        guard response.term == term, case .leader = state,
            let slot = state.leading.slot(of: peer)
        else { return }
        switch response.result {
        case .accepted(let match):
            // No follower can have more of this term's log than its leader.
            guard match <= log.last.index else { return }
            state.leading.peers[slot].accept(match)
            advanceCommit(&effects)
            replicate(to: slot, effects: &effects)
            proceedWithTransfer(&effects)
        case .rejected(let previous, let hint):
            state.leading.peers[slot].reject(previous: previous, hint: hint, log: log)
            replicate(to: slot, effects: &effects)
        }
    }

    mutating func sendHeartbeats(_ effects: inout RaftEffects) {
        state.leading.ticksSinceHeartbeat = 0
        for slot in state.leading.peers.indices { sendHeartbeat(to: slot, effects: &effects) }
    }

    /// The host can send to this peer again. A leader sends a heartbeat at once, because a follower
    /// that has lost its leader's connection waits only `disconnectTicks` before it campaigns.
    package mutating func peerDidConnect(_ peer: NodeID, effects: inout RaftEffects) {
        guard case .leader = state, let slot = state.leading.slot(of: peer) else { return }
        sendHeartbeat(to: slot, effects: &effects)
    }

    /// Each heartbeat carries the newest round of reads, so any later heartbeat can replace a lost
    /// one.
    private mutating func sendHeartbeat(to slot: Int, effects: inout RaftEffects) {
        let peer = state.leading.peers[slot]
        // A follower may only commit entries that it is known to have (scylladb #10578).
        var commit = min(peer.matchIndex, commitIndex)
        // A planted bug, which only the simulator can switch on.
        plant(.heartbeatCommitUnbounded) { commit = commitIndex }
        let heartbeat = Heartbeat(term: term, commit: commit, round: state.leading.reads.newest)
        send(.heartbeat(heartbeat), to: peer.id, effects: &effects)
    }

    mutating func handle(
        _ response: HeartbeatResponse, from peer: NodeID, effects: inout RaftEffects
    ) {
        guard response.term == term, case .leader = state,
            let slot = state.leading.slot(of: peer)
        else { return }
        state.leading.peers[slot].didAnswerHeartbeat(response.round)
        confirmReads(&effects)
        if state.leading.peers[slot].matchIndex < log.last.index {
            var withoutEntries = Progress.WithoutEntries.probe
            plant(.lostWindowNotProbed) { withoutEntries = .commitIndex }
            replicate(to: slot, withoutEntries: withoutEntries, effects: &effects)
        }
    }
}
