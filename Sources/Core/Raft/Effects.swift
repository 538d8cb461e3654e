// The output of `Raft`. Raft does no I/O itself, so each call adds what must be sent, written or
// read to a `RaftEffects`. The host, which is the code around Raft, then carries that out. etcd
// calls this value `Ready`.

package import Primitives

/// A message and its recipient.
package struct Outbound: Hashable, Sendable {
    package var to: NodeID
    package var message: Message
    package init(to: NodeID, message: Message) {
        self.to = to
        self.message = message
    }
}

/// Entries that a follower needs and that only the log's files still have. Read them and pass them
/// to `Raft.fetched`.
package struct LogFetch: Hashable, Sendable {
    package var peer: NodeID
    package var from: LogIndex
    /// Counted like `Entry.bytes`. The first entry is always fetched, whatever its size.
    package var bytesMax: Int
    package init(peer: NodeID, from: LogIndex, bytesMax: Int) {
        self.peer = peer
        self.from = from
        self.bytesMax = bytesMax
    }
}

/// The read index that a linearizable read has waited for (`Raft+Reads.swift`).
package struct ReadOutcome: Hashable, Sendable {
    package var id: ReadID
    /// Answer the read once this index is applied. Nil if leadership could not be confirmed: ask
    /// again.
    package var index: LogIndex?
    package init(id: ReadID, index: LogIndex?) {
        self.id = id
        self.index = index
    }
}

/// Everything that the host must do after a call into `Raft`. The caller reuses one value and
/// empties it between calls. Raft only appends to it.
package struct RaftEffects: Sendable {
    /// May be sent at once. Messages that must wait for the disk stay inside `Raft` until
    /// `durable(_:)`.
    package var messages: [Outbound] = []
    /// The host must carry these out in order, and report through `Raft.durable` when they are
    /// synced.
    package var writes: [LogWrite] = []
    package var reads: [ReadOutcome] = []
    package var fetches: [LogFetch] = []
    /// Set to the leader if it has compacted the entries that this node needs next. The host must
    /// then install a snapshot, from this leader or from another member that is at least as far.
    /// Raft sets this again and again until the snapshot is installed.
    package var snapshotSource: NodeID?
    /// The leader relies on an entry that this node has acknowledged but no longer has, so the disk
    /// lost data that it had confirmed.
    package var lostEntry: LogIndex?
    /// The leader has another entry where this node has a committed one, so other members' disks
    /// lost data that they had confirmed. This node may have the only copy.
    package var entryMissingAtLeader: LogIndex?

    package init() {}

    /// Empties the value but keeps its storage.
    package mutating func removeAll() {
        messages.clear()
        writes.clear()
        reads.clear()
        fetches.clear()
        snapshotSource = nil
        lostEntry = nil
        entryMissingAtLeader = nil
    }
}
