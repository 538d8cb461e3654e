import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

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

    /// Marks the repair's holds, so that the next run can release those that a crash has left.
    private static let holdPrefix = "repair_"

    private let client: OrganizerClient
    private let allotment: String
    private let lock: RepairLock
    private let asideCode = SeatKeeper.randomCode()
    private var eventsWithAside: Set<String> = []
    /// The organizer's allotment that each seat belongs to, by event and seat.
    private var homes: [String: [String: Allotment]] = [:]
    /// The code of the repair's allotment, by event.
    private(set) var codes: [String: String] = [:]
    /// The seats that were set aside, each as `[event, seat]`.
    private var keptSeats: Set<[String]> = []

    init(_ client: OrganizerClient, allotment: String, lock: RepairLock) {
        self.client = client
        self.allotment = allotment
        self.lock = lock
    }

    /// Puts the free seats of an event's bookings into the allotment, where they return to after a
    /// cancellation.
    /// - Returns: the ids of the orders whose seats somebody is buying.
    mutating func keep(_ bookings: [Booking], in event: String, _ comparison: Comparison) throws
        -> [String]
    {
        let books = comparison.books
        try open(event)
        if homes[event] == nil { homes[event] = try findHomes(in: event, comparison) }
        var seatsByAllotment: [String: [String]] = [:]
        var listed: Set<String> = []
        for booking in bookings {
            let seats = booking.seatsToKeep.filter {
                books.owners[[event, $0]] == nil && !keptSeats.contains([event, $0])
                    && listed.insert($0).inserted
            }
            guard !seats.isEmpty else { continue }
            seatsByAllotment[try home(of: booking.order).name, default: []] += seats
        }
        do {
            for (name, seats) in seatsByAllotment.sorted(by: { $0.key < $1.key }) {
                for part in seats.chunks(of: Step.blockedSeatsMax) {
                    try put(part, of: event, into: name, books)
                }
            }
            return []
        } catch let failure as CommandError
            where failure.problem == .seatsUnavailable
            || failure.isRefusal && bookings.contains(where: \.isFromCharge)
        {
            // One taken or unknown seat fails the whole request, so find its order by halving.
            if bookings.count == 1, bookings[0].isFromCharge {
                try keepEachSeat(of: bookings[0], books)
                return []
            }
            guard bookings.count > 1 else { return bookings.map(\.order.id) }
            return try bookings.chunks(of: (bookings.count + 1) / 2).flatMap {
                try keep($0, in: event, comparison)
            }
        }
    }

    private mutating func put(
        _ seats: [String], of event: String, into name: String, _ books: ClusterBooks
    ) throws {
        let block = Step.block(event, seats, .allotted(name))
        do {
            try block.take(with: client)
        } catch let failure as CommandError where failure.problem == .seatsUnavailable {
            // The seats may be held for a wish (a buyer on the waiting list), because a restore
            // keeps such offers. If a lost order has the seats, the offer was paid for or had
            // ended, so it is released. That is only done in a paused sale, because in an open sale
            // the seats would go to the next wish. The hold of a failed order is released too,
            // because an earlier run may have been killed halfway through `Step.release`.
            let isPaused = books.events[event]?.status == .paused
            try releaseHolds(of: event) { hold in
                guard isPaused, hold.seats.contains(where: seats.contains) else { return false }
                let hasOrder = books.orders.values.contains { $0.hold == hold.id }
                return hold.isOffer || hasOrder && lock.covers(event)
            }
            try block.take(with: client)
        }
        keptSeats.formUnion(seats.map { [event, $0] })
    }

    /// Keeps what it can of a charge's seats, which may be misspelt or held by somebody. The
    /// booking's hold then gets the cluster's reason.
    private mutating func keepEachSeat(of booking: Booking, _ books: ClusterBooks) throws {
        let name = try home(of: booking.order).name
        for seat in booking.seatsToKeep {
            _ = try orRefusal { try put([seat], of: booking.order.event, into: name, books) }
        }
    }

    /// Takes the kept seats of the charges that aren't booked off sale for good. They may have been
    /// kept in the organizer's presale, whose buyers could have them.
    mutating func setAsideUnbookedCharges(in event: String, _ comparison: Comparison) throws {
        guard allotment == OwnAllotment.usual else { return }
        let named = comparison.bookings.filter { $0.isFromCharge && $0.order.event == event }
        let seats = Set(named.flatMap(\.seatsToKeep)).filter {
            keptSeats.contains([event, $0]) && comparison.books.owners[[event, $0]] == nil
        }
        for part in seats.sorted().chunks(of: Step.blockedSeatsMax) {
            try put(part, of: event, into: try openAside(in: event).name, comparison.books)
        }
    }

    /// Finds the organizer's allotment of each seat. Leaves out allotments whose seats have gone on
    /// general sale.
    private func findHomes(in event: String, _ comparison: Comparison) throws -> [String: Allotment]
    {
        guard allotment == OwnAllotment.usual else { return [:] }
        let known = try allotments(of: event)
        let now = SystemClock.wallNow()
        return comparison.allotmentsOfSeats(in: event).compactMapValues { name -> Allotment? in
            let terms = known.first { $0.name == name }
            if terms?.goesPublic == true, let end = terms?.closesAt, end < now { return nil }
            return Allotment(name: name, code: terms?.code)
        }
    }

    /// The allotment from which to sell the order again.
    private mutating func home(of order: OrderState) throws -> Allotment {
        guard let home = order.listedSeats.compactMap({ homes[order.event]?[$0] }).first else {
            return Allotment(name: allotment, code: codes[order.event])
        }
        // Unless `RepairLock` keeps shops out, others could buy the seats from the organizer's
        // allotment.
        return try lock.covers(order.event) ? home : openAside(in: order.event)
    }

    private mutating func openAside(in event: String) throws -> Allotment {
        if !eventsWithAside.contains(event) {
            let start = JSONValue.string(WallTime(0).text)
            let terms: JSONValue = .fields(["code": .string(asideCode), "opens_at": start])
            try put(terms, in: event, name: OwnAllotment.aside)
            eventsWithAside.insert(event)
        }
        return Allotment(name: OwnAllotment.aside, code: asideCode)
    }

    /// Creates the repair's allotment, and releases holds that an earlier run has left. The
    /// allotment needs a code, because buyers may guess its name.
    private mutating func open(_ event: String) throws {
        guard codes[event] == nil else { return }
        let existingCode = try existingAllotment(in: event)?.code
        let code = existingCode ?? Self.randomCode()
        if allotment == OwnAllotment.usual {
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
        guard allotment == OwnAllotment.usual, let terms = try existingAllotment(in: event),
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

    /// Holds the kept seats of an event's bookings with the prices, ticket types and names of the
    /// lost orders. This is the only request of a repair that needs an open sale.
    mutating func hold(_ bookings: [Booking], in event: String, seconds: Int64?) throws
        -> [Result<NewHold, CommandError>]
    {
        let hasHomes = homes[event]?.isEmpty == false
        func hold(_ jobs: [(Booking, Allotment)]) throws -> [Result<NewHold, CommandError>] {
            try client.inParallel(jobs) { job, client in
                let (booking, home) = job
                let first = try orRefusal { try Self.hold(booking, from: home, seconds, client) }
                guard hasHomes, first.refusal?.problem == .seatsUnavailable else { return first }
                // An earlier order with some of the same seats may have been sold from another
                // allotment, and returned them there. Move them into this order's allotment.
                return try orRefusal {
                    let block = Step.block(event, booking.seatsToKeep, .allotted(home.name))
                    try block.take(with: client)
                    return try Self.hold(booking, from: home, seconds, client)
                }
            }
        }
        let jobs = try bookings.map { ($0, try home(of: $0.order)) }
        var results = try hold(jobs)
        // If the organizer's allotment doesn't admit a hold, sell from another.
        let barred = jobs.indices.filter {
            jobs[$0].1.name != allotment
                && [.notOnSale, .admissionRequired].contains(results[$0].refusal?.problem)
        }
        let retried = try hold(try barred.map { (bookings[$0], try openAside(in: event)) })
        for (index, result) in zip(barred, retried) { results[index] = result }
        return results
    }

    private static func hold(
        _ booking: Booking, from home: Allotment, _ seconds: Int64?, _ client: OrganizerClient
    ) throws -> NewHold {
        let members = JSONValue.members([
            // The key of a hold that has ended can't be used again.
            "client_reservation_id": .string(Self.holdPrefix + Self.randomCode()),
            "allotment": .string(home.name), "code": home.code.map(JSONValue.string),
            "ttl_seconds": seconds.map(JSONValue.integer),
        ])
        let body = JSONValue.object(members + booking.holdFields)
        let target = path("/events", booking.order.event, "/reservations")
        return NewHold(try client.sendWrite(.post, target, body.bytes).document)
    }

    /// Books the hold with the lost payment's method and reference, in its seller's name.
    static func commit(_ hold: NewHold, as booking: Booking, _ client: OrganizerClient) throws {
        let order = booking.order
        var hold = hold
        if booking.isFromCharge, hold.amount != order.amount {
            let body = JSONValue.object(Booking.fields(of: booking.shares(at: hold.fares))).bytes
            hold = NewHold(
                try client.sendWrite(.patch, path("/reservations", hold.id), body).document)
        }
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
