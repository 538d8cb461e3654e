import HTTPProtocol
import PaymentProviders
package import Primitives

/// How our test double of Stripe takes money: confirmation, the buyer's authentication, and their
/// delayed results.
///
/// For example, confirming with `pm_card_threeDSecure2Required` moves the PaymentIntent to
/// `requires_action`. When the buyer opens `GET /act/{intent}`, it succeeds.
extension StripeAccount {
    /// How long a slow payment or refund takes. At Stripe it is days.
    static let taskDelay = Milliseconds.seconds(5)
    private static let debitDelay = Milliseconds.seconds(3 * 24 * 3_600)
    private static let authenticationLifetime = Milliseconds.seconds(3_600)

    /// Confirms an intent (docs.stripe.com/api/payment_intents/confirm). On a decline, the intent
    /// returns to requiring a payment method, and the decline is thrown.
    mutating func confirm(_ id: String, _ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let intent = try intent(id)
        let given = try givenMethod(call)
        var isAuthenticated = false
        switch intent.state {
        case .processing, .requiresCapture, .succeeded, .canceled:
            throw unexpectedState(of: intent)
        case .requiresAction:
            if given == nil { throw unexpectedState(of: intent) }
        case .requiresConfirmation(_, let time):
            // An earlier authentication counts only if the call names no new payment method.
            isAuthenticated = given == nil && time != nil
        case .requiresPaymentMethod:
            break
        }
        guard let method = given ?? intent.method else { throw unexpectedState(of: intent) }
        let token = try call.parameters.text("confirmation_token").map { id throws(StripeProblem) in
            try confirmationToken(id)
        }
        try token?.check(for: intent, at: call.time)
        guard intent.methodTypes.isEmpty || intent.methodTypes.contains(method.type) else {
            throw .invalidParameter(
                "payment_method", "\(intent.id) can't be paid by \(method.type).")
        }
        let returnURL = call.parameters.text("return_url") ?? token?.returnURL
        guard returnURL?.contains("://") ?? true else {
            throw StripeProblem(
                code: "url_invalid", parameter: "return_url", "return_url must be a whole URL.")
        }
        guard call.parameters.text("receipt_email").map(Self.isAddress) ?? true else {
            throw StripeProblem(
                code: "email_invalid", parameter: "receipt_email", "Invalid email address.")
        }
        let mayRedirect = intent.methodTypes.isEmpty && intent.allowsRedirects
        if (mayRedirect || method.type != "card") && returnURL == nil && !isAuthenticated {
            throw .invalidParameter(
                "return_url", "This payment may redirect, so return_url is required.")
        }
        if let token { confirmationTokens[token.id]?.intent = id }
        // Each case either returns the intent's new state, or chooses the decline to throw.
        let decline: StripeTestMethod.Decline
        switch (method.behaviour, isAuthenticated) {
        case (.pays, _), (.isDisputed, _), (.authenticates(then: nil), true):
            return succeed(intent, with: method, because: call.cause, at: call.time)
        case (.isSlow, _):
            schedule.add(.succeed(intent: id), at: call.time + Self.taskDelay)
            return change(id, to: .processing(method), because: call.cause, at: call.time)
        case (.debits(let fails), _):
            let task: Task = fails ? .failDebit(intent: id) : .succeed(intent: id)
            schedule.add(task, at: call.time + Self.debitDelay)
            return change(id, to: .processing(method), because: call.cause, at: call.time)
        case (.authenticates, false) where call.parameters.flag("error_on_requires_action") != true:
            let action = StripeIntent.NextAction(
                page: "http://\(call.host)/act/\(id)", returnURL: returnURL,
                // With a ConfirmationToken, the default is true.
                usesLibrary: call.parameters.flag("use_stripe_sdk")
                    ?? (token != nil || returnURL == nil))
            return change(
                id, to: .requiresAction(method, action), because: call.cause, at: call.time)
        case (.authenticates, false): decline = .authenticationRequired
        case (.authenticates(then: let next?), true): decline = next
        case (.declines(let now), _): decline = now
        }
        var problem = self.decline(intent, decline, because: call.cause, at: call.time)
        problem.intent = try self.intent(id).json
        throw problem
    }

    /// Whether Stripe would accept this email address. Stripe doesn't publish its rule. It is known
    /// to refuse `a@com` and `a@.example.com`.
    private static func isAddress(_ text: String) -> Bool {
        let parts = text.split(separator: "@")
        let labels = parts.last?.split(separator: ".", omittingEmptySubsequences: false) ?? []
        return parts.count == 2 && labels.count > 1 && !labels.contains("")
    }

