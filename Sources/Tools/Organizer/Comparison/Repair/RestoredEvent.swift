import CommandSupport
import HTTPProtocol

/// An event of the restored cluster, with its audit log. The repair repeats no change of an event,
/// because one of them may be the mistake that was restored away. It says what they were.
struct RestoredEvent {
    /// The name under which the repair pauses a sale, which tells that from a person's wish.
    private static let pauser = Seller(name: "repair-pause")
    /// The fields of an event that nobody sets.
    private static let derivedFields = [
        "revision", "status", "refunds", "waiting_room", "former_venue_ids", "layout_hash",
    ]

    let document: JSONValue
    private let log: [JSONValue]

    var state: EventState { EventState(document) }
    var organization: String? { log.first { $0.changeType == .eventCreated }?.id("organization") }

    /// Nil if the cluster doesn't have the event.
    init?(_ id: String, _ client: OrganizerClient) throws {
        guard let found = try client.readIfKnown(path("/events", id, "?consistency=linearizable"))
        else { return nil }
        document = found
        log = try client.list(path("/events", id, "/log"))
    }

    /// The status that people have given the sale. The restore's own pause isn't in the log.
    var intendedStatus: APIEventStatus {
        guard state.status == .paused else { return state.status }
        for entry in log.reversed() where entry.id("key_name") != Self.pauser.name {
            guard entry.changeType == .eventChanged || entry.changeType == .eventCreated else {
                continue
            }
            if let status = entry["changes"]?.eventStatus { return status }
            // Scheduling a cancellation pauses the sale, and taking it back resumes it.
            if let time = entry["changes"]?["cancel_at"] {
                return time == .null ? .onSale : .paused
            }
            if entry.changeType == .eventCreated { return .onSale }
        }
        return .paused
    }

    func setStatus(_ status: APIEventStatus, _ client: OrganizerClient) throws {
        let body = JSONValue.fields(["status": .string(status.description)]).bytes
        _ = try client.sendWrite(
            .patch, path("/events", state.id), body,
            headers: status == .paused ? Self.pauser.headers : [])
    }

    /// - Parameter edits: the event's lost changes, oldest first.
    func finding(about edits: [Change], _ hall: HallSeats?) -> Finding? {
        guard let lost = edits.last?.document["event"] else { return nil }
        var differences = lost.members.filter {
            !Self.derivedFields.contains($0.key) && $0.value != document[$0.key] ?? .null
        }.map { "\($0.key) became \(Self.brief($0.value))" }
        if let status = lost.eventStatus, status != intendedStatus {
            differences.append("its status became \(status)")
        }
        if let hall {
            let blocks = edits.filter { $0.type == .seatsBlocked }.map(\.document)
            differences += self.differences(SeatBlock.last(in: blocks), hall)
        }
        let others = edits.filter { [.allotmentChanged, .queueChanged].contains($0.type) }
            .filter { edit in
                !log.contains {
                    $0.changeType == edit.type && RecordedTime($0["at"]?.text) >= edit.at
                }
            }.map {
                $0.document.id("allotment").map { "the allotment \($0)" } ?? "the waiting room"
            }
        differences += Set(others).sorted().map { "\($0) was changed" }
        guard !differences.isEmpty else { return nil }
        return Finding(
            .eventChanged,
            "After the backup, \(differences.joined(separator: "; ")). Repeat that, unless it is "
                + "your mistake, and run the repair again.", event: state.id)
    }

    private func differences(_ wanted: [String: SeatBlock], _ hall: HallSeats) -> [String] {
        // The map doesn't show that a guest's seat is taken out.
        let logged = SeatBlock.last(in: SeatBlock.requests(in: log))
        var seats: [String: [String]] = [:]
        for (seat, block) in wanted {
            let verb: String? =
                switch hall.states[seat] {
                case .available: block == .lifted ? nil : "blocked"
                case .blocked: block == .lifted ? "unblocked" : nil
                case .held, .booked:
                    logged[seat] == .plain
                        ? (block == .lifted ? "unblocked" : nil)
                        : (block == .plain ? "blocked with --include-taken" : nil)
                case nil: nil
                }
            if let verb { seats[verb, default: []].append(seat) }
        }
        return seats.sorted { $0.key < $1.key }
            .map { "\(Self.brief(.texts($1.sorted()))) were \($0)" }
    }

    static func finding(aboutLost id: String, _ edits: [Change]) -> Finding {
        let fields = ["name", "venue_id", "starts_at", "currency", "prices"].compactMap { key in
            edits.last?.document["event"]?[key].map { "\(key) \(brief($0))" }
        }
        let known = fields.isEmpty ? "" : " It had \(fields.joined(separator: ", "))."
        return Finding(
            .eventChanged,
            "It was created after the backup, unless history_days has deleted it.\(known) Create "
                + "it with POST /events and this event_id, and run the repair again.", event: id)
    }

    private static func brief(_ value: JSONValue) -> String {
        let (text, lengthMax) = (String(decoding: value.bytes, as: UTF8.self), 400)
        return text.count > lengthMax ? text.prefix(lengthMax) + "…" : text
    }
}
