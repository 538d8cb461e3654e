import HTTPProtocol
import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// Routes for sellers to report money that they collect or pay back themselves.
    static let sellerPayments = RouteGroup(
        routes: [
            Route(
                .settlePayment, .post, "/payments/{id}", [.id(PaymentID.self)], for: .seller,
                "Report the outcome of a payment that you take yourself",
                body: .json(.paymentOutcome),
                answers: [.json(.ok, .order)],
                refusals: [
                    .seatsUnavailable, .holdCommitted, .holdExpired, .holdReleased, .eventArchived,
                    .amountChanged,
                ]
            ) { request, _ throws(Problem) in
                let payment: PaymentID = try request.id(.payment)
                let outcome = try request.body(PaymentOutcomeBody())
                var report = SettlePayment(
                    payment: payment, isPaid: outcome.isPaid, reference: outcome.reference ?? "",
                    method: outcome.method)
                report.expectedAmount = try request.expectedAmount(
                    outcome.expectedAmount, applies: outcome.isPaid)
                return .write(.settlePayment(report))
            },
            Route(
                .payOutRefund, .post, "/payments/{id}/refunded", [.id(RefundID.self)],
                for: .seller, "Report that you have paid out a refund", body: .json(.payout),
                answers: [.json(.ok, .paidOut)], refusals: [.refundPaid, .amountChanged]
            ) { request, _ throws(Problem) in
                let refund: RefundID = try request.id(.refund)
                let body = try request.body(PayoutBody())
                if body.method != nil { request.incoming.notes.newField = "method" }
                // The newer field is dropped first, because older members may know the other one.
                let amount = try request.expectedAmount(body.expectedAmount)
                return .write(
                    .payOutRefund(
                        refund, reference: body.reference ?? "", method: body.method,
                        expectedAmount: amount))
            },
        ],
        documents: [.paymentOutcome, .payout, .paidOut])
}

/// `POST /payments/{id}`
private struct PaymentOutcomeBody: RequestBody {
    var isPaid = false
    var reference, method: String?
    var expectedAmount: ExpectedAmount?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required(
            "status", &isPaid,
            .choice([("succeeded", true), ("failed", false)], "must be succeeded or failed"))
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.added {
            $0.nullable("method", &method, .id)
            $0.nullable("expected_amount", &expectedAmount, ExpectedAmountKind())
        }
    }
}

/// `POST /payments/{id}/refunded`
private struct PayoutBody: RequestBody {
    var reference, method: String?
    var expectedAmount: ExpectedAmount?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.added {
            $0.nullable("method", &method, .id)
            $0.nullable("expected_amount", &expectedAmount, ExpectedAmountKind())
        }
    }
}

extension NamedSchema {
    fileprivate static let paymentOutcome = NamedSchema(
        "PaymentOutcome", examples: [("paid", #"{"status": "succeeded", "reference": "R-88"}"#)]
    ) { _ in PaymentOutcomeBody().schema }

    fileprivate static let payout = NamedSchema(
        "Payout",
        examples: [("by_transfer", #"{"reference": "SEPA-4711", "method": "transfer"}"#)]
    ) { _ in PayoutBody().schema }

    static let paidOut = ResponseBody<(refund: String, amount: Int64)>("PaidOut") {
        payout, fields in
        fields.always("refund_id", payout?.refund, as: .id(RefundID.self))
        fields.always("status", "succeeded", as: .oneOf(["succeeded"]))
        fields.maybe("amount", payout?.amount)
    }
}
