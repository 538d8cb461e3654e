import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// A lost order, as it is sold again.
struct Booking {
    let order: OrderState
    /// The cluster's order whose seats it replaces.
    let former: OrderState?
    /// The payment's reference.
    let reference: String
    let seller: Seller?

    /// A seat on both sides of an exchange stays with the old order until the exchange is made.
    var seatsToKeep: [String] {
        guard former?.event == order.event, let old = order.exchange?.seats else {
            return order.listedSeats
        }
        return order.listedSeats.filter { !old.contains($0) }
    }

    func text(isKept: Bool) -> String {
        let start = isKept ? "honour: the seats are kept" : "honour"
        if order.isPayLater { return "\(start), as a reservation" }
        let terms = order.exchange.map {
            ", in exchange for \($0.seats.joined(separator: " ")) of \(former?.id ?? $0.order)"
        }
        return start + (isKept ? "" : " or refund") + (terms ?? "")
    }

    /// The `tickets` and `amounts` that give seats their types and prices.
    static func fields(of fares: [OrderState.Fare]) -> [JSONValue.Member] {
        let types = fares.compactMap { fare in
            fare.ticketType.map { JSONValue.Member(fare.seat, .string($0)) }
        }
        let amounts = fares.compactMap { fare in
            fare.amount.map { JSONValue.Member(fare.seat, .integer($0)) }
        }
        return [("tickets", types), ("amounts", amounts)].filter { !$1.isEmpty }
            .map { JSONValue.Member($0, .object($1)) }
    }
}

/// Keeps the seats of lost orders in an allotment, and sells them to their buyers again.
///
/// A booked seat can't change its allotment. So if an order's seats belong to one of the
/// organizer's, `--apply` sells the whole order from there, and its seats later return there.
struct SeatKeeper {
    struct Hold {
        let id: String
        let amount: Int64
    }

    private struct Allotment {
        let name: String
        let code: String?
    }

    /// The allotment of `--apply`, which is closed when the repair ends.
    static let defaultAllotment = "repair"
    /// Takes the place of an organizer's allotment that the repair can't use. It never goes public.
    private static let asideAllotment = "repair-aside"
    static let contestedNote = "unclear: somebody is buying the seats. Compare again later"
    /// Marks the repair's holds, so that the next run can release those that a crash has left.
    private static let holdPrefix = "repair_"

    private let client: OrganizerClient
    private let allotment: String
    private let input: Comparison.Input
    private let asideCode = SeatKeeper.randomWord()
    /// The organizer's allotments that seats belong to, by event and seat.
    private var homes: [String: [String: Allotment]] = [:]
    /// The allotment's codes, by event.
    private(set) var codes: [String: String] = [:]
    /// By event and seat.
    private var keptSeats: Set<[String]> = []

    init(_ client: OrganizerClient, allotment: String, _ input: Comparison.Input) {
        (self.client, self.allotment, self.input) = (client, allotment, input)
    }

    /// The allotments that this repair or an earlier one has made.
    static func ownAllotments(with named: String?) -> [String] {
        [named, defaultAllotment, asideAllotment].compactMap(\.self)
    }

    /// Puts the booking's free seats into the allotment, where they return to after a cancellation.
    mutating func keep(_ booking: Booking, _ books: ClusterBooks) throws {
        let event = booking.order.event
        try open(event)
        if homes[event] == nil { homes[event] = try findHomes(in: event, books) }
        let seats = booking.seatsToKeep.filter {
            books.owners[[event, $0]] == nil && !keptSeats.contains([event, $0])
        }
        guard !seats.isEmpty else { return }
        let name = try home(of: booking.order).name
        let block = Step.block(event, seats, .allotted(name))
        do {
            try block.take(with: client, secretFile: nil)
        } catch let failure as CommandFailure where failure.problemCode == "seats_unavailable" {
            // A restore keeps offers. An offer for a lost order's seats was paid for, or had ended.
            // While the sale is open, its seats would go to the next wish.
            let isPaused = books.events[event]?.status == "paused"
            try releaseHolds(of: event) { key, held in
                isPaused && key.hasPrefix("wish_") && held.contains(where: seats.contains)
            }
            try block.take(with: client, secretFile: nil)
        }
        keptSeats.formUnion(seats.map { [event, $0] })
    }

    /// Follows the event's log and its lost changes. Leaves out allotments that have gone public.
    private func findHomes(in event: String, _ books: ClusterBooks) throws -> [String: Allotment] {
        guard allotment == Self.defaultAllotment else { return [:] }
        let ids = [event] + books.replacements.filter { $0.value == event }.map(\.key)
        var blocks = ids.flatMap { input.shop.blocks[$0] ?? [] }
        for entry in try books.log(of: event) {
            if let edit = entry.edit { blocks.append((edit, entry.at)) }
        }
        let own = Self.ownAllotments(with: nil).map(SeatUse.allotted)
        var edits = EventEdits()
        for (edit, at) in blocks.sorted(by: { $0.at < $1.at }) {
            if case .seats(_, let use) = edit, !own.contains(use) { edits.record(edit, at: at) }
        }
        let (known, now) = (try allotments(of: event), SystemClock.wallNow().text)
        return edits.seats.compactMapValues { last -> Allotment? in
            guard case .allotted(let name) = last.use else { return nil }
            let terms = known.first { $0["allotment"]?.text == name }
            let closesAt: String = terms?["closes_at"]?.text ?? now
            if terms?.value("then") != nil, closesAt < now { return nil }
            return Allotment(name: name, code: terms?["code"]?.text)
        }
    }

