import HTTPProtocol
package import PaymentProtocol
package import Primitives

/// The adapter for Stripe's PaymentIntents. Their client secrets never leave this program, so
/// nobody else can confirm one, and an intent that a node has closed stays closed
/// (docs.stripe.com/api/payment_intents/confirm).
///
/// This file builds the calls and reads Stripe's events. `StripePayment` and `StripeRefund` have
/// the steps of each request.
package struct StripeAdapter: Sendable {
    /// The buyer's payment methods. The form and the PaymentIntent must agree, or Stripe rejects
    /// every payment (docs.stripe.com/payments/payment-methods/dynamic-payment-methods).
    package enum Methods: String, CaseIterable, Sendable {
        /// The methods that the account's dashboard offers.
        case automatic
        case card

        func add(to intent: inout FormBody) {
            switch self {
            case .automatic: intent.add("automatic_payment_methods[enabled]", "true")
            case .card: intent.add("payment_method_types[]", "card")
            }
        }
    }

    /// The API version for answers, regardless of the account's default.
    static let version = "2026-05-27.dahlia"
    /// How long we rely on an idempotency key. Stripe forgets a key after 24 hours, and would then
    /// execute the request again.
    static let keyLifetime = Milliseconds.seconds(20 * 3_600)

    /// The secret API key.
    private let key: String
    /// One for each webhook endpoint, or two while a secret is being replaced.
    private let webhookSecrets: [[UInt8]]
    /// Where buyers return to from their bank's page.
    let returnURL: String
    let methods: Methods
    /// The text that follows the account's own name on card statements.
    let statementSuffix: String?
    /// The public API key with which a page shows the form. Without it, there is no form.
    private let publishableKey: String?

    package init(
        key: String, webhookSecrets: [[UInt8]], returnURL: String, methods: Methods = .automatic,
        statementSuffix: String? = nil, publishableKey: String? = nil
    ) {
        self.key = key
        self.webhookSecrets = webhookSecrets
        self.returnURL = returnURL
        self.methods = methods
        self.statementSuffix = statementSuffix
        self.publishableKey = publishableKey
    }

    /// Whether the API key moves real money. Restricted keys begin with `rk_`.
    private var isLive: Bool { key.hasPrefix("sk_live_") || key.hasPrefix("rk_live_") }

    package var hasTestKey: Bool { key.hasPrefix("sk_test_") || key.hasPrefix("rk_test_") }

    // MARK: calls

    func get(
        _ operation: OutgoingCall.Operation, _ path: String, _ query: FormBody = [:]
    ) -> OutgoingCall {
        let target = query.text.isEmpty ? path : "\(path)?\(query.text)"
        return OutgoingCall(
            operation, WebRequest("GET", target, headers: headers), isRepeatable: true)
    }

    /// - Parameter idempotencyKey: empty if there is none. A cancel needs none.
    func post(
        _ operation: OutgoingCall.Operation, _ path: String, _ body: FormBody,
        idempotencyKey: String = ""
    ) -> OutgoingCall {
        var headers = headers
        headers["Content-Type"] = "application/x-www-form-urlencoded"
        if !idempotencyKey.isEmpty { headers["Idempotency-Key"] = idempotencyKey }
        return OutgoingCall(
            operation, WebRequest("POST", path, headers: headers, body: body.bytes),
            isRepeatable: !idempotencyKey.isEmpty || operation == .cancelPayment)
    }

    private var headers: WebHeaders {
        ["Authorization": "Bearer \(key)", "Stripe-Version": Self.version]
    }
}

extension StripeAdapter: ProviderAdapter {
    package func conversation(
        for request: PaymentRequest, key: String, at now: WallTime
    ) -> any Conversation {
        if case .refund(let terms) = request {
            return StripeRefund(adapter: self, terms: terms, key: key)
        }
        return StripePayment(adapter: self, request: request, key: key, now: now)
    }

    /// `Stripe-Should-Retry` overrules the status (docs.stripe.com/error-low-level). A 500 is not
    /// retried, because Stripe replays it for that idempotency key from then on.
    package func shouldRepeat(_ call: OutgoingCall, after response: WebResponse?) -> Bool {
        guard let response else { return call.isRepeatable }
        guard response.status >= 400 else { return false }
        switch response.headers["Stripe-Should-Retry"] {
        case "true": return call.isRepeatable
        case "false": return false
        default: break
        }
        switch response.status {
        case 409, 429: return true
        case 424, 502, 503, 504: return call.isRepeatable
        default: return false
        }
    }

    package func read(
        webhook body: [UInt8], _ headers: WebHeaders, at now: WallTime
    ) -> WebhookVerdict {
        guard let header = headers["Stripe-Signature"],
            let signature = WebhookSignature(Array(header.utf8)[...]),
            webhookSecrets.contains(where: { signature.verifies(body, secret: $0, at: now) })
        else { return .forged }
        guard let event = try? JSONValue(parsing: body), let lookup = lookup(for: event, now) else {
            return .irrelevant
        }
        return .relevant(lookup)
    }

    package var url: String { Self.url }
    package static let url = "https://api.stripe.com"

    /// docs.stripe.com/rate-limits.
    package var operationsPerSecond: Int { 25 }
    package var callsPerSecond: Int { isLive ? 100 : 25 }

    package var canCancelDuringConfirm: Bool { true }

