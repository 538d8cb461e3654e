import HTTPProtocol
import HTTPConnections
import Primitives
import SystemIO
import Testing

@testable import holdfast_bench

/// A fake node: an HTTP server whose every answer the test decides.
final class TestNode: HTTPService {
    enum Reply {
        case answer(HTTPStatus, body: String = "{}", location: String? = nil)
        case bytes(HTTPStatus, [UInt8])
        /// A 200 with this `ETag`.
        case tagged(HTTPHeaderValue)
        /// Closes the connection without an answer.
        case hangUp
        /// Never answers.
        case silence
    }

    let loop: EventLoop
    private var server: HTTPServer<TestNode>?
    private var isFlushDue = false
    let address: SocketAddress
    var reply: (IncomingRequest) -> Reply
    private(set) var requestCount = 0

    init(_ loop: EventLoop, _ reply: @escaping (IncomingRequest) -> Reply) throws {
        self.loop = loop
        self.reply = reply
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        address = listener.address
        server = try HTTPServer(
            loop: loop, listener: listener, limits: HTTPServerLimits(), service: self)
    }

    func screen(_ head: RequestHead, on _: ConnectionID) -> Screening {
        .accept(bodyBytesMax: 1 << 20)
    }

    func respond(to request: IncomingRequest, at place: ResponsePlace) {
        requestCount += 1
        switch reply(request) {
        case .answer(let status, let body, let location):
            var headers = HeaderBlock()
            if let value = location.flatMap({ HTTPHeaderValue($0) }) {
                headers.add("Location", value)
            }
            send(HTTPResponse(status, headers: headers, body: Array(body.utf8)), place)
        case .bytes(let status, let body):
            send(HTTPResponse(status, body: body), place)
        case .tagged(let tag):
            var headers = HeaderBlock()
            headers.add("ETag", tag)
            send(HTTPResponse(.ok, headers: headers, body: []), place)
        case .hangUp: server?.abandon(place)
        case .silence: return
        }
    }

    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        HTTPResponse(.badRequest)
    }

    private func send(_ response: HTTPResponse, _ place: ResponsePlace) {
        server?.respond(at: place, with: response)
        flushSoon()
    }

    /// Flushes after this turn's handlers, because the loop's owner doesn't know this server.
    private func flushSoon() {
        guard !isFlushDue else { return }
        isFlushDue = true
        loop.schedule(after: .zero) { [weak self] in
            self?.isFlushDue = false
            self?.server?.flush()
        }
    }
}

extension IncomingRequest {
    var pathText: String { String(decoding: head.path, as: UTF8.self) }
}

extension Driver {
    /// Shows no progress.
    init(at nodes: [TestNode]) throws {
        self.init(
            loop: nodes[0].loop, nodes: ClusterNodes(nodes.map(\.address)),
            key: try #require(AdminKey(file: Array("key".utf8))), progress: Progress { _ in })
    }
}
