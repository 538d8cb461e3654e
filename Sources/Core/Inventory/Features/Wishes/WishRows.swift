// The stored form of wishes.
//
// A *wish* is a buyer's standing request for seats, and an *offer* is the hold that it gets. Wishes
// are served by their *rank* in a line. A *lot* is a draw that gives random ranks to the wishes
// made before the sale, and the *ballot* is the first round of offers after it.

package import Primitives

package enum WishKind: ResourceKind { package static var prefix: StaticString { "wish_" } }

/// Anyone who knows a wish's id may take its offer. The last 32 bits are the wish's place.
package typealias WishID = ResourceID<WishKind>

package enum WishListState: String, CaseIterable, Sendable, FieldValue {
    case open
    /// No new wishes are taken. Those that wait are still served.
    case closed
    /// Wishes are kept, but neither taken nor served.
    case off

    package static var blank: Self { .off }
}

/// The settings and progress of an event's wishes.
package struct WishListRow: Hashable, Sendable {
    package var eventNumber: UInt32
    package var state: WishListState
    package var offerSeconds: UInt32 = 900
    /// Nil if wishes are served in the order of their arrival.
    package var lot: Lot?
    /// How many wishes have got their rank in the line.
    package var linedCount: UInt32 = 0
    /// Nil while no waiting wish fits the free seats.
    package var search: WishSearch?

    /// Whether the lot's wishes are still to be served for the first time.
    package var isBallotPending: Bool { lot != nil && lot?.endedAt == nil }
}

/// A draw among the wishes that were made before the sale, and the ballot that serves them.
package struct Lot: Hashable, Sendable {
    package var secret: Digest256
    package var draw = EntryDraw()
    /// The number of wishes in the draw. They are the first that were made.
    package var entries: UInt32 = 0
    package var drawnAt: WallTime?
    /// How many ranks the ballot has decided. Below `entries` at its end if it was interrupted.
    package var decidedCount: UInt32 = 0
    package var endedAt: WallTime?
}

/// A search for wishes that fit, which may take several steps.
package struct WishSearch: Hashable, Sendable {
    /// No wish before this rank fits.
    var rank: UInt32
    /// A wish can only fit if it accepts one of these sections. Empty for all sections.
    var sections: [UInt32] = []
    /// The work that it has taken so far in `WishBudget` units, less an allowance for each offer.
    var wastedWork: UInt32 = 0
    /// Whether it has to start over at its end, because seats came back while it was overdue.
    var repeats = false

    /// The public can't buy while a search runs. After about 60 ms of wasted work, the search is
    /// overdue, and the public may buy again. Otherwise many wishes that never fit could stop the
    /// sale.
    var isOverdue: Bool { wastedWork > 30_000_000 }
}

package struct WishRow: Hashable, Sendable {
    package enum Status: String, Sendable, FieldValue {
        case waiting
        /// The wish has a hold, whose status determines the rest.
        case offered
        case withdrawn
        case expired
        /// Its user already had too many seats when seats were found for it.
        case overLimit = "over_limit"

        package static var blank: Self { .waiting }
    }

    package var eventNumber: UInt32
    package var id: WishID
    package var user: String
    package var pick: SeatPick
    package var validUntil: WallTime?
    /// Whether `validUntil` has passed and an expiry step has dealt with that.
    package var hasLapsed = false
    package var status = Status.waiting
    /// How many offers it has had. More than one only if a restore by an earlier version has taken
    /// an offer back.
    package var offerCount: UInt32 = 0
    /// Marks an offer that was open when a backup was restored, with that offer's seats. See
    /// `RestoredOffers.swift`.
    package var formerSeats: [SeatIndex] = []
    /// The seats that the ballot gave it.
    package var wonSeats: [SeatIndex] = []
    /// Whether it was no longer waiting when the ballot reached it.
    package var wasAbsent = false
    /// The person who is notified of an offer. The offer's hold gets a copy.
    @Rare package var holder: TicketHolder? = nil

    /// The position in order of arrival, from 0.
    package var place: UInt32 { UInt32(truncatingIfNeeded: id.bits) }

    /// The idempotency key of its latest offer. The hold's id is derived from it, so it needn't be
    /// stored.
    package var holdKey: String { offerCount > 1 ? "\(id.text)-\(offerCount)" : id.text }
    package var hold: HoldID { HoldID(beside: id, bits: KeyDigest.of(.offer, holdKey)) }
}

