// The handshake with which every connection between two nodes begins. Each end proves that it knows
// the cluster's secret, and they agree on a protocol version. `HandshakeMessage.swift` has the
// bytes. Like the rest of the core, this does no I/O.

package import Primitives

/// The secret that only the nodes of a cluster know.
package struct ClusterSecret: Sendable {
    /// The first is this node's own. While the secret is being changed, peers may still have the
    /// old one, or already have the new one. Invisible characters that an editor may have added are
    /// left out (`SavedSecret`).
    fileprivate let keys: [[UInt8]]

    /// Each has at least 16 bytes, which the configuration's reader checks.
    package init(_ own: SavedSecret, or other: SavedSecret? = nil) {
        let saved = [own] + [other].compactMap(\.self)
        for secret in saved {
            invariant(secret.bytes.count >= 16, "a cluster secret of \(secret.bytes.count) bytes")
        }
        keys = saved.map(\.text)
    }

    package init(_ bytes: [UInt8]) { self.init(SavedSecret(file: bytes)) }
}

/// The result of a handshake: the other end knows the secret and claims to be `peer`.
package struct PeerSession: Hashable, Sendable {
    package var local: NodeIdentity
    package var peer: NodeID
    package var peerIncarnation: Incarnation
    package var peerOrigin: LogOrigin
    package var version: UInt8
    /// Authenticates the frames on this connection, which all come from the initiator.
    package var frameKey: SipHash.Key
    /// The port on which the peer listens for its peers. 0 if the peer's hello doesn't say, or if
    /// this node has dialled the peer.
    package var peerPort: UInt16

    package var peerInstance: NodeInstance { NodeInstance(peer, peerIncarnation) }

    /// The acceptor acknowledges arriving bytes now and then with this byte, ASCII's ACK, so that
    /// the initiator notices a dead connection. It needs no authentication code, because a forged
    /// receipt only keeps a dead connection open, and anyone who can forge one can also block the
    /// next connection.
    package static let receipt: UInt8 = 0x06
}

/// Why a handshake failed. Send what is to be sent, then close the connection.
package enum HandshakeError: Error, Hashable, Sendable {
    /// Not a handshake message, or not the expected one.
    case malformed
    case unsupportedVersions(ProtocolVersionRange)
    /// The other end claims to be of another cluster or group, but has proven nothing. The case is
    /// `indirect` because Swift 6.3 misaligns enums with a 128-bit payload when it passes them by
    /// value, which crashes debug builds.
    indirect case wrongCluster(ClusterID, GroupID, bootstrapNode: NodeInstance? = nil)
    /// The other end has proven that it knows the secret, but its log began differently (see
    /// `BootstrapMembers`).
    case otherOrigin(LogOrigin)
    case wrongSecret
    /// Not the node that was dialled, a dial meant for another node, or this node itself.
    case unexpectedNode(NodeID)
    /// The other end has rejected this node. It has proven nothing, so this is worth at most a line
    /// in the log.
    case rejected(HandshakeRejection)
}

extension HandshakeError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .malformed: "does not speak this protocol"
        case .unsupportedVersions(let versions)
        where versions.newest < ProtocolVersionRange.supported.oldest:
            "speaks only peer protocol \(versions), which is too old; "
                + ProtocolVersionRange.upgradeAdvice
        case .unsupportedVersions(let versions):
            "speaks only peer protocol \(versions), which is too new; upgrade this node"
        case .wrongCluster(let cluster, let group, _):
            "belongs to cluster \(cluster.hex), group \(group.rawValue)"
        case .otherOrigin(let origin):
            "has a log with a different origin (members \(origin)). Compare `members` and `shards` "
                + "on all nodes. Restore a cluster from the same backup on all nodes, with the "
                + "same --repair or --open, and again if only some restores set the clock back. "
                + "To add a node to an existing cluster, or to bring one back to a restored "
                + "cluster, initialise it with --join"
        case .wrongSecret: "has a different cluster secret"
        case .unexpectedNode(let node): "is or expects node \(node), unlike the configuration"
        case .rejected(let reason): "rejected this node: \(reason)"
        }
    }
}

/// The connection's next step.
package enum HandshakeStep: Hashable, Sendable {
    /// Send these bytes, if any, then read at most `bytesWanted`.
    case proceed(send: [UInt8])
    /// Send these bytes, if any. All later bytes belong to frames.
    case established(PeerSession, send: [UInt8])
    /// Send these bytes, if any, then close.
    case failed(HandshakeError, send: [UInt8])
}

