import HTTPProtocol
import PaymentProviders

/// The permissions of the account's restricted key (docs.stripe.com/keys). It has none at first.
struct StripePermissions: Sendable {
    /// `Read` or `Write`, by the row's name in Stripe's dashboard.
    private var levels: [String: String] = [:]

    /// By the part of the path that follows `/v1/`.
    private static let rows = [
        "payment_intents": "Payment Intents", "payment_methods": "Payment Methods",
        "charges": "Charges and Refunds", "refunds": "Charges and Refunds",
        "confirmation_tokens": "Confirmation Tokens", "disputes": "Payment Disputes",
        "events": "Events", "test_helpers": "Client Confirmation Tokens",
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

    /// Writing includes reading.
    func allow(_ request: WebRequest) -> Bool {
        let resource = request.path.split(separator: "/").dropFirst().first ?? ""
        guard let row = Self.rows[String(resource)], let level = levels[row] else { return false }
        return level == "Write" || request.method == "GET"
    }
}
