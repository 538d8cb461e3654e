import Primitives

/// A shard's part of the *feed*, which `GET /changes` serves: the changes to its orders and events,
/// in log order. A change is identified by its log entry and its *step*, which counts the changes
/// within that entry. Commands in the log decide how long changes are kept.
struct ChangeFeed: Sendable {
    /// The most changes that a shard keeps, however recent they are. They take about 30 MB.
    static let countMax = 1_000_000

    private(set) var changes = PackedChanges()
    /// The log entry that is being applied. Nil at feature levels that have no feed.
    var openEntry: LogIndex?

    var count: Int { changes.offsets.count }

    mutating func append(_ change: KeptChange) { changes.append(change) }

    /// The number of the entry's next change.
    func nextStep(in index: LogIndex) -> UInt32 {
        guard let last = changes.offsets.last.map(changes.head), last.index == index else {
            return 0
        }
        return last.step + 1
    }

    /// When the oldest change must be forgotten.
    func nextDue(for command: ExpireDue) -> WallTime? {
        guard let window = command.feedSeconds, let first = changes.offsets.first else {
            return nil
        }
        // `.zero` means at once.
        if count > Self.countMax { return .zero }
        return changes.head(at: first).at + .seconds(Int64(window))
    }

    /// Removes and returns the changes of the oldest entry, if they are due.
    mutating func removeOldest(for command: ExpireDue, at now: WallTime) -> [KeptChange] {
        guard let due = nextDue(for: command), due <= now else { return [] }
        let index = changes.head(at: changes.offsets.lowerBound).index
        var removed: [KeptChange] = []
        while let first = changes.offsets.first, changes.head(at: first).index == index {
            removed.append(changes[first])
            changes.removeFirst()
        }
        return removed
    }

    /// The index of the first change at or after this step of an entry.
    func firstOffset(of index: LogIndex, _ step: UInt32) -> Int {
        changes.offsets.partitionIndex {
            let head = changes.head(at: $0)
            return (head.index, head.step) >= (index, step)
        }
    }

    /// The position in the whole feed of a change in this shard. Nil after the last change.
    func position(_ offset: Int, in shard: Int) -> FeedPosition? {
        guard offset < changes.offsets.upperBound else { return nil }
        let head = changes.head(at: offset)
        return FeedPosition(index: head.index, shard: ShardID(UInt8(shard)), step: head.step)
    }
}

extension EventShard {
    /// Records a change of an order, with the order's current state.
    /// - Parameter subject: the number of the payment or refund that the change is about.
    mutating func appendToFeed(
        _ kind: FeedKind, ofOrder order: OrderIndex, subject: UInt64 = 0, at now: WallTime
    ) {
        guard let index = feed.openEntry else { return }
        let row = orders[order].row
        storeFeedRow(
            FeedRow(
                index: index, step: feed.nextStep(in: index), at: now, kind: kind,
                orderNumber: row.number, subjectNumber: subject, status: row.status,
                seats: row.seats,
                amount: row.amount + rebate(on: row.seats, ofHold: row.holdNumber),
                refunded: refunded(ofOrder: order)))
    }

    /// Records a change of an event.
    mutating func appendToFeed(
        ofEvent event: EventIndex, _ kind: FeedKind, seats: [SeatIndex] = [], details: EventDetails,
        at now: WallTime
    ) {
        guard let index = feed.openEntry else { return }
        storeFeedRow(
            FeedRow(
                index: index, step: feed.nextStep(in: index), at: now, kind: kind, event: event,
                seats: seats, details: details))
    }

    /// Records that the order's tickets have changed, because it has lost seats or has another
    /// email address.
    mutating func appendTicketChangeToFeed(ofOrder index: OrderIndex, at now: WallTime) {
        let mark = level.marksChangedTickets ? ExchangeMark.ticketsChanged : 0
        appendToFeed(.orderChanged, ofOrder: index, subject: mark, at: now)
    }

    private mutating func storeFeedRow(_ change: FeedRow) {
        loadFeedRow(change)
        digest &+= RowHash.feed(change)
        journal.changes.feed.append(change)
    }

    /// Adds a change to the feed in memory, without changing the digest or the journal.
    /// - Parameter eventOfColdOrder: the number of the order's event, if the order isn't in memory.
    mutating func loadFeedRow(_ row: FeedRow, eventOfColdOrder: UInt32 = 0) {
        let order = OrderIndex(number: row.orderNumber)
        let event: UInt32 =
            if row.kind.isOfEvent {
                UInt32(clamping: row.subjectNumber)
            } else if orders.contains(order) {
                orders[order].row.eventNumber
            } else {
                eventOfColdOrder
            }
        feed.append((row, event))
        countFeedReferences((row, event), 1)
    }

    /// The amount refunded, or due back, for cancelled seats or as goodwill.
    func refunded(ofOrder index: OrderIndex) -> Int64 {
        // After an exchange, one order's payment may refund another order's seats, and
        // `refundedElsewhere` corrects for that. A refund of money that never paid for seats
        // (`isSurplus`), such as a second payment, is skipped.
        orders[index].payments.reduce(orders[index].row.terms?.refundedElsewhere ?? 0) {
            sum, payment in
            payments[payment].refunds.reduce(sum) { sum, index in
                let refund = refunds[index].row
                return refund.isSurplus ? sum : sum + refund.netAmount
            }
        }
    }

    /// Drops the oldest changes that are due. An entry's changes are dropped together, so a reader
    /// who has read the last dropped entry misses nothing.
    mutating func forgetFeed(_ command: ExpireDue, at now: WallTime) {
        var remaining = Int(command.limit)
        while remaining > 0 {
            let removed = feed.removeOldest(for: command, at: now)
            guard let last = removed.last?.row else { return }
            remaining -= removed.count
            for change in removed {
                digest &-= RowHash.feed(change.row)
                countFeedReferences(change, -1)
            }
            journal.changes.forgottenFeed = last.index
            retire { $0.feed = last.index }
        }
    }
}
