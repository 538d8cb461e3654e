import Primitives
import Synchronization

/// A limit on the open connections of all servers that share it. Thread-safe.
///
/// An `HTTPClient`, such as the one for payments, may borrow the descriptors that the servers
/// aren't using. Only a leader in a rush needs thousands of them, so a fixed share would turn
/// clients away for nothing on all other nodes.
package final class ConnectionAllowance: Sendable {
    private let connections: SlotCounter
    /// Slots for live responses, such as streams of seats. They may take only three quarters of the
    /// connections, so that ordinary requests find space however many subscribers there are.
    private let live: SlotCounter
    /// The servers' connections and the borrowed descriptors together.
    private let descriptors: SlotCounter
    /// Whether a server had no connection of its own to close for a new one.
    private let isSpaceWanted = Atomic(false)

    /// Descriptors that aren't lent, so that new clients needn't wait for a call to end.
    private static let headroom = 256

    package init(connectionsMax: Int, descriptorsMax: Int = .max) {
        invariant(connectionsMax > 0, "an allowance of \(connectionsMax) connections")
        connections = SlotCounter(max: connectionsMax)
        live = SlotCounter(max: connectionsMax - connectionsMax / 4)
        descriptors = SlotCounter(max: descriptorsMax)
    }

    var isExhausted: Bool { connections.isFull }
    var hasSpaceForLive: Bool { !live.isFull }

    /// Reserves space for one connection. Returns false if there is none.
    func take() -> Bool {
        guard connections.take() else { return false }
        if descriptors.take() { return true }
        connections.giveBack()
        return false
    }

    func giveBack() {
        descriptors.giveBack()
        connections.giveBack()
    }

    /// How many more descriptors may be borrowed: the free ones, minus a reserve for new clients.
    /// It is negative if the servers need some back.
    var lendableCount: Int { descriptors.freeCount - min(Self.headroom, connections.freeCount) }

    /// Returns nil if no descriptor can be spared.
    func borrow() -> Loan? { lendableCount > 0 && descriptors.take() ? Loan(from: self) : nil }

    /// The right to one descriptor, for as long as this object lives.
    final class Loan {
        private let lender: ConnectionAllowance

        fileprivate init(from lender: ConnectionAllowance) { self.lender = lender }

        deinit { lender.descriptors.giveBack() }
    }

    /// Asks another server to close a connection that it can spare.
    func askForSpace() { isSpaceWanted.store(true, ordering: .relaxed) }

    /// Whether another server has asked since the last call.
    func takeRequestForSpace() -> Bool { isSpaceWanted.exchange(false, ordering: .relaxed) }

    /// Reserves a slot for a live response. Returns false if there is none.
    func takeLive() -> Bool { live.take() }

    func giveBackLive() { live.giveBack() }
}

/// A thread-safe count of slots in use, with a limit.
private struct SlotCounter: ~Copyable, Sendable {
    private let max: Int
    private let taken = Atomic(0)

    init(max: Int) { self.max = max }

    var freeCount: Int { Swift.max(0, max - taken.load(ordering: .relaxed)) }
    var isFull: Bool { freeCount == 0 }

    func take() -> Bool {
        if taken.add(1, ordering: .relaxed).newValue <= max { return true }
        giveBack()
        return false
    }

    func giveBack() { taken.subtract(1, ordering: .relaxed) }
}
