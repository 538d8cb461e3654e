import Inventory
package import NodeCore
import PaymentProtocol
package import Primitives
package import Wire

// A request handler and its node call each other through two protocols, each with two
// implementations. On the node's own thread, these are `Node` and `RequestHandler`. For a request
// handler on another thread, they are `NodeLink` and `HandlerLink`, the ends of a pair of
// mailboxes. No call returns a value. Its result is a call in the other direction, which may happen
// before the first call returns.

/// A node, as one of its request handlers sees it.
package protocol NodeInterface: AnyObject {
    /// Submits a request to the core. A reply follows.
    func submit(_ request: ClientRequest)
    /// Forwards a request to the leader. Its answer follows, or a notice that nothing was sent. The
    /// leader may also be lost, or never answer.
    func forward(_ request: ForwardRequest, to leader: NodeID)
    /// Creates a backup for a client. The request itself carries the result to the request handler.
    func backUp(_ backup: BackupRequest)
    /// The request handler has finished draining, and owes no more answers.
    func handlerDrained()
}

/// One of a node's request handlers, as the node sees it.
protocol HandlerInterface: AnyObject {
    /// The core's answer to a request.
    func receiveReply(_ reply: Reply)
    /// A client's request that a peer has forwarded to this node.
    func receiveForward(_ forward: ForwardRequest, from peer: NodeID, at arrival: MonotonicTime)
    /// The leader's answer to a forwarded request.
    func receiveForwardResponse(_ response: ForwardResponse)
    /// The request wasn't forwarded, because there is no connection to the leader.
    func notForwarded(_ request: RequestID)
    /// The connection to a peer is lost. Requests sent to it may or may not have taken effect.
    func peerWasLost(_ peer: NodeID)
    /// The node won't answer any of the pending requests.
    func abandon()
    /// A new term has a leader.
    func leaderDidChange(_ leader: NodeID)
    /// How the payment program's provider lets buyers pay.
    func learn(_ form: PaymentForm)
    /// The keys that the cluster has issued.
    func learn(_ keyring: Keyring)
    func learn(_ standing: KeyStanding)
    /// The current term and the correction of this machine's clock.
    func learn(_ view: ClusterView)
    /// The node will drain after this delay. `/readyz` reports that at once, and after half of the
    /// delay, connections close with their next answer. Everything else continues.
    func announceEnd(in delay: Milliseconds)
    /// Stops accepting connections, closes each one after its pending requests, and reports when
    /// done.
    func drain()
    /// An iteration of the node is over.
    func flush()
}

/// Receives a request handler's answers to requests that peers forwarded.
protocol ForwardingPeers: AnyObject {
    func answer(_ response: ForwardResponse, to peer: NodeID)
}

/// The calls that the request handlers make to their node.
extension Node: NodeInterface {
    /// Passes a request to the core. A node that is ending after a failure refuses it, and so does
    /// one that hasn't begun yet.
    func submit(_ request: ClientRequest) {
        switch phase {
        case .running, .leaving, .draining(_, .stopped):
            handle(.request(request))
            if case .administer(.flush) = request.operation { awaitFlush(request.id) }
        case .listening: refuse(request.id, .noLeader)
        case .draining, .quarantined, .ended:
            // `noLeader` makes the client try another node. That is no use for an administrative
            // request, which is about this node.
            if case .administer = request.operation { return refuse(request.id, .ending) }
            refuse(request.id, .noLeader)
        }
    }

    func forward(_ request: ForwardRequest, to leader: NodeID) {
        if case .queued? = mesh?.send(.forwardRequest(request), to: leader) { return }
        let id = RequestID(request.id)
        handler(of: id)?.notForwarded(id)
    }

    func handlerDrained() { handlersToDrain -= 1 }

    /// The handler that owns a request. Nil for the node's own requests, and for invalid numbers
    /// from a peer.
    func handler(of request: RequestID) -> (any HandlerInterface)? {
        request.handler < handlers.count ? handlers[request.handler] : nil
    }
}
