import Inventory
import NodeCore
import Primitives
import Raft
import SimulatedDisks
import Simulation
import Testing

/// Which answer each client gets, and when.
@Suite struct OutcomeTests {
    @Test func nothingIsAcknowledgedBeforeAMajorityHasItOnDisk() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        for id in cluster.ids { cluster[id].logSyncing = .manual }
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: leader)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.replies[request] == nil)
        cluster.sync(leader)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.replies[request] == nil)
        let follower = try #require(cluster.ids.first { $0 != leader })
        cluster.sync(follower)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.replies[request]?.answer.summary == "held")
    }

    @Test func theLeadersOwnDiskIsNotNeededForACommit() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        cluster[leader].logSyncing = .manual
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: leader)
        cluster.run(for: Milliseconds(100))
        #expect(cluster.replies[request]?.answer.summary == "held")
    }

    /// The entry is only in the old leader's log. When another entry replaces it, the client may be
    /// told that nothing was done, but never gets the other entry's outcome.
    @Test func clientNeverGetsTheOutcomeOfAReplacingEntry() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster.isolate(old)
        let lost = cluster.submit(sale.hold([0], key: "a", number: 1), to: old)
        cluster.run(atMost: .seconds(3)) { $0.leader != old && $0.leader != nil }
        cluster.elect()
        let new = try #require(cluster.leader)
        try #require(new != old)
        cluster.run(atMost: .seconds(2)) { $0.core(new).raft.hasCommittedInTerm }
        let won = cluster.answer(to: sale.hold([0], key: "b", number: 2))
        #expect(won?.hold?.id == sale.holdID(2))
        cluster.healNetwork()
        cluster.run(for: .seconds(3))
        #expect(
            ["unknown outcome", "not leader", "noLeader"].contains(
                cluster.replies[lost]?.answer.summary))
        #expect(cluster.safety.violations == [])
    }

    /// The entry reached the followers. The next leader commits it, and the old one learns that.
    @Test func aProposalThatTheNextLeaderCommitsIsAnsweredByTheOldOne() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        for id in cluster.ids where id != old { cluster.cut(from: id, to: old) }
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: old)
        cluster.run(atMost: .seconds(3)) { $0.leader != old && $0.leader != nil }
        #expect(cluster.replies[request] == nil)
        cluster.healNetwork()
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[request]?.answer.summary == "held")
        #expect(cluster.safety.violations == [])
    }

    @Test func unresolvedProposalIsAnsweredAsUnknown() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster.isolate(old)
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: old)
        cluster.run(for: .seconds(5))
        #expect(cluster.replies[request]?.answer.summary == "unknown outcome")
    }

    /// Nothing is proposed during a transfer. Clients with queued commands go to the next leader.
    @Test func commandThatWasNeverAppendedIsSafeToRetryElsewhere() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        let transfer = cluster.submit(.administer(.transferLeadership(to: nil)), to: old)
        let request = cluster.submit(sale.hold([0], key: "k", number: 1), to: old)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[transfer]?.answer.summary == "done")
        #expect(cluster.leader != old)
        #expect(
            ["not leader", "noLeader"].contains(cluster.replies[request]?.answer.summary))
        #expect(
            cluster.answer(to: sale.hold([0], key: "k", number: 2))?.hold?.id
                == sale.holdID(2))
    }

    @Test func aWriteAtAFollowerNamesTheLeaderAndItsTerm() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        let follower = try #require(cluster.ids.first { $0 != leader })
        let answer = cluster.answer(
            to: .write(sale.hold([0], key: "k", number: 1)), at: follower)
        guard case .notLeader(let hint)? = answer else {
            Issue.record("\(answer.summary)")
            return
        }
        #expect(hint == LeaderHint(leader: leader, term: cluster.core(leader).raft.term))
    }

    @Test func nodeNeverRedirectsToItself() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster.isolate(old)
        cluster.run(for: .seconds(2))
        let answer = cluster.answer(to: .write(sale.hold([0], key: "k", number: 1)), at: old)
        #expect(answer.summary == "noLeader")
    }

    /// The entry was replaced, and the node leads again by the time it learns that.
    @Test func reelectedLeaderDoesNotRedirectToItself() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        cluster.run(for: .seconds(1))
        let old = try #require(cluster.leader)
        let third = try #require(cluster.ids.last { $0 != old })
        // This node votes, but with such a clock it never leads.
        cluster[third].skew = .seconds(10)
        cluster.isolate(old)
        let lost = cluster.submit(sale.hold([0], key: "a", number: 1), to: old)
        cluster.run(atMost: .seconds(3)) { $0.leader != old && $0.leader != nil }
        guard let new = cluster.leader, new != old else {
            Issue.record("no new leader")
            return
        }
        let term = cluster.core(new).raft.term
        cluster.healNetwork()
        // Its first entry reaches the old leader before anybody knows it to be committed.
        cluster.cut(from: third, to: new)
        cluster.run(atMost: .seconds(1)) { $0[old].log.durable.entries.last?.term == term }
        cluster.crash(new)
        cluster.cut(from: new, to: old)
        cluster.run(atMost: .seconds(2)) { $0.core(old).isLeading }
        #expect(cluster.core(old).isLeading)
        #expect(cluster.replies[lost] == nil)
        cluster.run(for: Milliseconds(300))
        #expect(cluster.replies[lost]?.answer.summary == "noLeader")
        #expect(cluster.safety.violations == [])
    }

    @Test func aRetryThroughALeaderChangeReturnsTheSameHold() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        let first = cluster.answer(to: sale.hold([0, 1], key: "k", number: 1))
        cluster.crash(old)
        cluster.run(atMost: .seconds(3)) { $0.leader != nil }
        cluster.elect()
        let again = cluster.answer(to: sale.hold([0, 1], key: "k", number: 2))
        #expect(again.summary == "held again")
        #expect(again?.hold?.id == first?.hold?.id)
    }
}
