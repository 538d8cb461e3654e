// How members are added, promoted and removed while the cluster runs (thesis, chapter 4).
//
// Nodes learn of a change at different times, so the danger is that the old and the new members
// each elect a leader. If only one voter is added or removed, every old majority overlaps every new
// one, and a single entry is enough. Larger changes go through joint consensus, a stage in which
// decisions need both majorities. Only one change is in progress at a time.
//
// An entry of the kind `configuration` carries the whole `ClusterMembership`. It takes effect as
// soon as it is appended, and is undone if it is truncated. On each tick, the leader derives the
// next step from the membership itself: a learner that keeps up becomes a voter, and the node that
// it replaces is removed. So a new leader continues where the last one stopped.
//
// A leader never writes the entry that removes itself. The thesis (§4.2.2) allows that, but suppose
// that the leader restarts before anyone else has the entry. By its own log it is no member and
// can't lead. Yet its log is the longest, so it refuses to vote for the others. If one more node is
// down, nobody can be elected. So the leader hands over, and its successor writes the entry.

package import Primitives

extension Raft {
    /// Starts a change. The next change can start once this one is committed. Members that have not
    /// responded for `responseTicks` count as down.
    /// - Returns: the position of the entry that makes the change, which is committed like any
    ///   other entry. Nil if there is nothing to change.
    package mutating func change(
        _ change: MembershipChange, effects: inout RaftEffects
    ) throws(MembershipChangeError) -> LogPosition? {
        guard case .leader = state else { throw .notLeader(leader: leader) }
        if let transfer = state.leading.transfer { throw .transferring(to: transfer.target) }
        // A new leader doesn't know yet which members respond.
        guard mayChangeMembers, state.leading.ticks >= configuration.responseTicks else {
            throw .changeInProgress
        }
        // Don't let a new node take the id of a member that is still running.
        if case .add(let new) = change, let known = membership[new.id],
            known.incarnation != new.incarnation, isResponding(new.id)
        {
            throw .inUse(new.id)
        }
        var target = try membership.after(change)
        if case .add(let member) = change, member.contact != nil {
            // A node that joins has no configuration with the others' addresses. From now on the
            // log has them, as this leader knows them.
            target = target.completed(by: configuration.contacts)
        }
        guard target != membership else { return nil }
        guard target.voterSets.hasQuorum({ isRespondingWithGoodClock($0) }) else {
            let voters = target.voterSets.voters
            let silent = voters.filter { !isResponding($0) }
            // Distant members may not have answered a new leader yet. Within its first election
            // timeout, report an obstacle that passes, so that the caller tries again.
            guard silent.isEmpty || state.leading.ticks >= configuration.electionTicksMax
            else { throw .changeInProgress }
            throw .noQuorum(silent: silent, skewed: voters.filter(skewedMembers.contains))
        }
        // No entry is appended if the change removes this leader, which has to hand over first.
        guard let position = appendStep(toward: target, effects: &effects) else {
            guard let transfer = state.leading.transfer else { throw .noSuccessor }
            throw .transferring(to: transfer.target)
        }
        return position
    }

    /// Whether the previous change is committed and complete, and this leader has committed an
    /// entry of its own term.
    private var mayChangeMembers: Bool {
        hasCommittedInTerm && memberships.newest.index <= commitIndex
            && voterSets.outgoingVoters.isEmpty
    }

    /// Whether the member responds and has a clock near this leader's.
    private func isRespondingWithGoodClock(_ member: NodeID) -> Bool {
        isResponding(member) && !skewedMembers.contains(member)
    }

    private func isResponding(_ member: NodeID) -> Bool {
        if member == id { return true }
        guard let slot = state.leading.slot(of: member) else { return false }
        return state.leading.peers[slot].silentTicks < configuration.responseTicks
    }

