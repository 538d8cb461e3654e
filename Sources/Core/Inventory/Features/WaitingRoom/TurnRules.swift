import Primitives

/// Checks that a buyer who takes seats has a *turn*: they were admitted from the event's waiting
/// room, and their time isn't up. Turns end by the `TurnClock`, which stops while the sale is
/// closed. Sellers, presales and most exchanges need no turn.
///
/// A buyer has a *place* in the room, a *ticket* that proves it, and a *number* by which they are
/// admitted. `serving` is the highest admitted number. `Mutant` lines are planted bugs, which only
/// the simulator can switch on.
extension WaitingRooms {
    // MARK: the clock

    /// When the turns of an event's waiting room run: while the sale is open and the room is not
    /// off.
    private func turnHours(
        ofEvent index: EventIndex, _ queue: QueueIndex, _ kernel: some WaitingRoomKernel
    ) -> SaleHours {
        var hours = SaleHours(kernel.events[index].row, kernel.level)
        if rooms[queue].row.state == .off { hours.isInterrupted = true }
        return hours
    }

    /// The turn clock with its reading at `now`. Nil below feature level 9, where turns end by the
    /// log's clock.
    func currentTurnClock(
        ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> TurnClock? {
        guard let turnClock = rooms[queue].row.terms?.turnClock else {
            return kernel.level.hasTurnClock ? TurnClock(time: now, at: now) : nil
        }
        return TurnClock(
            time: turnClock.time(at: now, turnHours(ofEvent: index, queue, kernel)), at: now)
    }

    /// The time to compare with the ends of turns: the turn clock's reading, or `now` without one.
    func turnTime(
        ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> WallTime {
        rooms[queue].row.terms?.turnClock.time(at: now, turnHours(ofEvent: index, queue, kernel))
            ?? now
    }

    /// Whether turns are running and the leader must store a new reading of their clock. The clock
    /// runs only a few seconds beyond its last stored reading (`TurnClock.runMax`).
    func needsAdvancing(
        ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> Bool {
        guard rooms[queue].admissions.activeCount > 0 else { return false }
        let turnClock = rooms[queue].row.terms?.turnClock
        return turnClock?.needsAdvancing(at: now, turnHours(ofEvent: index, queue, kernel)) ?? true
    }

    /// The wall time for a turn that ends at `end` on the turn clock, assuming that the sale
    /// continues as scheduled.
    func wallTime(
        ofTurnEnd end: WallTime, ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> WallTime {
        // A room from before feature level 9 has no turn clock, so `end` is already a wall time.
        guard rooms[queue].row.terms != nil else { return end }
        let opensAt = kernel.events[index].row.content.onSaleAt ?? now
        return max(now, opensAt) + (end - turnTime(ofEvent: index, queue, at: now, kernel))
    }

    // MARK: who needs a turn

    /// If an event has a waiting room, users may hold seats only during their turn.
    func checkTurn(
        of command: HoldSeats, _ plan: HoldPlan, at now: WallTime, _ kernel: some WaitingRoomKernel
    ) throws(Refusal) {
        guard requiresAdmission(atEvent: plan.eventIndex), needsTurn(command, plan, kernel),
            let error = admissionError(
                ofUser: command.user, command.ticketBits, ofEvent: plan.eventIndex, at: now, kernel)
        else { return }
        throw .admissionRequired(error)
    }

    /// Sellers don't have to wait. But if a seller sends a buyer's ticket, it must be that buyer's
    /// turn.
    private func needsTurn(_ command: HoldSeats, _ plan: HoldPlan, _ kernel: some WaitingRoomKernel)
        -> Bool
    {
        if command.isBySeller, command.ticketBits == nil { return false }
        // Only a presale or an exchange is exempt, and a plain hold without `terms` is neither.
        guard kernel.level.hasTurnClock, let terms = plan.terms else { return true }
        return !kernel.areExemptFromTurn(
            command.seats, count: Int(command.options?.pick?.quantity ?? 0) + command.seats.count,
            to: plan.pool,
            exchanged: kernel.returnedSeatCount(terms.exchangedSeats, terms.moveSource),
            ofEvent: plan.eventIndex)
    }

    /// Why the user may not hold seats now. Nil if they may.
    private func admissionError(
        ofUser user: String, _ ticketBits: UInt128?, ofEvent index: EventIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> AdmissionError? {
        guard let queue = position(ofEvent: index) else { return nil }
        guard let ticketBits else { return .noTicket }
        let userDigest = QueuePlaceRow.digest(ofUser: user)
        guard let place = rooms[queue].place(ofTicket: ticketBits),
            rooms[queue].isPlace(place, ofUser: userDigest)
        else { return .otherTicket }
        return turnError(ofPlace: place, ofEvent: index, queue, at: now, kernel)
    }

    /// Checks the turn for seats that are added to a hold. No ticket is needed, because the caller
    /// already knows the hold's id.
    /// - Parameters:
    ///   - all: the seats that the hold would have afterwards.
    ///   - isBySeller: a seller may add seats to a hold that was made without a turn. If the user
    ///     has had a turn, the hold may come from it, so the seller is checked like the user.
    func checkTurn(
        toAdd seats: [SeatIndex], to hold: HoldRow, having all: [SeatIndex], isBySeller: Bool,
        at now: WallTime, _ kernel: some WaitingRoomKernel
    ) throws(Refusal) {
        let index = hold.eventIndex
        guard kernel.level.hasTurnClock, requiresAdmission(atEvent: index),
            let queue = position(ofEvent: index),
            !kernel.areExemptFromTurn(seats, toHold: hold.number, having: all.count, ofEvent: index)
        else { return }
        if Mutant.turnOutlivedByBasket.isPlanted { return }
        let place = rooms[queue].place(ofUser: QueuePlaceRow.digest(ofUser: hold.user))
        let error =
            place.map { turnError(ofPlace: $0, ofEvent: index, queue, at: now, kernel) }
            ?? .noTicket
        // A user can rejoin only after a turn, so a rejoined place also proves an earlier turn.
        let hadTurn = error == .over || place.map(rooms[queue].isRejoined) == true
        guard let error, !isBySeller || hadTurn else { return }
        throw .admissionRequired(error)
    }

    /// The buyer's number, or 0 if they have none, and the highest number that was admitted.
    func turn(
        atEvent index: EventIndex, _ find: (WaitingRoom) -> UInt32?
    ) -> (number: UInt32, serving: UInt32) {
        guard let queue = position(ofEvent: index) else { return (0, 0) }
        let number = find(rooms[queue]).flatMap { rooms[queue].number(ofPlace: $0) }
        return (number ?? 0, rooms[queue].row.serving)
    }

    /// Whether other buyers come before this user for seats that may become free. That is so if
    /// some seats are held, some buyers have their turn, and this user waits or hasn't joined.
    func areBuyersAhead(
        of user: String, atEvent index: EventIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> Bool {
        guard let queue = position(ofEvent: index), kernel.events[index].counts.held > 0,
            rooms[queue].admissions.activeCount(
                at: turnTime(ofEvent: index, queue, at: now, kernel)) > 0
        else { return false }
        guard let place = rooms[queue].place(ofUser: QueuePlaceRow.digest(ofUser: user)) else {
            return true
        }
        return turnError(ofPlace: place, ofEvent: index, queue, at: now, kernel) == .waiting
    }

    /// Why this place has no turn now. Nil if it has one.
    func turnError(
        ofPlace place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime,
        _ kernel: some WaitingRoomKernel
    ) -> AdmissionError? {
        if Mutant.ticketNotAdmitted.isPlanted { return nil }
        guard let number = rooms[queue].number(ofPlace: place) else { return .waiting }
        if rooms[queue].isForfeited(number) { return .over }
        guard number <= rooms[queue].row.serving else { return .waiting }
        let turnTime = turnTime(ofEvent: index, queue, at: now, kernel)
        return rooms[queue].admissions.until(number, at: turnTime) == nil ? .over : nil
    }
}
