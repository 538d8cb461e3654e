import Primitives

/// Refuses new holds while they would make buyers who have seats wait.
///
/// A limit on a queue's length can't do this, because it depends on the machine how long that queue
/// takes, and because most requests wait in their sockets. So the gate watches delays, as CoDel
/// does (RFC 8289): a burst is harmless, but a delay that lasts means that too much is let in.
///
/// It watches only the delays of holds. They pass through the same queues as purchases, but never
/// wait for a bank, and refusing holds wouldn't make a bank any faster.
struct HoldGate {
    /// A purchase waits up to three times as long as a hold, and should take less than 2 s.
    private static let delayMax = Milliseconds(250)
    /// With fewer requests under way, a delay comes from a slow disk, not from a queue.
    private static let requestsMin = 128
    private static let toleratedSpan = Milliseconds(100)

    /// The time in which all answers were late.
    private var late: (first: MonotonicTime, last: MonotonicTime)?
    /// If nobody pays, holds may as well wait.
    private var hasBuyersUntil = MonotonicTime.zero

    mutating func notePurchase(at now: MonotonicTime) { hasBuyersUntil = now + .seconds(5) }

    mutating func noteHoldAnswered(after delay: Milliseconds, at now: MonotonicTime) {
        guard delay > Self.delayMax else { return late = nil }
        let first = late.flatMap { now < $0.last + Self.delayMax + Self.delayMax ? $0.first : nil }
        late = (first ?? now, now)
    }

    func isClosed(requests: Int, at now: MonotonicTime) -> Bool {
        guard let late, now < hasBuyersUntil, requests >= Self.requestsMin else { return false }
        return late.last >= late.first + Self.toleratedSpan && now < late.last + Self.delayMax
    }
}
