import HTTPProtocol
import PaymentProtocol
import Primitives

/// Handles a node's request about a payment at Stripe.
///
/// If a call's answer is inconclusive, the PaymentIntent is fetched. It makes at most one
/// successful charge, and its status is authoritative. A replayed answer (`isReplay`) is the stored
/// answer to an earlier call and may be stale, so the intent is fetched then, too. A decline is
/// reported only after the intent is cancelled, because a repeated confirm that is still in flight
/// could take the money after all.
///
/// For example, a node confirms `pi_…`, and Stripe answers 402 because the card has insufficient
/// funds. This conversation then cancels the intent. If the cancel succeeds, the node is told
/// `declined`. If Stripe answers that the intent has changed, it is fetched, and the node is told
/// its real status.
struct StripePayment: Conversation {
    /// The call whose answer is awaited. An arrow names the states that can follow. In addition,
    /// every state but the last may lead to `fetching`.
    private enum State {
        /// → creating, searching, listing, makingMethod, confirming, cancelling, fetching
        case begun
        /// → listing, or itself if an optional field is refused
        case creating(StripeCreation)
        /// Searches for the payment by its metadata. → fetching, listing
        case searching(PaymentTerms)
        /// → fetching, or itself for the next page
        case listing(PaymentWindow)
        /// A legacy token becomes a payment method. → confirming, cancelling
        case makingMethod
        /// → cancelling
        case confirming(token: String)
        case cancelling
        /// → cancelling
        case fetching
        /// The confirm was refused, perhaps because a parallel confirm has used the token. →
        /// cancelling
        case fetchingRefused(ProviderRejection)
        /// The confirm was refused, perhaps for the receipt's address. → confirming, cancelling
        case fetchingToRetry(ProviderRejection, token: String)
        /// The buyer has acted. → confirming, cancelling
        case fetchingActed
        /// Fetches the intent with its declined charge.
        case fetchingReason(ProviderPayment)
    }

    private let adapter: StripeAdapter
    private let request: PaymentRequest
    /// The idempotency key of the confirm or cancel.
    private var key: String
    /// Where Stripe sends the receipt. It is dropped once Stripe has refused a confirm that had it.
    private var receiptAddress: String?
    private let now: WallTime
    private var state = State.begun
    /// Stripe's id of the payment, once it is known.
    private var reference = ""
    /// Why the bank declined. A cancelled intent may not say.
    private var declineReason: DeclineReason?
    private(set) var rejection: ProviderRejection?
    /// Bounds the calls, because states may cycle while others act on the payment.
    private var callsLeft = 24

    /// For this long after a payment began, another gateway may still create and confirm it, so its
    /// absence proves nothing. `PaymentGateway.earlyConfirmationAgeMax` allows 10 s, and the rest
    /// is for clocks that differ.
    private static let creationSpan = Milliseconds.seconds(30)

    init(adapter: StripeAdapter, request: PaymentRequest, key: String, now: WallTime) {
        self.adapter = adapter
        self.request = request
        self.key = key
        self.now = now
    }

    var eventHint: PaymentEventHint? {
        guard case .fetch(_, let reference?) = request else { return nil }
        return PaymentEventHint(reference: reference, mayBeSuccess: false)
    }

    mutating func begin() -> ConversationStep {
        switch request {
        case .create(let terms):
            // If Stripe may have forgotten the idempotency key, creating could make a duplicate.
            if let beganAt = terms.beganAt, now - beganAt > StripeAdapter.keyLifetime {
                return search(terms)
            }
            return create(terms)
        case .fetch(let id, let known):
            guard let known else { return list(PaymentWindow(id: id)) }
            reference = known
            return fetch()
        case .confirm(let confirmation):
            reference = confirmation.reference
            receiptAddress = confirmation.receiptAddress
            // The node sends no token once the buyer has acted at their bank.
            if confirmation.token.isEmpty { return fetch(.fetchingActed) }
            let isLegacyToken = confirmation.token.hasPrefix("tok_")
            if !isLegacyToken { return confirm(confirmation.token) }
            state = .makingMethod
            return call(
                adapter.post(
                    .createMethod, "/v1/payment_methods",
                    ["type": "card", "card[token]": confirmation.token],
                    // A token can be used only once, so a retry must replay the first answer.
                    idempotencyKey: "\(confirmation.id):method"))
        case .cancel(_, let known):
            reference = known
            return cancel(["cancellation_reason": "abandoned"], key)
        case .refund:
            return .problem(.unknown, "received a refund instead of a payment")
        }
    }

