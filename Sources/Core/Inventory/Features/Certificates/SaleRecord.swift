import Primitives

// The facts about a sale that certificates need, and that can't be derived later.

/// Events have this record from their creation, unless an earlier version created them.
struct SaleRecord: Hashable, Sendable {
    /// Nil until seats are held during the public sale.
    var opening: SaleOpening?
    /// Free seats that were taken off the public sale after the opening, and put on it.
    var withdrawn: UInt64 = 0
    var released: UInt64 = 0
    /// Oldest first. The first one is from the event's creation.
    var limits: [LimitPeriod] = []
    /// Oldest first.
    var certificates: [Certificate] = []
}

/// An event's seats just before the first hold of its public sale.
struct SaleOpening: Hashable, Sendable {
    var at = WallTime.zero
    var onSale: UInt32 = 0
    /// Free, but kept for allotments.
    var allotted: UInt32 = 0
    var blocked: UInt32 = 0
    /// Held or sold in presales.
    var taken: UInt32 = 0
}

/// A value of `max_seats_per_user`, until the next period begins.
struct LimitPeriod: Hashable, Sendable {
    var since = WallTime.zero
    /// The shard's last hold before the period.
    var lastHold: UInt64 = 0
    /// `UInt32.max` for no limit.
    var seatsMax = UInt32.max

    /// The limit for each event. Further changes raise the last period's `seatsMax`, unless a
    /// certificate shows it.
    static let countMax = 100
}

/// Why a hold could take its seats. Holds without an entrance had no line to pass.
struct Entrance: Hashable, Sendable {
    /// Holds store the position of a case, so new cases go at the end.
    enum Way: String, CaseIterable, Sendable, FieldValue {
        case turn, seller, presale, exchange, wish
        static var blank: Way { .turn }
    }

    var way = Way.turn
    /// For a turn: the buyer's number, and the highest number that had been admitted.
    var number: UInt32 = 0
    var serving: UInt32 = 0
}

/// An order's part of the record. It is empty for most orders of events without a waiting room.
struct OrderOrigin: Hashable, Sendable {
    /// Copied from the hold, because archiving removes holds.
    var entrance: Entrance?
    /// How many of its seats replace seats that another buyer had handed over.
    var received: UInt32?
    /// When its tickets were last asked for.
    var resentAt: WallTime?
    /// For a reissue, the limit under which its seats were bought.
    var limit: UInt32?
    /// Oldest first.
    var certified: [CertifiedSeats] = []

    mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.added("entrance", &entrance, since: .ninth)
        try visitor.added("received", &received, since: .ninth)
        try visitor.added("certified", &certified, since: .ninth)
        try visitor.added("bought_under_limit", &limit, since: .tenth)
        try visitor.added("resent_at", &resentAt, since: .tenth)
    }
}

/// The state in which certificates show an order that has changed since they were issued.
struct CertifiedSeats: Hashable, Sendable {
    /// How many certificates the event had at the time of the change.
    var certificates: UInt32 = 0
    /// Nil if the order wasn't booked yet.
    var seats: UInt32?
}

package enum CertificateKind: ResourceKind { package static var prefix: StaticString { "cert_" } }
/// Anyone who knows a certificate's id may read the certificate.
package typealias CertificateID = ResourceID<CertificateKind>

/// The moment of a sale that a certificate describes.
struct Certificate: Hashable, Sendable {
    /// Why the sale counts as finished.
    enum Ending: String, Sendable, FieldValue {
        case ended, cancelled
        /// The public sale, or the show itself, is over by its time.
        case over
        case soldOut = "sold_out"
        static var blank: Ending { .ended }
    }

    var id = CertificateID.blank
    /// The key from which buyers' pseudonyms are derived. No answer shows it.
    var secret: UInt128 = 0
    var at = WallTime.zero
    /// While these two stay the same, the event needs no new certificate. A free order of an
    /// archived event changes neither, so `sold` becomes -1 when an archived order loses seats.
    var revision = Revision.zero
    var sold: Int64 = 0
    var ending = Ending.ended
    /// Seats that were held, and could still be paid for.
    var held: UInt32 = 0
    /// As the record had them.
    var opening: SaleOpening?
    var withdrawn: UInt64 = 0
    var released: UInt64 = 0
    var limitCount: UInt32 = 0
    /// The event's orders in any state.
    var orderCount: UInt32 = 0
}

extension SaleRecord: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("opening", &opening)
        try visitor.field("withdrawn", &withdrawn)
        try visitor.field("released", &released)
        try visitor.field("limits", &limits)
        try visitor.field("certificates", &certificates)
    }
}

extension SaleOpening: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("opened_at", &at)
        try visitor.field("on_sale", &onSale)
        try visitor.field("allotted", &allotted)
        try visitor.field("blocked", &blocked)
        try visitor.field("taken", &taken)
    }
}

extension LimitPeriod: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("since", &since)
        try visitor.field("last_hold_no", &lastHold)
        try visitor.field("seats_max", &seatsMax)
    }
}

extension Entrance: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("way", &way)
        try visitor.field("turn", &number)
        try visitor.field("serving", &serving)
    }
}

extension CertifiedSeats: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("certificates", &certificates)
        try visitor.field("seats", &seats)
    }
}

extension Certificate: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Fault) {
        try visitor.field("certificate_id", &id)
        try visitor.field("secret", &secret)
        try visitor.field("issued_at", &at)
        try visitor.field("revision", &revision)
        try visitor.field("sold", &sold)
        try visitor.field("sale", &ending)
        try visitor.field("held", &held)
        try visitor.field("opening", &opening)
        try visitor.field("withdrawn", &withdrawn)
        try visitor.field("released", &released)
        try visitor.field("limits", &limitCount)
        try visitor.field("orders", &orderCount)
    }
}
