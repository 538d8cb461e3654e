// Decides whether this node is fit to lead.
//
// Raft replaces a leader that falls silent. It doesn't replace one that keeps sending heartbeats
// but is useless or wrong, so such a leader has to notice that by itself. It steps down in these
// cases:
//
// - Its clock has moved more than 500 ms away from a time that a majority agrees on.
// - Its own log has been stuck for 1 s.
// - The members' state digests differ, and no majority is known to agree with its own.
// - It has committed nothing for 5 s although entries are waiting.
//
// The second and third also keep a node from campaigning. It still votes, because the others may
// need it for a majority. If the stall comes from full disks on a majority, the leader stays,
// because no other could do better.
//
// A wrong clock only delays the campaign, because its node may be the only one that can win. Such a
// leader does no harm, because its stamps follow the majority's clocks. Outdated API keys
// delay it in the same way (`NodeCore+InstalledKeys.swift`), and so do members that are held back
// (`NodeCore+HeldBack.swift`).
//
// A node halts if a majority agrees on a state that differs from its own, because even its reads
// could be wrong.

import Primitives
import Raft

/// Whether this node's log and state are good enough for it to lead.
struct HealthState: Sendable {
    var log = LogWatch()
    var digests: StateDigests
    var keys = KeyWatch()
    fileprivate(set) var commits = CommitWatch()
    /// This node's log has taken too long to sync a write.
    fileprivate(set) var isLogStalled = false
    /// Members' states differ, and no majority is known to have the same state as this node.
    fileprivate(set) var isStateDisputed = false
    /// Since when this node has been the last choice as a leader, and followed no other node.
    fileprivate var outvotedSince = MonotonicTime.zero

    /// - Parameter peers: the other voters.
    init(peers: [NodeID]) { digests = StateDigests(peers: peers) }

    mutating func beginLeadership() { commits = CommitWatch() }
}

extension NodeCore {
    /// Checks whether this node's log takes too long to sync.
    mutating func watchLog(_ effects: inout Effects) {
        let delay = health.log.delay(at: now.monotonic)
        // If a majority's disks are full, no other node could do better, so the delay doesn't
        // count.
        let isStalled = delay >= configuration.logStallMax && headroomOfMajority != .exhausted
        if isStalled != health.isLogStalled {
            effects.events.append(isStalled ? .logStalled(delay) : .logRecovered)
        }
        health.isLogStalled = isStalled
    }

    /// Steps down if nothing has been committed for too long. If a majority's disks are full, this
    /// leader stays, and tells the waiting requests that their outcome is unknown.
    mutating func watchCommits(_ effects: inout Effects) {
        guard isLeading else { return }
        let stall = health.commits.stall(of: raft, now: now.monotonic)
        guard stall >= configuration.commitStallMax else { return }
        effects.events.append(.commitStalled(stall))
        let areDisksFull = headroomOfMajority == .exhausted
        if !areDisksFull { return raft.stepDown(effects: &raftEffects) }
        health.commits = CommitWatch()
        proposals.abandonProposed(at: now.monotonic)
        // These entries may still be committed, so a retry of their requests could take effect
        // twice. `admit` rejects new calls until this index is applied.
        calls.unknownThrough = raft.lastPosition.index
    }

    /// Compares this node's state digest with its peers', and halts if a majority differs.
    mutating func watchState(_ effects: inout Effects) {
        // Entries that the cluster has lost explain a difference. `protectEntries` acts on them.
        guard raft.firstEntryMissedByElection == nil else { return }
        switch health.digests.compare() {
        case .nothing:
            health.isStateDisputed = false
        case .disputed(let index):
            if !health.isStateDisputed { effects.events.append(.stateDisputed(index)) }
            health.isStateDisputed = true
        case .diverged(let index, let own, let others):
            halt(.stateDiverged(index, own: own, others: others), &effects)
        }
    }

    /// Tells Raft whether this node may lead. A node that has not heard a quorum's clocks may not
    /// campaign. If it already leads, nothing is done here. Every message carries its sender's
    /// clock, so that leader hears no quorum at all, and Raft deposes it anyway (CheckQuorum).
    mutating func updateEligibility() {
        let followsAnother = raft.leader != nil && !isLeading
        let isLastChoice =
            clocks.isOutvoted || health.keys.standing.isOutdated
            || members.heldBackLevel != nil
        if !isLastChoice || followsAnother { health.outvotedSince = now.monotonic }
        var givesWay = isLastChoice && now.monotonic < health.outvotedSince + campaignDelay
        // A planted bug, which only the simulator can switch on.
        plant(.wrongClockBarsOnlyCopy) { givesWay = clocks.isOutvoted }
        raft.eligibility = isFitToLead && !givesWay ? .full : .votesOnly
        if isLeading, givesWay && clocks.isOutvoted || health.isLogStalled || health.isStateDisputed
        {
            raft.stepDown(effects: &raftEffects)
        }
    }

    /// Whether this node would campaign if no other did.
    var isFitToLead: Bool {
        !health.isLogStalled && !health.isStateDisputed
            && clocks.mayBeginLeadership(at: now.monotonic)
    }

    /// How long a node that is the last choice leaves the election to the others: three timeouts.
    private var campaignDelay: Milliseconds {
        let ticks = 3 * configuration.raft.electionTicksMax
        return Milliseconds(Int64(ticks) * NodeCoreConfiguration.tick.rawValue)
    }
}

/// How long this node's own log takes to sync writes. If a leader's disk hangs, its heartbeats
/// continue, so it keeps a leadership that can't commit anything without help (hashicorp/raft
/// #503). It should step down.
struct LogWatch: Sendable {
    private struct Write {
        var id: WriteID
        var issuedAt: MonotonicTime
    }

    private var unsynced = Ring<Write>()

    mutating func issued(_ write: WriteID, at now: MonotonicTime) {
        unsynced.append(Write(id: write, issuedAt: now))
    }

    mutating func synced(_ report: DurabilityReport) {
        while let first = unsynced.first, first.id <= report.upTo { _ = unsynced.popFirst() }
    }

    /// How long the oldest write that is not synced yet has taken so far.
    func delay(at now: MonotonicTime) -> Milliseconds {
        unsynced.first.map { now.milliseconds(since: $0.issuedAt) } ?? .zero
    }
}

/// How long a leader has committed nothing although entries are waiting. If a majority's disks
/// hang, those nodes still answer heartbeats. They would keep a leader that can't do anything, and
/// every request would wait for it. As long as any follower is catching up, another leader could do
/// no better.
struct CommitWatch: Sendable {
    private var progress: UInt64 = 0
    private var since: MonotonicTime?
    /// The result of the last measurement.
    private(set) var lastStall = Milliseconds.zero

    /// - Parameter raft: must be the leader's.
    /// - Returns: zero if there is nothing to commit.
    mutating func stall(of raft: Raft, now: MonotonicTime) -> Milliseconds {
        lastStall = measure(raft, now)
        return lastStall
    }

    private mutating func measure(_ raft: Raft, _ now: MonotonicTime) -> Milliseconds {
        let commit = raft.commitIndex
        guard commit < raft.lastPosition.index else {
            since = nil
            return .zero
        }
        // This sum grows whenever the commit index rises or a voter catches up with it.
        let progress = raft.peers.reduce(commit.rawValue) { sum, peer in
            raft.voterSets.isVoter(peer.id) ? sum + min(peer.matchIndex, commit).rawValue : sum
        }
        if since == nil || self.progress != progress { since = now }
        self.progress = progress
        return since.map { now.milliseconds(since: $0) } ?? .zero
    }
}
