import Primitives
import Raft
import Synchronization
import SystemIO
import TestSupport
import Testing
import Wire

@testable import NodeRuntime

/// A node with its own loop, which records everything that its mesh reports.
final class TestNode: PeerReceiver {
    struct Received: Hashable {
        var frame: PeerFrame
        var peer: NodeID
        var clock: WallTime
    }

    enum Event: Hashable {
        case connected(NodeID, PeerDirection)
        case lost(NodeID, PeerDirection, PeerLoss)
        case dialFailed(NodeID, PeerConnectionError)
        case peerRejected(PeerConnectionError)
    }

    let loop: EventLoop
    private(set) var mesh: PeerMesh?
    var received: [Received] = []
    var events: [Event] = []
    var sessions: [PeerSession] = []
    var members: Set<NodeInstance> = []
    /// Called while the node is notified of a lost connection.
    var whenLost: () -> Void = {}

    /// - Parameter clock: for a test that moves time itself.
    init(_ clock: ManualClock? = nil) throws {
        loop = try EventLoop(wakeup: Wakeup(), clock: clock.map { .manual($0) } ?? .system)
    }

    /// Starts the node's mesh, at `address` if a specific one is needed.
    func start(
        _ identity: NodeIdentity, origin: LogOrigin = .test,
        secret: ClusterSecret = .test, peers: [PeerEndpoint] = [], limits: PeerLimits = .test,
        at listener: consuming ListeningSocket
    ) throws {
        mesh = try PeerMesh(
            loop: loop,
            configuration: PeerMeshConfiguration(
                identity: identity, origin: origin, secret: secret, peers: peers,
                limits: limits),
            listener: listener, random: PRNG(seed: UInt64(identity.node.rawValue)), receiver: self)
    }

    /// Ends the mesh, as an exiting process would.
    func stop() { mesh = nil }

    func iterate() {
        loop.iterate(waitingAtMost: .zero)
        mesh?.flush()
    }

    var counters: PeerCounters { mesh?.counters ?? PeerCounters() }
    var frames: [String] { received.map(\.frame.label) }

    func send(_ frame: PeerFrame, to peer: NodeID) -> SendOutcome {
        mesh?.send(frame, to: peer) ?? .dropped(.notConnected)
    }

    func receiveFrame(_ frame: PeerFrame, from peer: NodeInstance, clock: WallTime) {
        received.append(Received(frame: frame, peer: peer.node, clock: clock))
    }

    func isMember(_ instance: NodeInstance) -> Bool { members.contains(instance) }

    func peerConnected(_ session: PeerSession, _ direction: PeerDirection) {
        sessions.append(session)
        events.append(.connected(session.peer, direction))
    }

    func peerLost(_ peer: NodeID, _ direction: PeerDirection, _ loss: PeerLoss) {
        events.append(.lost(peer, direction, loss))
        whenLost()
    }

    func dialFailed(_ peer: NodeID, at address: SocketAddress, _ error: PeerConnectionError) {
        events.append(.dialFailed(peer, error))
    }

    func peerRejected(
        _ error: PeerConnectionError, from address: SocketAddress?, suppressed: Int
    ) {
        events.append(.peerRejected(error))
    }
}

extension PeerMesh {
    /// Whether frames can be sent to this peer now.
    func isConnected(to peer: NodeID) -> Bool { instance(of: peer) != nil }
}

/// Runs all the nodes' loops, one after another, until the condition holds. Records an issue if
/// that takes more than a minute.
func iterate(
    _ nodes: [TestNode], sourceLocation: SourceLocation = #_sourceLocation,
    until isDone: () -> Bool
) {
    #expect(throws: Never.self, "\(nodes.map(\.events))", sourceLocation: sourceLocation) {
        try TestSupport.iterate({ for node in nodes { node.iterate() } }, until: isDone)
    }
}

/// Runs the nodes' loops at each millisecond of a span, and at its end.
func pass(_ span: Milliseconds, by clock: ManualClock, _ nodes: [TestNode]) {
    for _ in 0..<span.rawValue {
        for node in nodes { node.iterate() }
        clock.advance(by: Milliseconds(1))
    }
    for node in nodes { node.iterate() }
}

/// Nodes 1…`count`, each knowing the others, all connected both ways.
/// - Parameter clock: for a test that moves time itself.
func connectedNodes(
    _ count: Int, limits: PeerLimits = .test, _ clock: ManualClock? = nil
) throws -> [TestNode] {
    let nodes = try (0..<count).map { _ in try TestNode(clock) }
    // The ports are known only once all nodes listen.
    for (index, node) in nodes.enumerated() {
        try node.start(identity(UInt16(index + 1)), limits: limits, at: listener())
    }
    let endpoints = nodes.enumerated().compactMap { index, node in
        node.mesh.map { PeerEndpoint(node: NodeID(UInt16(index + 1)), addresses: [$0.address]) }
    }
    for (index, node) in nodes.enumerated() {
        node.mesh?.setPeers(endpoints.filter { $0.node.rawValue != UInt16(index + 1) })
    }
    iterate(nodes) {
        nodes.allSatisfy { $0.events.count == 2 * (count - 1) }
    }
    return nodes
}

func identity(
    _ node: UInt16, cluster: UInt128 = 0xC1, incarnation: UInt64 = 7
) -> NodeIdentity {
    NodeIdentity(
        cluster: ClusterID(cluster), group: .first, node: NodeID(node),
        incarnation: Incarnation(incarnation + UInt64(node)))
}

/// Listens at a local address that no other test uses, so a closed port stays closed until the test
/// itself listens there again.
func listener() throws -> ListeningSocket {
    let number = UInt32(listeners.add(1, ordering: .relaxed).newValue)
    return try ListeningSocket(at: .ipv4(0x7F01_0000 + number, port: 0))
}

private let listeners = Atomic(0)

extension LogOrigin {
    static let test = origin([1, 2, 3])
    static let alone = origin([2])

    private static func origin(_ ids: [UInt16]) -> LogOrigin {
        guard let members = BootstrapMembers(ids.map { NodeID($0) }) else {
            preconditionFailure("\(ids)")
        }
        return LogOrigin(members, shardCount: 8)
    }
}

extension ClusterSecret {
    static let test = ClusterSecret([UInt8](repeating: 0x5A, count: 32))
    static let other = ClusterSecret([UInt8](repeating: 0x5B, count: 32))
}

extension PeerLimits {
    /// Long timeouts for a machine that is busy with other tests, and short waits between dials.
    static var test: PeerLimits {
        var limits = PeerLimits()
        limits.backoffMin = Milliseconds(1)
        limits.backoffMax = Milliseconds(20)
        limits.handshakeTimeout = .seconds(60)
        limits.silenceTimeout = .seconds(60)
        return limits
    }
}

let one = NodeID(1)
let two = NodeID(2)
let three = NodeID(3)
