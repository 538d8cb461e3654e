import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Simulation
import Testing

/// The races between payments, time and crashes.
@Suite struct PaymentRaceTests {
    @Test func aCrashBeforeTheSeatsAreLockedChargesNothing() {
        var checkout = Checkout()
        let old = checkout.leader
        checkout.cluster.isolate(old)
        let lost = checkout.beginPurchase()
        checkout.cluster.crash(old)
        checkout.cluster.healNetwork()
        checkout.cluster.elect()
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.summary(lost) == "none")
        #expect(checkout.cluster.provider.log.isEmpty)
        #expect(checkout.commit().summary == "order confirmed")
    }

    @Test func aCrashAfterTheSeatsAreLockedIsResumedWithTheSameKeys() {
        var checkout = Checkout()
        checkout.cluster.provider.isDown = true
        _ = checkout.beginPurchase()
        checkout.cluster.run(for: Milliseconds(500))
        #expect(checkout.hold == .paymentPending)
        checkout.cluster.provider.isDown = false
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.cluster.provider.charges == [checkout.sale.paymentID(2)])
    }

    /// The provider took the money, but its answer was lost with the leader.
    @Test func aCrashAfterTheChargeBooksAndChargesOnce() {
        var checkout = Checkout()
        checkout.cluster.timings.answersLostPermille = 1_000
        _ = checkout.beginPurchase()
        checkout.cluster.run(atMost: .seconds(20)) { !$0.provider.charges.isEmpty }
        // The answers to create were lost too, so nothing was confirmed.
        #expect(checkout.cluster.provider.charges.isEmpty)
        checkout.cluster.timings.answersLostPermille = 0
        checkout.cluster.run(atMost: .seconds(10)) { !$0.provider.charges.isEmpty }
        #expect(checkout.order() == .pending)
        checkout.changeLeader()
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.cluster.provider.charges.count == 1)
    }

    /// The buyer may have bought other seats since, so the released ones must not be booked.
    @Test func lateSuccessOfAReleasedHoldIsRefunded() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_declined").summary == "payment declined")
        let release = WriteOperation.releaseHold(checkout.sale.holdID(1))
        #expect(checkout.cluster.answer(to: release).summary == "released")
        checkout.cluster.provider.reverse(checkout.sale.paymentID(2))
        #expect(checkout.cluster.answer(to: .webhook(checkout.webhook())).summary == "done")
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.hold == .released)
        #expect(checkout.charged() == 0)
        #expect(checkout.cluster.answer(to: release).summary == "released")
    }

    /// The payment is purged while the provider's webhook about it is being handled.
    @Test(arguments: [8, 6, 4, 2, 0] as [Int64])
    func webhookIsKeptWhileItsEventIsPurged(before milliseconds: Int64) {
        var (probe, sale) = Self.archived()
        let start = probe.milliseconds
        probe.run(atMost: .seconds(20)) { cluster in
            cluster.leader.map { cluster.core($0).inventory.stage(of: sale.event) == nil } ?? false
        }
        let span = Int64(probe.milliseconds - start)
        var cluster: NodeCluster
        (cluster, sale) = Self.archived()
        cluster.run(for: Milliseconds(span - milliseconds))
        let id = sale.paymentID(2)
        let late = ProviderPayment(
            id: id.text, reference: "late", status: .succeeded, amount: 2_500, currency: "EUR")
        let notice = ProviderNotice(
            provider: "simulated", subject: .payment(id, late), body: [1], bodyHash: 1,
            refundBits: 1)
        if cluster.answer(to: .webhook(notice)).summary != "done" {
            #expect(cluster.answer(to: .webhook(notice)).summary == "done")
        }
        let inventory = cluster.core(cluster.leader ?? NodeID(1)).inventory
        #expect(inventory.unmatchedWebhooks == 1 || inventory.payment(id) != nil)
    }

    /// A cluster whose past event, with one declined payment, has just been archived.
    private static func archived() -> (NodeCluster, NodeSale) {
        var cluster = NodeCluster(nodes: 3) {
            $0.retirement = RetentionPolicy(
                archiveAge: .seconds(5), purgeAge: .seconds(10), stepMax: 10)
        }
        cluster.timings.logSyncMicroseconds = 8_000...12_000
        let sale = cluster.openSale()
        _ = cluster.answer(to: sale.hold([0], key: "k", number: 1))
        let commit = sale.purchase(sale.holdID(1), key: "c", token: "tok_declined", number: 2)
        _ = cluster.answer(to: commit)
        _ = cluster.answer(to: .releaseHold(sale.holdID(1)))
        cluster.run(atMost: .seconds(10)) { cluster in
            cluster.leader.map { cluster.core($0).inventory.stage(of: sale.event) } == .archived
        }
        return (cluster, sale)
    }

    /// A lost answer is settled by asking again, within 10 s.
    @Test func aLostAnswerIsFetched() {
        var checkout = Checkout()
        checkout.cluster.timings.providerMicroseconds = 5_000...5_000
        _ = checkout.beginPurchase()
        checkout.cluster.run(atMost: .seconds(2)) { $0.provider.log.last?.summary == "create" }
        checkout.cluster.timings.answersLostPermille = 1_000
        checkout.cluster.run(atMost: .seconds(20)) { !$0.provider.charges.isEmpty }
        checkout.cluster.timings.answersLostPermille = 0
        checkout.cluster.run(for: .seconds(10))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.cluster.provider.log.contains { $0.summary == "fetch" })
        #expect(checkout.cluster.provider.charges.count == 1)
    }

    /// It may still call the provider with the same keys, but it can never answer "booked".
    @Test func aDeposedLeaderInTheMiddleOfACallBooksNothing() {
        var checkout = Checkout()
        checkout.cluster.timings.providerMicroseconds = 300_000...300_000
        let request = checkout.beginPurchase()
        let old = checkout.leader
        checkout.cluster.run(for: Milliseconds(100))
        checkout.cluster.isolate(old)
        checkout.cluster.run(for: Milliseconds(4_000))
        #expect(checkout.leader != old)
        #expect(checkout.order() == .confirmed)
        #expect(["under way", "unknown outcome"].contains(checkout.summary(request)))
        #expect(checkout.cluster.provider.charges.count == 1)
        checkout.cluster.healNetwork()
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.cluster.safety.violations == [])
    }

    /// A node calls the provider only while it can confirm its leadership.
    @Test func leaderWithoutAQuorumDoesNotCallTheProvider() {
        var checkout = Checkout()
        checkout.cluster.provider.isDown = true
        _ = checkout.beginPurchase()
        checkout.cluster.run(for: .seconds(1))
        let old = checkout.leader
        checkout.cluster.isolate(old)
        for id in checkout.cluster.ids where id != old { checkout.cluster.crash(id) }
        checkout.cluster.run(for: .seconds(3))
        let calls = checkout.cluster.provider.log.count
        checkout.cluster.provider.isDown = false
        checkout.cluster.run(for: .seconds(20))
        #expect(checkout.cluster.provider.log.count == calls)
    }

    /// The node still believes that it leads, and a poll is due, but it can't prove its leadership.
    @Test func isolatedLeaderDoesNotCallTheProvider() {
        var checkout = Checkout {
            $0.raft.electionTicksMin = 300
            $0.raft.electionTicksMax = 500
        }
        _ = checkout.beginPurchase(token: "tok_slow_20000")
        checkout.cluster.run(for: .seconds(2))
        let old = checkout.leader
        checkout.cluster.isolate(old)
        checkout.cluster.run(for: Milliseconds(100))
        let calls = checkout.cluster.provider.log.count
        #expect(calls >= 3)
        // The others elect no leader before 3 s have passed.
        checkout.cluster.run(for: Milliseconds(2_500))
        #expect(checkout.cluster.core(old).isLeading)
        #expect(checkout.cluster.provider.log.count == calls)
    }

    @Test func aWebhookBeforeTheAnswerBooksOnce() {
        var checkout = Checkout()
        checkout.cluster.timings.providerMicroseconds = 200_000...200_000
        let request = checkout.beginPurchase()
        checkout.cluster.run(atMost: .seconds(5)) { !$0.provider.charges.isEmpty }
        let webhook = checkout.webhook()
        #expect(checkout.cluster.answer(to: .webhook(webhook)).summary == "done")
        #expect(checkout.summary(request) == "order confirmed")
        checkout.cluster.run(for: .seconds(3))
        #expect(checkout.cluster.answer(to: .webhook(webhook)).summary == "done")
        #expect(checkout.cluster.provider.charges.count == 1)
        let reportCount = checkout.cluster[checkout.leader].events.count {
            $0 == .paymentSettled(checkout.sale.paymentID(2), .succeeded)
        }
        #expect(reportCount == 1)
        #expect(checkout.inventory.dueRefunds().isEmpty)
    }

    @Test func aWebhookOfAnUnknownPaymentIsKept() {
        var checkout = Checkout()
        for id in [checkout.sale.paymentID(50), PaymentID(group: .first, shard: .system, bits: 3)] {
            let payment = ProviderPayment(
                id: id.text, reference: "p", status: .succeeded, amount: 5, currency: "EUR")
            let notice = ProviderNotice(
                provider: "simulated", subject: .payment(id, payment),
                body: [UInt8](repeating: 7, count: 300_000), bodyHash: id.bits, refundBits: 1)
            #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
            #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
        }
        #expect(checkout.inventory.unmatchedWebhooks == 2)
    }

    /// The deadline passes while the provider is silent. The seats stay locked until it answers.
    @Test func providerSilenceNeverFreesASeat() {
        var checkout = Checkout { $0.paymentDeadline = .seconds(5) }
        checkout.cluster.provider.isDown = true
        _ = checkout.beginPurchase()
        checkout.cluster.run(for: .seconds(40))
        #expect(checkout.payment() == .cancelling)
        #expect(checkout.hold == .paymentPending)
        let rival = checkout.cluster.answer(to: checkout.sale.hold([0], key: "r", number: 9))
        #expect(rival.summary == "seats unavailable")
        checkout.cluster.provider.isDown = false
        checkout.cluster.run(for: .seconds(10))
        #expect(checkout.payment() == .cancelled)
        #expect(checkout.hold == .expired)
        #expect(checkout.cluster.provider.charges.isEmpty)
        #expect(
            checkout.cluster.answer(to: checkout.sale.hold([0], key: "r", number: 9)).summary
                == "held")
    }

    @Test func afterTheDeadlineAPendingPaymentIsCancelled() {
        var checkout = Checkout { $0.paymentDeadline = .seconds(5) }
        #expect(checkout.commit(token: "tok_never").summary == "under way")
        checkout.cluster.run(for: .seconds(8))
        #expect(checkout.payment() == .cancelled)
        #expect(checkout.hold == .expired)
    }

    /// The cancellation finds that the payment has succeeded, so nothing is refunded.
    @Test func aSuccessThatBeatsTheCancellationBooks() {
        var checkout = Checkout { $0.paymentDeadline = .seconds(5) }
        checkout.cluster.timings.providerMicroseconds = 5_000...5_000
        _ = checkout.beginPurchase()
        checkout.cluster.run(atMost: .seconds(2)) { $0.provider.log.last?.summary == "create" }
        checkout.cluster.timings.answersLostPermille = 1_000
        checkout.cluster.timings.providerTimeout = .seconds(8)
        checkout.cluster.run(atMost: .seconds(30)) { !$0.provider.charges.isEmpty }
        checkout.cluster.run(for: .seconds(6))
        #expect(checkout.payment() == .cancelling)
        checkout.cluster.timings.answersLostPermille = 0
        checkout.cluster.run(for: .seconds(12))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.charged() == 5_000)
        #expect(checkout.cluster.provider.refunds.isEmpty)
    }

    /// A declined payment succeeds late while another is in progress. Only one of them is kept.
    @Test func onlyOneOfTwoPaymentsForAnOrderIsKept() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_declined").summary == "payment declined")
        #expect(checkout.commit(token: "tok_never", key: "d", number: 3).summary == "under way")
        let id = checkout.sale.paymentID(2)
        let late = ProviderPayment(
            id: id.text, reference: "late", status: .succeeded, amount: 5_000, currency: "EUR")
        let notice = ProviderNotice(
            provider: "simulated", subject: .payment(id, late), body: [1], bodyHash: 1,
            refundBits: 1)
        #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
        #expect(checkout.order() == .confirmed)
        // The other payment is to be cancelled at once, not at its deadline.
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.payment(3) == .cancelled)
        #expect(checkout.cluster.provider.charges.isEmpty)
    }

    /// The order is cancelled while the other payment still waits for its own cancellation.
    @Test func commitOfACancelledOrderReportsTheCancellation() {
        var checkout = Checkout()
        checkout.commit(token: "tok_declined")
        let waiting = checkout.beginPurchase(token: "tok_never", key: "d", number: 3)
        checkout.cluster.run(for: Milliseconds(200))
        checkout.cluster.provider.reverse(checkout.sale.paymentID(2))
        let late = checkout.webhook()
        checkout.cluster.provider.isDown = true
        #expect(checkout.cluster.answer(to: .webhook(late)).summary == "done")
        #expect(checkout.order() == .confirmed)
        let cancellation = WriteOperation.cancelOrder(checkout.sale.orderID(2), refundBits: 9)
        #expect(checkout.cluster.answer(to: cancellation).summary == "order cancelled")
        #expect(checkout.payment(3) == .cancelling)
        #expect(checkout.commit(key: "d", number: 5).summary == "hold released")
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.summary(waiting) == "hold released")
    }

    /// A webhook says "declined" during a call to the provider, whose answer says "succeeded".
    @Test func successReportedRightAfterADeclineIsBooked() {
        var checkout = Checkout { $0.purchaseTimeout = .seconds(10) }
        checkout.cluster.timings.providerMicroseconds = 300_000...300_000
        let request = checkout.beginPurchase(token: "tok_slow_500")
        checkout.cluster.run(atMost: .seconds(5)) { $0.provider.log.last?.summary == "fetch" }
        var refusal = checkout.webhook()
        guard case .payment(let id, var payment) = refusal.subject else {
            Issue.record("the refusal names no payment")
            return
        }
        #expect(payment.status == .succeeded)
        payment.status = .declined
        refusal.subject = .payment(id, payment)
        #expect(checkout.cluster.answer(to: .webhook(refusal)).summary == "done")
        #expect(checkout.summary(request) == "payment declined")
        checkout.cluster.run(for: .seconds(5))
        #expect(checkout.order() == .confirmed)
        #expect(checkout.charged() == 5_000)
    }

    /// Neither the buyer nor the seats have to wait for the deadline.
    @Test func paymentThatTheProviderRejectsIsDeclined() {
        var checkout = Checkout()
        #expect(checkout.commit(token: "tok_invalid").summary == "payment declined")
        #expect(checkout.hold == .held)
        #expect(checkout.commit(key: "d", number: 3).summary == "order confirmed")
    }

    @Test func aNoticeOfAPartialRefundOrOfASecondChargeIsKept() {
        var checkout = Checkout()
        checkout.commit()
        checkout.cluster.provider.isDown = true
        let id = checkout.sale.paymentID(2)
        let cancellation = WriteOperation.cancelOrder(checkout.sale.orderID(2), refundBits: 9)
        #expect(checkout.cluster.answer(to: cancellation).summary == "order cancelled")
        let second = ProviderPayment(
            id: id.text, reference: "another", status: .succeeded, amount: 5_000, currency: "EUR")
        let subjects: [ProviderNotice.Subject] = [
            .payment(id, second), .refund(id.refund, reference: "r", amount: 4_999),
            .refund(id.refund, reference: "r", amount: 5_000),
        ]
        for (number, subject) in subjects.enumerated() {
            let notice = ProviderNotice(
                provider: "simulated", subject: subject, body: [1], bodyHash: UInt128(number),
                refundBits: 1)
            #expect(checkout.inventory.dueRefunds().count == 1)
            #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
            #expect(checkout.inventory.unmatchedWebhooks == min(number + 1, 2))
        }
        #expect(checkout.inventory.dueRefunds().isEmpty)
    }

    /// This holds whatever gets lost, and under any leader.
    @Test func noTwoCallsOfAPaymentOverlap() {
        for seed in 1...3 as ClosedRange<UInt64> {
            var checkout = Checkout(seed: seed)
            checkout.cluster.timings.answersLostPermille = 300
            checkout.cluster.timings.callsLostPermille = 300
            checkout.cluster.timings.providerTimeout = Milliseconds(500)
            _ = checkout.beginPurchase(token: "tok_slow_3000")
            for _ in 0..<200 {
                checkout.cluster.run(for: Milliseconds(50))
                #expect(checkout.cluster[checkout.leader].callsInFlight <= 1)
            }
            checkout.cluster.timings.answersLostPermille = 0
            checkout.cluster.timings.callsLostPermille = 0
            checkout.cluster.run(for: .seconds(10))
            #expect(checkout.order() == .confirmed)
            #expect(checkout.cluster.provider.charges.count == 1)
        }
    }
}
