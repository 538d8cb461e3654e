package import Primitives

// The command with which an organizer changes an existing event, the fields that such changes add
// to it, and the reasons for refusing a change. `EventChangeRules.swift` has the rules.

/// Whether an event can be bought. Raw values are those in the database column.
package enum EventStatus: UInt8, CaseIterable, Sendable {
    /// → paused, ended, cancelled
    case onSale = 0
    /// Nobody may hold seats, but existing holds can be paid for. → onSale, ended, cancelled
    case paused = 1
    /// Like `paused`, but permanent. → cancelled
    case ended = 2
    /// Holds are released, and orders are cancelled and refunded, step by step.
    case cancelled = 3
}

/// The fields of a changed event that it was not created with.
package struct EventTerms: Hashable, Sendable {
    package var status = EventStatus.onSale
    /// From this time on, only sellers may hold seats.
    package var offSaleAt: WallTime?
    /// Whether the event is shown in lists.
    package var isListed = true
    /// The event's revision when it was last changed.
    package var revision: Revision
    /// The prices that apply to earlier holds.
    package var priceHistory = PriceHistory()
    /// Levels below 15 keep them as whole lists instead, oldest first.
    package var formerPrices: [FormerPrices] = []
    package init(revision: Revision) { self.revision = revision }
}

/// A price list that was replaced.
package struct FormerPrices: Hashable, Sendable {
    /// The shard's last hold before the change. These prices apply to this hold and all earlier
    /// ones.
    package var lastHold: UInt64
    package var prices: [SectionPrice]
    package init(lastHold: UInt64, prices: [SectionPrice]) {
        self.lastHold = lastHold
        self.prices = prices
    }
}

/// Changes an event. Fields that are nil stay as they are. For optional values, an inner nil
/// removes the value.
package struct AmendEvent: Hashable, Sendable {
    package var event: EventID
    /// The revision that the organizer has seen. The change is refused if the event was changed
    /// since.
    package var seen: Revision?
    package var name: String?
    package var startsAt: WallTime?
    package var onSaleAt: WallTime??
    package var offSaleAt: WallTime??
    package var prices: [SectionPrice]?
    package var ttl: HoldTTL?
    package var maxSeatsPerUser: UInt32??
    package var isListed: Bool?
    package var status: EventStatus?
    package var endsAt: WallTime??
    /// Replaces all types.
    package var ticketTypes: [TicketType]?
    /// The ids of the ticket types that become `sellers_only`, and of those that become public.
    /// Other types stay as they are, so a client that leaves out the flag can't make a type public
    /// by mistake.
    package var sellersTypes, publicTypes: [String]?
    /// Pauses the sale now, and cancels the event at this time. Removing it takes both back.
    package var cancelAt: WallTime??
    package var description, imageURL: String??
    /// Replaces all categories. Level 15 has the first, and later levels the second.
    package var priceCategories: [PriceCategory]?
    package var categories: [SeatCategory]?
    /// A price for all seats of some categories, whose ids are the keys.
    package var categoryPrices: [SectionPrice]?
    /// A venue with more seats.
    package var venue: VenueID?
    /// See `CreateEvent.utcOffsetSeconds`. Only counts beside `startsAt`.
    package var utcOffsetSeconds: Int64?
    package init(event: EventID) { self.event = event }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "sellers_only_types", &sellersTypes, since: .v11)
        try visitor.added(2, "public_types", &publicTypes, since: .v11)
        try visitor.added(3, "price_categories", &priceCategories, since: .v15)
        try visitor.added(4, "utc_offset_seconds", &utcOffsetSeconds, since: .v16)
        try visitor.added(5, "categories", &categories, since: .v16)
        try visitor.added(6, "category_prices", &categoryPrices, since: .v16)
        try visitor.added(7, "venue_id", &venue, since: .v16)
    }
}

/// Why an event can't be changed in this way.
package enum EventChangeError: Hashable, Sendable {
    /// Another change came first.
    case changedSince
    /// The organizer's revision is from before a restore, or from an unknown history, so it can't
    /// be compared.
    case otherHistory
    /// The event has ended or was cancelled, which is final.
    case final(EventStatus)
    /// The sale would end before it begins.
    case saleWithoutTime
    /// The sale would begin after the event's end, or after its start if it has no end.
    case saleAfterStart
    /// The sale would end after the event has begun, which older members refuse.
    case offSaleAfterStart
    /// The start moves, and the change doesn't say whether the sale's end moves with it.
    case saleEndMissing
    /// The new end isn't after the event's start.
    case endBeforeStart
    /// The new start isn't before the end, which the change leaves as it is.
    case startAfterEnd
    /// An error in the prices of the ticket type at this index.
    case pricesOfType(UInt8, PriceError)
    /// The default ticket type would be for sellers only.
    case defaultTypeForSellers
    /// The sale would go on although the event is about to be cancelled.
    case cancellationScheduled
    /// The cancellation would leave no time to take it back.
    case cancellationInThePast
    /// The new venue doesn't exist, or is another organization's.
    case unknownVenue
    /// The new venue doesn't begin with the present sections.
    case otherSeats
    /// A new section's id already names a row or a seat.
    case sectionIDTaken(String)
    case tooManyVenues
    /// Seats can't be added while a draw is about to give out the present ones.
    case drawPending
    case category(CategoryError)
}
