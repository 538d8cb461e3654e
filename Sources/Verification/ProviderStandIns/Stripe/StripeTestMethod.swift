/// A test card or other payment method, which determines a payment's outcome in our test double of
/// Stripe. The last word of Stripe's test names selects it (docs.stripe.com/testing). Here,
/// `pm_card_visa_chargeDeclined`, `tok_chargeDeclined` and a browser's `ctoken_` with that suffix
/// all behave alike.
struct StripeTestMethod: Hashable, Sendable {
    enum Behaviour: Hashable, Sendable {
        case pays(refunds: Refunds)
        case declines(Decline)
        /// The buyer must authenticate first. Then the payment succeeds, unless a decline is given.
        case authenticates(then: Decline?)
        /// Takes some seconds. Stripe's sandbox has no card like that.
        case isSlow
        /// A direct debit, whose outcome is known after three days.
        case debits(fails: Bool)
        /// Succeeds, but the cardholder disputes the payment a few seconds later.
        case isDisputed(isInquiry: Bool)
    }

    enum Refunds: Hashable, Sendable {
        case succeed
        case arePending
        case failLater
    }

    /// The codes of a decline (docs.stripe.com/declines/card).
    struct Decline: Hashable, Sendable {
        let code: String
        let declineCode: String
        let adviceCode: String
    }

    let id: String
    let behaviour: Behaviour
    /// `card`, or another kind of payment method.
    let type: String

    /// Returns nil if Stripe doesn't know the name's suffix.
    init?(id: String) {
        guard let suffix = id.split(separator: "_").dropFirst().last,
            let behaviour = Self.behaviours[String(suffix)]
        else { return nil }
        var type = Self.otherTypes.contains(String(suffix)) ? String(suffix) : "card"
        if case .debits = behaviour { type = "sepa_debit" }
        self.init(id: id, behaviour, type: type)
    }

    init(id: String, _ behaviour: Behaviour, type: String = "card") {
        self.id = id
        self.behaviour = behaviour
        self.type = type
    }

    /// The behaviour of a test card number (docs.stripe.com/testing).
    static func behaviour(ofCard number: String) -> Behaviour? {
        numbers[number].flatMap { behaviours[$0] }
    }

    private static let otherTypes = ["ideal", "blik", "oxxo", "link"]

    private static let numbers = [
        "4242424242424242": "visa", "4000000000000002": "chargeDeclined",
        "4000000000009995": "chargeDeclinedInsufficientFunds",
        "4000000000000069": "chargeDeclinedExpiredCard",
        "4000000000003220": "threeDSecure2Required", "4000000000000259": "createDispute",
    ]

    private static func decline(
        _ declineCode: String, code: String = "card_declined", advice: String
    ) -> Decline {
        Decline(code: code, declineCode: declineCode, adviceCode: advice)
    }

    private static let generic = decline("generic_decline", advice: "try_again_later")

    private static let behaviours: [String: Behaviour] = [
        "visa": .pays(refunds: .succeed),
        "mastercard": .pays(refunds: .succeed),
        "amex": .pays(refunds: .succeed),
        "discover": .pays(refunds: .succeed),
        "diners": .pays(refunds: .succeed),
        "jcb": .pays(refunds: .succeed),
        "unionpay": .pays(refunds: .succeed),
        "pendingRefund": .pays(refunds: .arePending),
        "refundFail": .pays(refunds: .failLater),
        "slow": .isSlow,
        "debit": .debits(fails: false),
        "debitFail": .debits(fails: true),
        "createDispute": .isDisputed(isInquiry: false),
        "createDisputeInquiry": .isDisputed(isInquiry: true),
        // The buyer pays at their bank, and the shop sees this as an authentication.
        "ideal": .authenticates(then: nil),
        // The buyer approves in an app, or pays a voucher in a shop.
        "blik": .authenticates(then: nil),
        "oxxo": .authenticates(then: nil),
        "link": .pays(refunds: .succeed),
        "chargeDeclined": .declines(generic),
        "chargeDeclinedInsufficientFunds": .declines(
            decline("insufficient_funds", advice: "try_again_later")),
        "chargeDeclinedExpiredCard": .declines(
            decline("expired_card", code: "expired_card", advice: "confirm_card_data")),
        "chargeDeclinedIncorrectCvc": .declines(
            decline("incorrect_cvc", code: "incorrect_cvc", advice: "confirm_card_data")),
        "chargeDeclinedProcessingError": .declines(
            decline("processing_error", code: "processing_error", advice: "try_again_later")),
        "chargeDeclinedLostCard": .declines(decline("lost_card", advice: "do_not_try_again")),
        "chargeDeclinedStolenCard": .declines(decline("stolen_card", advice: "do_not_try_again")),
        "radarBlock": .declines(decline("fraudulent", advice: "do_not_try_again")),
        "threeDSecure2Required": .authenticates(then: nil),
        "threeDSecureRequired": .authenticates(then: nil),
        "authenticationRequired": .authenticates(then: nil),
        "threeDSecureRequiredChargeDeclined": .authenticates(then: generic),
    ]
}
