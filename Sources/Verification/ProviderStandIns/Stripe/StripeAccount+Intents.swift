import HTTPProtocol
import Primitives

/// How our test double of Stripe creates and cancels PaymentIntents, which are Stripe's objects for
/// payments.
extension StripeAccount {
    func intent(_ id: String) throws(StripeProblem) -> StripeIntent {
        guard let intent = intents[id] else { throw .missing("PaymentIntent", id) }
        return intent
    }

    mutating func createIntent(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let parameters = call.parameters
        let isConfirmed = parameters.flag("confirm") == true
        for name in ["return_url", "error_on_requires_action", "off_session", "mandate"]
        where parameters[name] != nil && !isConfirmed {
            throw .invalidParameter(name, "\(name) can be used with confirm=true only.")
        }
        let intent = try newIntent(call)
        intents.append(intent)
        emit(.intentCreated, intent.json, because: call.cause, at: call.time)
        return isConfirmed ? try confirm(intent.id, call) : intent.json
    }

    private mutating func newIntent(_ call: StripeCall) throws(StripeProblem) -> StripeIntent {
        let parameters = call.parameters
        let amount = parameters.integer("amount") ?? 0
        let currency = parameters.text("currency") ?? ""
        try StripeAmounts.check(amount, currency)
        let automatic = parameters["automatic_payment_methods"]
        let types = parameters[parameters.version.methodTypes]?.formElements ?? []
        for name in ["confirmation_method", "payment_method_types"]
        where automatic != nil && parameters[name] != nil {
            throw .invalidParameter(
                name, "automatic_payment_methods and \(name) can't be combined.")
        }
        let suffix = parameters.text("statement_descriptor_suffix") ?? ""
        guard suffix.count <= 22, !suffix.contains(where: { "<>\\'\"*".contains($0) }) else {
            throw .invalidParameter(
                "statement_descriptor_suffix",
                "A descriptor has up to 22 characters, and none of < > \\ ' \" *.")
        }
        let metadata = try parameters.metadata()
        let method = try givenMethod(call)
        let id = ids.next("pi", at: call.time)
        return StripeIntent(
            id: id, secret: "\(id)_\(ids.next("secret", at: call.time))", amount: amount,
            currency: currency, metadata: metadata, createdAt: call.time, isLive: isLive,
            methodTypes: types.compactMap(\.text),
            allowsRedirects: automatic?["allow_redirects"]?.text != "never",
            confirmsManually: parameters.text("confirmation_method") == "manual",
            capturesManually: parameters.text("capture_method") == "manual",
            state: method.map { .requiresConfirmation($0, authenticatedAt: nil) }
                ?? .requiresPaymentMethod(nil))
    }

    /// The payment method that the call specifies, if any.
    func givenMethod(_ call: StripeCall) throws(StripeProblem) -> StripeTestMethod? {
        let parameters = call.parameters
        if let id = parameters.text("confirmation_token") {
            guard parameters["payment_method"] == nil else {
                throw .invalidParameter(
                    "payment_method", "confirmation_token and payment_method can't be combined.")
            }
            return try confirmationToken(id, parameter: "confirmation_token").method
        }
        guard let id = parameters.text("payment_method") else { return nil }
        if let method = methods[id] { return method }
        guard id.hasPrefix("pm_"), let method = StripeTestMethod(id: id) else {
            throw .missing("PaymentMethod", id, parameter: "payment_method")
        }
        return method
    }

    /// Converts a legacy token, which a PaymentIntent doesn't accept, to a PaymentMethod.
    mutating func createPaymentMethod(_ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        guard let token = call.parameters["card"]?["token"]?.text else {
            throw StripeProblem(
                code: "parameter_missing", parameter: "card[token]",
                "This account takes cards as tokens only.")
        }
        guard token.hasPrefix("tok_"), let named = StripeTestMethod(id: token) else {
            throw .missing("token", token, parameter: "card[token]")
        }
        let id = ids.next("pm", at: call.time)
        methods[id] = StripeTestMethod(id: id, named.behaviour)
        var bytes: [UInt8] = []
        bytes.appendJSONObject { method in
            method.field("id", id)
            method.field("object", "payment_method")
            method.field("type", "card")
            method.field("created", call.time.rawValue / 1_000)
            method.field("livemode", isLive)
        }
        return JSONFragment(bytes)
    }

    mutating func cancel(_ id: String, _ call: StripeCall) throws(StripeProblem) -> JSONFragment {
        let intent = try intent(id)
        switch intent.state {
        case .processing, .succeeded, .canceled: throw unexpectedState(of: intent)
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .requiresCapture:
            break
        }
        let reason = call.parameters.text("cancellation_reason")
        return change(
            id, to: .canceled(reason: reason, at: call.time), because: call.cause, at: call.time)
    }

    func unexpectedState(of intent: StripeIntent) -> StripeProblem {
        var problem = StripeProblem(
            code: "payment_intent_unexpected_state",
            "This can't be done with a PaymentIntent whose status is \(intent.status).")
        problem.intent = intent.json
        return problem
    }

    /// Moves an intent to its next state, and emits the event.
    @discardableResult
    mutating func change(
        _ id: String, to state: StripeIntent.State, because cause: StripeEvent.Cause?,
        at now: WallTime
    ) -> JSONFragment {
        guard let slot = intents.slot(of: id) else {
            invariantFailure("PaymentIntent \(id) has changed and does not exist")
        }
        intents[slot].state = state
        let json = intents[slot].json
        if let event = state.event { emit(event, json, because: cause, at: now) }
        updateSession(of: intents[slot], at: now)
        return json
    }
}

extension StripeIntent.State {
    /// The event that reports a transition to this state. The step back to `requires_confirmation`
    /// has no event.
    fileprivate var event: StripeEvent.Kind? {
        switch self {
        case .requiresPaymentMethod: .intentFailed
        case .requiresConfirmation, .requiresCapture: nil
        case .requiresAction: .intentRequiresAction
        case .processing: .intentProcessing
        case .succeeded: .intentSucceeded
        case .canceled: .intentCanceled
        }
    }
}
