package import HTTPProtocol
package import Primitives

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
