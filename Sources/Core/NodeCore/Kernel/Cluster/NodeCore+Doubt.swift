// Protects sales when a node's log may have lost its last entries. Such a node is "in doubt", and
// is careful with its vote (`LogDoubt.swift`). If it stops waiting for a silent voter, the
// election is "forced", and its winner may lack committed entries. This file passes two things
// between Raft and the gossip, the nodes' regular status reports: where each member's log ends, and
// which elections were forced.
//
// Suppose that A has the only copy of a sale, and B wins a forced election without A. B will tell A
// to replace that entry. A's commit index doesn't protect it, because a node learns late what is
// committed, and can forget that in a restart. So A drops no entries until it has gossip from B's
// own term, which lists the forced election. A then halts instead. B knows of that election,
// because a voter gossips before its forced vote is on the disk (`announceForcedElection`).
//
// If A's entries only make holds, A drops them after all. Nobody has paid for a hold, and its buyer
// learns of the loss as they would of an expiry.

import Inventory
package import Primitives
import Raft
import Wire

struct DoubtState: Sendable {
    /// The latest report of every node that was heard since this node started.
    fileprivate var reports: [NodeID: LogReport] = [:]
    /// When those reports arrived. This node's own log may not know their senders as members.
    fileprivate var heardAt: [NodeInstance: MonotonicTime] = [:]
    /// Whether the node waited for the others at the last tick. Nil before its first tick in doubt.
    fileprivate var wasWaiting: Bool?
    /// The latest message that waits for its sender's gossip.
    fileprivate var withheld: (message: Message, sender: NodeInstance)?
    fileprivate var announcedElection: ForcedElection?
    /// The first of the entries with holds that this node is giving up.
    fileprivate var droppedFrom: LogIndex?
    /// This node's standing at the last tick, as far as a node in doubt waits for it.
    fileprivate var standing = (term: Term.zero, hasLed: false)
    /// The ticks since this node could last campaign.
    fileprivate var unfitTicks = 0
}

extension NodeCore {
    /// A member counts as heard for this long after each report.
    private static let silenceMax = Milliseconds.seconds(2)
    /// A node can't campaign for a moment after each start or pause. It tells the others only after
    /// 5 s, because a node in doubt may then pass over its log.
    private static let unfitTicksMax = 500

    var logReport: LogReport {
        LogReport(
            raft.claim(canCampaign: doubt.unfitTicks < Self.unfitTicksMax),
            forcedElections: raft.forcedElections)
    }

    /// A snapshot is of use to this node if it is from after this entry.
    package var lastTrustedIndex: LogIndex {
        min(raft.commitIndex, doubt.droppedFrom?.previous ?? raft.commitIndex)
    }

    /// The last applied entry that the cluster has, too. No read may rely on later ones.
    @inline(__always) var lastReadableIndex: LogIndex {
        if raft.forcedElections.isEmpty { return appliedIndex }
        return min(appliedIndex, raft.firstEntryMissedByElection?.previous ?? appliedIndex)
    }

    /// Takes what a peer's gossip says about its log.
    mutating func receive(_ report: LogReport, from peer: NodeInstance) {
        doubt.reports[peer.node] = report
        if raft.isInDoubt { doubt.heardAt[peer] = now.monotonic }
        raft.record(report.claim, of: peer, effects: &raftEffects)
        let news = report.forcedElections.filter(concernsAnyVoter)
        guard !news.isEmpty else { return }
        raft.remember(raft.forcedElections + news, effects: &raftEffects)
    }

