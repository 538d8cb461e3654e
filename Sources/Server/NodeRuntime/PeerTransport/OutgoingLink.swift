import Primitives
import SystemIO
import Wire

/// This node's link to one peer. It connects, authenticates, sends frames, and reconnects whenever
/// the connection ends or hangs.
///
/// The peer answers with *receipts*, single bytes which show that it still reads. An *incarnation*
/// identifies one life of a node's data, so a node that was wiped has a new one.
final class OutgoingLink {
    /// The link's state. In the comments, an arrow names the phases that can follow.
    private enum Phase {
        /// Until the timer fires, or the peer connects to this node. → connecting, closed
        case waiting(TimerID)
        /// → handshaking, waiting, closed
        case connecting(PeerSocket, timeout: TimerID)
        /// → open, waiting, closed
        case handshaking(PeerSocket, Handshake, timeout: TimerID)
        /// → waiting, closed
        case open(PeerSocket, NodeInstance, since: MonotonicTime)
        case closed
    }

    private struct FailedDial: Hashable {
        let address: SocketAddress
        let error: PeerConnectionError
    }

    private(set) var peer: PeerEndpoint
    /// The peer's own connection to this node, if any.
    private var inbound: InboundPeer?
    /// The addresses that are tried before the next wait, the current one first. Empty while the
    /// link is open.
    private var untried: [SocketAddress] = []
    /// Where the peer was reached last.
    private var lastAddress: SocketAddress?
    private let context: MeshContext
    private var phase = Phase.closed
    /// Whether the socket may have space. False from a blocked flush until the loop reports
    /// `.write`.
    private var isWritable = true
    /// Nil unless the link is open.
    private var queue: SendQueue?
    /// Nil unless the link is open. TCP can't replace receipts, because a proxy acknowledges bytes
    /// that it never delivers.
    private var receiptTimer: SilenceTimer?
    private var backoff: Backoff
    /// The failures since the last wait.
    private var failures: [FailedDial] = []
    /// Earlier failures, which were reported to the receiver. Cleared when the peer is reached.
    private var reportedFailures: [FailedDial] = []

    init(to peer: PeerEndpoint, inbound: InboundPeer?, context: MeshContext) {
        self.peer = peer
        self.inbound = inbound
        self.context = context
        backoff = Backoff(from: context.limits.backoffMin, to: context.limits.backoffMax)
        wait(.zero)
    }

    var isOpen: Bool { instance != nil }

    /// The node and incarnation at the other end; nil unless the link is open.
    var instance: NodeInstance? {
        switch phase {
        case .open(_, let instance, _): instance
        case .waiting, .connecting, .handshaking, .closed: nil
        }
    }

    /// Closes the link without telling the receiver.
    func close() {
        switch phase {
        case .waiting(let timer):
            context.loop.cancel(timer)
        case .connecting(let socket, let timeout), .handshaking(let socket, _, let timeout):
            context.loop.cancel(timeout)
            socket.close()
        case .open(let socket, _, _):
            socket.close()
        case .closed:
            break
        }
        phase = .closed
        queue = nil
        receiptTimer.take()?.cancel()
        isWritable = true
    }

    /// The peer has connected to this node, so it can probably be reached now. If the link is open
    /// to another incarnation of the peer, it leads to the wrong process, and is closed.
    func peerConnected(_ peer: InboundPeer) {
        inbound = peer
        switch phase {
        case .waiting: redial()
        case .open(_, let instance, _) where instance != peer.instance: lose(.replaced)
        case .connecting, .handshaking:
            if let address = peer.address, !untried.contains(address) { untried.append(address) }
        case .open, .closed: break
        }
    }

    /// The peer's connection to this node has ended.
    func peerDisconnected() { inbound = nil }

    /// Sets the peer's addresses. An open connection is kept.
    func setAddresses(_ addresses: [SocketAddress]) {
        // A name server returns the same addresses in any order.
        guard Set(addresses) != Set(peer.addresses) else { return }
        peer.addresses = addresses
        switch phase {
        case .waiting, .connecting, .handshaking: redial()
        case .open, .closed: break
        }
    }

    private func redial() {
        close()
        (untried, failures) = ([], [])
        wait(.zero)
    }

    // MARK: connecting

    /// The configured addresses, then the one at which the peer says that it listens. The address
    /// that worked last goes to the front.
    private var addresses: [SocketAddress] {
        let stated = inbound?.address.map { peer.addresses.contains($0) ? [] : [$0] } ?? []
        return (peer.addresses + stated).preferring(lastAddress)
    }

    private func wait(_ delay: Milliseconds) {
        phase = .waiting(context.loop.schedule(after: delay) { [unowned self] in dial() })
    }

    private func dial() {
        let timeout = context.loop.schedule(after: context.limits.handshakeTimeout) {
            [unowned self] in fail(.timedOut)
        }
        if untried.isEmpty { untried = addresses }
        do {
            let socket = PeerSocket(try .connect(to: untried[0]), on: context.loop)
            socket.stream.limitUnacknowledged(to: context.limits.silenceTimeout)
            try socket.register(for: .write) { [unowned self] in handle($0) }
            phase = .connecting(socket, timeout: timeout)
        } catch {
            context.loop.cancel(timeout)
            fail(.unreachable(error))
        }
    }

    private func handle(_ readiness: Readiness) {
        switch phase {
        case .connecting(let socket, let timeout):
            beginHandshake(socket, timeout)
        case .handshaking(let socket, let handshake, let timeout):
            advance(handshake, socket, timeout)
        case .open(let socket, _, _):
            if readiness.intersects(.write) {
                isWritable = true
                flush()
            }
            if readiness.intersects(.read) || readiness.intersects(.failed) { readFromPeer(socket) }
        case .waiting, .closed:
            invariantFailure("INV-54: node \(peer.node)'s link is called in \(phase)")
        }
    }

