import Primitives

/// Changes that happen with time alone: holds expire, payments pass their deadlines, and ended
/// holds are forgotten.
///
/// Nodes' clocks differ, so no node ends a hold by its own. The leader asks `nextDue`, and proposes
/// an `ExpireDue` step. The step names no hold. Each node ends what is due at the entry's stamp, so
/// a step that comes late or twice does no harm. A step has a budget, because a million holds may
/// expire together, and the node's thread must still send its heartbeats.
///
/// The step also says how long ended holds are remembered. A retry's answer depends on whether its
/// idempotency key is still remembered, so all nodes must use the same time, and not their own
/// settings.
extension EventShard {
    /// Sets a hold's expiry timer. A hold whose payment is open has none, because it doesn't expire
    /// until the payment has ended.
    mutating func schedule(_ slot: HoldSlot) {
        guard holds[slot].row.status == .held else { return }
        timers.insert(
            ShardTimer(
                time: holds[slot].row.expiresAt, kind: .holdExpiry,
                number: holds[slot].row.number, slot: slot))
        dropOutdatedTimers(atMost: 2)
    }

    mutating func schedule(payment index: PaymentIndex) {
        let row = payments[index].row
        // `.reported` means that the deadline has already passed, and the feed was told.
        guard row.status == .pending, row.deadlineRule != .reported else { return }
        timers.insert(
            ShardTimer(
                time: row.deadline, kind: .paymentDeadline, number: row.number,
                slot: HoldSlot(position: 0)))
        dropOutdatedTimers(atMost: 2)
    }

    /// Drops the outdated timers before the first valid one, which affects no outcome. Each new
    /// timer drops up to two, so that they don't pile up during a sale.
    /// - Returns: how many were dropped.
    @discardableResult mutating func dropOutdatedTimers(atMost limit: Int) -> Int {
        var count = 0
        while count < limit, let due = timers.min, !isCurrent(due) {
            _ = timers.removeMin()
            count += 1
        }
        return count
    }

    /// Whether the row that the timer refers to still ends at that time.
    private func isCurrent(_ due: ShardTimer) -> Bool {
        switch due.kind {
        case .holdExpiry:
            guard holds.holds(due.number, in: due.slot) else { return false }
            let status = holds[due.slot].row.status
            var canExpire = status == .held
            // A planted bug, which only the simulator can switch on.
            plant(.lockedSeatsExpire) { canExpire = status == .held || status == .paymentPending }
            return canExpire && holds[due.slot].row.expiresAt == due.time
        case .paymentDeadline:
            guard payments.contains(PaymentIndex(number: due.number)) else { return false }
            let row = payments[PaymentIndex(number: due.number)].row
            return row.status == .pending && row.deadline == due.time
                && row.deadlineRule != .reported
        }
    }

    /// The next due timer that is still valid. Drops the outdated ones before it, which affects no
    /// outcome.
    mutating func dueTimer(at now: WallTime) -> ShardTimer? {
        while let due = timers.min, due.time <= now {
            if isCurrent(due) { return due }
            _ = timers.removeMin()
        }
        return nil
    }

    /// When something ends next, or an earlier time. After a sell-out, a million timers may be
    /// outdated, so only some are dropped at a time.
    private mutating func nextTimer() -> WallTime? {
        dropOutdatedTimers(atMost: Self.droppedTimersMax)
        return timers.min?.time
    }

    private static let droppedTimersMax = 256

    /// When something next ends or has to be forgotten. It is `.zero` if work is already waiting.
    mutating func nextDue(for step: ExpireDue) -> WallTime? {
        if level.forgetsTokens, !spentTokens.numbers.isEmpty { return .zero }
        if step.purges(at: level), unreferencedEvent != nil { return .zero }
        // An ended hold is remembered for `replayWindow`, so that a retry gets the same answer.
        let forgetting = holds.oldestEnd.map { $0 + step.replayWindow }
        let isWindingUp = pruneCancellations()
        let cancelling = isWindingUp ? .zero : nextCancellation?.at
        return [nextTimer(), cancelling, nextWorkDue(), forgetting, feed.nextDue(for: step)]
            .compactMap(\.self).min()
    }

    mutating func expireDue(_ step: ExpireDue, at now: WallTime) -> Outcome {
        var budget = StepBudget(step, by: level)
        var dueBy = now
        plant(.expiryNotChecked) { dueBy = WallTime(.max) }
        while !budget.isSpent, let due = dueTimer(at: dueBy) {
            _ = timers.removeMin()
            switch due.kind {
            case .holdExpiry:
                budget.take(seats: holds[due.slot].row.seats.count)
                endHold(due.slot, as: .expired, at: now)
            case .paymentDeadline:
                let payment = PaymentIndex(number: due.number)
                budget.take(seats: orders[orderIndex(ofPayment: payment)].row.seats.count)
                passDeadline(ofPayment: payment, at: now)
            }
        }
        cancelDueEvent(at: now)
        doWorkDue(budget, at: now)
        let refunds = windUpEvents(budget, at: now)
        forgetHolds(endedBy: now + (.zero - step.replayWindow), atMost: budget.remaining)
        forgetFeed(step, at: now)
        if step.purges(at: level), let event = unreferencedEvent {
            purgeOrders(ofEvent: event, atMost: step.limit)
        }
        if level.forgetsTokens { forgetSpentTokens(atMost: step.limit) }
        advanceRevisions()
        return refunds.isEmpty ? .done : .refundsDue(refunds)
    }