/// The seats and prices that were on sale when a ballot's lobby closed.
package struct HallRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// A bit for each seat, set if it was free. The first seat has the first byte's highest bit.
    package var free: [UInt8]
    package var prices: [SectionPrice]
    /// The default ticket type's own prices.
    package var typePrices: [SectionPrice]

    package init(
        eventNumber: UInt32, free: [UInt8], prices: [SectionPrice], typePrices: [SectionPrice]
    ) {
        self.eventNumber = eventNumber
        self.free = free
        self.prices = prices
        self.typePrices = typePrices
    }
}

/// The three kinds of row in this file. Each is hashed and stored from the fields that its `visit`
/// lists. An event has one list and one hall, so their `place` is always 0.
package protocol WishesRecord: FieldValue, ExtensibleRow, Hashable {
    var eventNumber: UInt32 { get }
    var place: UInt32 { get }
}

extension WishesRecord {
    package var place: UInt32 { 0 }
    var rowHash: UInt64 { fieldsDigest &+ addedFieldsHash }
}

/// All rows of a shard's wishes, sorted by event number and then by place. Or the rows that have
/// changed, oldest first. An archived event's rows are deleted together with its seats.
package struct WishRows: Sendable {
    package var lists: [WishListRow] = []
    package var wishes: [WishRow] = []
    package var halls: [HallRow] = []
    package init() {}

    package var count: Int { lists.count + wishes.count + halls.count }

    var digest: UInt64 {
        lists.reduce(0) { $0 &+ $1.rowHash } &+ wishes.reduce(0) { $0 &+ $1.rowHash }
            &+ halls.reduce(0) { $0 &+ $1.rowHash }
    }

    /// Keeps only the latest row of each list, because it changes with every wish.
    mutating func record(_ row: WishListRow) { lists.put(row) }

    /// Applies the changes to these in-memory rows, as SQLite's tables would.
    package mutating func applyWishChanges(_ changes: RowChanges) {
        for row in changes.features.wishes.lists { lists.put(row) }
        for row in changes.features.wishes.wishes { wishes.put(row) }
        for row in changes.features.wishes.halls { halls.put(row) }
        for event in changes.events where event.archivedAt != nil {
            lists.removeAll { $0.eventNumber == event.number }
            wishes.removeAll { $0.eventNumber == event.number }
            halls.removeAll { $0.eventNumber == event.number }
        }
    }
}

extension Array where Element: WishesRecord {
    fileprivate mutating func put(_ row: Element) {
        let key = (row.eventNumber, row.place)
        let index = partitionIndex { ($0.eventNumber, $0.place) >= key }
        let isThere = index < count && (self[index].eventNumber, self[index].place) == key
        replaceSubrange(index..<index + (isThere ? 1 : 0), with: [row])
    }
}

extension WishListRow: WishesRecord {
    package static var blank: Self { WishListRow(eventNumber: 0, state: .off) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_no", &eventNumber)
        try visitor.field("state", &state)
        try visitor.field("offer_seconds", &offerSeconds)
        try visitor.field("lot", &lot)
        try visitor.field("lined", &linedCount)
        try visitor.field("search", &search)
    }
}

extension Lot: FieldValue {
    package static var blank: Self { Lot(secret: .zero) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("secret", &secret)
        try visitor.field("draw", &draw)
        try visitor.field("entries", &entries)
        try visitor.field("drawn_at", &drawnAt)
        try visitor.field("decided", &decidedCount)
        try visitor.field("ended_at", &endedAt)
    }
}

extension WishSearch: FieldValue {
    package static var blank: Self { WishSearch(rank: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("rank", &rank)
        try visitor.field("sections", &sections)
        try visitor.field("waste", &wastedWork)
        try visitor.field("repeats", &repeats)
    }
}

extension WishRow: WishesRecord {
    package static var blank: Self { WishRow(eventNumber: 0, id: .blank, user: "", pick: .blank) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_no", &eventNumber)
        try visitor.field("wish_id", &id)
        try visitor.field("user_id", &user)
        try visitor.field("pick", &pick)
        try visitor.field("accessible_count", &pick.accessibleCount)
        try visitor.field("valid_until", &validUntil)
        try visitor.field("lapsed", &hasLapsed)
        try visitor.field("status", &status)
        try visitor.field("offers", &offerCount)
        try visitor.seats("won", &wonSeats)
        try visitor.field("absent", &wasAbsent)
        try visitor.seats("former_seats", &formerSeats)
        try visitor.gained("holder", &holder)
    }
}

extension HallRow: WishesRecord {
    package static var blank: Self { HallRow(eventNumber: 0, free: [], prices: [], typePrices: []) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("event_no", &eventNumber)
        try visitor.bytes("free", &free)
        try visitor.field("prices", &prices)
        try visitor.field("type_prices", &typePrices)
    }
}
