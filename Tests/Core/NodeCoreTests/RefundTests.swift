import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation
import Testing

/// Refunds of cancelled events, while buyers pay for another event.
@Suite struct RefundTests {
    /// A cluster in which every seat of some events is paid by an order of its own.
    private struct Season {
        var cluster: NodeCluster
        private(set) var sales: [NodeSale] = []
        private var number = 0

        init(events: Int, nodes: Int = 1) {
            cluster = NodeCluster(nodes: nodes)
            _ = cluster.openSale()
            for event in 0..<events {
                let sale = NodeSale(shardCount: cluster.shardCount, key: "show \(event)")
                _ = cluster.answer(to: NodeSale.newEvent(sale.event, ttlSeconds: 600))
                for seat in 0..<NodeSale.seatCount { buy([seat], of: sale) }
                sales.append(sale)
            }
        }

        var leader: NodeMachine { cluster[cluster.leader ?? NodeID(1)] }
        var dueCount: Int { leader.core?.inventory.dueRefundCount ?? -1 }
        /// Refunds that the provider was asked for.
        var asked: [RefundID] {
            cluster.provider.log.compactMap { call in
                if case .refund(let refund) = call.request { refund.id } else { nil }
            }
        }

        @discardableResult
        mutating func buy(_ seats: [Int], of sale: NodeSale) -> Answer? {
            number += 1
            let key = "buyer \(number)"
            let hold = sale.hold(seats, user: key, key: key, number: number)
            _ = cluster.answer(to: hold)
            return cluster.answer(to: sale.purchase(sale.holdID(number), key: key, number: number))
        }

        mutating func cancelAll() { cancel(sales[...]) }

        mutating func cancel(_ sales: ArraySlice<NodeSale>) {
            for sale in sales {
                var change = AmendEvent(event: sale.event)
                change.status = .cancelled
                _ = cluster.answer(to: .amendEvent(change))
            }
        }
    }

    /// Each call takes 2 s, as it does with some providers on a busy day.
    @Test func refundsLeaveProviderCapacityForPayments() throws {
        var season = Season(events: 3)
        season.cluster.timings.providerMicroseconds = 1_000_000...1_000_000
        season.cancelAll()
        season.cluster.run(for: .seconds(1))
        #expect(season.dueCount == 90)
        #expect(1...16 ~= season.leader.callsInFlight)
        let sale = NodeSale(shardCount: season.cluster.shardCount)
        #expect(season.buy([0], of: sale).summary == "under way")
        #expect(season.leader.callsInFlight <= 17)
        season.cluster.run(for: .seconds(30))
        #expect(season.dueCount == 0)
        #expect(season.asked.count == 90 && Set(season.asked).count == 90)
    }

    /// A buyer asks the organizer for a refund while two shows are being wound up.
    @Test func singleRefundDoesNotWaitForCancelledEvents() throws {
        var season = Season(events: 3)
        season.cluster.timings.providerMicroseconds = 1_000_000...1_000_000
        season.cancel(season.sales[..<2])
        season.cluster.run(for: Milliseconds(500))
        let sale = season.sales[2]
        let number = 2 * NodeSale.seatCount + 1
        let cancellation = WriteOperation.cancelOrder(sale.orderID(number), refundBits: 1)
        #expect(season.cluster.answer(to: cancellation).summary == "order cancelled")
        season.cluster.run(for: .seconds(30))
        let index = season.asked.firstIndex(of: sale.paymentID(number).refund)
        #expect(season.asked.count == 61 && index.map { $0 <= 17 } == true)
    }

    /// After ten minutes without an answer, every refund is requested, and none is made twice.
    @Test func refundCallsToASilentProviderAreSerialAndBackOff() throws {
        var season = Season(events: 3)
        season.cluster.timings.answersLostPermille = 1_000
        season.cluster.timings.providerTimeout = Milliseconds(100)
        season.cancelAll()
        season.cluster.run(for: .seconds(600))
        #expect(season.dueCount == 90)
        #expect(17...40 ~= season.asked.count, "\(season.asked.count) calls")
        let reportCount = season.leader.events.count {
            if case .providerUnreachable = $0 { true } else { false }
        }
        #expect(reportCount == 1)
        season.cluster.timings.answersLostPermille = 0
        season.cluster.run(atMost: .seconds(300)) {
            $0[NodeID(1)].core?.inventory.dueRefundCount == 0
        }
        #expect(season.dueCount == 0)
        #expect(season.cluster.provider.refunds.count == 90)
        #expect(season.cluster.provider.payments.values.count { $0.refunded == $0.amount } == 90)
    }

