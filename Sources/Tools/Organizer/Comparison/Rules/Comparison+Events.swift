import CommandSupport
import HTTPProtocol

/// After a restore, finds the events that the cluster has lost, and the lost changes to the other
/// events: settings, blocked seats, allotments, the venue and the end of the sale. Each finding
/// becomes a line of the report (see `Comparison`).
extension Comparison {
    mutating func compareEvents() {
        for id in input.shop.eventIDs.sorted()
        where books.events[id] == nil && books.replacements[id] == nil {
            reportLostEvent(id, input.shop.events[id]?.state)
        }
        adviseRefundsForClosedSales()
        let events = books.events.values.sorted { $0.id < $1.id }
        for event in events where event.status != .cancelled && !books.isArchived(event.id) {
            let record = shopsRecord(of: event.id)
            let log = books.log(of: event.id)
            compareSettings(of: event, log)
            if let record { compare(record.edits, with: log, ofEvent: event.id) }
            compareEnd(of: event, record?.state.status)
        }
        compareVenues(of: events.filter { !books.isArchived($0.id) })
    }

    /// An event that couldn't be read, or that the cluster has forgotten, looks as if it was lost.
    /// So it gets no lines, except one for its error. After a later error, the lines that have a
    /// step are dropped, because nothing is known about their seats.
    mutating func setAsideFailedAndForgottenEvents() {
        let absent = Set(books.errors.keys).union(input.shop.eventIDs.filter(isOld))
            .filter { books.events[$0] == nil }
        lines.removeAll {
            absent.contains($0.event) || $0.step != nil && books.errors[$0.event] != nil
        }
        bookings.removeAll { books.errors[$0.order.event] != nil }
        for (event, reason) in books.errors.sorted(by: { $0.key < $1.key }) {
            lines.append(Line(id: event, finding: .event(.eventFailed(reason: reason))))
        }
    }

    /// Whether the event's start and all its changes were long before the backup.
    private func isOld(_ id: String) -> Bool {
        guard let last = input.shop.lastChanges[id], !feed.hasLost(last, of: id) else {
            return false
        }
        return max(last.at, input.shop.events[id]?.state.startsAt ?? .unknown) <= feed.restoredAt
    }

    /// Whether somebody has created the event since the restore.
    private func isNew(_ id: String) -> Bool {
        guard let first = books.log(of: id).first else { return false }
        return first.isCreation && first.at > feed.restoredAt
    }

    /// The shop's record of an event. For an event that was created in place of a lost one, this is
    /// the lost event's record.
    private func shopsRecord(of id: String) -> ShopRecords.Event? {
        let lost = isNew(id) ? books.replacements.filter { $0.value == id }.map(\.key) : []
        return (lost.isEmpty ? [id] : lost).compactMap { input.shop.events[$0] }
            .max { $0.stamp < $1.stamp }
    }

    /// The shop's record of an event, if it is newer than the restored event.
    func lostRecord(of id: String) -> ShopRecords.Event? {
        guard let record = shopsRecord(of: id) else { return nil }
        return record.state.id != id || feed.hasLost(record.stamp, of: id) ? record : nil
    }

    private mutating func reportLostEvent(_ id: String, _ lost: EventState?) {
        // Report the event if orders were lost with it, or if the records show it as not cancelled.
        let count = lines.count { $0.order?.event == id }
        guard count > 0 || lost != nil && lost?.status != .cancelled else { return }
        var event = LostEvent(
            state: lost, organization: input.shop.organization(of: id), orderCount: count,
            isLocked: books.lock.isHeld)
        if lost?.status == .cancelled {
            let orders = input.shop.orders(of: id)
            let owed = orders.flatMap(\.refunds).filter { $0.status != .succeeded }.sum(\.amount)
            event.owed = orders.first?.snapshots[0].order.money(owed) ?? "nothing"
        }
        lines.insert(Line(id: id, finding: .event(.lostEvent(event))), at: 0)
    }

    /// Advises a refund for lost orders of sales that have ended or were cancelled. A hold can be
    /// paid after its sale has ended, so such orders exist, but nobody can hold their seats again.
    private mutating func adviseRefundsForClosedSales() {
        let closed = books.events.filter { books.isClosed($0.key) }
        bookings.removeAll { closed[$0.order.event] != nil }
        for (index, line) in lines.enumerated() {
            guard case .honour(let booking, _)? = line.step, let event = closed[booking.order.event]
            else { continue }
            let paid = input.shop.orders[booking.order.id]?.settledRefunds.sum(\.amount) ?? 0
            lines[index].replaceStep(
                by: event.status.isOnSaleOrPaused
                    ? .lostOrder(.eventArchived)
                    : .lostOrder(.saleClosed(event.status, paidBack: paid)))
        }
    }

