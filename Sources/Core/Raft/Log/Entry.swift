// The basic data of Raft's log: an entry, its position (term and index), and the term and vote that
// are stored with the log.

package import Primitives

/// The meaning of an entry's data. Raw values are the encoding in the log and on the wire.
package enum EntryKind: UInt8, Sendable {
    /// The empty entry (no-op) that a new leader appends first (thesis §6.4). There is nothing to
    /// apply.
    case noop = 0
    /// A batch of commands, opaque to Raft.
    case commands = 1
    /// A membership, which takes effect when appended (thesis §4.1).
    case configuration = 2
}

/// One entry of the replicated log. The log, the disk and the network share `data` without copying
/// it.
package struct Entry: Hashable, Sendable {
    package var index: LogIndex
    package var term: Term
    package var kind: EntryKind
    package var data: [UInt8]

    package init(index: LogIndex, term: Term, kind: EntryKind, data: [UInt8]) {
        self.index = index
        self.term = term
        self.kind = kind
        self.data = data
    }

    /// The most data an entry may carry, so that an append message fits one frame.
    package static let dataBytesMax = 192 * 1_024

    /// An upper bound for an entry's size besides its data, in memory and in a message.
    package static let overheadBytes = 32

    /// The entry's size, as all limits in bytes count it.
    package var bytes: Int { data.count + Self.overheadBytes }

    package var position: LogPosition { LogPosition(term: term, index: index) }
}

/// The position of an entry. If two logs have an entry at the same position, they agree up to that
/// entry (Log Matching, Raft paper §5.3). Positions are ordered as §5.4.1 compares logs: by term,
/// then by index.
package struct LogPosition: Hashable, Comparable, Sendable {
    package var term: Term
    package var index: LogIndex

    package init(term: Term, index: LogIndex) {
        self.term = term
        self.index = index
    }

    /// Before the first entry.
    package static let zero = LogPosition(term: .zero, index: .zero)

    package static func < (a: LogPosition, b: LogPosition) -> Bool {
        a.term == b.term ? a.index < b.index : a.term < b.term
    }
}

/// The state besides the entries that must survive a crash: `currentTerm` and `votedFor` in the
/// Raft paper (figure 2, "persistent state").
package struct HardState: Hashable, Sendable {
    package var term: Term
    /// The candidate that this node voted for in `term`.
    ///
    /// A node whose data is wiped returns as a new incarnation with the same id, but only the id is
    /// stored here. That is safe, because two incarnations can't win the same term. Suppose that
    /// entry E removes the old one from the voters. The new one can only campaign once E is
    /// committed, so E is on a majority of the other voters. The old one would need votes from half
    /// of those. At least one of them has E and refuses, because the old log ends before E.
    package var vote: NodeID?

    package init(term: Term, vote: NodeID?) {
        self.term = term
        self.vote = vote
    }

    /// The state of a node that has never run.
    package static let initial = HardState(term: .zero, vote: nil)
}
