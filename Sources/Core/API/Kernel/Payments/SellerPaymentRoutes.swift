import HTTPProtocol
package import Inventory
import NodeCore
import Primitives

extension RouteGroup {
    /// The routes with which sellers report money that they collect or pay back themselves, without
    /// the payment provider.
    ///
    /// For example, a till commits a hold with `paying`, and gets a `payment_id`. Once its card
    /// terminal has answered, it sends `{"status": "succeeded"}` to `POST /payments/{id}`. If the
    /// order is cancelled later, the till hands the money back, and reports that to `POST
    /// /payments/{id}/refunded`, with the refund's id.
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
                guard RefundID(request.incoming.parameter) == nil else {
                    throw Problem(
                        .notFound, "This is a refund. Report it to POST /payments/{id}/payout.")
                }
                let payment: PaymentID = try request.id(.payment)
                let outcome = try request.body(PaymentOutcomeBody())
                var report = SettlePayment(
                    payment: payment, isPaid: outcome.isPaid, reference: outcome.reference ?? "",
                    method: outcome.method)
                report.expectedAmount = try request.expectedAmount(
                    outcome.expectedAmount, applies: outcome.isPaid)
                if outcome.isPaid, outcome.refundsIfUnused == true {
                    guard !report.reference.isEmpty else {
                        throw .invalid("reference", "is required with refund_if_unused")
                    }
                    report.refundsIfUnused = true
                    // Older nodes can't take this report, with or without its other fields.
                    request.incoming.decoding.newField = nil
                }
                return .write(.settlePayment(report))
            },
            Route(
                .payOutRefund, .post, "/payments/{id}/refunded", [.id(RefundID.self)],
                for: .seller, "Report that you have paid out a refund", body: .json(.payout),
                answers: [.json(.ok, .paidOut)], refusals: [.refundPaid, .amountChanged]
            ) { request, _ throws(Problem) in
                let refund: RefundID = try request.id(.refund)
                let body = try request.body(PayoutBody())
                // During an upgrade, some nodes may not know a field yet. The request is then
                // decoded again without the field that `newField` names.
                if body.method != nil { request.incoming.decoding.newField = "method" }
                // `expectedAmount` may overwrite `newField` with `expected_amount`. That is
                // intended: of the two fields it is the newer one, so older nodes may know `method`
                // without it.
                let amount = try request.expectedAmount(body.expectedAmount)
                return .write(
                    .payOutRefund(
                        refund, reference: body.reference ?? "", method: body.method,
                        expectedAmount: amount))
            },
            reportPayout, reportDispute,
        ],
        documents: [
            .paymentOutcome, .payout, .paidOut, .payoutReport, .payoutState, .disputeReport,
            .disputeReceipt,
        ],
        problem: { refusal, _ in
            if case .feature(.paidInCash) = refusal { return .paidInCash }
            return refusal == .feature(.notSameMoney) ? .notSameMoney : nil
        },
        response: { answer, rendering in rendering.warnedDisputeReceipt(answer) })
}

/// `POST /payments/{id}`
private struct PaymentOutcomeBody: RequestBody {
    var isPaid = false
    var reference, method: String?
    var expectedAmount: ExpectedAmount?
    var refundsIfUnused: Bool?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required(
            "status", &isPaid,
            .choice([("succeeded", true), ("failed", false)], "must be succeeded or failed"))
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.ignoringIfInvalid {
            $0.nullable("method", &method, .id)
            $0.nullable("expected_amount", &expectedAmount, ExpectedAmountKind())
            $0.nullable("refund_if_unused", &refundsIfUnused, .flag)
        }
    }
}

/// `POST /payments/{id}/refunded`
private struct PayoutBody: RequestBody {
    var reference, method: String?
    var expectedAmount: ExpectedAmount?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.ignoringIfInvalid {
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
        fields.optional("amount", payout?.amount)
    }
}

extension Incoming {
    /// Adds a warning if a seller reports a payment again with another reference than the recorded
    /// one, because the buyer may have paid twice. It is no error, because a shop may have several
    /// references for one charge. The body is parsed again here, so that decoding needn't keep the
    /// reference for every request.
    /// - Returns: the request with the warning, or nil if there is nothing new to warn of.
    package func warningOfSecondCharge(for order: OrderView, body: [UInt8]) -> Incoming? {
        guard endpoint == .purchase || endpoint == .settlePayment, isBySeller,
            !decoding.ignored.hasReference, let sent = try? reference(in: body), !sent.isEmpty
        else { return nil }
        let paid = (order.formerPayments + order.payments).filter {
            $0.status == .succeeded && $0.involvesMoney
                && (endpoint == .purchase || $0.id == PaymentID(parameter) || $0.reference == sent)
        }
        // Name the payment that paid for the order, rather than a surplus one that was refunded.
        guard let recorded = paid.first(where: { !$0.isSurplus }) ?? paid.first,
            !paid.contains(where: { $0.reference == sent })
        else { return nil }
        var incoming = self
        incoming.decoding.ignored.addReference(
            endpoint == .purchase ? "paid.reference" : "reference", recorded: recorded.reference)
        return incoming
    }

    private func reference(in body: [UInt8]) throws(JSONError) -> String? {
        var json = JSONReader(normalizedJSON(body) ?? body)
        try json.beginObject()
        if endpoint == .purchase {
            guard try json.skip(toMember: "paid") else { return nil }
            try json.beginObject()
        }
        return try json.skip(toMember: "reference") ? json.string() : nil
    }
}
