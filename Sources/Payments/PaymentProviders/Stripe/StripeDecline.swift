import HTTPProtocol
import PaymentProtocol

extension DeclineReason {
    /// Maps Stripe's codes to reasons that help a buyer (docs.stripe.com/declines/codes).
    /// - Parameter error: from an answer, or from a PaymentIntent's last attempt.
    init(stripeError error: JSONValue?) {
        self.init(
            stripeCode: error?["decline_code"]?.text ?? error?["code"]?.text,
            advice: error?["advice_code"]?.text)
    }

    /// - Parameter charge: a declined charge. A cancelled PaymentIntent no longer has the reason.
    init(stripeCharge charge: JSONValue?) {
        let outcome = charge?["outcome"]
        self.init(
            stripeCode: outcome?["reason"]?.text ?? charge?["failure_code"]?.text,
            advice: outcome?["advice_code"]?.text)
    }

    private init(stripeCode code: String?, advice: String?) {
        switch code {
        case "insufficient_funds", "card_velocity_exceeded", "withdrawal_count_limit_exceeded":
            self = .insufficientFunds
        case "expired_card": self = .expiredCard
        case "authentication_required", "payment_intent_authentication_failure",
            "payment_method_customer_decline":
            self = .authenticationFailed
        case "processing_error", "issuer_not_available", "reenter_transaction", "try_again_later",
            "approve_with_id", "payment_method_provider_timeout":
            self = .tryAgain
        // Banks use these codes when they withhold the reason, regardless of the advice.
        case "generic_decline", "do_not_honor": self = .declined
        default: self = advice == "try_again_later" ? .tryAgain : .declined
        }
    }
}
