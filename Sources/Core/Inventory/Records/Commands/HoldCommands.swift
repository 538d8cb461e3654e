package import Primitives

// Commands that take seats for a buyer, or release them.

/// Takes seats for a buyer for a limited time: all of them or none.
package struct HoldSeats: Hashable, Sendable {
    package var event: EventID
    /// Drawn at random by the node that received the request. Its shard is the event's.
    package var hold: HoldID
    /// The user, the idempotency key and the seats.
    var details: HoldDetails
    /// How long the hold should last. If nil, the event's default applies.
    package var ttlSeconds: UInt32?
    /// The price of each seat in minor units, if set by a seller. If nil, the event's prices apply.
    package var amounts: [Int64]?
    /// If the event has a waiting room, the 128 bits of the `TicketID` that proves the buyer's
    /// turn.
    package var ticketBits: UInt128?
    /// Whether a seller makes the request. Sellers skip the waiting room.
    package var isBySeller = false
    /// Rare requests, such as an exchange or letting the cluster choose the seats.
    @Rare package var options: HoldOptions?
    @Rare package var annotations: Annotations?

    package init(
        event: EventID, hold: HoldID, _ details: HoldDetails, ttlSeconds: UInt32?,
        amounts: [Int64]? = nil, options: HoldOptions? = nil
    ) {
        _options = Rare(wrappedValue: options)
        self.event = event
        self.hold = hold
        self.details = details
        self.ttlSeconds = ttlSeconds
        self.amounts = amounts
    }

    package init(
        event: EventID, hold: HoldID, user: String, key: String, seats: [SeatIndex],
        ttlSeconds: UInt32?, amounts: [Int64]? = nil, ticketBits: UInt128? = nil,
        options: HoldOptions? = nil, annotations: Annotations? = nil
    ) {
        self.init(
            event: event, hold: hold, HoldDetails(user: user, key: key, seats: seats),
            ttlSeconds: ttlSeconds, amounts: amounts, options: options)
        self.ticketBits = ticketBits
        self.annotations = annotations
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        // A plain hold returns before anything is copied.
        if case .present = _options {} else if !isAnnotated { return }
        // The options are large, and most holds with a name have none.
        let former =
            options.map { ($0.pick?.priceMin, $0.category, $0.replaced, $0.isByOrganizer) }
            ?? (nil, nil, nil, nil)
        var (priceMin, category, replaced, isByOrganizer) = former
        if priceMin != nil {
            var nonzero = priceMin == 0 ? nil : priceMin
            try visitor.added(1, "price_min", &nonzero, since: .v15)
            priceMin = nonzero ?? 0
        }
        try visitor.added(2, "category", &category, since: .v16)
        try visitor.added(3, "replaces", &replaced, since: .v16)
        try visitor.added(4, "by_organizer", &isByOrganizer, since: .v16)
        guard (priceMin, category, replaced, isByOrganizer) != former else { return }
        var added = options ?? HoldOptions()
        added.pick?.priceMin = priceMin ?? 0
        (added.category, added.replaced, added.isByOrganizer) = (category, replaced, isByOrganizer)
        options = added
    }

    /// Whether `annotations` is set. Comparing it with nil would copy it.
    var isAnnotated: Bool { if case .present = _annotations { true } else { false } }

    package var user: String {
        get { details.user }
        set { details.fields.user = newValue }
    }
    /// `client_reservation_id`: the idempotency key, scoped to (event, user).
    package var key: String {
        get { details.key }
        set { details.fields.key = newValue }
    }
    /// In the request's order, without repetition, 1…`seatsMax`. Empty if the cluster should choose
    /// seats.
    package var seats: [SeatIndex] {
        get { details.seats }
        set { details = HoldDetails(user: user, key: key, seats: newValue) }
    }
}

/// Extends a hold once, or changes its seats, fares or annotations: all of it or nothing.
package struct AmendHold: Hashable, Sendable {
    package var hold: HoldID
    package var extendSeconds: UInt32?
    package var releaseSeats: [SeatIndex]
    package var addSeats: [SeatIndex]
    /// The most seats that the hold may have after seats are added.
    package var seatsMax: UInt32
    package var key: String?
    /// The ticket types and prices chosen for single seats, sorted by seat.
    package var fares: [FareChoice] = []
    package var annotations: Annotations?
    /// Whether a seller makes the request. Sellers skip the waiting room.
    package var isBySeller = false
    /// True if an organizer adds seats during a pause.
    package var isByOrganizer: Bool?
    package init(
        hold: HoldID, extendSeconds: UInt32?, releaseSeats: [SeatIndex],
        addSeats: [SeatIndex] = [], seatsMax: UInt32 = 0, key: String?
    ) {
        self.addSeats = addSeats
        self.seatsMax = seatsMax
        self.hold = hold
        self.extendSeconds = extendSeconds
        self.releaseSeats = releaseSeats
        self.key = key
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "by_organizer", &isByOrganizer, since: .v16)
    }
}
