package import Primitives
package import SystemIO
package import Wire

/// A member of the cluster, and the addresses at which it may listen for its peers.
package struct PeerEndpoint: Hashable, Sendable {
    package var node: NodeID
    /// In the order in which they are tried, at least one.
    package var addresses: [SocketAddress]
    package init(node: NodeID, addresses: [SocketAddress]) {
        self.node = node
        self.addresses = addresses
    }
}

/// A mesh's settings for this node and its peers.
package struct PeerMeshConfiguration: Sendable {
    package var identity: NodeIdentity
    /// How this node's log began. Peers whose logs began differently are rejected.
    package var origin: LogOrigin
    package var secret: ClusterSecret
    /// The other members, excluding this node.
    package var peers: [PeerEndpoint]
    package var limits: PeerLimits

    package init(
        identity: NodeIdentity, origin: LogOrigin, secret: ClusterSecret,
        peers: [PeerEndpoint], limits: PeerLimits = PeerLimits()
    ) {
        self.identity = identity
        self.origin = origin
        self.secret = secret
        self.peers = peers
        self.limits = limits
    }
}

/// Size and time limits for peers and for unauthenticated connections.
package struct PeerLimits: Hashable, Sendable {
    /// The limit on bytes of appends and short forwarded requests that wait for one peer. Long
    /// forwarded requests have a limit of their own, `ForwardSender.waitingBytesMax`.
    package var bulkBytesMax = 8 << 20
    /// Space reserved for small frames, so that heartbeats, votes and responses are still sent when
    /// `bulkBytesMax` is used up.
    package var urgentBytesMax = 256 << 10
    /// The first wait after a failed connection; it doubles up to `backoffMax`.
    package var backoffMin = Milliseconds(50)
    package var backoffMax = Milliseconds.seconds(1)
    /// From connecting or accepting until the other end is authenticated.
    package var handshakeTimeout = Milliseconds.seconds(2)
    /// An incoming connection is closed after this long without a byte. An outgoing one is closed
    /// after as long without a receipt, or without the kernel's acknowledgement. Peers must send
    /// more often than this.
    package var silenceTimeout = Milliseconds.seconds(5)
    /// The shortest time between two receipts on a connection. A receipt is a single byte by which
    /// the receiver shows that it still reads.
    package var receiptInterval = Milliseconds(200)
    /// If a peer was heard this recently, another incarnation of it (the same node id with other
    /// data) is rejected, unless that one is a member and the connected one is not.
    package var presenceTimeout = Milliseconds.seconds(1)
    /// The limit on unauthenticated connections. Another one closes the oldest.
    package var unauthenticatedMax = 32
    package init() {}
}
