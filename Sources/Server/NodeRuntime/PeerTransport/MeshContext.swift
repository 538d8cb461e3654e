import Primitives
import SystemIO
import Wire

/// The state that all connections of a mesh share.
final class MeshContext {
    let loop: EventLoop
    let identity: NodeIdentity
    var origin: LogOrigin
    let secret: ClusterSecret
    let limits: PeerLimits
    let versions: ProtocolVersionRange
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
        versions = configuration.versions
        self.port = port
        self.random = random
        self.receiver = receiver
    }

    func nonce() -> HandshakeNonce { HandshakeNonce(secureRandom.nextUInt128()) }
}
