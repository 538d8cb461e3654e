import Primitives

/// Refuses new holds while they would make buyers who have seats wait.
///
/// A limit on a queue's length can't do this, because it depends on the machine how long that queue
/// takes, and because most requests wait in their sockets. So the gate watches delays, as CoDel
/// does (RFC 8289): a burst is harmless, but a delay that lasts means that too much is let in.
struct HoldGate {
    private struct Delay {
        let limit: Milliseconds
        /// With fewer requests under way, a delay comes from a slow disk or bank, not from a queue.
        let requestsMin: Int
        /// The time in which all answers were late.
        var late: (first: MonotonicTime, last: MonotonicTime)?

        private static let toleratedSpan = Milliseconds(100)

        mutating func note(_ delay: Milliseconds, at now: MonotonicTime) {
            guard delay > limit else { return late = nil }
            let first = late.flatMap { now < $0.last + limit + limit ? $0.first : nil }
            late = (first ?? now, now)
        }

        func lasts(with requests: Int, at now: MonotonicTime) -> Bool {
            guard let late, requests >= requestsMin else { return false }
            return late.last >= late.first + Self.toleratedSpan && now < late.last + limit
        }
    }

    /// A purchase waits up to three times as long as a hold, and should take less than 2 s.
    private var holds = Delay(limit: Milliseconds(250), requestsMin: 128)
    /// Twice as many as the connections to the payment program.
    private var purchases = Delay(limit: Milliseconds(750), requestsMin: 512)
    /// If nobody pays, holds may as well wait.
    private var hasBuyersUntil = MonotonicTime.zero

    mutating func notePurchase(at now: MonotonicTime) { hasBuyersUntil = now + .seconds(5) }

    mutating func noteHoldAnswered(after delay: Milliseconds, at now: MonotonicTime) {
        holds.note(delay, at: now)
    }

    mutating func notePurchaseConfirmed(after delay: Milliseconds, at now: MonotonicTime) {
        purchases.note(delay, at: now)
    }

    /// - Parameter calls: to the payment program. Requests would count a repeated purchase twice.
    func isClosed(requests: Int, calls: Int, at now: MonotonicTime) -> Bool {
        now < hasBuyersUntil
            && (holds.lasts(with: requests, at: now) || purchases.lasts(with: calls, at: now))
    }
}
