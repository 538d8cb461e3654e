package import HTTPProtocol
package import SystemIO

/// A URL, and the way to connect to its server.
package struct ServerURL: Sendable {
    enum Route {
        case addresses(KnownAddresses)
        /// A `host:port` that the client resolves for each connection, which blocks its loop.
        case name(String)
        /// The origin for a `Tunnel`, which resolves it on its own thread unless it has an address.
        case tunnel(String, at: SocketAddress?)
    }

    let route: Route
    package let host: HTTPHost
    package let target: RequestTarget

    /// For a command, whose loop may block.
    /// - Parameter address: the only one of the host's addresses to connect to.
    package init(_ url: HTTPURL, at address: SocketAddress? = nil) {
        let name = address?.description ?? url.hostAndPort
        self.init(url, url.scheme == .https ? .tunnel(url.origin, at: address) : .name(name))
    }

    /// For a server, whose loop must not block, if the host may not exist yet.
    package init(tunnellingTo url: HTTPURL) { self.init(url, .tunnel(url.origin, at: nil)) }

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
    var hostAndPort: String { (host.contains(":") ? "[\(host)]" : host) + ":\(port)" }
}
