// Replaces damaged cold orders, which are the orders of archived events that are only in the files.
//
// Startup doesn't read them, so a node finds their damage while it runs. It then fetches another
// member's snapshot, and replaces its shards' files but not its log. So it forgets nothing that it
// has acknowledged, and loses nothing if the others have the same damage.

package import Primitives
package import Raft

/// Whether this node's cold orders are damaged, and how often it has asked for a snapshot.
struct ColdOrderDamage: Sendable {
    var isDamaged = false
    fileprivate var askedAt = MonotonicTime.zero
    fileprivate var askCount = 0
}

extension NodeCore {
    private static let askInterval = Milliseconds(500)
    /// After this many requests without the files, the next member is asked.
    private static let asksPerMember = 10

    /// Asks a member for its snapshot if this node's cold orders are damaged. A leader that can't
    /// apply its next entry also transfers leadership. Called with each tick.
    mutating func replaceDamagedColdOrders(_ effects: inout Effects) {
        if isLeading, isStuckOnColdOrders {
            // Transfer leadership, preferably to a voter that has got past this entry. Just
            // stepping down could leave no leader, because this node may have the longest log, and
            // then only it can be elected.
            let ahead = raft.otherVoters.first {
                health.digests.appliedIndex(of: $0) > appliedIndex
            }
            _ = transferLeadership(to: ahead)
        }
        guard coldOrderDamage.isDamaged, now.monotonic >= coldOrderDamage.askedAt + Self.askInterval
        else { return }
        let others = raft.otherVoters.filter { wasHeard($0) }
        guard !others.isEmpty else { return }
        coldOrderDamage.askedAt = now.monotonic
        coldOrderDamage.askCount += 1
        // Ask one member `asksPerMember` times, then the next, and so on in a circle.
        effects.snapshotSource =
            others[coldOrderDamage.askCount / Self.asksPerMember % others.count]
    }

    /// Whether this node should restart with the files of a snapshot that has arrived. It keeps its
    /// log, so the log must have the snapshot's last entry.
    package func needsFiles(of snapshot: LogPosition) -> Bool {
        coldOrderDamage.isDamaged && raft.term(at: snapshot.index) == snapshot.term
    }

    /// Whether this node should make a snapshot for the peer. A damaged node usually doesn't,
    /// because its snapshot would fail. The exception is a leader whose log no longer has the
    /// entries that the peer lacks. It tries anyway, because a failed snapshot makes it transfer
    /// leadership to a member that can help.
    package func givesSnapshot(to peer: NodeID) -> Bool {
        guard coldOrderDamage.isDamaged else { return true }
        guard isLeading else { return false }
        let logLacksPeersEntry = raft.term(at: health.digests.appliedIndex(of: peer)) == nil
        return logLacksPeersEntry
    }
}
