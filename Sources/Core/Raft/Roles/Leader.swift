// The leader's volatile state (Raft paper, figure 2): its view of each other member, the reads that
// wait for a read index, and any leadership transfer. `Raft+Leader.swift` has the rules.

import Primitives

/// State that only a leader has, from its election to the end of its leadership.
struct Leader: Sendable {
    let id: NodeID
    /// Every other member, sorted.
    var peers: [Progress]
    /// Former members. They get the entry that removed them once it is committed.
    var removedPeers: [Progress] = []
    /// The index of the term's first entry. Until that entry is committed, the leader doesn't know
    /// which other entries are (thesis §6.4), so it answers no reads.
    let termStartIndex: LogIndex
    /// Ticks since its election.
    var ticks = 0
    var ticksSinceHeartbeat = 0
    var reads: ReadQueue
    var transfer: LeadershipTransfer?
    /// Members that did not take over in time, the latest last. Other members are tried before
    /// them.
    var failedSuccessors: [NodeID] = []
    /// Ticks until this leader may start another leadership transfer on its own.
    var transferPauseTicks = 0
    /// Bytes of this term's proposals above the commit index.
    var uncommittedBytes = 0

    init(id: NodeID, peers: [Progress], termStartIndex: LogIndex, reads: ReadQueue) {
        self.id = id
        self.peers = peers
        self.termStartIndex = termStartIndex
        self.reads = reads
    }

    /// Called when the members have changed. Members that stay in the same incarnation keep their
    /// progress.
    mutating func updatePeers(
        _ membership: ClusterMembership, since former: ClusterMembership, next: LogIndex,
        _ configuration: RaftConfiguration
    ) {
        removedPeers = peers.filter { !membership.voterSets.contains($0.id) }
        peers = membership.members.filter { $0.id != id }.map { member in
            if let slot = slot(of: member.id),
                former[member.id]?.incarnation == member.incarnation
            {
                return peers[slot]
            }
            return Progress(id: member.id, nextIndex: next, configuration: configuration)
        }
    }

    /// The result of a tick.
    enum Tick {
        case nothing
        case heartbeat
        case lostQuorum
    }

    // These methods change a leader in place, in one step. Reading it part by part through
    // `RoleState.leading` would copy it each time.

    /// Advances the leader's timers, and checks that a quorum still responds (CheckQuorum, thesis
    /// §6.2). Abandons a leadership transfer that takes longer than the longest election timeout.
    mutating func tick(_ voterSets: VoterSets, _ configuration: RaftConfiguration) -> Tick {
        ticks += 1
        for slot in peers.indices { peers[slot].silentTicks += 1 }
        let silentTicksMax = configuration.electionTicksMax
        guard hasQuorum(voterSets, { $0.silentTicks <= silentTicksMax }) else {
            return .lostQuorum
        }
        transferPauseTicks = max(0, transferPauseTicks - 1)
        transfer?.elapsedTicks += 1
        if let transfer, transfer.elapsedTicks >= configuration.electionTicksMax {
            self.transfer = nil
            failedSuccessors.removeAll { $0 == transfer.target }
            failedSuccessors.append(transfer.target)
            transferPauseTicks = configuration.electionTicksMax
        }
        ticksSinceHeartbeat += 1
        return ticksSinceHeartbeat >= configuration.heartbeatTicks ? .heartbeat : .nothing
    }

    /// Called for each message of this term from the peer.
    mutating func resetSilence(of peer: NodeID) {
        if let slot = slot(of: peer) { peers[slot].silentTicks = 0 }
    }

    func slot(of peer: NodeID) -> Int? { peers.firstIndex { $0.id == peer } }

    /// Whether `isIncluded` is true for a quorum. This leader always counts as included.
    func hasQuorum(_ voterSets: VoterSets, _ isIncluded: (Progress) -> Bool) -> Bool {
        voterSets.hasQuorum { voter in
            if voter == id { return true }
            guard let slot = slot(of: voter) else { return false }
            return isIncluded(peers[slot])
        }
    }

    /// The index up to which a quorum has the log on disk. `own` is this leader's own index.
    func indexReachedByQuorum(_ voterSets: VoterSets, own: LogIndex) -> LogIndex {
        voterSets.indexReachedByQuorum { voter in
            voter == id ? own : slot(of: voter).map { peers[$0].matchIndex } ?? .zero
        }
    }
}

/// A leadership transfer in progress (thesis §3.10). The leader accepts no proposals until it is
/// over.
struct LeadershipTransfer: Sendable {
    enum Stage {
        /// The target still lacks entries. Once it has them all, the stage becomes `asked`.
        case catchingUp
        /// The target was asked to campaign. Its vote request, or the time limit, ends the
        /// transfer.
        case asked
    }
    let target: NodeID
    var stage = Stage.catchingUp
    var elapsedTicks = 0

    init(target: NodeID) {
        self.target = target
    }
}
