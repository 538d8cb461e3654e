import Inventory
import NodeCore
import Primitives
import Simulation
import Testing

/// Waiting rooms as a leader runs them, in virtual time.
@Suite struct WaitingRoomTests {
    private static func open(_ sale: NodeSale, rate: UInt32, active: UInt32 = 0) -> WriteOperation {
        .setQueue(
            SetQueue(
                event: sale.event, state: .open, ratePerSecond: rate, activeMax: active,
                secret: Digest256(high: 1, low: 2)))
    }

    private static func join(_ sale: NodeSale, _ user: Int) -> WriteOperation {
        .joinQueue(
            JoinQueue(event: sale.event, user: "u\(user)", ticketBits: NodeSale.bits(user)))
    }

    private func serving(_ sale: NodeSale, in cluster: NodeCluster) -> UInt32? {
        cluster.leader.flatMap { cluster.core($0).inventory.queue(of: sale.event)?.serving }
    }

    @Test func nextLeaderContinuesAdmissions() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: Self.open(sale, rate: 4)).summary == "queue open")
        for user in 0..<40 {
            #expect(cluster.answer(to: Self.join(sale, user)).summary == "ticket")
        }
        cluster.run(for: .seconds(2))
        let before = try #require(serving(sale, in: cluster))
        #expect(6...12 ~= before)
        let first = try #require(cluster.leader)
        cluster.crash(first)
        cluster.run(for: .seconds(1))
        cluster.elect()
        #expect(cluster.leader != first)
        #expect(cluster.answer(to: Self.join(sale, 39)).summary == "ticket again")
        cluster.run(for: .seconds(2))
        let after = try #require(serving(sale, in: cluster))
        // Time without a leader saves up at most one second of admissions.
        #expect(before + 8...before + 24 ~= after)
        let early = sale.hold([0], user: "u39", key: "k", number: 900)
        #expect(cluster.answer(to: early).summary == "admission noTicket")
        #expect(cluster.safety.violations == [])
    }

    /// It hasn't heard the others' feature levels yet, but the waiting room exists.
    @Test func aNewLeaderTakesTicketsAtOnce() throws {
        var cluster = NodeCluster(nodes: 3) { $0.gossipInterval = .seconds(1) }
        let sale = cluster.openSale()
        cluster.run(for: .seconds(3))
        #expect(cluster.answer(to: Self.open(sale, rate: 100)).summary == "queue open")
        guard
            case .outcome(.feature(.waitingRoom(.ticket(let place, _))))? = cluster.answer(
                to: Self.join(sale, 1))
        else {
            throw Missing()
        }
        cluster.run(for: .seconds(2))
        for id in cluster.ids { cluster.crash(id) }
        for id in cluster.ids { cluster.start(id) }
        cluster.elect()
        let hold = sale.hold([0], user: "u1", key: "k", ticket: place.ticket, number: 900)
        #expect(cluster.answer(to: hold).summary == "held")
        #expect(cluster.safety.violations == [])
    }

    private struct Missing: Error {}

    /// Joins that wait for a leader that can't commit take only a part of the queue.
    @Test func crowdOfJoinsLeavesQueueSpaceForBuyers() throws {
        var cluster = NodeCluster(nodes: 3) {
            $0.queueDepthMax = 8
            $0.proposalsInFlightMax = 1
        }
        let sale = cluster.openSale()
        #expect(cluster.answer(to: Self.open(sale, rate: 1)).summary == "queue open")
        cluster.run(for: .seconds(1))
        let leader = try #require(cluster.leader)
        cluster.isolate(leader)
        // This entry stays in flight for as long as the leader is isolated.
        cluster.submitEvent(1, to: leader)
        cluster.run(for: Milliseconds(1))
        let joins = (0..<4).map { cluster.submit(Self.join(sale, $0), to: leader) }
        #expect(
            joins.map { (cluster.replies[$0]?.answer).summary }
                == ["none", "none", "overloaded", "overloaded"])
        let event = cluster.submitEvent(2, to: leader)
        #expect((cluster.replies[event]?.answer).summary == "none")
    }
}
