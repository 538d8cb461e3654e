package import HTTPProtocol
package import Primitives

/// What a server allows its clients.
package struct HTTPServerLimits: Hashable, Sendable {
    package var http = HTTPLimits()
    /// Open at once, in all servers that share an allowance; further ones wait in the backlog.
    package var connectionsMax = 19_500
    /// From a request's first byte to its last.
    package var requestTimeout = Milliseconds.seconds(30)
    /// Between requests. Load balancers keep connections for up to 600 s.
    package var idleTimeout = Milliseconds.seconds(620)
    /// For a client to close after its last answer.
    package var lingerTimeout = Milliseconds.seconds(5)
    /// For a body that goes on as things happen. Its client asks again, and finds a node that has
    /// room.
    package var liveTimeout = Milliseconds.seconds(600)
    /// Requests of one connection that may wait for their responses.
    package var pipelinedMax = 64
    /// While more bytes of responses than this wait for a client to read them, no further request
    /// of that connection is read.
    package var outputBytesMax = 1 << 16
    /// Bytes of responses that may wait in all connections together; above it those with the
    /// slowest clients are closed.
    package var outputBytesTotalMax = 256 << 20
    /// Bytes of unfinished requests in all connections together. Above it, a request that adds to
    /// them is refused.
    package var inputBytesTotalMax = 1 << 30
    package init() {}

    /// For a client that reads none of its responses. They take memory, unlike an idle connection,
    /// so it is a minute at most.
    var readerTimeout: Milliseconds { min(idleTimeout, .seconds(60)) }

    /// How often deadlines are checked: often enough for the shortest of them.
    var sweepInterval: Milliseconds {
        let shortest = min(requestTimeout, idleTimeout, lingerTimeout)
        return Milliseconds(max(1, min(500, shortest.rawValue / 4)))
    }
}