    /// Repeats lost changes to an event's settings. If the records show a price of 45 EUR, and the
    /// restored event has another, the step is to change the price.
    private mutating func compareSettings(of event: EventState, _ log: [ClusterBooks.LogEntry]) {
        let id = event.id
        var fields = lostRecord(of: id)?.state.settings.differing(from: event.settings) ?? []
        plant(.priceForgotten) { fields.removeAll { $0.key == "prices" } }
        guard !fields.isEmpty else { return }
        // A new start needs the sale's end beside it.
        if fields.contains(where: { $0.key == "starts_at" }),
            !fields.contains(where: { $0.key == "off_sale_at" })
        {
            fields += event.settings.filter { $0.key == "off_sale_at" && $0.value != .null }
        }
        let edit = log.last { entry in
            entry.at > feed.restoredAt && !entry.isCreation
                && fields.contains { entry.changedFields.contains($0.key) }
        }
        let doubt = doubt(about: id, editedAt: edit?.at)
        lines.append(Line(id: id, step: .changeEvent(id, fields), doubt: doubt))
    }

    /// Reports an event that was cancelled or ended after the backup, or whose cancellation was
    /// scheduled. The restore has only paused such an event, so it would sell again, and has
    /// removed the schedule. Ending and cancelling can't be undone, so a person decides.
    private mutating func compareEnd(of event: EventState, _ recorded: APIEventStatus?) {
        let id = event.id
        if let recorded, event.status != recorded, [.cancelled, .ended].contains(recorded) {
            let finding = Finding.event(.eventClosed(recorded, payouts: cancelledPayouts[id] ?? 0))
            lines.append(Line(id: id, finding: finding))
        }
        guard recorded != .cancelled, event.cancelAt == nil,
            let time = intendedSale(of: event).cancelAt
        else { return }
        lines.append(Line(id: id, finding: .event(.cancellationWasScheduled(time))))
    }

    /// Repeats a venue's address and time zone, as the newest record of its events shows them. No
    /// change shows a venue's name, so a person has to check that.
    private mutating func compareVenues(of events: [EventState]) {
        let byVenue = Dictionary(grouping: events, by: \.venue)
        for (venue, events) in byVenue.sorted(by: { $0.key < $1.key }) {
            let records = events.compactMap { lostRecord(of: $0.id) }
            guard let last = records.max(by: { $0.stamp < $1.stamp }) else { continue }
            let fields = last.state.venueFields.differing(from: events[0].venueFields)
            let isChanged = records.contains { record in
                guard let change = record.venueChange else { return false }
                return feed.hasLost(change, of: record.state.id)
            }
            if !fields.isEmpty {
                var doubt = doubt(about: venue, editedAt: feed.venueEdits[venue])
                if last.state.venue != venue { doubt = .replacesVenue(last.state.venue) }
                lines.append(Line(id: venue, step: .changeVenue(venue, fields), doubt: doubt))
            } else if isChanged, last.state.venue == venue, feed.venueEdits[venue] == nil {
                lines.append(Line(id: venue, finding: .event(.venueRenamed)))
            }
        }
    }

    /// Repeats lost blocks and allotments of free seats, and reports lost changes to allotments'
    /// terms and to the waiting room.
    private mutating func compare(
        _ edits: EventEdits, with log: [ClusterBooks.LogEntry], ofEvent id: String
    ) {
        // What this repair or an earlier one has done with its own allotment doesn't count.
        let own = OwnAllotment.all(with: input.allotment)
        let ownUses = own.map(SeatUse.allotted)
        var known = EventEdits()
        for entry in log {
            if case .seats(_, let use)? = entry.edit, ownUses.contains(use) { continue }
            if let edit = entry.edit { known.record(edit, at: entry.at) }
        }
        var seats: [SeatUse: [String]] = [:]
        for (seat, (use, at)) in edits.seats where !ownUses.contains(use) {
            let last = known.seats[seat]
            let isLostChange = (last?.at ?? .unknown) < at && (last?.use ?? .onSale) != use
            if isLostChange, books.owners[[id, seat]] == nil {
                seats[use, default: []].append(seat)
            }
        }
        plant(.blockForgotten) { seats[.blocked] = nil }
        for (use, seats) in seats.sorted(by: { $0.key < $1.key }) {
            for part in seats.sorted().chunks(of: Step.blockedSeatsMax) {
                lines.append(Line(id: id, step: .block(id, part, use)))
            }
        }
        for (setting, at) in edits.settings.sorted(by: { $0.key < $1.key })
        where known.settings[setting, default: .unknown] < at {
            if case .allotment(let name) = setting,
                own.contains(name) || name == ImportFence.pauseRecord
            {
                continue
            }
            lines.append(Line(id: id, finding: .event(.settingChanged(setting, at: at))))
        }
    }

