import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// A lost order that is to be sold again, with everything that the new hold and commit need.
struct Booking {
    let order: OrderState
    /// If the lost order was an exchange, the cluster's order whose seats it replaces.
    let former: OrderState?
    /// The payment's reference.
    let reference: String
    let seller: Seller?

    /// The seats to set aside. A seat that is in both orders of an exchange is left out, because it
    /// stays with the old order until the exchange is made.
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

/// After a restore, keeps the seats of lost orders from the public, and sells them to their buyers
/// again. It keeps them in an allotment, which is a named set of seats that only a buyer with the
/// allotment's code can hold.
///
/// A booked seat can't change its allotment. So if a lost order's seats belong to one of the
/// organizer's allotments, `--apply` sells the whole order from there, and its seats later return
/// there.
///
/// For example, a lost order has A-1, which is in the presale `fans`, and A-2, which was on general
/// sale. Both seats are put into `fans` and sold from there. An order with only A-2 is sold from
/// the allotment `repair`.
struct SeatKeeper {
    private struct Allotment {
        let name: String
        let code: String?
    }

    /// The allotment of `--apply`, which is closed when the repair ends.
    static let defaultAllotment = "repair"
    /// The allotment that is used if the repair can't sell from the organizer's own allotment. Its
    /// seats never go on general sale.
    private static let asideAllotment = "repair-aside"
    static let contestedNote = "unclear: somebody is buying the seats. Compare again later"
    /// Marks the repair's holds, so that the next run can release those that a crash has left.
    private static let holdPrefix = "repair_"

