import Primitives
import SystemIO
import TestSupport
import Testing
import Wire

@testable import NodeRuntime

/// The other end of a node's connection, without a mesh. It sends whatever a test wants.
final class RawPeer {
    let socket: StreamSocket
    /// Nil until this peer has authenticated.
    private var codes: FrameCodes?

    init(_ socket: consuming StreamSocket) { self.socket = socket }

    convenience init(to node: TestNode) throws {
        let mesh = try #require(node.mesh)
        self.init(try .connected(to: mesh.address))
    }

    /// Connects to a node and authenticates as `identity`, which the node admits or rejects.
    convenience init(
        authenticatedAs identity: NodeIdentity, to node: TestNode, at target: NodeID
    ) throws {
        try self.init(to: node)
        var (handshake, hello) = Handshake.initiate(
            from: identity, origin: .test, to: target, secret: .test, nonce: HandshakeNonce(1))
        try send(hello)
        var isEstablished = false
        while !isEstablished {
            let bytes = try receive(handshake.bytesWanted, turning: node)
            switch handshake.advanceHandshake(bytes) {
            case .proceed: continue
            case .established(let session, let proof):
                codes = FrameCodes(key: session.frameKey)
                try send(proof)
                isEstablished = true
            case .failed(let error, _): throw error
            }
        }
        let before = node.events.count
        iterate([node]) { node.events.count > before }
    }

    func send(_ bytes: [UInt8]) throws { try socket.sendAll(bytes) }

    /// The bytes of this connection's next frames.
    func authenticated(_ frames: [PeerFrame]) throws -> [UInt8] {
        try #require(codes != nil)
        var bytes = try encoded(frames)
        codes?.writeCode(into: &bytes)
        return bytes
    }

    func send(frames: [PeerFrame]) throws { try send(authenticated(frames)) }

    /// Receives exactly `count` bytes, or fewer if the node ends the connection.
    func receive(_ count: Int, turning node: TestNode) throws -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var filled = 0
        var isClosed = false
        while filled < count, !isClosed {
            switch try socket.receiveBytes(into: &bytes, at: filled) {
            case .bytes(let more): filled += more
            case .wouldBlock: node.iterate()
            case .closed: isClosed = true
            }
        }
        return Array(bytes[..<filled])
    }

    /// Runs the node until it has ended this connection.
    func awaitEnd(turning node: TestNode) {
        var isOver = false
        iterate([node]) {
            var bytes = [UInt8](repeating: 0, count: 4_096)
            do {
                if try socket.receiveBytes(into: &bytes) == .closed { isOver = true }
            } catch {
                isOver = true
            }
            return isOver
        }
    }
}

/// The frames as the first of a connection with this key. Without a key, their codes are empty.
func encoded(_ frames: [PeerFrame], key: SipHash.Key? = nil) throws -> [UInt8] {
    let clock = WallTime(1_000)
    var forwards = ForwardSender()
    var bytes: [UInt8] = []
    for frame in frames {
        switch frame {
        case .raft(let message): FrameEncoder.encode(message, sentAt: clock, into: &bytes)
        case .gossip(let gossip): FrameEncoder.encode(gossip, sentAt: clock, into: &bytes)
        case .health(let report): FrameEncoder.encode(report, sentAt: clock, into: &bytes)
        case .snapshotRequest(let part): FrameEncoder.encode(part, sentAt: clock, into: &bytes)
        case .snapshotPiece(let piece): FrameEncoder.encode(piece, sentAt: clock, into: &bytes)
        case .forwardRequest(let request):
            try forwards.send(request, sentAt: clock, into: &bytes)
        case .forwardResponse(let response):
            try forwards.send(response, sentAt: clock, into: &bytes)
        }
    }
    var codes = key.map { FrameCodes(key: $0) }
    codes?.writeCode(into: &bytes)
    return bytes
}