    /// The organizer's allotment of each seat, from the event's log and its lost changes.
    func allotmentsOfSeats(in event: String) -> [String: String] {
        let ids = [event] + books.replacements.filter { $0.value == event }.keys.sorted()
        var blocks = ids.flatMap { input.shop.blocks[$0] ?? [] }
        for entry in books.log(of: event) {
            if let edit = entry.edit { blocks.append((edit, entry.at)) }
        }
        let own = OwnAllotment.all(with: nil).map(SeatUse.allotted)
        var edits = EventEdits()
        for (edit, at) in blocks.sorted(by: { $0.at < $1.at }) {
            if case .seats(_, let use) = edit, !own.contains(use) { edits.record(edit, at: at) }
        }
        return edits.seats.compactMapValues { last in
            if case .allotted(let name) = last.use { name } else { nil }
        }
    }

    /// Whether the sale would be open if there had been no restore.
    func wasOnSale(_ event: EventState, withLostChanges: Bool = true) -> Bool {
        intendedSale(of: event, withLostChanges).isOpen
    }

    /// Works out what the sale's status should be. It applies the restored log, then the lost
    /// changes, then people's requests since the restore. It skips the entries of
    /// `RepairLock.opener`, which opens a sale only for a moment, to hold seats.
    private func intendedSale(of event: EventState, _ withLostChanges: Bool = true) -> IntendedSale
    {
        let log = books.log(of: event.id).filter { $0.status != nil || $0.cancellation != nil }
        // A feed that has no restored change doesn't tell when the restore was, or what it paused.
        let knowsRestoreTime = feed.restoredAt != .unknown
        // The first entry since the restore. If its time is unknown, use the repair's first entry.
        let start = log.firstIndex {
            $0.at > feed.restoredAt && !$0.isCreation
                && (knowsRestoreTime || $0.keyName == RepairLock.opener.name)
        }
        var sale = IntendedSale()
        for entry in log[..<(start ?? log.count)] { sale.apply(entry) }
        let recent = log[(start ?? log.count)...]
        // If the log has no pause by this restore, the sale may have been paused since an earlier
        // restore.
        if knowsRestoreTime, !feed.changedByRestore.contains(event.id) {
            // The first change since the restore shows what the status was before it.
            var wasOpen = event.status == .onSale
            if let first = recent.first { wasOpen = first.status != .onSale }
            sale.isOpen = sale.isOpen && wasOpen
        }
        if withLostChanges, let state = lostRecord(of: event.id)?.state {
            sale = IntendedSale(isOpen: state.status == .onSale, cancelAt: state.cancelAt)
        }
        for entry in recent where entry.keyName != RepairLock.opener.name { sale.apply(entry) }
        return sale
    }
}

/// Whether a sale is open, and when it is to be cancelled, according to its event's log.
private struct IntendedSale {
    var isOpen = true
    var cancelAt: RecordedTime?
    /// Whether the sale reopens if its scheduled cancellation is taken back.
    var resumes = false

    mutating func apply(_ entry: ClusterBooks.LogEntry) {
        if let status = entry.status { isOpen = status == .onSale }
        switch entry.cancellation {
        case .scheduled(let time):
            // Scheduling a cancellation pauses the sale.
            resumes = isOpen || resumes
            isOpen = false
            cancelAt = time
        case .takenBack:
            // The sale reopens if it was open before, unless this entry sets another status.
            if resumes, entry.status == nil { isOpen = true }
            cancelAt = nil
            resumes = false
        case nil:
            // Only the status has changed. Opening the sale removes a scheduled cancellation.
            if isOpen { cancelAt = nil }
            resumes = false
        }
    }
}

extension [JSONValue.Member] {
    fileprivate func differing(from others: Self) -> Self {
        filter { field in field.value != others.first { $0.key == field.key }?.value ?? .null }
    }
}
