import HTTPProtocol
import Primitives

/// What a buyer has entered in Stripe's form on the shop's page, as our test double of Stripe
/// stores it (docs.stripe.com/api/confirmation_tokens).
struct StripeConfirmationToken: Identifiable, Hashable, Sendable {
    let id: String
    let method: StripeTestMethod
    /// The payment method types that the page specified. Empty means the dashboard's types.
    /// Nil if the token was made without a form.
    var methodTypes: [String]? = []
    /// The amount that the page showed the buyer. Nil if no page created the token.
    var amount: Int64?
    var currency: String?
    var email: String?
    var returnURL: String?
    var createdAt: WallTime?
    /// The PaymentIntent that was confirmed with this single-use token.
    var intent: String?

    private static let lifetime = Milliseconds.seconds(12 * 3_600)

    /// A ready-made test token. `ctoken_visa` stands for a form with Stripe's defaults, and
    /// `ctoken_card_visa` for one that takes only cards. Neither is ever used up. Nil if the name
    /// doesn't end in a known test card.
    init?(named id: String) {
        guard id.hasPrefix("ctoken_"), let method = StripeTestMethod(id: id) else { return nil }
        self.init(id: id, method: method)
        if id.hasPrefix("ctoken_card_") { methodTypes = ["card"] }
    }

    init(id: String, method: StripeTestMethod) {
        self.id = id
        self.method = method
    }

    /// Throws if the intent can't be confirmed with this token.
    func check(for intent: StripeIntent, at now: WallTime) throws(StripeProblem) {
        guard !intent.confirmsManually else {
            throw .invalidParameter(
                "confirmation_method", "A ConfirmationToken needs automatic confirmation.")
        }
        guard Set(methodTypes ?? intent.methodTypes) == Set(intent.methodTypes) else {
            throw StripeProblem(
                400, "The form and the PaymentIntent collect payment methods in different ways.")
        }
        // Only a ready-made test token has no creation time. It fits any amount, and never expires.
        guard let createdAt else { return }
        guard amount == nil || amount == intent.amount && currency == intent.currency else {
            throw StripeProblem(
                400, "The form's amount differs from the PaymentIntent's.")
        }
        guard self.intent == nil, now - createdAt < Self.lifetime else {
            throw .invalidParameter(
                "confirmation_token", "This ConfirmationToken is used or too old.")
        }
    }

    /// The object as it appears in responses.
    func json(at now: WallTime) -> JSONFragment {
        let createdAt = createdAt ?? now
        var bytes: [UInt8] = []
        bytes.appendJSONObject { token in
            token.field("id", id)
            token.field("object", "confirmation_token")
            token.field("created", createdAt.rawValue / 1_000)
            token.field("expires_at", (createdAt + Self.lifetime).rawValue / 1_000)
            token.field("payment_intent", intent)
            token.field("return_url", returnURL)
            token.object("payment_method_preview") { preview in
                preview.field("type", method.type)
                preview.object("billing_details") { $0.field("email", email) }
            }
        }
        return JSONFragment(bytes)
    }
}

extension StripeAccount {
    /// - Parameter parameter: the parameter that holds the id, or nil if the path holds it.
    func confirmationToken(
        _ id: String, parameter: String? = nil
    ) throws(StripeProblem) -> StripeConfirmationToken {
        guard let token = confirmationTokens[id] ?? StripeConfirmationToken(named: id) else {
            throw .missing("ConfirmationToken", id, parameter: parameter)
        }
        return token
    }

    /// Creates a token without a form, as Stripe's test helper does
    /// (docs.stripe.com/api/confirmation_tokens/test_create).
    mutating func createTestToken(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        guard !isLive, let method = try givenMethod(call) else {
            throw StripeProblem(400, "Test helpers need a test key.")
        }
        var token = StripeConfirmationToken(id: ids.next("ctoken", at: call.time), method: method)
        token.methodTypes = nil
        token.createdAt = call.time
        confirmationTokens[token.id] = token
        return token.json(at: call.time)
    }

    /// A page creates the token with the publishable key, which must have the same mode.
    mutating func createConfirmationToken(
        _ call: StripeCall
    ) throws(StripeProblem) -> JSONFragment {
        let parameters = call.parameters
        guard parameters.text("key")?.hasPrefix(isLive ? "pk_live_" : "pk_test_") ?? false else {
            throw .wrongKey
        }
        let type = parameters.text("type") ?? ""
        let number = parameters["card"]?["number"]?.text ?? ""
        let behaviour: StripeTestMethod.Behaviour? =
            switch type {
            case "card": StripeTestMethod.behaviour(ofCard: number)
            case "ideal": .authenticates(then: nil)
            default: nil
            }
        guard let behaviour else {
            throw StripeProblem(
                402, kind: .card, code: "incorrect_number", parameter: "number",
                "There is no test card with this number.")
        }
        let method = StripeTestMethod(id: ids.next("pm", at: call.time), behaviour, type: type)
        var token = StripeConfirmationToken(id: ids.next("ctoken", at: call.time), method: method)
        let types = parameters["payment_method_types"]?.formElements ?? []
        token.methodTypes = types.compactMap(\.text)
        token.amount = parameters.integer("amount")
        token.currency = parameters.text("currency")
        token.email = parameters["billing_details"]?["email"]?.text
        token.returnURL = parameters.text("return_url")
        token.createdAt = call.time
        confirmationTokens[token.id] = token
        return token.json(at: call.time)
    }
}
