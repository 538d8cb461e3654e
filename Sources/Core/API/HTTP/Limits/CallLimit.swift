package import HTTPProtocol

// The configuration of rate limits. A `CallLimit` says how many calls of one `CallClass` each user,
// address or key may make.

/// A set of routes that share rate limits.
package enum CallClass: String, CaseIterable, Sendable {
    /// Calls that take seats, or keep them for longer.
    case holds
    /// Calls that end a hold, by paying for it or releasing it.
    case commits
    /// Reads for buyers.
    case reads
    /// Calls that take or read places in a waiting room.
    case queue
    /// Calls that need a seller's, organizer's or administrator's key.
    case backOffice = "back_office"
    /// Calls that take a place in a waiting room.
    case joins
    /// Calls that make a wish.
    case wishes
    /// Attempts to pay through the provider, except for repeated and successful ones.
    case payments
    /// Scans, and the lists that scanners read.
    case door
    /// Seats that were held, and haven't been paid for.
    case unpaidSeats = "unpaid_seats"
    /// The calls that a shop makes for each order: searches, cancellations, refunds, and reading
    /// the feed of changes. Without a limit of their own, they count as `backOffice`.
    case orders
    /// Requests to mail lost tickets again. They are limited because each one adds an entry to the
    /// log, whatever email address it names.
    case resends

    /// The broader class that includes this one, or this class itself.
    var broad: CallClass {
        switch self {
        case .joins, .wishes, .resends: .queue
        case .payments: .commits
        case .door, .orders: .backOffice
        case .holds, .commits, .reads, .queue, .backOffice, .unpaidSeats: self
        }
    }
}

/// The kinds of callers that have quotas.
package enum CallerKind: String, CaseIterable, Sendable {
    /// The user that a hold, a place or a wish is for, regardless of who sends the request.
    case user
    /// The client's address. Requests with a key are exempt, because a shop calls for all its
    /// buyers.
    case address
    /// The holder of an API key.
    case key
}

/// How often a caller may make calls of a class. The whole quota can be used at once, and then
/// refills gradually (a token bucket).
package struct CallLimit: Hashable, Sendable {
    package var calls: CallClass
    package var caller: CallerKind
    /// The number of calls or seats, at least 1.
    package var quota: Int
    /// The time in which an empty quota refills, at least 1.
    package var windowSeconds: Int

    package init(_ calls: CallClass, by caller: CallerKind, quota: Int, windowSeconds: Int) {
        self.calls = calls
        self.caller = caller
        self.quota = quota
        self.windowSeconds = windowSeconds
    }

    /// The name that callers see.
    var name: String { "\(calls.rawValue)-by-\(caller.rawValue)" }
}

/// Limits on calls, and the proxies that may name the caller.
package struct CallRules: Equatable, Sendable {
    /// Each limit has quotas of its own.
    package var limits: [CallLimit] = []
    /// Proxies that are trusted to name the client.
    package var trustedProxies: [IPNetwork] = []
    package init() {}

    /// All scanners at a venue share a key, so the door's default quota is this many times the back
    /// office's.
    private static let doorFactor = 50

    /// Returns these rules with default limits for the door, unless the door has a limit already.
    func limitingDoor() -> CallRules {
        guard !limits.contains(where: { $0.calls == .door }) else { return self }
        var rules = self
        for var limit in limits where limit.calls == .backOffice {
            limit.calls = .door
            limit.quota = limit.quota * Self.doorFactor
            rules.limits.append(limit)
        }
        return rules
    }
}
