import Primitives
import Raft
import RaftClusters
import SimulatedDisks
import Testing

/// Membership changes: thesis, chapter 4.
struct MembersTests {
    private let ids = (1...3).map { NodeID($0) }
    private let fourth = NodeID(4)

    /// Three members, the first of which leads, and a node that knows no members.
    private func cluster() throws -> RaftCluster {
        let bootstrap = ClusterMembership(try VoterSets(voters: ids))
        var cluster = RaftCluster(bootstrap, joining: [fourth])
        cluster.elect(ids[0])
        cluster.run(ticks: 5)
        #expect(cluster.leader == ids[0])
        return cluster
    }

    private func new(_ id: NodeID, _ promotion: Member.PendingPromotion = .voter)
        -> MembershipChange
    {
        .add(Member(id: id, incarnation: .zero, pendingPromotion: promotion))
    }

    private func expect(
        _ error: MembershipChangeError, of change: MembershipChange, in cluster: inout RaftCluster
    ) {
        #expect(throws: error) { try cluster.change(ids[0], change) }
    }

    @Test func aNewMemberLearnsAndThenVotes() throws {
        var cluster = try cluster()
        for _ in 0..<20 { _ = try cluster.propose(ids[0]) }
        _ = try cluster.change(ids[0], new(fourth))
        #expect(cluster.raft(ids[0]).voterSets.learners == [fourth])
        cluster.run(ticks: 8)
        for id in cluster.ids {
            #expect(cluster.raft(id).voterSets.voters == ids + [fourth])
            #expect(cluster.raft(id).isVoter)
        }
        cluster.elect(fourth)
        #expect(cluster.safety.violations == [])
    }

    /// The node bootstrapped a cluster alone. A leader that considers it a member has another log.
    @Test func aSingleNodeClusterFollowsNoOtherLeader() throws {
        var cluster = RaftCluster(
            ClusterMembership(try VoterSets(voters: [ids[0]])), joining: [fourth])
        cluster.elect(ids[0])
        cluster.run(ticks: 5)
        let term = cluster.raft(ids[0]).term
        cluster.inject(.heartbeat(99), from: fourth, to: ids[0])
        cluster.settle()
        #expect(cluster.raft(ids[0]).term == term && cluster.leader == ids[0])
        _ = try cluster.change(ids[0], new(fourth))
        cluster.run(ticks: 8)
        #expect(cluster.raft(fourth).isVoter)
    }

