package import Primitives
package import Raft

/// A start doesn't read shelved orders, so a node finds their damage while it runs. It then fetches
/// another member's snapshot, and replaces its files but not its log. So it forgets nothing that it
/// has acknowledged, and loses nothing if the others have the same damage.
struct PastRepair: Sendable {
    var isDamaged = false
    fileprivate var askedAt = MonotonicTime.zero
    fileprivate var askCount = 0
}

extension NodeCore {
    private static let askInterval = Milliseconds(500)
    /// If a member hasn't begun to send its files by then, the next one is asked.
    private static let asksPerMember = 10

    /// Called with each tick.
    mutating func repairPast(_ effects: inout Effects) {
        if isLeading, isStuckOnPast {
            // This node may be the only one that can be elected, so it doesn't just step down.
            let ahead = raft.otherVoters.first {
                health.digests.appliedIndex(of: $0) > appliedIndex
            }
            _ = transferLeadership(to: ahead)
        }
        guard repair.isDamaged, now.monotonic >= repair.askedAt + Self.askInterval else { return }
        let others = raft.otherVoters.filter { wasHeard($0) }
        guard !others.isEmpty else { return }
        (repair.askedAt, repair.askCount) = (now.monotonic, repair.askCount + 1)
        effects.snapshotSource = others[repair.askCount / Self.asksPerMember % others.count]
    }

    /// Whether this node should restart with the files of a snapshot that has arrived.
    package func needsFiles(of snapshot: LogPosition) -> Bool {
        repair.isDamaged && raft.term(at: snapshot.index) == snapshot.term
    }

    /// A damaged node's snapshot would fail. If a member needs it to catch up, a leader tries
    /// anyway, because the failure makes it hand over.
    package func givesSnapshot(to peer: NodeID) -> Bool {
        !repair.isDamaged
            || isLeading && raft.term(at: health.digests.appliedIndex(of: peer)) == nil
    }
}
