import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Keeps buyers away from the seats that `holdfast order import` is about to book, even if the
/// import crashes.
///
/// The seats wait in an allotment (a named set of seats) with a secret code. The allotment is open
/// even before the sale is. Each run sets its own code, so a later run stops an earlier one that is
/// still going.
///
/// A paused event refuses every hold. So the import resumes it, and in the same request moves its
/// `on_sale_at` to the last possible moment, which keeps the public out. An allotment without seats
/// remembers the former time. All of this is stored in the cluster, so the next run can undo it.
///
/// For example, a paused event ends on 16 January at 22:00, and has been on sale since 1 December.
/// During the import it has the status `on_sale`, with a sale that starts on 16 January at 22:00.
/// Afterwards it is paused again, with the start on 1 December.
struct ImportFence {
    enum Allotment: String, CaseIterable {
        /// Seats that were on sale. They go back on sale if their order is cancelled.
        case onSale = "import"
        /// Orders with a seat that was blocked or allotted. These seats never go on sale.
        case blocked = "import-blocked"
    }

    /// The event as it was when the import began.
    private struct Event {
        let document: JSONValue
        let id: String
        let status: APIEventStatus
        let onSaleAt, offSaleAt: WallTime?
        /// The event's end, or else its start.
        let end: WallTime
        let isCancellationScheduled: Bool

        init(_ event: JSONValue) {
            let state = EventState(event)
            document = event
            id = state.id
            status = state.status
            (onSaleAt, offSaleAt) = (event.time("on_sale_at"), event.time("off_sale_at"))
            end = event.time("ends_at") ?? event.time("starts_at") ?? .zero
            isCancellationScheduled = event.value("cancel_at") != nil
        }
    }

    /// The name of the allotment without seats. Its `closes_at` stores the `on_sale_at` that the
    /// import has set, and its `code` stores the event's original `on_sale_at`.
    static let pauseRecord = "import-pause"
    /// That allotment's `code` if the event had no `on_sale_at`.
    private static let codeForNoTime = "none"
    /// Marks the import's holds, so that the next run can release those that a crash has left.
    static let holdPrefix = "import_"

    let code = Hex.encode(SecureRandom.bytes(count: 16))
    private let client: OrganizerClient
    private let event: Event
    private let eventPath: String
    private let allotments: [AllotmentState]
    /// The holds that an interrupted import has left.
    private var leftHolds: [OpenHold] = []
    /// The seats that an interrupted import has kept or held, with their allotments.
    private(set) var keptSeats: [String: Allotment] = [:]

    /// Reads what earlier imports have left, and changes nothing.
    init(_ client: OrganizerClient, _ event: JSONValue, _ hall: HallSeats) throws {
        self.client = client
        self.event = Event(event)
        eventPath = path("/events", self.event.id)
        allotments = AllotmentState.all(
            in: try client.read(eventPath + "/allotments?consistency=linearizable").document)
        for allotment in Allotment.allCases {
            guard let terms = terms(of: allotment.rawValue), terms.hasFreeSeats else { continue }
            for seat in try freeSeats(of: allotment, code: terms.code)
            where hall.states[seat] == .blocked {
                keptSeats[seat] = allotment
            }
        }
        leftHolds = try client.list(eventPath + "/reservations").compactMap(OpenHold.init)
            .filter { $0.hasKey(withPrefix: Self.holdPrefix) }
        for hold in leftHolds {
            let allotment = hold.allotment.flatMap(Allotment.init) ?? .blocked
            for seat in hold.seats { keptSeats[seat] = allotment }
        }
    }

    private func terms(of name: String) -> AllotmentState? {
        allotments.first { $0.name == name }
    }

    /// The seats that a hold from this allotment could have, including public ones.
    private func freeSeats(of allotment: Allotment, code: String?) throws -> [String] {
        let query =
            "allotment=\(allotment.rawValue)" + (code.map { "&code=\(percentEncoded($0))" } ?? "")
        let map = try client.read("\(eventPath)/seatmap?consistency=linearizable&\(query)")
        return HallSeats(map.document ?? .null).states.filter { $1 == .available }.keys.sorted()
    }

    // MARK: seats

    /// Moves the orders' seats into the allotments. Returns the allotment of each order.
    func keep(_ orders: [SoldOrder], _ hall: HallSeats) throws -> [Allotment] {
        let homes = orders.map { order in
            let wereOnSale = order.tickets.allSatisfy {
                hall.states[$0.seat] == .available || keptSeats[$0.seat] == .onSale
            }
            return wereOnSale ? Allotment.onSale : .blocked
        }
        for allotment in Allotment.allCases {
            if homes.contains(allotment) {
                try open(allotment)
            } else if terms(of: allotment.rawValue) != nil, takesOrders {
                // This run doesn't need the allotment, but a new code stops an earlier run.
                try put(allotment.rawValue, ["code": .string(code)])
            }
        }
        for hold in leftHolds {
            do throws(CommandError) {
                _ = try client.sendWrite(
                    .delete, path("/reservations", hold.id))
            } catch {
                guard error.problem == .holdExpired else { throw error }
            }
        }
        for allotment in Allotment.allCases {
            let seats = zip(orders, homes).filter { $1 == allotment }.flatMap {
                $0.0.tickets.map(\.seat)
            }
            try block(seats, for: allotment)
        }
        return homes
    }

    private func open(_ allotment: Allotment) throws {
        try put(
            allotment.rawValue,
            [
                "code": .string(code), "opens_at": .string(WallTime(0).text), "closes_at": .null,
                "then": .null,
            ])
    }

    /// Keeps the seats of imported orders off sale if they are cancelled, until an import ends.
    func keepReturningSeats() throws {
        for allotment in Allotment.allCases where terms(of: allotment.rawValue) != nil {
            try open(allotment)
        }
    }

