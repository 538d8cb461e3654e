import Primitives
import Raft
import SystemIO
import Testing
import Wire

@testable import NodeRuntime

/// Frames between authenticated peers.
struct ExchangeTests {
    @Test func everyFrameArrivesWithItsSenderAndTheSendersClock() throws {
        let nodes = try connectedNodes(2)
        let sent =
            urgentFrames + [append(1, bytes: 100), request(1, bytes: 10), response(2, bytes: 3)]
        let before = SystemClock.wallNow()
        for frame in sent { #expect(nodes[0].send(frame, to: two) == .queued) }
        iterate(nodes) { nodes[1].received.count == sent.count }
        let after = SystemClock.wallNow()
        #expect(nodes[1].frames == sent.map(\.label))
        #expect(nodes[1].received.allSatisfy { $0.peer == one })
        #expect(nodes[1].received.allSatisfy { before <= $0.clock && $0.clock <= after })
    }

    @Test func threeNodesReachEachOtherBothWays() throws {
        let nodes = try connectedNodes(3)
        for (nodeIndex, node) in nodes.enumerated() {
            for peer in [one, two, three] where Int(peer.rawValue) != nodeIndex + 1 {
                #expect(node.mesh?.isConnected(to: peer) == true)
                #expect(node.send(heartbeat(UInt64(nodeIndex)), to: peer) == .queued)
            }
        }
        iterate(nodes) { nodes.allSatisfy { $0.received.count == 2 } }
        for (nodeIndex, node) in nodes.enumerated() {
            let expected = (0..<3).filter { $0 != nodeIndex }.map { heartbeat(UInt64($0)).label }
            #expect(Set(node.frames) == Set(expected))
        }
    }

    @Test func bothEndsLearnThePeersIncarnation() throws {
        let nodes = try connectedNodes(2)
        #expect(nodes[0].sessions.map(\.peerIncarnation) == [Incarnation(9), Incarnation(9)])
        #expect(nodes[1].sessions.map(\.peerIncarnation) == [Incarnation(8), Incarnation(8)])
        #expect(
            Set(nodes[0].events) == [.connected(two, .sending), .connected(two, .receiving)])
    }

    @Test func framesToUnconnectedNodesAreDroppedAndCounted() throws {
        let node = try TestNode()
        try node.start(
            identity(1), peers: [PeerEndpoint(node: two, addresses: [.ipv4(0x7F00_0001, port: 9)])],
            at: listener())
        #expect(node.send(heartbeat(1), to: two) == .dropped(.notConnected))
        #expect(node.send(heartbeat(1), to: three) == .dropped(.notConnected))
        #expect(node.counters.framesUnconnected == 2)
        #expect(node.counters.framesSent == 0)
    }

    @Test func countersAgreeOnBothEnds() throws {
        let nodes = try connectedNodes(2)
        for number in 0..<50 { _ = nodes[0].send(heartbeat(UInt64(number)), to: two) }
        iterate(nodes) { nodes[1].received.count == 50 }
        #expect(nodes[0].counters.framesSent == 50)
        #expect(nodes[1].counters.framesReceived == 50)
        #expect(nodes[0].counters.bytesSent == nodes[1].counters.bytesReceived)
        #expect(nodes[1].counters.connectionsLost == 0)
    }

    /// A removed leader waits for the others' answers to the entry that removes it.
    @Test func aMemberThatLeftIsAnsweredWhileItIsConnected() throws {
        let clock = ManualClock()
        let nodes = try connectedNodes(2, clock)
        nodes[0].mesh?.setPeers([])
        #expect(nodes[1].send(heartbeat(1), to: one) == .queued)
        iterate(nodes) { nodes[0].frames == [heartbeat(1).label] }
        #expect(nodes[0].send(heartbeat(2), to: two) == .queued)
        iterate(nodes) { nodes[1].frames == [heartbeat(2).label] }
        nodes[1].stop()
        iterate(nodes) { nodes[0].events.contains(.lost(two, .receiving, .closedByPeer)) }
        let dials = nodes[0].counters.dialsFailed
        pass(Milliseconds(60), by: clock, nodes)
        #expect(nodes[0].counters.dialsFailed == dials)
        #expect(nodes[0].mesh?.isConnected(to: two) == false)
    }

    /// Two nodes without peers. Each listens at the address that it connects from, so that it can
    /// be reached there.
    private func nodesWithoutPeers() throws -> [TestNode] {
        try [1, 2 as UInt16].map { number in
            let node = try TestNode()
            try node.start(
                identity(number), at: ListeningSocket(at: .ipv4(0x7F00_0001, port: 0)))
            return node
        }
    }

    /// The peer may be a member that this node's log doesn't name yet.
    @Test func aNonMemberIsAnswered() throws {
        let nodes = try nodesWithoutPeers()
        let address = try #require(nodes[0].mesh?.address)
        nodes[1].mesh?.setPeers([PeerEndpoint(node: one, addresses: [address])])
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        #expect(nodes[0].mesh?.instance(of: two) == NodeInstance(two, Incarnation(9)))
        #expect(nodes[0].send(heartbeat(1), to: two) == .queued)
        // Broadcasts reach the peer too, because it would consider a silent node dead.
        nodes[0].mesh?.sendToAll(heartbeat(2))
        iterate(nodes) { nodes[1].frames == [heartbeat(1), heartbeat(2)].map(\.label) }
    }

    /// The member moved while this node was down. The entry with its new address has yet to arrive.
    @Test func aMemberThatHasMovedIsAnsweredAtItsNewAddress() throws {
        let nodes = try nodesWithoutPeers()
        let left = try listener().address
        nodes[0].mesh?.setPeers([PeerEndpoint(node: two, addresses: [left])])
        iterate(nodes) { nodes[0].counters.dialsFailed > 0 }
        let address = try #require(nodes[0].mesh?.address)
        nodes[1].mesh?.setPeers([PeerEndpoint(node: one, addresses: [address])])
        iterate(nodes) { nodes[0].mesh?.isConnected(to: two) == true }
        #expect(nodes[0].send(heartbeat(1), to: two) == .queued)
        nodes[0].mesh?.sendToAll(heartbeat(2))
        iterate(nodes) { nodes[1].frames == [heartbeat(1), heartbeat(2)].map(\.label) }
    }

    @Test func thousandsOfFramesArriveInOrder() throws {
        let nodes = try connectedNodes(2)
        let count = 5_000
        var next = 0
        iterate(nodes) {
            for _ in 0..<100 where next < count {
                #expect(nodes[0].send(append(UInt64(next + 1), bytes: 64), to: two) == .queued)
                next += 1
            }
            return nodes[1].received.count == count
        }
        #expect(nodes[1].frames == (1...count).map { append(UInt64($0), bytes: 64).label })
    }

    @Test func onePeerGetsABoundedShareOfAnIteration() throws {
        let nodes = try connectedNodes(2)
        for index in 1...20 {
            #expect(nodes[0].send(append(UInt64(index), bytes: 100_000), to: two) == .queued)
        }
        for _ in 0..<4 { nodes[0].iterate() }
        var largest: UInt64 = 0
        iterate(nodes) {
            let before = nodes[1].counters.bytesReceived
            nodes[1].iterate()
            largest = max(largest, nodes[1].counters.bytesReceived - before)
            return nodes[1].received.count == 20
        }
        #expect(largest <= UInt64(FrameHeader.bodyBytesMax))
    }
}
