package import Primitives
package import SystemIO
package import Wire

/// A node's connections with its peers. Each peer has two, one in each direction, and the node that
/// connects is the one that sends. Both ends prove that they know the cluster's secret before any
/// frame is read. Lost connections are reopened. Every queue is bounded. Frames that don't fit are
/// dropped, as on any network, and Raft and forwarded requests allow for that.
///
/// Everything happens on the loop's thread. The owner calls `flush` once after each iteration, so
/// that the frames of an iteration are sent with one system call per peer.
package final class PeerMesh {
    private let context: MeshContext
    private let outgoing: OutgoingLinks
    private let acceptor: PeerAcceptor

    /// Begins to accept and open connections. The receiver is called from the next iteration on.
    /// Throws if the kernel's limit on watches is reached.
    /// - Parameters:
    ///   - random: used only for the jitter of waits. Nonces come from the system.
    ///   - receiver: not retained. It must live as long as the mesh.
    package init(
        loop: EventLoop, configuration: PeerMeshConfiguration,
        listener: consuming ListeningSocket, random: PRNG, receiver: any PeerReceiver
    ) throws(SystemError) {
        context = MeshContext(
            loop: loop, configuration: configuration, port: listener.address.port,
            random: random, receiver: receiver)
        outgoing = OutgoingLinks(context: context)
        acceptor = try PeerAcceptor(listener, context: context, outgoing: outgoing)
        setPeers(configuration.peers)
    }

    deinit { close() }

    /// Where this node listens for its peers.
    package var address: SocketAddress { acceptor.address }

    /// How this node's log began. New connections with nodes whose logs began differently are
    /// rejected; existing connections are kept.
    package var origin: LogOrigin {
        get { context.origin }
        set { context.origin = newValue }
    }

    package var counters: PeerCounters { context.counters }

    /// Sets the other members, excluding this node. Links to former members are closed, and their
    /// queued frames are dropped. A member's new addresses are used once its connection is lost.
    ///
    /// Non-members are answered for as long as they are connected to this node, because they may be
    /// members that this node's log doesn't name yet.
    package func setPeers(_ peers: [PeerEndpoint]) {
        outgoing.setPeers(peers) { acceptor.hasConnection(from: $0) }
    }

    /// The peer's incarnation on the outgoing link, or nil if it isn't connected.
    package func instance(of peer: NodeID) -> NodeInstance? { outgoing.link(to: peer)?.instance }

    /// How many members frames can be sent to now.
    package var connectedPeers: Int { outgoing.openCount }

    /// Encodes a frame, with the current wall-clock time, for the next flush. Frames of one kind
    /// arrive in order or not at all. Heartbeats, votes and responses overtake appends and
    /// forwarded requests.
    @discardableResult
    package func send(_ frame: PeerFrame, to peer: NodeID) -> SendOutcome {
        let outcome = outgoing.link(to: peer)?.send(frame) ?? .dropped(.notConnected)
        switch outcome {
        case .queued: context.counters.framesSent += 1
        case .dropped(.notConnected): context.counters.framesUnconnected += 1
        case .dropped(.queueFull): context.counters.framesShed += 1
        case .dropped(.tooLong): context.counters.framesTooLong += 1
        }
        return outcome
    }

    /// Sends a frame to all connected nodes. That includes non-members, because a node closes a
    /// connection on which nothing arrives (`PeerLimits.silenceTimeout`).
    package func sendToAll(_ frame: PeerFrame) {
        for node in outgoing.connected { send(frame, to: node) }
    }

    /// Sends the queued frames.
    package func flush() {
        outgoing.flush()
    }

    /// Closes all connections, drops the frames that wait, and doesn't tell the receiver.
    package func close() {
        outgoing.close()
        acceptor.close()
    }
}

/// The state that all connections of a `PeerMesh` share.
final class MeshContext {
    let loop: EventLoop
    let identity: NodeIdentity
    var origin: LogOrigin
    let secret: ClusterSecret
    let limits: PeerLimits
    /// The port at which this node listens for its peers.
    let port: UInt16
    /// The receiver owns the mesh.
    unowned let receiver: any PeerReceiver
    var counters = PeerCounters()
    var random: PRNG
    /// Its size limits what one connection receives in one iteration.
    var receiveBuffer = [UInt8](repeating: 0, count: FrameHeader.bodyBytesMax)
    private var secureRandom = SecureRandom()

    init(
        loop: EventLoop, configuration: PeerMeshConfiguration, port: UInt16, random: PRNG,
        receiver: any PeerReceiver
    ) {
        self.loop = loop
        identity = configuration.identity
        origin = configuration.origin
        secret = configuration.secret
        limits = configuration.limits
        self.port = port
        self.random = random
        self.receiver = receiver
    }

    func nonce() -> HandshakeNonce { HandshakeNonce(secureRandom.nextUInt128()) }
}
