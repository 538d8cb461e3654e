// Reacts when this node becomes leader, loses its leadership, or follows a new leader. A new leader
// starts its clock and schedules. A former leader stops calling the payment provider and answers
// the requests that it can no longer serve.

import Inventory
import Primitives
import Raft
import Wire

/// Raft's role when `followRole` last saw it.
struct SeenRole: Sendable {
    fileprivate var role = Role.follower(leader: nil)
    fileprivate var term: Term
    fileprivate var leader: NodeID?

    init(term: Term) { self.term = term }
}

extension NodeCore {
    /// Reacts to a change of this node's role. A leadership in a later term counts as a change,
    /// even if this node led before.
    mutating func followRole(_ effects: inout Effects) {
        let role = raft.role
        let term = raft.hardState.term
        guard role != seenRole.role || term != seenRole.term else { return }
        if seenRole.role == .leader { endLeadership(&effects) }
        if role == .leader { beginLeadership(&effects) }
        if raft.leader != seenRole.leader || term != seenRole.term { followLeader(&effects) }
        seenRole.role = role
        seenRole.term = term
        seenRole.leader = raft.leader
    }

    private mutating func followLeader(_ effects: inout Effects) {
        guard let leader = raft.leader else {
            if seenRole.leader != nil { effects.events.append(.leaderUnknown(raft.term)) }
            return
        }
        if leader != raft.id { effects.events.append(.follows(leader, raft.term)) }
        // Linearizable reads wait for a commit index from the leader. Ask the new leader again,
        // because the previous one may never answer.
        for read in reads.unanswered { raft.requestRead(read, effects: &raftEffects) }
        reads.measureSoon()
    }

    private mutating func beginLeadership(_ effects: inout Effects) {
        effects.events.append(.becameLeader(raft.term))
        let last = lastLevelAndStamp
        clocks.beginLeadership(logTime: last.stamp, at: now)
        adoptLevelOfLog(last.level)
        health.beginLeadership()
        space.beginLeadership(at: now.monotonic)
        expiry = ExpirySchedule()
        retirement = RetirementSchedule()
        features = FeatureSchedules()
    }

    /// Keeps this leader from writing entries of a lower feature level, and so by an older
    /// version's rules, than the log's last entry.
    private mutating func adoptLevelOfLog(_ level: FeatureLevel) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.levelGoesBack.isPlanted { return }
        agreeOnFeatureLevel(inLog: level)
    }

    /// The feature level and time stamp of the log's last entry with commands. The log may have
    /// entries from earlier leaderships that are not applied yet. Stamps and levels never fall from
    /// one entry to the next, so the last entry has the highest.
    private var lastLevelAndStamp: (level: FeatureLevel, stamp: WallTime) {
        let last = raft.lastPosition.index
        let applied = (level: inventory.appliedLevel, stamp: inventory.clock)
        guard appliedIndex < last else { return applied }
        for entry in raft.entries(from: appliedIndex.next, through: last).reversed()
        where entry.kind == .commands {
            // If an entry can't be read, this node halts when it should apply that entry.
            guard let head = CommandBatch.head(of: entry.data) else { return applied }
            return (max(applied.level, head.level), max(applied.stamp, head.stamp))
        }
        return applied
    }

    /// Requests whose commands are in the log keep waiting for a while, because the next leader may
    /// commit them. The others are told at once that this node no longer leads.
    private mutating func endLeadership(_ effects: inout Effects) {
        effects.events.append(.lostLeadership(seenRole.term))
        clocks.endLeadership()
        payments.reset()
        forgetCalls(&effects)
        dropColdOrderCommands(&effects)
        let deadline = now.monotonic + configuration.outcomeTimeout
        for waiter in proposals.endLeadership(waitingUntil: deadline) {
            answer(waiter, notLeading, &effects)
        }
    }
}
