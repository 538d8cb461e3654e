import Primitives
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// How lost connections are reopened, and how often that is tried.
struct ReconnectTests {
    @Test func aPeerThatRestartsIsReachedAgainBothWays() throws {
        let nodes = try connectedNodes(2)
        let addresses = nodes.compactMap { $0.mesh?.address }
        nodes[1].stop()
        iterate(nodes) {
            nodes[0].events.contains(.lost(two, .sending, .closedByPeer))
                && nodes[0].events.contains(.lost(two, .receiving, .closedByPeer))
        }
        #expect(nodes[0].send(heartbeat(1), to: two) == .dropped(.notConnected))
        nodes[0].events = []
        nodes[1].events = []
        try nodes[1].start(
            identity(2), peers: [PeerEndpoint(node: one, addresses: [addresses[0]])],
            at: ListeningSocket(at: addresses[1]))
        let back: Set<TestNode.Event> = [.connected(two, .sending), .connected(two, .receiving)]
        iterate(nodes) { back.isSubset(of: nodes[0].events) && nodes[1].events.count == 2 }
        _ = nodes[0].send(heartbeat(2), to: two)
        _ = nodes[1].send(heartbeat(3), to: one)
        iterate(nodes) { nodes.allSatisfy { !$0.received.isEmpty } }
        #expect(nodes[1].frames == [heartbeat(2).label])
        #expect(nodes[0].frames == [heartbeat(3).label])
    }

    /// The connection that carries the peer's answers ends first. A request sent over the other
    /// would have an unknown outcome. If it isn't sent, the client can be told so.
    @Test func aPeerThatCannotAnswerIsSentNoRequest() throws {
        let nodes = try connectedNodes(2)
        var outcomes: [SendOutcome] = []
        nodes[0].whenLost = { [unowned node = nodes[0]] in
            outcomes.append(node.send(request(1, bytes: 1), to: two))
        }
        nodes[1].stop()
        iterate(nodes) { outcomes.count == 2 }
        #expect(outcomes == [.dropped(.notConnected), .dropped(.notConnected)])
    }

