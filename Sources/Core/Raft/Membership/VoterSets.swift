// Quorum arithmetic (etcd's `quorum` package): who votes, whether a set of nodes is a quorum, and
// which index a quorum has reached. For example, if the matchIndex of three voters is 9, 7 and 4, a
// quorum has reached index 7.

package import Primitives

/// The members' ids, and which of them vote. During a change (joint consensus, thesis §4.3), there
/// are two sets of voters, and every decision needs a majority of each.
package struct VoterSets: Hashable, Sendable {
    /// Sorted. Never empty, except in `none`.
    package let voters: [NodeID]
    /// The voters that are being replaced (C-old), sorted. Empty except during joint consensus.
    package let outgoingVoters: [NodeID]
    /// Members that receive the log but don't vote (thesis §4.2.1), sorted.
    package let learners: [NodeID]
    /// Voters and learners, sorted.
    package let members: [NodeID]
    package let quorumRule: QuorumRule

    /// How many voters make a quorum.
    package enum QuorumRule: Hashable, Sendable {
        case majority
        /// Applies until the cluster is bootstrapped. See `ClusterMembership.bootstrap`.
        case unanimity
    }

    /// The limit for each set of voters. More voters would slow down commits, to tolerate more
    /// failures than ever happen at once.
    package static let votersMax = 7
    package static let learnersMax = 8

    /// The lists may come in any order.
    package init(
        voters: [NodeID], outgoingVoters: [NodeID] = [], learners: [NodeID] = [],
        quorumRule: QuorumRule = .majority
    ) throws(MembershipError) {
        guard !voters.isEmpty else { throw .noVoters }
        for set in [voters, outgoingVoters] where set.count > Self.votersMax {
            throw .tooMany(count: set.count, limit: Self.votersMax)
        }
        guard learners.count <= Self.learnersMax else {
            throw .tooMany(count: learners.count, limit: Self.learnersMax)
        }
        self.voters = voters.sorted()
        self.outgoingVoters = outgoingVoters.sorted()
        self.learners = learners.sorted()
        for set in [self.voters, self.outgoingVoters, self.learners] {
            if let twice = Self.repeated(in: set) { throw .listedTwice(twice) }
        }
        let electorate = (voters + outgoingVoters.filter { !voters.contains($0) }).sorted()
        members = (electorate + learners).sorted()
        self.quorumRule = quorumRule
        if let both = Self.repeated(in: members) { throw .listedTwice(both) }
    }

    private init() {
        voters = []
        outgoingVoters = []
        learners = []
        members = []
        quorumRule = .majority
    }

    /// No members: the initial value on a node that will join a cluster. Nothing can be decided.
    package static let none = VoterSets()

    private static func repeated(in sorted: [NodeID]) -> NodeID? {
        zip(sorted, sorted.dropFirst()).first { $0 == $1 }?.0
    }

    /// Whether the node is a voter or a learner.
    package func contains(_ node: NodeID) -> Bool { members.contains(node) }

    /// Whether the node is in either set of voters.
    package func isVoter(_ node: NodeID) -> Bool {
        voters.contains(node) || outgoingVoters.contains(node)
    }
}

/// Why lists of nodes don't form a valid membership.
package enum MembershipError: Error, Hashable, Sendable {
    case noVoters
    case tooMany(count: Int, limit: Int)
    /// The node is twice in one list, or is both a voter and a learner.
    case listedTwice(NodeID)
}

// Any two majorities share a node. Raft's safety relies on nothing else.
extension VoterSets {
    /// Whether `isIncluded` is true for a majority of each set of voters or, until the cluster is
    /// bootstrapped, for all voters.
    package func hasQuorum(_ isIncluded: (NodeID) -> Bool) -> Bool {
        switch quorumRule {
        case .majority: hasMajority(isIncluded)
        case .unanimity: voters.allSatisfy(isIncluded)
        }
    }

    /// Whether `isIncluded` is true for a majority of each set of voters, bootstrapped or not.
    package func hasMajority(_ isIncluded: (NodeID) -> Bool) -> Bool {
        Self.hasMajority(voters, isIncluded)
            && (outgoingVoters.isEmpty || Self.hasMajority(outgoingVoters, isIncluded))
    }

    /// The highest index that a majority of each set of voters has reached.
    package func indexReachedByQuorum(_ index: (NodeID) -> LogIndex) -> LogIndex {
        let reached = Self.majorityIndex(voters, index)
        return outgoingVoters.isEmpty
            ? reached : min(reached, Self.majorityIndex(outgoingVoters, index))
    }

    private static func hasMajority(_ voters: [NodeID], _ isIncluded: (NodeID) -> Bool) -> Bool {
        var count = 0
        for voter in voters where isIncluded(voter) { count += 1 }
        return count > voters.count / 2
    }

    /// In descending order, the index at position n / 2 is the highest that a majority of n has
    /// reached: the second of three, the third of four.
    private static func majorityIndex(
        _ voters: [NodeID], _ index: (NodeID) -> LogIndex
    ) -> LogIndex {
        // On the stack, because this runs for every acknowledgement. Its length is `votersMax`.
        var descending = InlineArray<7, LogIndex>(repeating: .zero)
        for (count, voter) in voters.enumerated() {
            let value = index(voter)
            var slot = count
            while slot > 0, descending[slot - 1] < value {
                descending[slot] = descending[slot - 1]
                slot -= 1
            }
            descending[slot] = value
        }
        return descending[voters.count / 2]
    }
}
