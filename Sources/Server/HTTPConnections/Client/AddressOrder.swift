package import HTTPProtocol
import Primitives
import Synchronization
package import SystemIO

/// The order in which a process tries the addresses of a name. An address that has failed goes to
/// the end, so the other calls don't have to find out again.
package enum AddressOrder {
    private struct Name {
        let known: KnownAddresses
        var order: [SocketAddress] = []
    }

    private static let names = Mutex([String: Name]())

    /// Blocks for the first lookup of a name. Empty for an IP address, or if the lookup has failed.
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

    package static func demote(_ address: SocketAddress, of url: HTTPURL) {
        names.withLock { names in
            guard let order = names[url.hostAndPort]?.order else { return }
            names[url.hostAndPort]?.order = order.filter { $0 != address } + [address]
        }
    }
}
