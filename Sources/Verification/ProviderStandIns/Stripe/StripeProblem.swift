import HTTPProtocol
import PaymentProviders

/// An error response of our test double of Stripe (docs.stripe.com/error-low-level).
struct StripeProblem: Error, Hashable, Sendable {
    enum Kind: String, Hashable, Sendable {
        case api = "api_error"
        case card = "card_error"
        case idempotency = "idempotency_error"
        case invalidRequest = "invalid_request_error"
    }

    var status: Int
    var kind: Kind
    var message: String
    var code: String?
    /// The parameter that is wrong.
    var parameter: String?
    var declineCode: String?
    var adviceCode: String?
    /// The charge that was declined.
    var charge: String?
    /// The PaymentIntent as it is now.
    var intent: JSONFragment?

    init(
        _ status: Int = 400, kind: Kind = .invalidRequest, code: String? = nil,
        parameter: String? = nil, _ message: String
    ) {
        self.status = status
        self.kind = kind
        self.message = message
        self.code = code
        self.parameter = parameter
    }

    /// The members of `error`, and of a PaymentIntent's `last_payment_error`.
    func writeProblem(to object: inout JSONObjectWriter) {
        object.field("type", kind.rawValue)
        object.field("message", message)
        if let code { object.field("code", code) }
        if let parameter { object.field("param", parameter) }
        if let declineCode { object.field("decline_code", declineCode) }
        if let adviceCode { object.field("advice_code", adviceCode) }
        if let charge { object.field("charge", charge) }
        if let intent { object.field("payment_intent", intent) }
    }

    var response: WebResponse {
        var body: [UInt8] = []
        body.appendJSONObject { $0.object("error") { writeProblem(to: &$0) } }
        return .json(status, body)
    }
}

extension StripeProblem {
    /// No object has this id.
    /// - Parameter parameter: the parameter that holds the id, or nil if the path holds it.
    static func missing(_ what: String, _ id: String, parameter: String? = nil) -> StripeProblem {
        StripeProblem(
            parameter == nil ? 404 : 400, code: "resource_missing", parameter: parameter ?? "id",
            "There is no \(what) \(id) in this account.")
    }

    /// A parameter that is well-formed, but invalid in this context.
    static func invalidParameter(_ parameter: String, _ message: String) -> StripeProblem {
        StripeProblem(parameter: parameter, message)
    }

    static func unknownParameter(_ name: String) -> StripeProblem {
        StripeProblem(
            code: "parameter_unknown", parameter: name, "This call has no parameter \(name).")
    }

    static func missingParameter(_ name: String) -> StripeProblem {
        StripeProblem(
            code: "parameter_missing", parameter: name, "The parameter \(name) is missing.")
    }

    static let failure = StripeProblem(500, kind: .api, "Something went wrong at the provider.")

    static let wrongKey = StripeProblem(401, "This API key is not valid.")

    static let notPermitted = StripeProblem(
        403, code: "more_permissions_required", "This key lacks a permission for this call.")

    static let conflict = StripeProblem(
        409, kind: .idempotency, code: "idempotency_key_in_use",
        "Another request with this idempotency key is still under way.")

    static let reusedKey = StripeProblem(
        400, kind: .idempotency, "This idempotency key belongs to a request with other parameters.")

    static let tooManyRequests = StripeProblem(
        429, code: "rate_limit", "Too many requests: wait, and wait longer each time.")

    static let lockTimeout = StripeProblem(
        429, code: "lock_timeout", "Another request is using this object.")
}
