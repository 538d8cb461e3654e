// Computes the membership that results from a configuration change, and the steps that lead there.
// `Raft+Members.swift` decides when each step is appended to the log.
//
// For example, node 4 is added to the voters {1, 2, 3} as the successor of node 3. First it becomes
// a learner. Once it has caught up, a joint configuration has the voters {1, 2, 4} and the outgoing
// voters {1, 2, 3}. The last step leaves {1, 2, 4}.

package import Primitives

/// A change of the members that a leader can be asked for.
package enum MembershipChange: Hashable, Sendable {
    /// Adds a node as a learner, which may have a pending promotion. If this incarnation of the
    /// node is already a member, only its contact changes and, if it is a learner, its pending
    /// promotion. If another incarnation is a member, the node starts again as a learner, because
    /// it has forgotten what the old incarnation promised.
    case add(Member)
    case remove(NodeID)
}

/// Why a membership change was not started. Nothing was written.
package enum MembershipChangeError: Error, Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// Another node is taking over leadership.
    case transferring(to: NodeID)
    /// The change removes this leader, and no other node can take over.
    case noSuccessor
    /// The previous change is not finished, or a new leader has not committed anything yet
    /// (Ongaro's correction of single-server changes, raft-dev, 10 July 2015) or not heard from the
    /// others yet.
    case changeInProgress
    case notAMember(NodeID)
    /// A new node uses the id of a member that is up.
    case inUse(NodeID)
    /// The member that the new node should replace is not a voter.
    case notAVoter(NodeID)
    case lastVoter
    case tooMany(limit: Int)
    /// Among the remaining voters, no majority both responds and has a clock near this leader's. So
    /// nothing could be committed, or no other node could lead.
    case noQuorum(silent: [NodeID], skewed: [NodeID])
}

extension ClusterMembership {
    /// The membership after the change.
    func after(_ change: MembershipChange) throws(MembershipChangeError) -> ClusterMembership {
        switch change {
        case .add(let member): try adding(member)
        case .remove(let id): try removing(id)
        }
    }

    private func adding(_ new: Member) throws(MembershipChangeError) -> ClusterMembership {
        var members = members
        var voters = voterSets.voters
        if let slot = members.firstIndex(where: { $0.id == new.id }) {
            members[slot].contact = new.contact ?? members[slot].contact
            // The node was wiped. It loses its vote until it has caught up again.
            if members[slot].incarnation != new.incarnation {
                members[slot].incarnation = new.incarnation
                if voters.contains(new.id) { members[slot].pendingPromotion = .voter }
                voters.removeAll { $0 == new.id }
            }
            if new.pendingPromotion != .none, !voters.contains(new.id) {
                members[slot].pendingPromotion = new.pendingPromotion
            }
        } else {
            members.append(new)
        }
        if !voters.contains(new.id), case .successor(let other) = new.pendingPromotion,
            !voters.contains(other)
        {
            throw .notAVoter(other)
        }
        let votersToBe = voters.count + members.count { $0.pendingPromotion == .voter }
        guard votersToBe <= VoterSets.votersMax else {
            throw .tooMany(limit: VoterSets.votersMax)
        }
        return try checked(members, voters: voters)
    }

    private func removing(_ id: NodeID) throws(MembershipChangeError) -> ClusterMembership {
        guard voterSets.contains(id) else { throw .notAMember(id) }
        var members = members.filter { $0.id != id }
        // A learner that was to replace the removed member now simply becomes a voter.
        for slot in members.indices where members[slot].pendingPromotion == .successor(of: id) {
            members[slot].pendingPromotion = .voter
        }
        return try checked(members, voters: voterSets.voters.filter { $0 != id })
    }

    private func checked(
        _ members: [Member], voters: [NodeID]
    ) throws(MembershipChangeError) -> ClusterMembership {
        do throws(MembershipError) {
            return try with(members, voters: voters)
        } catch {
            switch error {
            case .noVoters: throw .lastVoter
            case .tooMany(_, let limit): throw .tooMany(limit: limit)
            case .listedTwice(let id): invariantFailure("INV-13: \(id) is twice in \(members)")
            }
        }
    }

    /// The membership after a learner becomes a voter. Nil if it should stay a learner.
    func promoting(_ id: NodeID) -> ClusterMembership? {
        guard let slot = members.firstIndex(where: { $0.id == id }) else { return nil }
        var members = members
        var voters = voterSets.voters + [id]
        switch members[slot].pendingPromotion {
        case .none: return nil
        case .voter: members[slot].pendingPromotion = .none
        case .successor(let other):
            // Other learners that were meant to replace the same voter stay learners.
            for slot in members.indices
            where members[slot].pendingPromotion == .successor(of: other) {
                members[slot].pendingPromotion = .none
            }
            members.removeAll { $0.id == other }
            voters.removeAll { $0 == other }
        }
        return try? with(members, voters: voters)
    }

    /// The next membership on the way to `target`. If at most one voter is added or removed, this
    /// is `target` itself, because every majority before the change shares a node with every
    /// majority after it (thesis §4.1). Otherwise it has both sets of voters at once (joint
    /// consensus, §4.3).
    func step(to target: ClusterMembership) -> ClusterMembership {
        let (old, new) = (voterSets.voters, target.voterSets.voters)
        let addedCount = new.count { !old.contains($0) }
        let removed = old.filter { !new.contains($0) }
        guard addedCount + removed.count > 1 else { return target }
        let outgoing = members.filter { removed.contains($0.id) }
        let joint = try? with(target.members + outgoing, voters: new, outgoingVoters: old)
        guard let joint else { invariantFailure("INV-13: no step from \(self) to \(target)") }
        return joint
    }

    /// The membership after leaving joint consensus (C-new in the thesis).
    var withoutOutgoingVoters: ClusterMembership {
        let staying = members.filter {
            voterSets.voters.contains($0.id) || voterSets.learners.contains($0.id)
        }
        guard let membership = try? with(staying, voters: voterSets.voters) else {
            invariantFailure("INV-13: no end of \(self)")
        }
        return membership
    }
}
