import Primitives

/// Creating events, and blocking and unblocking seats. A blocked seat is off the public sale. It
/// may be kept for a *pool*, whose buyers can still hold it, as `SeatPools` explains.
extension EventShard {
    /// The plan is the venue's layout. A repeated request gets the event that it created before.
    func decideCreation(_ command: CreateEvent, _ scope: EntryScope) -> Decision<Layout> {
        if let index = rawIndex(of: command.event) {
            let hash = events[index].row.content.bodyHash
            guard hash == command.bodyHash || hash == command.storedHash else {
                return .refuse(.idempotencyKeyReused)
            }
            guard let view = view(ofEvent: index) else { return .refuse(.notFound(.venue)) }
            return .answer(.event(view, .replayed))
        }
        guard let venue = scope.venue(command.venue) else { return .refuse(.notFound(.venue)) }
        if let reason = command.prices.firstError(in: venue.layout, by: level) {
            return .refuse(.pricesInvalid(reason))
        }
        if let reason = command.termsError(in: venue.layout, level) {
            return .refuse(.eventInvalid(reason))
        }
        return .perform(venue.layout)
    }

    mutating func performCreation(_ command: CreateEvent, _ layout: Layout, at now: WallTime)
        -> Outcome
    {
        var row = EventRow(
            number: events.endIndex.number, content: command,
            seatCount: UInt32(layout.seatCount), createdAt: now, revision: .zero)
        // An event normally gets `terms` at its first change. One with prices for single rows of
        // seats has them from the start, and stored digests depend on that.
        if command.prices.haveRows(of: layout) { row.terms = EventTerms(revision: .zero) }
        row.takeInitialTerms()
        prepareCreation(of: &row, at: now)
        let index = events.endIndex
        eventsByID.insert(command.event.bits, at: index)
        let event = EventState(row: row, layout: layout)
        digest &+= event.contentHash &+ RowHash.revision(eventNumber: row.number, .zero)
        events.append(event)
        eventCounts.live += 1
        markEventDirty(index)
        return event.content.map { content in
            .event(EventView(content: content, revision: .zero), .first)
        } ?? .refused(.notFound(.event))
    }

    struct BlockPlan {
        var eventIndex: EventIndex
        var state: SeatState
        /// The pool that the seats are kept for; 0 for none.
        var pool: UInt8
    }

    /// Refuses the whole command if any of its seats is held or booked.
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
            if conflict != command.target.conflictIfUnchanged
                || events[index].pools.number(of: seat) != pool
            {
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
            return .answer(.blocked(event: command.event, revision: view.revision))
        }
        return .perform(
            BlockPlan(eventIndex: index, state: command.target.seatState, pool: pool))
    }

    mutating func performBlocking(_ command: SetBlocked, _ plan: BlockPlan, at now: WallTime)
        -> Outcome
    {
        prepareBlocking(ofEvent: plan.eventIndex, at: now)
        changeSeats(command, plan, at: now)
        return .blocked(event: command.event, revision: events[plan.eventIndex].row.revision)
    }

    mutating func changeSeats(_ command: SetBlocked, _ plan: BlockPlan, at now: WallTime) {
        let index = plan.eventIndex
        var moved: [(seat: SeatIndex, from: UInt8)] = []
        var changedCount = 0
        for seat in command.seats
        where conflict(at: seat, ofEvent: index, at: now) != command.target.conflictIfUnchanged
            || events[index].pools.number(of: seat) != plan.pool
        {
            freeLapsed(seat, ofEvent: index, at: now)
            if events[index].state(of: seat) != plan.state { changedCount += 1 }
            let formerPool = events[index].pools.number(of: seat)
            if formerPool != plan.pool {
                move(seat, ofEvent: index, toPool: plan.pool)
                moved.append((seat, formerPool))
            }
            setSeat(seat, ofEvent: index, to: plan.state, claim: nil)
        }
        didMoveSeats(moved, toPool: plan.pool, by: command, ofEvent: index)
        didChangeBlocking(of: changedCount, as: command.target, ofEvent: index)
        advanceRevisions()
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
