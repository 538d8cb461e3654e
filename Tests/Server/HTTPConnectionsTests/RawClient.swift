import Glibc
import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import HTTPConnections

/// A client that sends exactly what it is told, and records every byte that it receives.
final class RawClient {
    enum End {
        case open
        /// The server has ended its stream.
        case closed
        /// The server has reset the connection.
        case reset
    }

    let socket: StreamSocket
    let server: TestServer
    private(set) var received: [UInt8] = []
    private(set) var end = End.open

    init(_ server: TestServer) throws {
        self.server = server
        socket = try .connected(to: server.address)
    }

    var text: String { String(decoding: received, as: UTF8.self) }

    func send(_ text: String) throws { try send(Array(text.utf8)) }

    /// Sends all the bytes, turning the server when the socket is full.
    func send(_ bytes: [UInt8]) throws { try socket.sendAll(bytes) { server.iterate() } }

    /// Sends the beginning of a request, and waits until the server has it. The request's deadline
    /// starts then.
    func begin(_ text: String) throws {
        let before = server.requestsBegun
        try send(text)
        server.iterate { server.requestsBegun > before }
    }

    /// Reads what has arrived, up to `most` bytes.
    func receive(atMost most: Int = 1 << 16) {
        guard end == .open else { return }
        var buffer = [UInt8](repeating: 0, count: most)
        do {
            switch try socket.receiveBytes(into: &buffer) {
            case .bytes(let count): received += buffer[..<count]
            case .wouldBlock: break
            case .closed: end = .closed
            }
        } catch {
            end = .reset
        }
    }

    /// Runs the server until it has ended the connection.
    func awaitEnd(sourceLocation: SourceLocation = #_sourceLocation) {
        server.iterate(sourceLocation: sourceLocation) {
            receive()
            return end != .open
        }
    }

    /// Runs the server until the given number of complete responses has arrived, and returns them.
    func responses(
        _ count: Int, answering method: HTTPMethod = .get,
        sourceLocation: SourceLocation = #_sourceLocation
    ) -> [Response] {
        var responses: [Response] = []
        server.iterate(sourceLocation: sourceLocation) {
            receive()
            responses = parsed(answering: method)
            return responses.count >= count || end != .open
        }
        return responses
    }

    struct Response: Hashable {
        var status: UInt16
        var body: String
        var closes: Bool
    }

    /// The complete responses so far.
    func parsed(answering method: HTTPMethod = .get) -> [Response] {
        var limits = HTTPLimits()
        limits.bodyBytesMax = 64 << 20
        var parser = ResponseParser(limits: limits)
        parser.feed(received)
        var responses: [Response] = []
        var head: ResponseHead?
        var body: [UInt8] = []
        while true {
            switch parser.next(answering: method) {
            case .needsMoreBytes, .refused: return responses
            case .head(let next):
                head = next
                body = []
            case .bodyPart(let part): body += part
            case .end:
                guard let head else { return responses }
                responses.append(
                    Response(
                        status: head.statusCode, body: String(decoding: body, as: UTF8.self),
                        closes: head.persistence == .close))
            }
        }
    }

    /// Makes the connection end with a reset when this client is released, as when a process is
    /// killed with unread responses.
    func resetAtEnd() {
        var value = linger(l_onoff: 1, l_linger: 0)
        let size = socklen_t(MemoryLayout<linger>.size)
        #expect(setsockopt(socket.descriptor.rawValue, SOL_SOCKET, SO_LINGER, &value, size) == 0)
    }
}

func get(_ path: String, _ fields: String...) -> String {
    "GET \(path) HTTP/1.1\r\nHost: a\r\n" + fields.map { $0 + "\r\n" }.joined() + "\r\n"
}

func post(_ path: String, _ body: String, _ fields: String...) -> String {
    "POST \(path) HTTP/1.1\r\nHost: a\r\nContent-Length: \(body.utf8.count)\r\n"
        + fields.map { $0 + "\r\n" }.joined() + "\r\n" + body
}
