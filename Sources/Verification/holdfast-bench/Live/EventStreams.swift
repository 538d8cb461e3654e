import HTTPProtocol
import SystemIO

/// Connections that follow one event's stream of updates (server-sent events). Each belongs to a
/// numbered subscriber. By default they use HTTP/1.0, so the stream arrives without chunked
/// encoding.
final class EventStreams {
    private final class Connection {
        let socket: StreamSocket
        var registration: Registration?
        init(_ socket: consuming StreamSocket) { self.socket = socket }
    }

    private let loop: EventLoop
    private let request: [UInt8]
    /// By subscriber. Nil if the subscriber isn't connected.
    private var connections: [Connection?]
    private var buffer = [UInt8](repeating: 0, count: 256 * 1_024)

    /// Called with the bytes that a subscriber receives.
    var handler: (_ subscriber: Int, _ bytes: Span<UInt8>) -> Void = { _, _ in }
    /// Called when a subscriber's connection ends or can't be opened.
    var lossHandler: (_ subscriber: Int) -> Void = { _ in }

    init(loop: EventLoop, event: String, subscribers: Int) {
        self.loop = loop
        request = Array("GET /events/\(event)/stream HTTP/1.0\r\nHost: holdfast\r\n\r\n".utf8)
        connections = Array(repeating: nil, count: subscribers)
    }

    deinit { for subscriber in connections.indices { close(subscriber) } }

    var openCount: Int { connections.count { $0 != nil } }

    func open(_ subscriber: Int, at server: SocketAddress) throws(SystemError) {
        try connect(subscriber, to: server, sending: request)
    }

    /// Sends another request than the default, on the subscriber's open connection or on a new one.
    func send(_ request: [UInt8], for subscriber: Int, to server: SocketAddress) {
        if let connection = connections[subscriber] {
            return write(request, subscriber, connection)
        }
        do { try connect(subscriber, to: server, sending: request) } catch { lose(subscriber) }
    }

    private func connect(
        _ subscriber: Int, to server: SocketAddress, sending request: [UInt8]
    ) throws(SystemError) {
        let connection = Connection(try .connect(to: server))
        connections[subscriber] = connection
        connection.registration = try loop.register(
            connection.socket.descriptor, for: .write
        ) { [unowned self, unowned connection] readiness in
            guard readiness.intersects(.write) else { return readStream(subscriber, connection) }
            write(request, subscriber, connection)
        }
    }

    private func write(_ request: [UInt8], _ subscriber: Int, _ connection: Connection) {
        var output = OutputBuffer(byteLimit: 1 << 16)
        output.append(request)
        // A request this short always fits in an idle connection's buffer.
        guard (try? output.flush(to: connection.socket)) == .everything,
            let registration = connection.registration
        else { return lose(subscriber) }
        loop.modify(registration, for: .read)
    }

    func close(_ subscriber: Int) {
        guard let connection = connections[subscriber].take() else { return }
        if let registration = connection.registration { loop.deregister(registration) }
    }

    private func readStream(_ subscriber: Int, _ connection: Connection) {
        guard case .bytes(let count)? = try? connection.socket.receiveBytes(into: &buffer) else {
            return lose(subscriber)
        }
        let bytes = buffer
        handler(subscriber, bytes.span.extracting(first: count))
    }

    private func lose(_ subscriber: Int) {
        close(subscriber)
        lossHandler(subscriber)
    }
}
