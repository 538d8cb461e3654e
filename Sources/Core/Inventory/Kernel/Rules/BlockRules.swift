import Primitives

/// Blocking and unblocking seats. A blocked seat is off the public sale. It may be kept for a
/// *pool*, whose buyers can still hold it, as `SeatPools` explains. A seat that is held or sold
/// can only be *marked*, which moves it to the pool `withdrawn`.
extension EventShard {
    struct BlockPlan {
        var eventIndex: EventIndex
        var state: SeatState
        /// The pool that the seats are kept for; 0 for none.
        var pool: UInt8
    }

    /// Refuses the whole command if it can do nothing with one of its held or booked seats.
    func decideBlocking(_ command: SetBlocked, at now: WallTime) -> Decision<BlockPlan> {
        guard let index = eventIndex(command.event), let view = view(ofEvent: index) else {
            return .refuse(.notFound(.event))
        }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }
        let pool: UInt8
        do throws(Refusal) {
            pool = try self.pool(namedBy: command, ofEvent: index)
        } catch {
            return .refuse(error)
        }
        var conflicts: [SeatConflict] = []
        var changesNothing = true
        for seat in command.seats {
            guard seat.rawValue < events[index].row.seatCount else {
                return .refuse(.unknownSeat(seat))
            }
            // `conflict` says how the seat is taken, and is nil for a free seat.
            let conflict = conflict(at: seat, ofEvent: index, at: now)
            let present = events[index].pools.number(of: seat)
            if let wanted = command.pool(ofSeatIn: present, conflict) {
                if wanted != present { changesNothing = false }
                continue
            }
            if conflict != command.target.conflictIfUnchanged || present != pool {
                changesNothing = false
            }
            guard let conflict, conflict != .blocked else { continue }
            // A planted bug, which only the simulator can switch on.
            if Mutant.claimedSeatsBlocked.isPlanted { continue }
            conflicts.append(SeatConflict(seat: seat, state: conflict))
        }
        guard conflicts.isEmpty else {
            return .refuse(.seatsUnavailable(conflicts, in: view.content.layout))
        }
        guard !changesNothing else {
            return .answer(outcome(of: command, at: index))
        }
        return .perform(
            BlockPlan(eventIndex: index, state: command.target.seatState, pool: pool))
    }

    mutating func performBlocking(_ command: SetBlocked, _ plan: BlockPlan, at now: WallTime)
        -> Outcome
    {
        prepareBlocking(ofEvent: plan.eventIndex, at: now)
        changeSeats(command, plan, at: now)
        return outcome(of: command, at: plan.eventIndex)
    }

    private func outcome(of command: SetBlocked, at index: EventIndex) -> Outcome {
        var seen: Set<OrderIndex> = []
        let taken = command.seats.compactMap { seat -> OrderID? in
            guard command.includesTaken == true, let slot = events[index].claim(of: seat),
                holds[slot].row.status != .held, let order = holds[slot].row.orderIndex,
                seen.insert(order).inserted
            else { return nil }
            return orders[order].row.id
        }
        return .blocked(
            event: command.event, revision: events[index].row.revision,
            orders: command.includesTaken == true ? taken : nil)
    }

    mutating func changeSeats(_ command: SetBlocked, _ plan: BlockPlan, at now: WallTime) {
        let index = plan.eventIndex
        var moved: [(seat: SeatIndex, from: UInt8)] = []
        var changedCount = 0
        for seat in command.seats {
            let conflict = conflict(at: seat, ofEvent: index, at: now)
            let present = events[index].pools.number(of: seat)
            if let wanted = command.pool(ofSeatIn: present, conflict) {
                guard wanted != present else { continue }
                // A planted bug, which only the simulator can switch on.
                if Mutant.takenSeatUnmarked.isPlanted { continue }
                move(seat, ofEvent: index, toPool: wanted)
                didMoveSeats([(seat, present)], toPool: wanted, by: command, ofEvent: index)
                continue
            }
            guard conflict != command.target.conflictIfUnchanged || present != plan.pool else {
                continue
            }
            freeLapsed(seat, ofEvent: index, at: now)
            if events[index].state(of: seat) != plan.state { changedCount += 1 }
            if present != plan.pool {
                move(seat, ofEvent: index, toPool: plan.pool)
                moved.append((seat, present))
            }
            setSeat(seat, ofEvent: index, to: plan.state, claim: nil)
        }
        didMoveSeats(moved, toPool: plan.pool, by: command, ofEvent: index)
        didChangeBlocking(of: changedCount, as: command.target, ofEvent: index)
        advanceRevisions()
    }
}

extension SetBlocked {
    /// The pool that a held or sold seat gets. Nil if the seat is free, or if the command must be
    /// refused for it.
    fileprivate func pool(ofSeatIn present: UInt8, _ conflict: SeatConflict.State?) -> UInt8? {
        guard conflict == .held || conflict == .booked, !namesPool else { return nil }
        if target == .available, present == SeatPools.withdrawn { return 0 }
        guard includesTaken == true else { return nil }
        return target == .blocked ? SeatPools.withdrawn : present
    }
}

extension SetBlocked.Target {
    fileprivate var seatState: SeatState {
        switch self {
        case .available: .available
        case .blocked: .blocked
        }
    }

    /// The result of `conflict(at:)` for a seat that already has this state.
    fileprivate var conflictIfUnchanged: SeatConflict.State? {
        switch self {
        case .available: nil
        case .blocked: .blocked
        }
    }
}