    /// The allotment from which to sell the order again.
    private func home(of order: OrderState) throws -> Allotment {
        guard let home = order.listedSeats.compactMap({ homes[order.event]?[$0] }).first else {
            return Allotment(name: allotment, code: codes[order.event])
        }
        // Only the lock keeps out the others who may buy from it.
        return try input.lock.covers(order.event) ? home : openAside(in: order.event)
    }

    private func openAside(in event: String) throws -> Allotment {
        let start = JSONValue.string(WallTime(0).text)
        let terms: JSONValue = .fields(["code": .string(asideCode), "opens_at": start])
        try put(terms, in: event, name: Self.asideAllotment)
        return Allotment(name: Self.asideAllotment, code: asideCode)
    }

    /// Buyers may guess an allotment's name, so it needs a code.
    private mutating func open(_ event: String) throws {
        guard codes[event] == nil else { return }
        let present = try present(in: event)?["code"]?.text
        let code = present ?? Self.randomWord()
        if allotment == Self.defaultAllotment {
            // It opens before the sale, because the lost order may have been from a presale.
            let start = JSONValue.string(WallTime(0).text)
            let terms: JSONValue = .fields([
                "code": .string(code), "opens_at": start, "closes_at": .null, "then": .null,
            ])
            try put(terms, in: event)
        } else if present == nil {
            try put(.fields(["code": .string(code)]), in: event)
        }
        if present != nil {
            try releaseHolds(of: event) { key, _ in key.hasPrefix(Self.holdPrefix) }
        }
        codes[event] = code
    }

    /// Puts the free seats of the repair's own allotment on sale, and those that come back later.
    func close(in event: String) throws {
        guard allotment == Self.defaultAllotment, let present = try present(in: event),
            present.value("then") == nil
        else { return }
        let end = JSONValue.string(WallTime(1_000).text)
        try put(.fields(["closes_at": end, "then": .string("public")]), in: event)
    }

    private func present(in event: String) throws -> JSONValue? {
        try allotments(of: event).first { $0["allotment"]?.text == allotment }
    }

    private func allotments(of event: String) throws -> [JSONValue] {
        try client.readIfKnown(path("/events", event, "/allotments"))?.list("data") ?? []
    }

    private func put(_ terms: JSONValue, in event: String, name: String? = nil) throws {
        let target = path("/events", event, path("/allotments", name ?? allotment))
        _ = try client.sendWrite(.put, target, terms.bytes)
    }

    /// - Parameter isWanted: gets a hold's `client_reservation_id` and its seats.
    private func releaseHolds(of event: String, _ isWanted: (String, [String]) -> Bool) throws {
        for hold in try client.list(path("/events", event, "/reservations"))
        where hold["status"]?.text == "held"
            && isWanted(hold["client_reservation_id"]?.text ?? "", hold.seatIDs)
        {
            _ = try client.sendWrite(.delete, path("/reservations", hold["hold_id"]?.text ?? ""))
        }
    }

    /// Holds the kept seats with the prices, ticket types and names of the lost order. This is the
    /// only request of a repair that needs an open sale.
    func hold(_ booking: Booking, seconds: Int64?) throws -> Hold {
        let home = try self.home(of: booking.order)
        do {
            return try hold(booking, from: home, seconds: seconds)
        } catch let failure as CommandFailure
            where home.name != allotment
            && ["not_on_sale", "admission_required"].contains(failure.problemCode)
        {
            return try hold(booking, from: try openAside(in: booking.order.event), seconds: seconds)
        }
    }

    private func hold(_ booking: Booking, from home: Allotment, seconds: Int64?) throws -> Hold {
        let order = booking.order
        if homes[order.event]?.isEmpty == false, !booking.seatsToKeep.isEmpty {
            // An earlier order with some of these seats may have been sold from another allotment.
            let block = Step.block(order.event, booking.seatsToKeep, .allotted(home.name))
            try block.take(with: client, secretFile: nil)
        }
        let exchange = booking.former.map {
            JSONValue.fields([
                "order_id": .string($0.id), "seat_ids": .texts(order.exchange?.seats ?? []),
            ])
        }
        let members = JSONValue.members([
            // The key of a hold that has ended can't be used again.
            "client_reservation_id": .string(Self.holdPrefix + Self.randomWord()),
            "user_id": .string(order.user), "seat_ids": .texts(order.listedSeats),
            "allotment": .string(home.name), "code": home.code.map(JSONValue.string),
            "ttl_seconds": seconds.map(JSONValue.integer), "reference": order.reference,
            "metadata": order.metadata, "holder": order.holder.details, "exchange": exchange,
        ])
        let body = JSONValue.object(members + Booking.fields(of: order.fares))
        let target = path("/events", order.event, "/reservations")
        let hold = try client.sendWrite(.post, target, body.bytes).document
        return Hold(id: hold?["hold_id"]?.text ?? "", amount: hold?["amount"]?.integer ?? 0)
    }

    /// Books the hold with the lost payment's method and reference, in its seller's name.
    func commit(_ hold: Hold, as booking: Booking) throws {
        let order = booking.order
        let paid: JSONValue = .fields([
            "method": .string(order.payment?.method ?? "card"),
            "reference": .string(booking.reference), "amount": .integer(max(0, hold.amount)),
            "currency": .string(order.currency.code),
        ])
        let isPaid = !order.isPayLater && (hold.amount > 0 || order.payment?.isExternal == true)
        let body: JSONValue = .fields([
            "idempotency_key": .string(hold.id), "paid": isPaid ? paid : nil,
            "paying": order.isPayLater ? .fields(["reservation": .boolean(true)]) : nil,
        ])
        _ = try client.sendWrite(
            .post, path("/reservations", hold.id, "/commit"), body.bytes,
            headers: booking.seller?.headers ?? [])
    }

    private static func randomWord() -> String { Hex.encode(SecureRandom.bytes(count: 8)) }
}
