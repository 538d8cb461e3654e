import Glibc
import Primitives
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// Malformed bytes end their connection and have no other effect.
struct MalformedTests {
    private func node() throws -> TestNode {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        return node
    }

    /// A node that allows a peer 300 ms of silence.
    private func node(_ clock: ManualClock) throws -> TestNode {
        var limits = PeerLimits.test
        limits.silenceTimeout = Milliseconds(300)
        let node = try TestNode(clock)
        try node.start(identity(2), limits: limits, at: listener())
        return node
    }

    private func loss(_ node: TestNode) -> PeerLoss? {
        for case .lost(one, .receiving, let loss) in node.events { return loss }
        return nil
    }

    @Test func garbageEndsTheConnectionWithItsReasonAndIsCounted() throws {
        let node = try node()
        let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        try raw.send(raw.authenticated([heartbeat(1)]) + [UInt8](repeating: 0xFF, count: 100))
        raw.awaitEnd(turning: node)
        #expect(node.frames == [heartbeat(1).label])
        #expect(loss(node) == .malformed(.badMagic(0xFFFF)))
        #expect(node.counters.malformedFrames == 1)
        #expect(node.counters.connectionsLost == 1)
    }

    /// An attacker who takes over the connection after the handshake doesn't have its key.
    @Test func aFrameWithAnotherConnectionsCodeIsMalformed() throws {
        let node = try node()
        let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        try raw.send(encoded([digest(1)], key: SipHash.Key([UInt8](0..<16))))
        raw.awaitEnd(turning: node)
        #expect(loss(node) == .malformed(.wrongCode))
        #expect(node.received.isEmpty)
    }

    @Test func aStreamCutAnywhereDeliversTheWholeFramesBeforeTheCut() throws {
        let node = try node()
        let frames = [heartbeat(1), append(1, bytes: 40), digest(3)]
        let ends = try (1...3).map { try encoded(Array(frames[..<$0])).count }
        for cut in stride(from: 0, through: ends[2], by: 5) {
            node.received = []
            node.events = []
            let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
            try raw.send(Array(raw.authenticated(frames)[..<cut]))
            try raw.socket.shutdownSending()
            raw.awaitEnd(turning: node)
            #expect(node.frames == frames[..<ends.count { $0 <= cut }].map(\.label))
            #expect(loss(node) == .closedByPeer)
        }
        #expect(node.counters.malformedFrames == 0)
    }

    @Test func aFlippedBitAnywhereIsNeverTakenForAFrame() throws {
        let node = try node()
        let frames = [heartbeat(1), append(1, bytes: 20), request(7, bytes: 9)]
        let bytes = try encoded(frames)
        for offset in bytes.indices {
            node.received = []
            let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
            var flipped = try raw.authenticated(frames)
            flipped[offset] ^= 1 << UInt8(offset % 8)
            try raw.send(flipped)
            // A flipped length may make the node wait for more bytes, until the stream ends.
            try raw.socket.shutdownSending()
            raw.awaitEnd(turning: node)
            #expect(node.frames.count < frames.count)
            #expect(node.frames == frames[..<node.frames.count].map(\.label))
        }
        #expect(node.counters.malformedFrames > UInt64(bytes.count * 8 / 10))
    }

    @Test func randomBytesNeverStopTheNode() throws {
        let node = try node()
        var random = PRNG(seed: 11)
        for _ in 0..<100 {
            let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
            let noise = (0..<random.next(in: FrameHeader.bytes...600)).map { _ in
                UInt8(truncatingIfNeeded: random.next())
            }
            try raw.send(noise)
            raw.awaitEnd(turning: node)
        }
        #expect(node.counters.malformedFrames == 100)
        #expect(node.received.isEmpty)
        let honest = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        try honest.send(frames: [heartbeat(1)])
        iterate([node]) { node.frames == [heartbeat(1).label] }
    }

    @Test func incomingBytesEndASendOnlyConnection() throws {
        let node = try TestNode()
        let socket = try listener()
        try node.start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [socket.address])],
            at: listener())
        let raw = try answer(node, on: socket)
        iterate([node]) { node.events == [.connected(two, .sending)] }
        try raw.send([1])
        let lost = TestNode.Event.lost(two, .sending, .unexpectedBytes)
        iterate([node]) { node.events.contains(lost) }
    }

    /// Acts as node 2, which the node dials.
    private func answer(
        _ node: TestNode, on listener: borrowing ListeningSocket
    ) throws -> RawPeer {
        var request = pollfd(
            fd: listener.descriptor.rawValue, events: Int16(POLLIN), revents: 0)
        node.iterate()
        #expect(poll(&request, 1, 60_000) == 1)
        guard let socket = try listener.accept() else { throw PeerConnectionError.closed }
        let raw = RawPeer(socket)
        var handshake = Handshake.accept(
            as: identity(2), origin: .test, secret: .test, nonce: HandshakeNonce(5))
        while handshake.bytesWanted > 0 {
            let bytes = try raw.receive(handshake.bytesWanted, turning: node)
            switch handshake.advanceHandshake(bytes) {
            case .proceed(let answer), .established(_, let answer): try raw.send(answer)
            case .failed(let error, _): throw error
            }
        }
        return raw
    }

    @Test func aPeerThatFallsSilentIsLost() throws {
        let clock = ManualClock()
        let node = try node(clock)
        let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        // Any bytes postpone the timeout, even those of an unfinished frame.
        for byte in try raw.authenticated([heartbeat(1)]) {
            pass(Milliseconds(299), by: clock, [node])
            let before = node.counters.bytesReceived
            try raw.send([byte])
            iterate([node]) { node.counters.bytesReceived > before }
        }
        #expect(node.frames == [heartbeat(1).label])
        pass(Milliseconds(299), by: clock, [node])
        #expect(node.counters.connectionsLost == 0)
        pass(Milliseconds(1), by: clock, [node])
        raw.awaitEnd(turning: node)
        #expect(loss(node) == .silent)
    }

    @Test func framesThatArrivedDuringALongPauseAreNotRead() throws {
        let clock = ManualClock()
        let node = try node(clock)
        let raw = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        try raw.send(frames: [heartbeat(1)])
        clock.advance(by: Milliseconds(300))
        raw.awaitEnd(turning: node)
        #expect(node.received.isEmpty)
        #expect(loss(node) == .silent)
    }

    /// The kernel measures in real time how long the window stays shut. The node's own clock stands
    /// still, so it doesn't miss the receipts.
    @Test func aPeerThatStopsReadingIsLostWhenItsWindowStaysShut() throws {
        var limits = PeerLimits.test
        limits.silenceTimeout = Milliseconds(300)
        let node = try TestNode(ManualClock())
        let socket = try listener()
        try node.start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [socket.address])],
            limits: limits, at: listener())
        let raw = try answer(node, on: socket)
        var index: UInt64 = 0
        iterate([node]) {
            index += 1
            _ = node.send(append(index, bytes: 190_000), to: two)
            return node.counters.connectionsLost == 1
        }
        guard case .lost(two, .sending, .broken(let error))? = node.events.last else {
            Issue.record("\(node.events)")
            return
        }
        #expect(error.errno == ETIMEDOUT)
        withExtendedLifetime(raw) {}
    }
}
