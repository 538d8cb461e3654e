package import HTTPProtocol
package import HTTPConnections
import PaymentPrograms
import PaymentProtocol
package import PaymentProviders
package import Primitives
package import SystemIO
package import Telemetry

package struct GatewayConfiguration: Sendable {
    /// All addresses of one name.
    package var listen: [SocketAddress]
    package var adapter: any ProviderAdapter
    /// Without a trailing slash.
    package var providerURL: String
    /// The nodes' endpoints for notices.
    package var nodes: [ServerURL]
    /// Signs the notices.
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
package final class PaymentGateway {
    private let loop: EventLoop
    private let adapter: any ProviderAdapter
    let runner: ConversationRunner
    let metrics = GatewayMetrics()
    private let notices: PaymentNotifier
    private let logger: Logger
    private let errorLog: ThrottledErrorLog
    private var server: HTTPServer<PaymentGateway>?
    private var reviewer: Reviewer?
    /// By our id.
    private(set) var creates = OpenCalls<ResponsePlace>()
    /// By the provider's id.
    private var confirms = OpenCalls<ResponsePlace>()
    /// By our id of the refund.
    private(set) var refunds = OpenCalls<ResponsePlace>()
    private var recent = RecentPayments()
    private var served = ServedGroups()
    private var refundPauses = RefundPauses()
    private var receipts = ReceiptAddresses()
    private let providerURL: String
    /// Nil until it is known whether the provider is a stand-in.
    private var form: PaymentForm?

    /// A node waits for three seconds.
    private static let answerTimeout = Milliseconds(2_500)
    /// Razorpay waits for five seconds, and disables an endpoint that fails for a day
    /// (razorpay.com/docs/webhooks/best-practices).
    private static let webhookTimeout = Milliseconds(4_000)
    /// A provider's event embeds a whole object.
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
        errorLog = ThrottledErrorLog(logger: logger)
        var random = SecureRandom()
        runner = ConversationRunner(
            loop: loop, adapter: configuration.adapter, url: configuration.providerURL,
            limits: configuration.limits, metrics: metrics, errorLog: errorLog,
            seed: UInt64(truncatingIfNeeded: random.nextUInt128()))
        // One round is enough, because the provider retries for days, and nodes poll.
        var limits = WebhookLimits()
        limits.roundsMax = 1
        limits.timeout = .seconds(2)
        notices = PaymentNotifier(
            loop: loop, secret: configuration.nodeSecret, urls: configuration.nodes,
            eventPrefix: "evt_\(Base32.encode(random.nextUInt128()))", limits: limits)
        server = try HTTPServer(
            loop: loop, listener: try ListeningSocket(at: configuration.listen),
            limits: HTTPServerLimits(), service: self)
        reviewer = Reviewer(
            loop: loop, adapter: adapter, runner: runner, nodeCount: configuration.nodes.count
        ) {
            [unowned self] event, completion in tell(event, completion: completion)
        }
    }

    package var address: SocketAddress? { server?.address }
    /// Whether all connections have closed. Use it after `stop`.
    package var hasNoConnections: Bool { server?.connectionCount == 0 }

    /// Runs one turn of the loop, and handles its results.
    package func turn() { turn(waitingAtMost: .seconds(1)) }

    func turn(waitingAtMost timeout: Milliseconds) {
        loop.turn(waitingAtMost: timeout)
        runner.takeAnswers()
        server?.flush()
    }

    /// Stops accepting connections, and closes the open ones after their answers. Keep turning
    /// until `hasNoConnections`. There is no need to wait for calls to the provider.
    package func stop() {
        reviewer = nil
        server?.drain()
    }

    // MARK: nodes

    private func serve(_ request: PaymentRequest, key: String, at place: ResponsePlace) {
        switch request {
        case .create(let terms):
            served.note(payment: terms.id)
            reviewer?.noteTraffic()
            create(terms, request, key, place)
        case .fetch(let id, nil) where creates.isUnderWay(id): joinCall(id, in: \.creates, place)
        case .fetch(let id, let reference):
            let known = reference ?? recent.reference(of: id)
            look(at: known, .fetch(id: id, reference: known), key, place)
        case .confirm(let confirmation): confirm(confirmation, key, place)
        case .cancel(_, let reference)
        where confirms.isUnderWay(reference) && !adapter.canCancelDuringConfirm:
            respond(
                .problem(
                    ProviderProblem(.serviceUnavailable, "the payment is already being confirmed")),
                at: place)
        // A payment that the bank is processing can't be cancelled.
        case .cancel(_, let reference) where recent[reference]?.status == .processing:
            look(at: reference, request, key, place)
        case .refund(let terms): refund(terms, request, key, place)
        case .cancel: hold(request, key, place)
        }
    }

    /// Answers from the cache if it is too soon to ask the provider again.
    /// - Parameter reference: the provider's id of the payment, if it is known.
    private func look(
        at reference: String?, _ request: PaymentRequest, _ key: String, _ place: ResponsePlace
    ) {
        if let payment = reference.flatMap({ recent.resting($0, at: loop.now) }) {
            return respond(awaitingConfirm(.payment(payment)), at: place)
        }
        hold(request, key, place)
    }

    /// Runs in parallel with the payment's creation, so it adds no delay. If it is late, there is
    /// no receipt.
    private func readReceiptAddress(for terms: PaymentTerms) {
        guard receipts[terms.token] == nil, let call = adapter.receiptCall(for: terms) else {
            return
        }
        runner.make(call) { [weak self] response in
            guard let self, let address = response.flatMap(adapter.receiptAddress) else { return }
            receipts.add(address, for: terms.token)
        }
    }

    /// Runs a conversation for a waiting node.
    private func hold(_ request: PaymentRequest, _ key: String, _ place: ResponsePlace) {
        let reply = Reply(loop, timeout: Self.answerTimeout) { [weak self] in
            self?.respond(.problem(Self.isSlow), at: place)
        }
        let conversation = adapter.conversation(for: request, key: key, at: loop.instant.wall)
        runner.begin(conversation) { [weak self] finding in
            guard let self else { return }
            note(finding)
            if reply.end() { respond(awaitingConfirm(finding), at: place) }
        }
    }

    private func refund(
        _ terms: RefundTerms, _ request: PaymentRequest, _ key: String, _ place: ResponsePlace
    ) {
        let id = terms.id
        let isFirst = !refunds.isUnderWay(id)
        if isFirst, let finding = refundPauses.finding(of: terms, at: loop.now) {
            return respond(finding, at: place)
        }
        joinCall(id, in: \.refunds, place)
        guard isFirst else { return }
        let conversation = adapter.conversation(for: request, key: key, at: loop.instant.wall)
        runner.begin(conversation, isRefund: true) { [weak self] finding in
            guard let self else { return }
            note(finding)
            refundPauses.note(finding, of: terms, at: loop.now)
            let waiting = refunds.end(id)
            for place in waiting { respond(finding, at: place) }
            // The node won't ask about the refund again for a while, so notify it.
            if waiting.isEmpty, let event = finding.event { tell(event) { _ in } }
        }
    }

    private func create(
        _ terms: PaymentTerms, _ request: PaymentRequest, _ key: String, _ place: ResponsePlace
    ) {
        let id = terms.id
        let isFirst = !creates.isUnderWay(id)
        joinCall(id, in: \.creates, place)
        guard isFirst else { return }
        runner.begin(adapter.conversation(for: request, key: key, at: loop.instant.wall)) {
            [weak self] finding in
            guard let self else { return }
            note(finding)
            for place in creates.end(id) { respond(awaitingConfirm(finding), at: place) }
        }
        readReceiptAddress(for: terms)
    }

    private func joinCall(
        _ id: String,
        in calls: ReferenceWritableKeyPath<PaymentGateway, OpenCalls<ResponsePlace>>,
        _ place: ResponsePlace
    ) {
        let ticket = self[keyPath: calls].add(place, for: id)
        loop.schedule(after: Self.answerTimeout) { [weak self] in
            guard let self, let place = self[keyPath: calls].remove(ticket) else { return }
            respond(.problem(Self.isSlow), at: place)
        }
    }

    private static let isSlow = ProviderProblem(
        .serviceUnavailable, "the provider has not responded yet")

    /// A payment that is being confirmed must not be confirmed again because of a stale status.
    private func awaitingConfirm(_ finding: Finding) -> Finding {
        guard case .payment(var payment) = finding, payment.status == .requiresConfirmation,
            confirms.isUnderWay(payment.reference)
        else { return finding }
        payment.status = .processing
        return .payment(payment)
    }

    private func confirm(
        _ confirmation: PaymentConfirmation, _ key: String, _ place: ResponsePlace
    ) {
        let reference = confirmation.reference
        let token = confirmation.token
        var confirmation = confirmation
        confirmation.receiptAddress = confirmation.receiptAddress ?? receipts[token]
        let isFirst = !confirms.isUnderWay(reference)
        let ticket = confirms.add(place, for: reference)
        loop.schedule(after: Self.answerTimeout) { [weak self] in
            guard let self, let place = confirms.remove(ticket) else { return }
            respond(isProcessing(reference), at: place)
        }
        guard isFirst else { return }
        let conversation = adapter.conversation(
            for: .confirm(confirmation), key: key, at: loop.instant.wall)
        runner.begin(conversation) { [weak self] finding in
            guard let self else { return }
            note(finding)
            if case .payment = finding { receipts.remove(token) }
            let waiting = confirms.end(reference)
            for place in waiting { respond(finding, at: place) }
            // The node was told that this takes longer. A notice saves it from polling.
            if waiting.isEmpty, let event = finding.event { tell(event) { _ in } }
        }
    }

    private func isProcessing(_ reference: String) -> Finding {
        guard var payment = recent[reference] else { return .problem(Self.isSlow) }
        payment.status = .processing
        payment.action = nil
        return .payment(payment)
    }

    private func note(_ finding: Finding) {
        switch finding {
        case .payment(let payment): recent.note(payment, at: loop.now)
        case .refund(let refund) where refund.lacksFunds: errorLog.noteLowBalance(at: loop.now)
        case .refund, .dispute: break
        case .problem(let problem): errorLog.note(problem, at: loop.now)
        }
    }

    private func respond(_ finding: Finding, at place: ResponsePlace) {
        switch finding {
        case .payment(let payment): respond(payment.response, at: place)
        case .refund(let refund): respond(.json { refund.writeProviderRefund(to: &$0) }, at: place)
        case .dispute(let dispute): respond(.json { dispute.writeDispute(to: &$0) }, at: place)
        case .problem(let problem): respond(problem.response, at: place)
        }
    }

    private func respond(_ response: HTTPResponse, at place: ResponsePlace) {
        server?.respond(at: place, with: response)
    }

    /// A stand-in serves the form's script, but a proxy in front of the provider doesn't.
    private func giveForm(at place: ResponsePlace) {
        if let form { return respond(withProblem(.json { form.writeForm(to: &$0) }), at: place) }
        runner.make(adapter.formCall) { [weak self] response in
            guard let self else { return }
            switch response?.status {
            case 200?: form = adapter.form(from: providerURL)
            case (201...428)?: form = adapter.form(from: nil)
            default: return respond(withProblem(Self.isSlow.response), at: place)
            }
            giveForm(at: place)
        }
    }

    /// Nodes ask for the form all the time, so its answer also tells them how the account is.
    private func withProblem(_ response: HTTPResponse) -> HTTPResponse {
        let problem = reviewer?.problem ?? runner.failures.problem(at: loop.now)
        guard let problem, let value = HTTPHeaderValue(problem) else { return response }
        var response = response
        response.headers.add("Holdfast-Problem", value)
        return response
    }

    // MARK: the provider's webhooks, and notices

    /// A webhook is acknowledged only after a node has accepted its notice.
    private func take(_ webhook: IncomingRequest, at place: ResponsePlace) {
        var headers = WebHeaders()
        for (name, value) in webhook.head.fields.all {
            headers[String(decoding: name, as: UTF8.self)] = String(decoding: value, as: UTF8.self)
        }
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
            let finish = { [weak self] (end: WebhookOutcome) in
                if reply.end() { self?.end(end, place) }
            }
            runner.begin(conversation) { [weak self] finding in
                guard let self else { return }
                note(finding)
                if case .problem = finding { return finish(.postponed) }
                guard let event = awaitingConfirm(finding).event else {
                    return finish(.irrelevant)
                }
                tell(event) { finish($0 ? .told : .postponed) }
            }
        }
    }

    private func end(_ end: WebhookOutcome, _ place: ResponsePlace) {
        metrics.webhooks[end].add()
        switch end {
        case .told, .irrelevant: respond(.json { $0.field("received", true) }, at: place)
        case .forged:
            respond(ProviderProblem(.badRequest, "the signature is wrong").response, at: place)
        case .postponed:
            respond(
                ProviderProblem(
                    .serviceUnavailable, "can't process this webhook now; send it again later"
                ).response, at: place)
        }
    }

    private func tell(_ event: PaymentEvent, completion: @escaping (Bool) -> Void) {
        notices.announce(event) { [weak self] end in
            self?.metrics.notices[end == .taken ? .taken : .untaken].add()
            completion(end == .taken)
        }
    }
}