    @Test func framesThatWaitedForALostPeerAreNotSentAfterItsRestart() throws {
        let nodes = try connectedNodes(2)
        let addresses = nodes.compactMap { $0.mesh?.address }
        #expect(nodes[0].mesh?.send(heartbeat(1), to: two) == .queued)
        nodes[1].stop()
        nodes[0].loop.iterate(waitingAtMost: .seconds(1))
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == false }
        try nodes[1].start(
            identity(2), peers: [PeerEndpoint(node: one, addresses: [addresses[0]])],
            at: ListeningSocket(at: addresses[1]))
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        #expect(nodes[0].send(heartbeat(2), to: two) == .queued)
        iterate(nodes) { !nodes[1].received.isEmpty }
        #expect(nodes[1].frames == [heartbeat(2).label])
    }

    @Test func anUnreachablePeerIsRetriedWithBackoffAndReportedOnce() throws {
        var limits = PeerLimits.test
        limits.backoffMin = Milliseconds(8)
        limits.backoffMax = Milliseconds(64)
        let clock = ManualClock()
        let node = try TestNode(clock)
        // Bound and then closed, so nothing listens there.
        let address = try listener().address
        try node.start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [address])], limits: limits,
            at: listener())
        awaitSixFailures(of: node, clock, [node])
        #expect(node.events.count == 1)
        guard case .dialFailed(two, .unreachable(let error))? = node.events.first else {
            Issue.record("\(node.events)")
            return
        }
        #expect(error.description.contains("refused"))
    }

    @Test func aPeerThatRejectsTheHandshakeIsRetriedWithBackoff() throws {
        var limits = PeerLimits.test
        limits.backoffMin = Milliseconds(8)
        limits.backoffMax = Milliseconds(64)
        limits.handshakeTimeout = .seconds(3_600)
        let clock = ManualClock()
        let nodes = [try TestNode(clock), try TestNode(clock)]
        try nodes[1].start(identity(2, cluster: 0xC2), at: listener())
        let address = try #require(nodes[1].mesh).address
        try nodes[0].start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [address])], limits: limits,
            at: listener())
        awaitSixFailures(of: nodes[0], clock, nodes)
        #expect(nodes[0].events.count == 1)
    }

    /// The failures follow waits of at least 4, 8, 16, 32 and 32 ms.
    private func awaitSixFailures(of node: TestNode, _ clock: ManualClock, _ nodes: [TestNode]) {
        let start = clock.now.monotonic
        iterate(nodes) {
            clock.advance(by: Milliseconds(1))
            return node.counters.dialsFailed == 6
        }
        #expect(clock.now.monotonic.milliseconds(since: start) >= Milliseconds(92))
    }

    @Test func aPeerThatAcceptsButStaysSilentTimesOut() throws {
        var limits = PeerLimits.test
        limits.handshakeTimeout = .seconds(2)
        let silent = try listener()
        let clock = ManualClock()
        let node = try TestNode(clock)
        try node.start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [silent.address])],
            limits: limits, at: listener())
        pass(Milliseconds(1_999), by: clock, [node])
        #expect(node.events.isEmpty)
        pass(Milliseconds(1), by: clock, [node])
        #expect(node.events == [.dialFailed(two, .timedOut)])
    }

    /// The clock is stopped, so the addresses must be tried without a wait between them. The next
    /// round begins with the address that worked.
    @Test func eachOfAPeersAddressesIsTried() throws {
        let clock = ManualClock()
        let nodes = [try TestNode(clock), try TestNode(clock)]
        try nodes[1].start(identity(2), at: listener())
        let address = try #require(nodes[1].mesh).address
        let closed = try (0..<2).map { _ in try listener().address }
        try nodes[0].start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: closed + [address])],
            at: listener())
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        #expect(nodes[0].events == [.connected(two, .sending)])
        nodes[1].stop()
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == false }
        try nodes[1].start(identity(2), at: ListeningSocket(at: address))
        clock.advance(by: .seconds(1))
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        #expect(nodes[0].counters.dialsFailed == 2)
    }

    /// The clock is stopped, so only the peer's own dial can end the wait.
    @Test func aPeerThatComesBackIsDialledAtOnce() throws {
        var limits = PeerLimits.test
        limits.backoffMin = .seconds(60)
        limits.backoffMax = .seconds(60)
        let address = try listener().address
        let clock = ManualClock()
        let nodes = [try TestNode(clock), try TestNode(clock)]
        try nodes[0].start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [address])], limits: limits,
            at: listener())
        iterate(nodes) { nodes[0].counters.dialsFailed == 1 }
        let back = try #require(nodes[0].mesh).address
        try nodes[1].start(
            identity(2), peers: [PeerEndpoint(node: one, addresses: [back])], limits: limits,
            at: ListeningSocket(at: address))
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
    }

    /// Nothing answers at the peer's old address, not even with a refusal.
    @Test func aPeerThatHasMovedIsReachedWhereItListensNow() throws {
        var limits = PeerLimits.test
        limits.handshakeTimeout = .seconds(2)
        let gone = try listener()
        let elsewhere = try listener()
        let clock = ManualClock()
        let nodes = [try TestNode(clock), try TestNode(clock)]
        try nodes[0].start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [gone.address])],
            limits: limits, at: listener())
        let address = try #require(nodes[0].mesh).address
        // Listens at all of this machine's addresses, because it may connect from any.
        try nodes[1].start(
            identity(2), peers: [PeerEndpoint(node: one, addresses: [address])], limits: limits,
            at: ListeningSocket(at: .ipv4(0, port: 0)))
        iterate(nodes) { nodes[1].mesh?.isConnected(to: one) == true }
        pass(.seconds(2), by: clock, nodes)
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        // A name server's answer may be out of date, so a working connection is kept.
        nodes[0].mesh?.setPeers([PeerEndpoint(node: two, addresses: [elsewhere.address])])
        pass(.seconds(3), by: clock, nodes)
        #expect(nodes[0].mesh?.isConnected(to: two) == true)
        #expect(nodes[0].counters.connectionsLost == 0)
    }

    @Test func aPeersNewestConnectionReplacesThePreviousOne() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let older = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        let newer = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        older.awaitEnd(turning: node)
        #expect(
            node.events == [
                .connected(one, .receiving), .lost(one, .receiving, .replaced),
                .connected(one, .receiving),
            ])
        try newer.send(frames: [heartbeat(1)])
        iterate([node]) { node.frames == [heartbeat(1).label] }
    }

    /// The old machine runs again, at the address that the log still has.
    @Test func aMachineThatWasReplacedIsNotTakenForItsSuccessor() throws {
        let nodes = [try TestNode(), try TestNode(), try TestNode()]
        let (former, successor) = (identity(1, incarnation: 99), identity(1))
        let everywhere = SocketAddress.ipv4(0, port: 0)
        try nodes[1].start(former, at: listener())
        let known = try #require(nodes[1].mesh).address
        try nodes[0].start(
            identity(2), peers: [PeerEndpoint(node: one, addresses: [known])], at: listener())
        nodes[0].members = [NodeInstance(one, successor.incarnation)]
        let address = try #require(nodes[0].mesh).address
        try nodes[2].start(
            successor, peers: [PeerEndpoint(node: two, addresses: [address])],
            at: ListeningSocket(at: everywhere))
        iterate(nodes) { nodes[0].mesh?.instance(of: one)?.incarnation == successor.incarnation }
        _ = nodes[0].send(heartbeat(1), to: one)
        iterate(nodes) { !nodes[2].received.isEmpty }
        #expect(nodes[1].received.isEmpty)
    }

    /// A machine boots again after another with its id has replaced it.
    @Test func theMemberWinsBetweenTwoProcessesWithOneID() throws {
        let clock = ManualClock()
        let node = try TestNode(clock)
        try node.start(identity(2), at: listener())
        let (first, second) = (identity(1), identity(1, incarnation: 99))
        let older = try RawPeer(authenticatedAs: first, to: node, at: two)
        let newer = try RawPeer(authenticatedAs: second, to: node, at: two)
        newer.awaitEnd(turning: node)
        #expect(
            node.events == [.connected(one, .receiving), .peerRejected(.inUse(one))])
        node.members = [NodeInstance(one, second.incarnation)]
        let member = try RawPeer(authenticatedAs: second, to: node, at: two)
        older.awaitEnd(turning: node)
        // Once the peer is silent, another incarnation may have taken its place.
        clock.advance(by: .seconds(1))
        _ = try RawPeer(authenticatedAs: first, to: node, at: two)
        member.awaitEnd(turning: node)
    }

    @Test func anUnprovenClaimToBeAPeerReplacesNothing() throws {
        let node = try TestNode()
        try node.start(identity(2), at: listener())
        let peer = try RawPeer(authenticatedAs: identity(1), to: node, at: two)
        let thief = try RawPeer(to: node)
        let (_, hello) = Handshake.initiate(
            from: identity(1), origin: .test, to: two, secret: .other, nonce: HandshakeNonce(1))
        try thief.send(hello + [UInt8](repeating: 0, count: 400))
        thief.awaitEnd(turning: node)
        try peer.send(frames: [heartbeat(1)])
        iterate([node]) { node.frames == [heartbeat(1).label] }
    }
}

struct BackoffTests {
    @Test func waitsDoubleWithJitterAndStartOverAfterAReset() {
        var backoff = Backoff(from: Milliseconds(50), to: .seconds(2))
        var random = PRNG(seed: 1)
        for whole: Int64 in [50, 100, 200, 400, 800, 1_600, 2_000, 2_000] {
            let wait = backoff.nextDelay(&random)
            #expect((whole / 2...whole).contains(wait.rawValue))
        }
        backoff.reset()
        #expect(backoff.nextDelay(&random) <= Milliseconds(50))
    }

    @Test func waitsAreSpread() {
        var random = PRNG(seed: 2)
        let waits = (0..<100).map { _ in
            var backoff = Backoff(from: .seconds(1), to: .seconds(2))
            return backoff.nextDelay(&random)
        }
        #expect(Set(waits).count > 50)
    }

    @Test func theShortestWaitIsNeverZero() {
        var backoff = Backoff(from: Milliseconds(1), to: Milliseconds(1))
        var random = PRNG(seed: 3)
        #expect((0..<10).allSatisfy { _ in backoff.nextDelay(&random) == Milliseconds(1) })
    }
}
