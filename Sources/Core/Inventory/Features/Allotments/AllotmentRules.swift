import Primitives

/// Allotments reserve seats for a group of buyers: presales, house seats, partners. While such a
/// seat is not taken, it is blocked for everybody else.
extension EventShard {
    /// The limit for each event.
    static let allotmentsMax = 250

    enum AllotmentPlan {
        case make(AllotmentRow)
        case change(AllotmentRow)
    }

    func decideAllotment(_ command: SetAllotment) -> Decision<AllotmentPlan> {
        guard let index = eventIndex(command.event) else { return .refuse(.notFound(.event)) }
        guard !events[index].isArchived else { return .refuse(.eventArchived) }
        let former = events[index].allotments.rows.first { $0.name.hasSameUTF8(as: command.name) }
        guard former != nil || events[index].allotments.rows.count < Self.allotmentsMax else {
            return .refuse(.optionRefused(.tooManyAllotments))
        }
        var row = former ?? nextAllotment(command.name, ofEvent: index)
        row.code = command.code ?? row.code
        row.opensAt = command.opensAt ?? row.opensAt
        row.closesAt = command.closesAt ?? row.closesAt
        row.then = command.then ?? row.then
        if let opensAt = row.opensAt, let closesAt = row.closesAt, opensAt >= closesAt {
            return .refuse(.optionRefused(.allotmentWithoutTime))
        }
        // `==` treats two codes that look the same as equal, even if their bytes differ.
        let isSame =
            level.storesLookalikes
            ? former.map(RowHash.allotment) == RowHash.allotment(row) : row == former
        if isSame { return .answer(.allotment(view(of: row, ofEvent: index))) }
        return .perform(former == nil ? .make(row) : .change(row))
    }

    mutating func performAllotment(_ plan: AllotmentPlan, at now: WallTime) -> Outcome {
        switch plan {
        case .make(let row), .change(let row):
            let index = EventIndex(number: row.eventNumber)
            if row.then != nil { prepareBlocking(ofEvent: index, at: now) }
            put(row)
            return .allotment(view(of: row, ofEvent: index))
        }
    }

    var hasAllotments: Bool {
        events.places.contains { !events[$0].allotments.rows.isEmpty }
    }

    func nextAllotment(_ name: String, ofEvent index: EventIndex) -> AllotmentRow {
        AllotmentRow(
            eventNumber: events[index].row.number,
            number: events[index].allotments.rows.endIndex.number, name: name)
    }

    /// Stores a new or changed allotment.
    mutating func put(_ row: AllotmentRow) {
        let index = EventIndex(number: row.eventNumber)
        let place = AllotmentIndex(number: row.number)
        var change = RowHash.allotment(row)
        if place < events[index].allotments.rows.endIndex {
            change &-= RowHash.allotment(events[index].allotments.rows[place])
            events[index].allotments.rows[place] = row
        } else {
            events[index].allotments.rows.append(row)
        }
        digest &+= change
        events[index].allotments.hash &+= change
        journal.changes.features.allotments.rows.append(row)
        noteReleases(ofEvent: index)
    }

    // MARK: blocked seats

    /// The allotment's number, or the number that it will get if it doesn't exist yet.
    func allotment(named name: String?, ofEvent index: EventIndex) throws(Refusal) -> UInt8 {
        guard let name else { return 0 }
        let rows = events[index].allotments.rows
        if let row = rows.first(where: { $0.name.hasSameUTF8(as: name) }) { return row.number }
        guard rows.count < Self.allotmentsMax else { throw .optionRefused(.tooManyAllotments) }
        return rows.endIndex.number
    }

    mutating func makeAllotment(_ number: UInt8, for command: SetBlocked, ofEvent index: EventIndex)
    {
        guard let name = command.allotment, number > events[index].allotments.rows.count else {
            return
        }
        put(nextAllotment(name, ofEvent: index))
    }

    /// Moves a seat to an allotment, or out of its allotment if `number` is 0. If the seat is free,
    /// the caller must also block it or put it on sale.
    mutating func allot(_ seat: SeatIndex, ofEvent index: EventIndex, to number: UInt8) {
        let former = events[index].allotments.number(of: seat)
        guard former != number else { return }
        let eventNumber = events[index].row.number
        let row = AllottedSeatRow(eventNumber: eventNumber, seat: seat, allotment: number)
        let change =
            RowHash.allottedSeat(row)
            &- RowHash.allottedSeat(
                AllottedSeatRow(eventNumber: eventNumber, seat: seat, allotment: former))
        digest &+= change
        events[index].allotments.hash &+= change
        events[index].allot(seat, to: number)
        journal.changes.features.allotments.seats.append(row)
    }

    /// Called when the event is archived. The shard's file deletes the allotments together with the
    /// seats.
    mutating func forgetAllotments(ofEvent index: EventIndex) {
        digest &-= events[index].allotments.hash
        events[index].allotments = Allotments()
        noteReleases(ofEvent: index)
    }

    /// Restores allotments and their seats from their rows.
    mutating func loadAllotments(_ image: AllotmentImage) throws(InventoryRestoreError) {
        for row in image.rows {
            let event = EventIndex(number: row.eventNumber)
            guard events.contains(event), row.number == events[event].allotments.rows.count + 1
            else {
                throw .inconsistent("allotment \(row.number) of event \(row.eventNumber)")
            }
            events[event].allotments.rows.append(row)
            events[event].allotments.hash &+= RowHash.allotment(row)
            noteReleases(ofEvent: event)
        }
        for row in image.seats {
            let event = EventIndex(number: row.eventNumber)
            guard events.contains(event), row.seat.rawValue < events[event].states.count,
                row.allotment > 0, row.allotment <= events[event].allotments.rows.count
            else { throw .inconsistent("seat \(row.seat.rawValue) of allotment \(row.allotment)") }
            events[event].allot(row.seat, to: row.allotment)
            events[event].allotments.hash &+= RowHash.allottedSeat(row)
        }
    }
}

extension EventState {
    fileprivate mutating func allot(_ seat: SeatIndex, to number: UInt8) {
        allotments.give(
            seat, to: number, isFree: state(of: seat) == .blocked, seatCount: states.count)
        noteVacancy(of: seat)
    }
}
