package import HTTPProtocol

/// A complete request.
package struct IncomingRequest: Sendable {
    package let head: RequestHead
    package let body: [UInt8]
    package init(head: RequestHead, body: [UInt8]) {
        self.head = head
        self.body = body
    }
}

/// Identifies a response's request, by its connection and its number on that connection. The
/// service may respond in any order, and responses are sent in request order.
package struct ResponsePlace: Hashable, Sendable {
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
package enum Screening: Sendable {
    /// Read its body, up to this size, and pass it to `respond`.
    /// - Parameter alone: the response is large, so the connection's next request waits until the
    ///   client has read most of it.
    case accept(bodyBytesMax: Int, alone: Bool = false)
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
    /// either before the slot's next head is screened, or never.
    func screen(_ head: RequestHead, on connection: ConnectionID) -> Screening
    /// Responds now or later, exactly once, through `HTTPServer.respond(at:with:)` or
    /// `HTTPServer.abandon`. The client may be gone by then.
    func respond(to request: IncomingRequest, at place: ResponsePlace)
    /// The response to a request with an error. The connection closes after it.
    /// - Parameter head: the request's head, or nil if the head itself is invalid.
    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse
}
