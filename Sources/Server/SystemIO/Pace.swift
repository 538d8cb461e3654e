package import Primitives

/// Paces a transfer, so that it doesn't exceed a number of bytes per second.
package struct Pace: Sendable {
    private let bytesPerSecond: Int
    /// When the next piece may be moved.
    package private(set) var dueAt = MonotonicTime.zero

    package init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

    /// Unused time isn't saved up.
    package mutating func moved(_ bytes: Int, at now: MonotonicTime) {
        let span = UInt64(bytes) * 1_000_000_000 / UInt64(bytesPerSecond)
        dueAt = MonotonicTime(nanoseconds: max(dueAt, now).nanoseconds + span)
    }
}
