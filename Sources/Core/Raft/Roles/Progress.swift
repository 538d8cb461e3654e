// Replication and flow control for one follower or learner, like etcd's `tracker.Progress`.
//
// Suppose that a new leader's log ends at index 20, and a follower's matches it up to 17. The
// leader probes, one append at a time, until the follower accepts. Now matchIndex is known, and
// further appends are pipelined: nextIndex runs ahead of matchIndex by as much as the window of
// appends in flight allows.

package import Primitives

/// A leader's view of one other member's log, and of the appends on their way there.
struct Progress: Sendable {
    /// How freely appends are sent.
    enum Phase {
        /// The last entry that both logs share isn't known yet (etcd's `StateProbe`). One append
        /// may be sent, and then the phase is `probed`.
        case probing
        /// The probe was sent. If it is accepted, the phase becomes `replicating`. If it is
        /// rejected, the phase returns to `probing`. It also does so at the next heartbeat
        /// response, in case the probe was lost.
        case probed
        /// Appends are pipelined within the window (etcd's `StateReplicate`). A rejection returns
        /// the phase to `probing`.
        case replicating
    }

    /// The message to send if no entry can be sent.
    enum WithoutEntries {
        /// The commit index, if the member doesn't know it yet and no append is on its way there.
        case commitIndex
        /// An empty append, after a heartbeat was answered. If all appends of a full window were
        /// lost, no answer would ever free the window. The member rejects this append, and probing
        /// starts again (etcd-io/raft, `maybeSendAppend`).
        case probe
    }

    /// What the leader should do next for this member.
    enum Step {
        case append(AppendRequest)
        /// The member has all entries up to here, but doesn't know that they are committed.
        case commitIndex(LogIndex)
        /// The entries are only in the log's files.
        case fetch(LogFetch)
        /// The entries were compacted, so the member is offered a snapshot. The log begins after
        /// this position.
        case offer(LogPosition)
        case wait
    }

    let id: NodeID
    /// The member's log is known to match durably up to here. INV-05: matchIndex < nextIndex.
    private(set) var matchIndex = LogIndex.zero
    /// The next entry to send.
    private(set) var nextIndex: LogIndex
    private(set) var phase = Phase.probing
    /// The first index of a `LogFetch` that the host has not answered yet.
    private(set) var fetching: LogIndex?
    private var inflights: Inflights
    /// The commit index in the last append or notice that was sent to the member.
    private var commitSent = LogIndex.zero
    /// The newest round of heartbeats that the member has answered.
    private(set) var answeredRound = ReadRound.zero
    /// Ticks since the last message from the member in this term.
    var silentTicks = 0
    /// Decides when a learner may be promoted. Unused for voters.
    var catchUp = CatchUp()

    init(id: NodeID, nextIndex: LogIndex, configuration: RaftConfiguration) {
        self.id = id
        self.nextIndex = nextIndex
        inflights = Inflights(
            messagesMax: configuration.inflightMessagesMax,
            bytesMax: configuration.inflightBytesMax)
    }

    /// Decides what to send now, and counts it as sent. If a member needs entries from below the
    /// log's base, it is offered a snapshot, and again each time it answers a heartbeat.
    mutating func step(
        _ log: LogView, term: Term, commit: LogIndex, bytesMax: Int,
        withoutEntries: WithoutEntries
    ) -> Step {
        guard fetching == nil, phase != .probed else { return .wait }
        // The next entry was compacted. As after a probe, send nothing more until an answer
        // arrives.
        guard nextIndex > log.base.index else {
            phase = .probed
            inflights.removeAll()
            return .offer(log.base)
        }
        var entries: [Entry] = []
        if nextIndex <= log.last.index, !isWindowFull {
            guard log.tail.contains(nextIndex) else {
                fetching = nextIndex
                return .fetch(LogFetch(peer: id, from: nextIndex, bytesMax: bytesMax))
            }
            entries = log.tail.batch(from: nextIndex, bytesMax: bytesMax)
        }
        if entries.isEmpty {
            switch withoutEntries {
            case .probe: break
            case .commitIndex:
                guard phase == .replicating, inflights.isEmpty, commitSent < commit else {
                    return .wait
                }
                commitSent = commit
                return .commitIndex(min(matchIndex, commit))
            }
        }
        return .append(send(entries, log, term: term, commit: commit))
    }

    /// The append with the entries that were fetched for `step`. Nil if they no longer fit.
    mutating func step(
        _ log: LogView, fetched entries: [Entry], term: Term, commit: LogIndex
    ) -> AppendRequest? {
        fetching = nil
        guard let first = entries.first, first.index == nextIndex, phase != .probed, !isWindowFull
        else { return nil }
        return send(entries, log, term: term, commit: commit)
    }

    private var isWindowFull: Bool { phase == .replicating && inflights.isFull }

