import Inventory
import NodeCore
import Primitives
import Raft
import Simulation
import Testing

/// Linearizable reads use a read index on any node. Local reads have bounded staleness.
@Suite struct ReadTests {
    private static func hold(_ sale: NodeSale, _ number: Int = 1) -> Operation {
        .read(.hold(sale.holdID(number)), .linearizable)
    }

    @Test func anyNodeReadsWhatWasAcknowledgedBefore() {
        var cluster = NodeCluster(nodes: 3)
        cluster.timings.linkMicroseconds = 1_000...20_000
        let sale = cluster.openSale()
        for number in 1...20 {
            let written = cluster.answer(
                to: sale.hold([number], key: "k\(number)", number: number))
            #expect(written.summary == "held")
            for id in cluster.ids {
                #expect(cluster.answer(to: Self.hold(sale, number), at: id).summary == "held")
            }
        }
    }

    /// A local read may be slightly stale, but it never misses something that exists.
    @Test func newEventIsFoundAtOnceOnEveryNode() {
        var cluster = NodeCluster(nodes: 3)
        cluster.timings.linkMicroseconds = 1_000...20_000
        _ = cluster.openSale()
        for number in 1...20 {
            let sale = NodeSale(shardCount: cluster.shardCount, key: "event \(number)")
            _ = cluster.answer(to: NodeSale.newEvent(sale.event, ttlSeconds: 60))
            for id in cluster.ids {
                let read = cluster.answer(to: .read(.event(sale.event), .local), at: id)
                #expect(read.summary == "event")
            }
        }
    }

