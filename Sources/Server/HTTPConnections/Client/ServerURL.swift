package import HTTPProtocol
import Primitives
import Synchronization
package import SystemIO

/// A URL, and how to connect to its server. The initializers differ in when the host's name is
/// resolved, because some loops must not block.
package struct ServerURL: Sendable {
    enum Route {
        // A name whose addresses are cached, and refreshed in the background.
        case addresses(KnownAddresses)
        /// A `host:port` that the client resolves for each connection, which blocks its loop.
        case name(String)
        /// The origin for a `Tunnel`, which is a connection through libcurl, with TLS if needed.
        /// The tunnel resolves the name on its own thread, unless it is given an address.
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
        self.route = route
        host = url.authority
        target = url.target
    }
}

extension HTTPURL {
    var hostAndPort: String { (host.contains(":") ? "[\(host)]" : host) + ":\(port)" }
}

/// Caches the addresses of a name that may move, for a loop that must not wait for a name server.
final class KnownAddresses: Sendable {
    private let lookUp: @Sendable () -> [SocketAddress]?
    private let state: Mutex<(addresses: [SocketAddress], freshUntil: MonotonicTime)>

    /// Blocks for the first lookup. Nil if that fails.
    init?(lookUp: @escaping @Sendable () -> [SocketAddress]?) {
        guard let addresses = lookUp() else { return nil }
        self.lookUp = lookUp
        state = Mutex((addresses, .zero))
    }

    /// Returns the cached addresses at once. If they are older than ten seconds, a thread looks
    /// them up again for later calls.
    func latest(at now: MonotonicTime) -> [SocketAddress] {
        let (addresses, isOld) = state.withLock { state in
            let isOld = now >= state.freshUntil
            if isOld { state.freshUntil = now + .seconds(10) }
            return (state.addresses, isOld)
        }
        guard isOld else { return addresses }
        _ = try? Thread.start(name: "holdfast-names") { [self] in
            if let found = lookUp() { state.withLock { $0.addresses = found } }
        }
        return addresses
    }
}

/// The order in which a process tries the addresses of a name. An address that has failed goes to
/// the end, so the other calls don't have to find out again.
package enum AddressOrder {
    private struct Name {
        let known: KnownAddresses
        var order: [SocketAddress] = []
    }

    private static let names = Mutex([String: Name]())

    /// Returns the host's addresses in the order in which to try them. Blocks for the first lookup
    /// of a name. Empty if the host is an IP address, or if the lookup has failed.
    package static func addresses(of url: HTTPURL) -> [SocketAddress] {
        let name = url.hostAndPort
        guard SocketAddress(name) == nil else { return [] }
        let known =
            names.withLock { $0[name]?.known }
            ?? KnownAddresses(lookUp: { (try? SocketAddress.resolve(name)) ?? [] })
        guard let known else { return [] }
        let latest = known.latest(at: SystemClock.monotonicNow())
        return names.withLock { names in
            var entry = names[name] ?? Name(known: known)
            // Known addresses keep their order, even if the name server rotates them.
            let old = entry.order
            entry.order = old.filter { latest.contains($0) } + latest.filter { !old.contains($0) }
            names[name] = entry
            return entry.order
        }
    }

    /// Moves an address that has failed to the end.
    package static func demote(_ address: SocketAddress, of url: HTTPURL) {
        names.withLock { names in
            guard let order = names[url.hostAndPort]?.order else { return }
            names[url.hostAndPort]?.order = order.filter { $0 != address } + [address]
        }
    }
}
