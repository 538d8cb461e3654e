import Primitives
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// Two nodes with the usual timeouts, each behind a proxy. Both gossip, as real nodes do.
private final class ProxiedPair {
    let nodes: [TestNode]
    /// In front of the node with the same index.
    let proxies: [HangingProxy]
    private let clock: ManualClock

    init() throws {
        clock = ManualClock()
        nodes = [try TestNode(clock), try TestNode(clock)]
        try nodes[0].start(identity(1), limits: PeerLimits(), at: listener())
        try nodes[1].start(identity(2), limits: PeerLimits(), at: listener())
        proxies = try nodes.map { try HangingProxy(to: #require($0.mesh).address) }
        nodes[0].mesh?.setPeers([PeerEndpoint(node: two, addresses: [proxies[1].address])])
        nodes[1].mesh?.setPeers([PeerEndpoint(node: one, addresses: [proxies[0].address])])
    }

    /// - Parameter running: the nodes that aren't paused.
    func pass(seconds: Int, running: [Int] = [0, 1]) throws {
        for _ in 0..<seconds * 4 {
            for index in running { nodes[index].mesh?.sendToAll(digest(1)) }
            for _ in 0..<25 {
                for index in running { nodes[index].iterate() }
                for proxy in proxies { try proxy.iterate() }
                clock.advance(by: Milliseconds(10))
            }
        }
    }

    /// Whether each node gets a frame in the next second.
    func hearEachOther() throws -> Bool {
        for node in nodes { node.received = [] }
        try pass(seconds: 1)
        return nodes.allSatisfy { !$0.received.isEmpty }
    }

    var connectionCounts: [Int] { proxies.map(\.connectionCount) }
}

/// A proxy acknowledges bytes that it never delivers, so the kernel sees nothing wrong.
struct HangingLinkTests {
    @Test(arguments: [HangingProxy.Flow.discarded, .unread], [[1], [0, 1]])
    func aHangingLinkIsDialledAgain(_ flow: HangingProxy.Flow, hanging: [Int]) throws {
        let pair = try ProxiedPair()
        #expect(try pair.hearEachOther())
        for index in hanging { pair.proxies[index].hang(toAcceptor: flow, toDialler: flow) }
        try pair.pass(seconds: 6)
        #expect(try pair.hearEachOther())
        try pair.pass(seconds: 20)
        #expect(pair.connectionCounts == [hanging.count, 2])
    }

    @Test(arguments: [(HangingProxy.Flow.discarded, true), (.unread, true), (.discarded, false)])
    func aLinkThatHangsInOneDirectionRecovers(_ flow: HangingProxy.Flow, isForward: Bool) throws {
        let pair = try ProxiedPair()
        try pair.pass(seconds: 1)
        pair.proxies[1].hang(
            toAcceptor: isForward ? flow : .forwarded, toDialler: isForward ? .forwarded : flow)
        try pair.pass(seconds: 6)
        #expect(try pair.hearEachOther())
    }

    /// After two messages, the dialler has sent its proof and considers the link open.
    @Test(arguments: 0...3)
    func aLinkThatHangsInTheHandshakeIsDialledAgain(afterMessages count: Int) throws {
        let pair = try ProxiedPair()
        pair.proxies[1].firstReadsMax = count
        try pair.pass(seconds: 6)
        #expect(try pair.hearEachOther())
        #expect(pair.connectionCounts == [1, 2])
    }

    @Test func aHealthyLinkIsKept() throws {
        let pair = try ProxiedPair()
        try pair.pass(seconds: 20)
        try pair.pass(seconds: 4, running: [0])
        try pair.pass(seconds: 20)
        #expect(pair.connectionCounts == [1, 1])
    }

    @Test func aSlowLinkIsKeptWhileOneFrameTakesLongerThanTheTimeout() throws {
        let pair = try ProxiedPair()
        try pair.pass(seconds: 1)
        pair.proxies[1].bytesPerIteration = 10
        #expect(pair.nodes[0].send(append(1, bytes: 15_000), to: two) == .queued)
        try pair.pass(seconds: 20)
        #expect(pair.nodes[1].frames.contains(append(1, bytes: 15_000).label))
        #expect(pair.connectionCounts == [1, 1])
    }

    @Test func aLinkToAPausedPeerIsLostOnlyOnce() throws {
        let pair = try ProxiedPair()
        try pair.pass(seconds: 1)
        try pair.pass(seconds: 20, running: [0])
        #expect(pair.nodes[0].events.count { $0 == .lost(two, .sending, .silent) } == 1)
        try pair.pass(seconds: 4)
        #expect(try pair.hearEachOther())
    }
}
