package import HTTPProtocol
package import HTTPConnections
import PaymentPrograms
import PaymentProtocol
package import PaymentProviders
package import Primitives
package import SystemIO
package import Telemetry

/// The settings of a `PaymentGateway`.
package struct GatewayConfiguration: Sendable {
    /// The addresses to listen on. One host name may resolve to several.
    package var listen: [SocketAddress]
    package var adapter: any ProviderAdapter
    /// The provider's address, without a trailing slash.
    package var providerURL: String
    /// The nodes' endpoints for notices, which are the gateway's own webhooks.
    package var nodes: [ServerURL]
    /// The secret that signs the notices.
    package var nodeSecret: SavedSecret
    package var limits: CallLimits
    package init(
        listen: [SocketAddress], adapter: any ProviderAdapter, providerURL: String,
        nodes: [ServerURL], nodeSecret: SavedSecret
    ) {
        self.listen = listen
        self.adapter = adapter
        self.providerURL = providerURL
        self.nodes = nodes
        self.nodeSecret = nodeSecret
        limits = CallLimits(adapter)
    }
}

/// Connects nodes to a payment provider. It serves the payment protocol on one side, and speaks the
/// provider's on the other. Its state is only a cache, so it may be killed at any time, and several
/// may run at once.
///
/// For each request of a node, the provider's adapter supplies a *conversation*: the series of
/// calls to the provider that the request needs. `ConversationRunner` makes the calls, and the
/// result, a `Finding`, goes back to the node. A *stand-in* is a test double of a provider. A
/// *reference* is the provider's id of a payment, and `key` is a request's idempotency key.
package final class PaymentGateway {
    let loop: EventLoop
    let adapter: any ProviderAdapter
    let runner: ConversationRunner
    let metrics = GatewayMetrics()
    let notices: PaymentNotifier
    let logger: Logger
    private let errorLog: ThrottledErrorLog
    private var server: HTTPServer<PaymentGateway>?
    private var eventPoller: MissedEventPoller?
    /// The creations in flight, by our id of the payment.
    var creates = InFlightCalls<ResponseSlot>()
    /// The confirmations in flight, by the provider's id of the payment.
    var confirms = InFlightCalls<ConfirmWaiter>()
    /// The refunds in flight, by our id of the refund.
    private(set) var refunds = InFlightCalls<ResponseSlot>()
    /// Webhooks that have overtaken the answer to a confirm, by the provider's id.
    var earlyEvents = InFlightCalls<() -> Void>()
    var recent: RecentPayments
    private(set) var served = ServedGroups()
    private var refundPauses = RefundPauses()
    var receipts = ReceiptAddresses()
    private let providerURL: String
    /// Nil until it is known whether the provider is a stand-in.
    private var form: PaymentForm?

    /// The largest webhook body. It is large because a provider's event embeds a whole object.
    private static let webhookBytesMax = 512 * 1_024

    /// Listens, and asks the provider for events that may have been missed.
    package init(
        loop: EventLoop, configuration: GatewayConfiguration, logger: Logger
    ) throws(SystemError) {
        self.loop = loop
        self.logger = logger
        adapter = configuration.adapter
        providerURL = configuration.providerURL
        form = providerURL == adapter.url ? adapter.form(from: nil) : nil
        recent = RecentPayments(callsAtOnce: configuration.limits.connectionsMax)
        errorLog = ThrottledErrorLog(logger: logger)
        var random = SecureRandom()
        runner = ConversationRunner(
            loop: loop, adapter: configuration.adapter, url: configuration.providerURL,
            limits: configuration.limits, metrics: metrics, errorLog: errorLog,
            seed: UInt64(truncatingIfNeeded: random.nextUInt128()))
        // Try each node only once for a notice, because the provider retries its webhook for days,
        // and nodes poll.
        var limits = WebhookLimits()
        limits.roundsMax = 1
        limits.timeout = .seconds(2)
        notices = PaymentNotifier(
            loop: loop, secret: configuration.nodeSecret, urls: configuration.nodes,
            eventPrefix: "evt_\(Base32.encode(random.nextUInt128()))", limits: limits)
        // Limit the nodes' connections, so that file descriptors are left for the calls to the
        // provider. With TLS, each call takes three. Each connection for notices takes one, and 64
        // are spare.
        var serverLimits = HTTPServerLimits()
        let files = (try? ProcessUsage.descriptorsMax()) ?? .max
        let reservedFiles = 64 + limits.connectionsMax + 3 * configuration.limits.connectionsMax
        serverLimits.connectionsMax = min(
            serverLimits.connectionsMax, max(files / 3, files - reservedFiles))
        server = try HTTPServer(
            loop: loop, listener: try ListeningSocket(at: configuration.listen),
            limits: serverLimits, service: self)
        eventPoller = MissedEventPoller(
            loop: loop, adapter: adapter, runner: runner, nodeCount: configuration.nodes.count
        ) {
            [unowned self] lookup, completion in relay(lookup, completion: completion)
        }
    }

    package func watchNodeList() { notices.watchNodeList(logger: logger) }

    package var address: SocketAddress? { server?.address }
    /// Whether all connections have closed. Use it after `stop`.
    package var hasNoConnections: Bool { server?.connectionCount == 0 }

    /// Runs one iteration of the loop, and handles its results.
    package func iterate() { iterate(waitingAtMost: .seconds(1)) }

    func iterate(waitingAtMost timeout: Milliseconds) {
        loop.iterate(waitingAtMost: timeout)
        runner.takeAnswers()
        server?.flush()
    }

    /// Stops accepting connections, and closes the open ones after their answers. Keep calling
    /// `iterate` until `hasNoConnections`. There is no need to wait for calls to the provider.
    package func stop() {
        eventPoller = nil
        server?.drain()
    }

    // MARK: nodes

    private func serve(_ request: PaymentRequest, key: String, at slot: ResponseSlot) {
        switch request {
        case .create(let terms):
            served.record(payment: terms.id)
            eventPoller?.didSeePayment()
            create(terms, key, slot)
        // A lookup of a payment that is still being created waits for the creation's result.
        case .fetch(let id, nil) where creates.isInFlight(id): joinCall(id, in: \.creates, slot)
        case .fetch(let id, let reference):
            let known = reference ?? recent.reference(of: id)
            answerFromCacheOrForward(reference: known, .fetch(id: id, reference: known), key, slot)
        case .confirm(let confirmation):
            confirm(confirmation, key, ConfirmWaiter(slot: slot), within: .paymentAnswerTimeout)
        case .cancel(_, let reference)
        where confirms.isInFlight(reference) && !adapter.canCancelDuringConfirm:
            respond(
                .problem(
                    ProviderProblem(.serviceUnavailable, "the payment is already being confirmed")),
                at: slot)
        // A payment that the bank is processing can't be cancelled, so a recent cached status is as
        // good as the provider's answer.
        case .cancel(_, let reference) where recent[reference]?.status == .processing:
            answerFromCacheOrForward(reference: reference, request, key, slot)
        case .refund(let terms): refund(terms, request, key, slot)
        case .cancel: forward(request, key, slot)
        }
    }

    /// Answers from the cache if it is too soon to ask the provider again.
    /// - Parameter reference: the provider's id of the payment, if it is known.
    private func answerFromCacheOrForward(
        reference: String?, _ request: PaymentRequest, _ key: String, _ slot: ResponseSlot
    ) {
        if let reference,
            let payment = recent.freshPayment(
                reference, isBeingConfirmed: confirms.isInFlight(reference), at: loop.now)
        {
            return respond(maskingStaleStatus(.payment(payment)), at: slot)
        }
        forward(request, key, slot)
    }

    /// Runs the request's conversation, and answers with its result, or with 503 if that takes too
    /// long.
    private func forward(_ request: PaymentRequest, _ key: String, _ slot: ResponseSlot) {
        let reply = PendingReply(loop, timeout: .paymentAnswerTimeout) { [weak self] in
            self?.respond(.problem(Self.slowProviderProblem), at: slot)
        }
        let conversation = adapter.conversation(for: request, key: key, at: loop.instant.wall)
        runner.begin(conversation) { [weak self] finding in
            guard let self else { return }
            record(finding)
            if reply.claim() { respond(maskingStaleStatus(finding), at: slot) }
        }
    }

    /// Makes the refund, unless it is already in flight, or was refused a moment ago.
    private func refund(
        _ terms: RefundTerms, _ request: PaymentRequest, _ key: String, _ slot: ResponseSlot
    ) {
        let id = terms.id
        let isFirst = !refunds.isInFlight(id)
        if isFirst, let finding = refundPauses.cachedResult(of: terms, at: loop.now) {
            return respond(finding, at: slot)
        }
        joinCall(id, in: \.refunds, slot)
        guard isFirst else { return }
        let conversation = adapter.conversation(for: request, key: key, at: loop.instant.wall)
        runner.begin(conversation, isRefund: true) { [weak self] finding in
            guard let self else { return }
            record(finding)
            refundPauses.record(finding, of: terms, at: loop.now)
            let waiting = refunds.end(id)
            for slot in waiting { respond(finding, at: slot) }
            // The node won't ask about the refund again for a while, so notify it.
            if waiting.isEmpty, let event = finding.event { notifyNodes(event) { _ in } }
        }
    }

    /// Makes a request wait for the call with this id. After the timeout, it is answered with 503.
    func joinCall(
        _ id: String,
        in calls: ReferenceWritableKeyPath<PaymentGateway, InFlightCalls<ResponseSlot>>,
        _ slot: ResponseSlot
    ) {
        let ticket = self[keyPath: calls].add(slot, for: id)
        loop.schedule(after: .paymentAnswerTimeout) { [weak self] in
            guard let self, let slot = self[keyPath: calls].remove(ticket) else { return }
            respond(.problem(Self.slowProviderProblem), at: slot)
        }
    }

    static let slowProviderProblem = ProviderProblem(
        .serviceUnavailable, "the provider has not responded yet")

    /// Caches a payment, or logs a problem.
    func record(_ finding: Finding) {
        switch finding {
        case .payment(let payment): recent.record(payment, at: loop.now)
        case .refund(let refund) where refund.lacksFunds: errorLog.recordLowBalance(at: loop.now)
        case .refund, .dispute: break
        case .problem(let problem): errorLog.record(problem, at: loop.now)
        }
    }

    func respond(_ finding: Finding, at slot: ResponseSlot) {
        switch finding {
        case .payment(let payment):
            // `didAnswer` suppresses the notice about this result. That is safe only if the
            // provider lets either a cancel or a confirm win, never both. At Razorpay, another
            // gateway may report `cancelled` while this one takes the money. The nodes then stop
            // asking about the payment, and only a notice is sure to reach them.
            if adapter.canCancelDuringConfirm { recent.didAnswer(payment) }
            respond(payment.response, at: slot)
        case .refund(let refund): respond(.json { refund.writeProviderRefund(to: &$0) }, at: slot)
        case .dispute(let dispute): respond(.json { dispute.writeDispute(to: &$0) }, at: slot)
        case .problem(let problem): respond(problem.response, at: slot)
        }
    }

    func respond(_ response: HTTPResponse, at slot: ResponseSlot) {
        server?.respond(at: slot, with: response)
    }

    /// Answers `GET /v1/form`. If `--provider-url` is set, the first request tries to fetch the
    /// form's script from there, because a stand-in serves it, and a proxy in front of the provider
    /// doesn't.
    private func respondWithForm(at slot: ResponseSlot) {
        if let form { return respond(withIncident(.json { form.writeForm(to: &$0) }), at: slot) }
        runner.make(adapter.formCall) { [weak self] response in
            guard let self else { return }
            switch response?.status {
            case 200?: form = adapter.form(from: providerURL)
            // Any other definite answer, such as 404, means a proxy. A 429 or a server error
            // decides nothing, so the next request tries again.
            case (201...428)?: form = adapter.form(from: nil)
            default: return respond(withIncident(Self.slowProviderProblem.response), at: slot)
            }
            respondWithForm(at: slot)
        }
    }

    /// Adds a header that describes a problem with the account, if there is one. It goes with the
    /// form because nodes ask for that all the time.
    private func withIncident(_ response: HTTPResponse) -> HTTPResponse {
        notices.addingIncident(
            eventPoller?.incident ?? runner.failures.incident(at: loop.now), in: response)
    }
}

