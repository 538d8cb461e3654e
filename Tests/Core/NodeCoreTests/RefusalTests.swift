import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// Refusals are linearizable. No node refuses a request from memory alone.
@Suite struct RefusalTests {
    @Test func idOfANonexistentShardIsUnknown() {
        var cluster = NodeCluster(nodes: 1)
        _ = cluster.openSale()
        for shard in [ShardID(40), .system] {
            let hold = HoldID(group: .first, shard: shard, bits: 1)
            #expect(cluster.answer(to: .releaseHold(hold)).summary == "no hold")
            let order = OrderID(group: .first, shard: shard, bits: 1)
            #expect(
                cluster.answer(to: .cancelOrder(order, refundBits: 2)).summary == "no order")
        }
    }

    /// An id of another Raft group isn't ours, whatever its bits. No log entry could carry it.
    @Test func anIDOfAnotherGroupIsUnknown() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        #expect(cluster.answer(to: sale.hold([0], key: "k", number: 1)).summary == "held")
        #expect(
            cluster.answer(to: sale.purchase(sale.holdID(1), key: "c", number: 2)).summary
                == "order confirmed")
        let shard = sale.event.shard
        let group = GroupID(7)
        let hold = HoldID(group: group, shard: shard, bits: sale.holdID(1).bits)
        let order = OrderID(group: group, shard: shard, bits: sale.orderID(2).bits)
        let event = EventID(group: group, shard: shard, bits: sale.event.bits)
        let payment = PaymentID(group: group, shard: shard, bits: sale.paymentID(2).bits)
        #expect(cluster.answer(to: .releaseHold(hold)).summary == "no hold")
        #expect(cluster.answer(to: sale.purchase(hold, key: "d", number: 3)).summary == "no hold")
        let amendment = HoldAmendment(hold: hold, extendSeconds: 1, releaseSeats: [], key: nil)
        #expect(cluster.answer(to: .amendHold(amendment)).summary == "no hold")
        #expect(cluster.answer(to: .cancelOrder(order, refundBits: 1)).summary == "no order")
        let seats = [NodeSale.seat(1)]
        let block = WriteOperation.setBlocked(event: event, seats: seats, target: .blocked)
        #expect(cluster.answer(to: block).summary == "no event")
        let newHold = NewHold(
            event: event, user: "u", key: "e", seats: seats, ttlSeconds: nil, holdBits: 9)
        #expect(cluster.answer(to: .hold(newHold)).summary == "no event")
        guard case .createEvent(var created) = NodeSale.newEvent(event, ttlSeconds: 9) else {
            Issue.record("the sample creates no event")
            return
        }
        created.event = EventID(group: group, shard: shard, bits: 5)
        #expect(cluster.answer(to: .createEvent(created)).summary == "no event")
        let paid = ProviderPayment(
            id: payment.text, reference: "p", status: .succeeded, amount: 1, currency: "EUR")
        let notice = ProviderNotice(
            provider: "simulated", subject: .payment(payment, paid), body: [1], bodyHash: 1,
            refundBits: 1)
        #expect(cluster.answer(to: .webhook(notice)).summary == "done")
        #expect(cluster.core(NodeID(1)).inventory.unmatchedWebhooks == 1)
        for read in [ReadOperation.hold(hold), .order(order), .event(event), .seatMap(event)] {
            let answer = cluster.answer(to: .read(read, .linearizable), at: NodeID(1))
            #expect(answer.summary.hasPrefix("no "))
        }
    }

    @Test func expiryIsReportedOnlyOnceTheLogsClockReachesIt() {
        var cluster = NodeCluster(nodes: 3) { $0.expiryInterval = .seconds(60) }
        let sale = cluster.openSale()
        let hold = cluster.answer(to: sale.hold([0], key: "k", ttlSeconds: 2, number: 1))?.hold
        guard let hold, let leader = cluster.leader else {
            Issue.record("no hold")
            return
        }
        let lapse = hold.expiresAt - NodeCluster.epoch - Milliseconds(cluster.milliseconds)
        cluster.run(for: lapse + Milliseconds(20))
        let read = cluster.answer(
            to: .read(.hold(hold.id), .linearizable), at: leader)
        let clock = cluster.core(leader).inventory.clock
        #expect((read?.hold?.status == .expired) == (clock >= hold.expiresAt))
        let release = cluster.answer(to: .releaseHold(hold.id))
        #expect(release.summary == "hold expired")
        #expect(cluster.core(leader).inventory.clock >= hold.expiresAt)
    }

    @Test func aDeposedLeaderDoesNotRefuseFromMemory() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let old = try #require(cluster.leader)
        let first = cluster.answer(to: sale.hold([0], key: "a", number: 1))
        #expect(first.summary == "held")
        cluster.isolate(old)
        cluster.run(atMost: .seconds(3)) { $0.leader != old && $0.leader != nil }
        // The old leader may still believe that it leads, but its state is out of date.
        let refusal = cluster.submit(sale.hold([0], key: "b", number: 2), to: old)
        cluster.run(for: .seconds(4))
        #expect(["not leader", "noLeader"].contains(cluster.replies[refusal]?.answer.summary))
    }

    /// A request that is concurrent with a release may be ordered before it.
    @Test func refusalReflectsWhatWasCommittedWhenTheRequestArrived() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let leader = try #require(cluster.leader)
        let hold = cluster.answer(to: sale.hold([0], key: "a", number: 1))
        #expect(hold.summary == "held")
        cluster.timings.linkMicroseconds = 5_000...5_000
        // The release is in the log, not applied, when the second hold gets its dry run.
        let release = cluster.submit(.releaseHold(sale.holdID(1)), to: leader)
        cluster.run(for: Milliseconds(2))
        let second = cluster.submit(sale.hold([0], key: "b", number: 2), to: leader)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[release]?.answer.summary == "released")
        #expect(cluster.replies[second]?.answer.summary == "seats unavailable")
        #expect(cluster.answer(to: sale.hold([0], key: "b", number: 3)).summary == "held")
    }

    /// A new leader has yet to learn what the last one committed.
    @Test func newLeadersRefusalIsRechecked() throws {
        var cluster = NodeCluster(nodes: 3)
        let sale = cluster.openSale()
        let hold = cluster.answer(to: sale.hold([0], key: "a", number: 1))
        #expect(hold.summary == "held")
        let old = try #require(cluster.leader)
        // The release is answered before any other node knows that it is committed.
        cluster.timings.linkMicroseconds = 5_000...5_000
        let release = cluster.submit(.releaseHold(sale.holdID(1)), to: old)
        cluster.run(atMost: .seconds(1)) { $0.replies[release] != nil }
        cluster.crash(old)
        cluster.run(atMost: .seconds(5)) { $0.leader != nil && $0.leader != old }
        let next = try #require(cluster.leader)
        let second = cluster.submit(sale.hold([0], key: "b", number: 2), to: next)
        cluster.run(for: .seconds(1))
        #expect(cluster.replies[release]?.answer.summary == "released")
        #expect(cluster.replies[second]?.answer.summary == "held")
    }

    @Test func aSaleOpensByTheStampAndStaysOpen() {
        var cluster = NodeCluster(nodes: 3)
        let opensAt = NodeCluster.epoch + .seconds(5)
        let sale = cluster.openSale(onSaleAt: opensAt)
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "not on sale")
        cluster.run(for: .seconds(5))
        #expect(cluster.answer(to: sale.hold([0], key: "a", number: 1)).summary == "held")
    }

    @Test func unknownSeatsAreNamedByTheirPositions() {
        var cluster = NodeCluster(nodes: 1)
        let sale = cluster.openSale()
        let hold = NewHold(
            event: sale.event, user: "u", key: "k", seats: ["A-1", "Z-1", "A-2", "A-11"],
            ttlSeconds: nil, holdBits: 1)
        #expect(cluster.answer(to: .hold(hold)).summary == "unknown seats [1, 3]")
    }
}
