import Inventory
import NodeCore
import Primitives

// Reduces answers to fingerprints, which `AnswerCheck` compares with the answers that the log's
// states would give. A fingerprint is a hash of the parts that must be true. It leaves out whether
// the answer is a replay, so a repeated request matches the first one.

extension Answer {
    /// The fingerprint of the answer to a write. Nil if the answer says nothing about the state.
    var writeFingerprint: UInt64? {
        // `ShopCheck` knows the rules for keys.
        if case .outcome(.refused(.feature(let refusal))) = self,
            refusal == .soldByAnother || refusal == .keys(.invalid)
        {
            return nil
        }
        // This refusal depends on the leader's settings, so `CheckoutCheck` checks it instead.
        if case .outcome(.refused(.noProvider)) = self { return nil }
        if case .outcome(let outcome) = self { return outcome.fingerprint }
        if case .paymentPending = self { return AnswerKind.payment.fingerprint }
        if case .paymentAwaits = self { return AnswerKind.payment.fingerprint }
        return nil
    }

    var holdFingerprint: UInt64? {
        guard case .outcome(let outcome) = self else { return nil }
        return outcome.fingerprint
    }

    /// Whether the answer reports a new hold, which only the call's own command can have created.
    var isNewHold: Bool {
        if case .outcome(.hold(_, .first)) = self { true } else { false }
    }

    var promisesNothingWasDone: Bool {
        if case .unavailable = self { return true }
        if case .notLeader = self { return true }
        return false
    }
}

/// Kinds of answers. Each seeds the fingerprint that the answer's content is mixed into.
enum AnswerKind: UInt64 {
    case done, venue, event, blocked, hold, released, payment, order, declined, refused
    case missing, keyReused, keyInProgress, pending, committed, holdExpired, holdReleased
    case unknownSeat, archived, queue, ticket, wish, paidOut

    var hash: StableHash { StableHash(seed: rawValue) }
    var fingerprint: UInt64 { hash.value }
}

extension Outcome {
    /// A fingerprint of the parts that must be true.
    var fingerprint: UInt64 {
        switch self {
        case .done, .refundsDue: return AnswerKind.done.fingerprint
        case .venue: return AnswerKind.venue.fingerprint
        case .event(let event, _):
            var hash = AnswerKind.event.hash
            hash.combine(UInt64(event.content.status.rawValue))
            return hash.value
        case .blocked: return AnswerKind.blocked.fingerprint
        case .hold(let hold, _): return hold.fingerprint
        case .released: return AnswerKind.released.fingerprint
        case .payment: return AnswerKind.payment.fingerprint
        case .order(let order, _): return order.fingerprint
        case .orders(let orders, _):
            var hash = AnswerKind.order.hash
            for order in orders { hash.combine(order.fingerprint) }
            return hash.value
        case .paidOut(let amount, _):
            var hash = AnswerKind.paidOut.hash
            hash.combine(UInt64(bitPattern: amount))
            return hash.value
        case .payout(let payout, _):
            var hash = AnswerKind.paidOut.hash
            hash.combine(payout.status.rawValue + payout.currency)
            hash.combine(UInt64(bitPattern: payout.amount))
            hash.combine(UInt64(bitPattern: payout.otherPayouts))
            return hash.value
        case .feature(let outcome): return outcome.fingerprint
        case .refused(let refusal): return refusal.fingerprint
        }
    }
}

extension OrderView {
    var fingerprint: UInt64 {
        var hash = AnswerKind.order.hash
        hash.combine(id.bits)
        hash.combine(UInt64(status.rawValue))
        for seat in seats { hash.combine(UInt64(seat.rawValue)) }
        return hash.value
    }
}

extension HoldView {
    var fingerprint: UInt64 {
        var hash = AnswerKind.hold.hash
        hash.combine(id.bits)
        hash.combine(UInt64(status.rawValue))
        hash.combine(UInt64(bitPattern: expiresAt.rawValue))
        for seat in seats { hash.combine(UInt64(seat.rawValue)) }
        return hash.value
    }
}

extension Refusal {
    var fingerprint: UInt64 {
        switch self {
        case .paymentDeclined(let payment):
            var hash = AnswerKind.declined.hash
            hash.combine(payment.id.bits)
            hash.combine(payment.cause.rawValue)
            return hash.value
        case .seatsUnavailable(let conflicts, in: _):
            var hash = AnswerKind.refused.hash
            for conflict in conflicts {
                hash.combine(UInt64(conflict.seat.rawValue) << 8 | UInt64(conflict.state.rawValue))
            }
            return hash.value
        case .notFound(let missing):
            var hash = AnswerKind.missing.hash
            hash.combine(UInt64(missing.rawValue))
            return hash.value
        case .holdCommitted(let order):
            var hash = AnswerKind.committed.hash
            hash.combine(order.bits)
            return hash.value
        case .eventArchived: return AnswerKind.archived.fingerprint
        case .idempotencyKeyReused: return AnswerKind.keyReused.fingerprint
        case .idempotencyInProgress: return AnswerKind.keyInProgress.fingerprint
        case .paymentPending: return AnswerKind.pending.fingerprint
        case .holdExpired: return AnswerKind.holdExpired.fingerprint
        case .holdReleased: return AnswerKind.holdReleased.fingerprint
        case .unknownSeat(let seat):
            var hash = AnswerKind.unknownSeat.hash
            hash.combine(UInt64(seat.rawValue))
            return hash.value
        case .notOnSale, .saleClosed, .eventInvalid, .limitExceeded, .ttlOutOfRange,
            .layoutIncomplete, .pricesInvalid, .amountMismatch, .tooFewSeats, .optionRefused,
            .fareInvalid, .refundTooHigh, .refundDiffers, .refundPaid, .factsRefused,
            .orderReplaced,
            .amountChanged, .noProvider, .seatsRefused, .feature:
            // Refusals are rare enough to hash as text.
            var hash = AnswerKind.refused.hash
            hash.combine("\(self)")
            return hash.value
        }
    }
}
