import Primitives

/// The hash of each kind of row. Nodes compare their states by a *digest* that is built from these.
///
/// A shard's digest is the wrapping sum of one hash for each row: events, seats that ever changed,
/// live holds, their own prices, orders, payments, refunds, the feed, waiting rooms, retired
/// numbers, venues and members. A change subtracts the old row's hash and adds the new row's. So it
/// doesn't matter in which order rows are stored, or whether they are in memory. The digest leaves
/// out some rows, such as ended holds. They have hashes too, for `FileChecksum`.
///
/// Released files store these sums, so no hash may change. For that reason, a field that was added
/// later is hashed only if it is set.
enum RowHash {
    /// Begins a row's hash. `table` is a number that no other kind of row uses.
    static func start(_ table: UInt64, _ number: UInt64) -> StableHash {
        var hash = StableHash(seed: table)
        hash.combine(number)
        return hash
    }

    static func seat(eventNumber: UInt32, _ seat: SeatIndex, _ image: SeatImage) -> UInt64 {
        guard image.version > 0 else { return 0 }
        var hash = start(1, UInt64(eventNumber) << 32 | UInt64(seat.rawValue))
        hash.combine(UInt64(image.version) << 8 | UInt64(image.state.rawValue))
        hash.combine(image.holdNumber)
        return hash.value
    }

    /// The event's status, listing, end of sale and former prices. Zero for an event that was never
    /// changed.
    static func terms(_ row: EventRow) -> UInt64 {
        guard let terms = row.terms else { return 0 }
        var hash = start(21, UInt64(row.number))
        hash.combine(UInt64(terms.status.rawValue) << 8 | (terms.isListed ? 1 : 0))
        hash.combine(terms.offSaleAt)
        hash.combine(terms.revision.rawValue)
        for former in terms.formerPrices {
            hash.combine(former.lastHold)
            for price in former.prices {
                hash.combine(price.section)
                hash.combine(UInt64(bitPattern: price.amount))
            }
        }
        if !terms.priceHistory.isEmpty { hash.combine(terms.priceHistory.hash) }
        return hash.value
    }

    static func event(_ row: EventRow) -> UInt64 {
        var hash = start(2, UInt64(row.number))
        let content = row.content
        hash.combine(content.event.bits)
        hash.combine(content.owner)
        hash.combine(content.bodyHash)
        hash.combine(content.name)
        hash.combine(content.venue.bits)
        hash.combine(content.startsAt)
        hash.combine(content.onSaleAt)
        hash.combine(content.currency)
        hash.combine(UInt64(content.prices.count))
        for price in content.prices {
            hash.combine(price.section)
            hash.combine(UInt64(bitPattern: price.amount))
        }
        hash.combine(UInt64(content.ttl.minSeconds) << 32 | UInt64(content.ttl.defaultSeconds))
        hash.combine(UInt64(content.ttl.maxSeconds) << 32 | UInt64(row.seatCount))
        hash.combine(content.maxSeatsPerUser.map { UInt64($0) + 1 } ?? 0)
        hash.combine(row.createdAt)
        return hash.value &+ row.addedFieldsHash
    }

    /// The event's revision. It is separate from the content, because it changes with every
    /// command.
    static func revision(eventNumber: UInt32, _ revision: Revision) -> UInt64 {
        var hash = start(3, UInt64(eventNumber))
        hash.combine(revision.rawValue)
        return hash.value
    }

    /// The hash of the event's archiving time. Zero if it isn't archived.
    static func archival(_ row: EventRow) -> UInt64 {
        guard let archivedAt = row.archivedAt else { return 0 }
        var hash = start(14, UInt64(row.number))
        hash.combine(archivedAt)
        return hash.value
    }

    /// The hash that marks a purged event that the feed still mentions. Zero for any other event.
    static func forgetting(_ row: EventRow) -> UInt64 {
        row.isForgotten ? start(58, UInt64(row.number)).value : 0
    }

    /// The highest numbers of deleted rows. Zero until something is deleted.
    static func retired(_ numbers: RetiredNumbers) -> UInt64 {
        guard numbers != RetiredNumbers() else { return 0 }
        var hash = start(15, UInt64(numbers.event))
        hash.combine(numbers.hold)
        hash.combine(numbers.order)
        hash.combine(numbers.payment)
        hash.combine(numbers.refund)
        if numbers.feed != .zero { hash.combine(numbers.feed.rawValue) }
        return hash.value
    }

