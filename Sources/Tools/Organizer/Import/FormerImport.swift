import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// What an import of 0.7.0 has stored in an event, which a later import or `unimport` cleans up.
///
/// That version kept seats in two allotments, and booked each order through a hold. It also resumed
/// a paused event, moved its `on_sale_at` to the end, and kept the old time in a third allotment.
struct FormerImport {
    /// Its seats go back on sale. Those of `blocked` were blocked or allotted before the import.
    private static let onSale = "import"
    private static let blocked = "import-blocked"
    /// Its `closes_at` is the `on_sale_at` that the import has set, and its `code` is the old one.
    private static let pause = "import-pause"
    private static let names = [onSale, blocked, pause]

    private let client: OrganizerClient
    private let event: JSONValue
    private let eventPath: String
    private let allotments: [AllotmentState]
    private var holds: [OpenHold] = []
    /// The seats that it has kept or held, and hasn't booked.
    private(set) var keptSeats: Set<String> = []

    /// Changes nothing.
    init(_ client: OrganizerClient, _ event: JSONValue, _ hall: HallSeats) throws {
        (self.client, self.event) = (client, event)
        eventPath = path("/events", EventState(event).id)
        allotments = AllotmentState.all(
            in: try client.read(eventPath + "/allotments?consistency=linearizable").document
        ).filter { Self.names.contains($0.name) }
        guard !allotments.isEmpty else { return }
        keptSeats = try client.freeSeats(of: allotments, at: eventPath, hall)
        holds = try client.list(eventPath + "/reservations").compactMap(OpenHold.init)
            .filter { $0.hasKey(withPrefix: "import_") }
        keptSeats.formUnion(holds.flatMap(\.seats))
    }

    /// What to do about the seats that it has taken off the public sale. Nil if there are none.
    var advice: String? {
        guard allotments.contains(where: { $0.name == Self.onSale && $0.closesAt == nil }) else {
            return nil
        }
        return "an import of version 0.7.0 keeps seats off sale. Import its table again. If they "
            + "aren't sold, run `holdfast event allot \(EventState(event).id) \(Self.onSale) "
            + "--closes-at 2000-01-01T00:00Z --then public --yes`. Seats that you had blocked or "
            + "allotted stay in `\(Self.blocked)`, so allot them again"
    }

    /// Releases its holds, and pauses the event again.
    func undoPreparations() throws {
        for hold in holds {
            _ = try refusal { _ = try client.sendWrite(.delete, path("/reservations", hold.id)) }
        }
        guard let record = allotments.first(where: { $0.name == Self.pause }),
            record.closesAt != nil, record.closesAt == event.time("on_sale_at")
        else { return }
        let time = record.code.flatMap { $0 == "none" ? nil : JSONValue.string($0) }
        let body: JSONValue = .fields(["status": .string("paused"), "on_sale_at": time ?? .null])
        _ = try client.sendWrite(.patch, eventPath, body.bytes)
        try put(Self.pause, ["code": JSONValue.null, "closes_at": JSONValue.null])
    }

    /// Closes its allotments, so that the seats of cancelled orders go on sale again.
    func close() throws {
        for terms in allotments where terms.name != Self.pause && terms.closesAt == nil {
            // Any time in the past closes an allotment at once.
            let then = terms.name == Self.onSale ? JSONValue.string("public") : nil
            try put(terms.name, ["closes_at": .string(WallTime(1_000).text), "then": then])
        }
    }

    /// Gives orders to their users. That version booked the many orders of one user for others.
    func handOver(_ imported: [OrderState], to table: [SoldOrder]) throws {
        guard !allotments.isEmpty else { return }
        let booked = imported.byImportReference
        for order in table {
            guard let user = order.user, let known = booked[order.paymentReference],
                known.status == .confirmed, known.user == order.placeholderUser(at: known.event)
            else { continue }
            // A handover removes the holder unless the request repeats it.
            let body: JSONValue = .fields([
                "user_id": .string(user), "holder": known.holder.details?.json,
                "keep_tickets": .boolean(true),
            ])
            _ = try client.sendWrite(.patch, path("/orders", known.id), body.bytes)
        }
    }

    private func put(_ name: String, _ terms: KeyValuePairs<String, JSONValue?>) throws {
        _ = try client.sendWrite(
            .put, eventPath + path("/allotments", name), JSONValue.fields(terms).bytes)
    }
}

extension OrganizerClient {
    /// The seats that these allotments keep off sale.
    fileprivate func freeSeats(
        of allotments: [AllotmentState], at eventPath: String, _ hall: HallSeats
    ) throws -> Set<String> {
        var seats: Set<String> = []
        for terms in allotments where terms.hasFreeSeats {
            let code = terms.code.map { "&code=\(percentEncoded($0))" } ?? ""
            let name = percentEncoded(terms.name)
            let map = try read(
                "\(eventPath)/seatmap?consistency=linearizable&allotment=\(name)\(code)")
            seats.formUnion(
                HallSeats(map.document ?? .null).states
                    .filter { $1 == .available && hall.states[$0] == .blocked }.keys)
        }
        return seats
    }
}
