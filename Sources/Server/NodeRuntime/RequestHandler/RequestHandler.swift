// A node's HTTP side. It turns requests into operations for the core, and the core's replies into
// responses. A request waits in `pending` in between. If the reply says that another node leads,
// the handler forwards the request or redirects the client.
//
// A node has only one core, on one thread. So the work that needs no inventory happens here, where
// more threads can share it: parsing, checking keys and rate limits, and rendering JSON.
//
// A handler doesn't know which thread it runs on. It and the node call each other through the two
// protocols in `NodeInterface.swift`. On the same thread these are direct calls. Between threads
// they are values in a pair of mailboxes.
//
// The handler answers by itself if it needs no state, as for invalid requests, `/healthz` and
// `/metrics`. `/readyz` goes to the node's thread, so a node that hangs doesn't look ready.

import API
package import NodeDirectory
import HTTPProtocol
package import HTTPConnections
import Inventory
package import NodeCore
import Primitives
package import SystemIO
package import Telemetry
import Wire

/// Serves the clients of one thread, and requests that peers have forwarded.
package final class RequestHandler {
    let loop: EventLoop
    let decoder: RequestDecoder
    let description: LazyDescription
    var pages: WebPages
    // Exclusivity isn't checked, because these values can't call back into this class.
    @exclusivity(unchecked) var renderer: ResponseRenderer
    let metrics: NodeMetrics
    /// Nil if there are no limits.
    let limiter: CallLimiter?
    let memory: MemoryBudget
    let health: SharedHealth
    let logger: Logger?
    /// Nil if no request is logged.
    let requestLog: RequestLog?
    /// A fast request whose status is below this is never logged, so it skips the log's other
    /// checks.
    let loggedStatusMin: UInt16
    /// How long a request may take to arrive.
    let requestTimeout: Milliseconds
    unowned let node: any NodeInterface
    private(set) var server: HTTPServer<RequestHandler>?
    private weak var peers: (any ForwardingPeers)?
    /// Nil unless this is the handler of `holdfast dev`.
    var devClock: DevClock?
    @exclusivity(unchecked) var random = SecureRandom()
    @exclusivity(unchecked) var pending: PendingRequests
    @exclusivity(unchecked) var gate = HoldGate()
    @exclusivity(unchecked) var scheduler = ReadScheduler<LongRead>.forEndpoints
    var sharedLists = SharedLists()
    /// Whether a timer will end the loop's wait, for the reads in `scheduler`.
    var isWakeupScheduled = false
    var keys = HandlerKeys()
    let tokens: TokenVerifier
    let keySecrets: KeySecrets
    private(set) var cluster = ClusterView()
    let bodies: BackgroundWorkers<DecodedBody>
    let documents: BackgroundWorkers<[UInt8]>
    /// The requests that wait for each large document being rendered.
    var documentWaiters: [DocumentKey: [(request: PendingRequest, reply: Reply)]] = [:]
    var backups: AwaitedBackups
    /// The admitted requests whose bodies are still being read, by connection slot.
    @exclusivity(unchecked) var admitted: [Incoming?] = []
    /// This handler's share of the gauge of connections.
    private var countedConnections = 0
    /// The number of requests that wait for the leader's answer. If it is 0, `giveUp` needn't
    /// search.
    var forwardedCount = 0
    /// The number of long polls that are waiting for a change.
    var feedReaderCount = 0
    /// The number of clients that are receiving a public list.
    var listReaderCount = 0
    let streams: StreamBudget
    private(set) var subscribers: Subscribers?
    /// This handler's share of the gauge of subscribers.
    private var countedSubscribers = 0
    var leaderless: LeaderlessRequests
    /// The leader at the start of the latest term.
    private(set) var leader: NodeID?
    /// Whether this node leads, or no leader is known yet.
    var mayLead: Bool { leader == nil || leader == decoder.configuration.node }
    private(set) var state = State.serving

    /// In the comments, an arrow names the states that can follow.
    enum State {
        /// → leaving, draining
        case serving
        /// Still serving, but `/readyz` fails. → draining
        case leaving
        /// Clients are owed answers. → drained
        case draining
        case drained
    }

    /// Whether the handler only finishes pending requests, and begins no new ones.
    var isEnding: Bool {
        switch state {
        case .serving, .leaving: false
        case .draining, .drained: true
        }
    }

    /// How long a forwarded request may take. It exceeds all of the leader's own timeouts.
    let forwardTimeout: Milliseconds
    /// How long to wait for forwarded requests while this node shuts down.
    private static let lastForwardTimeout = Milliseconds(2_500)
    private static let sweepInterval = Milliseconds(250)

    /// - Parameters:
    ///   - number: this handler's index among its node's handlers.
    ///   - node: not retained. It must live as long as the request handler.
    init(
        number: Int, loop: EventLoop, configuration: NodeConfiguration, shared: SharedResources,
        node: any NodeInterface
    ) {
        self.loop = loop
        decoder = RequestDecoder(configuration.api)
        tokens = TokenVerifier(configuration.api.tokenSecrets)
        renderer = ResponseRenderer(configuration.api)
        description = shared.fixed.description
        pages = shared.fixed.pages
        metrics = shared.metrics
        logger = shared.logger
        health = shared.health
        limiter = shared.limiter
        memory = shared.memory
        streams = shared.streams
        keySecrets = shared.keySecrets
        requestLog = shared.requestLog
        loggedStatusMin = configuration.requestLog == .all ? 0 : HTTPStatus.tooManyRequests.rawValue
        requestTimeout = configuration.server.requestTimeout
        self.node = node
        pending = PendingRequests(handler: number)
        forwardTimeout = max(.seconds(10), configuration.core.purchaseTimeout + .seconds(5))
        bodies = BackgroundWorkers(wakeup: loop.wakeup)
        documents = BackgroundWorkers(wakeup: loop.wakeup)
        backups = AwaitedBackups(wakeup: loop.wakeup)
        leaderless = LeaderlessRequests(since: loop.now)
        scheduleSweep()
    }

    /// Creates a node's only request handler, which runs on the node's thread.
    package convenience init(
        loop: EventLoop, configuration: NodeConfiguration, fixed: FixedDocuments,
        metrics: NodeMetrics, node: any NodeInterface
    ) {
        let shared = SharedResources(configuration, fixed: fixed, metrics: metrics)
        self.init(number: 0, loop: loop, configuration: configuration, shared: shared, node: node)
    }

    /// Begins to serve clients.
    package func serve(_ server: HTTPServer<RequestHandler>) {
        self.server = server
        let bytesMax = decoder.configuration.followedBytesMax
        subscribers = Subscribers(loop, server, bytesMax: bytesMax, budget: streams) {
            [weak self] event, incoming in
            guard let self else { return }
            ask(
                .read(.followedSeats(event), .local),
                for: PendingRequest(
                    incoming: incoming, origin: .subscribers(event), body: [], startedAt: loop.now))
        }
    }

    /// Begins to serve peers that forward their clients' requests.
    func serve(_ peers: any ForwardingPeers) { self.peers = peers }

    // MARK: replies

    func respond(to request: PendingRequest, with reply: Reply) {
        if continueRequest(request, after: reply.answer) == .handled { return }
        if serveSubscription(request, reply) == .handled { return }
        if let document = renderer.largeDocument(for: request.incoming, reply.answer) {
            return sendLargeDocument(document, for: request, reply)
        }
        switch renderer.respond(to: request.incoming, with: reply, at: loop.now) {
        case .respond(let response):
            count(reply.answer, request.incoming.endpoint)
            finish(response, request.incoming, request.origin, since: request.startedAt)
        case .wait(let until):
            request.incoming.enter(.respond, at: loop.now)
            let span = until.milliseconds(since: loop.now) + Milliseconds(1)
            loop.schedule(after: span) { [weak self] in
                self?.respond(to: request, with: reply)
            }
        }
    }

    /// Records a response in the quotas, the metrics and the request log, and sends it.
    func finish(
        _ response: HTTPResponse, _ incoming: Incoming, _ origin: Origin,
        since start: MonotonicTime
    ) {
        limiter?.record(response, to: incoming)
        recordDelay(of: incoming.endpoint, response.status, since: start)
        observe(response, to: incoming, origin, since: start)
        deliver(response, to: origin)
    }

    func deliver(_ response: HTTPResponse, to origin: Origin) {
        switch origin {
        case .client(let slot):
            server?.respond(at: slot, with: response)
        case .peer(let peer, let forward):
            peers?.answer(ForwardResponse(response, id: forward), to: peer)
        case .subscribers(let event):
            // The poll for an event's subscribers has failed. A 503 usually means that there is no
            // leader. The streams then stay open, because no seat changes without a leader, and
            // usually there is a new one soon.
            if response.status == .serviceUnavailable {
                subscribers?.recordUnavailable(event)
            } else {
                subscribers?.end(event)
            }
        }
    }

    func respond(to request: PendingRequest, with answer: Answer) {
        respond(to: request, with: Reply(id: RequestID(0), answer: answer, freshAsOf: nil))
    }

    /// Does the periodic work: timeouts of forwarded requests, expired keys, and retries.
    private func scheduleSweep() {
        loop.schedule(after: Self.sweepInterval) { [weak self] in
            guard let self else { return }
            let now = loop.now
            giveUp { _, until in until <= now }
            endStreamsOfInvalidKeys()
            resubmitLeaderless()
            requestLog?.reportOmitted(at: now)
            scheduleSweep()
        }
    }
}

