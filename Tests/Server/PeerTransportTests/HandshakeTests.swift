import Primitives
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// Which connections are rejected, and what an unauthenticated one costs a node.
struct HandshakeTests {
    /// Node 1 dials `target` at the address where `answering` listens.
    private func dial(
        _ target: NodeID = two, answering: NodeIdentity, origin: LogOrigin = .test,
        secret: ClusterSecret = .test
    ) throws -> [TestNode] {
        let nodes = [try TestNode(), try TestNode()]
        try nodes[1].start(answering, origin: origin, secret: secret, at: listener())
        let address = try #require(nodes[1].mesh).address
        try nodes[0].start(
            identity(1), peers: [PeerEndpoint(node: target, addresses: [address])], at: listener())
        return nodes
    }

    @Test func theDiallerRefusesAWrongSecret() throws {
        let nodes = try dial(answering: identity(2), secret: .other)
        let refusal = TestNode.Event.dialFailed(two, .handshake(.wrongSecret))
        iterate(nodes) { nodes[0].events.contains(refusal) && !nodes[1].events.isEmpty }
        #expect(nodes[1].events == [.peerRejected(.closed)])
        #expect(nodes[0].mesh?.isConnected(to: two) == false)
    }

    @Test func theAcceptorRefusesAWrongSecret() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        var (handshake, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: .other, nonce: HandshakeNonce(1))
        try raw.send(hello)
        // An attacker without the secret guesses the proof; the length of the challenge is known.
        while handshake.bytesWanted > 0 {
            let bytes = try raw.receive(handshake.bytesWanted, turning: node)
            _ = handshake.advanceHandshake(bytes)
        }
        let proof = try recordedConversation(with: .other).proof
        try raw.send(proof)
        raw.awaitEnd(turning: node)
        #expect(node.events == [.peerRejected(.handshake(.wrongSecret))])
    }

    @Test func anotherClusterIsRefusedAndBothAreTold() throws {
        let nodes = try dial(answering: identity(2, cluster: 0xC2))
        iterate(nodes) { nodes.allSatisfy { !$0.events.isEmpty } }
        #expect(nodes[0].events.first == .dialFailed(two, .handshake(.rejected(.wrongCluster))))
        #expect(
            nodes[1].events.first
                == .peerRejected(.handshake(.wrongCluster(ClusterID(0xC1), .first))))
    }

    /// Such nodes would count different majorities for one event's seats.
    @Test func aLogThatBeganWithOtherMembersIsRefusedAndBothAreTold() throws {
        let nodes = try dial(answering: identity(2), origin: .alone)
        iterate(nodes) { nodes.allSatisfy { !$0.events.isEmpty } }
        #expect(nodes[0].events.first == .dialFailed(two, .handshake(.otherOrigin(.alone))))
        #expect(nodes[1].events.first == .peerRejected(.handshake(.otherOrigin(.test))))
        #expect(nodes.allSatisfy { $0.sessions.isEmpty })
    }

    @Test func anotherNodeAtThePeersAddressIsRefused() throws {
        let nodes = try dial(answering: identity(3))
        iterate(nodes) { nodes.allSatisfy { !$0.events.isEmpty } }
        #expect(nodes[0].events.first == .dialFailed(two, .handshake(.rejected(.unexpectedNode))))
        #expect(nodes[1].events.first == .peerRejected(.handshake(.unexpectedNode(two))))
    }

    @Test func aPeerWithAnOlderProtocolIsRefusedAndReported() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        let older = ProtocolVersionRange(oldest: 4, newest: 10)
        let (_, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: .test, nonce: HandshakeNonce(1),
            versions: older)
        try raw.send(hello)
        raw.awaitEnd(turning: node)
        #expect(node.events == [.peerRejected(.handshake(.unsupportedVersions(older)))])
    }

    @Test func aReplayedHandshakeIsRefused() throws {
        let recorded = try recordedConversation(with: .test)
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        try raw.send(recorded.hello)
        iterate([node]) { (try? raw.receive(1, turning: node).isEmpty) == false }
        try raw.send(recorded.proof)
        raw.awaitEnd(turning: node)
        #expect(node.events == [.peerRejected(.handshake(.wrongSecret))])
    }

    @Test func framesBeforeTheProofAreNotRead() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        try raw.send(encoded([heartbeat(1)]))
        raw.awaitEnd(turning: node)
        #expect(node.events == [.peerRejected(.handshake(.malformed))])
        #expect(node.received.isEmpty)
        #expect(node.counters.bytesReceived == 0)
    }

    @Test func framesRightAfterTheProofAreRead() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        var (handshake, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: .test, nonce: HandshakeNonce(1))
        try raw.send(hello)
        while handshake.bytesWanted > 0 {
            let bytes = try raw.receive(handshake.bytesWanted, turning: node)
            if case .established(let session, let proof) = handshake.advanceHandshake(bytes) {
                try raw.send(proof + encoded([heartbeat(1), heartbeat(2)], key: session.frameKey))
            }
        }
        iterate([node]) { node.received.count == 2 }
        #expect(node.frames == [heartbeat(1).label, heartbeat(2).label])
    }

    @Test func aHandshakeSentByteByByteSucceeds() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let raw = try RawPeer(to: node)
        var (handshake, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: .test, nonce: HandshakeNonce(1))
        var toSend = hello
        while handshake.bytesWanted > 0 {
            for byte in toSend {
                try raw.send([byte])
                node.iterate()
            }
            toSend = []
            switch handshake.advanceHandshake(try raw.receive(1, turning: node)) {
            // Safe to skip: the connection is awaited below.
            case .proceed: continue
            case .established(_, let proof): toSend = proof
            case .failed(let error, _): throw error
            }
        }
        for byte in toSend {
            try raw.send([byte])
            node.iterate()
        }
        iterate([node]) { node.events == [.connected(one, .receiving)] }
    }

    @Test func aConnectionThatNeverAuthenticatesTimesOut() throws {
        var limits = PeerLimits.test
        limits.handshakeTimeout = .seconds(2)
        let clock = ManualClock()
        let node = try TestNode(clock)
        try node.start(identity(2), limits: limits, at: listener())
        let registrations = node.loop.registrationCount
        let raw = try RawPeer(to: node)
        iterate([node]) { node.loop.registrationCount > registrations }
        clock.advance(by: Milliseconds(1_999))
        node.iterate()
        #expect(node.events.isEmpty)
        clock.advance(by: Milliseconds(1))
        raw.awaitEnd(turning: node)
        #expect(node.events == [.peerRejected(.timedOut)])
    }

    @Test func theOldestUnauthenticatedConnectionMakesSpaceAndPeersStillGetIn() throws {
        var limits = PeerLimits.test
        limits.unauthenticatedMax = 4
        let node = try TestNode()
        try node.start(identity(2), limits: limits, at: listener())
        let crowd = try (0..<12).map { _ in try RawPeer(to: node) }
        iterate([node]) { node.counters.peersRejected == 8 }
        let peer = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        #expect(node.counters.peersRejected == 9)
        for raw in crowd[..<9] { raw.awaitEnd(turning: node) }
        try peer.send(frames: [heartbeat(1)])
        iterate([node]) { node.frames == [heartbeat(1).label] }
    }

    @Test func allRejectionsAreCountedAndOnePerSecondIsReported() throws {
        let clock = ManualClock()
        let node = try TestNode(clock)
        try node.start(identity(2), at: listener())
        for number in 1...10 {
            if number == 10 { clock.advance(by: .seconds(1)) }
            let raw = try RawPeer(to: node)
            try raw.send(Array("GET / HTTP/1.1\r\n\r\n".utf8))
            raw.awaitEnd(turning: node)
        }
        #expect(node.counters.peersRejected == 10)
        #expect(node.events.count == 2)
    }

    @Test func aReportSaysHowManyWereSuppressed() {
        var reports = RateLimit()
        let start = MonotonicTime(nanoseconds: 5)
        #expect(reports.admit(at: start) == 0)
        #expect(reports.admit(at: start + Milliseconds(1)) == nil)
        #expect(reports.admit(at: start + Milliseconds(999)) == nil)
        #expect(reports.admit(at: start + Milliseconds(1_000)) == 2)
        #expect(reports.admit(at: start + Milliseconds(2_000)) == 0)
    }

    /// An eavesdropper's recording of what an honest node 1 sent to node 2.
    private func recordedConversation(
        with secret: ClusterSecret
    ) throws -> (hello: [UInt8], proof: [UInt8]) {
        var (dialling, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: secret, nonce: HandshakeNonce(1))
        var accepting = Handshake.accept(
            as: identity(2), origin: .test, secret: secret, nonce: HandshakeNonce(2))
        var challenge: [UInt8] = []
        var rest = hello[...]
        while !rest.isEmpty {
            let part = rest.prefix(accepting.bytesWanted)
            rest = rest.dropFirst(part.count)
            if case .proceed(let answer) = accepting.advanceHandshake(Array(part)) {
                challenge += answer
            }
        }
        var left = challenge[...]
        while !left.isEmpty {
            let part = left.prefix(dialling.bytesWanted)
            left = left.dropFirst(part.count)
            if case .established(_, let proof) = dialling.advanceHandshake(Array(part)) {
                return (hello, proof)
            }
        }
        throw HandshakeError.malformed
    }
}
