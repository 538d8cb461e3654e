package import HTTPProtocol
import SystemIO

/// A URL, and the way to connect to its server.
package struct ServerURL: Sendable {
    enum Route {
        case addresses(KnownAddresses)
        /// A `host:port` that the client resolves for each connection, which blocks its loop.
        case name(String)
        /// The origin for a `Tunnel`, which resolves it on its own thread.
        case tunnel(String)
    }

    let route: Route
    package let host: HTTPHost
    package let target: RequestTarget

    /// For a command, whose loop may block.
    package init(_ url: HTTPURL) {
        self.init(url, url.scheme == .https ? .tunnel(url.origin) : .name(url.hostAndPort))
    }

    /// For a server, whose loop must not block, if the host may not exist yet.
    package init(tunnellingTo url: HTTPURL) { self.init(url, .tunnel(url.origin)) }

    /// For a server that is starting. Nil if the text isn't a URL, or its `http` host is unknown.
    package init?(_ text: String) {
        guard let url = HTTPURL(text) else { return nil }
        if url.scheme == .https {
            self.init(tunnellingTo: url)
        } else {
            let name = url.hostAndPort
            let found = KnownAddresses { try? SocketAddress.resolve(name) }
            guard let found else { return nil }
            self.init(url, .addresses(found))
        }
    }

    private init(_ url: HTTPURL, _ route: Route) {
        (self.route, host, target) = (route, url.authority, url.target)
    }
}

extension HTTPURL {
    fileprivate var hostAndPort: String { (host.contains(":") ? "[\(host)]" : host) + ":\(port)" }
}
