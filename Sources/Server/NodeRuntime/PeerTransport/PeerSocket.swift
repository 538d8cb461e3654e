import Glibc
import Primitives
import SystemIO
import Wire

/// A peer connection's socket and its registration with the loop. `close` only stops calls to the
/// handler. The connection ends with the last reference.
final class PeerSocket {
    let stream: StreamSocket
    private let loop: EventLoop
    private var registration: Registration?

    init(_ stream: consuming StreamSocket, on loop: EventLoop) {
        self.stream = stream
        self.loop = loop
    }

    deinit { close() }

    /// Registers a handler in place of the former one.
    func register(
        for interest: Interest, _ handler: @escaping EventLoop.Handler
    ) throws(SystemError) {
        close()
        registration = try loop.register(stream.descriptor, for: interest, handler)
    }

    func setInterest(_ interest: Interest) {
        if let registration { loop.modify(registration, for: interest) }
    }

    func close() {
        if let registration { loop.deregister(registration) }
        registration = nil
    }

    /// Sends a handshake message or a one-byte receipt. Any working connection has space for these.
    func send(_ message: [UInt8]) throws(SystemError) {
        var output = OutputBuffer(byteLimit: 1)
        output.append(message)
        guard try output.flush(to: stream) == .everything else {
            throw SystemError(operation: "handshake: sendmsg", errno: EAGAIN)
        }
    }

    /// How far a handshake has come with the bytes that have arrived.
    enum HandshakeProgress {
        case unfinished
        case established(PeerSession)
        case failed(PeerConnectionError)
    }

    /// Reads what the handshake needs, not a byte more, and sends its answers.
    func advance(_ handshake: inout Handshake) -> HandshakeProgress {
        do {
            while true {
                var bytes = [UInt8](repeating: 0, count: handshake.bytesWanted)
                switch try stream.receiveBytes(into: &bytes) {
                case .wouldBlock: return .unfinished
                case .closed: return .failed(.closed)
                case .bytes(let count): bytes.removeLast(bytes.count - count)
                }
                switch handshake.advanceHandshake(bytes) {
                case .proceed(let answer):
                    try send(answer)
                case .established(let session, let answer):
                    try send(answer)
                    return .established(session)
                case .failed(let error, let answer):
                    try send(answer)
                    return .failed(.handshake(error))
                }
            }
        } catch {
            return .failed(.unreachable(error))
        }
    }
}

/// Reports once that the other end of a connection has sent nothing for too long.
final class SilenceTimer {
    private let loop: EventLoop
    private let timeout: Milliseconds
    private let onTimeout: () -> Void
    private var heardAt: MonotonicTime
    private var timer: TimerID?

    init(on loop: EventLoop, timeout: Milliseconds, onTimeout: @escaping () -> Void) {
        self.loop = loop
        self.timeout = timeout
        self.onTimeout = onTimeout
        heardAt = loop.now
        schedule()
    }

    deinit { cancel() }

    /// The time since the other end was last heard.
    var silence: Milliseconds { loop.now.milliseconds(since: heardAt) }

    /// The other end was heard. This happens often, so the loop's timer isn't moved. When it fires
    /// early, `schedule` sets it again for the remaining time.
    func reset() { heardAt = loop.now }

    func cancel() {
        if let timer { loop.cancel(timer) }
        timer = nil
    }

    private func schedule() {
        timer = loop.schedule(after: timeout - silence) { [weak self] in
            guard let self else { return }
            if silence < timeout { schedule() } else { onTimeout() }
        }
    }
}
