package import HTTPConnections
package import HTTPProtocol
package import PaymentProtocol
package import Primitives
package import SystemIO
package import Telemetry

/// Notifies Holdfast's nodes of payments and refunds, with signed webhooks. Each webhook reports
/// one event. An event goes to one node after another until one accepts it. After a round without
/// success, the pause before the next round doubles.
///
/// Events may be dropped, because the nodes also poll for what they are waiting for.
package final class PaymentNotifier {
    /// How a delivery ended.
    package enum Outcome: Hashable, Sendable {
        /// A node has accepted the event.
        case accepted
        /// No node accepted the event in any round, or too many events were outstanding.
        case dropped
    }

    private let loop: EventLoop
    private let secret: SavedSecret
    private let sender: WebhookSender
    private let nodes: [ServerURL]
    private var list: NodeListWatch?
    private let eventPrefix: String
    private let limits: WebhookLimits
    private var lastEvent: UInt64 = 0

    /// Events that no node has accepted yet.
    package private(set) var outstanding = 0
    private(set) var dropped = 0

    /// - Parameter eventPrefix: begins the ids of all events. It must be unique to this notifier.
    package init(
        loop: EventLoop, secret: SavedSecret, urls: [ServerURL], eventPrefix: String,
        limits: WebhookLimits = WebhookLimits()
    ) {
        self.loop = loop
        self.secret = secret
        self.eventPrefix = eventPrefix
        self.limits = limits
        nodes = urls
        sender = WebhookSender(
            loop: loop, receivers: urls, timeout: limits.timeout,
            connectionsMax: limits.connectionsMax, waitingMax: limits.outstandingMax)
        sender.avoidSilentNodes()
    }

    /// Begins to poll the configured nodes, and warns if too few of these addresses still lead to
    /// the cluster, as happens when nodes are replaced (see `NodeListWatch`).
    package func watchNodeList(logger: Logger) {
        list = NodeListWatch(
            loop: loop, nodes: nodes, program: "holdfast-payments",
            setting: "`--node` in /etc/holdfast-payments/settings"
        ) { logger.warn("the list of nodes is running out", ["reason": .string($0)]) }
    }

    /// Adds the header that nodes show in `/health`, after the words "Payments fail:".
    /// - Parameter incident: a problem of the program itself. It takes priority over a warning
    ///   about the list of nodes.
    package func addingIncident(_ incident: String? = nil, in response: HTTPResponse)
        -> HTTPResponse
    {
        let incident = incident ?? list?.incident.map { "their notices are at risk. \($0)" }
        guard let incident, let value = HTTPHeaderValue(incident) else { return response }
        var response = response
        response.headers.add("Holdfast-Problem", value)
        return response
    }

    /// Sends an event to the nodes.
    /// - Parameter completion: called once, perhaps before this returns.
    package func announce(
        _ event: PaymentEvent, completion: @escaping (Outcome) -> Void = { _ in }
    ) {
        guard !nodes.isEmpty else { return completion(.dropped) }
        guard outstanding < limits.outstandingMax else {
            dropped += 1
            return completion(.dropped)
        }
        outstanding += 1
        lastEvent += 1
        let body = event.body(id: "\(eventPrefix)_\(lastEvent)", at: loop.instant.wall)
        let message = WebhookSender.Message(body: body) { [unowned self] in
            WebhookSignature(body, secret: secret, at: loop.realWall).headers
        } retryDelay: { [unowned self] result, failures in
            // This closure returns the pause before the next attempt, or nil to stop. A round tries
            // each node once, without pauses. With three nodes, the fourth attempt ends with 1 full
            // round and 1 node tried in the next.
            let isAccepted = (try? result.get())?.isSuccess == true
            let (rounds, triedInRound) = (failures + 1).quotientAndRemainder(
                dividingBy: nodes.count)
            if !isAccepted, triedInRound > 0 { return .zero }
            if !isAccepted, rounds < limits.roundsMax { return limits.pause(afterRounds: rounds) }
            outstanding -= 1
            if !isAccepted { dropped += 1 }
            completion(isAccepted ? .accepted : .dropped)
            return nil
        }
        sender.deliver(message)
    }
}

/// Limits on the delivery of events to nodes.
package struct WebhookLimits: Hashable, Sendable {
    package var connectionsMax = 128
    /// Beyond this many undelivered events, new ones are dropped.
    package var outstandingMax = 16_384
    /// The timeout for one attempt.
    package var timeout = Milliseconds.seconds(5)
    /// How often all nodes are tried. The default lasts for some hours, once the pauses have their
    /// full length.
    package var roundsMax = 200
    package var pauseMin = Milliseconds(500)
    package var pauseDoublingsMax = 7
    package init() {}

    /// The pause before the next round: 500 ms, 1 s, 2 s, and so on up to 64 s.
    func pause(afterRounds rounds: Int) -> Milliseconds {
        Milliseconds(pauseMin.rawValue << Int64(min(rounds - 1, pauseDoublingsMax)))
    }
}
