import Primitives
import SystemIO
import Wire

/// Accepts the peers' connections, and authenticates them. An unauthenticated connection costs a
/// socket and a few hundred bytes. Only a few are allowed, each for a short time.
final class PeerAcceptor {
    private final class UnauthenticatedConnection {
        let socket: PeerSocket
        var handshake: Handshake
        var timeout: TimerID?
        init(_ socket: PeerSocket, _ handshake: Handshake) {
            self.socket = socket
            self.handshake = handshake
        }
    }

    /// Whether connections are accepted. In the comments, an arrow names the states that can
    /// follow.
    private enum Acceptance {
        /// → paused, closed
        case accepting(Registration)
        /// Out of descriptors or memory. → accepting, closed
        case paused(TimerID)
        case closed
    }

    private static var pauseInterval: Milliseconds { Milliseconds(100) }
    private static var acceptsPerIterationMax: Int { 16 }

    private let listener: ListeningSocket
    private let context: MeshContext
    private let outgoing: OutgoingLinks
    private var acceptance = Acceptance.closed
    /// Oldest first.
    private var unauthenticated: [UnauthenticatedConnection] = []
    private var connections: [IncomingConnection] = []
    private var rejectionReports = RateLimit()

    /// - Parameter outgoing: notified of each peer that connects to this node.
    init(
        _ listener: consuming ListeningSocket, context: MeshContext, outgoing: OutgoingLinks
    ) throws(SystemError) {
        self.listener = listener
        self.context = context
        self.outgoing = outgoing
        try startAccepting()
    }

    var address: SocketAddress { listener.address }

    /// Whether the peer has a connection to this node.
    func hasConnection(from peer: NodeID) -> Bool { connections.contains { $0.peer == peer } }

    /// Closes everything without telling the receiver.
    func close() {
        switch acceptance {
        case .accepting(let registration): context.loop.deregister(registration)
        case .paused(let timer): context.loop.cancel(timer)
        case .closed: break
        }
        acceptance = .closed
        for connection in unauthenticated { remove(connection) }
        for connection in connections { connection.close() }
        connections = []
    }

    // MARK: unauthenticated connections

    private func startAccepting() throws(SystemError) {
        acceptance = .accepting(
            try context.loop.register(listener.descriptor, for: .read) { [unowned self] _ in
                accept()
            })
    }

    private func accept() {
        do {
            // The rest are accepted in the next iteration, after this iteration's handshakes have
            // advanced.
            for _ in 0..<Self.acceptsPerIterationMax {
                guard case .accepting = acceptance, let socket = try listener.accept() else {
                    return
                }
                try beginHandshake(PeerSocket(socket, on: context.loop))
            }
        } catch {
            // Connections wait in the backlog meanwhile.
            pause()
        }
    }

    private func pause() {
        if case .accepting(let registration) = acceptance {
            context.loop.deregister(registration)
        }
        acceptance = .paused(
            context.loop.schedule(after: Self.pauseInterval) { [unowned self] in
                do { try startAccepting() } catch { pause() }
            })
    }

    private func beginHandshake(_ socket: PeerSocket) throws(SystemError) {
        // At the limit, the oldest connection is closed, unless it can finish its handshake now.
        // Peers need only a moment for theirs, so a flood of connections doesn't keep them out.
        if unauthenticated.count == context.limits.unauthenticatedMax {
            advance(unauthenticated[0])
        }
        if unauthenticated.count == context.limits.unauthenticatedMax {
            reject(unauthenticated[0], .crowdedOut)
        }
        let handshake = Handshake.accept(
            as: context.identity, origin: context.origin, secret: context.secret,
            nonce: context.nonce())
        let connection = UnauthenticatedConnection(socket, handshake)
        try socket.register(for: .read) { [unowned self, unowned connection] _ in
            advance(connection)
        }
        connection.timeout = context.loop.schedule(after: context.limits.handshakeTimeout) {
            [unowned self, unowned connection] in reject(connection, .timedOut)
        }
        unauthenticated.append(connection)
    }

    private func advance(_ connection: UnauthenticatedConnection) {
        switch connection.socket.advance(&connection.handshake) {
        case .unfinished: break
        case .established(let session): admit(connection, session)
        case .failed(let error): reject(connection, error)
        }
    }

    private func reject(_ connection: UnauthenticatedConnection, _ error: PeerConnectionError) {
        remove(connection)
        context.counters.peersRejected += 1
        guard let suppressed = rejectionReports.admit(at: context.loop.now) else { return }
        let address = try? connection.socket.stream.peerAddress()
        context.receiver.peerRejected(error, from: address, suppressed: suppressed)
    }

    private func remove(_ connection: UnauthenticatedConnection) {
        connection.socket.close()
        if let timeout = connection.timeout { context.loop.cancel(timeout) }
        unauthenticated.removeAll { $0 === connection }
    }

    // MARK: peers

    private func admit(_ unauthenticated: UnauthenticatedConnection, _ session: PeerSession) {
        let older = connections.first { $0.peer == session.peer }
        if let older, rejectsNewConnection(older, session.peerInstance) {
            return reject(unauthenticated, .inUse(session.peer))
        }
        remove(unauthenticated)
        let connection: IncomingConnection
        do {
            connection = try IncomingConnection(
                from: session, over: unauthenticated.socket, context: context
            ) { [unowned self] in lose($0, $1) }
        } catch {
            return reject(unauthenticated, .unreachable(error))
        }
        if let older {
            older.close()
            lose(older, .replaced)
        }
        connections.append(connection)
        context.receiver.peerConnected(session, .receiving)
        // The peer listens at the host that it connects from, and at the port that its handshake
        // names. Port 0 means that it names none.
        let address = try? unauthenticated.socket.stream.peerAddress()
        outgoing.peerConnected(
            InboundPeer(
                instance: session.peerInstance,
                address: session.peerPort == 0 ? nil : address?.with(port: session.peerPort)))
    }

    /// Whether to reject a new connection, because another incarnation of the node (the same id
    /// with other data) is connected and alive. The new one wins only if it is a member and the
    /// older one isn't. So a replaced machine that boots again can't push out its successor.
    private func rejectsNewConnection(_ older: IncomingConnection, _ instance: NodeInstance) -> Bool
    {
        guard older.instance != instance, older.isAlive else { return false }
        return context.receiver.isMember(older.instance) || !context.receiver.isMember(instance)
    }

    private func lose(_ connection: IncomingConnection, _ loss: PeerLoss) {
        connections.removeAll { $0 === connection }
        context.counters.connectionsLost += 1
        if loss != .replaced { outgoing.peerDisconnected(connection.peer) }
        context.receiver.peerLost(connection.peer, .receiving, loss)
    }
}

/// Allows one report a second, so that unauthenticated clients can't fill the log.
struct RateLimit {
    private var reportedAt: MonotonicTime?
    private var suppressed = 0

    /// How many reports were suppressed since the last one, or nil if this one is suppressed too.
    mutating func admit(at now: MonotonicTime) -> Int? {
        if let reportedAt, now.milliseconds(since: reportedAt) < .seconds(1) {
            suppressed += 1
            return nil
        }
        defer { suppressed = 0 }
        reportedAt = now
        return suppressed
    }
}
