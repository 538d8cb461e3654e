import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import SystemIO
import Wire

// The node's side of the connection to its HTTP threads: the messages that it sends to their
// request handlers, and the choice of a thread for a forwarded request.

/// The calls of `HandlerInterface`, as messages to a request handler on another thread.
enum HandlerMessage: Sendable {
    case reply(Reply)
    case forward(ForwardRequest, from: NodeID, at: MonotonicTime)
    case forwardAnswered(ForwardResponse)
    case notForwarded(RequestID)
    case lost(NodeID)
    case abandon
    case leads(NodeID)
    case paymentForm(PaymentForm)
    case keys(Keyring)
    case keyStanding(KeyStanding)
    case view(ClusterView)
    case announceEnd(in: Milliseconds)
    case drain
}

/// The node's proxy for a request handler on another thread. It collects an iteration's messages,
/// and sends them in one batch.
final class HandlerLink: HandlerInterface {
    private let inbox: Mailbox<HandlerMessage>
    private var outgoing: [HandlerMessage] = []
    private var countAtFlush = 0

    init(_ inbox: Mailbox<HandlerMessage>) { self.inbox = inbox }

    /// About how many messages the request handler has yet to take.
    var waitingCount: Int { countAtFlush + outgoing.count }

    func receiveReply(_ reply: Reply) { outgoing.append(.reply(reply)) }
    func receiveForward(_ forward: ForwardRequest, from peer: NodeID, at arrival: MonotonicTime) {
        outgoing.append(.forward(forward, from: peer, at: arrival))
    }
    func receiveForwardResponse(_ response: ForwardResponse) {
        outgoing.append(.forwardAnswered(response))
    }
    func notForwarded(_ request: RequestID) { outgoing.append(.notForwarded(request)) }
    func peerWasLost(_ peer: NodeID) { outgoing.append(.lost(peer)) }
    func abandon() { outgoing.append(.abandon) }
    func leaderDidChange(_ leader: NodeID) { outgoing.append(.leads(leader)) }
    func learn(_ form: PaymentForm) { outgoing.append(.paymentForm(form)) }
    func learn(_ keyring: Keyring) { outgoing.append(.keys(keyring)) }
    func learn(_ standing: KeyStanding) { outgoing.append(.keyStanding(standing)) }
    func learn(_ view: ClusterView) { outgoing.append(.view(view)) }
    func announceEnd(in delay: Milliseconds) { outgoing.append(.announceEnd(in: delay)) }
    func drain() { outgoing.append(.drain) }

    /// Messages that don't fit wait for a later iteration, so an answer is never dropped. Their
    /// number is bounded by the requests in progress.
    func flush() {
        if inbox.offer(contentsOf: outgoing) {
            outgoing.removeAll(keepingCapacity: true)
        } else {
            let acceptedCount = outgoing.prefix { inbox.offer($0) }.count
            outgoing.removeFirst(acceptedCount)
        }
        countAtFlush = inbox.count
    }
}

extension RequestHandler {
    /// Performs the call that was made at the node's end of the link.
    func take(_ message: HandlerMessage) {
        switch message {
        case .reply(let reply): receiveReply(reply)
        case .forward(let request, let peer, let arrival):
            receiveForward(request, from: peer, at: arrival)
        case .forwardAnswered(let response): receiveForwardResponse(response)
        case .notForwarded(let request): notForwarded(request)
        case .lost(let peer): peerWasLost(peer)
        case .abandon: abandon()
        case .leads(let leader): leaderDidChange(leader)
        case .paymentForm(let form): learn(form)
        case .keys(let keyring): learn(keyring)
        case .keyStanding(let standing): learn(standing)
        case .view(let view): learn(view)
        case .announceEnd(let delay): announceEnd(in: delay)
        case .drain: drain()
        }
    }
}

/// Spreads the requests that peers forward to this leader over its HTTP threads. With three nodes
/// behind a load balancer, two thirds of all writes arrive this way. Parsing and answering them
/// would cost the node's thread more than deciding them.
///
/// Peers can't be told to wait, so the mailboxes must not grow with what they send. The node's own
/// request handler therefore keeps large requests, and those for a thread that is far behind.
struct ForwardRouter {
    private let links: [HandlerLink]
    private var count = 0

    /// A thread gets this many requests in a row, so that a small batch wakes only one thread.
    private static let runLength = 16
    private static let requestBytesMax = 8_192
    static let waitingMessagesMax = 8_192

    init(_ links: [HandlerLink]) { self.links = links }

    /// Nil if the request stays on the node's thread.
    mutating func link(for request: ForwardRequest) -> HandlerLink? {
        guard !links.isEmpty, request.payloadBytes <= Self.requestBytesMax else { return nil }
        // Round robin: with two threads, counts 0 to 15 go to the first, and 16 to 31 to the
        // second.
        count = (count + 1) % (Self.runLength * links.count)
        let link = links[count / Self.runLength]
        return link.waitingCount < Self.waitingMessagesMax ? link : nil
    }
}
