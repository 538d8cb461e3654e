import HTTPProtocol
import PaymentProviders
package import Primitives

/// A test double for the parts of Stripe that our adapter and the example shop need. The test
/// card determines a payment's outcome (`StripeTestMethod`). A buyer authenticates at `GET
/// /act/{intent}`.
package typealias StripeStandIn = ProviderStandIn<StripeAccount>

extension ProviderStandIn where Account == StripeAccount {
    /// - Parameters:
    ///   - key: the shop's API key. The prefix `sk_live_` selects live mode.
    ///   - limits: nil means Stripe's limits for the key's mode.
    package init(
        key: String, webhookSecrets: WebhookSecrets, misbehaviour: Misbehaviour = .none,
        limits: StripeLimits? = nil
    ) {
        self.init(
            account: StripeAccount(key: key, limits: limits), secrets: webhookSecrets,
            misbehaviour: misbehaviour)
    }
}

/// Stripe's rate limits (docs.stripe.com/rate-limits).
package struct StripeLimits: Hashable, Sendable {
    /// Requests per second, in total.
    package var total: Int
    /// Requests per second for one operation, regardless of its object.
    package var operation = 25
    /// The most concurrent requests.
    package var inFlight = 50
    package init(total: Int) { self.total = total }

    /// An account whose limits Stripe has raised.
    package init(operation: Int) {
        total = 4 * operation
        self.operation = operation
        inFlight = max(inFlight, 2 * operation)
    }

    /// The limits of Stripe's two modes.
    package static let live = StripeLimits(total: 100)
    package static let sandbox = StripeLimits(total: 25)

    /// For tests whose time stands still.
    package static let unlimited: StripeLimits = {
        var limits = StripeLimits(total: .max)
        limits.operation = .max
        limits.inFlight = .max
        return limits
    }()
}

/// How Stripe signs webhooks (docs.stripe.com/webhooks).
package enum StripeSignature {
    /// The value of `Stripe-Signature`: `t=…,v1=…`, with a `v1` for each secret.
    package static func header(
        _ body: [UInt8], secrets: WebhookSecrets, at now: WallTime
    ) -> String {
        let time = now.rawValue / 1_000
        let message = Array("\(time).".utf8) + body
        let codes = [secrets.current, secrets.former].compactMap(\.self).map {
            "v1=\(Hex.encode(HMACSHA256.authenticate(message, key: $0)))"
        }
        return (["t=\(time)"] + codes).joined(separator: ",")
    }
}

/// The permissions of the account's restricted key (docs.stripe.com/keys). It has none at first.
struct StripePermissions: Sendable {
    /// `Read` or `Write`, by the row's name in Stripe's dashboard.
    private var levels: [String: String] = [:]

    /// The dashboard's row for each resource, which is the part of the path that follows `/v1/`.
    private static let rows = [
        "payment_intents": "Payment Intents", "payment_methods": "Payment Methods",
        "charges": "Charges and Refunds", "refunds": "Charges and Refunds",
        "confirmation_tokens": "Confirmation Tokens", "disputes": "Payment Disputes",
        "events": "Events", "test_helpers": "Client Confirmation Tokens",
        "checkout": "Checkout Sessions",
    ]

    /// `POST /dashboard/permissions`, with a form such as `Events=Read&Payment+Intents=Write`.
    mutating func replace(_ request: WebRequest) throws(StripeProblem) -> WebResponse {
        guard request.method == "POST",
            case .object(let members)? = try? FormTree(request.body[...]).value,
            members.allSatisfy({
                Self.rows.values.contains($0.key) && ["Read", "Write"].contains($0.value.text)
            })
        else { throw StripeProblem(400, "Set rows of the dashboard to Read or Write.") }
        levels = [:]
        for member in members { levels[member.key] = member.value.text }
        return .json(200, Array("{}".utf8))
    }

    /// Whether the key may make this request. The permission to write includes reading.
    func allow(_ request: WebRequest) -> Bool {
        let resource = request.path.split(separator: "/").dropFirst().first ?? ""
        guard let row = Self.rows[String(resource)], let level = levels[row] else { return false }
        return level == "Write" || request.method == "GET"
    }
}
