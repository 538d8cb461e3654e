import API
import NodeCore
import Primitives
import SystemIO
import Wire

// An HTTP thread's side of the connection to the node. A request handler on such a thread can't
// call the node, so its calls travel through the node's mailboxes.

/// A message to the node from a request handler on another thread.
enum NodeRequest: Sendable {
    case submit(ClientRequest)
    case forward(ForwardRequest, to: NodeID)
    case backUp(BackupRequest)

    /// The request's priority, which decides how early it is refused under load. A forwarded
    /// request gets the highest, because it may be a payment.
    fileprivate var priority: RequestPriority {
        switch self {
        case .submit(let request): request.operation.priority
        case .forward: .payment
        case .backUp: .backOffice
        }
    }
}

/// The node's proxy for a request handler on another thread. The requests from one iteration of the
/// handler's loop are sent with one `post`.
final class NodeLink: NodeInterface, ForwardingPeers {
    private let mailboxes: NodeMailboxes
    private var outgoing: [NodeRequest] = []
    /// Unlike requests, these are never refused.
    private var reports: [NodeMessage] = []

    init(_ mailboxes: NodeMailboxes) { self.mailboxes = mailboxes }

    func submit(_ request: ClientRequest) { outgoing.append(.submit(request)) }

    func forward(_ request: ForwardRequest, to leader: NodeID) {
        outgoing.append(.forward(request, to: leader))
    }

    func backUp(_ backup: BackupRequest) { outgoing.append(.backUp(backup)) }

    func handlerDrained() { report(.handlerDrained) }

    func answer(_ response: ForwardResponse, to peer: NodeID) {
        report(.answer(response, to: peer))
    }

    func report(_ message: NodeMessage) { reports.append(message) }

    /// Whether nothing waits for the next `post`.
    var isEmpty: Bool { outgoing.isEmpty && reports.isEmpty }

    /// Sends everything to the node. Requests that don't fit are refused at once, without effect.
    func post(for handler: RequestHandler) {
        // The mailbox has a quarter more space than `requestsMax`, which only payments may use.
        let capacity = mailboxes.requests.capacity
        if mailboxes.requests.offer(
            contentsOf: outgoing, leaving: capacity - mailboxes.requestsMax)
        {
            outgoing.removeAll(keepingCapacity: true)
        } else {
            // The whole batch doesn't fit, so offer each request by itself. A request of lower
            // priority may fill less of the mailbox, and so is refused first.
            let batch = outgoing
            outgoing = []
            for request in batch {
                let share = request.priority.share(of: mailboxes.requestsMax)
                if !mailboxes.requests.offer(request, leaving: capacity - share) {
                    refuse(request, handler)
                }
            }
        }
        if mailboxes.node.offer(contentsOf: reports) { reports.removeAll(keepingCapacity: true) }
    }

    private func refuse(_ request: NodeRequest, _ handler: RequestHandler) {
        switch request {
        case .submit(let request):
            handler.receiveReply(
                Reply(id: request.id, answer: .unavailable(.overloaded), freshAsOf: nil))
        case .forward(let request, _):
            handler.notForwarded(RequestID(request.id), .overloaded)
        case .backUp(let backup):
            backup.refuse(.unavailable)
        }
    }
}
