import Primitives

/// Whether a seat can be taken.
///
/// A hold lapses at its time, but only an entry can end it, and the leader's expiry step may come
/// 100 ms later. So these rules count the seats of a lapsed hold as free, and the command that
/// takes one of them ends that hold first. An answer then depends only on the log's clock, and not
/// on how quickly the leader tidies up.
extension EventShard {
    @inline(__always)
    mutating func checkSeats(
        of plan: HoldPlan, in layout: Layout, at now: WallTime
    ) throws(Refusal) {
        if areFree(plan.details.seatList, ofEvent: plan.eventIndex) { return }
        // An exchange may take the seats that it gives back (`keptSeats`), although they are
        // booked.
        if let refusal = refusal(
            ofSeats: plan.seats, keeping: level.keepsSeatsInExchanges ? plan.keptSeats : [],
            in: layout, plan.eventIndex, for: plan.pool, at: now)
        {
            throw refusal
        }
    }

    /// A fast path for the usual hold, whose seats are distinct and all available. If so, `refusal`
    /// needn't be called, which would copy the whole shard. This function is only `mutating` to
    /// avoid the same copy.
    private mutating func areFree(_ seats: HoldDetails.SeatList, ofEvent index: EventIndex) -> Bool
    {
        guard 1...HoldSeats.seatsMax ~= seats.count, seats.areDistinct else { return false }
        for seat in seats {
            guard seat.rawValue < events[index].row.seatCount,
                events[index].state(of: seat) == .available
            else { return false }
        }
        return true
    }

    func refusal(
        ofSeats seats: [SeatIndex], keeping kept: [SeatIndex] = [], in layout: Layout,
        _ eventIndex: EventIndex, for pool: UInt8, at now: WallTime
    ) -> Refusal? {
        guard 1...HoldSeats.seatsMax ~= seats.count, seats.areDistinct else {
            return .limitExceeded(.seatsPerHold(max: UInt32(HoldSeats.seatsMax)))
        }
        var conflicts: [SeatConflict] = []
        for seat in seats where !kept.contains(seat) {
            guard seat.rawValue < events[eventIndex].row.seatCount else {
                return .unknownSeat(seat)
            }
            if let conflict = conflict(at: seat, ofEvent: eventIndex, for: pool, at: now) {
                if conflicts.isEmpty { conflicts.reserveCapacity(seats.count) }
                conflicts.append(SeatConflict(seat: seat, state: conflict))
            }
        }
        return conflicts.isEmpty ? nil : .seatsUnavailable(conflicts, in: layout)
    }

    /// How the seat is taken. Nil if it is free, or held by a hold that has lapsed.
    /// - Parameter pool: the requester's pool; 0 for the public.
    func conflict(
        at seat: SeatIndex, ofEvent index: EventIndex, for pool: UInt8 = 0, at now: WallTime
    ) -> SeatConflict.State? {
        var state = events[index].state(of: seat)
        // A planted bug, which only the simulator can switch on.
        plant(.heldSeatsGiven) { if state == .held { state = .available } }
        return switch state {
        case .available: nil
        case .held where !isHeldByLapsed(seat, ofEvent: index, at: now): .held
        case .held:
            // The hold has lapsed, so the seat is free, unless it belongs to somebody else's pool.
            [0, pool].contains(events[index].pools.number(of: seat)) ? nil : .blocked
        case .paymentPending: .held
        case .booked: .booked
        case .blocked:
            // A pool is a set of seats for some buyers. Its free seats are blocked for all others.
            pool > 0 && events[index].pools.number(of: seat) == pool ? nil : .blocked
        }
    }

    func isHeldByLapsed(_ seat: SeatIndex, ofEvent index: EventIndex, at now: WallTime) -> Bool {
        guard let slot = events[index].claim(of: seat) else { return false }
        return holds[slot].row.status == .held && holds[slot].row.expiresAt <= now
    }

    /// If the seat's hold has lapsed, expires the whole hold.
    mutating func freeLapsed(_ seat: SeatIndex, ofEvent index: EventIndex, at now: WallTime) {
        guard isHeldByLapsed(seat, ofEvent: index, at: now),
            let slot = events[index].claim(of: seat)
        else { return }
        endHold(slot, as: .expired, at: now)
    }
}

extension RandomAccessCollection<SeatIndex> where Index == Int {
    /// Compares all pairs, because the lists are short.
    fileprivate var areDistinct: Bool {
        indices.allSatisfy { last in (0..<last).allSatisfy { self[$0] != self[last] } }
    }
}
