import PaymentProviders
import Primitives

// What a stand-in (a test double of a payment provider) remembers about recent requests: their
// idempotency keys, and their rate.

/// Stores each response for a day, by its request's idempotency key.
struct IdempotencyKeys: Sendable {
    private struct Entry {
        let request: String
        let answer: WebResponse
        let time: WallTime
        /// Until this time, the request appears to others to be in progress.
        let endsAt: WallTime
    }

    /// The result of looking up a request's key.
    enum Finding {
        /// The key is new, or was last used more than a day ago.
        case new
        /// The same request was answered before, with this response.
        case answered(WebResponse)
        /// The same request is still in progress.
        case inFlight
        /// The key belongs to a different request.
        case usedByOtherRequest
    }

    private var entries: [String: Entry] = [:]

    private static let lifetime = Milliseconds.seconds(24 * 3_600)
    /// How long a request stays in progress after its client has timed out.
    static let slowRequestDuration = Milliseconds.seconds(2)

    /// - Parameter request: a fingerprint that is equal only for identical requests.
    mutating func find(_ key: String, _ request: String, at now: WallTime) -> Finding {
        guard let entry = entries[key] else { return .new }
        if now - entry.time >= Self.lifetime {
            entries[key] = nil
            return .new
        }
        if entry.request != request { return .usedByOtherRequest }
        return now < entry.endsAt ? .inFlight : .answered(entry.answer)
    }

    mutating func store(
        _ answer: WebResponse, of request: String, under key: String, at now: WallTime,
        isSlow: Bool
    ) {
        entries[key] = Entry(
            request: request, answer: answer, time: now,
            endsAt: isSlow ? now + Self.slowRequestDuration : now)
    }
}

/// Enforces rate limits. It counts requests by name, in consecutive windows of a fixed length.
struct RateLimits: Sendable {
    private struct Window {
        var number: Int64
        var count = 0
    }

    private var windows: [String: Window] = [:]

    /// Counts a request. Returns false if this window already has `max` requests.
    mutating func admit(
        _ name: String, max: Int, each span: Milliseconds, at now: WallTime
    ) -> Bool {
        let number = now.rawValue / span.rawValue
        var window = windows[name] ?? Window(number: number)
        if window.number != number { window = Window(number: number) }
        guard window.count < max else { return false }
        window.count += 1
        windows[name] = window
        return true
    }
}
