import Glibc
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

/// A client on its own loop, and a server that sends exactly what the test tells it to. Time
/// advances only when the test moves it.
final class ScriptedServer {
    typealias Outcome = Result<ClientResponse, HTTPClientError>

    /// One accepted connection.
    final class Peer {
        let socket: StreamSocket
        private(set) var received: [UInt8] = []
        init(_ socket: consuming StreamSocket) { self.socket = socket }

        var text: String { String(decoding: received, as: UTF8.self) }

        func receive() {
            var buffer = [UInt8](repeating: 0, count: 1 << 16)
            while case .bytes(let count)? = try? socket.receiveBytes(into: &buffer) {
                received += buffer[..<count]
            }
        }

        func send(_ text: String) throws { try socket.sendAll(Array(text.utf8)) }
    }

    let loop: EventLoop
    private let clock = ManualClock()
    private let listener: ListeningSocket
    private(set) var client: HTTPClient?
    private(set) var peers: [Peer] = []
    /// In order of arrival.
    private(set) var outcomes: [Outcome] = []

    /// - Parameter others: addresses that the client is to try first.
    init(
        after others: [SocketAddress] = [], connectionsMax: Int = 4, waitingMax: Int = 100,
        limits: HTTPLimits = HTTPLimits()
    ) throws {
        loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        client = HTTPClient(
            loop: loop, addresses: others + [listener.address], connectionsMax: connectionsMax,
            waitingMax: waitingMax, limits: limits)
    }

    func iterate() throws {
        loop.iterate(waitingAtMost: .zero)
        while let socket = try listener.accept() { peers.append(Peer(socket)) }
        for peer in peers { peer.receive() }
    }

    /// Iterates until the condition holds. Records an issue if that takes more than a minute.
    func iterate(
        sourceLocation: SourceLocation = #_sourceLocation, until isDone: () -> Bool
    ) throws {
        #expect(throws: Never.self, "\(labels)", sourceLocation: sourceLocation) {
            try TestSupport.iterate(iterate, until: isDone)
        }
    }

    /// Lets time pass, with an iteration at each millisecond and at the end.
    func pass(_ span: Milliseconds) throws {
        for _ in 0..<span.rawValue {
            try iterate()
            clock.advance(by: Milliseconds(1))
        }
        try iterate()
    }

    func drop(_ peer: Int) { peers.remove(at: peer) }
    func stop() { client = nil }

    func send(
        _ method: HTTPMethod = .get, _ path: String = "/", body: String = "",
        timeout: Milliseconds = .seconds(60)
    ) throws {
        let request = HTTPRequest(
            method, try #require(RequestTarget(path)), host: try #require(HTTPHost("a")),
            body: Array(body.utf8))
        client?.send(request, timeout: timeout) { [unowned self] in outcomes.append($0) }
    }

    /// Each outcome in a word or two: status and body, or the error's kind.
    var labels: [String] {
        outcomes.map { outcome in
            switch outcome {
            case .success(let response):
                "\(response.status) " + String(decoding: response.body, as: UTF8.self)
            case .failure(.notSent): "not sent"
            case .failure(.unanswered): "unanswered"
            case .failure(.timedOut): "timed out"
            }
        }
    }
}
