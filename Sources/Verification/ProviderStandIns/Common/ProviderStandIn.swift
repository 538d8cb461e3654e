import HTTPProtocol
package import PaymentProviders
package import Primitives

/// A test double of a payment provider, without I/O. Requests go in, answers and webhooks come out,
/// and equal inputs make equal states. So it can be driven by a test, or written to disk as its
/// inputs.
package protocol StandIn: Sendable {
    /// Answers a request that arrives at `now`. A response that `isLost` is never sent.
    mutating func respond(to request: WebRequest, at now: WallTime) -> WebResponse
    /// Returns the signed webhooks that became due since the last call. Post each to the receiver's
    /// own target until it gets a 2xx.
    mutating func takeWebhooks(at now: WallTime) -> [WebRequest]
    /// Records a webhook's response status, or nil for no response. Without a 2xx, the webhook is
    /// signed again and reissued later, so the caller needn't retry it.
    mutating func recordWebhookResponse(_ status: Int?, to webhook: WebRequest, at now: WallTime)
}

extension WebResponse {
    /// No response. The connection breaks, so the client can't know the request's outcome.
    package static let lost = WebResponse(0)

    package var isLost: Bool { status == 0 }

    /// The response of a proxy that timed out. It isn't JSON.
    static let gatewayTimeout = WebResponse(
        504, headers: ["content-type": "text/html"], body: Array("<h1>504</h1>".utf8))

    /// A file for browsers.
    /// - Parameter type: such as `text/html`.
    static func page(_ type: String, _ content: [UInt8]) -> WebResponse {
        WebResponse(200, headers: ["content-type": "\(type); charset=utf-8"], body: content)
    }

    static func json(_ status: Int, _ body: [UInt8]) -> WebResponse {
        WebResponse(status, headers: ["content-type": "application/json"], body: body)
    }
}

extension WebRequest {
    /// The target up to its question mark.
    var path: Substring { target.prefix { $0 != "?" } }

    fileprivate var setsClock: Bool { method == "POST" && path == "/dashboard/clock" }

    /// The query as sent; nil when there is none.
    var query: ArraySlice<UInt8>? {
        target.utf8.firstIndex(of: UInt8(ascii: "?")).map { mark in
            Array(target.utf8[mark...].dropFirst())[...]
        }
    }
}

/// A stand-in for a provider: the shop's account, a network that can lose requests and responses,
/// and webhooks that are retried until they are acknowledged.
package struct ProviderStandIn<Account: ProviderAccount>: StandIn {
    private var account: Account
    private var secrets: WebhookSecrets
    /// The faults to inject from now on.
    package var misbehaviour: Misbehaviour
    private var outbox = WebhookOutbox()
    /// The changes since the last `takeInputs`.
    private var inputs: [StandInInput] = []
    /// The number of the shop's calls since `takeInputs`. They count as concurrent, because their
    /// responses are sent together.
    private var callsInFlight = 0
    /// The latest time seen so far, so that setting the clock back has no effect.
    private var time = WallTime.zero
    /// How far `POST /dashboard/clock` has set the account's time ahead of the real time.
    private var lead = Milliseconds.zero
    private static var leadSecondsMax: Int64 { 50 * 365 * 24 * 3_600 }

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
        if request.setsClock {
            guard addLead(request) else {
                return .json(400, Array(#"{"error":"advance_seconds: 0 to 50 years"}"#.utf8))
            }
            advance(to: now)
            inputs.append(.request(StandInInput.Request(request, fault: nil, time: time)))
            return .json(200, Array(#"{"now":\#(time.rawValue / 1_000)}"#.utf8))
        }
        if let page = Account.page(for: request) { return page }
        let kind = account.kind(of: request)
        var fault: Fault?
        // Keys, rate limits and injected faults apply only to the shop's calls.
        if kind != .buyer {
            let refusal = account.refusal(of: request, inFlight: callsInFlight, at: time)
            callsInFlight += 1
            if let refusal { return refusal }
            fault = misbehaviour.nextFault()
        }
        switch fault {
        case .requestLost: return .lost
        case .refused(let reason):
            // A read never waits for a lock, so it can't get a conflict.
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
        case .answerLost, .requestLost, .failed(.stillInFlight): return .lost
        case .gatewayTimeout: return .gatewayTimeout
        case nil, .refused, .failed(.beforeEffect), .failed(.afterEffect): return answer
        }
    }

    private mutating func advance(to now: WallTime) {
        time = max(time, now + lead)
        account.advance(to: time)
        post(account.takeEvents())
    }

    /// Applies a form such as `advance_seconds=60`. Returns whether it was valid.
    private mutating func addLead(_ request: WebRequest) -> Bool {
        guard let text = (try? FormTree(request.body[...]))?.value["advance_seconds"]?.text,
            let seconds = Int64(text),
            (0...Self.leadSecondsMax - lead.rawValue / 1_000).contains(seconds)
        else { return false }
        lead = lead + .seconds(seconds)
        return true
    }

    // MARK: webhooks

    package mutating func takeWebhooks(at now: WallTime) -> [WebRequest] {
        advance(to: now)
        // Receivers compare a signature's time with their own clocks.
        let realTime = WallTime(time.rawValue - lead.rawValue)
        return outbox.take(at: time).map { Account.webhook($0, secrets: secrets, at: realTime) }
    }

    package mutating func recordWebhookResponse(
        _ status: Int?, to webhook: WebRequest, at now: WallTime
    ) {
        advance(to: now)
        guard let event = Account.event(of: webhook) else { return }
        if let status, (200...299).contains(status) {
            inputs.append(.delivered(event: event, at: time))
            account.recordDelivery(of: event)
            outbox.acknowledge(event)
        } else {
            outbox.postpone(
                event, at: time, pauseMin: Account.webhookPauseMin, period: Account.webhookPeriod)
        }
    }

    /// Signs webhooks with a new secret from now on. The current secret becomes the former one.
    package mutating func changeWebhookSecret(to secret: String) {
        secrets = WebhookSecrets(Array(secret.utf8), former: secrets.current)
        outbox.secretDidChange()
    }

    /// Queues the events' webhooks.
    private mutating func post(_ events: [ProviderEvent]) {
        for event in events { outbox.add(event, delays: misbehaviour.nextDelays()) }
    }

    // MARK: inputs

    /// Returns the inputs that changed the account since the last call, for `replay`. Call it
    /// before you send the responses to the requests so far.
    package mutating func takeInputs() -> [StandInInput] {
        callsInFlight = 0
        defer { inputs.removeAll(keepingCapacity: true) }
        return inputs
    }

    /// Applies an input that was recorded by a stand-in with the same key.
    package mutating func replay(_ input: StandInInput) {
        time = max(time, input.time)
        account.advance(to: time)
        if case .request(let input) = input, input.request.setsClock {
            _ = addLead(input.request)
        } else if case .request(let input) = input {
            _ = account.respond(to: input.request, failure: input.failure, at: input.time)
        }
        for var event in account.takeEvents() {
            // The secret may have changed since the input was recorded, so assume that it has.
            event.isOlderThanSecret = true
            outbox.add(event, delays: [.zero])
        }
        if case .delivered(let event, _) = input {
            account.recordDelivery(of: event)
            outbox.remove(event)
        }
    }
}
