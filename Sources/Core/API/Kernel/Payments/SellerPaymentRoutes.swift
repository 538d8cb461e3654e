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
                let body = try request.body(PaymentOutcomeBody())
                if body.amount != nil || body.currency != nil { request.incoming.level = .v16 }
                return .write(.settlePayment(try body.report(payment)))
            },
            Route(
                .payOutRefund, .post, "/payments/{id}/refunded", [.id(RefundID.self)],
                for: .seller, "Report that you have paid out a refund", body: .json(.payout),
                answers: [.json(.ok, .paidOut)], refusals: [.refundPaid, .amountChanged]
            ) { request, _ throws(Problem) in
                let refund: RefundID = try request.id(.refund)
                let body = try request.body(PayoutBody())
                return .write(
                    .payOutRefund(
                        refund, reference: body.reference ?? "", method: body.method,
                        expectedAmount: body.expectedAmount))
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
    var expectedAmount, amount: Int64?
    var currency: String?
    var refundsIfUnused: Bool?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required(
            "status", &isPaid,
            .choice([("succeeded", true), ("failed", false)], "must be succeeded or failed"))
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.nullable("method", &method, .id)
        fields.nullable("expected_amount", &expectedAmount, .expectedAmount)
        fields.nullable("refund_if_unused", &refundsIfUnused, .flag)
        fields.nullable("amount", &amount, .expectedAmount)
        fields.nullable("currency", &currency, CurrencyKind(isNormalized: false))
    }

    func check() throws(Problem) {
        if let amount, let expectedAmount, amount != expectedAmount {
            throw .unprocessable("amount", "differs from expected_amount")
        }
    }

    func report(_ payment: PaymentID) throws(Problem) -> SettlePayment {
        var report = SettlePayment(
            payment: payment, isPaid: isPaid, reference: reference ?? "", method: method)
        // A failure moves no money, so there is nothing to compare or to refund.
        guard isPaid else { return report }
        report.expectedAmount = expectedAmount ?? amount
        report.expectedCurrency = currency
        if refundsIfUnused == true {
            guard !report.reference.isEmpty else {
                throw .invalid("reference", "is required with refund_if_unused")
            }
            report.refundsIfUnused = true
        }
        return report
    }
}

/// `POST /payments/{id}/refunded`
private struct PayoutBody: RequestBody {
    var reference, method: String?
    var expectedAmount: Int64?

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("reference", &reference, .idOrEmpty)
        fields.nullable("method", &method, .id)
        fields.nullable("expected_amount", &expectedAmount, .expectedAmount)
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
    /// Adds a warning if a seller reports a payment again with a reference that isn't recorded,
    /// because the buyer may have paid twice. That happens until an upgrade is complete, because
    /// level 15 records no such charge. The body is parsed again here, so that decoding needn't
    /// keep the reference for every request.
    /// - Returns: the request with the warning, or nil if there is nothing new to warn of.
    package func warningOfSecondCharge(for order: OrderView, body: [UInt8]) -> Incoming? {
        guard endpoint == .purchase || endpoint == .settlePayment, isBySeller,
            !hasWarning, let sent = try? reference(in: body), !sent.isEmpty
        else { return nil }
        let paid = (order.formerPayments + order.payments).filter {
            $0.status == .succeeded && $0.involvesMoney
                && (endpoint == .purchase || $0.id == PaymentID(parameter) || $0.reference == sent)
        }
        // Name the payment that paid for the order, rather than a surplus one that was refunded.
        guard let recorded = paid.first(where: { !$0.isSurplus }) ?? paid.first,
            !paid.contains(where: { $0.reference == sent })
        else { return nil }
        let name = endpoint == .purchase ? "paid.reference" : "reference"
        return warning(
            "ignored field \"\(name)\"; the recorded reference is \"\(recorded.reference.inASCII)\""
        )
    }

    private func reference(in body: [UInt8]) throws(JSONError) -> String? {
        var json = JSONReader(body)
        try json.beginObject()
        if endpoint == .purchase {
            guard try json.skip(toMember: "paid") else { return nil }
            try json.beginObject()
        }
        return try json.skip(toMember: "reference") ? json.string() : nil
    }
}

extension String {
    /// The text with JSON's escapes for everything but printable ASCII, so that it fits a header.
    fileprivate var inASCII: String {
        utf16.map { unit in
            switch unit {
            case 0x22, 0x5C: "\\\(Unicode.Scalar(UInt8(unit)))"
            case 0x20...0x7E: "\(Unicode.Scalar(UInt8(unit)))"
            default: "\\u" + ("000" + String(unit, radix: 16)).suffix(4)
            }
        }.joined()
    }
}
