import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// The body of `POST /events/{id}/reservations`, which holds seats for a user for a limited time.
/// It either names the seats in `seat_ids`, or lets the cluster choose them with `pick`.
struct HoldBody: RequestBody {
    let seatsMax: Int
    /// `client_reservation_id`, which is the hold's idempotency key.
    private(set) var key = SharedText.empty
    private(set) var user = SharedText.empty
    private(set) var seats: InlineTexts?
    private(set) var pick: PickBody?
    private(set) var exchange: ExchangeBody?
    /// The core checks it against the event's limits.
    private(set) var ttlSeconds: UInt32?
    /// Prices that a seller sets for single seats, in minor units.
    private(set) var amounts: [String: Int64]?
    private(set) var allotment = AllotmentFields()
    /// The id that proves the buyer's place in the waiting room. It has nothing to do with
    /// `tickets`.
    private(set) var ticket: String?
    /// The ticket type for each seat, such as `child`.
    private(set) var tickets: [String: String]?
    /// The hold whose seats the new one takes over.
    private(set) var replaces: String?
    private(set) var annotations = AnnotationFields()

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("client_reservation_id", &key, SharedIDKind())
        fields.userID(&user)
        fields.optional("seat_ids", &seats, InlineSeatsKind(countMax: seatsMax))
        fields.optional("pick", &pick, .object(PickBody(seatsMax: seatsMax), .pick))
        fields.optional("exchange", &exchange, .object(ExchangeBody(seatsMax: seatsMax), .exchange))
        fields.nullable("ttl_seconds", &ttlSeconds, IntegerKind(1...UInt32.max))
        fields.nullable("amounts", &amounts, AmountsKind())
        allotment.visit(&fields)
        fields.nullable("queue_ticket", &ticket, .string)
        fields.nullable("tickets", &tickets, TicketsKind())
        annotations.visit(&fields)
        fields.nullable("replaces", &replaces, .text(.id(HoldID.self)))
    }

    func check() throws(Problem) {
        if let replaces { return try check(replacing: replaces) }
        guard seats != nil || pick != nil else { throw .invalid("seat_ids", "is missing") }
        guard seats == nil || pick == nil else {
            throw .unprocessable("pick", "can't be combined with seat_ids")
        }
        guard allotment.code == nil || allotment.name != nil else {
            throw .unprocessable("code", "needs an allotment")
        }
        if tickets != nil, let ticketsProblem { throw ticketsProblem }
        guard let amounts else { return }
        let seats = seats?.wrappedValue ?? []
        // Reject an amount for a seat that wasn't requested. There may be thousands of amounts but
        // few seats, so first check cheaply whether there can be such an amount.
        let mayNameOtherSeats =
            amounts.count > seats.count || !seats.allSatisfy { amounts[$0] != nil }
        guard mayNameOtherSeats, let seat = amounts.keys.filter({ !seats.contains($0) }).min()
        else { return }
        throw .unprocessable("amounts.\(seat)", "is not one of the requested seats")
    }

    /// The replaced hold decides everything but the user and the annotations.
    private func check(replacing hold: String) throws(Problem) {
        guard HoldID(hold) != nil else { throw .unprocessable("replaces", "is not a hold's id") }
        let others = [
            ("pick", pick != nil), ("exchange", exchange != nil), ("amounts", amounts != nil),
            ("ttl_seconds", ttlSeconds != nil), ("allotment", allotment.name != nil),
            ("code", allotment.code != nil), ("tickets", tickets != nil),
        ]
        guard let (name, _) = others.first(where: \.1) else { return }
        throw .unprocessable(name, "can't be combined with replaces")
    }

    /// Why `tickets` doesn't fit the requested seats. Nil if it does.
    private var ticketsProblem: Problem? {
        let seats = seats?.wrappedValue ?? []
        guard let seat = tickets?.keys.filter({ !seats.contains($0) }).min() else { return nil }
        let rule =
            pick == nil
            ? "is not one of the requested seats"
            : "can't be combined with pick; send it in a PATCH"
        return .unprocessable("tickets.\(seat)", rule)
    }

    /// Nil for most holds, which only ask for seats by name.
    /// - Parameter mayChangeHands: whether the order in `exchange` may belong to another user than
    ///   the new hold.
    func options(mayChangeHands: Bool) -> NewHoldOptions? {
        guard
            pick != nil || exchange != nil || allotment.name != nil || tickets != nil
                || replaces != nil
        else {
            return nil
        }
        var options = NewHoldOptions()
        options.pick = pick?.pick
        options.category = pick?.category?.visible
        options.replaced = replaces.flatMap { HoldID($0) }
        options.allotment = allotment.key
        options.sections = pick?.sections ?? []
        options.exchange = exchange.flatMap { exchange in
            OrderID(exchange.order).map { ($0, exchange.seats) }
        }
        options.mayChangeHands = mayChangeHands
        options.tickets = tickets ?? [:]
        return options
    }
}

/// `"amounts": {"STALLS-A-1": 2500}`
struct AmountsKind: FieldKind {
    var schema: Schema { .map(to: .price) }