    /// Appends the next configuration entry on the way to `target`. If that entry would remove this
    /// leader's own vote, starts a leadership transfer instead, and returns nil.
    @discardableResult
    private mutating func appendStep(
        toward target: ClusterMembership, effects: inout RaftEffects
    ) -> LogPosition? {
        let former = membership
        let next = former.step(to: target)
        var staysVoter = next.hasVoter(configuration.instance)
        // A planted bug, which only the simulator can switch on.
        plant(.leaderRemovesItself) { staysVoter = true }
        guard staysVoter else {
            transferLeadership(toOneOf: target.voterSets.voters, effects: &effects)
            return nil
        }
        defer { issueWrite(&effects) }
        let entry = Entry(
            index: log.last.index.next, term: term, kind: .configuration, data: next.encoded)
        state.leading.uncommittedBytes += entry.bytes
        appendToLog([entry])
        state.leading.updatePeers(membership, since: former, next: entry.index, configuration)
        replicateToAll(&effects)
        return entry.position
    }

    /// Starts a leadership transfer to one of `voters`. After a failed transfer, this leader
    /// continues for a while before it tries another successor.
    private mutating func transferLeadership(toOneOf voters: [NodeID], effects: inout RaftEffects) {
        guard state.leading.transferPauseTicks == 0,
            let successor = bestSuccessor(where: voters.contains)
        else { return }
        try? transferLeadership(to: successor, effects: &effects)
    }

    /// Sends removed members the entry that removed them, if it can be sent at once, so that they
    /// stop campaigning. The entry must be committed first, because until then the others may need
    /// their votes.
    mutating func notifyRemovedMembers(_ effects: inout RaftEffects) {
        guard !state.leading.removedPeers.isEmpty, memberships.newest.index <= commitIndex else {
            return
        }
        for slot in state.leading.removedPeers.indices {
            let step = state.leading.removedPeers[slot].step(
                log, term: term, commit: commitIndex, bytesMax: configuration.appendBytesMax,
                withoutEntries: .commitIndex)
            guard case .append(let request) = step else { continue }
            send(
                .appendRequest(request), to: state.leading.removedPeers[slot].id, effects: &effects)
        }
        state.leading.removedPeers = []
    }

    /// The first entry of a leadership. It is empty, except for a cluster's very first entry, which
    /// names the incarnations that bootstrapped the cluster. Nil if not all of them are known.
    var termStartEntry: Entry? {
        let index = log.last.index.next
        guard !membership.isBootstrapped else {
            return Entry(index: index, term: term, kind: .noop, data: [])
        }
        return membership.bootstrapped(
            by: unknownIncarnations.map(\.instance) + [configuration.instance]
        ).map {
            Entry(index: index, term: term, kind: .configuration, data: $0.encoded)
        }
    }

    /// Whether this node was restored from a backup for a new cluster, and has no entries of that
    /// cluster yet. Its log position then comes from the old cluster. Suppose that only this node
    /// was restored, by mistake, while the others kept running. Its position says nothing about
    /// their log, so it must neither win their votes nor acknowledge their entries.
    var hasOnlyRestoredEntries: Bool {
        !membership.isBootstrapped && !membership.members.isEmpty && log.base.index > .zero
            && log.last == log.base
    }

    /// A membership takes effect when its entry is appended (thesis §4.1).
    mutating func adoptMembership(_ entry: Entry) {
        guard entry.kind == .configuration else { return }
        guard let membership = ClusterMembership(decoding: entry.data) else {
            invariantFailure("INV-13: the membership of \(entry.position) can't be read")
        }
        memberships.append(IndexedMembership(index: entry.index, membership: membership))
        unknownIncarnations.removeAll {
            membership.hasMember($0.instance) || !membership.voterSets.contains($0.instance.node)
        }
    }

