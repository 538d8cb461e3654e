import CommandSupport
import HTTPProtocol

/// Events that the cluster has lost, and later changes to the others.
extension Comparison {
    mutating func compareEvents() throws {
        for id in input.shop.eventIDs.sorted() {
            let record = input.shop.events[id]
            if let event = books.events[id] {
                if let record, event.status != "cancelled" { try compare(record, with: event) }
            } else if books.replacements[id] == nil {
                reportLostEvent(id, record?.state)
            }
        }
    }

    private mutating func reportLostEvent(_ id: String, _ lost: EventState?) {
        let count = histories.values.count {
            $0.last.order.event == id && !$0.last.order.seats.isEmpty
        }
        guard count > 0 || lost != nil && lost?.status != "cancelled" else { return }
        var note = "create this event again, and sell its \(count) lost orders there"
        if let lost {
            let ids = lost.ticketTypes.joined(separator: " ")
            note =
                "create this event again as a draft, with the name \"\(lost.name)\" and the start "
                + "\(lost.startsAt)\(ids.isEmpty ? "" : " and the ticket types \(ids)"), then "
                + "compare again; \(count) orders were lost with it"
        }
        lines.insert(Line(id: id, note: note), at: 0)
    }

    /// If the records show a price of 45 EUR and a block of B-1, and the restored event has
    /// neither, the steps are: change the price, block B-1.
    private mutating func compare(_ record: ShopRecords.Event, with event: EventState) throws {
        let (id, log) = (event.id, try books.log(of: event.id))
        let isLost = feed.hasLost(record.stamp, of: id)
        let fields = record.state.settings.filter { field in
            field.value != event.settings.first { $0.key == field.key }?.value ?? .null
        }
        if isLost, !fields.isEmpty {
            let edit = log.last { entry in
                entry.at > feed.restoredAt && fields.contains { entry.fields.contains($0.key) }
            }
            let doubt = doubt(about: id, editedAt: edit?.at)
            lines.append(Line(id: id, step: .changeEvent(id, fields), doubt: doubt))
        }
        compare(record.edits, with: log, ofEvent: id)
        // A restore only pauses a show that was cancelled or ended later, so it would sell again.
        let was = record.state.status
        guard event.status != was, let verb = ["cancelled": "cancel", "ended": "end"][was] else {
            return
        }
        let paid = cancelledPayouts[id].map { ", and \($0) of its refunds were paid out" } ?? ""
        let note =
            "this event was \(was) after the backup\(paid). Unless that was a mistake, settle its "
            + "other lines, then run: holdfast event \(verb) \(id)"
        lines.append(Line(id: id, note: note))
    }

    private mutating func compare(
        _ edits: EventEdits, with log: [ClusterBooks.LogEntry], ofEvent id: String
    ) {
        // What this repair or an earlier one has done with its own allotment doesn't count.
        let own = SeatKeeper.ownAllotments(with: input.allotment)
        let ownUses = own.map(SeatUse.allotted)
        var known = EventEdits()
        for entry in log {
            if case .seats(_, let use)? = entry.edit, ownUses.contains(use) { continue }
            if let edit = entry.edit { known.record(edit, at: entry.at) }
        }
        var seats: [SeatUse: [String]] = [:]
        for (seat, (use, at)) in edits.seats where !ownUses.contains(use) {
            let last = known.seats[seat]
            if last?.at ?? "" < at, last?.use ?? .onSale != use, books.owners[[id, seat]] == nil {
                seats[use, default: []].append(seat)
            }
        }
        let steps = seats.flatMap { use, seats in
            let seats = seats.sorted()
            return stride(from: 0, to: seats.count, by: Step.blockedSeatsMax).map {
                Step.block(id, Array(seats[$0...].prefix(Step.blockedSeatsMax)), use)
            }
        }
        lines += steps.sorted { $0.text < $1.text }.map { Line(id: id, step: $0) }
        for (setting, at) in edits.settings.sorted(by: { $0.key < $1.key })
        where known.settings[setting] ?? "" < at && !own.map(EventEdits.setting).contains(setting) {
            lines.append(Line(id: id, note: "set \(setting) again. It was changed at \(at)"))
        }
    }

    /// Whether the sale would be open if there had been no restore. A restore pauses it without an
    /// entry in the event's log, so the last entry says what the organizer wanted.
    func wasOnSale(_ event: EventState) throws -> Bool {
        let lostID = books.replacements.first { $0.value == event.id }?.key
        if let record = input.shop.events[lostID ?? event.id],
            feed.hasLost(record.stamp, of: record.state.id)
        {
            return record.state.status == "on_sale"
        }
        let last = try books.log(of: event.id).last {
            $0.status != nil && ($0.keyName != RepairLock.keyName || $0.at <= feed.restoredAt)
        }
        return last?.status == "on_sale"
    }
}
