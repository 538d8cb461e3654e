// Paces the refund calls to the payment provider. If a cancelled show owes 20,000 refunds, the
// leader makes at most 16 calls at once, and 200 a second, until all are settled.

import Inventory
import Primitives

/// The refunds' share of the provider's capacity.
package enum RefundShare {
    /// The most refund calls that may be in flight at once. All other calls are for payments.
    package static let callsMax = 16
}

/// Decides which refund the provider is asked for next, and when. No request waits for refunds, and
/// a cancelled event owes tens of thousands. So only a few are requested at a time, and the rest
/// stay in the inventory. This type goes through them in rounds until none is due. After a round
/// that settled nothing, the next pause is longer.
///
/// If the provider doesn't answer, one call at a time checks whether it does again, with pauses
/// that grow to minutes.
struct RefundRounds: Sendable {
    /// The average time between two calls. Otherwise, if the provider answers immediately, the
    /// leader would do nothing but refunds.
    private static let interval = Milliseconds(5)
    private static let pauseMin = Milliseconds(250)
    /// Pauses grow to a little more than four minutes.
    private static let doublingsMax = 10
    private static let urgentMax = 1_024

    /// Refunds whose calls are in flight, and when each call began.
    private var inFlight: [RefundID: MonotonicTime] = [:]
    /// Refunds that the provider refused when it was last asked. It may change its mind, or a
    /// person may return the money.
    private(set) var refused: Set<RefundID> = []
    /// Refunds that the provider has accepted, but keeps until the shop tops up its balance.
    private(set) var unfunded: Set<RefundID> = []
    private static let refusedMax = 100_000
    /// The provider may refuse thousands of refunds for the same reason, so the operator is told
    /// only about the first ones.
    private static let refusalsReportedMax = 16
    /// Refunds that became due one at a time, because somebody cancelled an order or paid too late.
    /// They go ahead of the round.
    private var urgent = Ring<RefundID>()

    /// The position in the current round through the inventory's due refunds.
    private var round = ShardWalk()
    private var nextRoundAt = MonotonicTime.zero
    private var hasRoundSettledAny = false
    /// Consecutive rounds that settled nothing.
    private var unproductiveRounds = 0

    /// How many calls may be in flight: one after a failure, and one more after each answer.
    private var concurrency = RefundShare.callsMax
    /// Consecutive calls without an answer.
    private var failures = 0
    private var failedAt = MonotonicTime.zero
    private var pausedUntil = MonotonicTime.zero
    /// The rate limit's clock. Each call moves it ahead by `interval`, and no call begins while it
    /// is more than `callsMax` intervals ahead of the present.
    private var rateLimitTime = MonotonicTime.zero

    /// Whether a call may begin. The rate limit allows a burst of `callsMax` calls.
    private func mayCall(at now: MonotonicTime) -> Bool {
        let burst = Milliseconds(Self.interval.rawValue * Int64(RefundShare.callsMax))
        return inFlight.count < concurrency && pausedUntil <= now && rateLimitTime <= now + burst
    }

    func isDue(at now: MonotonicTime) -> Bool {
        mayCall(at: now) && (!urgent.isEmpty || !round.isOver || nextRoundAt <= now)
    }

    var isResting: Bool { inFlight.isEmpty && urgent.isEmpty && round.isOver }

    // MARK: what is due

    mutating func beginRound() { round = ShardWalk() }

    /// Another refund is due.
    mutating func add(_ refund: RefundID, at now: MonotonicTime) {
        if urgent.count < Self.urgentMax { urgent.append(refund) }
        markMoreDue(at: now)
    }

    /// Called when the inventory has more due refunds.
    mutating func markMoreDue(at now: MonotonicTime) {
        round.resume()
        unproductiveRounds = 0
        nextRoundAt = min(nextRoundAt, now + Self.pauseMin)
    }