    @Test func aSuccessorTakesAVotersPlace() throws {
        var cluster = try cluster()
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[2])))
        cluster.run(ticks: 10)
        #expect(cluster.raft(ids[0]).voterSets.members == [ids[0], ids[1], fourth])
        #expect(cluster.raft(ids[0]).voterSets.outgoingVoters == [])
        #expect(!cluster.raft(ids[2]).isVoter)
        #expect(cluster.safety.violations == [])
    }

    /// Thesis §4.3: the next leader finds both sets in its log.
    @Test func aNewLeaderCompletesAJointChange() throws {
        var cluster = try cluster()
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[2])))
        while cluster.raft(ids[0]).voterSets.outgoingVoters.isEmpty { cluster.run(ticks: 1) }
        cluster.crash(ids[0])
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        #expect(cluster.raft(leader).voterSets.members == [ids[0], ids[1], fourth])
        #expect(cluster.safety.violations == [])
    }

    @Test func aLeaderHandsOverBeforeItIsRemoved() throws {
        var cluster = try cluster()
        let successor = try #require(cluster.raft(ids[0]).bestSuccessor())
        expect(.transferring(to: successor), of: .remove(ids[0]), in: &cluster)
        cluster.run(ticks: 10)
        #expect(cluster.leader == successor)
        _ = try cluster.change(successor, .remove(ids[0]))
        cluster.run(ticks: 60)
        #expect(!cluster.raft(ids[0]).isVoter)
        #expect(cluster.raft(ids[0]).role == .follower(leader: nil))
        #expect(cluster.leader == successor && cluster.raft(successor).term == Term(2))
        #expect(cluster.safety.violations == [])
    }

    /// Only the leader has all committed entries, and the entry that removes it reached no other
    /// node.
    @Test func aLeaderBeingRemovedMayStillBeNeeded() throws {
        var cluster = try cluster()
        cluster.isolate(ids[1])
        _ = try cluster.propose(ids[0])
        cluster.settle()
        cluster.isolate(ids[0])
        _ = try? cluster.change(ids[0], .remove(ids[0]))
        cluster.settle()
        cluster.crash(ids[0])
        cluster.crash(ids[2])
        cluster.restart(ids[0])
        cluster.healNetwork()
        cluster.run(ticks: 200)
        #expect(cluster.leader == ids[0])
        #expect(cluster.safety.violations == [])
    }

    /// The old set's leader takes no part in the new one.
    @Test func aLeaderIsReplaced() throws {
        var cluster = try cluster()
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[0])))
        cluster.run(ticks: 30)
        let leader = try #require(cluster.leader)
        #expect(leader != ids[0])
        #expect(cluster.raft(leader).voterSets.members == [ids[1], ids[2], fourth])
        #expect(!cluster.raft(ids[0]).isVoter)
        #expect(cluster.safety.violations == [])
    }

    /// With an entry that the others lack, the node would not vote for them, and that entry removes
    /// its own vote. Two of three nodes with all committed entries could then elect no leader.
    @Test func aMemberLearnsOfItsRemovalOnlyOnceThatIsCommitted() throws {
        var cluster = try cluster()
        cluster.isolate(ids[1])
        _ = try cluster.change(ids[0], .remove(ids[2]))
        cluster.settle()
        #expect(cluster.raft(ids[2]).isVoter)
        cluster.crash(ids[0])
        cluster.healNetwork()
        cluster.run(ticks: 100)
        #expect(cluster.leader != nil)
        // Once the removal is committed, the member learns of it at once.
        cluster.restart(ids[0])
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        let victim = try #require(ids.last { $0 != leader })
        _ = try cluster.change(leader, .remove(victim))
        cluster.run(ticks: 5)
        #expect(!cluster.raft(victim).isVoter)
        #expect(cluster.safety.violations == [])
    }

    /// The operator gave up on the first successor. It returns when nobody counts on it any more.
    @Test func aVoterIsReplacedOnlyOnce() throws {
        let fifth = NodeID(5)
        var cluster = RaftCluster(
            ClusterMembership(try VoterSets(voters: ids)), joining: [fourth, fifth])
        cluster.elect(ids[0])
        cluster.run(ticks: 5)
        cluster.isolate(fourth)
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[2])))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], new(fifth, .successor(of: ids[2])))
        cluster.run(ticks: 20)
        cluster.healNetwork()
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        #expect(cluster.raft(leader).voterSets.voters == [ids[0], ids[1], fifth])
        #expect(cluster.raft(leader).voterSets.learners == [fourth])
    }

    /// Thesis §4.2.3: the node has not heard that it was removed.
    @Test func aRemovedNodeDisturbsNobody() throws {
        var cluster = try cluster()
        cluster.isolate(ids[2])
        cluster.run(ticks: 25)
        _ = try cluster.change(ids[0], .remove(ids[2]))
        cluster.run(ticks: 5)
        cluster.healNetwork()
        cluster.run(ticks: 200)
        #expect(cluster.raft(ids[2]).isVoter)
        #expect(cluster.leader == ids[0])
        #expect(cluster.raft(ids[0]).term == Term(1))
        #expect(cluster.safety.violations == [])
    }

    @Test func onlyOneMembershipChangeRunsAtATime() throws {
        var cluster = try cluster()
        cluster.isolate(ids[0])
        _ = try cluster.change(ids[0], new(fourth))
        expect(.changeInProgress, of: .remove(ids[2]), in: &cluster)
        cluster.healNetwork()
        cluster.run(ticks: 5)
        #expect(try cluster.change(ids[0], new(fourth)) == nil)
        _ = try cluster.change(ids[0], .remove(ids[2]))
        #expect(throws: MembershipChangeError.notLeader(leader: ids[0])) {
            try cluster.change(ids[1], .remove(ids[2]))
        }
    }

    /// The leader may assume that a member is present although it died before the election.
    @Test func aNewLeaderHearsFromTheOthersBeforeAChange() throws {
        var cluster = RaftCluster(try VoterSets(voters: ids))
        cluster.crash(ids[2])
        cluster.elect(ids[0])
        expect(.changeInProgress, of: .remove(ids[1]), in: &cluster)
        cluster.run(ticks: 5)
        expect(.changeInProgress, of: .remove(ids[1]), in: &cluster)
        cluster.run(ticks: 20)
        expect(.noQuorum(silent: [ids[2]], skewed: []), of: .remove(ids[1]), in: &cluster)
    }

    /// raft-dev, "bug in single-server membership changes", 10 July 2015.
    @Test func aLeaderCommitsBeforeItChangesTheMembers() throws {
        var bench = try Bench()
        bench.lead()
        bench.perform { raft, effects in
            #expect(throws: MembershipChangeError.changeInProgress) {
                try raft.change(.remove(NodeID(3)), effects: &effects)
            }
        }
    }

    @Test func aChangeThatLeavesNoQuorumFails() throws {
        var cluster = try cluster()
        expect(.notAMember(fourth), of: .remove(fourth), in: &cluster)
        expect(.notAVoter(fourth), of: new(NodeID(5), .successor(of: fourth)), in: &cluster)
        cluster.crash(ids[2])
        cluster.run(ticks: 20)
        expect(.noQuorum(silent: [ids[2]], skewed: []), of: .remove(ids[1]), in: &cluster)
        _ = try cluster.change(ids[0], .remove(ids[2]))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], .remove(ids[1]))
        cluster.run(ticks: 5)
        expect(.lastVoter, of: .remove(ids[0]), in: &cluster)
        #expect(cluster.raft(ids[0]).voterSets.members == [ids[0]])
        #expect(cluster.safety.violations == [])
    }

    /// Their clocks are off, so this leader could not continue with their support alone, and they
    /// could not take over.
    @Test func membersWithSkewedClocksMakeNoQuorum() throws {
        var cluster = try cluster()
        cluster.step(ids[0]) { raft, _ in raft.skewedMembers = [ids[2], fourth] }
        expect(.noQuorum(silent: [], skewed: [ids[2]]), of: .remove(ids[1]), in: &cluster)
        _ = try cluster.change(ids[0], .remove(ids[2]))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], .remove(ids[1]))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], new(fourth))
        cluster.run(ticks: 60)
        #expect(cluster.raft(ids[0]).voterSets.learners == [fourth])
        cluster.step(ids[0]) { raft, _ in raft.skewedMembers = [] }
        cluster.run(ticks: 5)
        #expect(cluster.raft(ids[0]).voterSets.voters == [ids[0], fourth])
    }

    /// The leader does not know which of the others can't take over.
    @Test(arguments: [1, 2])
    func aLeaderBeingRemovedTriesOneSuccessorAfterAnother(unwilling: Int) throws {
        var cluster = try cluster()
        cluster.step(ids[unwilling]) { raft, _ in raft.eligibility = .votesOnly }
        let isFirst = cluster.raft(ids[0]).bestSuccessor() == ids[unwilling]
        var served = 0
        for _ in 0..<200 where cluster.raft(ids[0]).role == .leader {
            _ = try? cluster.change(ids[0], .remove(ids[0]))
            cluster.run(ticks: 1)
            if (try? cluster.propose(ids[0])) != nil { served += 1 }
        }
        #expect(cluster.leader == ids[3 - unwilling])
        #expect(served > 0 || !isFirst)
        #expect(cluster.safety.violations == [])
    }

    /// An operator corrects which voter is to be replaced.
    @Test func aLearnerIsGivenAnotherPredecessor() throws {
        var cluster = try cluster()
        cluster.isolate(fourth)
        _ = try cluster.change(ids[0], new(fourth))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[1])))
        cluster.run(ticks: 5)
        _ = try cluster.change(ids[0], new(fourth, .successor(of: ids[2])))
        cluster.healNetwork()
        cluster.run(ticks: 30)
        #expect(cluster.raft(ids[0]).voterSets.members == [ids[0], ids[1], fourth])
        #expect(try cluster.change(ids[0], new(fourth, .successor(of: ids[2]))) == nil)
    }

    @Test func thereAreAtMostSevenVoters() throws {
        var cluster = RaftCluster(try VoterSets(voters: (1...7).map { NodeID($0) }))
        cluster.elect(ids[0])
        cluster.run(ticks: 5)
        expect(.tooMany(limit: 7), of: new(NodeID(8)), in: &cluster)
        _ = try cluster.change(ids[0], new(NodeID(8), .successor(of: NodeID(7))))
    }

    /// Thesis §4.1: a membership is in force exactly as long as it is in the log.
    @Test func truncatingItsEntryUndoesAMembership() throws {
        var bench = try Bench(terms: [1])
        let membership = ClusterMembership(try VoterSets(voters: ids + [fourth]))
        let entry = Entry(
            index: LogIndex(2), term: Term(1), kind: .configuration, data: membership.encoded)
        bench.receive(
            .appendRequest(
                AppendRequest(
                    term: Term(1), previous: at(1, 1), entries: [entry], commit: LogIndex(1))),
            from: 2)
        #expect(bench.raft.voterSets.voters == ids + [fourth])
        bench.receive(.append(2, after: at(1, 1), [2]), from: 3)
        #expect(bench.raft.voterSets.voters == ids)
    }

    @Test func anUnreadableMembershipIsRejected() throws {
        var bench = try Bench(terms: [1])
        let entry = Entry(index: LogIndex(2), term: Term(1), kind: .configuration, data: [99])
        let answer = bench.receive(
            .appendRequest(
                AppendRequest(
                    term: Term(1), previous: at(1, 1), entries: [entry], commit: .zero)),
            from: 2)
        #expect(answer.isEmpty)
        #expect(bench.raft.lastPosition == at(1, 1))
    }

    @Test func aMembershipRoundTrips() throws {
        let contact = Contact(raftAddress: "a:1", httpURL: "http://a:2")
        let joint = ClusterMembership(
            try VoterSets(voters: [ids[0], fourth], outgoingVoters: ids, learners: [NodeID(9)]))
        #expect(ClusterMembership(decoding: joint.encoded) == joint)
        var cluster = try cluster()
        _ = try cluster.change(
            ids[0],
            .add(
                Member(
                    id: fourth, incarnation: Incarnation(7), contact: contact,
                    pendingPromotion: .successor(of: ids[1]))))
        let membership = cluster.raft(ids[0]).membership
        #expect(membership[fourth]?.contact == contact)
        #expect(ClusterMembership(decoding: membership.encoded) == membership)
        for count in membership.encoded.indices {
            #expect(ClusterMembership(decoding: Array(membership.encoded[..<count])) == nil)
        }
        #expect(ClusterMembership(decoding: membership.encoded + [0]) == nil)
    }
}

