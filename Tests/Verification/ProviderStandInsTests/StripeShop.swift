import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import StripeDescription
import Testing

/// A shop that calls the stand-in for Stripe. Each request and each answer is validated against
/// Stripe's API description.
struct StripeShop {
    var stripe: StripeStandIn
    var now = WallTime(1_800_000_000_000)
    private let description: StripeDescription

    init(_ misbehaviour: Misbehaviour = .none, limits: StripeLimits? = .unlimited) throws {
        stripe = StripeStandIn(
            key: "sk_test_1", webhookSecrets: WebhookSecrets("whsec_1"),
            misbehaviour: misbehaviour, limits: limits)
        description = try StripeDescription.ofTheTests()
    }

    static func request(
        _ method: String, _ target: String, _ body: String = "", key: String? = nil
    ) -> WebRequest {
        var request = WebRequest(
            method, target, headers: ["authorization": "Bearer sk_test_1", "host": "127.0.0.1:1"],
            body: Array(body.utf8))
        if method == "POST" {
            request.headers["content-type"] = "application/x-www-form-urlencoded"
        }
        request.headers["idempotency-key"] = key
        return request
    }

    /// - Parameter isMistaken: whether the request is one that Stripe's description forbids.
    mutating func call(
        _ method: String, _ target: String, _ body: String = "", key: String? = nil,
        isMistaken: Bool = false, sourceLocation: SourceLocation = #_sourceLocation
    ) -> StripeReply {
        let request = Self.request(method, target, body, key: key)
        let findings = description.findings(in: request)
        #expect(findings.isEmpty != isMistaken, "\(findings)", sourceLocation: sourceLocation)
        let answer = stripe.respond(to: request, at: now)
        if !answer.isLost && !isMistaken && answer.status != 504 {
            #expect(
                description.findings(in: answer, to: request) == [], sourceLocation: sourceLocation)
        }
        return StripeReply(answer)
    }

    /// Makes an intent as an adapter does, and returns its id.
    mutating func create(
        _ more: String = "", amount: Int = 4_500, attempt: String = "pay_1"
    ) -> String {
        call(
            "POST", "/v1/payment_intents",
            "amount=\(amount)&currency=eur&payment_method_types[]=card"
                + "&metadata[holdfast_attempt]=\(attempt)\(more)")["id"]?.text ?? ""
    }

    mutating func confirm(
        _ intent: String, _ method: String? = "pm_card_visa", more: String = "", key: String? = nil
    ) -> StripeReply {
        let body = method.map { "payment_method=\($0)&return_url=https://shop.example/back\(more)" }
        return call("POST", "/v1/payment_intents/\(intent)/confirm", body ?? "", key: key)
    }

    mutating func fetch(_ intent: String) -> StripeReply {
        call("GET", "/v1/payment_intents/\(intent)")
    }

    mutating func refund(_ intent: String, _ more: String = "") -> StripeReply {
        call("POST", "/v1/refunds", "payment_intent=\(intent)\(more)")
    }

    /// The buyer opens the intent's page.
    mutating func act(_ intent: String, _ query: String = "") -> WebResponse {
        stripe.respond(to: WebRequest("GET", "/act/\(intent)\(query)"), at: now)
    }

    /// The types of the webhooks that are sent now.
    mutating func takeEventTypes() -> [String] {
        stripe.takeWebhooks(at: now).compactMap {
            (try? JSONValue(parsing: $0.body))?["type"]?.text
        }
    }

    mutating func charges() -> JSONValue? {
        StripeReply(stripe.respond(to: WebRequest("GET", "/charges"), at: now)).json
    }

    mutating func pass(_ seconds: Int64) { now = now + .seconds(seconds) }
}

struct StripeReply: Hashable {
    let status: Int
    let json: JSONValue?
    let headers: WebHeaders

    init(_ answer: WebResponse) {
        status = answer.status
        headers = answer.headers
        json = try? JSONValue(parsing: answer.body)
    }

    subscript(key: String) -> JSONValue? { json?[key] }
    var state: String? { json?["status"]?.text }
    var error: JSONValue? { json?["error"] }
    var code: String? { error?["code"]?.text }
    /// The ids of a list.
    var ids: [String] { json?["data"]?.formElements?.compactMap { $0["id"]?.text } ?? [] }
}