    private func beginHandshake(_ socket: PeerSocket, _ timeout: TimerID) {
        let (handshake, hello) = Handshake.initiate(
            from: context.identity, origin: context.origin, to: peer.node,
            secret: context.secret, nonce: context.nonce(), port: context.port)
        do {
            try socket.stream.connectionResult()
            try socket.send(hello)
        } catch {
            return fail(.unreachable(error))
        }
        socket.setInterest(.read)
        phase = .handshaking(socket, handshake, timeout: timeout)
    }

    private func advance(_ handshake: Handshake, _ socket: PeerSocket, _ timeout: TimerID) {
        var handshake = handshake
        switch socket.advance(&handshake) {
        case .unfinished:
            phase = .handshaking(socket, handshake, timeout: timeout)
        case .established(let session):
            // Refuse an incarnation other than the one that has connected to this node. A machine
            // that was replaced may run again at the address that the log still has.
            if let inbound, inbound.instance != session.peerInstance {
                return fail(.inUse(peer.node))
            }
            context.loop.cancel(timeout)
            phase = .open(socket, session.peerInstance, since: context.loop.now)
            queue = SendQueue(key: session.frameKey, limits: context.limits)
            awaitReceipts()
            lastAddress = untried[0]
            untried = []
            failures = []
            reportedFailures = []
            context.receiver.peerConnected(session, .sending)
        case .failed(let error):
            fail(error)
        }
    }

    private func fail(_ error: PeerConnectionError) {
        close()
        context.counters.dialsFailed += 1
        failures.append(FailedDial(address: untried.removeFirst(), error: error))
        if !untried.isEmpty { return wait(.zero) }
        // Every address has failed. Back off, and report the failures that are new.
        wait(backoff.nextDelay(&context.random))
        for failure in failures where !reportedFailures.contains(failure) {
            context.receiver.dialFailed(peer.node, at: failure.address, failure.error)
        }
        (failures, reportedFailures) = ([], failures)
    }

    // MARK: sending

    func send(_ frame: PeerFrame) -> SendOutcome {
        // Forward a request only while the peer's own connection is open, because the answer would
        // arrive over it. When a leader is killed, that connection often ends before this one. A
        // request that is dropped here can safely be retried, but one that was sent has an unknown
        // outcome.
        if case .forwardRequest = frame, inbound == nil { return .dropped(.notConnected) }
        return queue?.append(frame, sentAt: SystemClock.wallNow()) ?? .dropped(.notConnected)
    }

    func flush() {
        // The queue is taken out of its property while it is flushed, so that it isn't copied.
        guard case .open(let socket, _, _) = phase, isWritable, queue?.isEmpty == false,
            var queue = self.queue.take()
        else { return }
        let before = queue.bytesSent
        let flushed = Result { () throws(SystemError) in
            try queue.flush(to: socket.stream, at: SystemClock.wallNow())
        }
        context.counters.bytesSent += UInt64(queue.bytesSent - before)
        self.queue = queue
        switch flushed {
        case .success(.everything):
            socket.setInterest(.read)
        case .success(.blocked):
            isWritable = false
            socket.setInterest([.read, .write])
        case .failure(let error):
            lose(.broken(error))
        }
    }

    private func awaitReceipts() {
        receiptTimer = SilenceTimer(on: context.loop, timeout: context.limits.silenceTimeout) {
            [unowned self] in lose(.silent)
        }
    }

    /// Only receipts and the close arrive on this connection. The peer sends frames over its own.
    private func readFromPeer(_ socket: PeerSocket) {
        var bytes = [UInt8](repeating: 0, count: 64)
        do {
            switch try socket.stream.receiveBytes(into: &bytes) {
            case .wouldBlock: break
            case .closed: lose(.closedByPeer)
            case .bytes(let count):
                guard bytes[..<count].allSatisfy({ $0 == PeerSession.receipt }) else {
                    return lose(.unexpectedBytes)
                }
                receiptTimer?.reset()
            }
        } catch {
            lose(.broken(error))
        }
    }

    /// Handles the end of the connection. A long-lived one resets the backoff, and a short-lived
    /// one counts as another failed attempt.
    private func lose(_ loss: PeerLoss) {
        guard case .open(_, _, let since) = phase else { return }
        close()
        let duration = context.loop.now.milliseconds(since: since)
        if duration >= context.limits.backoffMax { backoff.reset() }
        context.counters.connectionsLost += 1
        wait(backoff.nextDelay(&context.random))
        context.receiver.peerLost(peer.node, .sending, loss)
    }
}

/// Exponential backoff. Each wait is randomly shortened by up to half, so that peers that are cut
/// off together don't reconnect together.
struct Backoff {
    private let minimum: Milliseconds
    private let maximum: Milliseconds
    private var next: Milliseconds

    /// - Parameter least: at least 1 ms, and at most `most`.
    init(from least: Milliseconds, to most: Milliseconds) {
        invariant(
            least > .zero && least <= most,
            "a backoff from \(least.rawValue) ms to \(most.rawValue) ms")
        self.minimum = least
        self.maximum = most
        next = least
    }

    /// How long to wait before the next attempt.
    mutating func nextDelay(_ random: inout PRNG) -> Milliseconds {
        let whole = Int(next.rawValue)
        next = min(next + next, maximum)
        return Milliseconds(Int64(random.next(in: (whole + 1) / 2...whole)))
    }

    /// After a success, the next failure starts from the shortest wait again.
    mutating func reset() { next = minimum }
}
