import HTTPProtocol
import Inventory
import NodeCore
import Primitives

/// The body of `POST /events`, which creates an event.
struct EventBody: RequestBody {
    /// The widest limits that an event may set for the lifetime (TTL) of its holds.
    let bounds: HoldTTL
    private var name = ""
    private var venue = ""
    private var startsAt = WallTime.zero
    private var onSaleAt: WallTime?
    private var currency = ""
    private var prices: [SectionPrice] = []
    private var ttl: TTLBody?
    private var maxSeatsPerUser: UInt32?
    private var offSaleAt: WallTime?
    private var isListed: Bool?
    private var isPaused: Bool?
    private var endsAt: WallTime?
    private var ticketTypes: TicketTypeList?
    private var description, imageURL: String?
    fileprivate var lostID: EventID?
    fileprivate var priceCategories: [SeatCategory]?

    init(bounds: HoldTTL) { self.bounds = bounds }

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("name", &name, .name)
        fields.required("venue_id", &venue, .text(.id(VenueID.self)))
        fields.required("starts_at", &startsAt, .time)
        fields.nullable("on_sale_at", &onSaleAt, .time)
        fields.required("currency", &currency, CurrencyKind(isNormalized: true))
        fields.required("prices", &prices, .prices)
        fields.nullable("hold_ttl_seconds", &ttl, .object(TTLBody(bounds: bounds)))
        fields.nullable("max_seats_per_user", &maxSeatsPerUser, IntegerKind(1...UInt32.max))
        fields.nullable("off_sale_at", &offSaleAt, .time)
        fields.nullable("ends_at", &endsAt, .time)
        fields.nullable("ticket_types", &ticketTypes, TicketTypesKind())
        fields.nullable("price_categories", &priceCategories, PriceCategoriesKind())
        fields.nullable("event_id", &lostID, ResourceIDKind<EventKind>())
        fields.nullable("listed", &isListed, .flag)
        fields.nullable("description", &description, .description)
        fields.nullable("image_url", &imageURL, .link)
        fields.nullable(
            "status", &isPaused,
            .choice([("on_sale", false), ("paused", true)], "must be on_sale or paused"))
    }

    private var terms: InitialTerms {
        var terms = InitialTerms()
        terms.isPaused = isPaused ?? terms.isPaused
        terms.isListed = isListed ?? terms.isListed
        terms.offSaleAt = offSaleAt
        return terms
    }

    /// A hash that tells a retry from another request with the same idempotency key. It is the same
    /// for two requests with the same values, in whatever order. It leaves out the fields that
    /// later versions added, so that it still matches the hashes that earlier versions stored.
    /// `CreateEvent.storedHash` mixes in `terms`, the end and the ticket types.
    private func hash(at venue: VenueID) -> UInt128 {
        var writer = ByteWriter(capacity: 256)
        writer.string(name)
        writer.u8(venue.group.rawValue)
        writer.u8(venue.shard.rawValue)
        writer.u128(venue.bits)
        writer.i64(startsAt.rawValue)
        // Here and below, -1 stands for an omitted field.
        writer.i64(onSaleAt?.rawValue ?? -1)
        writer.string(currency)
        writer.varint(UInt64(prices.count))
        // Sort by bytes, because `<` treats two spellings of `é` as equal, and would leave them in
        // the request's order.
        let byBytes = prices.sorted {
            $0.section.utf8.lexicographicallyPrecedes($1.section.utf8)
        }
        for price in byBytes {
            writer.string(price.section)
            writer.i64(price.amount)
        }
        for number in [ttl?.min, ttl?.default, ttl?.max, maxSeatsPerUser] {
            writer.i64(number.map { Int64($0) } ?? -1)
        }
        return SHA256.first128(writer.bytes)
    }

    /// - Parameter id: the event's id, which is derived from the owner and the idempotency key.
    func command(_ id: EventID, of owner: String) throws(Problem) -> CreateEvent {
        guard let venue = VenueID(venue.normalized) else { throw Problem(.venue) }
        var command = CreateEvent(
            event: id, owner: owner, bodyHash: hash(at: venue), name: name.visible, venue: venue,
            startsAt: startsAt, onSaleAt: onSaleAt, currency: currency, prices: prices,
            ttl: ttl?.value ?? bounds, maxSeatsPerUser: maxSeatsPerUser)
        command.terms = terms
        command.endsAt = endsAt
        command.description = description
        command.imageURL = imageURL
        command.categories = priceCategories == [] ? nil : priceCategories
        command.ticketTypes = ticketTypes?.types ?? []
        command.sellersTypes = ticketTypes?.sellersTypes
        return command
    }
}

