import Primitives
import Testing
import Wire

struct HandshakeTests {
    private static let secret = ClusterSecret(Array("a secret of the cluster".utf8))
    private static let first = identity(node: 1)
    private static let second = identity(node: 2)

    private static let three = origin([3, 1, 2])
    private let joining = LogOrigin(.none, shardCount: 8)

    private static func origin(_ ids: [UInt16]) -> LogOrigin {
        guard let members = BootstrapMembers(ids.map { NodeID($0) }) else {
            preconditionFailure("\(ids)")
        }
        return LogOrigin(members, shardCount: 8)
    }

    private static func identity(
        node: UInt16, cluster: UInt128 = 0xC1, group: UInt8 = 0
    ) -> NodeIdentity {
        NodeIdentity(
            cluster: ClusterID(cluster), group: GroupID(group), node: NodeID(node),
            incarnation: Incarnation(UInt64(node) * 100))
    }

    private struct Outcome: Hashable {
        var initiator: HandshakeStep?
        var acceptor: HandshakeStep?
    }

    /// Runs both ends, and lets the wire alter each message in between.
    private func run(
        from local: NodeIdentity = first, to peer: NodeID = second.node,
        as acceptorIdentity: NodeIdentity = second, origin: LogOrigin = three,
        acceptorOrigin: LogOrigin = three, secret: ClusterSecret = secret,
        acceptorSecret: ClusterSecret = secret, nonce: UInt128 = 11, acceptorNonce: UInt128 = 22,
        versions: ProtocolVersionRange = .supported,
        acceptorVersions: ProtocolVersionRange = .supported,
        wire: (Int, [UInt8]) -> [UInt8] = { $1 }
    ) -> Outcome {
        var (initiator, hello) = Handshake.initiate(
            from: local, origin: origin, to: peer, secret: secret, nonce: HandshakeNonce(nonce),
            versions: versions)
        var acceptor = Handshake.accept(
            as: acceptorIdentity, origin: acceptorOrigin, secret: acceptorSecret,
            nonce: HandshakeNonce(acceptorNonce), versions: acceptorVersions)
        var outcome = Outcome()
        outcome.acceptor = deliver(wire(0, hello), to: &acceptor)
        guard let challenge = outcome.acceptor?.bytes, !challenge.isEmpty else { return outcome }
        outcome.initiator = deliver(wire(1, challenge), to: &initiator)
        guard let proof = outcome.initiator?.bytes, !proof.isEmpty else { return outcome }
        outcome.acceptor = deliver(wire(2, proof), to: &acceptor)
        return outcome
    }

    /// Feeds a message in the largest pieces that the handshake allows, until it is answered.
    private func deliver(_ bytes: [UInt8], to handshake: inout Handshake) -> HandshakeStep? {
        var rest = bytes[...]
        var step: HandshakeStep?
        while !rest.isEmpty, handshake.bytesWanted > 0 {
            let piece = rest.prefix(handshake.bytesWanted)
            rest = rest.dropFirst(piece.count)
            step = handshake.advanceHandshake(Array(piece))
        }
        return step
    }

    @Test func twoNodesOfOneClusterRecogniseEachOther() {
        let outcome = run()
        guard case .established(let initiated, let proof) = outcome.initiator,
            case .established(let accepted, let nothing) = outcome.acceptor
        else {
            Issue.record("\(outcome)")
            return
        }
        #expect(initiated.peer == Self.second.node)
        #expect(initiated.peerIncarnation == Self.second.incarnation)
        #expect(accepted.peer == Self.first.node)
        #expect(accepted.peerIncarnation == Self.first.incarnation)
        #expect(initiated.version == accepted.version)
        #expect(initiated.frameKey == accepted.frameKey)
        #expect(!proof.isEmpty && nothing.isEmpty)
    }

    @Test func aHandshakeWorksOneByteAtATime() {
        var (initiator, hello) = Handshake.initiate(
            from: Self.first, origin: Self.three, to: Self.second.node,
            secret: Self.secret, nonce: HandshakeNonce(1))
        var acceptor = Handshake.accept(
            as: Self.second, origin: Self.three, secret: Self.secret,
            nonce: HandshakeNonce(2))
        let challenge = hello.compactMap { acceptor.advanceHandshake([$0]).bytes }.flatMap { $0 }
        let proof = challenge.compactMap { initiator.advanceHandshake([$0]).bytes }.flatMap { $0 }
        let last = proof.map { acceptor.advanceHandshake([$0]) }.last
        #expect(last?.session?.peer == Self.first.node)
        #expect(initiator.bytesWanted == 0 && acceptor.bytesWanted == 0)
    }