    /// A new leader doesn't know what is committed before its own entry is.
    @Test func aNewLeaderAnswersNoReadBeforeItsFirstEntryIsCommitted() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        let old = try #require(cluster.leader)
        cluster.crash(old)
        cluster.run(atMost: .seconds(3)) { cluster in cluster.leader != nil }
        guard let new = cluster.leader else {
            Issue.record("no leader")
            return
        }
        for id in cluster.ids { cluster[id].logSyncing = .manual }
        let read = cluster.submit(Self.hold(sale), to: new)
        cluster.run(for: Milliseconds(200))
        #expect(!cluster.core(new).raft.hasCommittedInTerm)
        #expect(cluster.replies[read] == nil)
        for id in cluster.ids { cluster.syncAutomatically(id) }
        cluster.run(for: Milliseconds(200))
        #expect(cluster.replies[read]?.answer.summary == "held")
    }

    /// It may have been deposed long ago, so its memory can't be trusted.
    @Test func aLeaderThatIsCutOffAnswersNoLinearizableRead() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        cluster.isolate(old)
        let read = cluster.submit(Self.hold(sale), to: old)
        cluster.run(for: .seconds(3))
        #expect(cluster.replies[read]?.answer.summary == "noLeader")
    }

    /// SIGSTOP between the leader's last message and the read (etcd #20418).
    @Test func aLeaderThatWasPausedDoesNotReadFromMemory() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        let old = try #require(cluster.leader)
        cluster.run(for: .seconds(1))
        cluster.pause(old)
        cluster.run(for: .seconds(3))
        cluster.elect()
        guard let new = cluster.leader, new != old else {
            Issue.record("no new leader")
            return
        }
        let release = cluster.answer(to: .write(.releaseHold(sale.holdID(1))), at: new)
        #expect(release.summary == "released")
        cluster.resume(old)
        let linearizable = cluster.submit(Self.hold(sale), to: old)
        let local = cluster.submit(
            Operation.read(.hold(sale.holdID(1)), .local), to: old)
        guard let stale = cluster.replies[local] else {
            Issue.record("a local read waits")
            return
        }
        #expect(stale.answer.summary == "held")
        #expect(cluster.age(of: stale, at: old).map { $0 >= .seconds(3) } == true)
        cluster.run(for: .seconds(3))
        #expect(
            ["released", "noLeader"].contains(
                cluster.replies[linearizable]?.answer.hold.map { "\($0.status)" }
                    ?? cluster.replies[linearizable]?.answer.summary))
    }

    @Test func localReadReportsItsStalenessAndIsRefusedAboveTheBound() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        cluster.run(for: .seconds(1))
        let follower = try #require(cluster.ids.first { $0 != cluster.leader })
        let local = Operation.read(.hold(sale.holdID(1)), .local)
        let fresh = cluster.submit(local, to: follower)
        #expect(
            cluster.age(of: cluster.replies[fresh], at: follower).map { $0 < Milliseconds(750) }
                == true)
        cluster.isolate(follower)
        cluster.run(for: .seconds(4))
        let stale = cluster.submit(local, to: follower)
        #expect(cluster.replies[stale]?.answer.summary == "held")
        #expect(
            cluster.age(of: cluster.replies[stale], at: follower).map { $0 >= .seconds(3) } == true)
        cluster.run(for: .seconds(2))
        #expect(cluster.answer(to: local, at: follower).summary == "stale")
    }

    @Test func aNodeThatHasJustStartedReadsNothingUntilItHasCaughtUp() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        let follower = try #require(cluster.ids.first { $0 != cluster.leader })
        cluster.crash(follower)
        cluster.run(for: .seconds(1))
        cluster.start(follower)
        let local = Operation.read(.hold(sale.holdID(1)), .local)
        #expect(cluster.answer(to: local, at: follower).summary == "stale")
        cluster.run(for: .seconds(2))
        #expect(cluster.answer(to: local, at: follower).summary == "held")
    }

    @Test func readIsRetriedWithTheNextLeader() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        let leader = try #require(cluster.leader)
        let follower = try #require(cluster.ids.first { $0 != leader })
        cluster.crash(leader)
        let read = cluster.submit(Self.hold(sale), to: follower)
        cluster.run(for: Milliseconds(1_900))
        #expect(cluster.replies[read]?.answer.summary == "held")
    }

    @Test func aReadTimesOutIfItsIndexIsNeverApplied() throws {
        var cluster = NodeCluster(nodes: 3) { $0.writeSoon(rowsMax: 0) }
        let sale = cluster.openSale()
        let follower = try #require(cluster.ids.first { $0 != cluster.leader })
        cluster.run(for: .seconds(1))
        cluster[follower].isStoreStalled = true
        #expect(cluster.answer(to: sale.hold([1], key: "j", number: 2)).summary == "held")
        cluster.run(for: .seconds(1))
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        let read = cluster.submit(Self.hold(sale), to: follower)
        cluster.run(for: Milliseconds(1_500))
        #expect(cluster.replies[read] == nil)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[read]?.answer.summary == "noLeader")
        #expect(cluster.core(follower).requestsInFlight == 0)
    }

    @Test func theCatalogIsReadInPages() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        for number in 1...4 {
            let event = NodeSale(shardCount: 2, key: "more\(number)").event
            #expect(
                cluster.answer(to: NodeSale.newEvent(event, ttlSeconds: 60)).summary == "event")
        }
        var seen: [EventID] = []
        var after: EventPosition?
        repeat {
            let query = EventQuery(from: nil, to: nil, words: [], after: after, limit: 2)
            guard
                case .events(let page)? = cluster.answer(
                    to: .read(.events(query), .linearizable), at: NodeID(1))
            else {
                Issue.record("no page")
                return
            }
            seen += page.events.map(\.content.event.event)
            after = page.next
        } while after != nil
        #expect(seen.count == 5)
        #expect(Set(seen).count == 5)
        #expect(seen.contains(sale.event))
    }
}

extension NodeCluster {
    /// The current staleness of the node's reply.
    fileprivate func age(of reply: Reply?, at node: NodeID) -> Milliseconds? {
        reply?.freshAsOf.map { monotonic(node).milliseconds(since: $0) }
    }
}
