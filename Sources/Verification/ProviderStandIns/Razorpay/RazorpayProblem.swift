import HTTPProtocol
import PaymentProviders

/// An error response of our test double of Razorpay (razorpay.com/docs/errors). Nearly all errors
/// have the same code, so only the status and reason distinguish them.
struct RazorpayProblem: Error, Hashable, Sendable {
    enum Code: String, Hashable, Sendable {
        case badRequest = "BAD_REQUEST_ERROR"
        case server = "SERVER_ERROR"
    }

    var status: Int
    var code: Code
    var description: String
    /// The field that is wrong.
    var field: String?
    var reason: String
    /// The payment that the error concerns.
    var payment: String?
    var order: String?

    init(
        _ status: Int = 400, code: Code = .badRequest, field: String? = nil,
        reason: String = "input_validation_failed", _ description: String
    ) {
        self.status = status
        self.code = code
        self.description = description
        self.field = field
        self.reason = reason
    }

    var response: WebResponse {
        var body: [UInt8] = []
        body.appendJSONObject { answer in
            answer.object("error") { error in
                error.field("code", code.rawValue)
                error.field("description", description)
                error.field("source", code == .badRequest ? "business" : "internal")
                error.field("step", payment == nil ? "payment_initiation" : "payment_authorization")
                error.field("reason", reason)
                if let field { error.field("field", field) }
                error.object("metadata") { metadata in
                    if let payment { metadata.field("payment_id", payment) }
                    if let order { metadata.field("order_id", order) }
                }
            }
        }
        return .json(status, body)
    }

    static let wrongKey = RazorpayProblem(401, "These keys are not valid.")
    static let failure = RazorpayProblem(
        500, code: .server, reason: "server_error", "Something went wrong at the provider.")
    static let tooManyRequests = RazorpayProblem(429, "Too many requests: wait.")
    static let conflict = RazorpayProblem(
        409, "Another request with this idempotency key is still under way.")

    /// Razorpay answers 400, not 404, for an id that it does not know.
    static func missing(_ id: String) -> RazorpayProblem {
        RazorpayProblem(field: "id", "There is nothing with the id \(id).")
    }
}