    private mutating func succeed(
        _ intent: StripeIntent, with method: StripeTestMethod, because cause: StripeEvent.Cause?,
        at now: WallTime
    ) -> JSONFragment {
        _ = newCharge(of: intent, at: now)
        if case .isDisputed(let isInquiry) = method.behaviour {
            schedule.add(
                .dispute(intent: intent.id, isInquiry: isInquiry), at: now + Self.taskDelay)
        }
        return change(
            intent.id, to: intent.capturesManually ? .requiresCapture(method) : .succeeded(method),
            because: cause, at: now)
    }

    private mutating func decline(
        _ intent: StripeIntent, _ decline: StripeTestMethod.Decline,
        because cause: StripeEvent.Cause?, at now: WallTime
    ) -> StripeProblem {
        var problem = StripeProblem(402, kind: .card, code: decline.code, "The card was declined.")
        problem.declineCode = decline.declineCode
        problem.adviceCode = decline.adviceCode
        problem.charge = newCharge(of: intent, at: now, problem)
        change(intent.id, to: .requiresPaymentMethod(problem), because: cause, at: now)
        return problem
    }

    private mutating func newCharge(
        of intent: StripeIntent, at now: WallTime, _ problem: StripeProblem? = nil
    ) -> String {
        let id = ids.next("ch", at: now)
        if let slot = intents.slot(of: intent.id) {
            intents[slot].charge = id
            intents[slot].chargeProblem = problem
        }
        return id
    }

    // MARK: the buyer

    /// `GET /act/{intent}`: the buyer authenticates there, or fails to with `?outcome=failure`, and
    /// is sent back to the shop. Under manual confirmation the shop must confirm once more.
    mutating func act(_ request: WebRequest, at now: WallTime) -> WebResponse {
        let id = String(request.path.dropFirst("/act/".count))
        guard request.method == "GET", let intent = intents[id] else {
            return StripeProblem.missing("PaymentIntent", id).response
        }
        guard case .requiresAction(let method, let action) = intent.state else {
            return .json(200, Self.page(intent))
        }
        if request.query.map({ String(decoding: $0, as: UTF8.self) }) == "outcome=failure" {
            change(id, to: .requiresPaymentMethod(.notAuthenticated), because: nil, at: now)
        } else if intent.confirmsManually {
            let state = StripeIntent.State.requiresConfirmation(method, authenticatedAt: now)
            change(id, to: state, because: nil, at: now)
            schedule.add(
                .forgetAuthentication(intent: id), at: now + Self.authenticationLifetime)
        } else if case .authenticates(then: let decline?) = method.behaviour {
            _ = self.decline(intent, decline, because: nil, at: now)
        } else {
            _ = succeed(intent, with: method, because: nil, at: now)
        }
        guard let address = action.returnURL else {
            return .json(200, Self.page(intents[id] ?? intent))
        }
        let mark = address.contains("?") ? "&" : "?"
        let query = "payment_intent=\(id)&payment_intent_client_secret=\(intent.secret)"
        return WebResponse(307, headers: ["location": "\(address)\(mark)\(query)"])
    }

    private static func page(_ intent: StripeIntent) -> [UInt8] {
        var body: [UInt8] = []
        body.appendJSONObject { page in
            page.field("payment_intent", intent.id)
            page.field("status", intent.status)
        }
        return body
    }

    // MARK: time

    package mutating func advance(to now: WallTime) {
        while let (task, time) = schedule.next(by: now) { runTask(task, at: time) }
    }

    private mutating func runTask(_ task: Task, at now: WallTime) {
        switch task {
        case .succeed(let id):
            guard let intent = intents[id], case .processing(let method) = intent.state else {
                return
            }
            _ = succeed(intent, with: method, because: nil, at: now)
        case .failDebit(let id):
            let problem = StripeProblem(code: "insufficient_funds", "The debit has failed.")
            change(id, to: .requiresPaymentMethod(problem), because: nil, at: now)
        case .expireSession(let id): _ = try? expireSession(id, because: nil, at: now)
        case .forgetAuthentication(let id):
            guard case .requiresConfirmation(_, let time?) = intents[id]?.state,
                now - time >= Self.authenticationLifetime
            else { return }
            change(id, to: .requiresPaymentMethod(.notAuthenticated), because: nil, at: now)
        case .succeedRefund(let id): settleRefund(id, .succeeded, at: now)
        case .failRefund(let id): settleRefund(id, .failed, at: now)
        case .dispute(let id, let isInquiry): openDispute(of: id, isInquiry: isInquiry, at: now)
        case .closeInquiry(let id): closeInquiry(of: id, at: now)
        }
    }
}

extension StripeTestMethod.Decline {
    fileprivate static let authenticationRequired = Self(
        code: "authentication_required", declineCode: "authentication_required",
        adviceCode: "try_again_later")
}

extension StripeProblem {
    /// The buyer didn't authenticate, or the authentication has expired.
    fileprivate static let notAuthenticated = StripeProblem(
        code: "payment_intent_authentication_failure", "The buyer has not authenticated.")
}
