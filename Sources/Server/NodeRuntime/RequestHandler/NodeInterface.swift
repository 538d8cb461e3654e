import Inventory
package import NodeCore
import PaymentProtocol
package import Primitives
package import Wire

// A request handler and its node call each other by two protocols, each of which has two
// implementations. On the node's own thread they are `Node` and `RequestHandler` themselves; for a
// request handler on another thread they are `NodeLink` and `HandlerLink`, the ends of a pair of
// mailboxes. No call returns anything: what comes of it is a call in the other direction, perhaps
// before the first one returns.

/// A node, as one of its request handlers sees it.
package protocol NodeInterface: AnyObject {
    /// Gives a request to the core: a reply comes.
    func submit(_ request: ClientRequest)
    /// Sends a request on to the leader: its answer comes, or the news that nothing was sent. The
    /// leader may also be lost, or never answer.
    func forward(_ request: ForwardRequest, to leader: NodeID)
    /// Makes a backup for a client: the request handler is told through the order itself.
    func backUp(_ order: BackupOrder)
    /// The request handler was told to drain, and owes nobody an answer any more.
    func handlerDrained()
}

/// One of a node's request handlers, as the node sees it.
protocol HandlerInterface: AnyObject {
    /// The core's answer to a request.
    func receiveReply(_ reply: Reply)
    /// The leader's answer to a request that was sent on.
    func receiveForwardResponse(_ response: ForwardResponse)
    /// There is no connection to the leader: the request was not sent on.
    func notForwarded(_ request: RequestID)
    /// The connection to a peer is lost: what it was sent may or may not have taken effect.
    func lost(_ peer: NodeID)
    /// The node answers nobody any more who has asked by now.
    func abandon()
    /// Somebody leads, in a term that has just begun.
    func leads(_ leader: NodeID)
    /// How the payment program's provider lets buyers pay.
    func learn(_ form: PaymentForm)
    /// The keys that the cluster has issued.
    func learn(_ keyring: Keyring)
    /// The node will drain after this time: `/readyz` says so at once, and connections end with an
    /// answer when half of it has passed. All else goes on.
    func announceEnd(in delay: Milliseconds)
    /// Takes no more connections, ends each one after what it has asked, and then says so.
    func drain()
    /// A turn of the node is over.
    func flush()
}

/// Who takes a request handler's answers to requests that peers have sent on.
protocol ForwardingPeers: AnyObject {
    func answer(_ response: ForwardResponse, to peer: NodeID)
}
