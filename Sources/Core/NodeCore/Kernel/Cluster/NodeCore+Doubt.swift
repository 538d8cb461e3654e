// Carries what Raft needs to protect sales from a damaged log (`LogDoubt.swift`): where each
// member's log ends, and the news of a forced election.
//
// A returning node may have the only copy of a sale without knowing it, because only its SQLite
// files record what is committed, and they lag by seconds. So the node drops no entries until it
// has had the leader's gossip, which tells it of a forced election.

import Primitives
import Raft
import Wire

struct DoubtState: Sendable {
    /// The latest one, until all voters have reported entries of its term or a later one.
    fileprivate var forcedElection: ForcedElection?
    /// The nodes whose gossip has arrived since this node's start.
    fileprivate var heard: [NodeID] = []
    /// Whether the node was in doubt and waited for the others at the last tick.
    fileprivate var wasWaiting = false
}

extension NodeCore {
    var logReport: LogReport {
        LogReport(last: raft.electoralLast, forcedElection: doubt.forcedElection)
    }

    /// - Parameter report: nil from an earlier version. Nobody waits for such a member's log.
    mutating func receive(_ report: LogReport?, from peer: NodeID) {
        if !doubt.heard.contains(peer) { doubt.heard.append(peer) }
        raft.record(logEnd: report?.last ?? .zero, of: peer)
        guard let election = report?.forcedElection,
            election.term > doubt.forcedElection?.term ?? .zero
        else { return }
        doubt.forcedElection = election
    }

    /// Ends this node if it has entries that a forced election went on without.
    mutating func keepOnlyCopy(_ effects: inout Effects) {
        if Mutant.onlyCopyDropped.isPlanted { return }
        guard let election = doubt.forcedElection, raft.hasEntries(missedBy: election) else {
            return
        }
        halt(.entriesMissingInCluster(from: election.lastKept.index.next), &effects)
    }

    /// Whether to ignore a message, which its sender will repeat.
    @inline(__always) mutating func awaitsGossip(from peer: NodeID, before message: Message) -> Bool
    {
        !doubt.heard.contains(peer) && raft.mayDropEntries(for: message)
    }

    /// Whether a member may have entries that the cluster lacks.
    func mayHaveOnlyCopy(_ member: NodeID) -> Bool {
        doubt.forcedElection.map { members.reports.lastTerm(of: member) < $0.term } ?? false
    }

    mutating func watchDoubt(_ effects: inout Effects) {
        if doubt.forcedElection != nil, !raft.otherVoters.contains(where: mayHaveOnlyCopy) {
            doubt.forcedElection = nil
        }
        guard raft.isInDoubt else { return }
        if raft.awaitsAllLogs != doubt.wasWaiting {
            doubt.wasWaiting.toggle()
            effects.events.append(.logInDoubt(doubt.wasWaiting ? .waiting : .waitingEnded))
        }
        // A read index has been applied, so the log has all that was committed before the start.
        guard reads.freshAsOf != nil else { return }
        if let election = raft.endDoubt(effects: &raftEffects) {
            doubt.forcedElection = election
            gossipSoon()
            effects.events.append(.logInDoubt(.electionForced(lastKept: election.lastKept.index)))
        } else {
            effects.events.append(.logInDoubt(.resolved))
        }
    }
}