    static func hold(_ row: HoldRow) -> UInt64 {
        var hash = start(4, row.number)
        hash.combine(row.id.bits)
        hash.combine(UInt64(row.eventNumber) << 32 | UInt64(row.status.rawValue))
        row.withStrings { user, key in
            hash.combine(user)
            hash.combine(key)
        }
        row.withSeats { requestedSeats, seats in
            hash.combine(requestedSeats)
            hash.combine(seats)
        }
        hash.combine(row.requestedTTLSeconds.map { UInt64($0) + 1 } ?? 0)
        hash.combine(row.createdAt)
        hash.combine(row.expiresAt)
        hash.combine(UInt64(row.extensions))
        hash.combine(UInt64(bitPattern: row.amount))
        hash.combine(row.orderNumber ?? 0)
        for record in row.amendments {
            hash.combine(record.keyHash)
            hash.combine(record.bodyHash)
        }
        if let endedAt = row.endedAt { hash.combine(endedAt) }
        return hash.value
    }

    static func order(_ row: OrderRow) -> UInt64 {
        var hash = start(5, row.number)
        hash.combine(row.id.bits)
        hash.combine(row.holdNumber)
        hash.combine(row.hold.bits)
        hash.combine(UInt64(row.eventNumber) << 32 | UInt64(row.status.rawValue))
        hash.combine(row.user)
        hash.combine(row.seats)
        hash.combine(UInt64(bitPattern: row.amount))
        hash.combine(row.createdAt)
        hash.combine(row.confirmedAt)
        hash.combine(row.cancelledAt)
        if !row.cancelledSeats.isEmpty { hash.combine(row.cancelledSeats) }
        if let terms = row.terms {
            hash.combine(terms.holder ?? "")
            hash.combine(UInt64(bitPattern: terms.refundedElsewhere))
            hash.combine(UInt64(bitPattern: terms.lent))
            for credit in terms.credits {
                hash.combine(credit.paymentNumber)
                hash.combine(UInt64(bitPattern: credit.amount))
            }
        }
        return hash.value &+ row.addedFieldsHash
    }

    static func payment(_ row: PaymentRow) -> UInt64 {
        var hash = start(6, row.number)
        hash.combine(row.id.bits)
        hash.combine(row.orderNumber)
        hash.combine(row.key)
        hash.combine(row.token)
        hash.combine(row.provider)
        hash.combine(UInt64(row.status.rawValue))
        hash.combine(UInt64(bitPattern: row.amount))
        hash.combine(row.createdAt)
        hash.combine(row.deadline)
        hash.combine(row.settledAt)
        hash.combine(row.reference)
        if row.deadlineRule != .cancel { hash.combine(UInt64(row.deadlineRule.rawValue)) }
        if !row.method.isEmpty { hash.combine(row.method) }
        return hash.value &+ row.addedFieldsHash
    }

    static func refund(_ row: RefundRow) -> UInt64 {
        var hash = start(7, row.number)
        hash.combine(row.id.bits)
        hash.combine(row.paymentNumber)
        hash.combine(UInt64(bitPattern: row.amount))
        hash.combine(UInt64(row.status.rawValue))
        hash.combine(row.reason)
        hash.combine(row.createdAt)
        hash.combine(row.settledAt)
        hash.combine(row.reference)
        if let failedAt = row.failedAt { hash.combine(failedAt) }
        return hash.value &+ row.addedFieldsHash
    }

    static func holdPrices(_ row: HoldPricesRow) -> UInt64 {
        var hash = start(16, row.holdNumber)
        hash.combine(row.seats)
        for amount in row.amounts { hash.combine(UInt64(bitPattern: amount)) }
        return hash.value
    }

    static func holdTerms(_ row: HoldTermsRow) -> UInt64 {
        var hash = start(22, row.holdNumber)
        hash.combine(row.exchangedOrder << 8 | UInt64(row.pool))
        hash.combine(row.exchangedSeats)
        return hash.value &+ row.addedFieldsHash
    }

    static func feed(_ row: FeedRow) -> UInt64 {
        var hash = start(17, row.index.rawValue)
        hash.combine(UInt64(row.step) << 32 | UInt64(row.kind.rawValue) << 8)
        hash.combine(UInt64(row.status.rawValue))
        hash.combine(row.at)
        hash.combine(row.orderNumber)
        hash.combine(row.subjectNumber)
        hash.combine(row.seats)
        hash.combine(UInt64(bitPattern: row.amount))
        hash.combine(UInt64(bitPattern: row.refunded))
        return hash.value
    }

