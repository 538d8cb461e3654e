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
    /// Such a hold was booked.
    case orderExchanged = "order.exchanged"
    case orderReissued = "order.reissued"
    /// Money was given back without cancelling a seat.
    case orderRefunded = "order.refunded"
    case refundPaidOut = "refund.paid_out"
    /// A key has reported the end of a payment that another key began.
    case paymentSucceeded = "payment.succeeded"
    case paymentFailed = "payment.failed"
}

/// An entry in an event's log.
package struct EventLogRow: Hashable, Sendable {
    package var eventNumber: UInt32
    /// Counts from 1 within the event.
    package var number: UInt64 = 0
    package var at: WallTime
    /// The key, as `Owner` writes it. Nil if a buyer did it, or if a scheduled time has come.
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
        var reader = try? CommandReader(batch: [0] + command, version: 0, bytesMax: command.count)
        return try? reader?.command()
    }

    /// About the memory that the row takes.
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
    /// Each event's entries up to a number.
    package var forgotten: [(eventNumber: UInt32, through: UInt64)] = []
    package init() {}

    package var count: Int { rows.count + forgotten.count }

    /// Applies the changes to rows that stand in for a shard's file.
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
    /// Limits the seats and prices on a page, because all of them must be written.
    private static let logPageBytesMax = 64 * 1_024

    /// At most `limit` entries after the entry with this number. Nil if the event isn't known.
    package func log(of id: EventID, after number: UInt64, limit: Int) -> EventLogPage? {
        guard let event = event(id), let (place, index) = locate(id) else { return nil }
        let all = eventShards[place].features.eventLogs[index]
        let first = all.first?.number ?? 1
        let rest = all.dropFirst(Int(clamping: number < first ? 0 : number - first + 1))
        var bytesLeft = Self.logPageBytesMax
        let rows = rest.prefix(limit).prefix { row in
            defer { bytesLeft -= row.bytes }
            return bytesLeft > 0
        }
        return EventLogPage(
            layout: event.content.layout, rows: Array(rows), hasMore: rows.count < rest.count)
    }
}
