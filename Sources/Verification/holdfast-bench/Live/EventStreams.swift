import HTTPProtocol
import SystemIO

/// Connections that follow one event. By default they use HTTP/1.0, so the stream arrives without
/// chunked encoding.
final class EventStreams {
    private final class Connection {
        let socket: StreamSocket
        var registration: Registration?
        init(_ socket: consuming StreamSocket) { self.socket = socket }
    }

    private let loop: EventLoop
    private let request: [UInt8]
    /// By follower. Nil if the follower isn't connected.
    private var connections: [Connection?]
    private var buffer = [UInt8](repeating: 0, count: 256 * 1_024)

    /// Called with the bytes that a follower receives.
    var handler: (_ follower: Int, _ bytes: Span<UInt8>) -> Void = { _, _ in }
    /// Called when a follower's connection ends or can't be opened.
    var lossHandler: (_ follower: Int) -> Void = { _ in }

    init(loop: EventLoop, event: String, followers: Int) {
        self.loop = loop
        request = Array("GET /events/\(event)/stream HTTP/1.0\r\nHost: holdfast\r\n\r\n".utf8)
        connections = Array(repeating: nil, count: followers)
    }

    deinit { for follower in connections.indices { close(follower) } }

    var openCount: Int { connections.count { $0 != nil } }

    func open(_ follower: Int, at server: SocketAddress) throws(SystemError) {
        try connect(follower, to: server, sending: request)
    }

    /// Sends another request than the default, on the follower's open connection or on a new one.
    func send(_ request: [UInt8], for follower: Int, to server: SocketAddress) {
        if let connection = connections[follower] { return write(request, follower, connection) }
        do { try connect(follower, to: server, sending: request) } catch { lose(follower) }
    }

    private func connect(
        _ follower: Int, to server: SocketAddress, sending request: [UInt8]
    ) throws(SystemError) {
        let connection = Connection(try .connect(to: server))
        connections[follower] = connection
        connection.registration = try loop.register(
            connection.socket.descriptor, for: .write
        ) { [unowned self, unowned connection] readiness in
            guard readiness.intersects(.write) else { return readStream(follower, connection) }
            write(request, follower, connection)
        }
    }

    private func write(_ request: [UInt8], _ follower: Int, _ connection: Connection) {
        var output = OutputBuffer(byteLimit: 1 << 16)
        output.append(request)
        // A request this short always fits in an idle connection's buffer.
        guard (try? output.flush(to: connection.socket)) == .everything,
            let registration = connection.registration
        else { return lose(follower) }
        loop.modify(registration, for: .read)
    }

    func close(_ follower: Int) {
        guard let connection = connections[follower].take() else { return }
        if let registration = connection.registration { loop.deregister(registration) }
    }

    private func readStream(_ follower: Int, _ connection: Connection) {
        guard case .bytes(let count)? = try? connection.socket.receiveBytes(into: &buffer) else {
            return lose(follower)
        }
        let bytes = buffer
        handler(follower, bytes.span.extracting(first: count))
    }

    private func lose(_ follower: Int) {
        close(follower)
        lossHandler(follower)
    }
}