/// Nodes that start for the first time, and nodes that start over.
struct IncarnationTests {
    private let ids = (1...3).map { NodeID($0) }

    private func bootstrap() throws -> ClusterMembership {
        try .bootstrap(
            Dictionary(
                uniqueKeysWithValues: ids.map {
                    ($0, Contact(raftAddress: "\($0):1", httpURL: "http://\($0):2"))
                }))
    }

    /// Otherwise a member that was wiped in between could help to bootstrap another cluster.
    @Test func aClusterIsBootstrappedByAllItsMembers() throws {
        let bootstrap = try bootstrap()
        var cluster = RaftCluster(bootstrap)
        cluster.crash(ids[2])
        cluster.run(ticks: 100)
        #expect(cluster.leader == nil)
        #expect(ids.prefix(2).allSatisfy { cluster.raft($0).bootstrapNode == nil })
        cluster.restart(ids[2])
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        #expect(cluster.raft(leader).membership.isBootstrapped)
        #expect(cluster.raft(leader).bootstrapNode == NodeInstance(ids[0]))
        #expect(cluster.safety.committed.first?.kind == .configuration)
        cluster.crash(leader)
        cluster.run(ticks: 60)
        #expect(cluster.leader != nil)
        #expect(cluster.safety.violations == [])
    }