    /// The next refund to request. Nil if there is none.
    mutating func next(at now: MonotonicTime, in inventory: Inventory) -> RefundID? {
        guard isDue(at: now) else { return nil }
        if round.isOver, nextRoundAt <= now { round = ShardWalk() }
        let wasOver = round.isOver
        while let refund = urgent.popFirst() ?? inventory.nextDueRefund(&round) {
            guard inFlight[refund] == nil else { continue }
            inFlight[refund] = now
            rateLimitTime = max(rateLimitTime, now) + Self.interval
            return refund
        }
        // The round has just ended, so schedule the next one.
        if round.isOver, !wasOver {
            if hasRoundSettledAny { unproductiveRounds = 0 }
            nextRoundAt = now + Self.pause(after: unproductiveRounds, jitter: 0)
            unproductiveRounds += 1
            hasRoundSettledAny = false
        }
        return nil
    }

    // MARK: what became of a call

    /// Takes the provider's answer.
    mutating func resolve(
        _ refund: RefundID, _ result: ProviderResult, at now: MonotonicTime
    ) -> PaymentDriver.Verdict {
        guard inFlight[refund] != nil else { return .goesOn }
        let reason: String
        switch result {
        // In these two cases, the refund stays in `inFlight` until the log has the result
        // (`settled`).
        case .refunded(let reference):
            return .refunded(ObserveRefund(refund: refund, reference: reference))
        case .refundFailed(let reference, let isDisputed):
            return .refunded(
                ObserveRefund(
                    refund: refund, reference: reference, status: .failed,
                    wait: isDisputed ? .dispute : nil))
        case .refundPending(let lacksFunds):
            answered(refund)
            if lacksFunds, unfunded.count < Self.refusedMax { unfunded.insert(refund) }
            return .goesOn
        case .unknown(let text), .notTaken(let text): reason = text
        case .refused(let text, _): return refuse(refund, text)
        case .absent, .payment: return refuse(refund, "the provider can't refund this")
        }
        let isFirstFailure = failed(refund, at: now)
        return isFirstFailure ? .unreachable(.refund(refund), reason: reason) : .goesOn
    }

    /// Records that the provider has refused this refund. Unlike a missing answer, that doesn't
    /// slow down the calls for other refunds.
    private mutating func refuse(_ refund: RefundID, _ reason: String) -> PaymentDriver.Verdict {
        let wasRefusedBefore = refused.contains(refund)
        answered(refund)
        if refused.count < Self.refusedMax { refused.insert(refund) }
        // `unreachable` tells the operator, which is only worth it for the first new refusals.
        return wasRefusedBefore || refused.count > Self.refusalsReportedMax
            ? .goesOn : .unreachable(.refund(refund), reason: reason)
    }

    /// The log has the refund's result.
    mutating func settled(_ refund: RefundID) {
        hasRoundSettledAny = true
        answered(refund)
    }

    /// The refund's call was not made, because it was settled in the meantime.
    mutating func drop(_ refund: RefundID) { inFlight[refund] = nil }

    /// The provider has answered the refund's call.
    mutating func answered(_ refund: RefundID) {
        inFlight[refund] = nil
        refused.remove(refund)
        unfunded.remove(refund)
        failures = 0
        pausedUntil = .zero
        concurrency = min(RefundShare.callsMax, concurrency + 1)
    }

    /// The call was not made.
    mutating func withdraw(_ refund: RefundID, at now: MonotonicTime) {
        guard inFlight.removeValue(forKey: refund) != nil else { return }
        urgent.append(refund)
        pausedUntil = max(pausedUntil, now + Self.pauseMin)
    }

    /// Handles a call that may or may not have had an effect.
    /// - Returns: whether it is the first of several failures in a row.
    private mutating func failed(_ refund: RefundID, at now: MonotonicTime) -> Bool {
        refused.remove(refund)
        // If 16 calls are in flight when the provider goes down, all fail. Only the first of them
        // lengthens the pause, because the others began before that failure.
        guard let askedAt = inFlight.removeValue(forKey: refund), askedAt >= failedAt else {
            return false
        }
        // Back off, and then probe the provider with one call at a time.
        concurrency = 1
        failedAt = now
        pausedUntil = now + Self.pause(after: failures, jitter: Int64(refund.bits & 63))
        failures += 1
        return failures == 1
    }

    /// An exponential backoff.
    /// - Parameter jitter: a number from 0 to 63 that shortens the pause by up to half.
    private static func pause(after failures: Int, jitter: Int64) -> Milliseconds {
        let span = pauseMin.rawValue << Int64(min(failures, doublingsMax))
        return Milliseconds(span - span * jitter / 128)
    }
}