extension PaymentGateway: HTTPService {
    package func validateHead(_ head: RequestHead, on _: ConnectionID) -> HeadDecision {
        let isWebhook = PathSegments(head.path).segment(0, is: "webhooks")
        return .accept(bodyBytesMax: isWebhook ? Self.webhookBytesMax : PaymentRequest.bodyBytesMax)
    }

    package func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        do throws(ProviderProblem) {
            if let paymentRequest = try PaymentRequest(request.head, request.body) {
                return serve(
                    paymentRequest, key: request.head.fields.text("idempotency-key") ?? "", at: slot
                )
            }
            let path = PathSegments(request.head.path)
            if path.count == 2, path.segment(0, is: "v1"), path.segment(1, is: "form") {
                try request.head.require(.get, .head)
                return respondWithForm(at: slot)
            }
            guard path.count == 1 else { throw .noSuchResource }
            if path.segment(0, is: "webhooks") {
                try request.head.require(.post)
                return handleWebhook(request, at: slot)
            }
            let isHealth = path.segment(0, is: "healthz")
            guard isHealth || path.segment(0, is: "metrics") else { throw .noSuchResource }
            try request.head.require(.get, .head)
            respond(isHealth ? .json { $0.field("status", "ok") } : metrics.response, at: slot)
        } catch {
            respond(error.response, at: slot)
        }
    }

    package func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        switch error {
        case .malformed(let error):
            ProviderProblem(error.status, error.detail.description).response
        case .noSpace: ProviderProblem(.serviceUnavailable, "The server is overloaded.").response
        case .tooSlow:
            ProviderProblem(.requestTimeout, "The request took too long to arrive.").response
        }
    }
}
