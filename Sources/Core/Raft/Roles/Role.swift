// The roles of a Raft node (the paper's server states), and the transitions between them. A learner
// is a follower that isn't a voter.

package import Primitives

/// A node's current role, as visible to others.
package enum Role: Hashable, Sendable {
    case follower(leader: NodeID?)
    case preCandidate
    case candidate
    case leader
}

/// Whether the host lets this node lead. It may change at any time.
package enum Eligibility: Sendable {
    /// Votes, and campaigns if there is no leader.
    case full
    /// Votes, but doesn't campaign, because its disk stalls or its clock differs from the others'.
    case votesOnly
}

/// A node's role, with the state that the role needs.
enum RoleState: Sendable {
    /// Becomes a pre-candidate after the election timeout. Becomes a candidate if the leader asks
    /// it to take over.
    case follower(leader: NodeID?)
    /// Holds a pre-vote, which asks whether it could win. Becomes a candidate with a quorum of
    /// votes, and a follower if it hears from a leader.
    case preCandidate(Tally)
    /// Becomes leader with a quorum of votes, which includes its own durable vote. Becomes a
    /// pre-candidate again after the election timeout.
    case candidate(Tally, VoteKind)
    /// Becomes a follower if it sees a higher term, if no quorum responds, or if the host says so.
    case leader(Leader)

    /// The leader's state, changed in place. Must not be used in another role.
    var leading: Leader {
        get {
            guard case .leader(let leader) = self else { invariantFailure("not the leader") }
            return leader
        }
        _modify {
            // Moved out instead of copied, because changes would copy the arrays if there were a
            // second reference.
            var taken = RoleState.follower(leader: nil)
            swap(&taken, &self)
            guard case .leader(var leader) = consume taken else {
                invariantFailure("not the leader")
            }
            defer { self = .leader(leader) }
            yield &leader
        }
    }
}
