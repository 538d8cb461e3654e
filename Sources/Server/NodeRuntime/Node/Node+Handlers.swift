import NodeCore
import Primitives
import Wire

extension Node: NodeInterface {
    /// A node that can't trust its rows or its identity answers no client.
    func submit(_ request: ClientRequest) {
        switch phase {
        case .running, .leaving, .draining(_, .stopped):
            handle(.request(request))
            if case .administer(.flush) = request.operation { awaitFlush(request.id) }
        case .listening: refuse(request.id, .noLeader)
        case .draining, .quarantined, .ended:
            // Other nodes know a leader, but none can answer for this node.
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

    /// Nil for the node's own requests, and for invalid numbers from a peer.
    func handler(of request: RequestID) -> (any HandlerInterface)? {
        request.handler < handlers.count ? handlers[request.handler] : nil
    }
}
