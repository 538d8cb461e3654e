import Inventory
import Primitives

/// What format 9 adds: sellers' payments, parts of orders, refunds that failed, prices of single
/// seats, the feed of changes. They are tables of their own: a file gets them when it needs them.
struct CheckoutTables {
    static let schema = """
        CREATE TABLE cancelled_seats (
            order_no INTEGER PRIMARY KEY REFERENCES orders,
            seats    TEXT NOT NULL -- JSON list of seat_no: cancelled while others stayed
        ) STRICT;

        CREATE TABLE payment_terms (
            payment_no    INTEGER PRIMARY KEY REFERENCES payments,
            deadline_rule TEXT NOT NULL, -- what becomes of it when it is open at its deadline
            method        TEXT NOT NULL  -- how a seller was paid, in his words
        ) STRICT;

        CREATE TABLE failed_refunds (
            refund_no    INTEGER PRIMARY KEY REFERENCES refunds,
            failed_at_ms INTEGER NOT NULL -- from then on it is due from a person
        ) STRICT;

        CREATE TABLE hold_prices (
            hold_no INTEGER PRIMARY KEY,
            seats   TEXT NOT NULL, -- JSON list of seat_no
            amounts TEXT NOT NULL  -- JSON list, one for each seat, in minor units
        ) STRICT;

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

        CREATE TABLE feed_start (
            -- The feed lacks changes of this entry, or of earlier ones: one row, if there are any.
            start_no  INTEGER PRIMARY KEY CHECK (start_no = 1),
            log_index INTEGER NOT NULL
        ) STRICT;
        """

    /// Whether rows say something that earlier formats have no place for.
    static func areNeeded(for changes: RowChanges) -> Bool {
        !changes.feed.isEmpty || !changes.holdPrices.isEmpty || changes.forgottenFeed != nil
            || changes.orders.contains { !$0.cancelledSeats.isEmpty }
            || changes.payments.contains(where: \.hasTerms)
            || changes.refunds.contains { $0.failedAt != nil }
    }

    private let cancel: Statement
    private let setTerms: Statement
    private let fail: Statement
    private let setPrices: Statement
    private let tell: Statement
    private let forgetChanges: Statement
    private let start: Statement
    private let forgetCancelled: Statement
    private let forgetTerms: Statement
    private let forgetFailure: Statement
    private let forgetPrices: Statement