    private let client: OrganizerClient
    private let allotment: String
    private let input: Comparison.Input
    private let asideCode = SeatKeeper.randomCode()
    /// The organizer's allotment that each seat belongs to, by event and seat.
    private var homes: [String: [String: Allotment]] = [:]
    /// The code of the repair's allotment, by event.
    private(set) var codes: [String: String] = [:]
    /// The seats that were set aside, each as `[event, seat]`.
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
        } catch let failure as CommandError where failure.problem == .seatsUnavailable {
            // The seats may be held for a wish (a buyer on the waiting list), because a restore
            // keeps such offers. If a lost order has the seats, the offer was paid for or had
            // ended, so it is released. That is only done in a paused sale, because in an open sale
            // the seats would go to the next wish.
            let isPaused = books.events[event]?.status == .paused
            try releaseHolds(of: event) { hold in
                isPaused && hold.isOffer && hold.seats.contains(where: seats.contains)
            }
            try block.take(with: client, secretFile: nil)
        }
        keptSeats.formUnion(seats.map { [event, $0] })
    }

    /// Finds the organizer's allotment of each seat, from the event's log and its lost changes.
    /// Leaves out allotments whose seats have gone on general sale.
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
        let (known, now) = (try allotments(of: event), SystemClock.wallNow())
        return edits.seats.compactMapValues { last -> Allotment? in
            guard case .allotted(let name) = last.use else { return nil }
            let terms = known.first { $0.name == name }
            if terms?.goesPublic == true, let end = terms?.closesAt, end < now { return nil }
            return Allotment(name: name, code: terms?.code)
        }
    }

    /// The allotment from which to sell the order again.
    private func home(of order: OrderState) throws -> Allotment {
        guard let home = order.listedSeats.compactMap({ homes[order.event]?[$0] }).first else {
            return Allotment(name: allotment, code: codes[order.event])
        }
        // Unless `RepairLock` keeps shops out, others could buy the seats from the organizer's
        // allotment.
        return try input.lock.covers(order.event) ? home : openAside(in: order.event)
    }

    private func openAside(in event: String) throws -> Allotment {
        let start = JSONValue.string(WallTime(0).text)
        let terms: JSONValue = .fields(["code": .string(asideCode), "opens_at": start])
        try put(terms, in: event, name: Self.asideAllotment)
        return Allotment(name: Self.asideAllotment, code: asideCode)
    }

    /// Creates the repair's allotment, and releases holds that an earlier run has left. The
    /// allotment needs a code, because buyers may guess its name.
    private mutating func open(_ event: String) throws {
        guard codes[event] == nil else { return }
        let existingCode = try existingAllotment(in: event)?.code
        let code = existingCode ?? Self.randomCode()
        if allotment == Self.defaultAllotment {
            // It opens before the sale, because the lost order may have been from a presale.
            let start = JSONValue.string(WallTime(0).text)
            let terms: JSONValue = .fields([
                "code": .string(code), "opens_at": start, "closes_at": .null, "then": .null,
            ])
            try put(terms, in: event)
        } else if existingCode == nil {
            try put(.fields(["code": .string(code)]), in: event)
        }
        if existingCode != nil {
            try releaseHolds(of: event) { $0.hasKey(withPrefix: Self.holdPrefix) }
        }
        codes[event] = code
    }

    /// Puts the free seats of the repair's own allotment on sale, and those that come back later.
    func close(in event: String) throws {
        guard allotment == Self.defaultAllotment, let terms = try existingAllotment(in: event),
            !terms.goesPublic
        else { return }
        // Any time in the past closes the allotment at once.
        let end = JSONValue.string(WallTime(1_000).text)
        try put(.fields(["closes_at": end, "then": .string("public")]), in: event)
    }

    private func existingAllotment(in event: String) throws -> AllotmentState? {
        try allotments(of: event).first { $0.name == allotment }
    }

    private func allotments(of event: String) throws -> [AllotmentState] {
        AllotmentState.all(in: try client.readIfKnown(path("/events", event, "/allotments")))
    }

    private func put(_ terms: JSONValue, in event: String, name: String? = nil) throws {
        let target = path("/events", event, path("/allotments", name ?? allotment))
        _ = try client.sendWrite(.put, target, terms.bytes)
    }

    private func releaseHolds(of event: String, _ isWanted: (OpenHold) -> Bool) throws {
        let holds = try client.list(path("/events", event, "/reservations"))
        for hold in holds.compactMap(OpenHold.init) where isWanted(hold) {
            _ = try client.sendWrite(.delete, path("/reservations", hold.id))
        }
    }

    /// Holds the kept seats with the prices, ticket types and names of the lost order. This is the
    /// only request of a repair that needs an open sale.
    func hold(_ booking: Booking, seconds: Int64?) throws -> NewHold {
        let home = try self.home(of: booking.order)
        do {
            return try hold(booking, from: home, seconds: seconds)
        } catch let failure as CommandError
            where home.name != allotment
            && [.notOnSale, .admissionRequired].contains(failure.problem)
        {
            // The organizer's allotment doesn't admit this hold, so sell from
            // `asideAllotment`.
            return try hold(booking, from: try openAside(in: booking.order.event), seconds: seconds)
        }
    }

    private func hold(_ booking: Booking, from home: Allotment, seconds: Int64?) throws -> NewHold {
        let order = booking.order
        if homes[order.event]?.isEmpty == false, !booking.seatsToKeep.isEmpty {
            // Move the seats into this order's allotment. An earlier order with some of the same
            // seats may have been sold from another allotment, and returned them there.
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
            "client_reservation_id": .string(Self.holdPrefix + Self.randomCode()),
            "user_id": .string(order.user), "seat_ids": .texts(order.listedSeats),
            "allotment": .string(home.name), "code": home.code.map(JSONValue.string),
            "ttl_seconds": seconds.map(JSONValue.integer), "reference": order.reference,
            "metadata": order.metadata, "holder": order.holder.details?.json, "exchange": exchange,
        ])
        let body = JSONValue.object(members + Booking.fields(of: order.fares))
        let target = path("/events", order.event, "/reservations")
        return NewHold(try client.sendWrite(.post, target, body.bytes).document)
    }

    /// Books the hold with the lost payment's method and reference, in its seller's name.
    func commit(_ hold: NewHold, as booking: Booking) throws {
        let order = booking.order
        let paid: JSONValue = .fields([
            "method": .string((order.payment?.method ?? .card).description),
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

    private static func randomCode() -> String { Hex.encode(SecureRandom.bytes(count: 8)) }
}
