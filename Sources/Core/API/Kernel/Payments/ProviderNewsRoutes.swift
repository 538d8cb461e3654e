import HTTPProtocol
import Inventory
import NodeCore
import Primitives

// The routes with which a seller passes on what their own provider says about a refund or a
// dispute. Each report may come twice, late or out of order.

extension RouteGroup {
    static let reportPayout = Route(
        .reportPayout, .post, "/payments/{id}/payout", [.id(RefundID.self)], for: .seller,
        "Report how far your payout of a refund has come", body: .json(.payoutReport),
        answers: [.json(.ok, .payoutState)],
        refusals: [.refundPaid, .amountChanged, .paymentDisputed]
    ) { request, _ throws(Problem) in
        let refund: RefundID = try request.id(.refund)
        let body = try request.body(PayoutReportBody())
        // `…/refunded` records payouts without a reference, and those can fail, too.
        guard !body.reference.isEmpty || body.status == .failed else {
            throw .invalid("reference", "must not be empty")
        }
        var report = ObserveRefund(refund: refund, reference: body.reference, status: .paidOut)
        report.payoutStatus = body.status
        report.method = body.method
        report.expectedAmount = body.expectedAmount
        return .write(.reportPayout(report))
    }

    static let reportDispute = Route(
        .reportDispute, .post, "/payments/{id}/disputes", [.id(PaymentID.self)], for: .seller,
        "Report a chargeback of money that you have taken yourself", body: .json(.disputeReport),
        answers: [.json(.ok, .disputeReceipt)],
        refusals: [.holdCommitted, .amountChanged, .limitExceeded]
    ) { request, _ throws(Problem) in
        let payment: PaymentID = try request.id(.payment)
        let body = try request.body(DisputeReportBody())
        let report = ObserveDispute(
            payment: payment, dispute: body.dispute, charge: body.paymentReference ?? "")
        return .write(.reportDispute(report))
    }
}

extension Problem {
    static let refundPaid = Problem(
        .refundPaid,
        "This refund was already paid out, another payout of it is pending, or a payout with this "
            + "reference has failed. Pay nothing.")
    static let paymentDisputed = Problem(
        .paymentDisputed, "Pay nothing until the bank has decided the dispute.")
    static let paidInCash = Problem(
        .holdCommitted,
        "This payment was made in cash, which no bank can take back. If the dispute is about "
            + "another charge, report that charge first, and name it as payment_reference.")
    static let notSameMoney = Problem.unprocessable(
        "method",
        "can be same_money only to settle the review of a second charge that has no open or lost "
            + "dispute, if a seller took the order's first payment, not in cash, and no charge was "
            + "added to it")
}

extension Rendering {
    /// The answer to a dispute that is above its payment's amount. Nil for any other answer.
    func warnedDisputeReceipt(_ answer: Answer) -> HTTPResponse? {
        guard case .outcome(.feature(.disputeAbovePayment(let paid, let currency))) = answer else {
            return nil
        }
        let warned = incoming.warning(
            "the dispute's amount is above the payment's \(paid) \(currency) (in minor units)")
        return warned.json(.ok, .disputeReceipt, incoming.parameter)
    }
}

private struct PayoutReportBody: RequestBody {
    var status = Payout.Status.pending
    var reference = ""
    var method: String?
    var expectedAmount: Int64?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required(
            "status", &status,
            .choice(
                Payout.Status.allCases.map { ($0.rawValue, $0) },
                "must be pending, succeeded or failed"))
        fields.required("reference", &reference, .idOrEmpty)
        fields.nullable("method", &method, .id)
        fields.nullable("expected_amount", &expectedAmount, IntegerKind(0...Int64.max))
    }
}

private struct DisputeReportBody: RequestBody {
    var dispute = Dispute(reference: "", status: .open, amount: 0)
    var paymentReference: String?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("reference", &dispute.reference, .id)
        fields.required(
            "status", &dispute.status,
            .choice(Dispute.Status.allCases.map { ($0.rawValue, $0) }, "must be open, won or lost"))
        fields.required("amount", &dispute.amount, IntegerKind(1...Dispute.amountMax))
        fields.nullable("payment_reference", &paymentReference, .id)
    }
}

extension NamedSchema {
    static let payoutReport = NamedSchema(
        "PayoutReport", examples: [("pending", #"{"status": "pending", "reference": "re_1"}"#)]
    ) { _ in PayoutReportBody().schema }

    static let payoutState = ResponseBody<(refund: String, payout: PayoutView)>("PayoutState") {
        subject, fields in
        let payout = subject?.payout
        fields.always("refund_id", subject?.refund, as: .id(RefundID.self))
        fields.always("amount", payout?.amount)
        fields.always("currency", payout?.currency, as: .currency)
        fields.always("status", payout?.status.rawValue, as: .oneOf(Payout.Status.self))
        fields.always("other_payouts", payout?.otherPayouts)
    }

    static let disputeReport = NamedSchema(
        "DisputeReport",
        examples: [("lost", #"{"reference": "dp_1", "status": "lost", "amount": 4500}"#)]
    ) { _ in DisputeReportBody().schema }

    static let disputeReceipt = ResponseBody<String>("DisputeReceipt") { payment, fields in
        fields.always("payment_id", payment, as: .id(PaymentID.self))
    }
}