    /// A machine runs again after another with its id replaced it. It waits until its successor has
    /// had time to restart. A wiped machine has no log, and need not wait.
    @Test(arguments: [(true, 500, false), (true, 1_500, true), (false, 100, true)])
    func aNodeThatComesBackWithALogMustWait(hasLog: Bool, ticks: Int, isIn: Bool) throws {
        var cluster = RaftCluster(try bootstrap())
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        let member = try #require(ids.first { $0 != leader })
        cluster.crash(member)
        let former = NodeInstance(member, Incarnation(99))
        cluster.step(leader) { raft, _ in
            raft.recordHandshake(with: former, bootstrapNode: hasLog ? NodeInstance(ids[0]) : nil)
        }
        cluster.run(ticks: ticks)
        #expect(cluster.raft(leader).membership.hasMember(former) == isIn)
    }

    /// Two of three nodes: one never received the first entries, and one has forgotten them.
    @Test func aWipedNodeBootstrapsNoOtherCluster() throws {
        let bootstrap = try bootstrap()
        var cluster = RaftCluster(bootstrap)
        cluster.campaign(ids[0])
        while cluster.raft(ids[0]).role != .leader { cluster.deliverOrSync() }
        cluster.isolate(ids[1])
        _ = try cluster.propose(ids[0], [42])
        cluster.settle()
        #expect(cluster.raft(ids[0]).commitIndex == LogIndex(2))
        cluster.crash(ids[0])
        cluster.crash(ids[2])
        cluster.wipe(ids[2], bootstrap: bootstrap)
        cluster.restart(ids[2])
        cluster.healNetwork()
        cluster.run(ticks: 200)
        #expect(cluster.leader == nil)
        cluster.restart(ids[0], committed: LogIndex(2))
        cluster.run(ticks: 300)
        let leader = try #require(cluster.leader)
        #expect(cluster.raft(leader).lastPosition.index > LogIndex(2))
        #expect(cluster.safety.committed[1].data == [42])
        #expect(cluster.safety.violations == [])
    }

