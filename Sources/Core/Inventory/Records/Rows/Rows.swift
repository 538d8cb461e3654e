package import Primitives

// The durable form of the inventory: one struct per table row, used both for writing and for
// loading. Numbers (`…Number`) are dense keys within a shard. They are assigned in rising order
// when entries are applied, so they are the same on all nodes. Clients see ids instead.

/// The state of a seat. Raw values are those in the database column.
package enum SeatState: UInt8, Sendable {
    case available = 0
    case held = 1
    /// Locked for payment. Only the payment's result ends this state.
    case paymentPending = 2
    case booked = 3
    case blocked = 4
}

/// The state of a hold. Raw values are those in the database column.
package enum HoldStatus: UInt8, Sendable {
    case held = 0
    case paymentPending = 1
    case booked = 2
    case released = 3
    case expired = 4
}

/// A seat's state at one moment.
package struct SeatImage: Hashable, Sendable {
    package var state: SeatState
    package var version: UInt32
    /// The number of the hold that claims the seat; 0 if there is none.
    package var holdNumber: UInt64
    package init(state: SeatState, version: UInt32, holdNumber: UInt64) {
        self.state = state
        self.version = version
        self.holdNumber = holdNumber
    }
    /// A seat that has never changed.
    package static let initial = SeatImage(state: .available, version: 0, holdNumber: 0)
}

/// A seat's change from one image to the next. The version rises by one.
package struct SeatChange: Hashable, Sendable {
    package var eventNumber: UInt32
    package var seat: SeatIndex
    package var before: SeatImage
    package var after: SeatImage
    package init(eventNumber: UInt32, seat: SeatIndex, before: SeatImage, after: SeatImage) {
        self.eventNumber = eventNumber
        self.seat = seat
        self.before = before
        self.after = after
    }
}

/// An event and the number of its changes. `content` is the organizer's current version.
package struct EventRow: Hashable, Sendable {
    package var number: UInt32
    package var content: CreateEvent
    package var seatCount: UInt32
    package var createdAt: WallTime
    package var revision: Revision
    /// An archived event has no seats and holds. Their rows are deleted together with this change.
    package var archivedAt: WallTime?
    /// Nil for an event that was never changed.
    package var terms: EventTerms?
    /// Whether the event was purged, and this row stays only because the feed of changes still
    /// mentions it. Another event may have its id.
    package var isForgotten: Bool
    package var scheduledCancellation: ScheduledCancellation?
    /// The ticket types before each change, whose prices still apply to older holds. Oldest first.
    /// From level 15 on, `EventTerms.priceHistory` has these prices instead.
    var formerTypes: [FormerTypes] = []
    /// When `onSaleAt` was last set to a time that had passed, while people could still enter a
    /// draw. `DrawnEvent` uses this time and the next.
    var openedEarlyAt: WallTime?
    /// When a draw last stopped taking entries long after the sale's opening, as after an outage.
    var closedLateAt: WallTime?
    /// How many wishes existed when the sale last began again after it had ended. Those stay ended.
    package var endedWishCount: UInt32?
    /// Nil until the event is changed at level 11 or later.
    package var dateHistory: DateHistory?
    package var endedPause: EndedPause?
    /// Oldest first.
    package var formerVenues: [FormerVenue] = []
    /// The ids of all categories that the event has had. A category's number is its position.
    package var categoryIDs: [String] = []
    /// The facts about the sale that its public certificates need.
    var record: SaleRecord?
    package init(
        number: UInt32, content: CreateEvent, seatCount: UInt32, createdAt: WallTime,
        revision: Revision, archivedAt: WallTime? = nil, terms: EventTerms? = nil,
        isForgotten: Bool = false
    ) {
        self.isForgotten = isForgotten
        self.terms = terms
        self.number = number
        self.content = content
        self.seatCount = seatCount
        self.createdAt = createdAt
        self.revision = revision
        self.archivedAt = archivedAt
    }
}