    /// Called when the host is connected to this incarnation of a node.
    /// - Parameter bootstrapNode: the bootstrap node that the other node reports. Nil if its log is
    ///   still empty.
    package mutating func recordHandshake(with instance: NodeInstance, bootstrapNode: NodeInstance?)
    {
        recordIncarnation(instance)
        for slot in unknownIncarnations.indices where unknownIncarnations[slot].instance == instance
        {
            unknownIncarnations[slot].hasLog = bootstrapNode != nil
        }
    }

    /// Called when the host has heard from this incarnation of a node.
    package mutating func recordIncarnation(_ instance: NodeInstance) {
        if unknownIncarnations.contains(where: { $0.instance == instance }) { return }
        unknownIncarnations.removeAll { $0.instance.node == instance.node }
        let isNamed = membership.isBootstrapped && membership.hasMember(instance)
        if !isNamed, voterSets.contains(instance.node) {
            unknownIncarnations.append(UnknownIncarnation(instance: instance))
        }
    }
}

/// An incarnation of a member's node that the membership doesn't list. Either the cluster isn't
/// bootstrapped yet, or the node was wiped and initialised again.
struct UnknownIncarnation: Sendable {
    var instance: NodeInstance
    /// Whether the node already has a log. If so, it may be a replaced machine that is running
    /// again.
    var hasLog = false
}

// Steps that a leader takes on its own, one at a time.
extension Raft {
    /// Leaves joint consensus, or promotes a learner, or adds a wiped member again.
    mutating func proceedWithMembers(_ effects: inout RaftEffects) {
        if !voterSets.learners.isEmpty { trackLearnerCatchUp() }
        guard hasCommittedInTerm, memberships.newest.index <= commitIndex,
            state.leading.transfer == nil
        else { return }
        if !voterSets.outgoingVoters.isEmpty {
            appendStep(toward: membership.withoutOutgoingVoters, effects: &effects)
        } else if let target = nextPromotion {
            appendStep(toward: target, effects: &effects)
        } else if let instance = nextReturningIncarnation {
            // A member was wiped and initialised again. Once its old incarnation is silent, the new
            // one joins as a learner in its place.
            let member = Member(id: instance.node, incarnation: instance.incarnation)
            _ = try? change(.add(member), effects: &effects)
        }
    }

    private mutating func trackLearnerCatchUp() {
        for slot in state.leading.peers.indices
        where voterSets.learners.contains(state.leading.peers[slot].id) {
            state.leading.peers[slot].catchUp.tick(
                match: state.leading.peers[slot].matchIndex, last: log.last.index,
                ticksMax: configuration.electionTicksMax)
        }
    }

    /// The membership with one more learner promoted, if one is ready.
    private var nextPromotion: ClusterMembership? {
        for learner in voterSets.learners where isResponding(learner) {
            guard let slot = state.leading.slot(of: learner),
                state.leading.peers[slot].catchUp.keepsPace,
                let target = membership.promoting(learner),
                target.voterSets.hasQuorum({ isRespondingWithGoodClock($0) })
            else { continue }
            return target
        }
        return nil
    }

    /// An unknown incarnation that may now replace its node's old incarnation in the membership.
    private var nextReturningIncarnation: NodeInstance? {
        unknownIncarnations.first { mayReplace($0) }?.instance
    }

    /// Whether the member's incarnation has been silent for long enough to be replaced. A newcomer
    /// without a log was just wiped, so one election timeout is enough. A newcomer with a log may
    /// be an old machine that was replaced and has been started again by mistake. The current
    /// member then gets enough time for a restart before it loses its place.
    private func mayReplace(_ newcomer: UnknownIncarnation) -> Bool {
        guard let slot = state.leading.slot(of: newcomer.instance.node) else { return false }
        let timeoutCount = newcomer.hasLog ? Self.restartFactor : 1
        return state.leading.peers[slot].silentTicks > timeoutCount * configuration.electionTicksMax
    }

    /// The time allowed for a restart, in longest election timeouts. Half a minute by default.
    private static let restartFactor = 50
}
