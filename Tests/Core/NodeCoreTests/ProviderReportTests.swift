import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Simulation
import Testing

/// Decline reasons and disputes that providers report.
@Suite struct ProviderReportTests {
    private static func checkout(
        oldest level: FeatureLevel = .current
    ) -> Checkout {
        var checkout = Checkout { if $0.raft.id == NodeID(3) { $0.featureLevel = level } }
        // Wait until all members have reported their feature levels.
        checkout.cluster.run(for: .seconds(6))
        return checkout
    }

    private static func cause(_ answer: Answer?) -> DeclineCause? {
        guard case .outcome(.refused(.paymentDeclined(let payment)))? = answer else { return nil }
        return payment.cause
    }

    /// The provider either gives a reason or rejects the request outright.
    @Test(arguments: [
        ("tok_declined", DeclineCause.insufficientFunds), ("tok_invalid", .requestRefused),
    ])
    func declineReasonSurvivesALeaderChange(token: String, cause: DeclineCause) {
        var checkout = Self.checkout()
        #expect(Self.cause(checkout.commit(token: token)) == cause)
        checkout.changeLeader()
        #expect(Self.cause(checkout.commit(token: token)) == cause)
        #expect(checkout.hold == .held)
        #expect(checkout.commit(key: "d", number: 3).summary == "order confirmed")
        #expect(checkout.cluster.safety.violations == [])
    }

    /// Both enums have the same cases.
    @Test func everyDeclineReasonOfTheProtocolHasACause() {
        for reason in DeclineReason.allCases {
            #expect(DeclineCause(reason).rawValue == reason.rawValue)
        }
        #expect(DeclineReason.allCases.count == DeclineCause.allCases.count)
    }

    /// A member that can't read the reason would have to stop.
    @Test func declineReasonIsOmittedWhileAMemberIsOlder() {
        var checkout = Self.checkout(oldest: .v8)
        #expect(Self.cause(checkout.commit(token: "tok_declined")) == .declined)
    }

    private static func dispute(
        _ checkout: Checkout, _ status: ProviderDispute.Status, payment: Int = 2
    ) -> WriteOperation {
        let id = checkout.sale.paymentID(payment)
        let dispute = ProviderDispute(
            reference: "dp_1", payment: id.text, paymentReference: "p", status: status,
            amount: 70, currency: "USD")
        return .webhook(
            ProviderNotice(
                provider: "simulated", subject: .dispute(id, dispute), body: [1],
                bodyHash: id.bits, refundBits: 0))
    }

    @Test func disputeIsRecordedOnce() {
        var checkout = Self.checkout()
        checkout.commit()
        for status in [ProviderDispute.Status.open, .open, .lost, .open] {
            let answer = checkout.cluster.answer(to: Self.dispute(checkout, status))
            #expect(answer.summary == "done")
        }
        let order = checkout.inventory.order(checkout.sale.orderID(2))
        // A dispute in another currency covers the whole payment.
        #expect(
            order?.payments[0].disputes
                == [Dispute(reference: "dp_1", status: .lost, amount: 5_000)])
        #expect(checkout.order() == .confirmed)
    }

    /// A provider gives up on a webhook that is refused for a day.
    @Test func disputeIsKeptAsUnmatchedWhileAMemberIsOlder() {
        var checkout = Self.checkout(oldest: .v8)
        checkout.commit()
        let answer = checkout.cluster.answer(to: Self.dispute(checkout, .open))
        #expect(answer.summary == "done")
        #expect(checkout.inventory.unmatchedWebhooks == 1)
    }

    @Test(arguments: [
        (FeatureLevel.v11, ProviderDispute.Status.lost, ProviderDispute.Status.won),
        (.current, .won, .lost),
    ])
    func decisionThatAClosedDisputeCannotTakeIsKeptAsUnmatched(
        level: FeatureLevel, first: ProviderDispute.Status, second: ProviderDispute.Status
    ) {
        var checkout = Self.checkout(oldest: level)
        checkout.commit()
        for (status, kept) in [(first, 0), (first, 0), (second, 1)] {
            #expect(checkout.cluster.answer(to: Self.dispute(checkout, status)).summary == "done")
            #expect(checkout.inventory.unmatchedWebhooks == kept)
        }
    }

    /// Both notices pass the leader's check, and only the log shows that the second comes too late.
    @Test func winRightBehindALossIsNotAcknowledgedAtLevel11() {
        var checkout = Self.checkout(oldest: .v11)
        checkout.commit()
        checkout.cluster.submit(Self.dispute(checkout, .lost), to: checkout.leader)
        let win = Self.dispute(checkout, .won)
        #expect(checkout.cluster.answer(to: win)?.isFinal == false)
        #expect(checkout.cluster.answer(to: win).summary == "done")
        #expect(checkout.inventory.unmatchedWebhooks == 1)
    }

    /// The buyer has the money twice, which the ledger or an operator must learn.
    @Test(arguments: [(FeatureLevel.v10, false), (.current, false), (.current, true)])
    func providersRefundAfterAPayoutIsRecordedOrKept(level: FeatureLevel, isRestored: Bool) {
        var checkout = Checkout {
            $0.featureLevel = level
            $0.beganWithBackup = isRestored
        }
        checkout.cluster.run(for: .seconds(6))
        checkout.commit()
        let payment = checkout.sale.paymentID(2)
        checkout.cluster.provider.storeForeignPayment(
            payment, amount: 5_000, currency: "EUR", status: .cancelled)
        _ = checkout.cluster.answer(to: .cancelOrder(checkout.sale.orderID(2), refundBits: 9))
        checkout.cluster.run(for: .seconds(2))
        let payout = WriteOperation.payOutRefund(payment.refund, reference: "box office: cash")
        #expect(checkout.cluster.answer(to: payout).summary == "done")
        let notice = ProviderNotice(
            provider: "simulated", subject: .refund(payment.refund, reference: "r", amount: 5_000),
            body: [1], refundBits: 0)
        #expect(checkout.cluster.answer(to: .webhook(notice)).summary == "done")
        var page = LedgerPage(from: LedgerPosition(at: .zero), limit: .max)
        while !page.isComplete { checkout.inventory.fill(&page) }
        #expect(page.entries.contains { $0.kind == .refund } == level.keepsLedger)
        #expect(checkout.inventory.unmatchedWebhooks == (level.keepsLedger ? 0 : 1))
    }

    /// The payment may belong to another history, or to a purged event.
    @Test func disputeOfAnUnknownPaymentIsKeptAsUnmatched() {
        var checkout = Self.checkout()
        let answer = checkout.cluster.answer(to: Self.dispute(checkout, .open, payment: 9))
        #expect(answer.summary == "done")
        #expect(
            checkout.cluster[checkout.leader].events.contains {
                if case .webhookUnmatched = $0 { true } else { false }
            })
    }
}
