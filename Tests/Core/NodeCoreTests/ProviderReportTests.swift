import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Simulation
import Testing

/// Decline reasons and disputes that providers report.
@Suite struct ProviderReportTests {
    private static func checkout() -> Checkout {
        var checkout = Checkout()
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

    @Test func decisionThatAClosedDisputeCannotTakeIsKeptAsUnmatched() {
        var checkout = Self.checkout()
        checkout.commit()
        for (status, kept) in [(ProviderDispute.Status.won, 0), (.won, 0), (.lost, 1)] {
            #expect(checkout.cluster.answer(to: Self.dispute(checkout, status)).summary == "done")
            #expect(checkout.inventory.unmatchedWebhooks == kept)
        }
    }

    /// The buyer has the money twice, which the ledger must show.
    @Test(arguments: [false, true]) func providersRefundAfterAPayoutIsRecorded(isRestored: Bool) {
        var checkout = Checkout { $0.beganWithBackup = isRestored }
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
        #expect(page.entries.contains { $0.kind == .refund })
        #expect(checkout.inventory.unmatchedWebhooks == 0)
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
