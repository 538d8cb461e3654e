/// A stand-in for the parts of Stripe that a PaymentIntents adapter needs. Test names determine a
/// payment's outcome (`StripeTestMethod`). A buyer authenticates at `GET /act/{intent}`.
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
    /// Concurrent requests.
    package var underWay = 50
    package init(total: Int) { self.total = total }

    /// An account whose limits Stripe has raised.
    package init(operation: Int) {
        total = 4 * operation
        self.operation = operation
        underWay = max(underWay, 2 * operation)
    }

    /// The limits of Stripe's two modes.
    package static let live = StripeLimits(total: 100)
    package static let sandbox = StripeLimits(total: 25)

    /// For tests whose time stands still.
    package static let unlimited: StripeLimits = {
        var limits = StripeLimits(total: .max)
        limits.operation = .max
        limits.underWay = .max
        return limits
    }()
}