    private mutating func send(
        _ entries: [Entry], _ log: LogView, term: Term, commit: LogIndex
    ) -> AppendRequest {
        let previous = nextIndex.previous
        guard let previousTerm = log.term(at: previous) else {
            invariantFailure("INV-05: \(id) next is \(nextIndex), log is \(log.base)...\(log.last)")
        }
        commitSent = commit
        switch phase {
        case .probing, .probed: phase = .probed
        case .replicating:
            if let last = entries.last?.index {
                nextIndex = last.next
                inflights.add(last: last, bytes: entries.reduce(0) { $0 + $1.bytes })
            }
        }
        return AppendRequest(
            term: term, previous: LogPosition(term: previousTerm, index: previous),
            entries: entries, commit: commit)
    }

    /// The member's log matches the leader's up to `index`. Late and repeated answers change
    /// nothing. They don't end probing either, because a member that ignores entries would then get
    /// a whole window of appends for each such answer. The probe's own answer is always beyond
    /// `matchIndex`.
    mutating func accept(_ index: LogIndex) {
        guard index > matchIndex else { return }
        matchIndex = index
        switch phase {
        case .probing, .probed:
            nextIndex = index.next
            phase = .replicating
        case .replicating:
            nextIndex = max(nextIndex, index.next)
            inflights.free(through: index)
        }
        invariant(matchIndex < nextIndex, "INV-05: \(id) match \(matchIndex), next \(nextIndex)")
    }

    /// The member has no matching entry at `previous`, and nothing beyond `hint` can match.
    mutating func reject(previous: LogIndex, hint: LogPosition, log: LogView) {
        switch phase {
        case .probing, .probed:
            // Ignore a late rejection that doesn't answer the current probe.
            guard previous == nextIndex.previous, previous > matchIndex else { return }
            // Go back to the newest entry that can still match. Below the log's base, no terms can
            // be compared, so the hint is taken as it is.
            let lastCandidate =
                hint.index < log.base.index ? hint.index : log.newest(atMost: hint).index
            // Go back by at least one entry, but not into the part that is known to match.
            nextIndex = max(matchIndex.next, min(previous, lastCandidate.next))
        case .replicating:
            guard previous > matchIndex else { return }
            nextIndex = matchIndex.next
            inflights.removeAll()
        }
        phase = .probing
    }

    /// The member answered a heartbeat, so everything sent before has arrived or is lost.
    mutating func didAnswerHeartbeat(_ round: ReadRound) {
        answeredRound = max(answeredRound, round)
        if phase == .probed { phase = .probing }
    }
}

/// A leader's knowledge of another member.
package struct PeerStatus: Hashable, Sendable {
    /// Whether a member answers.
    package enum Health: Hashable, Sendable {
        case healthy
        /// Nothing was heard from it for longer than the shortest election timeout.
        case silent
    }
    package let id: NodeID
    /// The member's log is known to match durably up to here.
    package let matchIndex: LogIndex
    package let health: Health

    package init(id: NodeID, matchIndex: LogIndex, health: Health) {
        self.id = id
        self.matchIndex = matchIndex
        self.health = health
    }
}

/// The appends on their way to one follower, oldest first. Their number and their bytes are
/// limited.
struct Inflights: Sendable {
    private struct Append: Sendable {
        let last: LogIndex
        let bytes: Int
    }
    private var appends: Ring<Append>
    private var bytes = 0
    private let bytesMax: Int

    init(messagesMax: Int, bytesMax: Int) {
        appends = Ring(capacity: messagesMax)
        self.bytesMax = bytesMax
    }

    var isEmpty: Bool { appends.isEmpty }
    var isFull: Bool { appends.isFull || bytes >= bytesMax }

    /// Must not be called when the window is full.
    mutating func add(last: LogIndex, bytes added: Int) {
        let fits = appends.offer(Append(last: last, bytes: added))
        invariant(fits, "INV-11: an append of \(added) bytes beyond a full window")
        bytes += added
    }

    /// Removes the appends that end at or below an acknowledged index, because they have arrived.
    mutating func free(through match: LogIndex) {
        while let first = appends.first, first.last <= match {
            bytes -= first.bytes
            _ = appends.popFirst()
        }
    }

    mutating func removeAll() {
        while appends.popFirst() != nil {}
        bytes = 0
    }
}

/// How a learner catches up. A round ends when the learner has everything that the leader had when
/// the round began. If a round is shorter than an election timeout, the learner would not hold up
/// commits as a voter (thesis §4.2.1).
struct CatchUp: Sendable {
    /// The end of the log when the round began. Nil before the first round.
    private var goal: LogIndex?
    private var ticks = 0
    private(set) var keepsPace = false

    mutating func tick(match: LogIndex, last: LogIndex, ticksMax: Int) {
        ticks += 1
        if let goal {
            guard match >= goal else {
                if ticks > ticksMax { keepsPace = false }
                return
            }
            keepsPace = ticks <= ticksMax
        }
        goal = last
        ticks = 0
    }
}
