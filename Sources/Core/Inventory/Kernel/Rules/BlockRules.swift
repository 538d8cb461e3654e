import Primitives

/// Blocking and unblocking seats. A blocked seat is off the public sale. It may be kept for a
/// *pool*, whose buyers can still hold it, as `SeatPools` explains. A seat that is held or sold
/// can only be *marked*, which moves it to the pool `withdrawn`. An *awaited* seat is blocked until
/// its order is booked or it is unblocked. Other blocks only say what it becomes afterwards.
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
            let step = step(for: seat, command, pool: pool, ofEvent: index, at: now)
            if case .stay = step { continue }
            changesNothing = false
            guard case .refuse(let conflict) = step else { continue }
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
        var changedCount = 0
        preparePool(plan.pool, for: command, ofEvent: index)
        for seat in command.seats {
            var place = SeatPlace(pool: plan.pool)
            switch step(for: seat, command, pool: plan.pool, ofEvent: index, at: now) {
            case .stay: continue
            case .mark(let mark):
                // A planted bug, which only the simulator can switch on.
                if Mutant.takenSeatUnmarked.isPlanted { continue }
                put(seat, ofEvent: index, in: mark)
                continue
            case .change(let wanted): place = wanted
            case .refuse: break
            }
            freeLapsed(seat, ofEvent: index, at: now)
            let former = events[index].state(of: seat)
            put(seat, ofEvent: index, in: place)
            setSeat(seat, ofEvent: index, to: plan.state, claim: nil)
            if events[index].state(of: seat) != former { changedCount += 1 }
        }
        didChangeBlocking(of: changedCount, as: command.target, ofEvent: index)
        advanceRevisions()
    }

    /// Call this before `BookOrders` books a seat. The organizer's block outlasts the order.
    mutating func endWait(for seat: SeatIndex, ofEvent index: EventIndex) {
        var pool = lastingPool(of: seat, ofEvent: index)
        // A planted bug, which only the simulator can switch on.
        plant(.bookingEndsBlock) { pool = 0 }
        put(seat, ofEvent: index, in: SeatPlace(pool: pool))
    }

    // MARK: one seat

    private enum BlockStep {
        case stay
        /// For a held or sold seat.
        case mark(SeatPlace)
        /// For a free seat.
        case change(SeatPlace)
        case refuse(SeatConflict.State)
    }

    private func step(
        for seat: SeatIndex, _ command: SetBlocked, pool: UInt8, ofEvent index: EventIndex,
        at now: WallTime
    ) -> BlockStep {
        // `conflict` says how the seat is taken, and is nil for a free seat.
        let conflict = conflict(at: seat, ofEvent: index, at: now)
        let present = events[index].pools.place(of: seat)
        let (isBlocking, isUntilBooked) = (
            command.target == .blocked, command.isUntilBooked == true
        )
        if isUntilBooked, present.isAwaited == isBlocking { return .stay }
        var wanted = SeatPlace(pool: pool)
        if isUntilBooked {
            wanted = SeatPlace(pool: lastingPool(of: seat, ofEvent: index), isAwaited: isBlocking)
        } else if isBlocking, present.isAwaited {
            wanted = SeatPlace(pool: pool == 0 ? SeatPools.withdrawn : pool, isAwaited: true)
            // A planted bug, which only the simulator can switch on.
            plant(.blockEndsWait) { wanted.isAwaited = false }
        }
        guard let conflict, conflict != .blocked else {
            let isDone = conflict == command.target.conflictIfUnchanged && present == wanted
            return isDone ? .stay : .change(wanted)
        }
        let liftsMark = !isBlocking && (present.isAwaited || present.pool == SeatPools.withdrawn)
        guard !command.namesPool, command.includesTaken == true || liftsMark else {
            return .refuse(conflict)
        }
        if !isUntilBooked {
            // A taken seat stays in its allotment, unless it is taken out.
            let unmarked = present.pool == SeatPools.withdrawn ? 0 : present.pool
            wanted.pool = isBlocking ? SeatPools.withdrawn : unmarked
        }
        return wanted == present ? .stay : .mark(wanted)
    }

    /// The pool that keeps the seat as the organizer has left it, even while somebody has it.
    private func lastingPool(of seat: SeatIndex, ofEvent index: EventIndex) -> UInt8 {
        let place = events[index].pools.place(of: seat)
        let isPlainlyBlocked = place == SeatPlace() && events[index].state(of: seat) == .blocked
        return isPlainlyBlocked ? SeatPools.withdrawn : place.pool
    }

    private mutating func put(_ seat: SeatIndex, ofEvent index: EventIndex, in place: SeatPlace) {
        let former = events[index].pools.place(of: seat)
        guard place != former else { return }
        move(seat, ofEvent: index, to: place)
        didMove(seat, ofEvent: index, from: former, to: place)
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
