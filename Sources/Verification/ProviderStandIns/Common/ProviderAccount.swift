package import PaymentProviders
package import Primitives

/// The provider-specific part of a stand-in, which is a test double of a payment provider. It
/// models a shop's account: the durable state, and everything derived from it.
///
/// The state depends only on the requests that change it and on their times, so it can be rebuilt
/// by replaying them.
package protocol ProviderAccount: Sendable {
    /// How long the provider retries a webhook that isn't acknowledged.
    static var webhookPeriod: Milliseconds { get }
    /// How long it waits before the first retry.
    static var webhookPauseMin: Milliseconds { get }

    /// A static page or script that browsers load without a key.
    static func page(for request: WebRequest) -> WebResponse?
    /// Classifies a request by its sender, and by whether it may change the account.
    func kind(of request: WebRequest) -> RequestKind
    /// Rejects a request that has a bad key or exceeds a rate limit. Doesn't change the account.
    /// - Parameter inFlight: the number of the shop's other requests in progress.
    mutating func refusal(
        of request: WebRequest, inFlight: Int, at now: WallTime
    ) -> WebResponse?
    /// The response to a request that the provider rejects without reading it.
    func refusal(for reason: Fault.Refusal) -> WebResponse
    /// Processes a request.
    /// - Parameter failure: the internal failure to inject.
    mutating func respond(
        to request: WebRequest, failure: Fault.Failure?, at now: WallTime
    ) -> WebResponse
    /// Runs the tasks that are due by `now`, each at its own time. The result must not depend on
    /// how often this is called.
    mutating func advance(to now: WallTime)

    /// Returns the events since the last call that need a webhook.
    mutating func takeEvents() -> [ProviderEvent]
    /// Records that the receiver has acknowledged an event.
    mutating func recordDelivery(of event: String)
    /// The webhook that reports an event.
    static func webhook(
        _ event: ProviderEvent, secrets: WebhookSecrets, at now: WallTime
    ) -> WebRequest
    /// The id of the event that a webhook reports.
    static func event(of webhook: WebRequest) -> String?

    /// Payments that took money, in the order in which they were made.
    var charges: [Charge] { get }
}

package enum RequestKind: Hashable, Sendable {
    /// The shop reads something.
    case read
    /// The shop may change something.
    case write
    /// The buyer acts, on the provider's own pages.
    case buyer
}

/// An event that a provider reports by webhook.
package struct ProviderEvent: Hashable, Sendable {
    /// The provider's id.
    package let id: String
    /// The webhook's body, the same whenever it is sent.
    package let body: [UInt8]
    package let time: WallTime
    /// Whether the webhook secret has changed since the event.
    package var isOlderThanSecret = false

    package init(id: String, body: [UInt8], time: WallTime) {
        self.id = id
        self.body = body
        self.time = time
    }
}

/// The secrets that sign webhooks.
package struct WebhookSecrets: Hashable, Sendable {
    package var current: [UInt8]
    /// The previous secret. It is kept while receivers may not know the current one.
    package var former: [UInt8]?

    package init(_ current: [UInt8], former: [UInt8]? = nil) {
        self.current = current
        self.former = former
    }

    /// One secret or two, the current one first.
    package init(_ current: String, former: String? = nil) {
        self.init(Array(current.utf8), former: former.map { Array($0.utf8) })
    }
}

/// The value of `Authorization` for a user and a password (RFC 7617).
enum BasicCredentials {
    private static let digits = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    /// - Parameter pair: `user:password`.
    static func header(_ pair: String) -> String { "Basic \(base64(Array(pair.utf8)))" }

    /// Encodes the bytes as in RFC 4648 §4.
    private static func base64(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group = bytes[start..<min(start + 3, bytes.count)]
            var bits = group.reduce(0) { $0 << 8 | Int($1) }
            bits <<= 8 * (3 - group.count)
            // Three bytes give four digits of six bits each. A shorter group is padded with `=`.
            for index in 0..<4 {
                text.append(
                    index <= group.count
                        ? digits[bits >> (18 - 6 * index) & 63] : UInt8(ascii: "="))
            }
        }
        return String(decoding: text, as: UTF8.self)
    }
}
