import PaymentProviders
import Primitives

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
        case answered(WebResponse)
        case underWay
        /// The key belongs to a different request.
        case taken
    }

    private var entries: [String: Entry] = [:]

    private static let lifetime = Milliseconds.seconds(24 * 3_600)
    /// How long a request stays in progress after its client has timed out.
    static let slowness = Milliseconds.seconds(2)

    /// - Parameter request: a fingerprint that is equal only for identical requests.
    mutating func find(_ key: String, _ request: String, at now: WallTime) -> Finding {
        guard let entry = entries[key] else { return .new }
        if now - entry.time >= Self.lifetime {
            entries[key] = nil
            return .new
        }
        if entry.request != request { return .taken }
        return now < entry.endsAt ? .underWay : .answered(entry.answer)
    }

    mutating func keep(
        _ answer: WebResponse, of request: String, under key: String, at now: WallTime,
        isSlow: Bool
    ) {
        entries[key] = Entry(
            request: request, answer: answer, time: now,
            endsAt: isSlow ? now + Self.slowness : now)
    }
}
