public import Foundation

extension HoldfastClient {
    /// Pays for a hold.
    /// - Parameters:
    ///   - token: the token from the payment provider's page.
    ///   - key: unique to this payment. After a decline, use a new key.
    ///   - holder: the person that the tickets are for. Nil keeps the hold's holder.
    /// - Returns: the order. If its status is `pending`, the provider has yet to answer or the
    ///   buyer has yet to act. In that case, repeat the call or read the order.
    public func pay(
        for hold: String, token: String, key: String, holder: Holder? = nil
    ) async throws -> Order {
        try await pay(for: hold, fields: PaymentFields(token: token, holder: holder), key: key)
    }

    /// Pays for a hold in any of the ways that the API offers.
    public func pay(for hold: String, fields: PaymentFields, key: String) async throws -> Order {
        let body = KeyedRequest(fields: fields, name: .payment, key: key)
        return try await document(Call("POST", ["reservations", hold, "commit"], body))
    }

    /// Returns what a page needs to show the provider's payment form for this event.
    public func paymentForm(of event: String) async throws -> PaymentForm {
        try await document(Call("GET", ["payment-form"]).to(group: Self.group(of: event)))
    }

    /// Reports the result of a payment that you began with `paying`.
    /// - Parameters:
    ///   - id: the payment's id.
    ///   - succeeded: whether you have the money. If so, the order is confirmed.
    ///   - reference: your provider's id for the charge. The ledger keeps it.
    ///   - method: how the buyer has paid, such as `card`.
    ///   - expectedAmount: the amount that you have taken, in minor units. If the order costs
    ///     something else, the call throws `amount_changed`.
    ///   - refundIfUnused: records money that comes too late or twice, and makes its refund due.
    /// - Returns: the order, whose `status` says whether the buyer has the seats.
    public func reportPayment(
        _ id: String, succeeded: Bool, reference: String? = nil, method: String? = nil,
        expectedAmount: Int64? = nil, refundIfUnused: Bool = false
    ) async throws -> Order {
        let body = PaymentReport(
            status: succeeded ? "succeeded" : "failed", reference: reference, method: method,
            expectedAmount: expectedAmount, refundIfUnused: refundIfUnused ? true : nil)
        return try await document(Call("POST", ["payments", id], body))
    }

    /// Records that you pay out a refund. With `expectedAmount`, exactly that must be owed. Pay the
    /// money only after this call has succeeded, so that two processes can't both pay it.
    /// - Returns: the amount that the ledger has recorded.
    @discardableResult
    public func reportRefund(
        _ id: String, reference: String? = nil, method: String? = nil, expectedAmount: Int64? = nil
    ) async throws -> Int64? {
        struct Payout: Decodable { let amount: Int64? }
        let body = PaymentReport(
            status: nil, reference: reference, method: method, expectedAmount: expectedAmount)
        return (try await document(Call("POST", ["payments", id, "refunded"], body)) as Payout)
            .amount
    }

    /// Reports how far your payout of a refund has come: `pending`, `succeeded` or `failed`. Report
    /// `pending` first, and ask your provider only if the answer is `pending` too.
    @discardableResult
    public func reportPayout(
        _ refund: String, status: String, reference: String, method: String? = nil,
        expectedAmount: Int64? = nil
    ) async throws -> PayoutState {
        let body = PaymentReport(
            status: status, reference: reference, method: method, expectedAmount: expectedAmount)
        return try await document(Call("POST", ["payments", refund, "payout"], body))
    }

    /// Records a chargeback that is `open`, `won` or `lost`. `reference` names the dispute, and
    /// `paymentReference` its charge.
    public func reportDispute(
        _ payment: String, status: String, reference: String, amount: Int64,
        paymentReference: String? = nil
    ) async throws {
        let body = PaymentReport(
            status: status, reference: reference, amount: amount, paymentReference: paymentReference
        )
        _ = try await answer(to: Call("POST", ["payments", payment, "disputes"], body))
    }

    /// The movements of money in all groups, from `start` until before `end`.
    public func ledger(from start: Date? = nil, to end: Date? = nil) async throws -> [LedgerEntry] {
        // Formatting rounds down, and a row's `at` may be just below its millisecond.
        let query = ["from": start, "to": end].mapValues {
            $0?.addingTimeInterval(0.000_5).formatted(timeFormat)
        }
        let entries: [LedgerEntry] = try await readAll(["ledger"], query: query)
        return entries.sorted { $0.at < $1.at }
    }

    /// Lists the refunds that are due and not yet paid, in all groups.
    public func owedRefunds() async throws -> [OwedRefund] {
        try await readAll(["ledger", "owed"])
    }
}

private struct PaymentReport: Encodable {
    var status, reference, method: String?
    var amount, expectedAmount: Int64?
    var paymentReference: String?
    var refundIfUnused: Bool?

    private enum CodingKeys: String, CodingKey {
        case status, reference, method, amount
        case paymentReference = "payment_reference"
        case refundIfUnused = "refund_if_unused"
        case expectedAmount = "expected_amount"
    }
}
