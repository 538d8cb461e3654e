// The cluster's configuration, as the Raft thesis calls it: who the members are, where they can be
// reached, and which of them vote.
//
// A member is a node in one incarnation. A node gets a new incarnation whenever its data directory
// is created, so a node that was wiped is no longer a member. A cluster is bootstrapped once its
// first entry has recorded the incarnations of the first members.

package import Primitives

/// Where a member can be reached.
package struct Contact: Hashable, Sendable {
    /// `host:port`, for the other nodes.
    package var raftAddress: String
    /// `http://host:port`, for clients, without a slash at the end.
    package var httpURL: String
    package init(raftAddress: String, httpURL: String) {
        self.raftAddress = raftAddress
        self.httpURL = httpURL
    }
}

/// A member, as recorded in the log.
package struct Member: Hashable, Sendable {
    /// Whether the leader should promote a learner to a voter once it has caught up.
    package enum PendingPromotion: Hashable, Sendable {
        /// The member keeps its role.
        case none
        /// A learner that becomes a voter as soon as it keeps up.
        case voter
        /// A learner that becomes a voter as soon as it keeps up and replaces this voter, which is
        /// removed.
        case successor(of: NodeID)
    }

    package var id: NodeID
    /// Another incarnation of the node is not a member, because it has forgotten what this one
    /// promised. Nil until the cluster is bootstrapped.
    package var incarnation: Incarnation?
    /// If nil, each node uses the address in its own configuration.
    package var contact: Contact?
    package var pendingPromotion: PendingPromotion

    package init(
        id: NodeID, incarnation: Incarnation?, contact: Contact? = nil,
        pendingPromotion: PendingPromotion = .none
    ) {
        self.id = id
        self.incarnation = incarnation
        self.contact = contact
        self.pendingPromotion = pendingPromotion
    }
}

/// The members, and which of them vote. A configuration entry of the log contains this.
package struct ClusterMembership: Hashable, Sendable {
    package let voterSets: VoterSets
    /// In the same order as `voterSets.members`.
    package let members: [Member]
    /// The first of the members that bootstrapped the cluster, with its incarnation at that time.
    /// It identifies the cluster's log permanently, even if all members are replaced. If a node
    /// loses its data and bootstraps again, it is another incarnation. Nil until the cluster is
    /// bootstrapped, and in logs of the first format.
    package let bootstrapNode: NodeInstance?
    /// The incarnations of all members; empty until the cluster is bootstrapped.
    private let instances: [NodeInstance]

    /// - Parameter members: all members, in any order. Those that are in neither set of voters are
    ///   learners.
    init(
        _ members: [Member], voters: [NodeID], outgoingVoters: [NodeID] = [],
        bootstrapNode: NodeInstance?
    ) throws(MembershipError) {
        let learners = members.map(\.id).filter {
            !voters.contains($0) && !outgoingVoters.contains($0)
        }
        self.init(
            try VoterSets(voters: voters, outgoingVoters: outgoingVoters, learners: learners),
            members.sorted { $0.id < $1.id }, bootstrapNode: bootstrapNode)
    }

    private init(_ voterSets: VoterSets, _ members: [Member], bootstrapNode: NodeInstance? = nil) {
        self.voterSets = voterSets
        self.members = members
        self.bootstrapNode = bootstrapNode
        let instances = members.compactMap { member in
            member.incarnation.map { NodeInstance(member.id, $0) }
        }
        self.instances = instances.count == members.count ? instances : []
    }

    /// Members that each have only one incarnation, as in tests.
    package init(_ voterSets: VoterSets) {
        self.init(voterSets, voterSets.members.map { Member(id: $0, incarnation: .zero) })
    }

    /// The members of a cluster that is not bootstrapped yet. No node knows the others'
    /// incarnations yet, so nobody would notice if one were wiped and had forgotten its votes and
    /// entries. Therefore the first leader needs the vote of every member, and its first entry
    /// names their incarnations.
    /// - Parameter contacts: addresses from this node's own configuration. Other nodes may use
    ///   different ones.
    package static func bootstrap(
        _ contacts: [NodeID: Contact]
    ) throws(MembershipError) -> ClusterMembership {
        let ids = contacts.keys.sorted()
        return ClusterMembership(
            try VoterSets(voters: ids, quorumRule: .unanimity),
            ids.map { Member(id: $0, incarnation: nil, contact: contacts[$0]) })
    }

    /// The initial value on a node that will join a cluster. Its leader will tell it who the
    /// members are.
    package static let unknown = ClusterMembership(.none, [])

    /// Whether the log has named the members.
    package var isBootstrapped: Bool { !instances.isEmpty }

    package subscript(id: NodeID) -> Member? { members.first { $0.id == id } }

    /// Whether exactly this incarnation of a node is a member. Until the cluster is bootstrapped,
    /// every incarnation of a member is.
    package func hasMember(_ instance: NodeInstance) -> Bool {
        isBootstrapped ? instances.contains(instance) : voterSets.contains(instance.node)
    }

    /// Whether exactly this incarnation of a node is a voter.
    func hasVoter(_ instance: NodeInstance) -> Bool {
        voterSets.isVoter(instance.node) && hasMember(instance)
    }

    /// The first membership of a new cluster: these members, each with the incarnation that has
    /// voted for the first leader. Nil if `instances` lacks a member.
    func bootstrapped(by instances: [NodeInstance]) -> ClusterMembership? {
        var members = members
        for slot in members.indices {
            guard let instance = instances.last(where: { $0.node == members[slot].id }) else {
                return nil
            }
            members[slot].incarnation = instance.incarnation
            // These addresses are only this node's own configuration, so they stay out of the log.
            members[slot].contact = nil
        }
        let bootstrapNode = members.first.flatMap { first in instances.last { $0.node == first.id }
        }
        return try? ClusterMembership(
            members, voters: voterSets.voters, bootstrapNode: bootstrapNode)
    }

    /// The same cluster with other members.
    func with(
        _ members: [Member], voters: [NodeID], outgoingVoters: [NodeID] = []
    ) throws(MembershipError) -> ClusterMembership {
        try ClusterMembership(
            members, voters: voters, outgoingVoters: outgoingVoters, bootstrapNode: bootstrapNode)
    }

    /// The same membership, with missing contacts filled in from `contacts`.
    func completed(by contacts: [NodeID: Contact]) -> ClusterMembership {
        ClusterMembership(
            voterSets,
            members.map { member in
                var member = member
                member.contact = member.contact ?? contacts[member.id]
                return member
            }, bootstrapNode: bootstrapNode)
    }
}