extension RequestHandler: HandlerInterface {
    /// Answers the request that the core's reply is for. Does nothing if it is no longer pending.
    package func receiveReply(_ reply: Reply) {
        guard var request = pending.remove(reply.id) else { return }
        if reply.providerMilliseconds > 0 {
            let span = Milliseconds(Int64(reply.providerMilliseconds))
            request.incoming.timing.attribute(last: span, to: .provider, at: loop.now)
        }
        if let refusal = limiter?.settleSeats(of: &request, with: reply.answer) {
            return finish(refusal, request.incoming, request.origin, since: request.startedAt)
        }
        // A report of a payment or refund that has changed nothing counts towards a quota of its
        // own. Beyond that quota, `enforceQuota` sends the refusal.
        if request.incoming.endpoint.reportsMoney, reply.answer.isForReportWithoutEffect,
            enforceQuota(idleReport: request.incoming, request.origin) == .refused
        {
            return
        }
        // Only long reads have a slot in the scheduler.
        if !request.hasSlot { return receive(reply, for: request) }
        releaseSlot(of: request) { receiveIfMemoryAllows(reply, for: $0) }
        answerGroup(of: request, with: reply)
    }

    /// Handles the reply to a long read, or refuses the read if unread answers take too much
    /// memory.
    func receiveIfMemoryAllows(_ reply: Reply, for request: PendingRequest) {
        hasSpaceForOutput
            ? receive(reply, for: request) : respond(to: request, with: .unavailable(.overloaded))
    }

