import API
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

// Handles messages from other nodes, and changes in their connections.
extension Node: ForwardingPeers {
    func answer(_ response: ForwardResponse, to peer: NodeID) {
        mesh?.send(.forwardResponse(response), to: peer)
    }
}

extension Node {
    /// Twice the interval of gossip, the status message that every node sends to its peers.
    private static let formerLeaderSilenceMax = Milliseconds(500)

    /// Tells the request handlers who leads.
    ///
    /// The handlers may have forwarded requests to the former leader. If it is alive, it still
    /// answers them. If it is dead, its connections take seconds to time out. So a peer that sends
    /// no gossip soon after the change counts as lost. Its requests are given up, and their clients
    /// can retry with the new leader.
    func announce(leader: NodeID) {
        for handler in handlers { handler.leaderDidChange(leader) }
        let announcedAt = loop.now
        loop.schedule(after: Self.formerLeaderSilenceMax) { [weak self] in
            guard let self else { return }
            for (peer, arrival) in gossipArrivals where peer != leader && arrival < announcedAt {
                for handler in handlers { handler.peerWasLost(peer) }
            }
        }
    }
}

extension Node: PeerReceiver {
    func isMember(_ instance: NodeInstance) -> Bool {
        membership.isBootstrapped && membership.hasMember(instance)
    }

    func receiveFrame(_ frame: PeerFrame, from peer: NodeInstance, clock: WallTime) {
        switch frame {
        case .raft(let message):
            handle(.message(message, from: peer, clock: clock))
        case .gossip(let gossip):
            gossipArrivals[peer.node] = loop.now
            handle(.gossip(gossip, from: peer, clock: clock))
        case .health(let report):
            guard isMember(peer) else { return }
            health.use { $0.post(report, isFirstHand: false, at: loop.instant) }
        // The snapshot thread's mailbox may drop these two, because a stalled download asks again.
        case .snapshotRequest(let part):
            guard core.givesSnapshot(to: peer.node) else { return }
            _ = snapshotInbox.offer(.serve(part, to: peer.node))
        case .snapshotPiece(let piece):
            _ = snapshotInbox.offer(.store(piece))
        case .forwardRequest(let request):
            // While the node runs, `forwards` may pick an HTTP thread for the request. A node that
            // is ending keeps it on this thread, because it may exit before another thread has
            // answered.
            let httpThread: (any HandlerInterface)? = isRunning ? forwards.link(for: request) : nil
            (httpThread ?? handler)?.receiveForward(request, from: peer.node, at: loop.now)
        case .forwardResponse(let response):
            handler(of: RequestID(response.id))?.receiveForwardResponse(response)
        }
    }

    func peerConnected(_ session: PeerSession, _ direction: PeerDirection) {
        if direction == .receiving { endIfClusterExists(against: session.peerOrigin) }
        logger.info(
            "peer connected", ["peer": "\(session.peer)", "direction": "\(direction.name)"])
        handle(.connected(session.peerInstance, bootstrapNode: session.peerOrigin.bootstrapNode))
        if direction == .sending { handle(.linkOpened(session.peer)) }
    }

    func peerLost(_ peer: NodeID, _ direction: PeerDirection, _ loss: PeerLoss) {
        for handler in handlers { handler.peerWasLost(peer) }
        if direction == .receiving, loss != .replaced { handle(.disconnected(peer)) }
        logger.warn(
            "peer lost",
            ["peer": "\(peer)", "direction": "\(direction.name)", "reason": "\(loss)"])
    }

    func dialFailed(_ peer: NodeID, at address: SocketAddress, _ error: PeerConnectionError) {
        logger.warn(
            "peer can't be reached",
            ["peer": "\(peer)", "address": "\(address)", "reason": "\(error)"])
    }

    func peerRejected(
        _ error: PeerConnectionError, from address: SocketAddress?, suppressed: Int
    ) {
        // The peer has this cluster's id, but its log began differently. This node may have founded
        // the cluster a second time.
        if case .handshake(.otherOrigin(let others)) = error {
            endIfClusterExists(against: others)
        }
        // The peer is a node of the cluster that this one was restored from, and still runs.
        if case .handshake(.wrongCluster(_, _, let founder?)) = error, let address,
            core.inventory.continuesCluster(foundedBy: founder)
        {
            checks.didHearOldNode(at: address, now: loop.now)
        }
        let count = refusalLogThrottle.admit("\(error)", count: suppressed + 1, at: loop.now)
        guard let count else { return }
        logger.warn(
            "connection refused",
            [
                "address": "\(address.map { "\($0)" } ?? "gone")", "reason": "\(error)",
                "untold": .integer(Int64(count - 1)),
            ])
    }
}

extension PeerDirection {
    fileprivate var name: String {
        switch self {
        case .sending: "sending"
        case .receiving: "receiving"
        }
    }
}
