import Primitives

/// A hold that *replaces* another takes over its seats, prices and expiry for another user, such as
/// a guest who has logged in. The seats are never free in between, so no wish can get them.
///
/// A hold's user can't simply change, because the user is part of its idempotency key, and the
/// guest would keep a working link.
extension EventShard {
    /// It takes no new seat, so the sale's times, its pauses and its waiting room don't apply.
    @inline(never)
    func planReplacement(
        _ command: HoldSeats, _ requested: HoldPlan, _ content: EventContent, at now: WallTime
    ) throws(Refusal) -> HoldPlan {
        var plan = requested
        let index = plan.eventIndex
        guard let slot = plan.terms?.replaced.flatMap(findHold),
            holds.row(at: slot).eventIndex == index
        else { throw .optionRefused(.holdNotReplaceable) }
        if let refusal = refusal(toChange: slot, at: now) { throw refusal }
        guard !events[index].isCancelled else { throw .saleClosed(.cancelled) }
        let old = holds[slot].row
        let terms = holdTerms[forRules: old.number]
        guard old.orderNumber == nil, terms?.exchangedOrder ?? 0 == 0, terms?.moveSource == nil,
            !isOffer(old)
        else { throw .optionRefused(.holdNotReplaceable) }
        guard command.seats.isEmpty || command.seats.sorted() == old.seats.sorted() else {
            throw .optionRefused(.seatsNotInHold)
        }
        let isSameUser = old.user.hasSameUTF8(as: command.user)
        var limit = isSameUser ? nil : content.event.maxSeatsPerUser
        // A planted bug, which only the simulator can switch on.
        plant(.replacedOverLimit) { limit = nil }
        if let max = limit,
            !isWithinSeatLimit(old.seats.count, of: command.user, max, eventIndex: index, at: now)
        {
            throw .limitExceeded(.seatsPerUser(max: max))
        }
        let annotations = annotations(ofHold: old.number)
        plan.details = HoldDetails(user: command.user, key: command.key, seats: old.seats)
        plan.ttl = Milliseconds(old.expiresAt.rawValue - now.rawValue)
        plan.pool = terms?.pool ?? 0
        plan.terms?.pool = terms?.pool ?? 0
        plan.terms?.fares = fares(of: old.seats, ofHold: old.number, event: index)
        plan.terms?.inherited =
            isSameUser ? annotations : Annotations(reference: annotations.reference)
        return plan
    }

    /// Called once the new hold has the seats.
    @inline(never)
    mutating func endReplaced(_ id: HoldID, by new: HoldSlot, at now: WallTime) {
        guard let slot = findHold(id) else { return }
        let old = holds[slot].row
        let first = holdTerms[forRules: old.number]?.firstHold ?? old.number
        updateTerms(ofHold: holds[new].row.number) { $0.firstHold = first }
        updateHold(new) { $0.extensions = old.extensions }
        endHold(slot, as: .released, at: now)
    }
}