    private func receive(_ reply: Reply, for request: PendingRequest) {
        if withholdRead(request, reply) == .handled { return }
        guard case .notLeader(let hint) = reply.answer else {
            // A peer that forwarded a request does its own waiting.
            if reply.answer.lacksLeader, case .client = request.origin,
                leaderless.keep(request, leaderSeenAt: reply.freshAsOf, at: loop.now)
            {
                return
            }
            return respond(to: request, with: reply)
        }
        switch request.origin {
        case .peer, .subscribers:
            // A request is forwarded at most once. It has had no effect, so `noLeader` tells the
            // node that forwarded it to keep it for the next leader.
            respond(to: request, with: .unavailable(.noLeader))
        case .client:
            if decoder.shouldForward(request.incoming, bodyBytes: request.body.count, to: hint) {
                forward(request, to: hint.leader)
            } else {
                respond(to: request, with: reply)
            }
        }
    }

    /// Resubmits the requests that found no leader. That happens in a separate iteration, because
    /// the node is in the middle of one.
    func leaderDidChange(_ leader: NodeID) {
        self.leader = leader
        guard !leaderless.isEmpty else { return }
        loop.schedule(after: .zero) { [weak self] in self?.resubmitLeaderless() }
    }

    func learn(_ view: ClusterView) { cluster = view }

    func announceEnd(in delay: Milliseconds) {
        state = .leaving
        loop.schedule(after: Milliseconds(delay.rawValue / 2)) { [weak self] in
            self?.server?.disableKeepAlive()
        }
    }

    func peerWasLost(_ peer: NodeID) {
        giveUp { leader, _ in leader == peer }
    }

    func abandon() {
        forwardedCount = 0
        abandonWaitingReads()
        for request in pending.removeAll(where: { _ in true }) {
            switch request.incoming.endpoint {
            case .backup, .readLog: refuse(request, .unavailable)
            case let endpoint where endpoint.method == .get:
                respond(to: request, with: .unavailable(.noLeader))
            default: respond(to: request, with: .outcomeUnknown)
            }
        }
    }

    func drain() {
        state = .draining
        subscribers?.endAll()
        server?.drain()
        loop.schedule(after: Self.lastForwardTimeout) { [weak self] in
            self?.giveUp { _, _ in true }
        }
    }

    /// Whether every request has been answered.
    private var hasNoPendingAnswers: Bool {
        pending.isEmpty && !waitsForOtherThreads && server?.hasAnsweredAll ?? true
    }

    /// Whether another thread is decoding a body or rendering a document.
    package var waitsForOtherThreads: Bool { !bodies.isIdle || !documents.isIdle }

    /// Sends the answers of an iteration.
    package func flush() {
        beginWaitingReads()
        bodies.finish()
        documents.finish()
        for update in backups.takeUpdates() { take(update) }
        if let server {
            server.flush()
            metrics.httpConnections.add(Int64(server.connectionCount - countedConnections))
            countedConnections = server.connectionCount
        }
        if let count = subscribers?.count, count != countedSubscribers {
            metrics.subscribers.add(Int64(count - countedSubscribers))
            countedSubscribers = count
        }
        if case .draining = state, scheduler.waitingCount == 0, hasNoPendingAnswers {
            state = .drained
            requestLog?.reportOmitted(at: MonotonicTime(nanoseconds: .max))
            node.handlerDrained()
        }
    }
}