    static func venue(_ row: VenueRow) -> UInt64 {
        var hash = StableHash(seed: 8)
        hash.combine(row.content.venue.bits)
        hash.combine(row.content.owner)
        hash.combine(row.content.name)
        hash.combine(UInt64(row.content.partCount))
        hash.combine(row.content.layoutHash)
        hash.combine(row.content.bodyHash)
        hash.combine(row.createdAt)
        if let zone = row.content.timeZone { hash.combine(zone) }
        if let address = row.content.address { hash.combine(address.fieldsDigest) }
        return hash.value &+ row.addedFieldsHash
    }

    /// The entry that published a venue, which determines whether a replayed command sees the
    /// venue.
    static func publishing(_ row: VenueRow) -> UInt64 {
        var hash = StableHash(seed: 9)
        hash.combine(row.content.venue.bits)
        hash.combine(row.publishedIndex.rawValue)
        return hash.value
    }

    /// A part of a venue that is not published yet.
    static func part(_ part: UInt32, of venue: VenueID, startedAt: WallTime, _ bytes: [UInt8])
        -> UInt64
    {
        var hash = start(10, UInt64(part))
        hash.combine(venue.bits)
        hash.combine(startedAt)
        hash.combine(bytes)
        return hash.value
    }

    static func members(_ bytes: [UInt8]) -> UInt64 {
        var hash = StableHash(seed: 13)
        hash.combine(bytes)
        return hash.value
    }

    /// Zero for a level that isn't stored.
    static func level(_ level: FeatureLevel) -> UInt64 {
        level.isStored ? start(25, UInt64(level.rawValue)).value : 0
    }

    static func formerHistory(_ row: FormerHistory) -> UInt64 {
        var hash = start(59, UInt64(row.id.rawValue))
        hash.combine(row.lastIndex.rawValue)
        return hash.value
    }

    static func webhook(_ row: WebhookRow) -> UInt64 {
        var hash = StableHash(seed: 11)
        hash.combine(row.content.provider)
        hash.combine(row.content.bodyHash)
        hash.combine(row.content.body)
        hash.combine(row.receivedAt)
        return hash.value
    }
}

extension StableHash {
    mutating func combine(_ time: WallTime) {
        combine(UInt64(bitPattern: time.rawValue))
    }

    mutating func combine(_ time: WallTime?) {
        combine(time == nil ? 0 : 1 as UInt64)
        if let time { combine(time) }
    }

    mutating func combine(_ digest: Digest256) {
        combine(digest.high)
        combine(digest.low)
    }

    mutating func combine(_ seats: some Collection<SeatIndex>) {
        combine(UInt64(seats.count))
        for seat in seats { combine(UInt64(seat.rawValue)) }
    }
}

extension HoldStatus {
    /// Whether the hold claims its seats.
    package var isLive: Bool {
        switch self {
        case .held, .paymentPending, .booked: true
        case .released, .expired: false
        }
    }

    /// Whether the hold may still be booked without a new request. The counter of holds counts
    /// these.
    var isOpen: Bool {
        switch self {
        case .held, .paymentPending: true
        case .booked, .released, .expired: false
        }
    }
}

extension PaymentStatus {
    /// Whether the provider has not given a final answer yet.
    package var isOpen: Bool {
        switch self {
        case .pending, .cancelling: true
        case .succeeded, .declined, .cancelled: false
        }
    }
}

/// The checksum of a shard's file. It covers the digest's rows, the shard's position, and the rows
/// that the digest leaves out, such as ended holds. SQLite itself doesn't notice changed bits. So a
/// file is only loaded if its rows match the digest and the checksum that are stored with them.
package enum FileChecksum {
    /// - Parameter sumOutsideDigest: the sum of the hashes of the rows that the digest leaves out.
    static func of(
        appliedIndex: LogIndex, clock: WallTime, digest: UInt64, sumOutsideDigest: UInt64
    ) -> UInt64 {
        var hash = StableHash(seed: 12)
        hash.combine(appliedIndex.rawValue)
        hash.combine(UInt64(bitPattern: clock.rawValue))
        hash.combine(digest)
        hash.combine(sumOutsideDigest)
        return hash.value
    }

    /// The checksum of a shard without any entries.
    package static var ofEmptyShard: UInt64 {
        of(appliedIndex: .zero, clock: .zero, digest: 0, sumOutsideDigest: 0)
    }
}