extension PaymentGateway: HTTPService {
    package func screen(_ head: RequestHead, on _: ConnectionID) -> Screening {
        let isWebhook = PathSegments(head.path).segment(0, is: "webhooks")
        return .accept(bodyBytesMax: isWebhook ? Self.webhookBytesMax : PaymentRequest.bodyBytesMax)
    }

    package func respond(to request: IncomingRequest, at place: ResponsePlace) {
        do throws(ProviderProblem) {
            if let asked = try PaymentRequest(request.head, request.body) {
                return serve(
                    asked, key: request.head.fields.text("idempotency-key") ?? "", at: place)
            }
            let path = PathSegments(request.head.path)
            if path.count == 2, path.segment(0, is: "v1"), path.segment(1, is: "form") {
                try request.head.require(.get, .head)
                return giveForm(at: place)
            }
            guard path.count == 1 else { throw .noSuchResource }
            if path.segment(0, is: "webhooks") {
                try request.head.require(.post)
                return take(request, at: place)
            }
            let isHealth = path.segment(0, is: "healthz")
            guard isHealth || path.segment(0, is: "metrics") else { throw .noSuchResource }
            try request.head.require(.get, .head)
            respond(isHealth ? .json { $0.field("status", "ok") } : metrics.response, at: place)
        } catch {
            respond(error.response, at: place)
        }
    }

    package func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        switch error {
        case .malformed(let error):
            ProviderProblem(error.status, error.detail.description).response
        case .noRoom: ProviderProblem(.serviceUnavailable, "The server is overloaded.").response
        case .tooSlow:
            ProviderProblem(.requestTimeout, "The request took too long to arrive.").response
        }
    }
}

/// An answer that is owed to a node. The finding or the timeout sends it, whichever comes first.
private final class Reply {
    private let loop: EventLoop
    private var timer: TimerID?

    init(_ loop: EventLoop, timeout: Milliseconds, timedOut: @escaping () -> Void) {
        self.loop = loop
        timer = loop.schedule(after: timeout) { [weak self] in
            guard let self, timer.take() != nil else { return }
            timedOut()
        }
    }

    /// Claims the answer. Returns false if it was already claimed.
    func end() -> Bool {
        guard let timer = timer.take() else { return false }
        loop.cancel(timer)
        return true
    }
}
