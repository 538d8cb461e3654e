// What Raft and the log on disk exchange: the writes that Raft requests, the report that they are
// synced, and the state that the log returns at startup.

package import Primitives

/// A write's sequence number. Each write of this process gets the next id, and ids are never
/// reused. An entry can be replaced while it is being written, so its index wouldn't say which of
/// the two writes has been synced.
package struct WriteID: Hashable, Comparable, Sendable {
    package var rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package static let zero = WriteID(0)
    package var next: WriteID { WriteID(rawValue + 1) }
    package static func < (a: WriteID, b: WriteID) -> Bool { a.rawValue < b.rawValue }
}

/// One write to the log: first the term and vote, then the truncation, then the entries. All three
/// share one sequence of writes, which are carried out in the order of their ids.
package struct LogWrite: Hashable, Sendable {
    package var id: WriteID
    package var hardState: HardState?
    /// Entries from this index on are removed before `entries` are appended.
    package var truncateFrom: LogIndex?
    /// Consecutive. The first follows the log's last entry after the truncation.
    package var entries: [Entry]
    /// What the node must remember about entries that it may have lost. Nil if that is unchanged.
    package var marks: DoubtMarks?

    package init(
        id: WriteID, hardState: HardState?, truncateFrom: LogIndex?, entries: [Entry]
    ) {
        self.id = id
        self.hardState = hardState
        self.truncateFrom = truncateFrom
        self.entries = entries
    }
}

/// The log's report that every write up to `upTo` is on stable storage. It releases the messages
/// that wait for the disk, so only code that syncs the log may create it.
package struct DurabilityReport: Hashable, Sendable {
    package let upTo: WriteID
    package init(syncedUpTo upTo: WriteID) { self.upTo = upTo }
}

/// The state that a node finds on disk when it starts.
package struct RestoredLog: Sendable {
    package var hardState: HardState
    /// The terms of all entries on disk. The base is zero if the log was never compacted.
    package var terms: LogTerms
    /// The newest entries, consecutive, up to the last. Older entries are fetched when needed.
    package var tail: [Entry]
    /// The highest index that the state machine has stored. It applies only committed entries, so
    /// this one is committed.
    package var committed: LogIndex
    /// The members at `committed`, according to the state machine. Nil if the tail reaches back to
    /// the first entry, because the entries then name the members.
    package var membership: ClusterMembership?
    package var marks = DoubtMarks()
    /// Whether the log is known to have every change of the members that it has ever synced.
    package var hasAllMemberChanges = false

    /// The newest entry, or `terms.base` if there is none.
    package var last: LogPosition { terms.last }

    package init(
        hardState: HardState, terms: LogTerms, tail: [Entry], committed: LogIndex
    ) {
        self.hardState = hardState
        self.terms = terms
        self.tail = tail
        self.committed = committed
    }
}
