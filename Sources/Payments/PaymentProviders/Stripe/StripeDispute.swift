import HTTPProtocol
import PaymentProtocol

/// Looks up a dispute's state at Stripe, together with its payment, in one call.
///
/// For example, an event names the dispute `dp_…`. Stripe answers that it is `needs_response`, and
/// that its PaymentIntent has our id `pay_…` in its metadata. The result is an open dispute of
/// `pay_…`.
struct StripeDisputeLookup: Conversation {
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
                    paymentReference: intent?.id ?? "", status: Self.status(status, of: value),
                    amount: MinorUnits.stripe.fromProvider(amount, currency),
                    currency: currency.uppercased())))
    }

    /// Translates Stripe's status (docs.stripe.com/api/disputes/object). A closed inquiry has cost
    /// nothing. A dispute is prevented by a `block`, or by a `resolution`, in which Stripe refunds
    /// the buyer.
    private static func status(_ name: String, of dispute: JSONValue) -> ProviderDispute.Status {
        let caseType = dispute["payment_method_details"]?["card"]?["case_type"]?.text
        return switch name {
        case "prevented" where caseType == "resolution": .lost
        case "won", "warning_closed", "prevented": .won
        case "lost": .lost
        default: .open
        }
    }
}
