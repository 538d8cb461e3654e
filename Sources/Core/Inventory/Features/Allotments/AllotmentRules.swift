import Primitives

/// The rules that create and change allotments, and move seats into them.
///
/// Allotments reserve seats for a group of buyers: presales, house seats, partners. While such a
/// seat is not taken, it is blocked for everybody else.
extension Allotments {
    /// The most allotments that one event can have.
    static let allotmentsMax = 250

    func decideAllotment(_ command: SetAllotment, _ kernel: some AllotmentKernel) -> Decision<
        AllotmentRow
    > {
        guard let index = kernel.eventIndex(command.event) else {
            return .refuse(.notFound(.event))
        }
        guard !kernel.events[index].isArchived else { return .refuse(.eventArchived) }
        let former = self[index].rows.first { $0.name.hasSameUTF8(as: command.name) }
        guard former != nil || self[index].rows.count < Self.allotmentsMax else {
            return .refuse(.optionRefused(.tooManyAllotments))
        }
        var row = former ?? nextAllotment(command.name, ofEvent: index)
        row.code = command.code ?? row.code
        row.opensAt = command.opensAt ?? row.opensAt
        row.closesAt = command.closesAt ?? row.closesAt
        row.afterClosing = command.afterClosing ?? row.afterClosing
        if let opensAt = row.opensAt, let closesAt = row.closesAt, opensAt >= closesAt {
            return .refuse(.optionRefused(.allotmentWithoutTime))
        }
        // Compares hashes, because Swift's `==` treats two codes that look the same as equal, even
        // if their bytes differ. Older feature levels used `==`.
        let isSame =
            kernel.level.storesLookalikes
            ? former.map(RowHash.allotment) == RowHash.allotment(row) : row == former
        if isSame { return .answer(.allotment(view(of: row, ofEvent: index, kernel))) }
        return .perform(row)
    }

    mutating func performAllotment(
        _ row: AllotmentRow, at now: WallTime, _ kernel: inout some AllotmentKernel
    ) -> Outcome {
        let index = EventIndex(number: row.eventNumber)
        // This change may put seats on general sale at once. If a lottery among buyers' wishes is
        // due, `prepareBlocking` first records the seats that it gives out.
        if row.afterClosing != nil { kernel.prepareBlocking(ofEvent: index, at: now) }
        put(row)
        return .allotment(view(of: row, ofEvent: index, kernel))
    }

    /// The row for a new allotment, which gets the event's next unused number.
    func nextAllotment(_ name: String, ofEvent index: EventIndex) -> AllotmentRow {
        AllotmentRow(
            eventNumber: index.number,
            number: self[index].rows.endIndex.number, name: name)
    }

    /// Stores a new or changed allotment.
    mutating func put(_ row: AllotmentRow) {
        let index = EventIndex(number: row.eventNumber)
        let rowIndex = AllotmentIndex(number: row.number)
        // The shard's digest is a sum of row hashes, so the new hash replaces the old one in it.
        var change = RowHash.allotment(row)
        if rowIndex < self[index].rows.endIndex {
            change &-= RowHash.allotment(self[index].rows[rowIndex])
            self[index].rows[rowIndex] = row
        } else {
            self[index].rows.append(row)
        }
        digestChange &+= change
        self[index].hash &+= change
        changes.rows.append(row)
        updateEventsToRelease(ofEvent: index)
    }

    // MARK: blocked seats

    /// The allotment's number, or the number that it will get if it doesn't exist yet.
    /// Without a name, the result is 0, which stands for the public.
    func allotment(named name: String?, ofEvent index: EventIndex) throws(Refusal) -> UInt8 {
        guard let name else { return 0 }
        let rows = self[index].rows
        if let row = rows.first(where: { $0.name.hasSameUTF8(as: name) }) { return row.number }
        guard rows.count < Self.allotmentsMax else { throw .optionRefused(.tooManyAllotments) }
        return rows.endIndex.number
    }

    /// Creates the allotment that the command names, unless it exists. `number` comes from
    /// `allotment(named:ofEvent:)`. Allotments count from 1, so a number above their count is new.
    mutating func makeAllotment(_ number: UInt8, for command: SetBlocked, ofEvent index: EventIndex)
    {
        guard let name = command.allotment, number > self[index].rows.count else {
            return
        }
        put(nextAllotment(name, ofEvent: index))
    }

    /// Stores that a seat has moved.
    mutating func allot(
        _ seat: SeatIndex, ofEvent index: EventIndex, from former: SeatPlace, to place: SeatPlace
    ) {
        var row = AllottedSeatRow(eventNumber: index.number, seat: seat, allotment: 0)
        row.place = former
        let formerHash = RowHash.allottedSeat(row)
        row.place = place
        changes.seats.append(row)
        let change = RowHash.allottedSeat(row) &- formerHash
        digestChange &+= change
        self[index].hash &+= change
    }

    /// Called when the event is archived. No change is recorded, because the shard's file deletes
    /// an archived event's allotments by itself (`AllotmentTables.archive`).
    mutating func forgetAllotments(ofEvent index: EventIndex) {
        digestChange &-= self[index].hash
        self[index] = EventAllotments()
        updateEventsToRelease(ofEvent: index)
    }

    /// Restores allotments and their seats from their rows.
    mutating func loadAllotments(_ image: AllotmentImage, _ kernel: inout some AllotmentKernel)
        throws(InventoryRestoreError)
    {
        for row in image.rows {
            let event = EventIndex(number: row.eventNumber)
            guard kernel.events.contains(event), row.number == self[event].rows.count + 1
            else {
                throw .inconsistent("allotment \(row.number) of event \(row.eventNumber)")
            }
            self[event].rows.append(row)
            self[event].hash &+= RowHash.allotment(row)
            updateEventsToRelease(ofEvent: event)
        }
        for row in image.seats {
            let event = EventIndex(number: row.eventNumber)
            guard kernel.events.contains(event),
                row.seat.rawValue < kernel.events[event].states.count,
                !row.isPublic,
                row.allotment <= self[event].rows.count || row.allotment == SeatPools.withdrawn
            else { throw .inconsistent("seat \(row.seat.rawValue) of allotment \(row.allotment)") }
            kernel.move(row.seat, ofEvent: event, to: row.place)
            self[event].hash &+= RowHash.allottedSeat(row)
        }
    }
}
