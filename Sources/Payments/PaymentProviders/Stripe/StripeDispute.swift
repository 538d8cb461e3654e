import HTTPProtocol
import PaymentProtocol

/// Looks up a dispute's state, and its payment.
struct StripeDisputeLook: Conversation {
    let adapter: StripeAdapter
    /// Stripe's id of the dispute.
    let dispute: String

    func begin() -> ConversationStep {
        .call(
            adapter.get(
                .fetchDispute, "/v1/disputes/\(percentEncoded(dispute))",
                ["expand[]": "payment_intent"]))
    }

    func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = StripeReply(response)
        guard case .success(let value, _) = reply else { return reply.problem }
        guard let amount = value["amount"]?.integer, let currency = value["currency"]?.text,
            let status = value["status"]?.text
        else { return .unreadable }
        // Somebody else's payments have no PaymentIntent, or one without our id.
        let intent = StripeIntent(value["payment_intent"])
        return .end(
            .dispute(
                ProviderDispute(
                    reference: dispute, payment: intent?.ourID ?? "",
                    paymentReference: intent?.id ?? "", status: Self.status(status),
                    amount: MinorUnits.stripe.received(amount, currency),
                    currency: currency.uppercased())))
    }

    /// docs.stripe.com/api/disputes/object. A closed inquiry has cost nothing.
    private static func status(_ word: String) -> ProviderDispute.Status {
        switch word {
        case "won", "warning_closed", "prevented": .won
        case "lost": .lost
        default: .open
        }
    }
}
