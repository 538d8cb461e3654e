package import Primitives

/// Limits how often the log repeats a line. Each reason is written at once, and then at intervals
/// that begin with a minute and double up to a limit.
package struct LogThrottle {
    private struct Reason {
        var nextAt = MonotonicTime.zero
        var interval = Milliseconds.seconds(60)
        var count = 0
    }

    private let intervalMax: Milliseconds
    private var reasons: [String: Reason] = [:]

    private static var reasonsMax: Int { 256 }

    package init(intervalMax: Milliseconds) { self.intervalMax = intervalMax }

    /// - Returns: how often the reason has occurred since it was last written, or nil if it is too
    ///   early to write it again.
    package mutating func admit(_ text: String, count: Int = 1, at now: MonotonicTime) -> Int? {
        var reason = reasons[text] ?? Reason()
        if reasons.count >= Self.reasonsMax { reasons = [:] }
        defer { reasons[text] = reason }
        reason.count += count
        guard now >= reason.nextAt else { return nil }
        let total = reason.count
        reason = Reason(
            nextAt: now + reason.interval,
            interval: min(reason.interval + reason.interval, intervalMax))
        return total
    }
}
