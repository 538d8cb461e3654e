import Primitives
import Synchronization

/// A limit on the open connections of all servers that share it. Thread-safe.
package final class ConnectionAllowance: Sendable {
    private let connections: Places
    /// Slots for live responses. A quarter of the connections is reserved, so that ordinary
    /// requests find room however many subscribers there are.
    private let live: Places
    /// Whether a server had no connection of its own to close for a new one.
    private let isRoomWanted = Atomic(false)

    package init(connectionsMax: Int) {
        invariant(connectionsMax > 0, "an allowance of \(connectionsMax) connections")
        connections = Places(max: connectionsMax)
        live = Places(max: connectionsMax - connectionsMax / 4)
    }

    var isExhausted: Bool { connections.areTaken }
    var hasRoomForLive: Bool { !live.areTaken }

    /// Reserves room for one connection. Returns false if there is none.
    func take() -> Bool { connections.take() }

    func giveBack() { connections.giveBack() }

    /// Asks another server to close a connection that it can spare.
    func askForRoom() { isRoomWanted.store(true, ordering: .relaxed) }

    /// Whether another server has asked since the last call.
    func mustMakeRoom() -> Bool { isRoomWanted.exchange(false, ordering: .relaxed) }

    /// Reserves a slot for a live response. Returns false if there is none.
    func takeLive() -> Bool { live.take() }

    func giveBackLive() { live.giveBack() }
}

private struct Places: ~Copyable, Sendable {
    private let max: Int
    private let taken = Atomic(0)

    init(max: Int) { self.max = max }

    var areTaken: Bool { taken.load(ordering: .relaxed) >= max }

    func take() -> Bool {
        if taken.add(1, ordering: .relaxed).newValue <= max { return true }
        giveBack()
        return false
    }

    func giveBack() { taken.subtract(1, ordering: .relaxed) }
}