extension AppendRequest {
    /// Whether the newest membership among the entries lacks the node.
    fileprivate func removes(_ node: NodeID) -> Bool {
        guard let newest = entries.last(where: { $0.kind == .configuration }),
            let membership = ClusterMembership(decoding: newest.data)
        else { return false }
        return !membership.voterSets.contains(node)
    }
}

extension ClusterMembership {
    /// Whether a message that was written under this membership may go to this incarnation of its
    /// receiver. A leader's messages depend on what it knows of the receiver's log, and another
    /// incarnation has another log.
    package func allows(_ message: Message, to instance: NodeInstance) -> Bool {
        switch message {
        // A removed node may still get the entry that removes it, so that it learns of that.
        case .appendRequest(let request): hasMember(instance) || request.removes(instance.node)
        case .heartbeat, .timeoutNow, .snapshotOffer: hasMember(instance)
        case .voteRequest, .voteResponse, .appendResponse, .heartbeatResponse, .readRequest,
            .readResponse:
            true
        }
    }
}

/// A membership, and the index of the entry that set it or of a later one.
package struct IndexedMembership: Sendable {
    package let index: LogIndex
    package let membership: ClusterMembership
}

/// The members according to this node's log. The newest membership is in force, committed or not
/// (thesis §4.1). If its entry is truncated, the previous membership applies again.
struct MembershipHistory: Sendable {
    /// The membership in force.
    private(set) var newest: IndexedMembership
    /// Earlier memberships, from the newest committed one on, oldest first. There are few.
    private var earlier: [IndexedMembership] = []
    /// The number of times that the membership has changed.
    private(set) var changes = 0

    init(_ first: IndexedMembership) { newest = first }

    /// The newest membership that no truncation can remove.
    var committed: IndexedMembership { earlier.first ?? newest }

    mutating func append(_ membership: IndexedMembership) {
        earlier.append(newest)
        newest = membership
        changes += 1
    }

    /// Called when the entries from `index` on are removed.
    mutating func truncate(from index: LogIndex) {
        while newest.index >= index, let former = earlier.popLast() {
            newest = former
            changes += 1
        }
    }

    /// Forgets memberships before the newest committed one, because they can't apply again.
    mutating func commit(through commit: LogIndex) {
        guard !earlier.isEmpty else { return }
        if newest.index <= commit { return earlier.removeAll() }
        while earlier.count > 1, earlier[1].index <= commit { earlier.removeFirst() }
    }
}
