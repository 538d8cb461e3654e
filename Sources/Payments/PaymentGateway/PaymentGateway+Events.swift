import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO
import Telemetry

/// Passes the provider's events on to the nodes, unless the nodes already have the result.
extension PaymentGateway {
    /// Razorpay waits for five seconds, and disables an endpoint that fails for a day
    /// (razorpay.com/docs/webhooks/best-practices).
    private static let webhookTimeout = Milliseconds(4_000)
    /// How long an event waits for the answer to a confirm. That answer may also be lost.
    private static let earlyNewsDelayMax = Milliseconds(500)

    /// A webhook is acknowledged only after a node has accepted its notice, if it needs one.
    func take(_ webhook: IncomingRequest, at place: ResponsePlace) {
        let headers = WebHeaders(webhook.head.fields)
        switch adapter.read(webhook: webhook.body, headers, at: loop.instant.wall) {
        case .forged:
            logger.warn("rejected a webhook without a valid signature")
            end(.forged, place)
        case .irrelevant: end(.irrelevant, place)
        case .relevant where served.areStrangers(to: webhook.body): end(.irrelevant, place)
        case .relevant(let conversation):
            let reply = Reply(loop, timeout: Self.webhookTimeout) { [weak self] in
                self?.end(.postponed, place)
            }
            relay(conversation) { [weak self] outcome in
                guard let self, reply.end() else { return }
                switch outcome {
                case .told: end(.told, place)
                case .known: end(.known, place)
                case .irrelevant: end(.irrelevant, place)
                case .failed, .untaken: end(.postponed, place)
                }
            }
        }
    }

    /// Looks up the subject of an event, and notifies the nodes.
    func relay(_ lookup: any Conversation, completion: @escaping (RelayOutcome) -> Void) {
        guard let reference = lookup.news?.reference, confirms.isUnderWay(reference) else {
            return relayNow(lookup, completion)
        }
        let ticket = earlyNews.add(
            { [unowned self] in relayNow(lookup, completion) }, for: reference)
        loop.schedule(after: Self.earlyNewsDelayMax) { [weak self] in
            if let resume = self?.earlyNews.remove(ticket) { resume() }
        }
    }

    private func relayNow(
        _ lookup: any Conversation, _ completion: @escaping (RelayOutcome) -> Void
    ) {
        if let news = lookup.news, let result = recent.result(of: news.reference, at: loop.now),
            result.payment.status == .succeeded || !news.mayBeSuccess
        {
            guard !result.isReported else { return completion(.known) }
            return passOn(.payment(result.payment), completion)
        }
        runner.begin(lookup) { [weak self] finding in
            self?.note(finding)
            self?.passOn(finding, completion)
        }
    }

    private func passOn(_ finding: Finding, _ completion: @escaping (RelayOutcome) -> Void) {
        if case .problem(let problem) = finding { return completion(.failed(problem)) }
        guard let event = awaitingConfirm(finding).event else { return completion(.irrelevant) }
        tell(event) { completion($0 ? .told : .untaken) }
    }

    private func end(_ end: WebhookOutcome, _ place: ResponsePlace) {
        metrics.webhooks[end].add()
        switch end {
        case .told, .known, .irrelevant: respond(.json { $0.field("received", true) }, at: place)
        case .forged:
            respond(ProviderProblem(.badRequest, "the signature is wrong").response, at: place)
        case .postponed:
            respond(
                ProviderProblem(
                    .serviceUnavailable, "can't process this webhook now; send it again later"
                ).response, at: place)
        }
    }

    func tell(_ event: PaymentEvent, completion: @escaping (Bool) -> Void) {
        notices.announce(event) { [weak self] end in
            self?.metrics.notices[end == .taken ? .taken : .untaken].add()
            if end == .taken, case .payment(let payment) = event {
                self?.recent.noteReported(payment)
            }
            completion(end == .taken)
        }
    }
}

/// What became of a provider's event.
enum RelayOutcome {
    case told
    /// A node already has the payment's result.
    case known
    case irrelevant
    /// The lookup has failed.
    case failed(ProviderProblem)
    /// No node accepted the notice.
    case untaken
}
