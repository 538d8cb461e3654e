// Protects sales when a node's log may have lost its last entries. Such a node is "in doubt", and
// votes only for the newest of all logs (`LogDoubt.swift`). If it stops waiting for a silent voter,
// the election is "forced", and its winner may lack committed entries. This file passes two things
// between Raft and the gossip, the nodes' regular status reports: where each member's log ends, and
// which elections were forced.
//
// Suppose that A has the only copy of a sale, and B wins a forced election without A. B will tell A
// to replace that entry. A's commit index doesn't protect it, because a node learns late what is
// committed, and can forget that in a restart. So A drops no entries until it has gossip from B's
// own term, which lists the forced election. A then halts instead. B knows of that election,
// because a voter gossips before its forced vote is on the disk (`announceForcedElection`).

import Primitives
import Raft
import Wire

struct DoubtState: Sendable {
    /// The latest report of every node that was heard since this node started. The value is nil for
    /// a node of an earlier version, whose gossip has no report.
    fileprivate var reports: [NodeID: LogReport?] = [:]
    /// Whether the node was in doubt and waited for the others at the last tick.
    fileprivate var wasWaiting = false
    /// The latest message that waits for its sender's gossip.
    fileprivate var withheld: (message: Message, sender: NodeInstance)?
    fileprivate var announcedElection: ForcedElection?
}

extension NodeCore {
    var logReport: LogReport {
        LogReport(
            last: raft.lastPositionForVoting, awaitsAllLogs: raft.awaitsAllLogs,
            forcedElections: raft.forcedElections)
    }

    /// Takes what a peer's gossip says about its log.
    /// - Parameter report: nil from an earlier version. Nobody waits for such a member's log.
    mutating func receive(_ report: LogReport?, from peer: NodeID) {
        doubt.reports.updateValue(report, forKey: peer)
        raft.record(logEnd: report?.last ?? .zero, of: peer)
        guard let news = report?.forcedElections.filter(concernsAnyVoter), !news.isEmpty else {
            return
        }
        raft.remember(raft.forcedElections + news, effects: &raftEffects)
    }

    /// Passes the message to Raft. It is withheld if it may make this node drop the only copy of a
    /// sale, and dropped if there is no space for it.
    @inline(__always) mutating func deliver(
        _ message: Message, from peer: NodeInstance, _ effects: inout Effects
    ) {
        if raft.mayDropEntries(for: message), keepsEntries(from: peer.node, message.term, &effects)
        {
            doubt.withheld = (message, peer)
        } else if !lacksSpace(for: message) {
            raft.receive(message, from: peer, effects: &raftEffects)
        }
    }

    /// Call this when gossip has arrived.
    mutating func deliverWithheldMessage(_ effects: inout Effects) {
        guard let (message, peer) = doubt.withheld.take() else { return }
        deliver(message, from: peer, &effects)
    }

    /// Whether this node must keep the entries that the leader of `term` wants to replace. Halts
    /// the node if a forced election has missed them.
    private mutating func keepsEntries(
        from leader: NodeID, _ term: Term, _ effects: inout Effects
    ) -> Bool {
        // A planted bug, which only the simulator can switch on.
        if Mutant.onlyCopyDropped.isPlanted { return false }
        if let index = raft.firstEntryMissedByElection {
            halt(.entriesMissingInCluster(from: index), &effects)
            return true
        }
        // Keep them until the leader has sent gossip from its own term. An earlier version sends no
        // report of its log, so there is nothing to wait for.
        guard let report = doubt.reports[leader] else { return true }
        return report.map { $0.last.term < term } ?? false
    }

    /// Whether a member may have entries that the cluster lacks, because its log ends before the
    /// term of a forced election.
    func mayHaveOnlyCopy(_ member: NodeID) -> Bool {
        raft.forcedElections.contains { lastTerm(of: member) < $0.term }
    }

    /// Whether the election still matters, because a voter has no entry yet from its term or a
    /// later one. That voter may have entries that the winner lacked.
    private func concernsAnyVoter(_ election: ForcedElection) -> Bool {
        ([raft.id] + raft.otherVoters).contains { lastTerm(of: $0) < election.term }
    }

    private func lastTerm(of member: NodeID) -> Term {
        member == raft.id ? raft.lastPosition.term : doubt.reports[member]??.last.term ?? .zero
    }

    /// Whether a voter in doubt is up and has an older log than this node. It votes only for the
    /// newest log, so it may be waiting for this node to campaign.
    var isLogAwaited: Bool {
        raft.otherVoters.contains { voter in
            guard let report = doubt.reports[voter] ?? nil, report.awaitsAllLogs else {
                return false
            }
            let silence = clocks.peers.silence(of: voter, at: now.monotonic) ?? .zero
            return silence < .seconds(2) && report.last < raft.lastPositionForVoting
        }
    }

    /// Reports a new forced election to the operator and the peers. Call this before Raft's writes
    /// and messages are passed on.
    @inline(__always) mutating func announceForcedElection(_ effects: inout Effects) {
        guard raft.forcedElections.last != doubt.announcedElection else { return }
        doubt.announcedElection = raft.forcedElections.last
        guard let election = doubt.announcedElection else { return }
        effects.events.append(.logInDoubt(.electionForced(lastKept: election.lastKept.index)))
        gossipSoon()
        gossip(&effects)
    }

    /// Forgets forced elections that every voter has passed, tells the operator how this node's
    /// doubt stands, and ends the doubt once the node has caught up. Called with each tick.
    mutating func watchDoubt(_ effects: inout Effects) {
        if !raft.forcedElections.isEmpty {
            raft.remember(raft.forcedElections.filter(concernsAnyVoter), effects: &raftEffects)
        }
        guard raft.isInDoubt else { return }
        if raft.awaitsAllLogs != doubt.wasWaiting {
            doubt.wasWaiting.toggle()
            effects.events.append(.logInDoubt(doubt.wasWaiting ? .waiting : .waitingEnded))
        }
        // `freshAsOf` is set once this node has applied a commit index that a leader has confirmed
        // since startup. The log then has every committed entry that it may have lost.
        guard reads.freshAsOf != nil else { return }
        raft.endDoubt(effects: &raftEffects)
        effects.events.append(.logInDoubt(.resolved))
    }
}
