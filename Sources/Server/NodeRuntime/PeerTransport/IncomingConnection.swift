import Primitives
import SystemIO
import Wire

/// An authenticated peer's connection to this node, over which the peer's frames arrive. This node
/// sends only *receipts* on it: single bytes that tell the peer that its data is being read. This
/// node's own frames go over its `OutgoingLink`.
final class IncomingConnection {
    var peer: NodeID { instance.node }
    let instance: NodeInstance
    private let socket: PeerSocket
    private let context: MeshContext
    private let onLoss: (IncomingConnection, PeerLoss) -> Void
    private var reader: FrameReader
    /// Nil once the connection is closed.
    private var silenceTimer: SilenceTimer?
    private var nextReceiptAt: MonotonicTime

    /// - Parameter onLoss: called when the connection ends by itself, not by `close`.
    init(
        from session: PeerSession, over socket: PeerSocket, context: MeshContext,
        onLoss: @escaping (IncomingConnection, PeerLoss) -> Void
    ) throws(SystemError) {
        instance = session.peerInstance
        self.socket = socket
        self.context = context
        self.onLoss = onLoss
        reader = FrameReader(key: session.frameKey)
        nextReceiptAt = context.loop.now
        try socket.register(for: .read) { [unowned self] _ in readFrames() }
        silenceTimer = SilenceTimer(on: context.loop, timeout: context.limits.silenceTimeout) {
            [unowned self] in end(.silent)
        }
    }

    /// Closes the connection without calling `onLoss`.
    func close() {
        silenceTimer.take()?.cancel()
        socket.close()
    }

    private var isOpen: Bool { silenceTimer != nil }

    /// Whether the peer was heard recently. A live peer sends several frames a second.
    var isAlive: Bool { wasHeard(within: context.limits.presenceTimeout) }

    private func wasHeard(within span: Milliseconds) -> Bool {
        silenceTimer.map { $0.silence < span } ?? false
    }

    private func readFrames() {
        // An iteration handles sockets before timers. So after a long pause of this process, this
        // runs before the silence timer, and the data in the socket is too old to act on.
        guard wasHeard(within: context.limits.silenceTimeout) else { return end(.silent) }
        do {
            switch try socket.stream.receiveBytes(into: &context.receiveBuffer) {
            case .wouldBlock: break
            case .closed: end(.closedByPeer)
            case .bytes(let count): read(count)
            }
        } catch {
            end(.broken(error))
        }
    }

    /// Reads the frames in the first bytes of the receive buffer.
    private func read(_ count: Int) {
        silenceTimer?.reset()
        sendReceiptIfDue()
        context.counters.bytesReceived += UInt64(count)
        context.receiveBuffer.withUnsafeBytes {
            reader.feed(UnsafeRawBufferPointer(rebasing: $0[..<count]))
        }
        do {
            // The receiver may close the mesh, and with it this connection.
            while isOpen, let frame = try reader.next() { deliver(frame) }
        } catch {
            context.counters.malformedFrames += 1
            end(.malformed(error))
        }
    }

    /// Sends a receipt for any bytes, not only for whole frames, so that a slow link survives a
    /// frame that takes long.
    private func sendReceiptIfDue() {
        guard nextReceiptAt <= context.loop.now else { return }
        nextReceiptAt = context.loop.now + context.limits.receiptInterval
        // If the connection is broken, reading finds that out.
        try? socket.send([PeerSession.receipt])
    }

    private func deliver(_ frame: ReceivedFrame) {
        switch frame.content {
        case .complete(let content):
            context.counters.framesReceived += 1
            context.receiver.receiveFrame(content, from: instance, clock: frame.sentAt)
        case .partial:
            break
        }
    }

    private func end(_ loss: PeerLoss) {
        close()
        onLoss(self, loss)
    }
}
