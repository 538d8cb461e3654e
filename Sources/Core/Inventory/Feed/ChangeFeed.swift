import Primitives

/// A shard's part of the feed: the changes to its orders and events, in log order. Commands in the
/// log decide how long changes are kept.
struct ChangeFeed: Sendable {
    /// The most changes that a shard keeps, however recent they are. They take about 100 MB.
    static let countMax = 1_000_000

    /// The first rows may already be removed.
    private var rows = RecordTable<FeedRow>()
    private var first = 0
    /// The entry whose changes are being recorded. Nil while none are kept.
    var openEntry: LogIndex?

    var count: Int { rows.count - first }

    mutating func append(_ row: FeedRow) { rows.append(row) }

    /// The number of the entry's next change.
    func nextStep(in index: LogIndex) -> UInt32 {
        guard count > 0, rows[rows.count - 1].index == index else { return 0 }
        return rows[rows.count - 1].step + 1
    }

    /// When the oldest change must be forgotten.
    func nextDue(for command: ExpireDue) -> WallTime? {
        guard let window = command.feedSeconds, count > 0 else { return nil }
        if count > Self.countMax { return .zero }
        return rows[first].at + .seconds(Int64(window))
    }

    /// Removes and returns the changes of the oldest entry, if they are due.
    mutating func removeOldest(for command: ExpireDue, at now: WallTime) -> [FeedRow] {
        guard let due = nextDue(for: command), due <= now else { return [] }
        let index = rows[first].index
        var removed: [FeedRow] = []
        while first < rows.count, rows[first].index == index {
            removed.append(rows[first])
            rows.remove(at: first)
            first += 1
        }
        return removed
    }

    /// The index of the first change at or after this step of an entry.
    func place(of index: LogIndex, _ step: UInt32) -> Int {
        var low = first
        var high = rows.count
        while low < high {
            let middle = (low + high) / 2
            let isBefore = (rows[middle].index, rows[middle].step) < (index, step)
            if isBefore { low = middle + 1 } else { high = middle }
        }
        return low
    }

    subscript(place: Int) -> FeedRow { rows[place] }

    /// The position in the whole feed of a change in this shard. Nil after the last change.
    func position(_ place: Int, in shard: Int) -> FeedPosition? {
        guard place < rows.count else { return nil }
        return FeedPosition(
            index: rows[place].index, shard: ShardID(UInt8(shard)), step: rows[place].step)
    }
}

extension FeedRow: Removable {
    static let vacant = FeedRow(
        index: .zero, step: 0, at: .zero, kind: .orderConfirmed, orderNumber: 0, subjectNumber: 0,
        status: .pending, seats: [], amount: 0, refunded: 0)

    var isVacant: Bool { index == .zero }
}

extension EventShard {
    /// Records a change of an order, with the order's current state.
    /// - Parameter subject: the number of the payment or refund that the change is about.
    mutating func note(
        _ kind: FeedKind, ofOrder order: Int, subject: UInt64 = 0, at now: WallTime
    ) {
        guard let index = feed.openEntry else { return }
        let row = orders[order].row
        tell(
            FeedRow(
                index: index, step: feed.nextStep(in: index), at: now, kind: kind,
                orderNumber: row.number, subjectNumber: subject, status: row.status,
                seats: row.seats, amount: row.amount, refunded: refunded(ofOrder: order)))
    }

    /// Records a change of an event.
    /// - Parameter numbers: the row's `amount` and `refunded`.
    mutating func noteChange(
        ofEvent event: Int, _ kind: FeedKind = .eventChanged, seats: [SeatIndex] = [],
        numbers: (Int64, Int64) = (0, 0), at now: WallTime
    ) {
        guard let index = feed.openEntry else { return }
        tell(
            FeedRow(
                index: index, step: feed.nextStep(in: index), at: now, kind: kind,
                orderNumber: 0, subjectNumber: UInt64(event + 1), status: .pending, seats: seats,
                amount: numbers.0, refunded: numbers.1))
    }

    private mutating func tell(_ change: FeedRow) {
        feed.append(change)
        countFeedReferences(change, 1)
        digest &+= RowHash.feed(change)
        journal.changes.feed.append(change)
    }

    /// The amount refunded, or due back, for cancelled seats.
    func refunded(ofOrder index: Int) -> Int64 {
        orders[index].payments.reduce(orders[index].row.terms?.refundedElsewhere ?? 0) {
            sum, payment in
            payments[Int(payment) - 1].refunds.reduce(sum) { sum, number in
                let refund = refunds[Int(number) - 1].row
                return refund.reason == RefundReason.orderCancelled.rawValue
                    ? sum + refund.amount : sum
            }
        }
    }

    /// Entries are forgotten as a whole, so a reader who has the last forgotten entry misses
    /// nothing.
    mutating func forgetFeed(_ command: ExpireDue, at now: WallTime) {
        var remaining = Int(command.limit)
        while remaining > 0 {
            let removed = feed.removeOldest(for: command, at: now)
            guard let last = removed.last else { return }
            remaining -= removed.count
            for row in removed {
                digest &-= RowHash.feed(row)
                countFeedReferences(row, -1)
            }
            journal.changes.forgottenFeed = last.index
            retire { $0.feed = last.index }
        }
    }
}