extension EventRow {
    package mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added("ends_at", &content.endsAt, since: .v9)
        try visitor.added("ticket_types", &content.ticketTypes, since: .v9)
        try visitor.added("record", &record, since: .v9)
        try visitor.added("scheduled_cancellation", &scheduledCancellation, since: .v10)
        try visitor.added("former_ticket_types", &formerTypes, since: .v10)
        try visitor.added("opened_early_at", &openedEarlyAt, since: .v10)
        try visitor.added("closed_late_at", &closedLateAt, since: .v10)
        try visitor.added("ended_wishes", &endedWishCount, since: .v10)
        try visitor.added("description", &content.description, since: .v10)
        try visitor.added("image_url", &content.imageURL, since: .v10)
        try visitor.added("date_history", &dateHistory, since: .v11)
        try visitor.added("ended_pause", &endedPause, since: .v12)
        try visitor.added("former_venues", &formerVenues, since: .v16)
        try visitor.added("category_ids", &categoryIDs, since: .v16)
        try content.visitAddedFields(&visitor)
    }
}

/// A change of a hold, as the hashes of its idempotency key and its request, so that a retry is
/// answered instead of applied again. `HoldNotes.swift` stores other facts in such records too.
package struct AmendmentRecord: Hashable, Sendable {
    package var keyHash: UInt128
    package var bodyHash: UInt128
    package init(keyHash: UInt128, bodyHash: UInt128) {
        self.keyHash = keyHash
        self.bodyHash = bodyHash
    }
}

/// A hold in any state. The fields are ordered so that there are few gaps between them, because a
/// node may have millions of holds.
package struct HoldRow: Equatable, Sendable {
    package var id: HoldID
    package var status: HoldStatus
    package var extensions: UInt8
    package var eventNumber: UInt32
    package var number: UInt64
    package var createdAt: WallTime
    package var expiresAt: WallTime
    package var amount: Int64
    /// 0 for none.
    private var anyOrderNumber: UInt64
    /// When the hold was released or expired. Nil before that, and for booked holds.
    package var endedAt: WallTime?
    /// `UInt32.max` for none.
    private var anyTTLSeconds: UInt32
    private var details: HoldDetails
    package init(
        number: UInt64, id: HoldID, eventNumber: UInt32, user: String, key: String,
        requestedSeats: [SeatIndex], seats: [SeatIndex], requestedTTLSeconds: UInt32?,
        status: HoldStatus, createdAt: WallTime, expiresAt: WallTime, endedAt: WallTime?,
        extensions: UInt8, amount: Int64, orderNumber: UInt64?, amendments: [AmendmentRecord]
    ) {
        self.number = number
        self.id = id
        self.eventNumber = eventNumber
        anyTTLSeconds = requestedTTLSeconds ?? .max
        self.status = status
        self.createdAt = createdAt
        self.expiresAt = expiresAt
        self.endedAt = endedAt
        self.extensions = extensions
        self.amount = amount
        anyOrderNumber = orderNumber ?? 0
        details = HoldDetails(
            HoldDetails.Fields(
                user: user, key: key, requestedSeats: requestedSeats, seats: seats,
                amendments: amendments))
    }

    /// A new hold.
    init(
        number: UInt64, eventNumber: UInt32, for command: HoldSeats, _ details: HoldDetails,
        createdAt: WallTime, expiresAt: WallTime, amount: Int64
    ) {
        self.number = number
        id = command.hold
        self.eventNumber = eventNumber
        status = .held
        extensions = 0
        anyOrderNumber = 0
        self.createdAt = createdAt
        self.expiresAt = expiresAt
        self.amount = amount
        anyTTLSeconds = command.ttlSeconds ?? .max
        self.details = details
    }

    /// The number of the hold's order, within its shard.
    package var orderNumber: UInt64? {
        get { anyOrderNumber == 0 ? nil : anyOrderNumber }
        set { anyOrderNumber = newValue ?? 0 }
    }
    /// Nil if the event's default applies.
    package var requestedTTLSeconds: UInt32? {
        get { anyTTLSeconds == .max ? nil : anyTTLSeconds }
        set { anyTTLSeconds = newValue ?? .max }
    }
    /// The user who requested it.
    package var user: String {
        get { details.user }
        set { details.fields.user = newValue }
    }
    /// The idempotency key of the request.
    package var key: String {
        get { details.key }
        set { details.fields.key = newValue }
    }
    /// All seats that the hold ever asked for, in the order of the requests.
    package var requestedSeats: [SeatIndex] {
        get { details.requestedSeats }
        set { details.fields.requestedSeats = newValue }
    }
    /// The seats that the hold still has, in the requested order.
    package var seats: [SeatIndex] {
        get { details.seats }
        set { details.fields.seats = newValue }
    }
    /// The same seats, without an allocation.
    var seatList: HoldDetails.SeatList { details.seatList }
    /// Changes with an idempotency key, oldest first.
    package var amendments: [AmendmentRecord] {
        get { details.amendments }
        set { details.fields.amendments = newValue }
    }

    /// The amount that the buyer has to pay. Never negative, although seats that they give back may
    /// be worth more.
    package var amountToPay: Int64 { max(0, amount) }

    /// Whether the hold was extended, its seats differ from the requested ones, or it has
    /// `amendments`.
    package var isAmended: Bool { extensions > 0 || details.isAmended }

    /// Lends `requestedSeats` and `seats`.
    package func withSeats<Result>(
        _ use: (
            _ requested: UnsafeBufferPointer<SeatIndex>, _ seats: UnsafeBufferPointer<SeatIndex>
        )
            -> Result
    ) -> Result { details.withSeats(use) }

    /// Lends the UTF-8 bytes of `user` and `key`.
    package func withStrings<Result>(
        _ use: (_ user: UnsafeRawBufferPointer, _ key: UnsafeRawBufferPointer) -> Result
    ) -> Result {
        details.withStrings(use)
    }
}