    /// Passes the message to Raft. It is withheld if it may make this node drop the only copy of a
    /// sale, and dropped if there is no space for it.
    @inline(__always) mutating func deliver(
        _ message: Message, from peer: NodeInstance, _ effects: inout Effects
    ) {
        if raft.mayDropEntries(for: message),
            protectEntries(from: peer.node, message.term, &effects) == .kept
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

    private enum EntryProtection { case kept, replaceable }

    /// Decides whether this node keeps the entries that the leader of `term` wants to replace.
    /// Halts the node if a forced election has missed more than holds.
    private mutating func protectEntries(
        from leader: NodeID, _ term: Term, _ effects: inout Effects
    ) -> EntryProtection {
        // A planted bug, which only the simulator can switch on.
        if Mutant.onlyCopyDropped.isPlanted { return .replaceable }
        let missed = raft.firstEntryMissedByElection
        if let missed, !hasOnlyHolds(from: missed) {
            halt(.entriesMissingInCluster(from: missed), &effects)
            return .kept
        }
        // Keep them until the leader has sent gossip from its own term.
        guard let report = doubt.reports[leader], report.claim.last.term >= term else {
            return .kept
        }
        guard let missed else { return .replaceable }
        if doubt.droppedFrom != missed { effects.events.append(.holdsDropped(from: missed)) }
        doubt.droppedFrom = missed
        // The state may have these holds already. Only a snapshot can take them out again.
        guard missed <= raft.commitIndex else { return .replaceable }
        raftEffects.snapshotSource = leader
        return .kept
    }

    /// Whether the entries from `first` on have nothing but new holds, the places that lead to
    /// them in a waiting room, and routine work that the next leader repeats.
    private func hasOnlyHolds(from first: LogIndex) -> Bool {
        if Mutant.lateHoldsHalt.isPlanted { return false }
        guard first >= raft.firstCachedIndex else { return false }
        return raft.entries(from: first, through: raft.lastPosition.index).allSatisfy { entry in
            switch entry.kind {
            case .noop: true
            case .configuration: false
            case .commands:
                (try? CommandBatch(decoding: entry.data))?.commands.allSatisfy(\.isHoldOrRoutine)
                    ?? false
            }
        }
    }

    /// Whether a member may have entries that the cluster lacks, because its log ends before the
    /// term of a forced election.
    func mayHaveOnlyCopy(_ member: NodeID) -> Bool {
        raft.forcedElections.contains { !$0.isPrecaution && lastTerm(of: member) < $0.term }
    }

    /// Whether the election still matters, because a voter has no entry yet from its term or a
    /// later one. That voter may have entries that the winner lacked.
    private func concernsAnyVoter(_ election: ForcedElection) -> Bool {
        ([raft.id] + raft.otherVoters).contains { lastTerm(of: $0) < election.term }
    }

    private func lastTerm(of member: NodeID) -> Term {
        if member == raft.id { return raft.lastPosition.term }
        return doubt.reports[member]?.claim.last.term ?? .zero
    }

    private var heardNodes: [NodeInstance] {
        doubt.heardAt.filter { now.monotonic < $0.value + Self.silenceMax }.map(\.key)
    }

    /// Reports a new forced election to the operator and the peers. Call this before Raft's writes
    /// and messages are passed on.
    @inline(__always) mutating func announceForcedElection(_ effects: inout Effects) {
        guard raft.forcedElections.last != doubt.announcedElection else { return }
        doubt.announcedElection = raft.forcedElections.last
        guard let election = doubt.announcedElection else { return }
        if !election.isPrecaution {
            effects.events.append(.logInDoubt(.electionForced(lastKept: election.lastKept.index)))
        }
        gossipSoon()
        gossip(&effects)
    }

    /// Forgets forced elections that every voter has passed, tells the operator how this node's
    /// doubt stands, and ends the doubt once the node has caught up. Called with each tick.
    /// - Parameter ticks: the time since the last call, including ticks that Raft has missed.
    mutating func watchDoubt(for ticks: Int, _ effects: inout Effects) {
        doubt.unfitTicks = isFitToLead && raft.isVoter ? 0 : doubt.unfitTicks + ticks
        gossipIfAwaited()
        if !raft.forcedElections.isEmpty {
            raft.remember(raft.forcedElections.filter(concernsAnyVoter), effects: &raftEffects)
        }
        if doubt.droppedFrom != nil, raft.firstEntryMissedByElection == nil {
            doubt.droppedFrom = nil
        }
        guard raft.isInDoubt else { return }
        raft.wait(ticks: ticks, hearing: heardNodes)
        let isWaiting = raft.awaitsAllLogs || doubt.wasWaiting == nil
        if isWaiting != doubt.wasWaiting {
            doubt.wasWaiting = isWaiting
            effects.events.append(.logInDoubt(isWaiting ? .waiting : .waitingEnded))
        }
        // `freshAsOf` is set once this node has applied a commit index that a leader has confirmed
        // since startup. The log then has every committed entry that it may have lost.
        var hasCaughtUp = reads.freshAsOf != nil
        plant(.doubtEndsEarly) { hasCaughtUp = raft.leader != nil }
        guard hasCaughtUp else { return }
        raft.endDoubt(effects: &raftEffects)
        effects.events.append(.logInDoubt(.resolved))
    }

    /// Sales may wait until a node in doubt hears of this node's new standing.
    private mutating func gossipIfAwaited() {
        let standing = raft.claim(canCampaign: true).standing
        guard (standing.term, standing.hasLed) != doubt.standing else { return }
        doubt.standing = (standing.term, standing.hasLed)
        if raft.isInDoubt || doubt.reports.values.contains(where: \.claim.isInDoubt) {
            gossipSoon()
        }
    }
}

extension Command {
    fileprivate var isHoldOrRoutine: Bool {
        if case .system(.expireDue) = self { return true }
        guard case .shard(_, let command) = unattributed else { return false }
        return switch command {
        case .hold, .expireDue, .archiveEvent, .purgeEvent: true
        case .feature(.waitingRoom(.join)), .feature(.waitingRoom(.admit)): true
        case .createEvent, .amendEvent, .setBlocked, .feature, .amendHold, .releaseHold,
            .beginPayment, .bookPaid, .trackPayment, .observePayment, .observeDispute,
            .settlePayment, .cancelOrder, .cancelSeats, .giveOrder, .correctOrder, .moveStep,
            .bookOrders,
            .erasePersonalData, .observeRefund:
            false
        }
    }
}