    /// The node can't know whether it is new, or has lost what a cluster had committed.
    @Test func aJoiningNodeHelpsNobodyToBootstrap() throws {
        var cluster = RaftCluster(try bootstrap())
        cluster.crash(ids[2])
        cluster.wipe(ids[2], bootstrap: .unknown)
        cluster.restart(ids[2])
        cluster.run(ticks: 300)
        #expect(cluster.leader == nil)
    }

    @Test(arguments: [true, false])
    func aWipedNodeComesBackByItself(_ isBootstrapMember: Bool) throws {
        let bootstrap = try bootstrap()
        var cluster = RaftCluster(bootstrap)
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        _ = try cluster.propose(leader)
        let victim = try #require(ids.first { $0 != leader })
        cluster.crash(victim)
        cluster.wipe(victim, bootstrap: isBootstrapMember ? bootstrap : .unknown)
        cluster.restart(victim)
        cluster.run(ticks: 60)
        #expect(cluster.leader == leader)
        #expect(cluster.raft(leader).membership.hasMember(NodeInstance(victim, Incarnation(1))))
        #expect(cluster.raft(leader).voterSets.voters == ids)
        #expect(cluster.raft(victim).isVoter)
        #expect(cluster.raft(victim).lastPosition == cluster.raft(leader).lastPosition)
        #expect(cluster.raft(victim).bootstrapNode == NodeInstance(ids[0]))
        #expect(cluster.safety.violations == [])
    }

    /// A copied configuration, in which nobody has changed the id.
    @Test func aLiveMemberIsNotReplacedByAnotherIncarnation() throws {
        var cluster = RaftCluster(try bootstrap())
        cluster.run(ticks: 60)
        let leader = try #require(cluster.leader)
        let membership = cluster.raft(leader).membership
        for id in ids {
            #expect(throws: MembershipChangeError.inUse(id)) {
                try cluster.change(leader, .add(Member(id: id, incarnation: Incarnation(9))))
            }
        }
        #expect(cluster.raft(leader).membership == membership)
    }

    /// The new incarnation's log is empty, whatever the former one had accepted.
    @Test func responsesOfAnotherIncarnationDoNotCount() throws {
        var bench = try Bench()
        bench.lead()
        let reborn = NodeInstance(NodeID(2), Incarnation(1))
        bench.perform { $0.receive(.accepted(1, 1), from: reborn, effects: &$1) }
        #expect(bench.raft.commitIndex == .zero)
        bench.receive(.accepted(1, 1), from: 2)
        #expect(bench.raft.commitIndex == LogIndex(1))
        #expect(!bench.raft.membership.allows(.heartbeat(1, commit: 1), to: reborn))
        #expect(bench.raft.membership.allows(.voteGrant(1), to: reborn))
    }

    /// A follower may lack the entry that added its leader, or the one that removed it.
    @Test func aLeaderIsFollowedEvenIfItIsNotAKnownMember() throws {
        var bench = try Bench()
        #expect(bench.receive(.heartbeat(7), from: 42).isEmpty)
        #expect(bench.sync().to(42) == [.beat(7)])
        #expect(bench.raft.leader == NodeID(42))
        bench.receive(.vote(.vote, 9, .rejected), from: 43)
        #expect(bench.raft.term == Term(7))
    }
}

extension RaftCluster {
    /// Delivers one message or finishes one write, whichever is next.
    fileprivate mutating func deliverOrSync() {
        for id in ids where !self[id].disk.pending.isEmpty { return sync(id) }
        deliver(at: 0)
    }
}
