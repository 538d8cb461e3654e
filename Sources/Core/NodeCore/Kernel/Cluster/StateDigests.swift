// Detects replicas whose states have diverged. A digest is a sum of hashes over all rows, so it
// must be the same on every node at the same log index.
//
// Each node remembers its digests of the last 8,192 entries, and peers report theirs. If a peer
// reports its digest at index 500 while this node has applied 490, the comparison waits until this
// node has applied 500, too.

package import Primitives
package import Wire

/// Compares this node's state with its peers' at equal log indexes.
package struct StateDigests: Sendable {
    /// The result of comparing states.
    package enum Finding: Hashable, Sendable {
        case nothing
        /// Members differ, and no majority is known to agree with this node, so nobody can tell
        /// whose state is right.
        case disputed(LogIndex)
        /// A majority differs from this node.
        case diverged(LogIndex, own: UInt64, others: UInt64)
    }

    private enum Verdict {
        case unheard
        case agrees
        case differs(StateDigest)
    }

    private struct Peer {
        var id: NodeID
        var verdict = Verdict.unheard
        /// The peer's last digest, until this node has applied the same index.
        var pendingDigest: StateDigest?
        var appliedIndex = LogIndex.zero
    }

    private static let rememberedMax = 8_192

    private var own: Ring<StateDigest>
    private var peers: [Peer]

    /// - Parameter peers: the other voters.
    package init(peers: [NodeID]) {
        own = Ring(capacity: Self.rememberedMax)
        self.peers = peers.map { Peer(id: $0) }
    }

    /// Sets the other voters. Results for those that stay are kept.
    package mutating func setPeers(_ ids: [NodeID]) {
        peers = ids.map { id in peers.first { $0.id == id } ?? Peer(id: id) }
    }

    /// Records the digest after an entry was applied. Indexes must rise.
    package mutating func record(_ index: LogIndex, digest: UInt64) {
        if own.isFull { _ = own.popFirst() }
        _ = own.offer(StateDigest(index: index, digest: digest))
    }

    /// Takes a peer's digest of its own state. If an older digest of that peer still waits to be
    /// compared, the older one is kept.
    package mutating func claim(_ digest: StateDigest, by peer: NodeID) {
        guard let slot = peers.firstIndex(where: { $0.id == peer }) else { return }
        peers[slot].pendingDigest = peers[slot].pendingDigest ?? digest
        peers[slot].appliedIndex = digest.index
    }

    /// The index of the peer's last digest.
    func appliedIndex(of peer: NodeID) -> LogIndex {
        peers.first { $0.id == peer }?.appliedIndex ?? .zero
    }

    /// Compares the peers' digests that can be compared now.
    package mutating func compare() -> Finding {
        for slot in peers.indices {
            guard let theirs = peers[slot].pendingDigest else { continue }
            switch ownDigest(at: theirs.index) {
            case .known(let digest):
                peers[slot].verdict = digest == theirs.digest ? .agrees : .differs(theirs)
                peers[slot].pendingDigest = nil
            case .forgotten: peers[slot].pendingDigest = nil
            case .ahead: break
            }
        }
        return finding
    }

    private var finding: Finding {
        // This node agrees with itself.
        var agreeing = 1
        var differing: [StateDigest] = []
        for peer in peers {
            switch peer.verdict {
            case .unheard: break
            case .agrees: agreeing += 1
            case .differs(let theirs):
                // A difference counts only while its index is among the remembered ones. An older
                // one says nothing about the peer's current state.
                if case .known = ownDigest(at: theirs.index) { differing.append(theirs) }
            }
        }
        guard let first = differing.first else { return .nothing }
        let voterCount = peers.count + 1
        let majority = voterCount / 2 + 1
        if differing.count >= majority, case .known(let digest) = ownDigest(at: first.index) {
            return .diverged(first.index, own: digest, others: first.digest)
        }
        return agreeing >= majority ? .nothing : .disputed(first.index)
    }

    private enum Remembered {
        case known(UInt64)
        case forgotten
        case ahead
    }

    private func ownDigest(at index: LogIndex) -> Remembered {
        guard let first = own.first, let last = own.last else { return .forgotten }
        if index > last.index { return .ahead }
        guard index >= first.index else { return .forgotten }
        // A binary search for the first digest at or after the index.
        var low = 0
        var high = own.count - 1
        while low < high {
            let middle = (low + high) / 2
            if own[middle].index < index { low = middle + 1 } else { high = middle }
        }
        let found = own[low]
        return found.index == index ? .known(found.digest) : .forgotten
    }
}
