import PaymentProviders
import Primitives
import Testing

/// A new account can only choose newer API versions for its webhook.
@Test func eventOfAnUnknownVersionMakesTheAdapterFetchItsPayment() throws {
    let adapter = StripeAdapter(key: "sk_test_k", webhookSecrets: [], returnURL: "")
    let events = """
        {"data": [{"id": "evt_1", "type": "payment_intent.succeeded", "livemode": false, "data": {
            "object": {"id": "pi_1", "object": "payment_intent", "amount": {"value": 1},
                "metadata": {"holdfast_attempt": "pay_1"}}}}]}
        """
    let page = adapter.reviewPage(WebResponse(200, body: Array(events.utf8)), page: nil, at: .zero)
    var conversation = try #require(page?.items.first).conversation
    let call: OutgoingCall? = if case .call(let call) = conversation.begin() { call } else { nil }
    #expect(call?.request.target == "/v1/payment_intents/pi_1")
}
