import HTTPProtocol
import PaymentProtocol
import Primitives
import ProviderStandIns
import StripeDescription

@testable import PaymentProviders

func stripeDriver(
    _ misbehaviour: Misbehaviour = .none, methods: StripeAdapter.Methods = .automatic
) -> ProviderDriver<StripeAccount> {
    ProviderDriver(
        StripeAdapter(
            key: "sk_test_1", webhookSecrets: [Array("whsec_1".utf8)],
            returnURL: "https://shop.example/back", methods: methods),
        StripeStandIn(
            key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"),
            misbehaviour: misbehaviour, limits: StripeLimits.unlimited))
}

func razorpayDriver(_ misbehaviour: Misbehaviour = .none) -> ProviderDriver<RazorpayAccount> {
    ProviderDriver(
        RazorpayAdapter(
            keyID: "rzp_test_1", keySecret: "s3cret", webhookSecrets: [Array("hook".utf8)]),
        RazorpayStandIn(
            key: "rzp_test_1:s3cret", webhookSecrets: WebhookSecrets("hook"),
            misbehaviour: misbehaviour))
}

/// Acts as the buyer in Razorpay's window.
/// - Returns: what the window gives to the shop's page.
func payAtRazorpay(
    _ standIn: inout ProviderStandIn<RazorpayAccount>, order: String,
    _ outcome: String = "success", _ more: String = "", at now: WallTime
) -> PaymentProof? {
    let body = #"{"order_id":"\#(order)","outcome":"\#(outcome)"\#(more)}"#
    let answer = standIn.respond(
        to: WebRequest("POST", "/checkout", body: Array(body.utf8)), at: now)
    guard let proof = try? JSONValue(parsing: answer.body),
        let payment = proof["razorpay_payment_id"]?.text,
        let signature = proof["razorpay_signature"]?.text
    else { return nil }
    return PaymentProof(payment: payment, signature: signature)
}

/// Stripe's stand-in refuses such a description before it looks at the idempotency key, and
/// stores its refusal of such a reference under the key.
let tooLongText = String(repeating: "x", count: 1_001)

let badAddress = "ann@.example.com"