    mutating func takeResponse(_ response: WebResponse?) -> ConversationStep {
        let reply = StripeReply(response)
        switch state {
        case .begun: return .problem(.unknown, "unexpected response")
        case .creating(let creation): return didCreate(reply, creation)
        case .searching(let terms): return didSearch(reply, terms)
        case .listing(let window): return didList(reply, window)
        case .makingMethod: return didMakeMethod(reply)
        case .confirming(let token): return didConfirm(reply, token)
        case .cancelling: return didCancel(reply)
        case .fetching, .fetchingRefused, .fetchingToRetry, .fetchingActed: return didFetch(reply)
        case .fetchingReason(let payment): return didFetchReason(reply, payment)
        }
    }

    // MARK: calls

    private mutating func call(_ call: OutgoingCall) -> ConversationStep {
        guard callsLeft > 0 else {
            return .problem(.unknown, "the payment changes faster than it can be read")
        }
        callsLeft -= 1
        return .call(call)
    }

    private var path: String { "/v1/payment_intents/\(percentEncoded(reference))" }

    private mutating func create(_ terms: PaymentTerms) -> ConversationStep {
        guard let amount = MinorUnits.stripe.toProvider(terms.amount, terms.currency) else {
            return .problem(.refused, "Stripe can't charge \(terms.amount) \(terms.currency)")
        }
        return send(StripeCreation(terms, amount: amount, adapter))
    }

    private mutating func send(_ creation: StripeCreation) -> ConversationStep {
        state = .creating(creation)
        return call(creation.call)
    }

    /// - Parameter token: empty if the intent already has a payment method.
    private mutating func confirm(_ token: String) -> ConversationStep {
        // Without `use_stripe_sdk=false`, a confirmation token would need Stripe's own script for
        // the next step.
        var body: FormBody = ["return_url": adapter.returnURL, "use_stripe_sdk": "false"]
        if token.hasPrefix("ctoken_") {
            body.add("confirmation_token", token)
        } else if !token.isEmpty {
            body.add("payment_method", token)
        }
        if let receiptAddress { body.add("receipt_email", receiptAddress) }
        state = .confirming(token: token)
        return call(
            adapter.post(.confirmPayment, "\(path)/confirm", body, idempotencyKey: key))
    }

    private mutating func cancel(_ body: FormBody, _ key: String) -> ConversationStep {
        state = .cancelling
        return call(adapter.post(.cancelPayment, "\(path)/cancel", body, idempotencyKey: key))
    }

    /// Cancels an intent whose payment has failed. It gives Stripe no reason, because that is how a
    /// declined intent is later told from an abandoned one.
    private mutating func cancelAsDeclined() -> ConversationStep { cancel([:], "") }

    private mutating func fetch(_ next: State = .fetching) -> ConversationStep {
        state = next
        return call(adapter.get(.fetchPayment, path))
    }

    /// Searches for a payment that is too old for its idempotency key. Stripe's search lags by up
    /// to an hour, but such a payment is older than that.
    private mutating func search(_ terms: PaymentTerms) -> ConversationStep {
        state = .searching(terms)
        let query = "metadata['\(StripeIntent.ourIDField)']:'\(terms.id)'"
        return call(
            adapter.get(.searchPayments, "/v1/payment_intents/search", ["query": query]))
    }

    private mutating func list(_ window: PaymentWindow) -> ConversationStep {
        state = .listing(window)
        return call(adapter.get(.listPayments, "/v1/payment_intents", window.query))
    }

    // MARK: answers

