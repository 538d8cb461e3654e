import Inventory
import Primitives
import Testing

/// The shards' files as plain dictionaries. Applies deltas as a store would, checks that each
/// seat's pre-image is its last post-image, and returns images for a restart.
struct Tables {
    struct SeatKey: Hashable {
        var event: UInt32
        var seat: SeatIndex
    }
    struct PartKey: Hashable {
        var venue: VenueID
        var part: UInt32
    }
    struct Shard {
        var appliedIndex = LogIndex.zero
        var clock = WallTime.zero
        var digest: UInt64 = 0
        var checksum = FileChecksum.ofEmptyShard
        var events: [UInt32: EventRow] = [:]
        var seats: [SeatKey: SeatImage] = [:]
        var holds: [UInt64: HoldRow] = [:]
        var orders: [UInt64: OrderRow] = [:]
        var payments: [UInt64: PaymentRow] = [:]
        var refunds: [UInt64: RefundRow] = [:]
        var holdPrices: [UInt64: HoldPricesRow] = [:]
        var feed: [FeedRow] = []
        var terms = TermsImage()
        var features = FeatureImage()
        var venues: [VenueID: VenueRow] = [:]
        var parts: [PartKey: ImportVenuePart] = [:]
        var webhooks: [UInt128: WebhookRow] = [:]
        var retired = RetiredNumbers()
        var level: FeatureLevel?
    }
    private(set) var shards: [ShardID: Shard] = [:]

    subscript(shard: ShardID) -> Shard { shards[shard] ?? Shard() }

    mutating func apply(_ delta: ShardDelta) {
        // Removed from the dictionary so that its tables aren't copied.
        var shard = shards.removeValue(forKey: delta.shard) ?? Shard()
        #expect(shard.appliedIndex <= delta.appliedIndex)
        shard.appliedIndex = delta.appliedIndex
        shard.clock = delta.clock
        shard.digest = delta.digest
        shard.checksum = delta.checksum
        let changes = delta.changes
        for row in changes.events { shard.events[row.number] = row }
        for change in changes.seats {
            let key = SeatKey(event: change.eventNumber, seat: change.seat)
            #expect(change.before == shard.seats[key] ?? .initial, "pre-image of \(key)")
            #expect(change.after.version == change.before.version + 1)
            shard.seats[key] = change.after
        }
        for row in changes.holds { shard.holds[row.number] = row }
        for number in changes.forgottenHolds {
            #expect(shard.holds.removeValue(forKey: number) != nil, "hold \(number) was written")
        }
        for row in changes.orders { shard.orders[row.number] = row }
        for row in changes.payments { shard.payments[row.number] = row }
        for row in changes.refunds { shard.refunds[row.number] = row }
        for row in changes.holdPrices { shard.holdPrices[row.holdNumber] = row }
        for number in changes.forgottenHoldPrices {
            #expect(shard.holdPrices.removeValue(forKey: number) != nil, "prices of \(number)")
        }
        shard.feed += changes.feed
        shard.terms.applyTermsChanges(changes)
        shard.features.applyFeatureChanges(changes)
        if let index = changes.forgottenFeed { shard.feed.removeAll { $0.index <= index } }
        for row in changes.venues { shard.venues[row.content.venue] = row }
        for venue in changes.forgottenVenueParts {
            shard.parts = shard.parts.filter { $0.key.venue != venue }
        }
        for hash in changes.forgottenWebhooks { shard.webhooks[hash] = nil }
        for row in changes.venueParts {
            shard.parts[PartKey(venue: row.venue, part: row.part)] = row
        }
        for row in changes.webhooks { shard.webhooks[row.content.bodyHash] = row }
        shard.level = changes.level ?? shard.level
        shard.retire(changes)
        shards[delta.shard] = shard
    }

    func image(of id: ShardID) -> ShardImage {
        let shard = self[id]
        var image = ShardImage(
            shard: id, appliedIndex: shard.appliedIndex, clock: shard.clock,
            digest: shard.digest, checksum: shard.checksum)
        image.events = Array(shard.events.values)
        for event in shard.events.values {
            let count = event.archivedAt == nil ? event.seatCount : 0
            let images = (0..<count).map { seat in
                shard.seats[SeatKey(event: event.number, seat: SeatIndex(seat))] ?? .initial
            }
            image.seats.append((event.number, images))
        }
        image.holds = Array(shard.holds.values)
        image.orders = Array(shard.orders.values)
        image.payments = Array(shard.payments.values)
        image.refunds = Array(shard.refunds.values)
        image.holdPrices = Array(shard.holdPrices.values)
        image.feed = shard.feed
        image.terms = shard.terms
        image.features = shard.features
        image.venues = Array(shard.venues.values)
        image.venueParts = Array(shard.parts.values)
        image.webhooks = Array(shard.webhooks.values)
        image.retired = shard.retired
        image.level = shard.level
        return image
    }

    /// An inventory started from the files.
    func restarted() throws -> Inventory {
        var inventory = Inventory(shardCount: World.shardCount)
        for shard in inventory.shards { try inventory.restore(image(of: shard)) }
        return inventory
    }
}

extension Tables.Shard {
    /// Deletes archived seats and the rows of purged events. Each row must exist.
    fileprivate mutating func retire(_ changes: RowChanges) {
        for row in changes.events where row.archivedAt != nil {
            seats = seats.filter { $0.key.event != row.number }
        }
        for number in changes.forgottenRefunds {
            #expect(refunds.removeValue(forKey: number) != nil, "refund \(number) was written")
        }
        for number in changes.forgottenPayments {
            #expect(payments.removeValue(forKey: number) != nil, "payment \(number) was written")
        }
        for number in changes.forgottenOrders {
            #expect(orders.removeValue(forKey: number) != nil, "order \(number) was written")
        }
        for number in changes.forgottenEvents {
            #expect(events.removeValue(forKey: number) != nil, "event \(number) was written")
        }
        retired = changes.retired ?? retired
    }
}
