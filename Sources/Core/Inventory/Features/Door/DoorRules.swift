import Primitives

/// Decides each scan at an event's door. A ticket admits one guest at a time, over all gates.
///
/// For example, gate A admits a ticket at 19:00, so gate B refuses it at 19:05. If gate B was
/// offline and let its guest in anyway, its late report is stored as a duplicate, which the staff
/// can look up.
///
/// A seat's `CheckInRow` lists its ticket's check-ins. It can also have an *exit without an entry*:
/// a guest was scanned on the way out before an offline scanner reported their entry.
/// Clusters below the level `keepsDoorRecords` store neither those exits nor scans of cancelled
/// tickets.
extension Doors {
    /// The answer to a code, and the seat's new row if the code changes it.
    private typealias ScanResult = (verdict: ScanVerdict, changedRow: CheckInRow?)

    /// An exit within this time after another one is ignored, because a scanner or a proxy may
    /// repeat a request. Otherwise the repetition would be stored as an exit without an entry. A
    /// second guest whose entry is reported late would then seem to have left, and not be marked as
    /// a duplicate.
    private static var repeatedExitSpan: Milliseconds { .seconds(60) }
    /// The most exits without an entry that a seat keeps. A seat keeps only its latest check-ins,
    /// and these exits must not push out the real ones.
    private static var exitsWithoutEntryMax: Int { 3 }

    /// The command's answer if it changes nothing.
    func dryRun(_ command: DoorCommand, at now: WallTime, _ kernel: some DoorKernel) -> Outcome? {
        let decision = decideDoor(of: command.traits.event, kernel)
        guard case .perform(let event) = decision else { return decision.answer }
        switch command {
        case .admit(let admission):
            var verdicts: [ScanVerdict] = []
            for scan in admission.scans {
                let result = decideScan(scan, in: admission, event, at: now, kernel)
                guard result.changedRow == nil else { return nil }
                verdicts.append(result.verdict)
            }
            return admission.outcome(verdicts)
        case .letOut(let exit): return decideExit(exit, event, at: now, kernel).answer
        }
    }

    mutating func apply(_ command: DoorCommand, at now: WallTime, _ kernel: some DoorKernel)
        -> Outcome
    {
        switch (decideDoor(of: command.traits.event, kernel), command) {
        case (.answer(let outcome), _): return outcome
        case (.perform(let event), .admit(let admission)):
            var verdicts: [ScanVerdict] = []
            for scan in admission.scans {
                let result = decideScan(scan, in: admission, event, at: now, kernel)
                if let row = result.changedRow { record(row, kernel) }
                verdicts.append(result.verdict)
            }
            return admission.outcome(verdicts)
        case (.perform(let event), .letOut(let exit)):
            let decision = decideExit(exit, event, at: now, kernel)
            if case .perform(let row) = decision { record(row, kernel) }
            return decision.answer ?? .done
        }
    }

    /// Finds the event, and refuses if it is archived. A paused or ended sale doesn't close the
    /// door.
    private func decideDoor(of event: EventID, _ kernel: some DoorKernel) -> Decision<EventIndex> {
        guard let index = kernel.eventIndex(event) else { return .refuse(.notFound(.event)) }
        return kernel.events[index].isArchived ? .refuse(.eventArchived) : .perform(index)
    }

    private mutating func record(_ row: CheckInRow, _ kernel: some DoorKernel) {
        digestChange &+= put(row, kernel)
        changes.append(row)
    }

    /// Moves a seat's check-ins to the order that has the seat after an exchange. A guest who is
    /// inside stays inside.
    mutating func passCheckIns(
        of seat: SeatIndex, from former: OrderIndex, to order: OrderIndex, _ kernel: some DoorKernel
    ) {
        guard var row = byEvent[kernel.orders[order].row.eventNumber]?[seat],
            row.orderNumber == former.number
        else { return }
        row.orderNumber = order.number
        record(row, kernel)
    }

