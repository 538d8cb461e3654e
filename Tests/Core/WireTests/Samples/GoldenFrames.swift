import Primitives
import Raft
import Wire

/// The bytes that `d1aa91a` sends: frames of every kind, and the handshake.
enum GoldenFrames {
    struct Sample: Sendable {
        let name: String
        let bytes: [UInt8]
    }

    static let samples = frames() + handshake()

    private static func frames() -> [Sample] {
        var codes = FrameCodes(key: FrameSamples.key)
        return (1...3 as ClosedRange<UInt64>).flatMap { seed in
            var samples = FrameSamples(seed: seed)
            return samples.frames().enumerated().map { number, sample in
                var bytes = sample.bytes
                codes.writeCode(into: &bytes)
                return Sample(
                    name: "d1aa91a protocol 11, \(kind(of: sample.frame)) \(seed).\(number)",
                    bytes: bytes)
            }
        }
    }

    private static func kind(of frame: PeerFrame) -> String {
        let content = Mirror(reflecting: frame).children.first
        guard case .raft = frame, let message = content?.value else { return content?.label ?? "" }
        return Mirror(reflecting: message).children.first?.label ?? ""
    }

    /// The handshake of node 1, which dials, with node 2: hello, challenge, proof. Node 1 offers
    /// the versions of 0.7.0, and node 2 those of this program.
    private static func handshake() -> [Sample] {
        func node(_ id: UInt16) -> NodeIdentity {
            NodeIdentity(
                cluster: ClusterID(0xC1), group: .first, node: NodeID(id),
                incarnation: Incarnation(UInt64(id) * 100))
        }
        guard let members = BootstrapMembers([NodeID(1), NodeID(2), NodeID(3)]) else { return [] }
        let origin = LogOrigin(
            members, shardCount: 8, bootstrapNode: NodeInstance(NodeID(1), Incarnation(100)))
        let secret = ClusterSecret(Array("a secret of the cluster".utf8))
        var (initiator, hello) = Handshake.initiate(
            from: node(1), origin: origin, to: NodeID(2), secret: secret,
            nonce: HandshakeNonce(11), versions: ProtocolVersionRange(oldest: 4, newest: 11))
        var acceptor = Handshake.accept(
            as: node(2), origin: origin, secret: secret, nonce: HandshakeNonce(22))
        let challenge = hello.flatMap { acceptor.advanceHandshake([$0]).bytes }
        let proof = challenge.flatMap { initiator.advanceHandshake([$0]).bytes }
        return [("hello", hello), ("challenge", challenge), ("proof", proof)].map {
            Sample(name: "d1aa91a protocol 11, \($0)", bytes: $1)
        }
    }
}

extension HandshakeStep {
    /// The bytes that the other node receives.
    var bytes: [UInt8] {
        switch self {
        case .proceed(let bytes), .established(_, let bytes), .failed(_, let bytes): bytes
        }
    }
}
