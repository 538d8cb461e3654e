import Inventory
import Primitives

/// The SQLite tables that file format 9 added: sellers' payments, partly cancelled orders, failed
/// refunds, prices of single seats, and the feed of changes. A released table can't get new
/// columns, so the first three each store further fields of a payment, an order or a refund under
/// its number.
enum CheckoutTables: TableGroup {
    static let format = 9
    static let schema = [
        cancelledSeats.schema, paymentTerms.schema, failedRefunds.schema, holdPrices.schema,
        feed.schema, feedStart.schema,
    ].joined()

    private static let cancelledSeats = Table(
        """
        CREATE TABLE cancelled_seats (
            order_no INTEGER PRIMARY KEY REFERENCES orders,
            seats    TEXT NOT NULL -- JSON list of seat_no: cancelled while others stayed
        ) STRICT;
        """,
        selectsByName: true, blank: OrderTable.orders.blank
    ) { row, column throws(StoreError) in
        try column("order_no", &row.number, .key)
        try column("seats", &row.cancelledSeats)
    }

    private static let paymentTerms = Table(
        """
        CREATE TABLE payment_terms (
            payment_no    INTEGER PRIMARY KEY REFERENCES payments,
            deadline_rule TEXT NOT NULL, -- what becomes of it when it is open at its deadline
            method        TEXT NOT NULL  -- how a seller was paid, in his words
        ) STRICT;
        """,
        selectsByName: true, blank: PaymentTable.payments.blank
    ) { row, column throws(StoreError) in
        try column("payment_no", &row.number, .key)
        try column("deadline_rule", &row.deadlineRule)
        try column("method", &row.method)
    }

    private static let failedRefunds = Table(
        """
        CREATE TABLE failed_refunds (
            refund_no    INTEGER PRIMARY KEY REFERENCES refunds,
            failed_at_ms INTEGER NOT NULL -- from then on it is due from a person
        ) STRICT;
        """,
        selectsByName: true, blank: RefundTable.refunds.blank
    ) { row, column throws(StoreError) in
        try column("refund_no", &row.number, .key)
        try column("failed_at_ms", &row.failedAt)
    }

    private static let holdPrices = Table(
        """
        CREATE TABLE hold_prices (
            hold_no INTEGER PRIMARY KEY,
            seats   TEXT NOT NULL, -- JSON list of seat_no
            amounts TEXT NOT NULL  -- JSON list, one for each seat, in minor units
        ) STRICT;
        """,
        blank: HoldPricesRow(holdNumber: 0, seats: [], amounts: [])
    ) { row, column throws(StoreError) in
        try column("hold_no", &row.holdNumber, .key)
        try column("seats", &row.seats)
        try column("amounts", &row.amounts)
    }

    private static let feed = Table(
        """
        CREATE TABLE feed (
            log_index  INTEGER NOT NULL, -- the entry that brought the change
            step       INTEGER NOT NULL, -- the change's place among the entry's
            at_ms      INTEGER NOT NULL,
            type       TEXT NOT NULL,
            order_no   INTEGER NOT NULL,
            subject_no INTEGER NOT NULL, -- of the payment or the refund that it is about, else 0
            status     TEXT NOT NULL,    -- of the order, as it was then
            seats      TEXT NOT NULL,    -- JSON list of seat_no
            amount     INTEGER NOT NULL, -- minor units of the event's currency
            refunded   INTEGER NOT NULL,
            PRIMARY KEY (log_index, step)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .fail,
        blank: FeedRow(
            index: .zero, step: 0, at: .zero, kind: .orderConfirmed, orderNumber: 0,
            subjectNumber: 0, status: .pending, seats: [], amount: 0, refunded: 0)
    ) { row, column throws(StoreError) in
        try column("log_index", &row.index.rawValue, .key)
        try column("step", &row.step, .key)
        try column("at_ms", &row.at)
        try column("type", &row.kind)
        try column("order_no", &row.orderNumber)
        try column("subject_no", &row.subjectNumber)
        try column("status", &row.status)
        try column("seats", &row.seats)
        try column("amount", &row.amount)
        try column("refunded", &row.refunded)
    }

    private static let feedStart = Table(
        """
        CREATE TABLE feed_start (
            -- The feed lacks changes of this entry, or of earlier ones: one row, if there are any.
            start_no  INTEGER PRIMARY KEY CHECK (start_no = 1),
            log_index INTEGER NOT NULL
        ) STRICT;
        """,
        blank: LogIndex.zero
    ) { row, column throws(StoreError) in
        try column("log_index", &row.rawValue)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        !changes.feed.isEmpty || !changes.holdPrices.isEmpty || changes.forgottenFeed != nil
            || changes.orders.contains { !$0.cancelledSeats.isEmpty }
            || changes.payments.contains(where: \.hasTerms)
            || changes.refunds.contains { $0.failedAt != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.orders where !row.cancelledSeats.isEmpty {
            try transaction.save(row, in: cancelledSeats)
        }
        for row in changes.payments where row.hasTerms {
            try transaction.save(row, in: paymentTerms)
        }
        for row in changes.refunds where row.failedAt != nil {
            try transaction.save(row, in: failedRefunds)
        }
        for row in changes.holdPrices { try transaction.save(row, in: holdPrices) }
        for row in changes.feed { try transaction.save(row, in: feed) }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for key in changes.forgottenHoldPrices { try transaction.delete(from: holdPrices, key) }
        for key in changes.forgottenRefunds { try transaction.delete(from: failedRefunds, key) }
        for key in changes.forgottenPayments { try transaction.delete(from: paymentTerms, key) }
        for key in changes.forgottenOrders { try transaction.delete(from: cancelledSeats, key) }
        guard let index = changes.forgottenFeed else { return }
        try transaction.delete(from: feed, through: index.rawValue)
        try transaction.save(index, in: feedStart)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.retired.feed = try feedStart.load(connection).first ?? .zero
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        switch piece.table {
        case .orders: try cancelledSeats.load(piece, into: &image.orders, by: \.number)
        case .payments: try paymentTerms.load(piece, into: &image.payments, by: \.number)
        case .refunds: try failedRefunds.load(piece, into: &image.refunds, by: \.number)
        case .holdPrices: image.holdPrices = try holdPrices.load(piece)
        case .feed: image.feed = try feed.load(piece)
        case .seats, .holds, .holdTerms: break
        }
    }
}

extension PaymentRow {
    /// Whether its terms differ from those of a new payment through a provider.
    fileprivate var hasTerms: Bool { deadlineRule != .cancel || !method.isEmpty }
}
