import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// Membership changes, both by operators and automatic.
@Suite struct MembersTests {
    private static func change(
        _ change: MembershipChange, _ cluster: inout NodeCluster
    ) throws -> Answer? {
        let leader = try #require(cluster.leader)
        return cluster.answer(to: .administer(.changeMembers(change)), at: leader)
    }

    @Test func aMemberIsRemovedAndComesBack() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let odd = try #require(cluster.ids.first { $0 != cluster.leader })
        #expect(try Self.change(.remove(odd), &cluster)?.summary == "done")
        #expect(cluster.core(try #require(cluster.leader)).raft.voterSets.voters.count == 2)
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1))?.summary == "held")
        let contact = Contact(raftAddress: "a:1", httpURL: "http://a:2")
        let back = Member(id: odd, incarnation: .zero, contact: contact, pendingPromotion: .voter)
        #expect(try Self.change(.add(back), &cluster)?.summary == "done")
        let hasVoted = cluster.run(atMost: .seconds(10)) { $0.core(odd).raft.isVoter }
        #expect(hasVoted)
        // A restarted node finds the membership in its files, not only in the log.
        cluster.run(for: .seconds(3))
        cluster.checkpoint(odd)
        cluster.crash(odd)
        cluster.start(odd, tailEntriesMax: 0)
        #expect(cluster.core(odd).raft.membership[odd]?.contact == contact)
        #expect(cluster.safety.violations == [])
    }

    /// A node that was down has no entry about its removal, and will never get one.
    @Test(arguments: [false, true])
    func removedNodeLearnsOfItsRemoval(_ wasDown: Bool) throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let odd = try #require(cluster.ids.first { $0 != cluster.leader })
        if wasDown { cluster.crash(odd) }
        #expect(try Self.change(.remove(odd), &cluster)?.summary == "done")
        if wasDown { cluster.start(odd) }
        let hasSaidSo = cluster.run(atMost: .seconds(10)) { $0[odd].events.contains(.removed) }
        #expect(hasSaidSo)
        for id in cluster.ids {
            guard case .status(let status)? = cluster.answer(to: .administer(.status), at: id)
            else {
                Issue.record("node \(id) gives no status")
                continue
            }
            #expect(status.isRemoved == (id == odd))
        }
        // Judging by its own log alone, it might be a node that is being added.
        cluster.crash(odd)
        let eventCount = cluster[odd].events.count
        cluster.start(odd)
        let saysSoAgain = cluster.run(atMost: .seconds(10)) {
            $0[odd].events.dropFirst(eventCount).contains(.removed)
        }
        #expect(saysSoAgain)
    }

    /// The request is passed on to the successor, which carries it out.
    @Test func leaderHandsOverBeforeItIsRemoved() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let leader = try #require(cluster.leader)
        let answer = try Self.change(.remove(leader), &cluster)
        guard case .notLeader(let hint)? = answer else {
            Issue.record("\(answer as Any)")
            return
        }
        #expect(cluster.leader == hint.leader && hint.leader != leader)
        #expect(try Self.change(.remove(leader), &cluster)?.summary == "done")
        #expect(!cluster.core(hint.leader).raft.voterSets.contains(leader))
        #expect(cluster.safety.violations == [])
    }

    /// The request arrives before anybody can know that the other follower has died.
    @Test func removalDoesNotCountOnANodeThatHasJustDied() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let others = cluster.ids.filter { $0 != cluster.leader }
        cluster.crash(others[0])
        let answer = try Self.change(.remove(others[1]), &cluster)
        guard case .membershipChangeFailed(.noQuorum([others[0]], []))? = answer else {
            Issue.record("\(answer as Any)")
            return
        }
        #expect(cluster.leader != nil)
    }

    /// Neither remaining node could lead, because neither has a quorum of clocks near its own.
    @Test func removalDoesNotCountOnANodeWithAWrongClock() throws {
        var cluster = NodeCluster(nodes: 3)
        _ = cluster.openSale()
        let others = cluster.ids.filter { $0 != cluster.leader }
        cluster[others[0]].skew = .seconds(2)
        cluster.run(for: .seconds(11))
        let answer = try Self.change(.remove(others[1]), &cluster)
        guard case .membershipChangeFailed(.noQuorum([], [others[0]]))? = answer else {
            Issue.record("\(answer as Any)")
            return
        }
        let leader = try #require(cluster.leader)
        _ = cluster.answer(to: .administer(.transferLeadership(to: nil)), at: leader)
        let hasHandedOver = cluster.run(atMost: .seconds(1)) { $0.leader == others[1] }
        #expect(hasHandedOver)
    }

    @Test func aWipedNodeIsAMemberAgain() throws {
        for seed in 1...10 as ClosedRange<UInt64> {
            var cluster = NodeCluster(nodes: 3, seed: seed)
            let sale = cluster.openSale()
            #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1))?.summary == "held")
            cluster.run(for: .seconds(1))
            let victim = try #require(cluster.ids.first { $0 != cluster.leader })
            #expect(cluster.canSpare(victim))
            cluster.crash(victim)
            cluster.wipe(victim)
            cluster.start(victim)
            let isBack = cluster.run(atMost: .seconds(10)) { cluster in
                cluster.core(victim).raft.isVoter
                    && cluster.core(victim).raft.membership.hasMember(
                        NodeInstance(victim, Incarnation(1)))
            }
            #expect(isBack)
            // Its own log didn't name it before, which must not be reported as a removal.
            #expect(!cluster[victim].events.contains(.removed))
            #expect(cluster.core(victim).inventory.activeHolds == 1)
            #expect(cluster.safety.violations == [])
        }
    }
}
