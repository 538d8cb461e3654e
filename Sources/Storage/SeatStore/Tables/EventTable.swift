import Inventory
import Primitives

/// The SQLite tables for events and their prices.
enum EventTable: OriginalTableGroup {
    static let schema = events.schema + prices.schema

    static let events = Table(
        """
        CREATE TABLE events (
            event_no           INTEGER PRIMARY KEY,
            event_id           TEXT NOT NULL UNIQUE,
            owner              TEXT NOT NULL, -- the API key that created it
            body_hash          BLOB NOT NULL CHECK (length(body_hash) = 16), -- of the request
            name               TEXT NOT NULL,
            venue_id           TEXT NOT NULL, -- its layout is in system.sqlite
            starts_at_ms       INTEGER NOT NULL,
            on_sale_at_ms      INTEGER,
            currency           TEXT NOT NULL,
            hold_ttl_min_s     INTEGER NOT NULL,
            hold_ttl_default_s INTEGER NOT NULL,
            hold_ttl_max_s     INTEGER NOT NULL,
            max_seats_per_user INTEGER,
            seat_count         INTEGER NOT NULL CHECK (seat_count >= 0),
            created_at_ms      INTEGER NOT NULL,
            revision           INTEGER NOT NULL, -- rises with every change of its seats
            archived_at_ms     INTEGER -- since then it has no rows in seats
        ) STRICT;
        """,
        onConflict: .fail,
        blank: EventRow(number: 0, content: .blank, seatCount: 0, createdAt: .zero, revision: .zero)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.number, .key)
        // A forgotten event is one that was purged, but that the feed of changes still mentions.
        if case .reading(let statement) = column, row.isForgotten {
            // The column has a placeholder, and the id is in `forgotten_events`.
            statement.skip()
        } else {
            try column("event_id", &row.content.event)
        }
        try column("owner", &row.content.owner)
        try column("body_hash", &row.content.bodyHash)
        try column("name", &row.content.name)
        try column("venue_id", &row.content.venue)
        try column("starts_at_ms", &row.content.startsAt)
        try column("on_sale_at_ms", &row.content.onSaleAt)
        try column("currency", &row.content.currency)
        try column("hold_ttl_min_s", &row.content.ttl.minSeconds)
        try column("hold_ttl_default_s", &row.content.ttl.defaultSeconds)
        try column("hold_ttl_max_s", &row.content.ttl.maxSeconds)
        try column("max_seats_per_user", &row.content.maxSeatsPerUser)
        try column("seat_count", &row.seatCount)
        // Allocating the seats of a damaged count could exhaust memory.
        try column.require(row.seatCount <= Layout.seatCountMax, "\(row.seatCount) seats")
        try column("created_at_ms", &row.createdAt)
        try column("revision", &row.revision.rawValue)
        try column("archived_at_ms", &row.archivedAt)
    }

    private static let prices = Table(
        """
        CREATE TABLE event_prices (
            event_no INTEGER NOT NULL REFERENCES events,
            position INTEGER NOT NULL, -- as the organizer listed them
            section  TEXT NOT NULL,    -- '*': every section without a price of its own
            amount   INTEGER NOT NULL, -- minor units of the event's currency
            PRIMARY KEY (event_no, position)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .fail, blank: (event: 0 as UInt32, position: 0, price: SectionPrice.blank)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event, .key)
        try column("position", &row.position, .position)
        try column("section", &row.price.section)
        try column("amount", &row.price.amount)
    }

    static let views = """
        CREATE VIEW event_status AS
            -- Events as the API shows them, with the counts of their seats.
            WITH \(SeatTable.slotsCTE)
            SELECT event_id, name, \(rfc3339("starts_at_ms")) AS starts_at,
                \(rfc3339("on_sale_at_ms")) AS on_sale_at, currency, seat_count,
                CASE WHEN archived_at_ms IS NULL THEN seat_count
                    - \(SeatTable.count(.held, .paymentPending, .booked, .blocked, of: "event_no"))
                    ELSE 0 END AS available,
                \(SeatTable.count(.held, .paymentPending, of: "event_no")) AS held,
                \(SeatTable.count(.booked, of: "event_no")) AS booked,
                \(SeatTable.count(.blocked, of: "event_no")) AS blocked, revision
            FROM events;
        """

    /// Writes the final row of each event that a batch has changed, sorted by number. One batch may
    /// purge an event and create another with the same id and a higher number. `event_id` is
    /// unique, so the purged event's id is first replaced by a placeholder.
    static func saveEvents(
        _ rows: [EventRow], purged: Set<UInt32>, _ transaction: WriteTransaction
    ) throws(StoreError) {
        let releaseID = "UPDATE events SET event_id = 'purged ' || event_no WHERE event_no = ?"
        for number in purged.subtracting(rows.map(\.number)) {
            try transaction.run(releaseID, number)
        }
        for row in rows {
            try updateOrInsert(row, transaction)
            if row.isForgotten || purged.contains(row.number) {
                try transaction.run(releaseID, row.number)
            }
        }
    }

    /// Only the revision of a stored event changes here. `archiveSeats` sets `archived_at_ms`.
    private static func updateOrInsert(
        _ row: EventRow, _ transaction: WriteTransaction
    ) throws(StoreError) {
        let updated = try transaction.run(
            "UPDATE events SET revision = ? WHERE event_no = ? AND event_id = ?",
            row.revision.rawValue, row.number, row.content.event)
        guard updated == 0 else { return }
        // The event isn't stored yet. Insert it without `archivedAt`, because `archiveSeats`
        // deletes seats only if that column is still null.
        var live = row
        live.archivedAt = nil
        try transaction.save(live, in: events)
        try insertPrices(of: row, transaction)
    }

    /// Writes the columns that an organizer can change, and replaces the prices.
    static func saveContent(of row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        let content = row.content
        let ttl = row.content.ttl
        try transaction.run(
            """
            UPDATE events SET name = ?, starts_at_ms = ?, on_sale_at_ms = ?, hold_ttl_min_s = ?,
                hold_ttl_default_s = ?, hold_ttl_max_s = ?, max_seats_per_user = ?, venue_id = ?,
                seat_count = ?
            WHERE event_no = ?
            """, content.name, content.startsAt, content.onSaleAt, ttl.minSeconds,
            ttl.defaultSeconds, ttl.maxSeconds, content.maxSeatsPerUser, content.venue,
            row.seatCount, row.number)
        try transaction.delete(from: prices, row.number)
        try insertPrices(of: row, transaction)
    }

    private static func insertPrices(
        of row: EventRow, _ transaction: WriteTransaction
    ) throws(StoreError) {
        for (position, price) in row.content.prices.enumerated() {
            try transaction.save((row.number, position, price), in: prices)
        }
    }

    /// Marks the event as archived, and deletes its seats and `booked_seats`. Orders keep their own
    /// lists of seats. Call this after the batch's other changes, which may affect these seats.
    static func archiveSeats(of row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        let updated = try transaction.run(
            "UPDATE events SET archived_at_ms = ? WHERE event_no = ? AND archived_at_ms IS NULL",
            row.archivedAt, row.number)
        guard updated == 1 else { return }
        try transaction.delete(from: OrderTable.bookedSeats, row.number)
        try transaction.run(
            "DELETE FROM seat_blocks WHERE \(SeatTable.rowsOfEvent("?1"))", row.number)
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenEvents {
            try transaction.delete(from: prices, number)
            try transaction.purge(UInt64(number), from: events)
        }
    }

    /// All events, sorted by number.
    /// - Parameter forgotten: the ids of forgotten events, by number.
    static func loadEvents(
        _ connection: Connection, forgotten: [UInt32: EventID]
    ) throws(StoreError) -> [EventRow] {
        var lists: [UInt32: [SectionPrice]] = [:]
        try prices.forEach(connection) { row, _ in lists[row.event, default: []].append(row.price) }
        let found = try events.select(connection)
        var rows: [EventRow] = []
        while try found.step() {
            var row = events.blank
            let number = try UInt32(from: found)
            if let id = forgotten[number] {
                row.content.event = id
                row.isForgotten = true
            }
            row.content.prices = lists[number] ?? []
            try events.read(found, into: &row)
            rows.append(row)
        }
        return rows
    }
}

/// The highest numbers of deleted rows. A node that starts sees only the remaining rows, and needs
/// these so that it never reuses a number.
enum RetiredTable: OriginalTableGroup {
    static let schema = retired.schema

    private static let retired = Table(
        """
        CREATE TABLE retired (
            -- The highest numbers of archived and purged rows: one row, once there are any.
            retired_no INTEGER PRIMARY KEY CHECK (retired_no = 1),
            event_no   INTEGER NOT NULL,
            hold_no    INTEGER NOT NULL,
            order_no   INTEGER NOT NULL,
            payment_no INTEGER NOT NULL,
            refund_no  INTEGER NOT NULL
        ) STRICT;
        """,
        blank: RetiredNumbers()
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event)
        try column("hold_no", &row.hold)
        try column("order_no", &row.order)
        try column("payment_no", &row.payment)
        try column("refund_no", &row.refund)
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        if let numbers = changes.retired { try transaction.save(numbers, in: retired) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.retired = try retired.load(connection).first ?? RetiredNumbers()
    }
}
