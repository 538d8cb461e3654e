import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import HTTPConnections

/// A server on its own loop, which the test runs. Its service records requests and answers at once
/// or when the test says so. Time advances only when the test moves it.
final class TestServer: HTTPService {
    enum Answering {
        /// Answers with the request's path and body.
        case atOnce
        /// Answers when the test calls `answer`.
        case manually
    }

    let loop: EventLoop
    private let clock = ManualClock()
    var answering: Answering
    /// How long each request takes on the loop's thread.
    var workSpan = Milliseconds.zero
    /// The result of `validateHead` by path. Other paths may have a body of up to 1,000 bytes.
    var headDecisions: [String: HeadDecision] = [:]
    /// The body of immediate responses, in place of the path and the request's body.
    var answerBody: [UInt8]?
    var requests: [(request: IncomingRequest, slot: ResponseSlot)] = []
    /// The paths of requests with an error; nil where the head could not be read.
    private(set) var refusedPaths: [String?] = []
    /// The path that was validated last, by its connection's slot.
    private var validated: [Int: String] = [:]
    /// For each request, the path that was validated last on its connection's slot.
    private(set) var validatedPaths: [String] = []
    private(set) var server: HTTPServer<TestServer>?
    let address: SocketAddress

    init(
        _ answering: Answering = .atOnce, limits: HTTPServerLimits = HTTPServerLimits(),
        _ allowance: ConnectionAllowance? = nil
    ) throws {
        loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        self.answering = answering
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        address = listener.address
        server = try HTTPServer(
            loop: loop, listener: listener, limits: limits, allowance: allowance, service: self)
    }

    func iterate() {
        loop.iterate(waitingAtMost: .zero)
        server?.flush()
    }

    /// Iterates until the condition holds. Records an issue if that takes more than a minute.
    func iterate(sourceLocation: SourceLocation = #_sourceLocation, until isDone: () -> Bool) {
        #expect(throws: Never.self, sourceLocation: sourceLocation) {
            try TestSupport.iterate(iterate, until: isDone)
        }
    }

    /// Lets time pass, with an iteration at each millisecond and at the end.
    func pass(_ span: Milliseconds) {
        for _ in 0..<span.rawValue {
            iterate()
            clock.advance(by: Milliseconds(1))
        }
        iterate()
    }

    func stop() { server = nil }

    var connectionCount: Int { server?.connectionCount ?? 0 }
    /// Connections on which a request has begun and not ended.
    var requestsBegun: Int {
        server?.connections.count { $0?.wait == .forRestOfRequest } ?? 0
    }
    var paths: [String] { requests.map { String(decoding: $0.request.head.path, as: UTF8.self) } }

    /// Answers the request at this index.
    func answer(_ number: Int, _ body: String = "") {
        guard number < requests.count else {
            Issue.record("\(requests.count) requests came, not \(number + 1)")
            return
        }
        server?.respond(
            at: requests[number].slot,
            with: HTTPResponse(.ok, body: Array((body.isEmpty ? paths[number] : body).utf8)))
    }

    // MARK: HTTPService

    func validateHead(_ head: RequestHead, on connection: ConnectionID) -> HeadDecision {
        let path = String(decoding: head.path, as: UTF8.self)
        validated[connection.slot] = path
        if head.method == .unknown { return .reject(HTTPResponse(.notImplemented)) }
        return headDecisions[path] ?? .accept(bodyBytesMax: 1_000)
    }

    func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        requests.append((request, slot))
        validatedPaths.append(validated[slot.connection.slot] ?? "")
        clock.advance(by: workSpan)
        switch answering {
        case .atOnce:
            let body = answerBody ?? Array(request.head.path) + request.body
            server?.respond(at: slot, with: HTTPResponse(.ok, body: body))
        case .manually:
            break
        }
    }

    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        refusedPaths.append(head.map { String(decoding: $0.path, as: UTF8.self) })
        return switch error {
        case .malformed(let error):
            HTTPResponse(error.status, body: Array("\(error)".utf8))
        case .noSpace: HTTPResponse(.serviceUnavailable)
        case .tooSlow:
            HTTPResponse(.requestTimeout, body: Array("too slow".utf8))
        }
    }
}

extension HTTPServerLimits {
    /// Limits with one timeout changed: the one that a test is about.
    static func with(
        _ deadline: WritableKeyPath<HTTPServerLimits, Milliseconds>, _ timeout: Milliseconds
    ) -> Self {
        var limits = HTTPServerLimits()
        limits[keyPath: deadline] = timeout
        return limits
    }
}