    /// Whether a later run has replaced this run's code.
    func isTakenOver() throws -> Bool {
        let now = try client.read(eventPath + "/allotments?consistency=linearizable").document
        return AllotmentState.all(in: now).contains { terms in
            guard Allotment(rawValue: terms.name) != nil else { return false }
            return ![code, self.terms(of: terms.name)?.code].contains(terms.code)
        }
    }

    /// Closes the allotments, unless they still keep seats of another import, which may be sold.
    /// Returns those seats.
    /// - Parameter imported: the seats that were imported, and may have come back since.
    func release(imported: Set<String>) throws -> [String] {
        let map = try client.read(eventPath + "/seatmap?consistency=linearizable").document
        let now = try ImportFence(client, event.document, HallSeats(map ?? .null))
        var left: [String] = []
        for allotment in Allotment.allCases {
            guard let terms = now.terms(of: allotment.rawValue), terms.closesAt == nil,
                terms.code == code
            else { continue }
            let seats = now.keptSeats.filter { $1 == allotment && !imported.contains($0) }.keys
            left += seats
            guard seats.isEmpty else { continue }
            try put(
                allotment.rawValue,
                [
                    // Any time in the past closes the allotment at once.
                    "closes_at": .string(WallTime(1_000).text),
                    "then": allotment == .onSale ? .string("public") : nil,
                ])
        }
        return left.sorted()
    }

    private func block(_ seats: [String], for allotment: Allotment) throws {
        for start in stride(from: 0, to: seats.count, by: SeatBlocks.seatsMax) {
            let body: JSONValue = .fields([
                "seat_ids": .texts(Array(seats[start...].prefix(SeatBlocks.seatsMax))),
                "blocked": .boolean(true), "allotment": .string(allotment.rawValue),
            ])
            _ = try client.sendWrite(.post, eventPath + "/blocks", body.bytes)
        }
    }

    private func put(_ name: String, _ terms: KeyValuePairs<String, JSONValue?>) throws {
        _ = try client.sendWrite(
            .put, eventPath + path("/allotments", name), JSONValue.fields(terms).bytes)
    }

    // MARK: paused events

    private var isPaused: Bool { event.status == .paused }
    private var takesOrders: Bool { event.status.isOnSaleOrPaused }

    /// Whether an interrupted import has resumed the event, and nobody has set `on_sale_at` since.
    private var isLeftResumed: Bool {
        let time = terms(of: Self.pauseRecord)?.closesAt
        return time != nil && time == event.onSaleAt
    }

    /// The event's own `on_sale_at`. Nil if its sale had no start time.
    private var originalOnSaleAt: String? {
        guard isLeftResumed else { return event.onSaleAt?.text }
        let stored = terms(of: Self.pauseRecord)?.code
        return stored == Self.codeForNoTime ? nil : stored
    }

    /// The latest `on_sale_at` that the event accepts.
    private var latestOnSaleAt: WallTime {
        event.offSaleAt.map { min(event.end, WallTime($0.rawValue - 1)) } ?? event.end
    }

    /// Throws if the event can't take orders, or if resuming it would let buyers in while it is
    /// meant to be paused.
    func checkEvent(at now: WallTime) throws(CommandError) {
        let id = event.id
        let status = event.status
        guard takesOrders else {
            throw CommandError("the event is \(status), so it takes no orders")
        }
        guard !event.isCancellationScheduled else {
            throw CommandError(
                "the event is about to be cancelled; first run `holdfast event cancel \(id) --undo`"
            )
        }
        // Resuming is a risk only if the event is paused and its sale hasn't ended.
        guard isPaused else { return }
        if let offSaleAt = event.offSaleAt, offSaleAt <= now { return }
        let soon = now + .seconds(3_600)
        let reason = "the import has to resume the paused event, and buyers could then buy"
        guard soon < latestOnSaleAt else {
            throw CommandError(
                "\(reason), because its sale can't be postponed; first run "
                    + "`holdfast event set \(id) --on-sale none --off-sale \(now.text)`")
        }
        for terms in allotments where terms.hasFreeSeats && Allotment(rawValue: terms.name) == nil {
            let opensSoon = terms.opensAt.map { $0 < soon } ?? false
            let hasClosed = terms.closesAt.map { $0 <= now } ?? false
            guard opensSoon, !hasClosed else { continue }
            throw CommandError(
                "\(reason) from an open allotment; first run "
                    + "`holdfast event allot "
                    + shellLine(positionals: [id, terms.name], options: ["--opens-at", "none"])
                    + "`")
        }
    }

    /// Lets the import hold seats of a paused event.
    func resume() throws {
        guard isPaused else { return }
        let time = isLeftResumed ? event.document["on_sale_at"] : .string(latestOnSaleAt.text)
        let storedTime = originalOnSaleAt ?? Self.codeForNoTime
        try put(Self.pauseRecord, ["code": .string(storedTime), "closes_at": time])
        try patch(["status": .string(APIEventStatus.onSale.description), "on_sale_at": time])
    }

    /// Undoes `resume`, also that of an earlier run.
    func restorePause(hasResumed: Bool) throws {
        guard isLeftResumed || isPaused && hasResumed else { return }
        try patch([
            "status": .string(APIEventStatus.paused.description),
            "on_sale_at": originalOnSaleAt.map(JSONValue.string) ?? JSONValue.null,
        ])
        try put(Self.pauseRecord, ["code": .null, "closes_at": .null])
    }

    private func patch(_ fields: KeyValuePairs<String, JSONValue?>) throws {
        _ = try client.sendWrite(.patch, eventPath, JSONValue.fields(fields).bytes)
    }
}
