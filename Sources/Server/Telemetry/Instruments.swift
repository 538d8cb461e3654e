import Synchronization

// The thread-safe values behind metrics: counters, gauges and histograms.

/// A thread-safe number that only increases.
package final class Counter: Sendable {
    private let count = Atomic<UInt64>(0)

    package init() {}

    /// One atomic add.
    package func add(_ amount: UInt64 = 1) {
        count.add(amount, ordering: .relaxed)
    }

    /// Publishes a total that is counted elsewhere. It must never decrease.
    package func setTotal(_ total: UInt64) {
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

/// Counts durations in fixed buckets. Thread-safe.
package final class Histogram: Sendable {
    /// The buckets' inclusive upper bounds, in nanoseconds. One more bucket takes the rest.
    package static let bounds: [UInt64] = [
        1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000, 100_000_000,
        250_000_000, 500_000_000, 1_000_000_000, 2_000_000_000, 5_000_000_000,
    ]

    private let buckets = InlineArray<13, Atomic<UInt64>> { _ in Atomic(0) }
    private let sum = Atomic<UInt64>(0)

    package init() {}

    /// Counts one duration: a short scan and two atomic adds.
    package func observe(nanoseconds: UInt64) {
        var bucket = 0
        while bucket < Self.bounds.count && nanoseconds > Self.bounds[bucket] { bucket += 1 }
        buckets[bucket].add(1, ordering: .relaxed)
        sum.add(nanoseconds, ordering: .relaxed)
    }

    /// The durations counted so far. There is no lock, so a concurrent observation may be in the
    /// counts but not in the sum.
    package func snapshot() -> HistogramSnapshot {
        var cumulative: [UInt64] = []
        var total: UInt64 = 0
        for bucket in buckets.indices {
            total += buckets[bucket].load(ordering: .relaxed)
            cumulative.append(total)
        }
        return HistogramSnapshot(
            cumulativeCounts: cumulative, sumNanoseconds: sum.load(ordering: .relaxed))
    }
}

/// A histogram at one moment.
package struct HistogramSnapshot: Hashable, Sendable {
    /// The number of durations up to each bound, followed by the total.
    package let cumulativeCounts: [UInt64]
    package let sumNanoseconds: UInt64
    package var count: UInt64 { cumulativeCounts.last ?? 0 }
}
