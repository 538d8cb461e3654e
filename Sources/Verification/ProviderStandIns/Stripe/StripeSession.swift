import HTTPProtocol
import Primitives

/// A Checkout Session, which is one buyer's payment page, in our test double of Stripe
/// (docs.stripe.com/api/checkout/sessions).
struct StripeSession: Identifiable, Hashable, Sendable {
    enum State: String, Hashable, Sendable {
        /// → complete, expired
        case open
        /// The buyer has finished, but a debit may still be under way, or fail.
        case complete
        case expired
    }

    let id: String
    let url: String
    let basket: StripeBasket
    let successURL: String
    let cancelURL: String?
    let clientReference: String?
    /// The PaymentIntent doesn't inherit the session's own metadata.
    let metadata, intentMetadata: [Metadatum]
    let createdAt, expiresAt: WallTime
    let isLive: Bool
    var state = State.open
    /// Nil until the buyer first tries to pay.
    var intent: String?
    var isPaid = false

    /// - Parameter intent: the expanded object, if it was requested instead of its id.
    func json(_ intent: JSONFragment? = nil) -> JSONFragment {
        var bytes: [UInt8] = []
        bytes.appendJSONObject { session in
            session.field("id", id)
            session.field("object", "checkout.session")
            session.field("mode", "payment")
            session.field("status", state.rawValue)
            session.field("payment_status", isPaid ? "paid" : "unpaid")
            session.field("amount_total", basket.amount)
            session.field("currency", basket.currency)
            session.field("url", state == .open ? url : nil)
            session.field("success_url", successURL)
            session.field("cancel_url", cancelURL)
            session.field("client_reference_id", clientReference)
            session.field("created", createdAt.rawValue / 1_000)
            session.field("expires_at", expiresAt.rawValue / 1_000)
            session.field("livemode", isLive)
            if let intent {
                session.field("payment_intent", intent)
            } else {
                session.field("payment_intent", self.intent)
            }
            metadata.writeMetadata(to: &session)
        }
        return JSONFragment(bytes)
    }
}

/// A session's `line_items`. The account has no catalogue, so each item needs `price_data`.
struct StripeBasket: Hashable, Sendable {
    private(set) var names: [String] = []
    private(set) var amount: Int64 = 0
    let currency: String

    init(_ parameters: StripeParameters) throws(StripeProblem) {
        guard let items = parameters["line_items"]?.formElements, (1...100).contains(items.count)
        else { throw .invalidParameter("line_items", "line_items must have 1 to 100 items.") }
        currency = items[0]["price_data"]?["currency"]?.text ?? ""
        var total: Int128 = 0
        for (index, item) in items.enumerated() {
            guard let price = item["price_data"], price["currency"]?.text == currency,
                let name = price["product_data"]?["name"]?.text, !name.isEmpty,
                let unit = Int64(price["unit_amount"]?.text ?? ""), unit >= 0,
                let quantity = Int32(item["quantity"]?.text ?? ""), quantity > 0
            else {
                throw .invalidParameter(
                    "line_items[\(index)]",
                    "An item needs a quantity, and price_data with unit_amount, "
                        + "product_data[name] and the same currency as the others.")
            }
            names.append(name)
            total += Int128(unit) * Int128(quantity)
        }
        amount = Int64(clamping: total)
        try StripeAmounts.check(amount, currency)
    }
}

extension StripeAccount {
    func sessionSlot(_ id: String) throws(StripeProblem) -> Int {
        guard let slot = sessions.slot(of: id) else { throw .missing("Checkout Session", id) }
        return slot
    }

    func fetchSession(_ id: String, _ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let session = sessions[try sessionSlot(id)]
        let intent = session.intent.flatMap { intents[$0] }
        return session.json(call.expands("payment_intent") ? intent?.json : nil)
    }

    mutating func createSession(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let parameters = call.parameters
        try checkTaxes(parameters)
        for name in ["success_url", "cancel_url"] {
            guard let url = parameters.text(name) else { continue }
            guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
                throw StripeProblem(code: "url_invalid", parameter: name, "Not a valid URL.")
            }
        }
        let now = call.time.rawValue / 1_000
        let allowed = (now + 30 * 60)...(now + 24 * 3_600)
        let expiry = parameters.integer("expires_at") ?? allowed.upperBound
        guard allowed.contains(expiry) else {
            throw .invalidParameter("expires_at", "expires_at must be 30 minutes to 24 hours away.")
        }
        let id = ids.next(isLive ? "cs_live" : "cs_test", at: call.time)
        let session = StripeSession(
            id: id, url: "http://\(call.host)/pay/\(id)", basket: try StripeBasket(parameters),
            successURL: parameters.text("success_url") ?? "",
            cancelURL: parameters.text("cancel_url"),
            clientReference: parameters.text("client_reference_id"),
            metadata: try parameters.metadata(),
            intentMetadata: try parameters.metadata(in: "payment_intent_data"),
            createdAt: call.time, expiresAt: WallTime(expiry * 1_000), isLive: isLive)
        sessions.append(session)
        schedule.add(.expireSession(id), at: session.expiresAt)
        return session.json()
    }

    /// With Managed Payments, Stripe is the seller, and adds taxes. Some accounts that were opened
    /// since July 2026 have it on by default. It then refuses every item without the tax code of a
    /// digital product (docs.stripe.com/payments/managed-payments/update-checkout).
    private func checkTaxes(_ parameters: StripeParameters) throws(StripeProblem) {
        let managed = parameters["managed_payments"]?["enabled"]?.text
        if managed.map({ $0 == "true" }) ?? (parameters.version != .unnamed) {
            throw .invalidParameter(
                "managed_payments",
                "Managed Payments is on for this session, and can't sell these items. "
                    + "Pass managed_payments[enabled]=false.")
        }
        if parameters["automatic_tax"]?["enabled"]?.text == "true" {
            throw .invalidParameter("automatic_tax", "This account can't calculate taxes.")
        }
    }

    /// Also cancels the PaymentIntent, so a buyer who is still at their bank can't pay.
    mutating func expireSession(
        _ id: String, because cause: StripeEvent.Cause?, at now: WallTime
    ) throws(StripeProblem) -> JSONFragment {
        let slot = try sessionSlot(id)
        guard sessions[slot].state == .open else {
            throw StripeProblem(400, "Only a Checkout Session that is open can be expired.")
        }
        sessions[slot].state = .expired
        if let intent = sessions[slot].intent {
            change(intent, to: .canceled(reason: "expired", at: now), because: cause, at: now)
        }
        emit(.sessionExpired, sessions[slot].json(), because: cause, at: now)
        return sessions[slot].json()
    }

    /// Gives a session the state that follows from its PaymentIntent's new state.
    mutating func updateSession(of intent: StripeIntent, at now: WallTime) {
        guard let slot = intent.sessionSlot else { return }
        let kind: StripeEvent.Kind
        switch (sessions[slot].state, intent.state) {
        case (.open, .succeeded), (.open, .processing): kind = .sessionCompleted
        case (.complete, .succeeded): kind = .sessionPaidLater
        case (.complete, .requiresPaymentMethod): kind = .sessionFailedLater
        default: return
        }
        sessions[slot].state = .complete
        sessions[slot].isPaid = intent.received > 0
        emit(kind, sessions[slot].json(), because: nil, at: now)
    }
}