/// A published venue. Its layout's bytes are in its parts.
package struct VenueRow: Hashable, Sendable {
    package var content: PublishVenue
    package var createdAt: WallTime
    /// The entry that published the venue. Only events from later entries see it. So when an event
    /// shard replays entries, it decides the same even if the system shard is already further.
    package var publishedIndex: LogIndex
    package var amendment: VenueAmendment?
    package init(content: PublishVenue, createdAt: WallTime, publishedIndex: LogIndex = .zero) {
        self.content = content
        self.createdAt = createdAt
        self.publishedIndex = publishedIndex
    }
}

/// A webhook that matched no payment.
package struct WebhookRow: Hashable, Sendable {
    package var content: KeepWebhook
    package var receivedAt: WallTime
    package init(content: KeepWebhook, receivedAt: WallTime) {
        self.content = content
        self.receivedAt = receivedAt
    }
}

/// The highest numbers of archived and purged rows, by table. Numbers are never reused, but a
/// restart only sees the rows that are left.
package struct RetiredNumbers: Hashable, Sendable {
    package var event: UInt32 = 0
    package var hold: UInt64 = 0
    package var order: UInt64 = 0
    package var payment: UInt64 = 0
    package var refund: UInt64 = 0
    /// The feed has no changes from this entry or earlier ones.
    package var feed = LogIndex.zero
    package init() {}
}

