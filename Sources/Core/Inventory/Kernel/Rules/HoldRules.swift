import Primitives

/// The rule that Holdfast exists for: **the same key gets the same hold, and free seats are held,
/// all or none.**
///
/// A client that gets no answer can't know whether its hold was made, so it asks again with the
/// same idempotency key. The key is part of the replicated state. So any leader finds the first
/// hold, even if both requests are in the log. The key is looked up before the sale's other rules,
/// because a repeated request must get its hold even if the sale has closed since.
///
/// No lock protects the seats. Every node applies the same commands one at a time, in the log's
/// order, so of two requests for one seat the earlier wins everywhere. `decideHold` looks at all
/// seats and changes none. `performHold` takes them, and can't fail. So there is never half a hold
/// to undo.
///
/// `FreeSeats.swift` says which seats are free, and `HoldPlan.swift` has the other conditions.
extension EventShard {
    mutating func decideHold(_ command: HoldSeats, at now: WallTime) -> Decision<HoldPlan> {
        guard let index = eventIndex(command.event), let content = events[index].content else {
            return .refuse(.notFound(.event))
        }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }

        let key = KeyHash.of(command.details, eventNumber: index.number)
        var earlier = holds.slot(ofKey: key)
        // A planted bug, which only the simulator can switch on.
        plant(.retryAppliedTwice) { earlier = nil }
        if let earlier { return .answer(replay(command, ofHold: earlier, at: now)) }
        // Ids are random, so only a damaged or forged command has an id that already exists.
        guard holds.slot(ofID: command.hold) == nil else { return .refuse(.idempotencyKeyReused) }

        var plan = HoldPlan(command, key: key, ofEvent: index, content.event.ttl)
        do throws(Refusal) {
            if plan.terms?.replaced != nil {
                return .perform(try planReplacement(command, plan, content, at: now))
            }
            try checkRequest(command, &plan, content, at: now)
            // `chooseSeats` returns false if the buyer has named the seats, which may be taken.
            if try !chooseSeats(for: command, &plan) {
                try checkSeats(of: plan, in: content.layout, at: now)
            }
            try completePlan(&plan, of: command, content, at: now)
        } catch {
            return .refuse(error)
        }
        return .perform(plan)
    }

    /// - Parameter isRequested: false if a feature makes the hold, and no client has asked for it.
    mutating func performHold(
        _ command: HoldSeats, _ plan: HoldPlan, at now: WallTime, isRequested: Bool = true
    ) -> HoldSlot {
        let index = plan.eventIndex
        let seats = plan.details.seatList
        let featureRecord = prepareHold(command, plan, isRequested: isRequested, at: now)
        for seat in seats { freeLapsed(seat, ofEvent: index, at: now) }
        let slot = insertHold(command, plan, featureRecord: featureRecord, at: now)
        for seat in seats where plan.takes(seat) {
            setSeat(seat, ofEvent: index, to: .held, claim: slot)
        }
        schedule(slot)
        if let replaced = plan.terms?.replaced { endReplaced(replaced, by: slot, at: now) }
        advanceRevisions()
        return slot
    }

    /// The answer if the key was used before. A hold that has ended is never made again.
    private func replay(_ command: HoldSeats, ofHold slot: HoldSlot, at now: WallTime) -> Outcome {
        let row = holds.row(at: slot)
        guard isRepeat(command, of: row) else { return .refused(.idempotencyKeyReused) }
        switch row.status(at: now) {
        case .held, .paymentPending, .booked: return .hold(view(ofHold: slot, at: now), .replayed)
        case .released: return .refused(.holdReleased)
        case .expired: return .refused(.holdExpired)
        }
    }
}
