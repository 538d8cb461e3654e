import Synchronization

/// Moves a non-`Sendable` value from the thread that created it to the one that will own it. Proof:
/// the value is put in before the receiving thread exists, and taken out once, under the mutex.
/// Nothing else can reach it.
package final class HandOver<Value>: @unchecked Sendable {
    private let slot: Mutex<Bool> = Mutex(true)
    private var value: Value?

    package init(_ value: sending Value) { self.value = value }

    /// Returns the value the first time, and nil afterwards.
    package func take() -> sending Value? {
        let isFirst = slot.withLock { isFull in
            defer { isFull = false }
            return isFull
        }
        guard isFirst else { return nil }
        let taken = value
        value = nil
        return taken
    }
}
