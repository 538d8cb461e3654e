import Primitives

/// The limit on how many seats of an event one user may have, held or booked. A user's *claims* are
/// their live holds for the event. A hold has *lapsed* if its time is up but no entry has ended it
/// yet.
extension EventShard {
    /// Whether the user may have this many more seats. Lapsed holds don't count, but are only
    /// looked for when it matters, because a box office has thousands of holds.
    func isWithinSeatLimit(
        _ seats: Int, of user: String, _ max: UInt32, eventIndex: EventIndex, at now: WallTime
    ) -> Bool {
        // An exchange that adds no seats is always allowed, even if the user is over a limit that
        // was lowered later.
        if seats <= 0, level.countsExchanges { return true }
        guard let claims = events[eventIndex].claimsByUser[KeyHash.of(.user, user)] else {
            return seats <= max
        }
        if claims.seatCount + seats <= max { return true }
        let live = claims.holds.reduce(0) { count, slot in
            let hold = holds[HoldSlot(packed: slot)].row
            return hold.status(at: now).isLive
                ? count + addedSeats(by: hold, having: hold.seats.count) : count
        }
        return live + seats <= max
    }

    /// How many seats the hold adds to its user's total if it has `count` seats. In an exchange,
    /// the seats that are given back are subtracted. The result is never negative, because the hold
    /// may never be paid for, so it must not make room for other holds.
    func addedSeats(by hold: HoldRow, having count: Int) -> Int {
        // `exchangedOrder` is 0 unless the hold is an exchange.
        guard level.countsExchanges, !holdTerms.isEmpty, hold.status != .booked,
            let terms = holdTerms[hold.number], terms.exchangedOrder > 0
        else { return count }
        let order = OrderIndex(number: terms.exchangedOrder)
        guard orders.contains(order), orders[order].row.isOf(hold.user, level) else { return count }
        return max(0, count - terms.exchangedSeats.count)
    }

    /// Starts to keep `claimsByUser`, even if the event has no seat limit.
    mutating func indexHoldsByUser(ofEvent index: EventIndex) {
        events[index].indexesHoldsByUser = true
        if events[index].row.content.maxSeatsPerUser == nil { rebuildClaims(ofEvent: index) }
    }

    /// Builds `claimsByUser` from the event's seats. Only events that need it have this index.
    mutating func rebuildClaims(ofEvent index: EventIndex) {
        let event = events[index]
        // Goes through the event's own seats, because the shard may have a million other holds. An
        // archived event has no seats.
        // A hold is collected at its first seat, so that it appears only once.
        var slots: [HoldSlot] = []
        for number in event.states.indices {
            let seat = SeatIndex(UInt32(number))
            guard let slot = event.claim(of: seat), holds[slot].row.seats.first == seat else {
                continue
            }
            slots.append(slot)
        }
        // Adds the exchanges, which may not claim any seat yet. The slots are sorted, so that each
        // is appended to its user's list instead of inserted. That matters for a box office, which
        // has many claims.
        slots = Set(slots).union(openExchanges(ofEvent: index)).sorted()
        var claims: [UInt128: UserClaims] = [:]
        claims.reserveCapacity(slots.count)
        for slot in slots {
            let hold = holds[slot].row
            claims[KeyHash.of(.user, hold.user), default: UserClaims()]
                .add(slot, seatCount: hold.seats.count)
        }
        events[index].claimsByUser = claims
    }
}

extension OrderRow {
    /// Whether the order's seats count as this user's in an exchange. That is so for its buyer,
    /// whose limit they count against, and for the user who was given the order.
    func isOf(_ other: String, _ level: FeatureLevel) -> Bool {
        user.hasSameUTF8(as: other) || level.countsExchanges && holder.hasSameUTF8(as: other)
    }
}