    @Test func noMessageIsLongerThanTheLimitAndNoByteOfAFrameIsWanted() {
        var acceptor = Handshake.accept(
            as: Self.second, origin: Self.three, secret: Self.secret,
            nonce: HandshakeNonce(2))
        #expect(acceptor.bytesWanted == 8)
        #expect(
            acceptor.advanceHandshake(Array("dfhs".utf8) + [1, 0, 0xF9, 0x03]).error == .malformed)
        #expect(acceptor.bytesWanted == 0)
    }

    @Test func differentSecretsAreNoticedByTheInitiator() {
        let other = ClusterSecret(Array("a secret of another one".utf8))
        let outcome = run(acceptorSecret: other)
        #expect(outcome.initiator?.error == .wrongSecret)
        #expect(outcome.acceptor?.session == nil)
    }

    /// The change goes step by step and node by node. Nodes understand each other whichever of them
    /// has taken the next step.
    @Test func theSecretCanBeRotatedWhileNodesStayConnected() {
        let old = SavedSecret(file: Array("a secret of the cluster".utf8))
        let new = SavedSecret(file: Array("the next secret of it".utf8))
        let steps = [
            ClusterSecret(old), ClusterSecret(old, or: new), ClusterSecret(new, or: old),
            ClusterSecret(new),
        ]
        for (first, second) in zip(steps, steps.dropFirst()) {
            for (one, other) in [(first, second), (second, first), (second, second)] {
                let outcome = run(secret: one, acceptorSecret: other)
                #expect(outcome.acceptor?.session != nil)
                #expect(
                    outcome.acceptor?.session?.frameKey == outcome.initiator?.session?.frameKey)
            }
        }
        #expect(run(secret: steps[0], acceptorSecret: steps[2]).initiator?.error == .wrongSecret)
    }

    @Test func aSecretIsTheSameHoweverItWasSaved() {
        let saved = ClusterSecret(
            SavedSecret(file: Array("\u{FEFF}a secret of the cluster \r\n".utf8)))
        #expect(run(secret: saved).acceptor?.session != nil)
        #expect(run(acceptorSecret: saved).acceptor?.session != nil)
    }

    @Test func anInitiatorWithoutTheSecretIsRejectedByTheAcceptor() {
        let outcome = run { number, bytes in
            number == 2 ? bytes.dropLast(32) + [UInt8](repeating: 0, count: 32) : bytes
        }
        #expect(outcome.acceptor?.error == .wrongSecret)
    }

    @Test func anotherClusterOrGroupIsRejectedWithTheReason() {
        for other in [Self.identity(node: 2, cluster: 0xC2), Self.identity(node: 2, group: 1)] {
            let outcome = run(as: other)
            #expect(outcome.acceptor?.error == .wrongCluster(Self.first.cluster, .first))
            #expect(outcome.initiator?.error == .rejected(.wrongCluster))
        }
    }

    @Test(arguments: [[2], [1, 2], [1, 2, 4], [1, 2, 3, 4, 5]] as [[UInt16]])
    func aLogThatBeganWithOtherMembersIsRejectedWithTheReason(_ ids: [UInt16]) {
        let others = Self.origin(ids)
        let outcome = run(acceptorOrigin: others)
        #expect(outcome.acceptor?.error == .otherOrigin(Self.three))
        #expect(outcome.initiator?.error == .otherOrigin(others))
        let numbers = ids.map { "\($0)" }.joined(separator: ", ")
        #expect(
            "\(HandshakeError.otherOrigin(others))".hasPrefix(
                "has a log with a different origin (members \(numbers); 8 shards). Compare "))
    }

    /// The nodes were restored from different backups, or only one of them was restored.
    @Test func aLogThatBeganWithAnotherStateIsRejectedWithTheReason() {
        func origin(_ digest: UInt64) -> LogOrigin? {
            let state = BootstrapState(index: LogIndex(40), digest: digest)
            return BootstrapMembers(Self.three.members.ids, state: state).map {
                LogOrigin($0, shardCount: 8)
            }
        }
        guard let restored = origin(0xD1), let other = origin(0xD2) else {
            Issue.record("three members")
            return
        }
        for others in [other, Self.three] {
            let outcome = run(origin: restored, acceptorOrigin: others)
            #expect(outcome.acceptor?.error == .otherOrigin(restored))
            #expect(outcome.initiator?.error == .otherOrigin(others))
        }
        for peers in [restored, joining] {
            let outcome = run(origin: restored, acceptorOrigin: peers)
            #expect(outcome.acceptor?.session != nil)
            #expect(outcome.initiator?.session != nil)
        }
        #expect("\(restored.members)" == "1, 2, 3 with the backup of entry 40")
    }

    /// The same entries would have different effects on such a node.
    @Test func anotherNumberOfShardsIsRejected() {
        for bootstrapNode in [nil, NodeInstance(NodeID(1), Incarnation(7))] {
            var other = Self.three
            other.bootstrapNode = bootstrapNode
            var own = other
            own.shardCount = 16
            let outcome = run(origin: other, acceptorOrigin: own)
            #expect(outcome.acceptor?.error == .otherOrigin(other))
            #expect(outcome.initiator?.error == .otherOrigin(own))
        }
    }

    @Test func aJoiningNodeIsAcceptedByAll() {
        for origin in [joining, Self.three] {
            let outcome = run(origin: origin, acceptorOrigin: joining)
            let instance = NodeInstance(Self.first.node, Self.first.incarnation)
            #expect(outcome.acceptor?.session?.peerInstance == instance)
            #expect(outcome.initiator?.session != nil)
        }
    }

    /// The current members don't matter. A node that joined names no members, and wiped nodes may
    /// have bootstrapped another cluster with the same ids.
    @Test func twoLogsWithDifferentBootstrapNodesAreTwoClusters() {
        let others = LogOrigin(
            .none, shardCount: 8, bootstrapNode: NodeInstance(NodeID(1), Incarnation(0xA)))
        for instance in [
            NodeInstance(NodeID(1), Incarnation(0xB)), NodeInstance(NodeID(2), Incarnation(0xA)),
        ] {
            for members in [BootstrapMembers.none, Self.three.members] {
                let own = LogOrigin(members, shardCount: 8, bootstrapNode: instance)
                let outcome = run(origin: others, acceptorOrigin: own)
                #expect(outcome.acceptor?.error == .otherOrigin(others))
                #expect(outcome.initiator?.error == .otherOrigin(own))
            }
        }
        for bootstrapNode in [others.bootstrapNode, nil] {
            let own = LogOrigin(Self.three.members, shardCount: 8, bootstrapNode: bootstrapNode)
            let outcome = run(origin: others, acceptorOrigin: own)
            #expect(outcome.acceptor?.session?.peerOrigin == others)
        }
        #expect(
            "\(others)" == "none; 8 shards; bootstrapped by node 1, incarnation 000000000000000a")
    }

    @Test func membersHaveOneFormOnTheWire() {
        for (offset, byte) in [(0, 0), (0, 8), (1, 9), (3, 1), (5, 0)] {
            let outcome = run { number, bytes in
                var bytes = bytes
                if number == 0 { bytes[bytes.count - 38 + offset] = UInt8(byte) }
                return bytes
            }
            #expect(outcome.acceptor?.error == .malformed, "\(byte) at \(offset)")
        }
        #expect(BootstrapMembers([NodeID(3), NodeID(1)])?.description == "1, 3")
        for bad in [[], [1, 1], [1, 2, 3, 4, 5, 6, 7, 8]] as [[UInt16]] {
            #expect(BootstrapMembers(bad.map { NodeID($0) }) == nil, "\(bad)")
        }
    }

    @Test func aDialThatReachesTheWrongNodeIsRejected() {
        let outcome = run(to: NodeID(3))
        #expect(outcome.acceptor?.error == .unexpectedNode(NodeID(3)))
        #expect(outcome.initiator?.error == .rejected(.unexpectedNode))
    }

    @Test func aNodeThatDialsItselfIsRejected() {
        let outcome = run(to: Self.first.node, as: Self.first)
        #expect(outcome.acceptor?.error == .unexpectedNode(Self.first.node))
    }

    @Test func theNewestCommonVersionIsChosen() {
        // Version 0.7.0 offers these.
        let released = ProtocolVersionRange(oldest: 4, newest: 11)
        let newer = ProtocolVersionRange(oldest: 11, newest: 12)
        for (versions, others, agreed) in [
            (released, ProtocolVersionRange.supported, 11), (.supported, released, 11),
            (newer, .supported, 11), (.supported, newer, 11), (newer, newer, 12),
        ] {
            let outcome = run(versions: versions, acceptorVersions: others)
            let (initiated, accepted) = (outcome.initiator?.session, outcome.acceptor?.session)
            #expect(initiated?.version == UInt8(agreed) && accepted?.version == UInt8(agreed))
            #expect(initiated?.frameKey == accepted?.frameKey)
        }
    }

    /// Either node may dial. In both cases, this node's log must tell the operator what to do.
    @Test(arguments: 4...10 as ClosedRange<UInt8>)
    func aPeerBeforeProtocol11IsRefusedWithTheWayOut(newest: UInt8) throws {
        let older = ProtocolVersionRange(oldest: 4, newest: newest)
        let accepting = try #require(run(versions: older).acceptor?.error)
        let dialling = try #require(run(acceptorVersions: older).initiator?.error)
        #expect(accepting == .unsupportedVersions(older))
        #expect(dialling == .rejected(.version))
        let wayOut =
            "stop all nodes, install this version, and start them again, or upgrade all nodes to "
            + "0.7.0 first, without feature_level_max"
        #expect("\(accepting)".hasSuffix(wayOut) && "\(dialling)".hasSuffix(wayOut))
    }

    @Test func eachConnectionHasAKeyOfItsOwn() {
        let sessions = [run(), run(nonce: 12), run(acceptorNonce: 23)].map(\.acceptor?.session)
        #expect(Set(sessions.map { $0?.frameKey }).count == 3)
    }

    @Test func versionsWithoutOverlapAreRejected() {
        let outcome = run { number, bytes in
            var bytes = bytes
            if number == 0 { bytes.replaceSubrange(8..<10, with: [98, 99]) }
            return bytes
        }
        let offered = ProtocolVersionRange(oldest: 98, newest: 99)
        #expect(outcome.acceptor?.error == .unsupportedVersions(offered))
        #expect(outcome.initiator?.error == .rejected(.version))
        #expect(
            HandshakeError.unsupportedVersions(offered).description
                == "speaks only peer protocol 98 to 99, which is too new; upgrade this node")
    }

    @Test func aReflectedHelloOrProofIsRejected() {
        var (initiator, hello) = Handshake.initiate(
            from: Self.first, origin: Self.three, to: Self.second.node,
            secret: Self.secret, nonce: HandshakeNonce(1))
        #expect(deliver(hello, to: &initiator)?.error == .malformed)
        let outcome = run { number, bytes in
            // The acceptor's own proof comes back to it.
            number == 2 ? bytes.dropLast(32) + challengeProof(nonce: 22) : bytes
        }
        #expect(outcome.acceptor?.error == .wrongSecret)
    }

    @Test func aReplayedProofFailsAgainstANewNonce() {
        var recorded: [UInt8] = []
        #expect(
            run { number, bytes in
                if number == 2 { recorded = bytes }
                return bytes
            }.acceptor?.session != nil)
        let outcome = run(acceptorNonce: 23) { number, bytes in number == 2 ? recorded : bytes }
        #expect(outcome.acceptor?.error == .wrongSecret)
    }

    @Test func everyFlippedBitOfEveryMessageFailsTheHandshake() {
        for (number, count) in [(0, 75), (1, 104), (2, 40)] {
            for bit in 0..<count * 8 {
                let outcome = run { current, bytes in
                    var bytes = bytes
                    if current == number { bytes[bit / 8] ^= 1 << UInt8(bit % 8) }
                    return bytes
                }
                let both = outcome.initiator?.session != nil && outcome.acceptor?.session != nil
                #expect(!both, "bit \(bit) of message \(number)")
            }
        }
    }

    @Test(arguments: 0..<100)
    func noBytesMakeAHandshakeTrap(seed: UInt64) {
        var random = PRNG(seed: seed)
        var acceptor = Handshake.accept(
            as: Self.second, origin: Self.three, secret: Self.secret,
            nonce: HandshakeNonce(2))
        var bytes = Handshake.initiate(
            from: Self.first, origin: Self.three, to: Self.second.node,
            secret: Self.secret, nonce: HandshakeNonce(1)
        ).hello
        for _ in 0..<8 { bytes[random.next(in: 4...54)] = UInt8(random.next(in: 0...255)) }
        _ = deliver(bytes, to: &acceptor)
        #expect(acceptor.bytesWanted <= 1_024)
    }

    private func challengeProof(nonce: UInt128) -> [UInt8] {
        var acceptor = Handshake.accept(
            as: Self.second, origin: Self.three, secret: Self.secret,
            nonce: HandshakeNonce(nonce))
        let hello = Handshake.initiate(
            from: Self.first, origin: Self.three, to: Self.second.node,
            secret: Self.secret, nonce: HandshakeNonce(11)
        ).hello
        return Array((deliver(hello, to: &acceptor)?.bytes ?? []).suffix(32))
    }
}

extension HandshakeStep {
    fileprivate var session: PeerSession? {
        switch self {
        case .established(let session, _): session
        case .proceed, .failed: nil
        }
    }

    fileprivate var error: HandshakeError? {
        switch self {
        case .failed(let error, _): error
        case .proceed, .established: nil
        }
    }
}
