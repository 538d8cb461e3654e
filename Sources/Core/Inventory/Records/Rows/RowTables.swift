package import Primitives

/// An in-memory stand-in for a shard's SQLite file, which the simulator and some tools use. Row
/// changes go in, and a `ShardImage` with all rows comes out. Like the real file, it checks that a
/// seat's state before a change is what the table has.
package struct RowTables: Sendable {
    package let shard: ShardID
    package private(set) var appliedIndex = LogIndex.zero
    private var clock = WallTime.zero
    private var digest: UInt64
    private var checksum = FileChecksum.ofEmptyShard
    private var events: [UInt32: EventRow] = [:]
    private var seats = Seats()
    /// By number.
    package private(set) var holds: [UInt64: HoldRow] = [:]
    private var orders: [UInt64: OrderRow] = [:]
    private var payments: [UInt64: PaymentRow] = [:]
    private var refunds: [UInt64: RefundRow] = [:]
    private var holdPrices: [UInt64: HoldPricesRow] = [:]
    private var feed: [FeedRow] = []
    private var terms = TermsImage()
    private var features = FeatureImage()
    private var coldOrders = ColdOrderTables()
    private var venues: [VenueID: VenueRow] = [:]
    private var venueParts: [ImportVenuePart] = []
    private var webhooks: [UInt128: WebhookRow] = [:]
    private var members: [UInt8]?
    private var level: FeatureLevel?
    private var formerHistories: [FormerHistory] = []
    private var retired = RetiredNumbers()

    /// The table of seats.
    private struct Seats {
        /// By event number, then seat.
        var images: [UInt32: [SeatImage]] = [:]
        var disagreements: [SeatChange] = []

        mutating func applySeatChanges(_ changes: RowChanges) {
            for row in changes.events {
                let added = Int(row.seatCount) - (images[row.number]?.count ?? 0)
                images[row.number, default: []] += repeatElement(.initial, count: max(0, added))
            }
            for change in changes.seats {
                let seat = Int(change.seat.rawValue)
                if images[change.eventNumber]?[seat] != change.before {
                    disagreements.append(change)
                }
                images[change.eventNumber]?[seat] = change.after
            }
            for row in changes.events where row.archivedAt != nil { images[row.number] = [] }
            for number in changes.forgottenEvents { images[number] = nil }
        }
    }

    package init(_ shard: ShardID, emptyDigest: UInt64) {
        self.shard = shard
        digest = emptyDigest
    }

    /// The rows of a file.
    package init(_ image: ShardImage) {
        shard = image.shard
        appliedIndex = image.appliedIndex
        clock = image.clock
        digest = image.digest
        checksum = image.checksum
        events = Dictionary(uniqueKeysWithValues: image.events.map { ($0.number, $0) })
        seats.images = Dictionary(
            uniqueKeysWithValues: image.seats.map { ($0.eventNumber, $0.images) })
        holds = Dictionary(uniqueKeysWithValues: image.holds.map { ($0.number, $0) })
        orders = Dictionary(uniqueKeysWithValues: image.orders.map { ($0.number, $0) })
        payments = Dictionary(uniqueKeysWithValues: image.payments.map { ($0.number, $0) })
        refunds = Dictionary(uniqueKeysWithValues: image.refunds.map { ($0.number, $0) })
        holdPrices = Dictionary(uniqueKeysWithValues: image.holdPrices.map { ($0.holdNumber, $0) })
        feed = image.feed
        terms = image.terms
        features = image.features
        venues = Dictionary(uniqueKeysWithValues: image.venues.map { ($0.content.venue, $0) })
        venueParts = image.venueParts
        webhooks = Dictionary(
            uniqueKeysWithValues: image.webhooks.map { ($0.content.bodyHash, $0) })
        members = image.members
        level = image.level
        formerHistories = image.formerHistories
        retired = image.retired
    }

    /// Seats whose state before a change was not what the table had.
    package var disagreements: [SeatChange] { seats.disagreements }

    /// Applies the row changes in one step.
    package mutating func applyDelta(_ delta: ShardDelta) {
        invariant(
            delta.shard == shard && delta.appliedIndex >= appliedIndex,
            "\(delta.shard) at \(delta.appliedIndex) after \(shard) at \(appliedIndex)")
        appliedIndex = delta.appliedIndex
        clock = delta.clock
        digest = delta.digest
        checksum = delta.checksum
        for venue in delta.changes.forgottenVenueParts {
            venueParts.removeAll { $0.venue == venue }
        }
        for hash in delta.changes.forgottenWebhooks { webhooks[hash] = nil }
        writeRows(of: delta.changes)
        seats.applySeatChanges(delta.changes)
        terms.applyTermsChanges(delta.changes)
        features.applyFeatureChanges(delta.changes)
        coldOrders.applyColdOrderChanges(delta.changes)
        for number in delta.changes.forgottenHolds { holds[number] = nil }
        for number in delta.changes.forgottenHoldPrices { holdPrices[number] = nil }
        if let index = delta.changes.forgottenFeed { feed.removeAll { $0.index <= index } }
        purge(delta.changes)
    }

    private mutating func purge(_ changes: RowChanges) {
        for number in changes.forgottenEvents { events[number] = nil }
        for number in changes.forgottenOrders { orders[number] = nil }
        for number in changes.forgottenPayments { payments[number] = nil }
        for number in changes.forgottenRefunds { refunds[number] = nil }
        retired = changes.retired ?? retired
    }

    /// Rows in all tables except the venues', seats included.
    package var rowCount: Int {
        events.count + seats.images.values.reduce(0) { $0 + $1.count } + holds.count
            + orders.count + payments.count + refunds.count + holdPrices.count + feed.count
            + features.count + terms.count
    }

    private mutating func writeRows(of changes: RowChanges) {
        for row in changes.events { events[row.number] = row }
        for row in changes.holds { holds[row.number] = row }
        for row in changes.orders { orders[row.number] = row }
        for row in changes.payments { payments[row.number] = row }
        for row in changes.refunds { refunds[row.number] = row }
        for row in changes.holdPrices { holdPrices[row.holdNumber] = row }
        feed += changes.feed
        for row in changes.venues { venues[row.content.venue] = row }
        for part in changes.venueParts {
            venueParts.removeAll { $0.venue == part.venue && $0.part == part.part }
            venueParts.append(part)
        }
        for row in changes.webhooks { webhooks[row.content.bodyHash] = row }
        members = changes.members.last ?? members
        level = changes.level ?? level
        formerHistories += changes.formerHistories
    }

    /// The rows that startup reads: all except those of *cold* orders, which belong to archived
    /// events and are loaded on demand.
    package func imageAtStart() -> ShardImage {
        var image = image()
        coldOrders.leaveOut(of: &image)
        return image
    }

    package func answer(_ query: ColdOrderQuery) -> ColdOrderAnswer { coldOrders.answer(query) }

    /// All rows, in the order of their keys.
    package func image() -> ShardImage {
        var image = ShardImage(
            shard: shard, appliedIndex: appliedIndex, clock: clock, digest: digest,
            checksum: checksum)
        image.events = events.values.sorted { $0.number < $1.number }
        image.seats = seats.images.sorted { $0.key < $1.key }
            .map { (eventNumber: $0.key, images: $0.value) }
        image.holds = holds.values.sorted { $0.number < $1.number }
        image.orders = orders.values.sorted { $0.number < $1.number }
        image.payments = payments.values.sorted { $0.number < $1.number }
        image.refunds = refunds.values.sorted { $0.number < $1.number }
        image.holdPrices = holdPrices.values.sorted { $0.holdNumber < $1.holdNumber }
        image.feed = feed
        image.terms = terms
        image.features = features
        image.venues = venues.values.sorted { $0.publishedIndex < $1.publishedIndex }
        image.venueParts = venueParts.sorted {
            ($0.venue, $0.part) < ($1.venue, $1.part)
        }
        image.webhooks = webhooks.values.sorted {
            ($0.receivedAt, $0.content.bodyHash) < ($1.receivedAt, $1.content.bodyHash)
        }
        image.members = members
        image.level = level
        image.formerHistories = formerHistories
        image.retired = retired
        return image
    }
}
