// An event's log: the audit trail that tells an organizer who changed the event or its orders. This
// file has its rows, and reads pages of them. It is unrelated to Raft's log.

package import Primitives

/// The action that an entry records. Raw values are those in the API and in the database column.
package enum LoggedAction: String, CaseIterable, Sendable {
    case eventCreated = "event.created"
    case eventChanged = "event.changed"
    case seatsBlocked = "seats.blocked"
    case allotmentChanged = "allotment.changed"
    case queueChanged = "queue.changed"
    case wishesChanged = "wishes.changed"
    case orderCancelled = "order.cancelled"
    case orderHandedOver = "order.handed_over"
    /// The order's reference, metadata or holder's name was changed.
    case orderAnnotated = "order.annotated"
    /// A hold was made that replaces seats of the order.
    case exchangeOffered = "exchange.offered"
    /// The hold of an exchange was booked.
    case orderExchanged = "order.exchanged"
    case orderReissued = "order.reissued"
    /// Money was given back without cancelling a seat.
    case orderRefunded = "order.refunded"
    case refundPaidOut = "refund.paid_out"
    /// A seller has reported how a payment ended: one that another API key began, or one of a
    /// pay-later order.
    case paymentSucceeded = "payment.succeeded"
    case paymentFailed = "payment.failed"
    /// A seller has reported a dispute, or how it ended.
    case paymentDisputed = "payment.disputed"
    case disputeLost = "payment.dispute_lost"
    case disputeWon = "payment.dispute_won"
}

/// An entry in an event's log.
package struct EventLogRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// Counts from 1 within the event.
    package var number: UInt64 = 0
    package var at: WallTime
    /// The name and organization of the API key that asked for the action (see `Owner`). Nil if a
    /// buyer asked, or if the action was scheduled.
    package var owner: String?
    package var action: LoggedAction
    /// For a change of the event: the command in the Raft log's encoding, which never changes.
    /// Commands about orders aren't kept, because they may have personal data.
    package var command: [UInt8] = []
    /// For a change of an order: the order, and the seats concerned.
    package var order: OrderID?
    package var seats: [SeatIndex] = []
    /// The order's new holder, the order that replaces it, a refund or its amount, or a payment.
    package var subject: String?

    package init(eventNumber: UInt32, at: WallTime, owner: String?, action: LoggedAction) {
        self.eventNumber = eventNumber
        self.at = at
        self.owner = owner
        self.action = action
    }

    /// Nil for a change of an order.
    package var decodedCommand: Command? {
        // `CommandReader` expects a version byte before the command, so one is made up.
        var reader = try? CommandReader(batch: [0] + command, version: 0, bytesMax: command.count)
        return try? reader?.command()
    }

    /// An estimate of the row's size in memory.
    var bytes: Int { 192 + command.count + 4 * seats.count }

    var hash: UInt64 {
        var hash = RowHash.start(71, number)
        hash.combine(UInt64(eventNumber))
        hash.combine(at)
        for text in [owner ?? "", action.rawValue, order?.text ?? "", subject ?? ""] {
            hash.combine(text)
        }
        hash.combine(command)
        hash.combine(seats)
        return hash.value &+ addedFieldsHash
    }
}

/// Changed rows of events' logs. Rows are deleted after the new ones were written.
package struct EventLogChanges: Sendable {
    package var rows: [EventLogRow] = []
    /// For each event, the entries up to this number are deleted.
    package var forgotten: [(eventNumber: UInt32, through: UInt64)] = []
    package init() {}

    package var count: Int { rows.count + forgotten.count }

    /// Applies the changes to in-memory rows, as SQLite's table would.
    func apply(to stored: inout [EventLogRow]) {
        guard count > 0 else { return }
        stored += rows
        for (event, last) in forgotten {
            stored.removeAll { $0.eventNumber == event && $0.number <= last }
        }
        stored.sort { ($0.eventNumber, $0.number) < ($1.eventNumber, $1.number) }
    }
}

/// One event's newest entries, oldest first.
struct EventLog: Sendable {
    /// Space for about 20,000 cancellations. The oldest entries make space for new ones.
    static let bytesMax = 4 << 20

    private(set) var rows: ArraySlice<EventLogRow> = []
    private(set) var hash: UInt64 = 0
    private var bytes = 0

    mutating func append(_ row: EventLogRow) {
        rows.append(row)
        hash &+= row.hash
        bytes += row.bytes
    }

    /// Removes the oldest entries until the log fits into `bytesMax`.
    /// - Returns: the number of the last entry that was removed, if any.
    mutating func trim() -> UInt64? {
        var last: UInt64?
        while bytes > Self.bytesMax, let row = rows.popFirst() {
            hash &-= row.hash
            bytes -= row.bytes
            last = row.number
        }
        return last
    }
}

/// A page of an event's log.
package struct EventLogPage: Sendable {
    package var layout: Layout
    package var rows: [EventLogRow]
    package var hasMore: Bool

    package init(layout: Layout, rows: [EventLogRow], hasMore: Bool) {
        self.layout = layout
        self.rows = rows
        self.hasMore = hasMore
    }
}

extension Inventory {
    /// The most bytes of rows on one page. One row can list many seats or prices, and the response
    /// must spell out all of them.
    private static let logPageBytesMax = 64 * 1_024

    /// At most `limit` entries after the entry with this number. Nil if the event isn't known.
    package func log(of id: EventID, after number: UInt64, limit: Int) -> EventLogPage? {
        guard let event = event(id), let (shardNumber, index) = locate(id) else { return nil }
        let all = eventShards[shardNumber].features.eventLogs[index]
        let first = all.first?.number ?? 1
        // Entries are numbered without gaps, but the oldest may have been deleted.
        let skippedCount = number < first ? 0 : number - first + 1
        let rest = all.dropFirst(Int(clamping: skippedCount))
        var bytesLeft = Self.logPageBytesMax
        let rows = rest.prefix(limit).prefix { row in
            defer { bytesLeft -= row.bytes }
            return bytesLeft > 0
        }
        return EventLogPage(
            layout: event.content.layout, rows: Array(rows), hasMore: rows.count < rest.count)
    }
}
