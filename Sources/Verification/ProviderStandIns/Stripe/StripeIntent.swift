import HTTPProtocol
import Primitives

/// A PaymentIntent, which is Stripe's object for one payment, as our test double of Stripe stores
/// it (docs.stripe.com/payments/paymentintents/lifecycle).
struct StripeIntent: Identifiable, Hashable, Sendable {
    /// An arrow names the states that can follow.
    enum State: Hashable, Sendable {
        /// New or declined. → requiresConfirmation, any result of a confirm, canceled
        case requiresPaymentMethod(StripeProblem?)
        /// Has a payment method, which the buyer may have authenticated. → any result of a confirm,
        /// requiresPaymentMethod, canceled
        case requiresConfirmation(StripeTestMethod, authenticatedAt: WallTime?)
        /// → requiresConfirmation, succeeded, requiresPaymentMethod, canceled
        case requiresAction(StripeTestMethod, NextAction)
        /// → succeeded, requiresPaymentMethod
        case processing(StripeTestMethod)
        /// Stripe holds the money until the shop captures it. → canceled
        case requiresCapture(StripeTestMethod)
        case succeeded(StripeTestMethod)
        case canceled(reason: String?, at: WallTime)
    }

    /// The action that the buyer must take.
    struct NextAction: Hashable, Sendable {
        /// The page where the buyer authenticates.
        var page: String
        /// Where the buyer is sent afterwards.
        var returnURL: String?
        /// Whether the shop's page opens it with Stripe's library instead of redirecting the buyer.
        var usesLibrary: Bool
    }

    let id: String
    let secret: String
    let amount: Int64
    let currency: String
    let metadata: [Metadatum]
    let createdAt: WallTime
    let isLive: Bool
    /// The payment method types that the shop specified. Empty means the dashboard's types.
    let methodTypes: [String]
    /// Whether the dashboard's payment methods may redirect the buyer.
    let allowsRedirects: Bool
    /// Only the shop's server can confirm.
    let confirmsManually: Bool
    let capturesManually: Bool
    var state: State
    /// The last attempt's charge, and why it was declined.
    var charge: String?
    var chargeProblem: StripeProblem?
    var refunded: Int64 = 0
    /// The Checkout Session that has made it, if any.
    var sessionSlot: Int?

    var status: String {
        switch state {
        case .requiresPaymentMethod: "requires_payment_method"
        case .requiresConfirmation: "requires_confirmation"
        case .requiresAction: "requires_action"
        case .processing: "processing"
        case .requiresCapture: "requires_capture"
        case .succeeded: "succeeded"
        case .canceled: "canceled"
        }
    }

    /// The current payment method.
    var method: StripeTestMethod? {
        switch state {
        case .requiresPaymentMethod, .canceled: nil
        case .requiresConfirmation(let method, _), .requiresAction(let method, _),
            .processing(let method), .requiresCapture(let method), .succeeded(let method):
            method
        }
    }

    var received: Int64 {
        if case .succeeded = state { return amount }
        return 0
    }

    /// The object as it appears in responses and events.
    var json: JSONFragment { json(expandingCharge: false) }

    func json(expandingCharge isExpanded: Bool) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { object in
            writeIntent(to: &object)
            guard isExpanded, let charge else { return object.field("latest_charge", charge) }
            object.object("latest_charge") { object in
                object.field("id", charge)
                object.field("object", "charge")
                object.field("failure_code", chargeProblem?.code)
                object.object("outcome") { outcome in
                    outcome.field("reason", chargeProblem?.declineCode)
                    outcome.field("advice_code", chargeProblem?.adviceCode)
                }
            }
        }
        return JSONFragment(bytes)
    }

    private func writeIntent(to object: inout JSONObjectWriter) {
        object.field("id", id)
        object.field("object", "payment_intent")
        object.field("status", status)
        object.field("amount", amount)
        object.field("amount_received", received)
        object.field("currency", currency)
        object.field("client_secret", secret)
        object.field("created", createdAt.rawValue / 1_000)
        object.field("livemode", isLive)
        object.field("confirmation_method", confirmsManually ? "manual" : "automatic")
        object.field("capture_method", capturesManually ? "manual" : "automatic_async")
        object.field("payment_method", method?.id)
        object.array("payment_method_types") { array in
            for type in methodTypes.isEmpty ? ["card"] : methodTypes { array.element(type) }
        }
        if methodTypes.isEmpty {
            object.object("automatic_payment_methods") { methods in
                methods.field("allow_redirects", allowsRedirects ? "always" : "never")
                methods.field("enabled", true)
            }
        } else {
            object.field("automatic_payment_methods", String?.none)
        }
        metadata.writeMetadata(to: &object)
        writeState(to: &object)
    }

    private func writeState(to object: inout JSONObjectWriter) {
        if case .requiresPaymentMethod(let problem?) = state {
            object.object("last_payment_error") { problem.writeProblem(to: &$0) }
        } else {
            object.field("last_payment_error", String?.none)
        }
        if case .requiresAction(let method, let action) = state {
            object.object("next_action") { action.writeNextAction(of: method.type, to: &$0) }
        } else {
            object.field("next_action", String?.none)
        }
        var end: (reason: String?, time: WallTime)?
        if case .canceled(let reason, let time) = state { end = (reason, time) }
        object.field("cancellation_reason", end?.reason)
        object.field("canceled_at", end.map { $0.time.rawValue / 1_000 })
    }
}

extension StripeIntent.NextAction {
    fileprivate func writeNextAction(of method: String, to object: inout JSONObjectWriter) {
        if method == "blik" {
            object.field("type", "blik_authorize")
            object.object("blik_authorize") { _ in }
        } else if method == "oxxo" {
            object.field("type", "oxxo_display_details")
            object.object("oxxo_display_details") { $0.field("hosted_voucher_url", page) }
        } else if usesLibrary {
            object.field("type", "use_stripe_sdk")
            object.object("use_stripe_sdk") { library in
                library.field("type", "three_d_secure_redirect")
                library.field("stripe_js", page)
            }
        } else {
            object.field("type", "redirect_to_url")
            object.object("redirect_to_url") { redirect in
                redirect.field("url", page)
                redirect.field("return_url", returnURL)
            }
        }
    }
}

extension [Metadatum] {
    /// Writes the member `metadata`.
    func writeMetadata(to object: inout JSONObjectWriter) {
        object.object("metadata") { members in
            for datum in self { members.field(key: datum.key, datum.value) }
        }
    }

    subscript(key: String) -> String? { first { $0.key == key }?.value }
}
