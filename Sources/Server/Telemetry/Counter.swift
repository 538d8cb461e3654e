import Synchronization

/// A thread-safe number that only increases.
package final class Counter: Sendable {
    private let count = Atomic<UInt64>(0)

    package init() {}

    /// One atomic add.
    package func add(_ amount: UInt64 = 1) {
        count.add(amount, ordering: .relaxed)
    }

    /// Publishes a total that is counted elsewhere. It must never decrease.
    package func show(_ total: UInt64) {
        count.store(total, ordering: .relaxed)
    }

    package var value: UInt64 { count.load(ordering: .relaxed) }
}

/// A thread-safe number that can go up and down.
package final class Gauge: Sendable {
    private let level = Atomic<Int64>(0)

    package init() {}

    package func set(_ value: Int64) {
        level.store(value, ordering: .relaxed)
    }

    /// Raises the level, or lowers it by a negative amount, in one atomic add.
    package func add(_ amount: Int64) {
        level.add(amount, ordering: .relaxed)
    }

    package var value: Int64 { level.load(ordering: .relaxed) }
}
