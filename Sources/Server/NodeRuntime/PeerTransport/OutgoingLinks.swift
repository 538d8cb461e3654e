import Primitives
import SystemIO
import Wire

/// A peer that has a connection to this node.
struct InboundPeer {
    let instance: NodeInstance
    /// The address that the peer says it listens at, if any. It matters if the peer is a leader
    /// that has moved. Its new address is in the Raft log, but this node gets those entries only
    /// after it has answered the leader.
    let address: SocketAddress?
}

/// This node's links to the other members, and to non-members that are connected to it.
final class OutgoingLinks {
    private let context: MeshContext
    private var members: [OutgoingLink] = []
    /// Each exists for as long as its peer is connected to this node.
    private var nonMembers: [OutgoingLink] = []
    private var inbound: [NodeID: InboundPeer] = [:]

    init(context: MeshContext) { self.context = context }

    /// Connects to new members and closes the links to former ones. A former member that is still
    /// connected to this node keeps its link, because a removed leader has to learn that its
    /// removal is committed.
    func setPeers(_ peers: [PeerEndpoint], isInbound: (NodeID) -> Bool) {
        var former = members + nonMembers
        members = []
        for peer in peers {
            invariant(peer.node != context.identity.node, "node \(peer.node) is its own peer")
            if let index = former.firstIndex(where: { $0.peer.node == peer.node }) {
                let link = former.remove(at: index)
                link.setAddresses(peer.addresses)
                members.append(link)
            } else {
                members.append(
                    OutgoingLink(to: peer, inbound: inbound[peer.node], context: context))
            }
        }
        nonMembers = former.filter { isInbound($0.peer.node) }
        for link in former where !isInbound(link.peer.node) { link.close() }
    }

    /// The link to a node, if there is one. It need not be open.
    func link(to node: NodeID) -> OutgoingLink? {
        members.first { $0.peer.node == node } ?? nonMembers.first { $0.peer.node == node }
    }

    /// A peer has connected to this node.
    func peerConnected(_ peer: InboundPeer) {
        let node = peer.instance.node
        inbound[node] = peer
        if let link = link(to: node) {
            link.peerConnected(peer)
        } else if let address = peer.address {
            let endpoint = PeerEndpoint(node: node, addresses: [address])
            nonMembers.append(OutgoingLink(to: endpoint, inbound: peer, context: context))
        }
    }

    /// A peer's connection to this node has ended.
    func peerDisconnected(_ node: NodeID) {
        inbound[node] = nil
        link(to: node)?.peerDisconnected()
        for link in nonMembers where link.peer.node == node { link.close() }
        nonMembers.removeAll { $0.peer.node == node }
    }

    /// The nodes that frames can be sent to now, non-members included.
    var connected: [NodeID] {
        (members + nonMembers).filter(\.isOpen).map(\.peer.node)
    }

    /// How many members frames can be sent to now.
    var openCount: Int { members.count { $0.isOpen } }

    func flush() {
        for link in members { link.flush() }
        for link in nonMembers { link.flush() }
    }

    func close() {
        for link in members + nonMembers { link.close() }
        members = []
        nonMembers = []
        inbound = [:]
    }
}
