import CommandSupport
import HTTPProtocol

/// Events that the cluster has lost, and later changes to the others.
extension Comparison {
    /// Nil if the event was lost, and nobody has created it again.
    mutating func presentID(
        of event: String, with count: Int
    ) throws(CommandFailure) -> String? {
        if try books.sale(of: event) != nil { return event }
        guard let lost = shop.eventChanges[event]?.document else {
            add(event, "create this event again, and sell its \(count) lost orders there")
            return nil
        }
        if let id = try books.replacement(of: lost) { return id }
        if count == 0, lost["status"]?.text == "cancelled" { return nil }
        let ids = lost.list("ticket_types").compactMap { $0["id"]?.text }
        let types = ids.isEmpty ? "" : " and the ticket types \(ids.joined(separator: " "))"
        add(
            event,
            "create this event again as a draft, with the name \"\(lost["name"]?.text ?? "")\" and "
                + "the start \(lost["starts_at"]?.text ?? "")\(types), then compare again; "
                + "\(count) orders were lost with it")
        return nil
    }

    /// The fields that `PATCH /events/{id}` can set again.
    private static let eventFields = [
        "name", "starts_at", "ends_at", "on_sale_at", "off_sale_at", "prices", "ticket_types",
        "hold_ttl_seconds", "max_seats_per_user", "description", "image_url", "listed",
    ]

    /// These lines come last, because cancelling the show refunds the fees that other lines keep.
    mutating func repeatChanges(
        _ changes: ShopRecords.EventChanges, ofEvent id: String
    ) throws(CommandFailure) {
        guard let event = try books.document(of: id), event["status"]?.text != "cancelled" else {
            return
        }
        let fields = changes.document.members(Self.eventFields, differingFrom: event)
        if !fields.isEmpty {
            let call = "PATCH /events/\(id) \(JSONValue.line(fields))"
            add(id, try doubt(about: id) + "change this event again; send: \(call)")
        }
        if !changes.blocks.isEmpty || !changes.settings.isEmpty {
            let known = ShopRecords.EventChanges(log: try books.log(of: id))
            repeatBlocks(changes.blocks, known.blocks, ofEvent: id)
            for (setting, at) in changes.settings.sorted(by: { $0.key < $1.key })
            where known.settings[setting] ?? "" < at {
                add(id, "set \(setting) again. It was changed at \(at)")
            }
        }
        // A restore only pauses a show that was cancelled or ended later, so it would sell again.
        guard let was = changes.document["status"]?.text, event["status"]?.text != was,
            let verb = ["cancelled": "cancel", "ended": "end"][was]
        else { return }
        add(
            id,
            "this event was \(was) after the backup. Unless that was a mistake, settle its other "
                + "lines, then run: holdfast event \(verb) \(id)")
    }

    private mutating func repeatBlocks(
        _ blocks: [String: ShopRecords.Block], _ known: [String: ShopRecords.Block],
        ofEvent id: String
    ) {
        var seats: [[String]: [String]] = [:]
        for (seat, block) in blocks
        where known[seat]?.at ?? "" < block.at && known[seat]?.words ?? ["unblock"] != block.words {
            seats[block.words, default: []].append(seat)
        }
        for (words, seats) in seats.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let rest = [id] + words.dropFirst() + seats.sorted()
            add(id, "\(words[0]) these seats again" + command("event \(words[0])", rest))
        }
    }
}
