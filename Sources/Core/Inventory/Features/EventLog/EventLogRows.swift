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
    /// True if `command` is a `CommandPatch` on the previous entry of the same action and budget.
    package var isPatch: Bool?
    /// True for a change of the event that sets nothing but prices and ticket types.
    package var setsOnlyPrices: Bool?

    package init(eventNumber: UInt32, at: WallTime, owner: String?, action: LoggedAction) {
        self.eventNumber = eventNumber
        self.at = at
        self.owner = owner
        self.action = action
    }

    package mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added("patch", &isPatch, since: .v15)
        try visitor.added("only_prices", &setsOnlyPrices, since: .v15)
    }

    /// Nil for a change of an order. The command must not be a patch.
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
    /// Single entries that have made space for newer ones.
    package var dropped: [(eventNumber: UInt32, number: UInt64)] = []
    package init() {}

    package var count: Int { rows.count + forgotten.count + dropped.count }

    /// Applies the changes to in-memory rows, as SQLite's table would.
    func apply(to stored: inout [EventLogRow]) {
        guard count > 0 else { return }
        stored += rows
        for (event, last) in forgotten {
            stored.removeAll { $0.eventNumber == event && $0.number <= last }
        }
        for key in dropped { stored.removeAll { ($0.eventNumber, $0.number) == key } }
        stored.sort { ($0.eventNumber, $0.number) < ($1.eventNumber, $1.number) }
    }
}

/// Says which entries of an event's log are wanted.
package struct EventLogFilter: Hashable, Sendable {
    /// The number of the last entry that was read.
    package var after: UInt64
    /// Nil for all actions.
    package var action: LoggedAction?

    package init(after: UInt64 = 0, action: LoggedAction? = nil) {
        self.after = after
        self.action = action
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

    /// At most `limit` entries, with their whole commands. Nil if the event isn't known.
    package func log(of id: EventID, _ filter: EventLogFilter, limit: Int) -> EventLogPage? {
        guard let event = event(id), let (shardNumber, index) = locate(id) else { return nil }
        let log = eventShards[shardNumber].features.eventLogs[index]
        var page = EventLogPage(layout: event.content.layout, rows: [], hasMore: false)
        var bytesLeft = Self.logPageBytesMax
        for row in log.entries(after: filter.after, of: filter.action) {
            page.hasMore = page.rows.count >= limit || bytesLeft <= 0
            if page.hasMore { break }
            page.rows.append(row)
            bytesLeft -= row.bytes
        }
        return page
    }
}
