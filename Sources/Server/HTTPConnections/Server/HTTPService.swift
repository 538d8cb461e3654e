package import HTTPProtocol
package import Primitives

// The interface between an `HTTPServer` and the service that answers its requests.

/// A complete request.
package struct IncomingRequest: Sendable {
    package let head: RequestHead
    package let body: [UInt8]
    package init(head: RequestHead, body: [UInt8]) {
        self.head = head
        self.body = body
    }
}

/// Identifies the response that a request is owed, by the connection and the request's number on
/// it. The service may respond in any order, and responses are sent in request order.
package struct ResponseSlot: Hashable, Sendable {
    package let connection: ConnectionID
    let number: UInt64
}

/// A connection of one server. The generation distinguishes it from later ones in the same slot.
package struct ConnectionID: Hashable, Sendable {
    /// A small number that no other open connection has.
    package let slot: Int
    let generation: UInt64
}

/// The service's decision about a request whose head has arrived.
package enum HeadDecision: Sendable {
    /// Read its body, up to this size, and pass it to `respond`.
    /// - Parameter isExclusive: the response is large, so the connection's next request waits until
    ///   the client has read most of it.
    case accept(bodyBytesMax: Int, isExclusive: Bool = false)
    /// Send this response regardless of the body. A short body is still read to its end, so that
    /// the connection can be reused.
    case reject(HTTPResponse)
}

/// Why a request never reaches `respond`.
package enum RequestError: Hashable, Sendable {
    /// The parser refuses it.
    case malformed(HTTPParseError)
    /// It took too long to arrive: 408.
    case tooSlow
    /// Too many other requests are still arriving: 503.
    case noSpace
}

/// Responds to a server's requests. Called on the loop's thread.
package protocol HTTPService: AnyObject {
    /// Decides from the head alone, before any of the body is requested or buffered. The service
    /// may store state by the connection's slot, because an accepted request reaches `respond`
    /// either before the slot's next head is validated, or never.
    func validateHead(_ head: RequestHead, on connection: ConnectionID) -> HeadDecision
    /// Responds now or later, exactly once, through `HTTPServer.respond(at:with:)` or
    /// `HTTPServer.abandon`. The client may be gone by then.
    func respond(to request: IncomingRequest, at slot: ResponseSlot)
    /// The response to a request with an error. The connection closes after it.
    /// - Parameter head: the request's head, or nil if the head itself is invalid.
    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse
}

/// The limits that a server imposes on its clients.
package struct HTTPServerLimits: Hashable, Sendable {
    package var http = HTTPLimits()
    /// The total for all servers that share an allowance. Further connections wait in the backlog.
    package var connectionsMax = 19_500
    /// From a request's first byte to its last.
    package var requestTimeout = Milliseconds.seconds(30)
    /// Between requests. Load balancers keep connections for up to 600 s.
    package var idleTimeout = Milliseconds.seconds(620)
    /// How long a client has to close after its last response.
    package var lingerTimeout = Milliseconds.seconds(5)
    /// The lifetime of a live response. Its client then reconnects, and finds a node that has
    /// space.
    package var liveTimeout = Milliseconds.seconds(600)
    /// Requests of one connection that may wait for their responses.
    package var pipelinedMax = 64
    /// A connection's requests aren't read while its unread responses exceed this size.
    package var outputBytesMax = 1 << 16
    /// The limit on unread responses in all connections. Above it, the slowest clients are
    /// disconnected.
    package var outputBytesTotalMax = 256 << 20
    /// Bytes of unfinished requests in all connections together. Above it, a request that adds to
    /// them is refused.
    package var inputBytesTotalMax = 1 << 30
    package init() {}

    /// The timeout for a client that reads none of its responses. It is at most a minute, because
    /// unlike an idle connection, they take memory.
    var readerTimeout: Milliseconds { min(idleTimeout, .seconds(60)) }

    /// How often deadlines are checked. It is short enough for the shortest timeout.
    var sweepInterval: Milliseconds {
        let shortest = min(requestTimeout, idleTimeout, lingerTimeout)
        return Milliseconds(max(1, min(500, shortest.rawValue / 4)))
    }
}
