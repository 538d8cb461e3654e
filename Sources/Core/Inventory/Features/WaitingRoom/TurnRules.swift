import Primitives

/// Rules for whose turn it is to take seats, and until when.
extension EventShard {
    // MARK: the clock

    /// When the turns of an event's waiting room run: while the sale is open and the room is not
    /// off.
    private func turnHours(ofEvent index: EventIndex, _ queue: QueueIndex) -> SaleHours {
        var hours = SaleHours(events[index].row)
        if waitingRooms.rooms[queue].row.state == .off { hours.isInterrupted = true }
        return hours
    }

    /// The turn clock, wound up to `now`. Nil while turns still end by the log's clock.
    func turns(ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime) -> TurnClock? {
        guard let turns = waitingRooms.rooms[queue].row.terms?.turns else {
            return level.keepsTurns ? TurnClock(time: now, at: now) : nil
        }
        return TurnClock(time: turns.time(at: now, turnHours(ofEvent: index, queue)), at: now)
    }

    func turnTime(ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime) -> WallTime {
        waitingRooms.rooms[queue].row.terms?.turns.time(at: now, turnHours(ofEvent: index, queue))
            ?? now
    }

    /// Whether turns are running and their clock would soon stop.
    func needsAdvancing(ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime) -> Bool {
        guard waitingRooms.rooms[queue].admissions.activeCount > 0 else { return false }
        let turns = waitingRooms.rooms[queue].row.terms?.turns
        return turns?.needsAdvancing(at: now, turnHours(ofEvent: index, queue)) ?? true
    }

    /// The wall time for a turn that ends at `end` on the turn clock, assuming that the sale
    /// continues as scheduled.
    func wallTime(
        ofTurnEnd end: WallTime, ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime
    ) -> WallTime {
        guard waitingRooms.rooms[queue].row.terms != nil else { return end }
        let opensAt = events[index].row.content.onSaleAt ?? now
        return max(now, opensAt) + (end - turnTime(ofEvent: index, queue, at: now))
    }

    // MARK: who needs a turn

    /// If an event has a waiting room, users may hold seats only during their turn.
    func checkTurn(of command: HoldSeats, _ plan: HoldPlan, at now: WallTime) throws(Refusal) {
        guard waitingRooms.areNeeded(atEvent: plan.eventIndex), needsTurn(command, plan),
            let fault = admissionFault(
                ofUser: command.user, command.ticketBits, ofEvent: plan.eventIndex, at: now)
        else { return }
        throw .admissionRequired(fault)
    }

    /// Sellers don't have to wait. But if a seller sends a buyer's ticket, it must be that buyer's
    /// turn.
    private func needsTurn(_ command: HoldSeats, _ plan: HoldPlan) -> Bool {
        if command.isBySeller, command.ticketBits == nil { return false }
        guard level.keepsTurns, let terms = plan.terms else { return true }
        return !arePromised(
            command.seats, count: Int(command.options?.pick?.quantity ?? 0) + command.seats.count,
            to: plan.allotment, exchanged: countReturned(terms.exchangedSeats, terms.moveSource),
            ofEvent: plan.eventIndex)
    }

    /// Why the user may not hold seats now. Nil if they may.
    private func admissionFault(
        ofUser user: String, _ ticketBits: UInt128?, ofEvent index: EventIndex, at now: WallTime
    ) -> AdmissionFault? {
        guard let queue = waitingRooms.place(ofEvent: index) else { return nil }
        guard let ticketBits else { return .noTicket }
        let userDigest = QueuePlaceRow.digest(ofUser: user)
        guard let place = waitingRooms.rooms[queue].place(ofTicket: ticketBits),
            waitingRooms.rooms[queue].isPlace(place, ofUser: userDigest)
        else { return .otherTicket }
        return turnFault(ofPlace: place, ofEvent: index, queue, at: now)
    }

    /// Checks the turn for seats that are added to a hold. No ticket is needed, because the caller
    /// already knows the hold's id.
    /// - Parameters:
    ///   - all: the seats that the hold would have afterwards.
    ///   - isBySeller: sellers are refused only if the user has had a turn, because the hold may
    ///     have been made during that turn. Otherwise the hold was made without a turn, which
    ///     sellers may do.
    func checkTurn(
        toAdd seats: [SeatIndex], to hold: HoldRow, having all: [SeatIndex], isBySeller: Bool,
        at now: WallTime
    ) throws(Refusal) {
        let index = hold.eventIndex
        guard level.keepsTurns, waitingRooms.areNeeded(atEvent: index),
            let queue = waitingRooms.place(ofEvent: index),
            !arePromised(seats, toHold: hold.number, having: all.count, ofEvent: index),
            !Mutant.turnOutlivedByBasket.isPlanted
        else { return }
        let place = waitingRooms.rooms[queue].place(ofUser: QueuePlaceRow.digest(ofUser: hold.user))
        let fault =
            place.map { turnFault(ofPlace: $0, ofEvent: index, queue, at: now) } ?? .noTicket
        let hadTurn = fault == .over || place.map(waitingRooms.rooms[queue].isRejoined) == true
        guard let fault, !isBySeller || hadTurn else { return }
        throw .admissionRequired(fault)
    }

    /// Whether admitted buyers may still get the seats that are held now, and this user has had no
    /// turn.
    func areBuyersAhead(of user: String, atEvent index: EventIndex, at now: WallTime) -> Bool {
        guard let queue = waitingRooms.place(ofEvent: index), events[index].counts.held > 0,
            waitingRooms.rooms[queue].admissions.activeCount(
                at: turnTime(ofEvent: index, queue, at: now)) > 0
        else { return false }
        return waitingRooms.rooms[queue].place(ofUser: QueuePlaceRow.digest(ofUser: user))
            .map { turnFault(ofPlace: $0, ofEvent: index, queue, at: now) == .waiting } ?? true
    }

    func turnFault(
        ofPlace place: UInt32, ofEvent index: EventIndex, _ queue: QueueIndex, at now: WallTime
    ) -> AdmissionFault? {
        if Mutant.ticketNotAdmitted.isPlanted { return nil }
        guard let number = waitingRooms.rooms[queue].number(ofPlace: place) else { return .waiting }
        if waitingRooms.rooms[queue].isForfeited(number) { return .over }
        guard number <= waitingRooms.rooms[queue].row.serving else { return .waiting }
        let turnTime = turnTime(ofEvent: index, queue, at: now)
        return waitingRooms.rooms[queue].admissions.until(number, at: turnTime) == nil ? .over : nil
    }
}