    private mutating func didCreate(
        _ reply: StripeReply, _ creation: StripeCreation
    ) -> ConversationStep {
        switch reply {
        case .success(let value, let isReplay):
            guard let intent = StripeIntent(value) else { return .unreadable }
            reference = intent.id
            return isReplay ? fetch() : finish(intent)
        case .refused(let rejection, let isReplay):
            self.rejection = rejection
            if let next = creation.after(rejection, isReplay: isReplay) { return send(next) }
            return .problem(.refused, "Stripe rejected the payment: \(rejection.code)")
        case .declined(let reason):
            return .problem(.notMade, "Stripe declined the payment: \(reason.rawValue)")
        // The idempotency key was used with another body, because the payment's description or a
        // setting of ours has changed since the first call. So look for the payment that the first
        // call made.
        case .keyConflict: return list(PaymentWindow(creation.terms))
        case .failed(isReplay: true):
            // If Stripe has created the intent anyway, it is unconfirmed, and only our API key
            // could confirm it. So nobody is charged.
            return .problem(.notMade, "Stripe permanently failed to create the payment")
        case .unexpectedState, .busy, .misconfigured, .failed, .unknown: return reply.problem
        }
    }

    private mutating func didSearch(
        _ reply: StripeReply, _ terms: PaymentTerms
    ) -> ConversationStep {
        switch reply {
        case .success(let value, _):
            guard case .array(let found)? = value["data"] else { return .unreadable }
            guard let intent = found.lazy.compactMap({ StripeIntent($0) }).first else {
                return .neverMade
            }
            reference = intent.id
            return fetch()
        // There is no search for accounts in India (docs.stripe.com/search).
        case .refused, .misconfigured: return list(PaymentWindow(terms))
        case .declined, .keyConflict, .unexpectedState, .busy, .failed, .unknown:
            return reply.problem
        }
    }

    private mutating func didList(
        _ reply: StripeReply, _ window: PaymentWindow
    ) -> ConversationStep {
        guard case .success(let value, _) = reply else { return reply.problem }
        guard case .array(let page)? = value["data"] else { return .unreadable }
        let intents = page.compactMap { StripeIntent($0) }
        if let intent = intents.first(where: { $0.ourID == window.id }) {
            reference = intent.id
            return fetch()
        }
        let last = value["has_more"] == .boolean(true) ? page.last?["id"]?.text : nil
        switch (window.next(after: last), window.beganAt) {
        case (.page(let window), _): return list(window)
        case (.tooMany, _):
            return .problem(.unknown, "too many payments were made around that time to find it")
        // Only the newest page was read, so the payment may still exist. With a start time, the
        // whole window was read, and a missing payment was never made.
        case (.end, nil): return .problem(.absent, "Stripe has no such payment")
        case (.end, let beganAt?) where now - beganAt < Self.creationSpan:
            return .problem(.unknown, "another call may still create the payment")
        case (.end, _?): return .neverMade
        }
    }

    private mutating func didMakeMethod(_ reply: StripeReply) -> ConversationStep {
        switch reply {
        case .success(let value, _):
            guard let method = value["id"]?.text else { return .unreadable }
            return confirm(method)
        case .declined(let reason):
            declineReason = reason
            return cancelAsDeclined()
        case .refused(let rejection, _): return fetch(.fetchingRefused(rejection))
        // Stripe would replay this failure until the payment's deadline, so decline the payment
        // now.
        case .failed(isReplay: true):
            declineReason = .tryAgain
            return cancelAsDeclined()
        case .keyConflict, .unexpectedState, .busy, .misconfigured, .failed, .unknown:
            return reply.problem
        }
    }

    private mutating func didConfirm(_ reply: StripeReply, _ token: String) -> ConversationStep {
        switch reply {
        case .success(let value, let isReplay):
            guard let intent = StripeIntent(value) else { return .unreadable }
            return isReplay ? fetch() : finish(intent)
        case .declined(let reason):
            declineReason = reason
            return cancelAsDeclined()
        // Stripe doesn't always name the parameter, so any refusal may be about the address.
        case .refused(let rejection, _) where receiptAddress != nil:
            return fetch(.fetchingToRetry(rejection, token: token))
        case .refused(let rejection, _): return fetch(.fetchingRefused(rejection))
        case .unexpectedState, .failed, .unknown: return fetch()
        case .keyConflict, .busy, .misconfigured: return reply.problem
        }
    }

    private mutating func didCancel(_ reply: StripeReply) -> ConversationStep {
        switch reply {
        case .success(let value, let isReplay):
            guard let intent = StripeIntent(value) else { return .unreadable }
            return isReplay ? fetch() : finish(intent)
        // It is too late to cancel, or the intent is cancelled already.
        case .unexpectedState, .refused, .declined: return fetch()
        case .keyConflict, .busy, .misconfigured, .failed, .unknown: return reply.problem
        }
    }

