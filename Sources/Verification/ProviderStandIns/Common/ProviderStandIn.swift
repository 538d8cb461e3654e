package import PaymentProviders
package import Primitives

/// A stand-in for a provider: the shop's account, a network that can lose requests and responses,
/// and webhooks that are retried until they are acknowledged.
package struct ProviderStandIn<Account: ProviderAccount>: StandIn {
    private var account: Account
    private var secrets: WebhookSecrets
    /// The faults to inject from now on.
    package var misbehaviour: Misbehaviour
    private var outbox = WebhookOutbox()
    private var inputs: [StandInInput] = []
    /// The shop's calls since `takeInputs`. Their responses are sent together.
    private var callsUnderWay = 0
    /// The latest time seen so far, so that setting the clock back has no effect.
    private var time = WallTime.zero

    init(account: Account, secrets: WebhookSecrets, misbehaviour: Misbehaviour) {
        self.account = account
        self.secrets = secrets
        self.misbehaviour = misbehaviour
    }

    package mutating func respond(to request: WebRequest, at now: WallTime) -> WebResponse {
        advance(to: now)
        if request.method == "GET" && request.path == "/charges" {
            return .json(200, ChargeReport(account.charges).json)
        }
        if let page = Account.page(for: request) { return page }
        let kind = account.kind(of: request)
        var fault: Fault?
        if kind != .buyer {
            let refusal = account.refusal(of: request, underWay: callsUnderWay, at: time)
            callsUnderWay += 1
            if let refusal { return refusal }
            fault = misbehaviour.nextFault()
        }
        switch fault {
        case .requestLost: return .lost
        case .refused(let reason):
            // Reads never wait for a lock.
            return account.refusal(for: kind == .read ? .tooManyRequests : reason)
        case nil, .answerLost, .gatewayTimeout, .failed: break
        }
        let input = StandInInput.Request(request, fault: fault, time: time)
        if kind != .read { inputs.append(.request(input)) }
        return respond(to: input)
    }

    private mutating func respond(to input: StandInInput.Request) -> WebResponse {
        let answer = account.respond(to: input.request, failure: input.failure, at: input.time)
        post(account.takeEvents())
        switch input.fault {
        case .answerLost, .requestLost, .failed(.stillUnderWay): return .lost
        case .gatewayTimeout: return .gatewayTimeout
        case nil, .refused, .failed(.beforeEffect), .failed(.afterEffect): return answer
        }
    }

    private mutating func advance(to now: WallTime) {
        time = max(time, now)
        account.advance(to: time)
        post(account.takeEvents())
    }

    // MARK: webhooks

    package mutating func takeWebhooks(at now: WallTime) -> [WebRequest] {
        advance(to: now)
        return outbox.take(at: time).map { Account.webhook($0, secrets: secrets, at: time) }
    }

    package mutating func noteWebhookResponse(
        _ status: Int?, to webhook: WebRequest, at now: WallTime
    ) {
        advance(to: now)
        guard let event = Account.event(of: webhook) else { return }
        if let status, (200...299).contains(status) {
            inputs.append(.delivered(event: event, at: time))
            account.noteDelivery(of: event)
            outbox.finish(event)
        } else {
            outbox.postpone(event, at: time, period: Account.webhookPeriod)
        }
    }

    /// Signs webhooks with a new secret from now on. The current secret becomes the former one.
    package mutating func changeWebhookSecret(to secret: String) {
        secrets = WebhookSecrets(Array(secret.utf8), former: secrets.current)
        outbox.noteChangedSecret()
    }

    private mutating func post(_ events: [ProviderEvent]) {
        for event in events { outbox.add(event, delays: misbehaviour.nextDelays()) }
    }

    // MARK: inputs

    /// Returns the inputs that changed the account since the last call, for `replay`. Call it
    /// before you send the responses to the requests so far.
    package mutating func takeInputs() -> [StandInInput] {
        callsUnderWay = 0
        defer { inputs.removeAll(keepingCapacity: true) }
        return inputs
    }

    /// Applies an input that was recorded by a stand-in with the same key.
    package mutating func replay(_ input: StandInInput) {
        time = max(time, input.time)
        account.advance(to: time)
        if case .request(let input) = input {
            _ = account.respond(to: input.request, failure: input.failure, at: input.time)
        }
        for var event in account.takeEvents() {
            event.isOlderThanSecret = true
            outbox.add(event, delays: [.zero])
        }
        if case .delivered(let event, _) = input {
            account.noteDelivery(of: event)
            outbox.remove(event)
        }
    }
}
