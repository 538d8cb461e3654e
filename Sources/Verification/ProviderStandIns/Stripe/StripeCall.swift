import HTTPProtocol
import PaymentProviders
import Primitives

/// A request that Stripe has begun to execute.
struct StripeCall: Sendable {
    let endpoint: StripeEndpoint
    let parameters: StripeParameters
    let time: WallTime
    let isWrite: Bool
    /// Its idempotency key.
    let key: String?
    /// The request's id. It doesn't come from the account's id sequence, because read-only requests
    /// aren't replayed.
    let id: String
    /// Equal for equivalent requests, regardless of how they were encoded.
    let fingerprint: String
    /// The host that the request was sent to, for links to the stand-in's pages.
    let host: String

    init(
        _ request: WebRequest, _ endpoint: StripeEndpoint, _ parameters: StripeParameters,
        at now: WallTime
    ) {
        self.endpoint = endpoint
        self.parameters = parameters
        time = now
        isWrite = request.method == "POST"
        key = request.headers["idempotency-key"]
        fingerprint = "\(request.path) \(parameters.fingerprint)"
        id = IDMaker.id("req", length: 14, from: "\(now.rawValue) \(key ?? "") \(fingerprint)")
        host = request.headers["host"] ?? "localhost"
    }

    /// Whether the response should contain this object instead of its id.
    func expands(_ name: String) -> Bool {
        parameters["expand"]?.formElements?.contains(.string(name)) ?? false
    }

    var cause: StripeEvent.Cause { StripeEvent.Cause(request: id, key: key) }
}
