package import HTTPProtocol

/// A whole request.
package struct IncomingRequest: Sendable {
    package let head: RequestHead
    package let body: [UInt8]
    package init(head: RequestHead, body: [UInt8]) {
        self.head = head
        self.body = body
    }
}

/// Where a response belongs: to a request, by its connection and its number there. Responses may be
/// given in any order; they are sent in the order of their requests.
package struct ResponsePlace: Hashable, Sendable {
    package let connection: ConnectionID
    let number: UInt64
}

/// A connection of one server. The generation tells it from later ones in the same slot.
package struct ConnectionID: Hashable, Sendable {
    /// A small number that no other open connection has.
    package let slot: Int
    let generation: UInt64
}

/// What to do with a request whose head has arrived.
package enum Screening: Sendable {
    /// Read its body, up to this size, and give it to `respond`.
    /// - Parameter alone: its response is large, so the connection's next request waits until the
    ///   client has read most of it.
    case accept(bodyBytesMax: Int, alone: Bool = false)
    /// Respond with this, whatever the body. A short body is still read to its end, so that the
    /// connection can go on.
    case reject(HTTPResponse)
}

/// Why a request never reaches `respond`.
package enum RequestError: Hashable, Sendable {
    /// The parser refuses it.
    case malformed(HTTPParseError)
    /// It took too long to arrive: 408.
    case tooSlow
    /// Too many other requests are still arriving: 503.
    case noRoom
}

/// What responds to a server's requests. Called on the loop's thread.
package protocol HTTPService: AnyObject {
    /// Decides on the head alone, before any byte of the body is asked for or kept. The service may
    /// keep what it learns by the connection's slot: an accepted request is given to `respond`
    /// before the slot's next head is screened, or never.
    func screen(_ head: RequestHead, on connection: ConnectionID) -> Screening
    /// Responds now or later, exactly once: through `HTTPServer.respond(at:with:)` or
    /// `HTTPServer.abandon`. The client may be gone by then.
    func respond(to request: IncomingRequest, at place: ResponsePlace)
    /// The response to a request with an error; the connection closes after it.
    /// - Parameter head: the request's head; nil when the error is in it.
    func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse
}
