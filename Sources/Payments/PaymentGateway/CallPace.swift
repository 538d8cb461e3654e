import Primitives

/// Paces calls at a steady rate, allowing a burst after a pause. No second has more than
/// `callsPerSecond` (the generic cell rate algorithm, ITU-T I.371).
struct CallPace: Hashable, Sendable {
    private let interval: UInt64
    private let tolerance: UInt64
    /// When the next call is due at the steady rate.
    private var due: UInt64 = 0

    /// - Parameter callsPerSecond: the provider's limit, at least 5.
    init(callsPerSecond: Int) {
        invariant(callsPerSecond >= 5, "a pace of \(callsPerSecond) calls per second")
        // A second's quota is one fifth burst, and four fifths steady rate.
        let row = UInt64(callsPerSecond / 5)
        interval = 1_000_000_000 / (UInt64(callsPerSecond) - row)
        tolerance = (row - 1) * interval
    }

    /// When the next call may begin.
    var opensAt: MonotonicTime {
        MonotonicTime(nanoseconds: due > tolerance ? due - tolerance : 0)
    }

    /// Counts a call that begins now, which must not be before `opensAt`.
    mutating func take(at now: MonotonicTime) {
        invariant(now >= opensAt, "a call before its time")
        due = max(due, now.nanoseconds) + interval
    }
}