    /// The address of Stripe.js names the API's version (docs.stripe.com/sdks/stripejs-versioning),
    /// and the sources are those of docs.stripe.com/security/guide, "Content security policy".
    package func form(from standIn: String?) -> PaymentForm {
        var members = [JSONValue.Member("provider", .string("stripe"))]
        guard let publishableKey else { return PaymentForm(members: members, sources: []) }
        members.append(JSONValue.Member("publishable_key", .string(publishableKey)))
        members.append(JSONValue.Member("methods", .string(methods.rawValue)))
        if let standIn { return PaymentForm(members: members, script: Self.script, at: standIn) }
        let scripts = ["https://js.stripe.com", "https://*.js.stripe.com"]
        let link = ["https://link.com", "https://*.link.com"]
        members.append(JSONValue.Member("script", .string(scripts[0] + Self.script)))
        return PaymentForm(
            members: members,
            sources: [
                PaymentForm.Source("script-src", scripts),
                PaymentForm.Source("frame-src", scripts + ["https://hooks.stripe.com"] + link),
                PaymentForm.Source("connect-src", ["https://api.stripe.com"] + link),
                PaymentForm.Source("img-src", ["https://*.link.com"]),
            ])
    }

    private static let script = "/dahlia/stripe.js"

    package var formCall: OutgoingCall {
        OutgoingCall(.fetchForm, WebRequest("GET", Self.script), isRepeatable: true)
    }

    /// A PaymentIntent sends its receipt to `receipt_email` only, so the address has to be read
    /// from the form's token.
    package func receiptCall(for terms: PaymentTerms) -> OutgoingCall? {
        guard terms.token.hasPrefix("ctoken_") else { return nil }
        return get(.fetchToken, "/v1/confirmation_tokens/\(percentEncoded(terms.token))")
    }

    package func receiptAddress(in response: WebResponse) -> String? {
        guard response.status == 200, let token = try? JSONValue(parsing: response.body) else {
            return nil
        }
        return token["payment_method_preview"]?["billing_details"]?["email"]?.text
    }

    /// A review (a poll for missed events) looks back as far as Stripe retries a webhook.
    package var reviewSpan: Milliseconds { .seconds(3 * 86_400) }

    /// With this pause, three idle gateways make 9,000 reads a month, and Stripe always allows
    /// 10,000 (docs.stripe.com/rate-limits).
    package var reviewPauseMax: Milliseconds { .seconds(900) }

    /// Lists the events that our endpoint hasn't acknowledged. Stripe keeps them for 30 days.
    package func reviewCall(since: WallTime, at _: WallTime, page: String?) -> OutgoingCall {
        var query: FormBody = [
            "delivery_success": "false", "limit": "100",
            "created[gte]": "\(since.rawValue / 1_000)",
        ]
        for type in Self.eventTypes { query.add("types[]", type) }
        if let page { query.add("starting_after", page) }
        return get(.listEvents, "/v1/events", query)
    }

    package func reviewPage(
        _ response: WebResponse, page _: String?, at now: WallTime
    ) -> ReviewPage? {
        guard response.status == 200, let list = try? JSONValue(parsing: response.body),
            case .array(let events)? = list["data"]
        else { return nil }
        let items = events.compactMap { event -> ReviewPage.Item? in
            guard let id = event["id"]?.text, let lookup = lookup(for: event, now) else {
                return nil
            }
            return ReviewPage.Item(id: id, conversation: lookup)
        }
        let hasMore = list["has_more"] == .boolean(true)
        return ReviewPage(items: items, next: hasMore ? events.last?["id"]?.text : nil)
    }

    /// The events that matter to nodes. `funds_reinstated` is among them because a lost dispute can
    /// be won later, when it is already closed.
    private static let eventTypes = [
        "payment_intent.succeeded", "payment_intent.payment_failed", "payment_intent.canceled",
        "refund.created", "refund.updated", "refund.failed", "charge.dispute.created",
        "charge.dispute.updated", "charge.dispute.closed", "charge.dispute.funds_reinstated",
    ]

    /// The conversation that fetches the current state of the event's subject. Nil if nodes needn't
    /// know. No event reports that a buyer has authenticated, and the other events of open payments
    /// change nothing.
    private func lookup(for event: JSONValue, _ now: WallTime) -> (any Conversation)? {
        guard let type = event["type"]?.text, Self.eventTypes.contains(type),
            event["livemode"] == .boolean(isLive), let object = event["data"]?["object"]
        else { return nil }
        // An event has its endpoint's API version, which may be newer than ours. So only its ids
        // are required, and the object is fetched in our version.
        guard let id = object["id"]?.text else { return nil }
        if object["object"]?.text == "dispute" {
            return StripeDisputeLookup(adapter: self, dispute: id)
        }
        let isRefund = object["object"]?.text == "refund"
        let field = isRefund ? StripeRefundObject.ourIDField : StripeIntent.ourIDField
        guard let ours = object["metadata"]?[field]?.text, !ours.isEmpty else { return nil }
        if isRefund { return StripeRefund(adapter: self, checking: id) }
        // Success is final, so no call is needed to verify it.
        if let intent = StripeIntent(object), intent.status == .succeeded,
            object["amount_received"]?.integer != nil
        {
            return FinishedConversation(finding: .payment(intent.payment(.succeeded)))
        }
        let request = PaymentRequest.fetch(id: ours, reference: id)
        return StripePayment(adapter: self, request: request, key: "", now: now)
    }
}
