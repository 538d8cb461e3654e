import Primitives

/// Limits how many payments are retried while the provider doesn't answer any calls. Otherwise,
/// each of thousands of open payments would be retried every other second. That would take the
/// leader's time, and the connections of buyers who start to pay now. After the provider's first
/// answer, there is no limit.
struct RetryLimit: Sendable {
    /// Consecutive calls without an answer, for any payments.
    private var failures = 0
    private var windowEndsAt = MonotonicTime.zero
    private var remaining = 0

    private static let failuresMin = 64
    private static let retriesMax = 4
    private static let window = Milliseconds(100)
    /// How long a payment waits if it may not be retried now.
    static let pause = Milliseconds(1_000)

    mutating func note(_ result: ProviderResult) {
        failures = result.isUsable ? 0 : failures + 1
    }

    /// Whether a payment may be retried now. If so, it is counted.
    mutating func takesRetry(at now: MonotonicTime) -> Bool {
        guard failures >= Self.failuresMin else { return true }
        if windowEndsAt <= now { (windowEndsAt, remaining) = (now + Self.window, Self.retriesMax) }
        guard remaining > 0 else { return false }
        remaining -= 1
        return true
    }
}