    /// Gives the check-ins of used tickets to the seats that replace them in an exchange. Otherwise
    /// a guest who changes seats would have a new ticket to pass outside.
    mutating func passCheckIns(
        of old: [SeatIndex], from former: OrderIndex, to new: [SeatIndex], of order: OrderIndex,
        _ kernel: some DoorKernel
    ) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.usedTicketRenewed.isPlanted { return }
        guard kernel.level.exchangesCheckIns else { return }
        let event = kernel.orders[order].row.eventIndex
        let used = old.map { checkIns(of: $0, ofEvent: event) }
            .filter { $0.orderNumber == former.number && $0.lastVisit != nil }
        // If there are fewer new seats, guests who are inside come first.
        let byUrgency = used.filter { $0.inside != nil } + used.filter { $0.inside == nil }
        for (source, seat) in zip(byUrgency, new) {
            var row = checkIns(of: seat, ofEvent: event).passed(toOrder: order.number, kernel.level)
            row.checkIns = source.checkIns.filter { !$0.isDuplicate }
            record(row, kernel)
        }
    }

    private enum Ticket {
        case valid(CheckInRow)
        case cancelled(SeatIndex)
        case unknown
    }

    private func ticket(_ text: String, ofEvent index: EventIndex, _ kernel: some DoorKernel)
        -> Ticket
    {
        guard let code = TicketCode(text), code.seat.rawValue < kernel.events[index].row.seatCount,
            let order = kernel.order(with: code, ofEvent: index)
        else { return .unknown }
        // Cancelling an event's orders takes many log entries, so some may still be confirmed.
        // Their tickets are refused too.
        guard !kernel.events[index].isCancelled,
            kernel.order(booking: code.seat, ofEvent: index) == order
        else { return .cancelled(code.seat) }
        let row = checkIns(of: code.seat, ofEvent: index)
        let number = order.number
        // If the seat's row belongs to an earlier order, the new ticket starts without check-ins.
        return .valid(row.orderNumber == number ? row : row.passed(toOrder: number, kernel.level))
    }

    private func checkIns(of seat: SeatIndex, ofEvent index: EventIndex) -> CheckInRow {
        let event = index.number
        return byEvent[event]?[seat] ?? CheckInRow(eventNumber: event, seat: seat, orderNumber: 0)
    }

    private func decideScan(
        _ scan: Scan, in command: AdmitGuests, _ event: EventIndex, at now: WallTime,
        _ kernel: some DoorKernel
    ) -> ScanResult {
        switch ticket(scan.code, ofEvent: event, kernel) {
        case .unknown: return (.unknown, nil)
        case .cancelled(let seat):
            let verdict = ScanVerdict.cancelled(seat: name(of: seat, ofEvent: event, kernel))
            var row = checkIns(of: seat, ofEvent: event)
            // `admittedAt` means that an offline scanner has already let the guest in. With a
            // cancelled ticket, that is stored as a *void*, unless the scan was reported before.
            guard kernel.level.keepsDoorRecords, let time = scan.admittedAt,
                !(row.checkIns + row.voids).contains(where: { $0.isFrom(scan) })
            else { return (verdict, nil) }
            row.appendVoid(CheckIn(at: time, gate: scan.gate, scanID: scan.id))
            return (verdict, row)
        case .valid(let row):
            return decideValidScan(scan, row, isBatch: command.isBatch, at: now, kernel)
        }
    }

    /// Decides a scan of a valid ticket.
    ///
    /// Scanners' clocks aren't trusted, so the scan that reaches the cluster first counts as
    /// inside. The one exception is a late report that supplies the missing entry of an earlier
    /// exit.
    /// - Parameter isBatch: whether the scan came in a batch, which a scanner may send again.
    private func decideValidScan(
        _ scan: Scan, _ row: CheckInRow, isBatch: Bool, at now: WallTime,
        _ kernel: some DoorKernel
    ) -> ScanResult {
        let lookalike = row.checkIns.first { $0.isFrom(scan) }
        // A scan that is sent again gets its first answer. But a single scan without an id could be
        // another guest, even with the same time and gate, so it never counts as repeated.
        let mayBeRepeated = isBatch || scan.id != nil
        let repeated = mayBeRepeated ? lookalike : nil
        if let repeated, !repeated.isDuplicate { return (admitted(repeated, row, kernel), nil) }
        var checkIn = CheckIn(at: scan.admittedAt ?? now, gate: scan.gate, scanID: scan.id)
        var changed = row
        // The guest's exit may have been recorded before an offline scanner reported their entry.
        // Then the two become one finished visit.
        if lookalike == nil, let time = scan.admittedAt,
            let exit = row.checkIns.firstIndex(where: { $0.isExitWithoutEntry && time <= $0.at })
        {
            checkIn.leftAt = row.checkIns[exit].leftAt
            changed.checkIns[exit] = checkIn
            return (admitted(checkIn, changed, kernel), changed)
        }
        // The ticket is refused if a guest is inside, or if this scan was a duplicate the first
        // time.
        var conflicting = row.inside ?? repeated
        // A planted bug, which only the simulator can switch on.
        plant(.admittedTwice) { conflicting = nil }
        guard let conflicting else {
            changed.append(checkIn, kernel.level)
            return (admitted(checkIn, changed, kernel), changed)
        }
        let seat = name(of: row.seat, ofEvent: row.eventIndex, kernel)
        let refusal = ScanVerdict.alreadyAdmitted(seat: seat, conflicting)
        guard scan.admittedAt != nil, lookalike == nil else { return (refusal, nil) }
        // An offline scanner has already let this guest in. Store the duplicate, so that the gate
        // that admitted the other guest learns of it.
        checkIn.isDuplicate = true
        changed.append(checkIn, kernel.level)
        return (refusal, changed)
    }

    private func admitted(_ checkIn: CheckIn, _ row: CheckInRow, _ kernel: some DoorKernel)
        -> ScanVerdict
    {
        let (event, order) = (row.eventIndex, row.orderIndex)
        return .admitted(
            seat: name(of: row.seat, ofEvent: event, kernel), checkIn,
            ticketType: kernel.ticketType(of: row.seat, inOrder: order),
            holder: kernel.annotations(ofHold: kernel.orders[order].row.holdNumber))
    }

    private func decideExit(
        _ exit: LetOut, _ event: EventIndex, at now: WallTime, _ kernel: some DoorKernel
    ) -> Decision<CheckInRow> {
        switch ticket(exit.code, ofEvent: event, kernel) {
        case .unknown: return .answer(.feature(.door(.verdict(.unknown))))
        case .cancelled(let seat):
            let verdict = ScanVerdict.cancelled(seat: name(of: seat, ofEvent: event, kernel))
            return .answer(.feature(.door(.verdict(verdict))))
        case .valid(var row):
            if let inside = row.checkIns.firstIndex(where: \.isInside) {
                row.checkIns[inside].leftAt = now
                return .perform(row)
            }
            // Nobody is inside, perhaps because an offline scanner hasn't reported the entry yet.
            // Store the exit alone, so that the late report can complete it.
            let isRepeat = row.checkIns.contains {
                $0.leftAt.map { now < $0 + Self.repeatedExitSpan } ?? false
            }
            guard kernel.level.keepsDoorRecords, !isRepeat else { return .answer(.done) }
            if row.checkIns.count(where: \.isExitWithoutEntry) >= Self.exitsWithoutEntryMax,
                let oldest = row.checkIns.firstIndex(where: \.isExitWithoutEntry)
            {
                row.checkIns.remove(at: oldest)
            }
            row.append(CheckIn(exitWithoutEntryAt: now), kernel.level)
            return .perform(row)
        }
    }

    /// The order's seats whose tickets have let somebody in, even if they have left since.
    func admittedSeats(ofOrder index: OrderIndex, _ kernel: some DoorKernel) -> [SeatIndex] {
        kernel.orders[index].row.seats.filter { seat in
            let row = byEvent[kernel.orders[index].row.eventNumber]?[seat]
            return row?.orderNumber == index.number && row?.lastVisit != nil
        }
    }

    /// The seat's name. It is empty if a restarting node replays this entry before it has the
    /// venue's layout. That is harmless, because the name is used only in answers, and nobody waits
    /// for those.
    private func name(of seat: SeatIndex, ofEvent index: EventIndex, _ kernel: some DoorKernel)
        -> String
    {
        kernel.events[index].content?.layout.seatName(seat) ?? ""
    }
}

extension CheckIn {
    /// Whether this check-in came from the scan. The gate must match, because two gates may choose
    /// the same ids. A scan without an id is recognised by its time.
    fileprivate func isFrom(_ scan: Scan) -> Bool {
        guard !isExitWithoutEntry, (gate ?? "").hasSameUTF8(as: scan.gate ?? "") else {
            return false
        }
        return scan.id.map { scanID?.hasSameUTF8(as: $0) == true } ?? (scan.admittedAt == at)
    }
}

extension AdmitGuests {
    fileprivate func outcome(_ verdicts: [ScanVerdict]) -> Outcome {
        .feature(
            .door(
                isBatch
                    ? .verdicts(zip(scans, verdicts).map { ($0.code, $1) })
                    : .verdict(verdicts.first ?? .unknown)))
    }
}