/// Mutual authentication with the cluster's secret, before anything else is read:
///
///     initiator                                  acceptor
///        | hello: versions, ids, nonce              |
///        |----------------------------------------->|
///        |     challenge: version, ids, nonce, HMAC |
///        |<-----------------------------------------|   (or a rejection)
///        | proof: HMAC                              |
///        |----------------------------------------->|
///
/// Both HMACs cover the whole hello and the challenge's claims, each under its own label, so that a
/// proof can't be reflected, replayed, or moved to other ids or versions. The claims include how
/// each log began. This is compared only after both ends have proven themselves, so that both can
/// trust the result.
///
/// The acceptor chooses the key. While the secret is being changed, an initiator may know two. It
/// continues with the one that the challenge used.
///
/// Whether the peer is a member isn't checked here, because a node may not have the entry yet that
/// added its peer.
package struct Handshake: Sendable {
    private enum State: Sendable {
        /// Acceptor. Next: awaitingProof, ended.
        case awaitingHello(HandshakeNonce)
        /// Initiator, with its hello as sent. Next: ended.
        case awaitingChallenge(peer: NodeID, hello: [UInt8])
        /// Acceptor, with the session and the proof that would establish it. Next: ended.
        case awaitingProof(PeerSession, expected: [UInt8])
        case ended
    }

    private let local: NodeIdentity
    private let origin: LogOrigin
    private let secret: ClusterSecret
    private let versions: ProtocolVersionRange
    private var state: State
    private var received: [UInt8] = []

    /// For the end that dialled. Sends a hello first.
    /// - Parameter port: where this node listens, so that a peer that doesn't know it can answer.
    package static func initiate(
        from local: NodeIdentity, origin: LogOrigin, to peer: NodeID,
        secret: ClusterSecret, nonce: HandshakeNonce, port: UInt16 = 0,
        versions: ProtocolVersionRange = .supported
    ) -> (handshake: Handshake, hello: [UInt8]) {
        let hello = HandshakeMessage.hello(
            Hello(
                versions: versions, from: local, origin: origin, to: peer, nonce: nonce,
                port: port)
        ).encoded
        let state = State.awaitingChallenge(peer: peer, hello: hello)
        let handshake = Handshake(
            local: local, origin: origin, secret: secret, versions: versions, state: state)
        return (handshake, hello)
    }

    /// For the end that was dialled. Waits for a hello.
    package static func accept(
        as local: NodeIdentity, origin: LogOrigin, secret: ClusterSecret,
        nonce: HandshakeNonce, versions: ProtocolVersionRange = .supported
    ) -> Handshake {
        Handshake(
            local: local, origin: origin, secret: secret, versions: versions,
            state: .awaitingHello(nonce))
    }

    private init(
        local: NodeIdentity, origin: LogOrigin, secret: ClusterSecret,
        versions: ProtocolVersionRange, state: State
    ) {
        self.local = local
        self.origin = origin
        self.secret = secret
        self.versions = versions
        self.state = state
    }

    /// The most bytes to read from the connection now, so that no bytes of a later frame are read.
    /// Zero after the handshake.
    package var bytesWanted: Int {
        if case .ended = state { return 0 }
        guard received.count >= HandshakeMessage.headBytes else {
            return HandshakeMessage.headBytes - received.count
        }
        return (HandshakeMessage.messageBytes(head: received) ?? received.count) - received.count
    }

    /// Takes at most `bytesWanted` bytes from the other end.
    package mutating func advanceHandshake(_ bytes: [UInt8]) -> HandshakeStep {
        invariant(bytes.count <= bytesWanted, "\(bytes.count) bytes, wanted \(bytesWanted)")
        received.append(contentsOf: bytes)
        guard received.count >= HandshakeMessage.headBytes else { return .proceed(send: []) }
        guard let messageBytes = HandshakeMessage.messageBytes(head: received) else {
            return fail(.malformed)
        }
        guard received.count == messageBytes else { return .proceed(send: []) }
        guard let message = HandshakeMessage.decode(received) else { return fail(.malformed) }
        defer { received = [] }
        switch (state, message) {
        case (.awaitingHello(let nonce), .hello(let hello)):
            return answer(hello, nonce: nonce)
        case (.awaitingChallenge(let peer, let hello), .challenge(let challenge)):
            return prove(challenge, from: peer, hello: hello)
        case (.awaitingChallenge, .rejection(let reason)):
            return fail(.rejected(reason))
        case (.awaitingProof(let session, let expected), .proof(let proof)):
            guard constantTimeEqual(proof, expected) else { return fail(.wrongSecret) }
            return conclude(session, send: [])
        case (.awaitingHello, _), (.awaitingChallenge, _), (.awaitingProof, _), (.ended, _):
            return fail(.malformed)
        }
    }

    private mutating func answer(_ hello: Hello, nonce: HandshakeNonce) -> HandshakeStep {
        guard let version = versions.newestCommon(with: hello.versions) else {
            return fail(.unsupportedVersions(hello.versions), rejection: .version)
        }
        guard isOfThisCluster(hello.from) else {
            return fail(
                .wrongCluster(
                    hello.from.cluster, hello.from.group,
                    bootstrapNode: hello.origin.bootstrapNode),
                rejection: .wrongCluster)
        }
        guard hello.to == local.node else {
            return fail(.unexpectedNode(hello.to), rejection: .unexpectedNode)
        }
        guard hello.from.node != local.node else {
            return fail(.unexpectedNode(hello.from.node), rejection: .unexpectedNode)
        }
        var challenge = Challenge(
            version: version, from: local, origin: origin, to: hello.from.node,
            nonce: nonce, proof: [])
        // The first key is this node's own secret.
        let proofs = Proofs(hello: received, challenge: challenge, key: secret.keys[0])
        challenge.proof = proofs.acceptor
        let session = PeerSession(
            local: local, peer: hello.from.node, peerIncarnation: hello.from.incarnation,
            peerOrigin: hello.origin, version: version, frameKey: proofs.frameKey,
            peerPort: hello.port)
        state = .awaitingProof(session, expected: proofs.initiator)
        return .proceed(send: HandshakeMessage.challenge(challenge).encoded)
    }

    private mutating func prove(
        _ challenge: Challenge, from peer: NodeID, hello: [UInt8]
    ) -> HandshakeStep {
        guard (versions.oldest...versions.newest).contains(challenge.version) else {
            return fail(
                .unsupportedVersions(
                    ProtocolVersionRange(oldest: challenge.version, newest: challenge.version)))
        }
        guard isOfThisCluster(challenge.from) else {
            return fail(.wrongCluster(challenge.from.cluster, challenge.from.group))
        }
        guard challenge.from.node == peer else {
            return fail(.unexpectedNode(challenge.from.node))
        }
        guard challenge.to == local.node else { return fail(.unexpectedNode(challenge.to)) }
        let candidates = secret.keys.map { Proofs(hello: hello, challenge: challenge, key: $0) }
        let proofs = candidates.first { constantTimeEqual(challenge.proof, $0.acceptor) }
        guard let proofs else { return fail(.wrongSecret) }
        let session = PeerSession(
            local: local, peer: peer, peerIncarnation: challenge.from.incarnation,
            peerOrigin: challenge.origin, version: challenge.version,
            frameKey: proofs.frameKey, peerPort: 0)
        return conclude(session, send: HandshakeMessage.proof(proofs.initiator).encoded)
    }

    /// Both ends have proven themselves.
    private mutating func conclude(_ session: PeerSession, send bytes: [UInt8]) -> HandshakeStep {
        state = .ended
        return session.peerOrigin.agrees(with: origin)
            ? .established(session, send: bytes)
            : .failed(.otherOrigin(session.peerOrigin), send: bytes)
    }

    private func isOfThisCluster(_ other: NodeIdentity) -> Bool {
        other.cluster == local.cluster && other.group == local.group
    }

    private mutating func fail(
        _ error: HandshakeError, rejection: HandshakeRejection? = nil
    ) -> HandshakeStep {
        state = .ended
        received = []
        return .failed(error, send: rejection.map { HandshakeMessage.rejection($0).encoded } ?? [])
    }
}

/// The proof that each end must present, and the key of the frames that follow. All three
/// are HMACs of the same transcript, the hello and the challenge, under different labels. The
/// transcript has a nonce from each end, so no two connections share a key for their frames.
private struct Proofs {
    let acceptor: [UInt8]
    let initiator: [UInt8]
    let frameKey: SipHash.Key

    init(hello: [UInt8], challenge: Challenge, key: [UInt8]) {
        var transcript = ByteWriter(capacity: 192)
        transcript.raw(hello)
        challenge.encodeClaims(into: &transcript)
        let bytes = transcript.bytes
        func code(_ label: String) -> [UInt8] {
            HMACSHA256.authenticate(Array(label.utf8) + bytes, key: key)
        }
        acceptor = code("holdfast handshake, acceptor:")
        initiator = code("holdfast handshake, initiator:")
        frameKey = SipHash.Key(code("holdfast frames, initiator to acceptor:"))
    }
}