    private mutating func passDeadline(ofPayment index: PaymentIndex, at now: WallTime) {
        var rule = payments[index].row.deadlineRule
        plant(.freedWhileBuyerActs) { if rule == .cancelOnceMoved { rule = .free } }
        switch rule {
        // The seats stay locked while the leader asks the provider to cancel the payment.
        case .cancel, .cancelOnceMoved:
            updatePayment(index) { $0.status = .cancelling }
        // The payment ends at once, which frees its seats.
        case .free:
            settle(index, as: .cancelled, "", at: now)
            failOrder(ofPayment: index, at: now)
        // The payment stays open, and the feed reports once that it is overdue.
        case .report:
            updatePayment(index) { $0.deadlineRule = .reported }
            appendToFeed(
                .paymentOverdue, ofOrder: orderIndex(ofPayment: index),
                subject: payments[index].row.number, at: now)
        case .reported: break
        }
    }

    /// Erases the payment tokens that settled payments still have, because older feature levels
    /// didn't erase them on settling.
    private mutating func forgetSpentTokens(atMost limit: UInt32) {
        for payment in spentTokens.removeFirst(atMost: Int(limit)) {
            updatePayment(payment) { $0.token = "" }
        }
    }

    /// Forgets the ids and idempotency keys of the holds that had ended by `time`. Holds that ended
    /// in the same millisecond are forgotten together, even beyond the limit, because nodes may
    /// have them in different orders.
    mutating func forgetHolds(endedBy time: WallTime, atMost limit: UInt32) {
        var remaining = limit
        var last: WallTime?
        while let end = holds.oldestEnd, end <= time, remaining > 0 || end == last {
            last = end
            if remaining > 0 { remaining -= 1 }
            guard let row = holds.removeOldest() else { return }
            journal.changes.forgottenHolds.append(row.number)
            forgetTermsAndPrices(ofHold: row.number)
            // The shard's main digest leaves ended holds out, so they have a sum of their own.
            sumOutsideDigest &-= RowHash.hold(row)
            // A restarted node derives the next hold's number from the newest row. If that row is
            // the one that goes, its number is stored, so that it isn't used again.
            if row.number == holds.lastNumber { retire { $0.hold = row.number } }
        }
    }
}

extension Inventory {
    /// Drops some outdated timers. Every node does this by itself, because an expiry step would
    /// otherwise have to drop all that a sell-out has left.
    package mutating func dropOutdatedTimers(atMost limit: Int) {
        var left = limit
        for index in eventShards.indices {
            left -= eventShards[index].dropOutdatedTimers(atMost: left)
        }
    }
}

extension ExpireDue {
    /// Whether the step also deletes forgotten events once the feed no longer mentions them.
    func purges(at level: FeatureLevel) -> Bool {
        level.retainsFeedReferences && (feedSeconds != nil || !level.purgesOnlyWithFeed)
    }
}

/// How much work one `ExpireDue` step may still do. It is counted in seats, because a hold has up
/// to a hundred, and each takes time.
struct StepBudget {
    private(set) var remaining: UInt32
    private let countsSeats: Bool

    init(_ step: ExpireDue, by level: FeatureLevel) {
        remaining = step.limit
        countsSeats = level.countsEndedSeats
    }

    var isSpent: Bool { remaining == 0 }

    /// Called when something with this many seats ends.
    mutating func take(seats: Int) {
        remaining -= min(remaining, countsSeats ? UInt32(clamping: max(1, seats)) : 1)
    }
}

/// A timer of an event shard. Timers are not removed when they become outdated. Instead, each is
/// compared with its row when it is due.
struct ShardTimer: Comparable, Sendable {
    enum Kind: UInt8 {
        /// A held hold's `expiresAt`.
        case holdExpiry
        /// A pending payment's `deadline`.
        case paymentDeadline
    }

    /// The time (46 bits), kind (2), number (48) and slot (32) in one value, because there may be
    /// millions of timers. Timers are ordered only by what the log determines, so equal shards end
    /// things in the same order. The slot never matters, because no two timers of a kind have the
    /// same number.
    private let bits: UInt128

    /// - Parameters:
    ///   - number: the number of the hold or payment.
    ///   - slot: a hold's position in its shard's slab.
    init(time: WallTime, kind: Kind, number: UInt64, slot: HoldSlot) {
        // The 48 bits of `number` straddle the halves: its top 16 end `first`, and its low 32 begin
        // `second`.
        let time = min(UInt64(clamping: time.rawValue), 1 << 46 - 1)
        let first = time << 18 | UInt64(kind.rawValue) << 16 | number >> 32 & 0xFFFF
        let second = number << 32 | UInt64(UInt32(slot.position))
        bits = UInt128(first) << 64 | UInt128(second)
    }

    var time: WallTime { WallTime(Int64(truncatingIfNeeded: bits >> 82)) }

    var kind: Kind {
        guard let kind = Kind(rawValue: UInt8(truncatingIfNeeded: bits >> 80) & 3) else {
            invariantFailure("a timer of no kind: \(bits)")
        }
        return kind
    }

    var number: UInt64 { UInt64(truncatingIfNeeded: bits >> 32) & (1 << 48 - 1) }
    var slot: HoldSlot { HoldSlot(packed: UInt32(truncatingIfNeeded: bits)) }

    static func < (a: ShardTimer, b: ShardTimer) -> Bool { a.bits < b.bits }
}
