import HTTPProtocol
package import PaymentProviders
package import Primitives

/// A shop's account in our test double of Stripe. This file checks API keys and rate limits,
/// routes requests, and emits events. The extensions have the rules for payments, refunds and
/// disputes.
package struct StripeAccount: ProviderAccount {
    /// Work that runs later, on a timer.
    enum Task: Sendable {
        case succeed(intent: String)
        case failDebit(intent: String)
        case expireSession(String)
        /// An authentication is valid for an hour.
        case forgetAuthentication(intent: String)
        case succeedRefund(String)
        case failRefund(String)
        /// The cardholder disputes the payment with their bank.
        case dispute(intent: String, isInquiry: Bool)
        case closeInquiry(intent: String)
    }

    private let apiKey: String
    private let limits: StripeLimits
    private var rates = RateLimits()
    private var idempotencyKeys = IdempotencyKeys()
    private var permissions = StripePermissions()
    var ids = IDMaker(length: 24)
    var intents = Records<StripeIntent>()
    var sessions = Records<StripeSession>()
    var refunds = Records<StripeRefund>()
    var events = Records<StripeEvent>()
    var disputes = Records<StripeDispute>()
    /// Payment methods that were created from legacy tokens.
    var methods: [String: StripeTestMethod] = [:]
    /// Tokens that the shop's page has created with Stripe's form.
    var confirmationTokens: [String: StripeConfirmationToken] = [:]
    /// The balance available for refunds. Nil means unlimited.
    var balance: Int64?
    var schedule = Schedule<Task>()
    private var unsentEvents: [ProviderEvent] = []

    /// Stripe retries a webhook for three days (docs.stripe.com/webhooks).
    package static let webhookPeriod = Milliseconds.seconds(3 * 24 * 3_600)
    /// Stripe doesn't publish its pauses. Its sandbox tries three times within a few hours.
    package static let webhookPauseMin = Milliseconds.seconds(60)

    init(key: String, limits: StripeLimits?) {
        apiKey = key
        self.limits = limits ?? (key.hasPrefix("sk_live_") ? .live : .sandbox)
    }

    var isLive: Bool { apiKey.hasPrefix("sk_live_") }

    // MARK: before a request is read

    /// The static pages and scripts. `/act/…` stands for the bank's authentication. A browser gets
    /// a page there, on which the buyer passes or fails. Other clients go straight to `act`.
    package static func page(for request: WebRequest) -> WebResponse? {
        guard request.method == "GET" else { return nil }
        switch request.path {
        case "/v3", "/v3/", "/dahlia/stripe.js":
            return .page("text/javascript", PackageResources.stripe_js)
        case "/elements/payment":
            return .page("text/html", PackageResources.payment_element_html)
        case let path where path.hasPrefix("/act/") && request.query == nil:
            let isBrowser = request.headers["accept"]?.contains("text/html") ?? false
            return isBrowser ? .page("text/html", PackageResources.bank_html) : nil
        default: return nil
        }
    }

    package func kind(of request: WebRequest) -> RequestKind {
        let isWrite = request.method != "GET"
        if request.path.hasPrefix("/act/") || request.path.hasPrefix("/dashboard/")
            || request.path.hasPrefix("/pay/")
            || request.path == "/v1/confirmation_tokens" && isWrite
        {
            return .buyer
        }
        return isWrite ? .write : .read
    }

    /// Whether the request has this API key. Stripe accepts it as a bearer token, or as a user name
    /// without a password.
    private func hasKey(_ request: WebRequest, _ key: String) -> Bool {
        let authorization = request.headers["authorization"]
        return authorization == "Bearer \(key)"
            || authorization == BasicCredentials.header("\(key):")
    }

    package mutating func refusal(
        of request: WebRequest, inFlight: Int, at now: WallTime
    ) -> WebResponse? {
        if !hasKey(request, apiKey) {
            // The account's restricted key is the same, but begins with `rk_` instead of `sk_`.
            guard hasKey(request, "r\(apiKey.dropFirst())") else {
                return StripeProblem.wrongKey.response
            }
            guard permissions.allow(request) else { return StripeProblem.notPermitted.response }
        }
        guard let endpoint = try? StripeEndpoint(request) else { return nil }
        let second = Milliseconds.seconds(1)
        // Searches have a limit of their own (docs.stripe.com/search).
        let operation = endpoint == .searchIntents ? min(20, limits.operation) : limits.operation
        var reason: String?
        if inFlight >= limits.inFlight {
            reason = "global-concurrency"
        } else if !rates.admit(endpoint.name, max: operation, each: second, at: now) {
            reason = "endpoint-rate"
        } else if !rates.admit("all", max: limits.total, each: second, at: now) {
            reason = "global-rate"
        } else if let intent = endpoint.changedIntent,
            !rates.admit(intent, max: 1_000, each: .seconds(3_600), at: now)
        {
            reason = "resource-specific"
        }
        guard let reason else { return nil }
        var response = StripeProblem.tooManyRequests.response
        response.headers["stripe-rate-limited-reason"] = reason
        return response
    }

    package func refusal(for reason: Fault.Refusal) -> WebResponse {
        switch reason {
        case .tooManyRequests: StripeProblem.lockTimeout.response
        case .conflict: StripeProblem.conflict.response
        }
    }

    // MARK: requests

    package mutating func respond(
        to request: WebRequest, failure: Fault.Failure?, at now: WallTime
    ) -> WebResponse {
        if request.path.hasPrefix("/act/") { return act(request, at: now) }
        do throws(StripeProblem) {
            if request.path.hasPrefix("/pay/") { return try visitHostedPage(request, at: now) }
            if request.path == "/dashboard/balance" { return try setBalance(request, at: now) }
            if request.path == "/dashboard/permissions" { return try permissions.replace(request) }
            let endpoint = try StripeEndpoint(request)
            let parameters = try StripeParameters(of: request, endpoint)
            let call = StripeCall(request, endpoint, parameters, at: now)
            var response = try respond(to: call, failure: failure)
            response.headers["request-id"] = call.id
            response.headers["stripe-version"] = parameters.version.name
            // The shop's page creates these tokens itself.
            if endpoint == .createConfirmationToken { response.allowAnyPage() }
            return response
        } catch {
            var response = error.response
            if request.path == "/v1/confirmation_tokens" { response.allowAnyPage() }
            return response
        }
    }

    /// Replays the stored response if the idempotency key was used before
    /// (docs.stripe.com/api/idempotent_requests).
    private mutating func respond(
        to call: StripeCall, failure: Fault.Failure?
    ) throws(StripeProblem) -> WebResponse {
        guard call.isWrite, let key = call.key else { return execute(call, failure: failure) }
        guard key.count <= 255 else {
            throw .invalidParameter(
                "Idempotency-Key", "An idempotency key has up to 255 characters.")
        }
        switch idempotencyKeys.find(key, call.fingerprint, at: call.time) {
        case .usedByOtherRequest: throw .reusedKey
        case .inFlight: throw .conflict
        case .answered(var answer):
            answer.headers["idempotent-replayed"] = "true"
            return answer
        case .new:
            let answer = execute(call, failure: failure)
            idempotencyKeys.store(
                answer, of: call.fingerprint, under: key, at: call.time,
                isSlow: failure == .stillInFlight)
            return answer
        }
    }

    private mutating func execute(_ call: StripeCall, failure: Fault.Failure?) -> WebResponse {
        if failure == .beforeEffect { return StripeProblem.failure.response }
        do throws(StripeProblem) {
            let body = try answer(call).bytes
            return failure == .afterEffect ? StripeProblem.failure.response : .json(200, body)
        } catch {
            return failure == .afterEffect ? StripeProblem.failure.response : error.response
        }
    }

    private mutating func answer(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        if let id = call.endpoint.changedIntent, intents[id]?.sessionSlot != nil {
            throw StripeProblem(400, "Only Checkout can confirm or cancel its PaymentIntents.")
        }
        return switch call.endpoint {
        case .createSession: try createSession(call)
        case .fetchSession(let id): try fetchSession(id, call)
        case .expireSession(let id): try expireSession(id, because: call.cause, at: call.time)
        case .createIntent: try createIntent(call)
        case .confirmIntent(let id): try confirm(id, call)
        case .cancelIntent(let id): try cancel(id, call)
        case .createPaymentMethod: try createPaymentMethod(call)
        case .createRefund: try createRefund(call)
        case .createConfirmationToken: try createConfirmationToken(call)
        case .createTestToken: try createTestToken(call)
        case .fetchConfirmationToken(let id): try confirmationToken(id).json(at: call.time)
        case .fetchDispute(let id): try json(of: dispute(id), call)
        case .updateDispute(let id): try submitEvidence(id, call)
        case .fetchIntent(let id):
            try intent(id).json(expandingCharge: call.expands("latest_charge"))
        case .fetchRefund(let id): try refund(id).json
        case .fetchEvent(let id): try event(id, at: call.time).json
        case .listIntents: try listIntents(call.parameters)
        case .searchIntents: try searchIntents(call)
        case .listRefunds: try listRefunds(call.parameters)
        case .listSessions: try listSessions(call.parameters)
        case .listDisputes: try listDisputes(call.parameters)
        case .listEvents: try listEvents(call)
        }
    }

    // MARK: events

    /// Records an event, and queues its webhook if the shop subscribes to it.
    mutating func emit(
        _ kind: StripeEvent.Kind, _ object: JSONFragment, because cause: StripeEvent.Cause?,
        at now: WallTime
    ) {
        let event = StripeEvent(
            id: ids.next("evt", at: now), kind: kind, createdAt: now, isLive: isLive,
            object: object, cause: cause, isPending: kind.isSubscribed)
        events.append(event)
        if kind.isSubscribed {
            unsentEvents.append(ProviderEvent(id: event.id, body: event.json.bytes, time: now))
        }
    }

    package mutating func takeEvents() -> [ProviderEvent] {
        defer { unsentEvents.removeAll(keepingCapacity: true) }
        return unsentEvents
    }

    package mutating func recordDelivery(of event: String) {
        if let slot = events.slot(of: event) { events[slot].isPending = false }
    }

    package static func webhook(
        _ event: ProviderEvent, secrets: WebhookSecrets, at now: WallTime
    ) -> WebRequest {
        WebRequest(
            "POST", "/",
            headers: [
                "content-type": "application/json; charset=utf-8",
                "stripe-signature": StripeSignature.header(event.body, secrets: secrets, at: now),
            ], body: event.body)
    }

    package static func event(of webhook: WebRequest) -> String? {
        (try? JSONValue(parsing: webhook.body))?["id"]?.text
    }

    /// `POST /dashboard/balance` with `available=0` simulates a change in Stripe's dashboard.
    private mutating func setBalance(
        _ request: WebRequest, at now: WallTime
    ) throws(StripeProblem) -> WebResponse {
        let text = String(decoding: request.body, as: UTF8.self)
        guard request.method == "POST", text.hasPrefix("available="),
            let amount = Int64(text.dropFirst("available=".count))
        else { throw .invalidParameter("available", "available must be an amount.") }
        balance = amount
        fundRefunds(at: now)
        return .json(200, Array(#"{"object":"balance"}"#.utf8))
    }

    package var charges: [Charge] {
        intents.rows.filter { $0.received > 0 }.map { intent in
            let dispute = disputes.rows.first { $0.intent == intent.id }
            return Charge(
                attempt: intent.metadata["holdfast_attempt"], payment: intent.id,
                amount: intent.received, refunded: intent.refunded,
                currency: intent.currency.uppercased(),
                lost: dispute.map { $0.hasTakenMoney ? $0.amount : 0 } ?? 0,
                withheld: dispute.map { $0.state == .needsResponse ? $0.amount : 0 } ?? 0,
                metadata: intent.metadata)
        }
    }
}

extension WebResponse {
    /// Lets pages of any origin read it (fetch.spec.whatwg.org, "CORS protocol").
    fileprivate mutating func allowAnyPage() { headers["access-control-allow-origin"] = "*" }
}
