// The RPCs between Raft peers, as one-way messages. The Raft paper's RequestVote is `VoteRequest`,
// its AppendEntries is `AppendRequest`, and `SnapshotOffer` replaces InstallSnapshot. As in etcd,
// heartbeats are messages of their own. `Wire` turns them all into bytes.

package import Primitives

/// The messages between Raft peers: one payload per kind, each with the sender's term.
package enum Message: Hashable, Sendable {
    case voteRequest(VoteRequest)
    case voteResponse(VoteResponse)
    case appendRequest(AppendRequest)
    case appendResponse(AppendResponse)
    case heartbeat(Heartbeat)
    case heartbeatResponse(HeartbeatResponse)
    case readRequest(ReadRequest)
    case readResponse(ReadResponse)
    case timeoutNow(TimeoutNow)
    case snapshotOffer(SnapshotOffer)
}

/// The round of an election (thesis §9.6). Raw values are the encoding on the wire.
package enum VoteKind: UInt8, Sendable {
    /// A pre-vote asks without raising anybody's term. `term` is the term that the candidate would
    /// start.
    case preVote = 0
    case vote = 1
    /// A vote in a leadership transfer. The leader asked for it, so leader stickiness does not
    /// apply (thesis §3.10).
    case transfer = 2
}

/// RequestVote: a candidate asks for a vote. `last` is the end of its log, `lastLogTerm` and
/// `lastLogIndex` in the Raft paper (figure 2).
package struct VoteRequest: Hashable, Sendable {
    package var kind: VoteKind
    package var term: Term
    package var last: LogPosition
    package init(kind: VoteKind, term: Term, last: LogPosition) {
        self.kind = kind
        self.term = term
        self.last = last
    }
}

/// The answer to a request for a vote.
package struct VoteResponse: Hashable, Sendable {
    /// The voter's decision.
    package enum Verdict: UInt8, Sendable {
        case rejected = 0
        case granted = 1
    }
    /// The round that this answers.
    package var kind: VoteKind
    /// A granted pre-vote echoes the requested term. Every other answer carries the voter's own
    /// term.
    package var term: Term
    package var verdict: Verdict
    package init(kind: VoteKind, term: Term, verdict: Verdict) {
        self.kind = kind
        self.term = term
        self.verdict = verdict
    }
}

/// AppendEntries: the leader sends entries, or looks for the point where the logs diverge (Raft
/// paper, figure 2).
package struct AppendRequest: Hashable, Sendable {
    package var term: Term
    /// The entry just before `entries`: the paper's `prevLogTerm` and `prevLogIndex`.
    package var previous: LogPosition
    /// Consecutive, from `previous.index + 1`; empty for a probe.
    package var entries: [Entry]
    /// The leader's commitIndex: the paper's `leaderCommit`.
    package var commit: LogIndex
    package init(term: Term, previous: LogPosition, entries: [Entry], commit: LogIndex) {
        self.term = term
        self.previous = previous
        self.entries = entries
        self.commit = commit
    }
}

/// A follower's answer to an append, sent once the accepted entries are durable.
package struct AppendResponse: Hashable, Sendable {
    /// Whether the entries fit the follower's log.
    package enum Result: Hashable, Sendable {
        /// The follower's log matches the leader's up to here, durably.
        case accepted(match: LogIndex)
        /// The follower has no matching entry at `previous`. `hint` is the newest position in its
        /// log that can still match: at most `previous.index`, in a term not above `previous.term`.
        case rejected(previous: LogIndex, hint: LogPosition)
    }
    /// The follower's term.
    package var term: Term
    package var result: Result
    package init(term: Term, result: Result) {
        self.term = term
        self.result = result
    }
}

/// Number of a round of heartbeats. A round confirms leadership for the reads that were captured
/// before it.
package struct ReadRound: Hashable, Comparable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package static let zero = ReadRound(0)
    package var next: ReadRound { ReadRound(rawValue + 1) }
    package static func < (a: ReadRound, b: ReadRound) -> Bool { a.rawValue < b.rawValue }
}

/// Tells one follower that the leader is alive, or only that entries were committed.
package struct Heartbeat: Hashable, Sendable {
    package var term: Term
    /// The smaller of the receiver's matchIndex and the leader's commitIndex, so never beyond what
    /// the receiver is known to have.
    package var commit: LogIndex
    /// Zero if no answer is needed.
    package var round: ReadRound
    package init(term: Term, commit: LogIndex, round: ReadRound) {
        self.term = term
        self.commit = commit
        self.round = round
    }
}

/// A follower's answer. It counts for the reads of its round.
package struct HeartbeatResponse: Hashable, Sendable {
    package var term: Term
    package var round: ReadRound
    package init(term: Term, round: ReadRound) {
        self.term = term
        self.round = round
    }
}

/// Identifies a linearizable read. Chosen by the node that asks, and unique within its process.
package struct ReadID: Hashable, Comparable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package static func < (a: ReadID, b: ReadID) -> Bool { a.rawValue < b.rawValue }
}

/// A follower asks the leader for a read index on behalf of its clients.
package struct ReadRequest: Hashable, Sendable {
    package var term: Term
    package var id: ReadID
    package init(term: Term, id: ReadID) {
        self.term = term
        self.id = id
    }
}

/// The leader's answer to a `ReadRequest`.
package struct ReadResponse: Hashable, Sendable {
    package var term: Term
    package var id: ReadID
    /// The index that the reader must have applied before it answers. Nil if the leader can't
    /// confirm that it still leads.
    package var index: LogIndex?
    package init(term: Term, id: ReadID, index: LogIndex?) {
        self.term = term
        self.id = id
        self.index = index
    }
}

/// The leader tells its chosen successor to campaign at once (thesis §3.10).
package struct TimeoutNow: Hashable, Sendable {
    package var term: Term
    package init(term: Term) { self.term = term }
}

/// The leader's log no longer has the entries that a follower lacks, so the follower must take a
/// snapshot. The follower reports its position once it no longer needs one. (In the Raft paper, §7,
/// the leader sends the snapshot. Here the follower fetches it, so that a slow follower costs its
/// leader nothing.)
package struct SnapshotOffer: Hashable, Sendable {
    package var term: Term
    /// The leader's log begins after this entry.
    package var base: LogPosition
    package init(term: Term, base: LogPosition) {
        self.term = term
        self.base = base
    }
}
