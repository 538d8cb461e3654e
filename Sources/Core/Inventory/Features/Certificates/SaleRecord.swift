import Primitives

// The facts that certificates need and that can't be derived after the sale.
//
// A certificate is a public, unchanging account of a finished sale: how many seats went on sale,
// and how each order got its seats. `SaleRecord` is the event's part of these facts, and
// `OrderOrigin` is each order's part. `SaleRecording.swift` fills them in.
//
// A `Certificate` doesn't copy the orders. Instead, an order that changes later remembers what it
// was. For example, an order has 4 seats when the event's first certificate is issued, and then one
// seat is cancelled. The order stores `CertifiedSeats(certificateCount: 1, seats: 4)`. So the first
// certificate keeps showing 4 seats, and a second one shows 3.

/// An event's part of the facts. An event has it from its creation, unless an earlier version
/// created the event.
struct SaleRecord: Hashable, Sendable {
    /// Nil until seats are held during the public sale.
    var opening: SaleOpening?
    /// How many free seats the organizer took off the public sale after the opening.
    var withdrawn: UInt64 = 0
    /// How many seats the organizer put on the public sale after the opening.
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
    /// The number of the shard's last hold before the period began.
    var lastHold: UInt64 = 0
    /// `UInt32.max` for no limit.
    var seatsMax = UInt32.max

    /// The most periods that an event keeps. Further changes raise the last period's `seatsMax`
    /// instead, unless a certificate already shows that period.
    static let countMax = 100
}

/// Why a hold was allowed to take its seats: the buyer's turn in the waiting room, or an exemption
/// from waiting. An ordinary hold at an event without a waiting room has none.
struct AdmissionBasis: Hashable, Sendable {
    /// New cases go at the end, because a hold's row stores a case by its position in this list.
    /// Certificates show the raw value in their column `way`.
    enum Kind: String, CaseIterable, Sendable, FieldValue {
        case turn, seller, presale, exchange, wish
        static var blank: Kind { .turn }
    }

    var kind = Kind.turn
    /// For a turn: the buyer's number in the waiting room, and the highest number that had been
    /// admitted when they took the seats.
    var number: UInt32 = 0
    var serving: UInt32 = 0
}

/// An order's part of the facts. It is empty for most orders of events without a waiting room.
struct OrderOrigin: Hashable, Sendable {
    /// Copied from the hold, because archiving removes holds.
    var admissionBasis: AdmissionBasis?
    /// How many of its seats replace seats that another buyer had handed over.
    var receivedSeatCount: UInt32?
    /// When somebody last asked for its tickets to be sent again.
    var resentAt: WallTime?
    /// For a reissued order, the limit of seats per user under which the seats were first bought.
    var limit: UInt32?
    /// Oldest first.
    var certified: [CertifiedSeats] = []
    /// For an order that `BookOrders` has booked, the number in its ticket codes.
    var statedCodeNumber: UInt32?

    var isStated: Bool { statedCodeNumber != nil }

    mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added("entrance", &admissionBasis, since: .v9)
        try visitor.added("received", &receivedSeatCount, since: .v9)
        try visitor.added("certified", &certified, since: .v9)
        try visitor.added("bought_under_limit", &limit, since: .v10)
        try visitor.added("resent_at", &resentAt, since: .v10)
        try visitor.added("code_no", &statedCodeNumber, since: .v16)
    }
}

/// How many seats an order had before a change. Certificates from before the change go on showing
/// that number.
struct CertifiedSeats: Hashable, Sendable {
    /// How many certificates the event had at the time of the change.
    var certificateCount: UInt32 = 0
    /// Nil if the order wasn't booked yet.
    var seats: UInt32?
}

package enum CertificateKind: ResourceKind { package static var prefix: StaticString { "cert_" } }
/// Anyone who knows a certificate's id may read the certificate.
package typealias CertificateID = ResourceID<CertificateKind>

/// The state of a sale at the moment when a certificate was issued.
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
    /// The event's revision and its sum of sold money at that moment. While both stay the same, the
    /// event needs no new certificate.
    var revision = Revision.zero
    var sold: Int64 = 0
    /// A value of `sold` that never matches the event's, because no sum is negative, so the next
    /// request issues a new certificate. It is set when an order of an archived event loses seats.
    /// That doesn't change the revision, and if the order was free, it doesn't change the money
    /// either.
    static let soldOnceOutdated: Int64 = -1
    var ending = Ending.ended
    /// Seats that were held, and could still be paid for.
    var held: UInt32 = 0
    /// Copies of the `SaleRecord`'s fields at that moment.
    var opening: SaleOpening?
    var withdrawn: UInt64 = 0
    var released: UInt64 = 0
    /// How many of the record's `limits` existed.
    var limitCount: UInt32 = 0
    /// How many orders the event had, in any state.
    var orderCount: UInt32 = 0
}

extension SaleRecord: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("opening", &opening)
        try visitor.field("withdrawn", &withdrawn)
        try visitor.field("released", &released)
        try visitor.field("limits", &limits)
        try visitor.field("certificates", &certificates)
    }
}

extension SaleOpening: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("opened_at", &at)
        try visitor.field("on_sale", &onSale)
        try visitor.field("allotted", &allotted)
        try visitor.field("blocked", &blocked)
        try visitor.field("taken", &taken)
    }
}

extension LimitPeriod: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("since", &since)
        try visitor.field("last_hold_no", &lastHold)
        try visitor.field("seats_max", &seatsMax)
    }
}

extension AdmissionBasis: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("way", &kind)
        try visitor.field("turn", &number)
        try visitor.field("serving", &serving)
    }
}

extension CertifiedSeats: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
        try visitor.field("certificates", &certificateCount)
        try visitor.field("seats", &seats)
    }
}

extension Certificate: FieldValue {
    static var blank: Self { Self() }
    mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V) throws(V.Failure) {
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
