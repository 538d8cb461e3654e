import Primitives

/// Measures the longest time without a successful write while one was pending, which is how buyers
/// experience a dead leader. Idle time doesn't count, nor does the tail of a sale, where nearly
/// every answer is a refusal.
struct GapMeter: Sendable {
    /// An arrow names the phases that can follow.
    private enum Phase {
        /// No write is pending. → waiting
        case idle
        /// A write has been pending since `since`, or since the last success. → idle, closed
        case waiting(since: MonotonicTime)
        /// The measurement has ended.
        case closed
    }

    private var phase = Phase.idle
    private var pendingWriteCount = 0
    private(set) var longest = Nanoseconds.zero

    /// Records the start of a write that depends only on the cluster.
    mutating func writeDidStart(at now: MonotonicTime) {
        pendingWriteCount += 1
        if case .idle = phase { phase = .waiting(since: now) }
    }

    /// Records any answer to such a write.
    mutating func writeDidEnd(at now: MonotonicTime) {
        invariant(pendingWriteCount > 0, "an answer without a question")
        pendingWriteCount -= 1
        guard pendingWriteCount == 0, case .waiting = phase else { return }
        end(at: now)
        phase = .idle
    }

    /// Records any successful write, including one that waits for a third party.
    mutating func writeDidSucceed(at now: MonotonicTime) {
        guard case .waiting = phase else { return }
        end(at: now)
        phase = .waiting(since: now)
    }

    mutating func close(at now: MonotonicTime) {
        end(at: now)
        phase = .closed
    }

    private mutating func end(at now: MonotonicTime) {
        guard case .waiting(let since) = phase else { return }
        longest = max(longest, Nanoseconds(from: since, to: now))
    }
}