    func read(_ body: inout BodyReader) throws(JSONError) -> [String: Int64] {
        var amounts: [String: Int64] = [:]
        try body.json.beginObject()
        while let seat = try body.json.nextKey() {
            let seat = seat.text
            try body.json.refuseDuplicate(amounts[seat])
            amounts[seat] = try body.json.integer(in: 0...SectionPrice.amountMax)
        }
        return amounts
    }
}

extension Request {
    var seatsPerHoldMax: Int {
        (incoming.isBySeller ? configuration.sellerSeatsPerRequestMax : nil)
            ?? configuration.seatsPerRequestMax
    }

    mutating func newHold(_ random: () -> UInt128) throws(Problem) -> WriteOperation {
        let event: EventID = try id(.event)
        let hold = try body(HoldBody(seatsMax: seatsPerHoldMax))
        if hold.amounts != nil { try incoming.requireSeller("amounts") }
        if hold.exchange != nil { try incoming.requireSeller("exchange") }
        if hold.replaces != nil { try incoming.requireSeller("replaces") }
        if hold.replaces != nil || hold.pick?.category != nil { incoming.level = .v16 }
        var new = NewHold(
            event: event, user: try incoming.user(named: hold.user), key: hold.key,
            seats: hold.seats ?? InlineTexts(),
            ttlSeconds: hold.ttlSeconds, amounts: hold.amounts,
            options: hold.options(mayChangeHands: incoming.isByOrganizer),
            holdBits: incoming.provenance.mark(random()))
        if let order = new.options?.exchange?.order {
            try configuration.requireOwnGroup(order.group)
        }
        new.ticket = try incoming.ticket(inBody: hold.ticket, for: event)
        if hold.annotations.areGiven { new.annotations = hold.annotations.additions }
        new.isBySeller = incoming.isBySeller
        return .hold(new)
    }
}

extension NamedSchema {
    static let newHold = NamedSchema(
        "HoldRequest",
        examples: [
            (
                "two_seats",
                #"""
                {"client_reservation_id": "7d1f63c0-6a55", "user_id": "u-1",
                 "seat_ids": ["STALLS-A-1", "STALLS-A-2"]}
                """#
            ),
            (
                "best_two",
                #"""
                {"client_reservation_id": "9a2c11d4-0b71", "user_id": "u-1",
                 "pick": {"quantity": 2, "price_max": 6000}}
                """#
            ),
        ]
    ) {
        HoldBody(seatsMax: $0.seatsOfAnyRequestMax).schema.withEither(
            "seat_ids", "pick", unless: "replaces")
    }

    static let pick = NamedSchema("Pick") {
        PickBody(seatsMax: $0.seatsOfAnyRequestMax).sharedSchema
    }
    static let exchange = NamedSchema("Exchange") {
        ExchangeBody(seatsMax: $0.seatsOfAnyRequestMax).schema
    }
}

/// The object `exchange` of a hold, which names the seats of an order that the held seats replace:
/// `{"order_id", "seat_ids"}`.
struct ExchangeBody: RequestBody {
    let seatsMax: Int
    private(set) var order = ""
    private(set) var seats: [String] = []

    init(seatsMax: Int) { self.seatsMax = seatsMax }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("order_id", &order, .text(.id(OrderID.self)))
        fields.required("seat_ids", &seats, .seats(max: seatsMax))
    }

    func check() throws(Problem) {
        guard OrderID(order) != nil else { throw Problem(.order) }
    }
}

/// The allotment that a request names, with its access code. An allotment is a set of seats that
/// are set aside under a name, for example for a presale.
struct AllotmentFields {
    var name: String?
    var code: String?

    mutating func visit(_ fields: inout BodyReader) {
        fields.nullable("allotment", &name, .label)
        fields.nullable("code", &code, .id)
    }

    var key: AllotmentKey? { name.map { AllotmentKey(name: $0, code: code) } }
}

extension DescribedParameter {
    static let allotment = DescribedParameter("allotment", .text())
    static let allotmentCode = DescribedParameter("code", .text())
}

extension QueryParameters {
    /// The allotment whose seats are to be shown as available.
    func allotment() throws(Problem) -> AllotmentKey? {
        let code = try text("code")
        guard let name = try text("allotment") else {
            // With an empty name, the core finds the allotment by its code alone.
            return code.map { AllotmentKey(name: "", code: $0) }
        }
        return AllotmentKey(name: name.normalized, code: code)
    }
}

extension DescribedParameter {
    static let queueTicket = DescribedParameter("Queue-Ticket", .string)
}

extension Incoming {
    /// Returns the waiting room's ticket for a hold, from the body or from `Queue-Ticket`. A
    /// malformed ticket becomes one that belongs to nobody, so it is rejected only if the event
    /// needs a ticket.
    func ticket(inBody text: String?, for event: EventID) throws(Problem) -> TicketID? {
        let header = head.fields.first("queue-ticket").map { String(decoding: $0, as: UTF8.self) }
        if let text, let header, text != header {
            throw .invalid("queue_ticket", "differs from the Queue-Ticket header")
        }
        return (text ?? header).map { TicketID($0) ?? TicketID(beside: event, bits: 0) }
    }
}
