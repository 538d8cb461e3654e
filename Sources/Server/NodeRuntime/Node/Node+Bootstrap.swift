import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

// Guards against a member that lost its data and was then initialised as the only node of a new
// cluster. It would found its own cluster and sell the same seats again. But the other members
// still connect to it, so it listens for a moment before it begins, and exits if one does.
//
// The *bootstrap node* is the member that began a cluster's log. Two logs with different bootstrap
// nodes have nothing in common.
extension Node {
    /// The longest that a member takes to redial this node, even after an unanswered attempt.
    private static var listeningTime: Milliseconds {
        let limits = PeerLimits()
        return limits.handshakeTimeout + limits.backoffMax + Milliseconds(300)
    }

    private var isOnlyMember: Bool { membership.members.count == 1 }

    /// Gives other members a moment to connect before a single-node cluster begins.
    func listenBeforeBootstrap() {
        guard isOnlyMember, !membership.isBootstrapped, devClock == nil else { return }
        phase = .listening(until: loop.now + Self.listeningTime)
    }

    /// Restarts a node that waits to join a cluster, after `holdfast init --new-cluster` has told
    /// it to found one. `DataDirectory.foundClusterIfRequested` does that during the startup.
    func foundCluster() {
        guard membership.members.isEmpty, isRunning else { return }
        logger.info("restarting to create a cluster, as requested")
        end(.restart)
    }

    /// Passes the bootstrap node from the log to the mesh, whose handshakes then reject peers with
    /// another one. It never changes.
    func learnBootstrapNode() {
        guard let mesh, mesh.origin.bootstrapNode == nil,
            let bootstrapNode = core.raft.bootstrapNode
        else { return }
        mesh.origin.bootstrapNode = bootstrapNode
    }

    /// Ends a single-node cluster if a peer with the same cluster id shows that the cluster already
    /// exists. `others` is how that peer's log began.
    func endIfClusterExists(against others: LogOrigin) {
        guard isOnlyMember, let mesh else { return }
        // If this node hasn't begun its log yet, it only exits. If it has, it may have sold seats
        // already, so it ends as `disowned`, which keeps it from starting with these files again.
        if !membership.isBootstrapped {
            // A node that has yet to join a cluster, perhaps this one, proves nothing.
            let peerHasCluster = others.bootstrapNode != nil || others.members != .none
            guard peerHasCluster else { return }
            logger.error(
                "this cluster exists; delete wal, shards, identity and run `holdfast init --join`",
                ["others": "\(others)"])
            end(.failed)
        } else if let bootstrapNode = others.bootstrapNode,
            bootstrapNode != mesh.origin.bootstrapNode
        {
            logger.error(
                "this cluster exists without this node's data",
                ["others": "\(others)", "own": "\(mesh.origin)"])
            end(.disowned)
        }
    }
}