    @Test func nextLeaderRequestsTheRemainingRefunds() throws {
        var season = Season(events: 2, nodes: 3)
        season.cluster.timings.providerMicroseconds = 500_000...500_000
        season.cancelAll()
        season.cluster.run(atMost: .seconds(10)) { cluster in
            cluster.leader.map { 1..<40 ~= cluster.core($0).inventory.dueRefundCount } ?? false
        }
        let old = try #require(season.cluster.leader)
        season.cluster.crash(old)
        season.cluster.run(atMost: .seconds(5)) { $0.leader != nil }
        season.cluster.elect()
        #expect(season.dueCount > 0)
        season.cluster.run(for: .seconds(20))
        #expect(season.dueCount == 0)
        #expect(season.cluster.provider.refunds.count == 60)
        #expect(season.cluster.safety.violations == [])
    }

    @Test func refundThatNeverSucceedsBacksOffAndBlocksNoOther() throws {
        var season = Season(events: 1)
        let sale = NodeSale(shardCount: season.cluster.shardCount, key: "show 0")
        // The provider has lost the payment, and says each time that it can't refund it.
        season.cluster.provider.storeForeignPayment(
            sale.paymentID(1), amount: 2_500, currency: "EUR", status: .cancelled)
        season.cancelAll()
        season.cluster.run(for: .seconds(60))
        #expect(season.dueCount == 1)
        let before = season.asked.count
        season.cluster.run(for: .seconds(600))
        #expect(1...4 ~= season.asked.count - before)
    }

    /// The buyer got the money through a dispute, or was refunded another way.
    @Test func refundThatTheProviderRefusesIsConfirmedByHand() {
        var season = Season(events: 1)
        let sale = NodeSale(shardCount: season.cluster.shardCount, key: "show 0")
        season.cluster.provider.storeForeignPayment(
            sale.paymentID(1), amount: 2_500, currency: "EUR", status: .cancelled)
        season.cluster.provider.isDown = true
        season.cancelAll()
        let payout = WriteOperation.payOutRefund(sale.paymentID(1).refund, reference: "dp_1")
        // The provider may still make the refund.
        #expect(season.cluster.answer(to: payout).summary == "no refund")
        season.cluster.provider.isDown = false
        season.cluster.run(for: .seconds(60))
        #expect(season.dueCount == 1)
        for _ in 1...2 { #expect(season.cluster.answer(to: payout).summary == "done") }
        #expect(season.dueCount == 0)
        let before = season.asked.count
        season.cluster.run(for: .seconds(600))
        #expect(season.asked.count == before)
    }

    /// Many refunds wait for the shop's balance, but one of them can be paid.
    @Test func refusalsKeepNoOtherRefundWaiting() {
        var season = Season(events: 1)
        let sale = NodeSale(shardCount: season.cluster.shardCount, key: "show 0")
        for number in 1..<NodeSale.seatCount {
            season.cluster.provider.storeForeignPayment(
                sale.paymentID(number), amount: 2_500, currency: "EUR", status: .cancelled)
        }
        season.cancelAll()
        season.cluster.run(for: .seconds(2))
        #expect(season.dueCount == NodeSale.seatCount - 1)
    }

    /// A bank has sent the money back. Somebody has to pay it out by hand and must be notified,
    /// even if the provider refunded less because of an offer.
    @Test func refundThatFailsLaterIsReportedOnce() throws {
        var checkout = Checkout()
        checkout.commit()
        _ = checkout.cluster.answer(to: .cancelOrder(checkout.sale.orderID(2), refundBits: 9))
        checkout.cluster.run(for: .seconds(2))
        #expect(checkout.inventory.dueRefunds().isEmpty)
        let refund = checkout.sale.paymentID(2).refund
        for number in 1...2 as ClosedRange<UInt128> {
            let notice = ProviderNotice(
                provider: "simulated",
                subject: .refund(refund, reference: "r", amount: 4_500, hasFailed: true), body: [1],
                bodyHash: number, refundBits: 1)
            #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
        }
        #expect(checkout.inventory.dueRefunds().first?.isByHand == true)
        let reportCount = checkout.cluster[checkout.leader].events.count {
            $0 == .refundFailed(refund)
        }
        #expect(reportCount == 1)
    }
}