    private mutating func didFetch(_ reply: StripeReply) -> ConversationStep {
        guard case .success(let value, _) = reply else { return reply.problem }
        guard let intent = StripeIntent(value) else { return .unreadable }
        switch state {
        case .fetchingRefused(let rejection) where intent.reportableStatus == .requiresConfirmation:
            self.rejection = rejection
            return cancel(["cancellation_reason": StripeIntent.refusalMark], "")
        // Confirm again without the address, and with a new idempotency key, because Stripe may
        // have stored the refusal under the old one. An intent makes at most one successful charge,
        // so that is safe.
        case .fetchingToRetry(let rejection, let token)
        where intent.reportableStatus == .requiresConfirmation:
            self.rejection = rejection
            receiptAddress = nil
            if !key.isEmpty { key += ":no-receipt" }
            return confirm(token)
        // An intent that an earlier version has created may wait for a second confirm.
        case .fetchingActed where intent.status == .requiresConfirmation: return confirm("")
        default: return finish(intent)
        }
    }

    /// Ends with the intent's status, once that is final enough to report.
    private mutating func finish(_ intent: StripeIntent) -> ConversationStep {
        // After a failed attempt, Stripe would accept another one. Such an intent has no reportable
        // status until it is cancelled.
        guard let status = intent.reportableStatus else {
            if intent.hasFailed { declineReason = intent.declineReason }
            return cancelAsDeclined()
        }
        var payment = intent.payment(status)
        guard status == .declined else { return .end(.payment(payment)) }
        if let reason = declineReason ?? intent.declineReason {
            payment.reason = reason
            return .end(.payment(payment))
        }
        state = .fetchingReason(payment)
        return call(adapter.get(.fetchPayment, path, ["expand[]": "latest_charge"]))
    }

    /// Adds the decline's reason from the charge. If the API key may not read charges, the reason
    /// stays unknown.
    private func didFetchReason(
        _ reply: StripeReply, _ payment: ProviderPayment
    ) -> ConversationStep {
        var payment = payment
        if case .success(let value, _) = reply, let reason = StripeIntent(value)?.declineReason {
            payment.reason = reason
        }
        return .end(.payment(payment))
    }
}

/// The part of Stripe's list of intents in which to look for a payment whose Stripe id was lost
/// with an answer. Lists have no lag, unlike the search, but can't be filtered by our id
/// (docs.stripe.com/search).
struct PaymentWindow: Hashable, Sendable {
    enum Next {
        case page(PaymentWindow)
        case end
        case tooMany
    }

    let id: String
    /// When the payment began. Nil if it was created a moment ago, in which case only the newest
    /// page is read. If the payment isn't there, the node creates it again, which returns the same
    /// payment.
    let beganAt: WallTime?
    private var after: String?
    private var pagesLeft = 20

    init(id: String) {
        self.id = id
        beganAt = nil
    }

    init(_ terms: PaymentTerms) {
        id = terms.id
        beganAt = terms.beganAt
    }

    /// The window's extent around `beganAt`. A payment is created soon after it has begun, or the
    /// node gives up.
    private static let secondsBefore: Int64 = 300
    private static let secondsAfter: Int64 = 3_600

    var query: FormBody {
        var query: FormBody = ["limit": "100"]
        if let beganAt {
            query.add("created[gte]", "\(beganAt.rawValue / 1_000 - Self.secondsBefore)")
            query.add("created[lte]", "\(beganAt.rawValue / 1_000 + Self.secondsAfter)")
        }
        if let after { query.add("starting_after", after) }
        return query
    }

    /// - Parameter last: the page's last id, or nil if there is no further page.
    func next(after last: String?) -> Next {
        guard let last, beganAt != nil else { return .end }
        guard pagesLeft > 1 else { return .tooMany }
        var window = self
        window.after = last
        window.pagesLeft -= 1
        return .page(window)
    }
}

extension ConversationStep {
    fileprivate static let neverMade = problem(
        .notMade, "the payment was never created, and its key can't be reused")
}
