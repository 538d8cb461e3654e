import PaymentProviders
import Primitives

/// Finds a kind of call that keeps failing, although the provider answers others.
struct CallFailures {
    private struct Streak {
        var status = 0
        var count = 0
        let since: MonotonicTime
        var last = MonotonicTime.zero
    }

    private var streaks: [OutgoingCall.Operation: Streak] = [:]

    private static let countMin = 3
    /// Providers have errors for a moment.
    private static let patience = Milliseconds.seconds(30)
    /// Nodes repeat a call that has failed this way within five minutes, if they still need it.
    private static let memory = Milliseconds.seconds(300)

    /// - Parameter status: nil if there was no answer.
    mutating func note(_ operation: OutgoingCall.Operation, _ status: Int?, at now: MonotonicTime) {
        let status = status ?? 503
        // Only a payment's creation has nothing of the buyer's that could be wrong.
        guard status == 403 || status >= 500 || status == 400 && operation == .createPayment else {
            if status != 429 { streaks[operation] = nil }
            return
        }
        var streak = streaks[operation] ?? Streak(since: now)
        (streak.status, streak.count, streak.last) = (status, streak.count + 1, now)
        streaks[operation] = streak
    }

    /// Call this when the provider is back after an outage, which explains its errors.
    mutating func forgetOutage() { streaks = streaks.filter { $0.value.status < 500 } }

    func incident(at now: MonotonicTime) -> String? {
        streaks.values.compactMap { streak -> String? in
            if streak.status == 403 { return AccountCheck.lacksPermission }
            guard streak.count >= Self.countMin else { return nil }
            if streak.status == 400 {
                return "the provider rejects every new payment. Check that your account is "
                    + "activated, and see `journalctl -u holdfast-payments`."
            }
            guard streak.last > streak.since + Self.patience, now < streak.last + Self.memory
            else { return nil }
            return "the provider keeps failing some payments or refunds. Check its status page."
        }.min()
    }
}