extension Request {
    mutating func newEvent() throws(Problem) -> WriteOperation {
        let key = try incoming.requiredIdempotencyKey()
        let event = try body(EventBody(bounds: configuration.holdTTL))
        if event.priceCategories?.haveSeats == true { incoming.level = .v16 }
        if let id = event.lostID {
            guard incoming.role == .admin else {
                throw Problem(.forbidden, field: "event_id", "requires a key with role admin")
            }
            guard id.group == configuration.group, id.shard.rawValue < configuration.shardCount
            else { throw .unprocessable("event_id", "is not an id of this cluster") }
        }
        return try key.operation { key throws(Problem) in
            let id =
                event.lostID
                ?? EventID.derived(
                    owner: incoming.owner, key: key, in: configuration.group,
                    shardCount: configuration.shardCount)
            let command = try event.command(id, of: incoming.owner)
            try configuration.requireOwnGroup(command.venue.group)
            return .createEvent(command)
        }
    }
}

extension NamedSchema {
    static let newEvent = NamedSchema(
        "EventRequest",
        examples: [
            (
                "concert",
                #"""
                {"name": "Winter Concert", "venue_id": "ven_03zg0000000000000000000000002",
                 "starts_at": "2099-01-16T19:30:00Z", "currency": "EUR",
                 "prices": {"STALLS": 4500, "*": 3000}, "max_seats_per_user": 4}
                """#
            )
        ]
    ) { EventBody(bounds: $0.holdTTL).schema }
}

// MARK: fields that `PATCH /events/{id}` has, too

/// `"hold_ttl_seconds": {"min", "default", "max"}`
struct TTLBody: RequestBody {
    let bounds: HoldTTL
    fileprivate var min: UInt32 = 0
    fileprivate var `default`: UInt32 = 0
    fileprivate var max: UInt32 = 0

    init(bounds: HoldTTL) { self.bounds = bounds }

    var value: HoldTTL { HoldTTL(minSeconds: min, defaultSeconds: `default`, maxSeconds: max) }

    mutating func visitFields(_ fields: inout BodyReader) {
        let kind = SecondsKind(bounds: bounds)
        fields.required("min", &min, kind)
        fields.required("default", &`default`, kind)
        fields.required("max", &max, kind)
    }

    func check() throws(Problem) {
        guard bounds.minSeconds <= min, min <= `default`, `default` <= max,
            max <= bounds.maxSeconds
        else {
            throw Problem(
                .ttlOutOfRange, field: "hold_ttl_seconds",
                "must have \(bounds.minSeconds) <= min <= default <= max <= \(bounds.maxSeconds)")
        }
    }
}

/// Reads any number of seconds. `TTLBody.check` checks the bounds of all three values together,
/// because that error has a code of its own.
private struct SecondsKind: FieldKind {
    let bounds: HoldTTL
    var schema: Schema { .integer(bounds.minSeconds...bounds.maxSeconds) }

    func read(_ body: inout BodyReader) throws(JSONError) -> UInt32 {
        UInt32(try body.json.integer(in: 0...Int64(UInt32.max)))
    }
}

/// A name that people read. Invisible characters don't count.
struct NameKind: FieldKind {
    var schema: Schema { .text(bytesMax: FieldRule.nameBytesMax) }

    func read(_ body: inout BodyReader) throws(JSONError) -> String {
        let name = try body.json.string()
        guard body.firstProblem == nil else { return name }
        do throws(Problem) { try FieldRule.requireName(name.visible, body.json.path) } catch {
            body.reject(error)
        }
        return name
    }
}

extension FieldKind where Self == NameKind {
    static var name: Self { NameKind() }
}

/// Prices by section, row, run or seat.
struct PricesKind: FieldKind {
    var mayBeEmpty = false
    var schema: Schema {
        .map(to: .price).with("minProperties", .integer(mayBeEmpty ? 0 : 1))
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> [SectionPrice] {
        var prices: [SectionPrice] = []
        try body.json.beginObject()
        while let section = try body.json.nextKey() {
            let amount = try body.json.integer(in: 0...SectionPrice.amountMax)
            prices.append(SectionPrice(section: section.text, amount: amount))
        }
        if prices.isEmpty, !mayBeEmpty {
            body.reject(.invalid(body.json.path, "must have a price for at least one section"))
        }
        return prices
    }
}

extension FieldKind where Self == PricesKind {
    static var prices: Self { PricesKind() }
}
