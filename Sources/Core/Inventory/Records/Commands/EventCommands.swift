package import Primitives

// Commands that create an event, and take its seats off sale.

/// How long an event's holds may last, and how long they last by default.
package struct HoldTTL: Hashable, Sendable {
    package var minSeconds: UInt32
    package var defaultSeconds: UInt32
    package var maxSeconds: UInt32
    package init(minSeconds: UInt32, defaultSeconds: UInt32, maxSeconds: UInt32) {
        self.minSeconds = minSeconds
        self.defaultSeconds = defaultSeconds
        self.maxSeconds = maxSeconds
    }
}

extension HoldTTL: FieldValue {
    package static var blank: Self { HoldTTL(minSeconds: 0, defaultSeconds: 0, maxSeconds: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("min_ttl_seconds", &minSeconds)
        try visitor.field("default_ttl_seconds", &defaultSeconds)
        try visitor.field("max_ttl_seconds", &maxSeconds)
    }
}

/// One entry of a price list: what each of some seats costs, in minor units.
package struct SectionPrice: Hashable, Sendable {
    /// A section's id, a row's id, or `*` for every section without a price of its own. A row's id
    /// is the common beginning of its seats' names, such as `S-A`, and its price takes precedence.
    /// It may also be a `SeatKey`.
    package var section: String
    package var amount: Int64
    /// The highest price of a seat. It prevents overflow of a hold's amount.
    package static let amountMax: Int64 = 1_000_000_000_000
    package init(section: String, amount: Int64) {
        self.section = section
        self.amount = amount
    }
}

extension SectionPrice: FieldValue {
    package static var blank: Self { SectionPrice(section: "", amount: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("section", &section)
        try visitor.field("amount", &amount)
    }
}

/// Puts a venue's seats on sale for one show, with its prices and rules.
package struct CreateEvent: Hashable, Sendable {
    package var event: EventID
    package var owner: String
    /// A hash of the request, which tells a retry from another request with the same idempotency
    /// key.
    package var bodyHash: UInt128
    package var name: String
    package var venue: VenueID
    package var startsAt: WallTime
    package var onSaleAt: WallTime?
    /// ISO 4217, three letters.
    package var currency: String
    /// In the same order as in the request.
    package var prices: [SectionPrice]
    package var ttl: HoldTTL
    package var maxSeatsPerUser: UInt32?
    /// Until then the event counts as running.
    package var endsAt: WallTime?
    package var ticketTypes: [TicketType] = []
    /// The ids of the ticket types that only sellers may choose. Nil if there are none.
    package var sellersTypes: [String]?
    package var description, imageURL: String?
    /// Level 15 has these in place of `categories`. Both are nil if there are none.
    package var priceCategories: [PriceCategory]?
    package var categories: [SeatCategory]?
    /// How far the venue's clocks were to be ahead of UTC at the start, when that start was set.
    /// It keeps the hour that was meant if the venue's zone, or that zone's rules, change later.
    package var utcOffsetSeconds: Int64?
    package var terms = InitialTerms()
    package init(
        event: EventID, owner: String, bodyHash: UInt128, name: String, venue: VenueID,
        startsAt: WallTime, onSaleAt: WallTime?, currency: String, prices: [SectionPrice],
        ttl: HoldTTL, maxSeatsPerUser: UInt32?
    ) {
        self.event = event
        self.owner = owner
        self.bodyHash = bodyHash
        self.name = name
        self.venue = venue
        self.startsAt = startsAt
        self.onSaleAt = onSaleAt
        self.currency = currency
        self.prices = prices
        self.ttl = ttl
        self.maxSeatsPerUser = maxSeatsPerUser
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "sellers_only_types", &sellersTypes, since: .v11)
        try visitor.added(2, "price_categories", &priceCategories, since: .v15)
        try visitor.added(3, "utc_offset_seconds", &utcOffsetSeconds, since: .v16)
        try visitor.added(4, "categories", &categories, since: .v16)
    }
}

/// Takes seats off sale, or puts blocked ones back. The seats change together or not at all.
package struct SetBlocked: Hashable, Sendable {
    /// The new state of the seats.
    package enum Target: UInt8, Sendable {
        case available = 0
        case blocked = 1
    }
    package var event: EventID
    package var seats: [SeatIndex]
    package var target: Target
    /// The allotment that blocked seats are kept for.
    package var allotment: String?
    /// True if held and sold seats are marked, so that they become blocked once they are free.
    package var includesTaken: Bool?
    /// True for a block that lies over the organizer's own blocks and allotments, and ends when
    /// `BookOrders` books the seat. With the target `available`, only such a block is lifted.
    package var isUntilBooked: Bool?
    package var namesPool: Bool { allotment != nil }
    package init(
        event: EventID, seats: [SeatIndex], target: Target, allotment: String? = nil,
        includesTaken: Bool = false, isUntilBooked: Bool = false
    ) {
        self.isUntilBooked = isUntilBooked ? true : nil
        self.includesTaken = includesTaken ? true : nil
        self.event = event
        self.seats = seats
        self.target = target
        self.allotment = allotment
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "include_taken", &includesTaken, since: .v16)
        try visitor.added(2, "until_booked", &isUntilBooked, since: .v16)
    }
}
