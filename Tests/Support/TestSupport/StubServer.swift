package import HTTPProtocol
package import HTTPConnections
import Primitives
package import SystemIO

/// A server whose answers a test decides.
package final class StubServer: HTTPService {
    /// The server's response to a request.
    package enum Answer {
        case json(HTTPStatus, String)
        case response(HTTPResponse)
        /// No response until `release`.
        case silence
        /// 307, to this address.
        case redirect(String)
        /// 429, with the seconds after which the caller may retry.
        case limited(Int)
        /// 401 with this body, and a request for a password, as Stripe answers a wrong key.
        case challenge(String)
        /// The connection is closed instead.
        case hangUp
    }

    package let loop: EventLoop
    /// In order of arrival.
    package private(set) var requests: [IncomingRequest] = []
    /// The connections that have carried a request.
    package private(set) var usedConnections: Set<ConnectionID> = []
    /// Decides the answer to each request.
    package var answer: (IncomingRequest) -> Answer
    /// How many probes have arrived. They depend on the clock, so they aren't among `requests`.
    package private(set) var probeCount = 0
    /// The answer to each probe.
    package var probeAnswer = Answer.json(.notFound, "")
    private var server: HTTPServer<StubServer>?
    private var silent: [ResponseSlot] = []

    package init(loop: EventLoop, answer: @escaping (IncomingRequest) -> Answer) throws {
        self.loop = loop
        self.answer = answer
        server = try HTTPServer(
            loop: loop, listener: try ListeningSocket(at: .loopback), limits: HTTPServerLimits(),
            service: self)
    }

    /// The address at which the server listens.
    package var address: SocketAddress {
        guard let server else { invariantFailure("a stub without its server") }
        return server.address
    }

    package func validateHead(_ head: RequestHead, on _: ConnectionID) -> HeadDecision {
        .accept(bodyBytesMax: 1 << 20)
    }

    package func respond(to request: IncomingRequest, at slot: ResponseSlot) {
        guard request.head.fields.text("user-agent") != "holdfast-probe" else {
            probeCount += 1
            return respond(probeAnswer, at: slot)
        }
        requests.append(request)
        usedConnections.insert(slot.connection)
        respond(answer(request), at: slot)
    }

    /// Answers all unanswered requests.
    package func release(_ answer: Answer) {
        let slots = silent
        silent = []
        for slot in slots { respond(answer, at: slot) }
    }

    private func respond(_ answer: Answer, at slot: ResponseSlot) {
        switch answer {
        case .json(let status, let text):
            respond(.response(HTTPResponse(status, body: Array(text.utf8))), at: slot)
        case .response(let response):
            server?.respond(at: slot, with: response)
            server?.flush()
        case .silence: silent.append(slot)
        case .redirect(let address):
            var headers = HeaderBlock()
            if let address = HTTPHeaderValue(address) { headers.add("Location", address) }
            respond(.response(HTTPResponse(.temporaryRedirect, headers: headers)), at: slot)
        case .limited(let seconds):
            var headers = HeaderBlock()
            headers.add("Retry-After", HTTPHeaderValue(seconds))
            respond(.response(HTTPResponse(.tooManyRequests, headers: headers)), at: slot)
        case .challenge(let body):
            var headers = HeaderBlock()
            headers.add("WWW-Authenticate") { $0 += #"Basic realm="Stub""#.utf8 }
            respond(
                .response(HTTPResponse(.unauthorized, headers: headers, body: Array(body.utf8))),
                at: slot)
        case .hangUp: server?.abandon(slot)
        }
    }

    package func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
        HTTPResponse(.badRequest)
    }
}

extension IncomingRequest {
    /// Path and query as sent.
    package var path: String { String(decoding: head.pathAndQuery, as: UTF8.self) }
    /// The body, if it is JSON.
    package var json: JSONValue? { try? JSONValue(parsing: body) }
}
