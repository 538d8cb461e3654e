import PaymentProviders
import Primitives

/// Detects a kind of call that keeps failing, although the provider answers others. Nodes show the
/// result in `/health`, as an *incident*: something that an operator has to act on.
///
/// For example, if `createRefund` gets a 500 three times in a row, over more than 30 s, there is an
/// incident until a refund's call succeeds or five minutes pass without another failure.
struct CallFailures {
    /// The consecutive failures of one kind of call.
    private struct Streak {
        var status = 0
        var count = 0
        let since: MonotonicTime
        var last = MonotonicTime.zero
    }

    private var streaks: [OutgoingCall.Operation: Streak] = [:]

    /// The number of failures in a row that make an incident. For a 403, one is enough.
    private static let countMin = 3
    /// How long server errors must last to be an incident, because providers have brief errors.
    private static let durationMin = Milliseconds.seconds(30)
    /// How long the last server error counts. Nodes repeat such a call within five minutes, if they
    /// still need it.
    private static let expiry = Milliseconds.seconds(300)

    /// Records the result of a call.
    /// - Parameter status: nil if there was no answer.
    mutating func record(_ operation: OutgoingCall.Operation, _ status: Int?, at now: MonotonicTime)
    {
        // A missing answer counts as a server error.
        let status = status ?? 503
        // A 400 usually means that the buyer's card or address is invalid. The call that creates a
        // payment sends neither, so there it means that our request or the account is wrong.
        let isFailure =
            status == 403 || status >= 500 || status == 400 && operation == .createPayment
        guard isFailure else {
            // Any other answer ends the streak, except "too many requests", which proves nothing.
            if status != 429 { streaks[operation] = nil }
            return
        }
        var streak = streaks[operation] ?? Streak(since: now)
        streak.status = status
        streak.count += 1
        streak.last = now
        streaks[operation] = streak
    }

    /// Forgets all server errors. Call this when the provider is back after an outage, which
    /// explains them.
    mutating func forgetOutage() { streaks = streaks.filter { $0.value.status < 500 } }

    /// The message for the operator, or nil if nothing keeps failing.
    func incident(at now: MonotonicTime) -> String? {
        streaks.values.compactMap { streak -> String? in
            if streak.status == 403 { return AccountCheck.lacksPermission }
            guard streak.count >= Self.countMin else { return nil }
            if streak.status == 400 {
                return "the provider rejects every new payment. Check that your account is "
                    + "activated, and see `journalctl -u holdfast-payments`."
            }
            guard streak.last > streak.since + Self.durationMin, now < streak.last + Self.expiry
            else { return nil }
            return "the provider keeps failing some payments or refunds. Check its status page."
        }.min()
    }
}
