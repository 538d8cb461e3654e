import HTTPProtocol
import PaymentProtocol

/// Looks up a dispute's state at Razorpay, in three calls. The dispute names the buyer's payment,
/// which names the order, which names our payment.
struct RazorpayDispute: Conversation {
    /// The call whose answer is awaited, with the dispute's JSON once it is known. An arrow names
    /// the next state.
    private enum State {
        /// → fetchingPayment
        case fetchingDispute
        /// → fetchingOrder
        case fetchingPayment(JSONValue)
        case fetchingOrder(JSONValue)
    }

    private let adapter: RazorpayAdapter
    /// Razorpay's id of the dispute.
    private let dispute: String
    private var state = State.fetchingDispute

    init(adapter: RazorpayAdapter, dispute: String) {
        self.adapter = adapter
        self.dispute = dispute
    }

    func begin() -> ConversationStep { fetch("disputes", dispute, .fetchDispute) }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = RazorpayReply(response)
        guard case .success(let value) = reply else { return reply.problem }
        switch state {
        case .fetchingDispute:
            guard let payment = value["payment_id"]?.text else { return .unreadable }
            state = .fetchingPayment(value)
            return fetch("payments", payment, .fetchPayment)
        case .fetchingPayment(let dispute):
            // A payment without an order isn't ours.
            guard let order = value["order_id"]?.text else { return finish(dispute, nil) }
            state = .fetchingOrder(dispute)
            return fetch("orders", order, .fetchPayment)
        case .fetchingOrder(let dispute):
            guard let order = RazorpayOrder(value) else { return .unreadable }
            return finish(dispute, order)
        }
    }

    private func fetch(
        _ kind: String, _ id: String, _ operation: OutgoingCall.Operation
    ) -> ConversationStep {
        .call(adapter.get(operation, "/v1/\(kind)/\(percentEncoded(id))"))
    }

    private func finish(_ value: JSONValue, _ order: RazorpayOrder?) -> ConversationStep {
        guard let amount = value["amount"]?.integer, let currency = value["currency"]?.text,
            let status = value["status"]?.text
        else { return .unreadable }
        return .end(
            .dispute(
                ProviderDispute(
                    reference: dispute, payment: order?.ourID ?? "",
                    paymentReference: order?.id ?? "", status: Self.status(status, of: value),
                    amount: MinorUnits.razorpay.fromProvider(amount, currency), currency: currency))
        )
    }

    /// Translates Razorpay's status (razorpay.com/docs/api/disputes/entity). A closed dispute was
    /// settled without the bank. It counts as lost if it has cost money, because nodes would take a
    /// win to mean that the money is back.
    private static func status(_ name: String, of dispute: JSONValue) -> ProviderDispute.Status {
        switch name {
        case "closed" where dispute["amount_deducted"]?.integer ?? 0 > 0: .lost
        case "won", "closed": .won
        case "lost": .lost
        default: .open
        }
    }
}