/// Row changes of one shard, in the order in which they were applied within each table. A later row
/// replaces an earlier one with the same key. Only `seats` differs: each change says what the seat
/// was before, which the file checks. Rows are deleted after all changes were written.
package struct RowChanges: Sendable {
    package var events: [EventRow] = []
    package var seats: [SeatChange] = []
    package var holds: [HoldRow] = []
    /// Each `forgotten…` list has the keys of rows to delete.
    package var forgottenHolds: [UInt64] = []
    package var orders: [OrderRow] = []
    package var payments: [PaymentRow] = []
    package var refunds: [RefundRow] = []
    package var venues: [VenueRow] = []
    package var venueParts: [ImportVenuePart] = []
    package var webhooks: [WebhookRow] = []
    /// The cluster's members, as recorded in the log.
    package var members: [[UInt8]] = []
    /// The highest level of an entry so far. Nil if it has not changed.
    package var level: FeatureLevel?
    package var formerHistories: [FormerHistory] = []
    /// Venues that were never published. All of their parts are deleted.
    package var forgottenVenueParts: [VenueID] = []
    /// The hashes of their bodies.
    package var forgottenWebhooks: [UInt128] = []
    package var forgottenEvents: [UInt32] = []
    package var forgottenOrders: [UInt64] = []
    package var forgottenPayments: [UInt64] = []
    package var forgottenRefunds: [UInt64] = []
    package var holdPrices: [HoldPricesRow] = []
    /// The numbers of their holds.
    package var forgottenHoldPrices: [UInt64] = []
    package var feed: [FeedRow] = []
    /// Changes from this entry and earlier ones are deleted.
    package var forgottenFeed: LogIndex?
    package var terms = TermsChanges()
    package var features = FeatureChanges()
    package var coldOrders = ColdOrderChanges()
    /// Nil if they have not changed.
    package var retired: RetiredNumbers?
    package init() {}
    /// The number of changed rows in all tables.
    package var count: Int {
        events.count + seats.count + holds.count + forgottenHolds.count + orders.count
            + payments.count + refunds.count + venues.count + venueParts.count + webhooks.count
            + forgottenVenueParts.count + forgottenWebhooks.count + members.count
            + purgedCount + (retired == nil ? 0 : 1) + holdPrices.count
            + forgottenHoldPrices.count + feed.count + (forgottenFeed == nil ? 0 : 1)
            + features.count + terms.count + (level == nil ? 0 : 1)
            + formerHistories.count + coldOrders.count
    }
    /// Rows of purged events.
    package var purgedCount: Int {
        forgottenEvents.count + forgottenOrders.count + forgottenPayments.count
            + forgottenRefunds.count
    }
}

/// The row changes of some consecutive log entries in one shard, ready to be written to its file in
/// one transaction.
package struct ShardDelta: Sendable {
    package var shard: ShardID
    /// The shard has this index, clock, digest and `FileChecksum` after `changes`.
    package var appliedIndex: LogIndex
    package var clock: WallTime
    package var digest: UInt64
    package var checksum: UInt64
    package var changes: RowChanges
    package init(
        shard: ShardID, appliedIndex: LogIndex, clock: WallTime, digest: UInt64, checksum: UInt64,
        changes: RowChanges
    ) {
        self.shard = shard
        self.appliedIndex = appliedIndex
        self.clock = clock
        self.digest = digest
        self.checksum = checksum
        self.changes = changes
    }
}

/// The rows of a shard's file, as startup loads them.
package struct ShardImage: Sendable {
    /// The group that its ids must name.
    package var group = GroupID.first
    package var shard: ShardID
    package var appliedIndex: LogIndex
    package var clock: WallTime
    package var digest: UInt64
    package var checksum: UInt64
    package var events: [EventRow] = []
    /// Each event number with the images of its seats, in seat order. None for archived events.
    package var seats: [(eventNumber: UInt32, images: [SeatImage])] = []
    package var holds: [HoldRow] = []
    package var orders: [OrderRow] = []
    package var payments: [PaymentRow] = []
    package var refunds: [RefundRow] = []
    package var holdPrices: [HoldPricesRow] = []
    package var feed: [FeedRow] = []
    package var terms = TermsImage()
    package var features = FeatureImage()
    /// The totals of each event's cold orders, if the image leaves their rows out. Cold orders
    /// belong to archived events, and are loaded on demand.
    package var coldOrderTotals: [ColdOrderTotals] = []
    /// For each row of `feed`, the number of its order's event if the order is left out, or zero.
    package var coldOrderEventsOfFeed: [UInt32] = []
    package var venues: [VenueRow] = []
    package var venueParts: [ImportVenuePart] = []
    package var webhooks: [WebhookRow] = []
    package var members: [UInt8]?
    /// The highest feature level of an applied entry. Nil below level 9, which was the first to be
    /// stored.
    package var level: FeatureLevel?
    /// Oldest first.
    package var formerHistories: [FormerHistory] = []
    package var retired = RetiredNumbers()
    package init(
        shard: ShardID, appliedIndex: LogIndex, clock: WallTime, digest: UInt64, checksum: UInt64
    ) {
        self.shard = shard
        self.appliedIndex = appliedIndex
        self.clock = clock
        self.digest = digest
        self.checksum = checksum
    }
}
