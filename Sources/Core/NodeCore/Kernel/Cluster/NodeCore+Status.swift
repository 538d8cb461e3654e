// What a node reports about itself to operators and health probes: its role, how fresh its state
// is, the members, and what doesn't work.

package import Inventory
package import Primitives
import Raft

extension NodeCore {
    /// This node's role, as the API names it.
    package var roleName: RoleName {
        switch raft.role {
        case .leader: .leader
        case .follower: raft.isVoter ? .follower : .learner
        case .preCandidate, .candidate: .candidate
        }
    }

    /// Everything that was acknowledged before this time is applied here, as a leader has
    /// confirmed. Nil if no leader has yet.
    package var freshAsOf: MonotonicTime? { reads.freshAsOf }

    /// Time since this node last matched the leader's commit index. Nil if it never has.
    package var staleness: Milliseconds? {
        freshAsOf.map { now.monotonic.milliseconds(since: $0) }
    }

    var status: StatusView {
        StatusView(
            id: configuration.raft.id, role: roleName, term: raft.term, leader: raft.leader,
            commitIndex: raft.commitIndex, appliedIndex: appliedIndex, members: memberStatuses,
            digest: inventory.digest, incarnation: configuration.raft.incarnation,
            bootstrapNode: raft.membership.bootstrapNode,
            featureLevel: members.heldBackLevel ?? members.featureLevel,
            isRemoved: isRemoved, impairments: impairments, awaited: raft.awaitedMembers)
    }

    private var memberStatuses: [MemberStatus] {
        let peers = raft.peers
        return raft.membership.members.map { member in
            let isOwn = member.id == raft.id
            // Only a leader has `peers`, Raft's view of the others. On other nodes `peer` is nil,
            // and a member is healthy if it was heard recently.
            let peer = peers.first { $0.id == member.id }
            return MemberStatus(
                id: member.id, role: isOwn ? roleName : role(of: member.id),
                matchIndex: isOwn ? raft.durableIndex : peer?.matchIndex,
                isHealthy: isOwn || peer.map { $0.health == .healthy } ?? wasHeard(member.id),
                contact: member.contact,
                featureLevel: isOwn
                    ? configuration.featureLevel
                    : members.reports.report(of: member.id).featureLevel)
        }
    }

    private func role(of id: NodeID) -> RoleName {
        if id == raft.leader { return .leader }
        return raft.voterSets.isVoter(id) ? .follower : .learner
    }

    /// Whether this node has heard from the member within the last second.
    package func wasHeard(_ id: NodeID) -> Bool {
        clocks.peers.silence(of: id, at: now.monotonic).map { $0 <= .seconds(1) } ?? false
    }

    /// Takes the next step of a census. Only a leader calls the provider, so only a leader knows
    /// which refunds are blocked.
    package func advance(_ census: inout Census, at now: WallTime, rowsMax: Int) -> InventoryTotals?
    {
        census.advance(in: inventory, at: now, rowsMax: rowsMax) { payments.isBlocked($0) }
    }

    package var impairments: [Impairment] {
        Impairment.allCases.filter { hostImpairments.contains($0) || hasImpairment($0) }
    }

    private func hasImpairment(_ impairment: Impairment) -> Bool {
        switch impairment {
        case .storageFull:
            return (isLeading ? space.ofCluster : headroomOfMajority) != .ample
        case .memoryFull: return isMemoryFull
        case .logClockAhead: return clocks.logLead > LogClock.leadMax
        case .writesStalled:
            return isLeading
                && (space.ofCluster == .exhausted
                    || health.commits.lastStall >= configuration.logStallMax)
        case .overloaded:
            return isLeading && writeBehind.backlogRows > configuration.writeBehindRowsMax
        case .stateDisputed: return health.isStateDisputed
        case .diskFull: return space.own != .ample
        case .logStalled: return health.isLogStalled
        case .clockDiffers:
            switch clocks.agreement {
            case .disagreed, .undecided: return true
            case .agreed, .unknown: return false
            }
        case .keysOutdated: return keyStanding.isOutdated
        // Only the host can detect this, and reports it in `hostImpairments`.
        case .filesDamaged: return false
        }
    }
}

/// Something that doesn't work although the node answers. Probes, the status and the log report it.
package enum Impairment: CaseIterable, Sendable {
    // Impairments of the cluster, as far as this node knows.

    /// Too many members are short of disk space, so new holds, events and venues are refused.
    case storageFull
    /// A member is short of memory, with the same effect.
    case memoryFull
    /// This leader can't commit anything.
    case writesStalled
    /// Too many changed rows wait to be written to this leader's SQLite files, so it rejects
    /// writes.
    case overloaded
    /// Members' states differ, so there is no leader.
    case stateDisputed
    /// The log has stamps from the future, so sales open and close too early.
    case logClockAhead

    // Impairments of this node.

    /// Its disk is short of space, or rejects writes.
    case diskFull
    /// Its log takes too long to sync writes.
    case logStalled
    case clockDiffers
    case filesDamaged
    /// It has missed a change of the configured API keys.
    case keysOutdated
}
