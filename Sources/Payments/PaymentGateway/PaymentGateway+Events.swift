import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentProtocol
import PaymentProviders
import Primitives
import SystemIO
import Telemetry

/// Passes the provider's events on to the nodes, unless the nodes already have the result. The
/// gateway's own webhook to the nodes is called a *notice*.
///
/// For example, Stripe sends `payment_intent.canceled` for `pi_…`. Webhooks can be late or out of
/// order, so the gateway fetches the payment's current state. It sends that state to a node as a
/// notice, and answers Stripe with 200 once the node has accepted it. If no node does, Stripe gets
/// a 503 and sends the webhook again later.
extension PaymentGateway {
    /// The time in which a webhook is answered. Razorpay waits for five seconds, and disables an
    /// endpoint that fails for a day (razorpay.com/docs/webhooks/best-practices).
    private static let webhookTimeout = Milliseconds(4_000)
    /// How long an event waits for the answer to a confirm of the same payment. The wait is limited
    /// because that answer may be lost.
    private static let earlyEventDelayMax = Milliseconds(500)

    /// Handles a provider's webhook. If it needs a notice, it is acknowledged only after a node has
    /// accepted the notice.
    func handleWebhook(_ webhook: IncomingRequest, at slot: ResponseSlot) {
        let headers = WebHeaders(webhook.head.fields)
        switch adapter.read(webhook: webhook.body, headers, at: loop.instant.wall) {
        case .forged:
            logger.warn("rejected a webhook without a valid signature")
            answerWebhook(.forged, slot)
        case .irrelevant: answerWebhook(.irrelevant, slot)
        case .relevant where served.isForOtherGroups(webhook.body): answerWebhook(.irrelevant, slot)
        case .relevant(let conversation):
            let reply = PendingReply(loop, timeout: Self.webhookTimeout) { [weak self] in
                self?.answerWebhook(.postponed, slot)
            }
            relay(conversation) { [weak self] outcome in
                guard let self, reply.claim() else { return }
                switch outcome {
                case .delivered: answerWebhook(.told, slot)
                case .alreadyReported: answerWebhook(.known, slot)
                case .irrelevant: answerWebhook(.irrelevant, slot)
                case .failed, .undelivered: answerWebhook(.postponed, slot)
                }
            }
        }
    }

    /// Looks up the subject of an event, and notifies the nodes. If the payment is being confirmed,
    /// this first waits for that answer, which usually makes the lookup unnecessary.
    func relay(_ lookup: any Conversation, completion: @escaping (RelayOutcome) -> Void) {
        guard let reference = lookup.eventHint?.reference, confirms.isInFlight(reference) else {
            return relayNow(lookup, completion)
        }
        let ticket = earlyEvents.add(
            { [unowned self] in relayNow(lookup, completion) }, for: reference)
        loop.schedule(after: Self.earlyEventDelayMax) { [weak self] in
            if let resume = self?.earlyEvents.remove(ticket) { resume() }
        }
    }

    private func relayNow(
        _ lookup: any Conversation, _ completion: @escaping (RelayOutcome) -> Void
    ) {
        // A cached final result saves the lookup. The exception is an event that may report a
        // success, because a payment that is cached as failed can still succeed late.
        if let hint = lookup.eventHint,
            let result = recent.result(of: hint.reference, at: loop.now),
            result.payment.status == .succeeded || !hint.mayBeSuccess
        {
            guard !result.isReported else { return completion(.alreadyReported) }
            return passOn(.payment(result.payment), completion)
        }
        runner.begin(lookup) { [weak self] finding in
            self?.record(finding)
            self?.passOn(finding, completion)
        }
    }

    private func passOn(_ finding: Finding, _ completion: @escaping (RelayOutcome) -> Void) {
        if case .problem(let problem) = finding { return completion(.failed(problem)) }
        guard let event = maskingStaleStatus(finding).event else { return completion(.irrelevant) }
        notifyNodes(event) { completion($0 ? .delivered : .undelivered) }
    }

    private func answerWebhook(_ end: WebhookOutcome, _ slot: ResponseSlot) {
        metrics.webhooks[end].add()
        switch end {
        case .told, .known, .irrelevant: respond(.json { $0.field("received", true) }, at: slot)
        case .forged:
            respond(ProviderProblem(.badRequest, "the signature is wrong").response, at: slot)
        case .postponed:
            respond(
                ProviderProblem(
                    .serviceUnavailable, "can't process this webhook now; send it again later"
                ).response, at: slot)
        }
    }

    /// Sends a notice. `completion` gets whether a node has accepted it.
    func notifyNodes(_ event: PaymentEvent, completion: @escaping (Bool) -> Void) {
        notices.announce(event) { [weak self] end in
            self?.metrics.notices[end == .accepted ? .taken : .untaken].add()
            if end == .accepted, case .payment(let payment) = event {
                self?.recent.didReport(payment)
            }
            completion(end == .accepted)
        }
    }
}

/// What became of a provider's event.
enum RelayOutcome {
    /// A node has accepted the notice.
    case delivered
    /// A node already has the payment's result.
    case alreadyReported
    case irrelevant
    /// The lookup has failed.
    case failed(ProviderProblem)
    /// No node accepted the notice.
    case undelivered
}

/// The groups whose nodes call this program. A group is one of several clusters, and each of our
/// ids names its group.
///
/// If groups share a provider's account, each gets the webhooks of all. Looking up the other
/// groups' payments would use up this group's share of the provider's rate limit.
struct ServedGroups {
    private var groups: Set<GroupID> = []

    mutating func record(payment id: String) {
        if let group = GroupID(ofID: id.utf8) { groups.insert(group) }
    }

    /// Whether a webhook names payments or refunds, but only those of other groups. It looks for
    /// our ids, such as `"pay_…"`, among all JSON strings, so it needn't know the provider's
    /// format. If that isn't certain, the result is false, and the nodes decide.
    func isForOtherGroups(_ webhook: [UInt8]) -> Bool {
        let named = webhook.split(separator: UInt8(ascii: "\""))
            .filter { $0.starts(with: "pay_".utf8) || $0.starts(with: "ref_".utf8) }
            .compactMap { GroupID(ofID: $0) }
        return !groups.isEmpty && !named.isEmpty && groups.isDisjoint(with: named)
    }
}
