import Primitives
import Raft
import Wire

/// The bytes that `c3733d7` sends: frames of every kind in both protocols, and the handshake.
enum GoldenFrames {
    struct Sample: Sendable {
        let name: String
        let bytes: [UInt8]
    }

    static let samples: [Sample] = {
        let key = SipHash.Key([UInt8](0..<16))
        return frames(.checksum(FrameSamples.seed), "protocol 4") + frames(.code(key), "protocol 5")
            + handshake(.firstRelease, "protocol 4")
            + handshake(ProtocolVersionRange(oldest: 4, newest: 5), "protocol 5")
    }()

    private static func frames(_ protection: FrameProtection, _ version: String) -> [Sample] {
        var codes = FrameCodes(protection)
        return (1...3 as ClosedRange<UInt64>).flatMap { seed in
            var samples = FrameSamples(seed: seed)
            return samples.frames(protection).enumerated().map { number, sample in
                var bytes = sample.bytes
                codes.writeCode(into: &bytes)
                return Sample(
                    name: "c3733d7 \(version), \(kind(of: sample.frame)) \(seed).\(number)",
                    bytes: bytes)
            }
        }
    }

    private static func kind(of frame: PeerFrame) -> String {
        let content = Mirror(reflecting: frame).children.first
        guard case .raft = frame, let message = content?.value else { return content?.label ?? "" }
        return Mirror(reflecting: message).children.first?.label ?? ""
    }

    /// The handshake of node 1, which dials, with node 2: hello, challenge, proof.
    private static func handshake(
        _ versions: ProtocolVersionRange, _ version: String
    ) -> [Sample] {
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
            nonce: HandshakeNonce(11), versions: versions)
        var acceptor = Handshake.accept(
            as: node(2), origin: origin, secret: secret, nonce: HandshakeNonce(22),
            versions: versions)
        let challenge = hello.flatMap { acceptor.advanceHandshake([$0]).bytes }
        let proof = challenge.flatMap { initiator.advanceHandshake([$0]).bytes }
        return [("hello", hello), ("challenge", challenge), ("proof", proof)].map {
            Sample(name: "c3733d7 \(version), \($0)", bytes: $1)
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
