package import Primitives
package import SystemIO
package import Wire

// What a `PeerMesh` reports to its owner: frames, connections that begin and end, and counters.

/// Which way a connection carries frames. Each node connects to the others to send to them, so two
/// nodes have two connections, and one may be up without the other.
package enum PeerDirection: Hashable, Sendable {
    /// This node opened it.
    case sending
    /// The peer opened it.
    case receiving
}

/// Why an authenticated connection ended.
package enum PeerLoss: Error, Hashable, Sendable {
    case closedByPeer
    case broken(SystemError)
    /// The peer sent bytes that aren't a valid frame.
    case malformed(FrameError)
    /// The peer sent something other than receipts (one-byte acknowledgements) on a connection that
    /// this node has opened.
    case unexpectedBytes
    /// Nothing arrived for `PeerLimits.silenceTimeout`.
    case silent
    /// The peer has reconnected, and uses only its newest connection.
    case replaced
}

/// Why a connection was not established.
package enum PeerConnectionError: Error, Hashable, Sendable {
    case unreachable(SystemError)
    /// Not authenticated within `PeerLimits.handshakeTimeout`.
    case timedOut
    /// The other end closed the connection before it was authenticated.
    case closed
    case handshake(HandshakeError)
    /// Too many others were waiting to be authenticated.
    case crowdedOut
    /// Another incarnation of the node is connected, so two processes have its id.
    case inUse(NodeID)
}

/// The owner of a mesh, which receives its frames and connection events. It is called on the loop's
/// thread, inside an iteration, and may call the mesh from there.
package protocol PeerReceiver: AnyObject {
    /// Receives a complete frame from an authenticated peer. The peer need not be a member, because
    /// Raft decides whose messages count. `clock` is the peer's wall clock when it encoded the
    /// frame.
    func receiveFrame(_ frame: PeerFrame, from peer: NodeInstance, clock: WallTime)
    /// Whether the membership has this incarnation of the node.
    func isMember(_ instance: NodeInstance) -> Bool
    /// A connection is authenticated. The session has the peer's incarnation.
    func peerConnected(_ session: PeerSession, _ direction: PeerDirection)
    /// An authenticated connection has ended. Frames in flight in this direction may be lost.
    func peerLost(_ peer: NodeID, _ direction: PeerDirection, _ loss: PeerLoss)
    /// A peer was reached neither at this address nor at any other. Called once for each address
    /// and error until the peer is reached.
    func dialFailed(_ peer: NodeID, at address: SocketAddress, _ error: PeerConnectionError)
    /// An accepted connection wasn't authenticated. Called at most once a second. `suppressed`
    /// counts the unreported rejections since the last call. The address is nil if the connection
    /// has already ended.
    func peerRejected(
        _ error: PeerConnectionError, from address: SocketAddress?, suppressed: Int)
}

extension PeerLoss: CustomStringConvertible {
    package var description: String {
        switch self {
        case .closedByPeer: "it closed the connection"
        case .broken(let error): "\(error)"
        case .malformed(let error): "it sent an invalid frame: \(error)"
        case .unexpectedBytes: "it sent unexpected data"
        case .silent: "it sent nothing for too long"
        case .replaced: "it has connected again"
        }
    }
}

extension PeerConnectionError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let error): "\(error)"
        case .timedOut: "it did not authenticate in time"
        case .closed: "it closed the connection before it was authenticated"
        case .handshake(let error): "it \(error)"
        case .crowdedOut: "too many connections were waiting to be authenticated"
        case .inUse(let id): "another process is already running as node \(id); stop one of them"
        }
    }
}

/// The result of queueing a frame.
package enum SendOutcome: Hashable, Sendable {
    /// A flush will send it, in order with others of its kind. It can still be lost with the
    /// connection.
    case queued
    case dropped(Drop)

    /// Why a frame is not sent.
    package enum Drop: Hashable, Sendable {
        case notConnected
        /// Too much is already queued for this peer.
        case queueFull
        /// A forwarded request or response that exceeds `ForwardSender.messageBytesMax`.
        case tooLong
    }
}

/// Counters for all of a node's peer connections, since the mesh was created.
package struct PeerCounters: Hashable, Sendable {
    package var framesSent: UInt64 = 0
    package var bytesSent: UInt64 = 0
    package var framesReceived: UInt64 = 0
    package var bytesReceived: UInt64 = 0
    /// Frames dropped because the peer was not connected.
    package var framesUnconnected: UInt64 = 0
    /// Frames dropped because the queue was full.
    package var framesShed: UInt64 = 0
    /// Forwarded messages dropped because they exceeded `ForwardSender.messageBytesMax`.
    package var framesTooLong: UInt64 = 0
    /// Connections closed because of an invalid frame.
    package var malformedFrames: UInt64 = 0
    /// Authenticated connections that have ended, in either direction.
    package var connectionsLost: UInt64 = 0
    package var dialsFailed: UInt64 = 0
    /// Accepted connections that were not authenticated.
    package var peersRejected: UInt64 = 0
    package init() {}
}