    init(_ connection: Connection) throws(StoreError) {
        cancel = try connection.prepare("INSERT OR REPLACE INTO cancelled_seats VALUES (?, ?)")
        setTerms = try connection.prepare("INSERT OR REPLACE INTO payment_terms VALUES (?, ?, ?)")
        fail = try connection.prepare("INSERT OR REPLACE INTO failed_refunds VALUES (?, ?)")
        setPrices = try connection.prepare("INSERT OR REPLACE INTO hold_prices VALUES (?, ?, ?)")
        tell = try connection.prepare("INSERT INTO feed VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
        forgetChanges = try connection.prepare("DELETE FROM feed WHERE log_index <= ?")
        start = try connection.prepare("INSERT OR REPLACE INTO feed_start VALUES (1, ?)")
        forgetCancelled = try connection.prepare("DELETE FROM cancelled_seats WHERE order_no = ?")
        forgetTerms = try connection.prepare("DELETE FROM payment_terms WHERE payment_no = ?")
        forgetFailure = try connection.prepare("DELETE FROM failed_refunds WHERE refund_no = ?")
        forgetPrices = try connection.prepare("DELETE FROM hold_prices WHERE hold_no = ?")
    }

    /// Writes what belongs to rows that are written already.
    func saveCheckouts(_ changes: RowChanges) throws(StoreError) {
        for row in changes.orders where !row.cancelledSeats.isEmpty {
            cancel.bind(row.number)
            cancel.bind(row.cancelledSeats)
            try cancel.run()
        }
        for row in changes.payments where row.hasTerms {
            setTerms.bind(row.number)
            setTerms.bind(row.deadlineRule)
            setTerms.bind(text: row.method)
            try setTerms.run()
        }
        for row in changes.refunds {
            guard let failedAt = row.failedAt else { continue }
            fail.bind(row.number)
            fail.bind(failedAt)
            try fail.run()
        }
        for row in changes.holdPrices {
            setPrices.bind(row.holdNumber)
            setPrices.bind(row.seats)
            setPrices.bind(row.amounts)
            try setPrices.run()
        }
        for row in changes.feed { try saveFeedRow(row) }
    }

    private func saveFeedRow(_ row: FeedRow) throws(StoreError) {
        tell.bind(row.index.rawValue)
        tell.bind(row.step)
        tell.bind(row.at)
        tell.bind(row.kind)
        tell.bind(row.orderNumber)
        tell.bind(row.subjectNumber)
        tell.bind(row.status)
        tell.bind(row.seats)
        tell.bind(row.amount)
        tell.bind(row.refunded)
        try tell.run()
    }

    /// Forgets what belongs to rows that are about to be deleted.
    func forget(_ changes: RowChanges) throws(StoreError) {
        for (numbers, statement) in [
            (changes.forgottenHoldPrices, forgetPrices),
            (changes.forgottenRefunds, forgetFailure), (changes.forgottenPayments, forgetTerms),
            (changes.forgottenOrders, forgetCancelled),
        ] {
            for number in numbers {
                statement.bind(number)
                try statement.run()
            }
        }
        guard let index = changes.forgottenFeed else { return }
        for statement in [forgetChanges, start] {
            statement.bind(index.rawValue)
            try statement.run()
        }
    }

    // MARK: loading

    /// Adds what these tables have about the rows of a growing table.
    static func load(
        _ table: GrowingTable, _ range: KeyRange, into image: inout ShardImage,
        _ connection: Connection
    ) throws(StoreError) {
        switch table {
        case .orders:
            let rows = try connection.rows(
                "order_no, seats", of: "cancelled_seats", by: "order_no", in: range)
            while try rows.step() {
                let place = try place(of: try rows.number(), in: image.orders, \.number, rows)
                image.orders[place].cancelledSeats = try rows.seats()
            }
        case .payments:
            let rows = try connection.rows(
                "payment_no, deadline_rule, method", of: "payment_terms", by: "payment_no",
                in: range)
            while try rows.step() {
                let place = try place(of: try rows.number(), in: image.payments, \.number, rows)
                image.payments[place].deadlineRule = try rows.status()
                image.payments[place].method = rows.text()
            }
        case .refunds:
            let rows = try connection.rows(
                "refund_no, failed_at_ms", of: "failed_refunds", by: "refund_no", in: range)
            while try rows.step() {
                let place = try place(of: try rows.number(), in: image.refunds, \.number, rows)
                image.refunds[place].failedAt = rows.time()
            }
        case .holdPrices:
            let rows = try connection.rows(of: "hold_prices", by: "hold_no", in: range)
            while try rows.step() {
                image.holdPrices.append(
                    HoldPricesRow(
                        holdNumber: try rows.number(), seats: try rows.seats(),
                        amounts: try rows.amounts()))
            }
        case .feed: image.feed = try loadFeed(range, connection)
        case .seats, .holds, .holdTerms: break
        }
    }

    static func loadFeedStart(_ connection: Connection) throws(StoreError) -> LogIndex {
        let start = try connection.prepare("SELECT log_index FROM feed_start")
        return try start.step() ? LogIndex(try start.number()) : .zero
    }

    private static func loadFeed(
        _ range: KeyRange, _ connection: Connection
    ) throws(StoreError) -> [FeedRow] {
        let rows = try connection.rows(of: "feed", by: "log_index", ", step", in: range)
        var feed: [FeedRow] = []
        while try rows.step() {
            feed.append(
                FeedRow(
                    index: LogIndex(try rows.number()), step: try rows.number(), at: rows.time(),
                    kind: try rows.status(), orderNumber: try rows.number(),
                    subjectNumber: try rows.number(), status: try rows.status(),
                    seats: try rows.seats(), amount: rows.int64(), refunded: rows.int64()))
        }
        return feed
    }

    /// Rows come by rising number.
    private static func place<Row>(
        of number: UInt64, in rows: [Row], _ key: (Row) -> UInt64, _ statement: Statement
    ) throws(StoreError) -> Int {
        let place = rows.partitionIndex { key($0) >= number }
        guard place < rows.count, key(rows[place]) == number else {
            throw statement.damaged("no row \(number)")
        }
        return place
    }
}

extension PaymentRow {
    /// Whether it differs from what a provider's payment is at first.
    fileprivate var hasTerms: Bool { deadlineRule != .cancel || !method.isEmpty }
}
