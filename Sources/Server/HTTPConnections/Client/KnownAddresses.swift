import Primitives
import Synchronization
import SystemIO

/// The addresses of a name that may move, for a loop that must not wait for a name server.
final class KnownAddresses: Sendable {
    private let lookUp: @Sendable () -> [SocketAddress]?
    private let state: Mutex<(addresses: [SocketAddress], freshUntil: MonotonicTime)>

    /// Blocks for the first lookup. Nil if that fails.
    init?(lookUp: @escaping @Sendable () -> [SocketAddress]?) {
        guard let addresses = lookUp() else { return nil }
        self.lookUp = lookUp
        state = Mutex((addresses, .zero))
    }

    /// If the addresses are old, a thread looks them up again for later calls.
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
