import Inventory
import Primitives

/// The SQLite table for each event's `PriceHistory`. An event's row is saved after every sale, so
/// only the versions that may be new are written.
enum PriceHistoryTable: TableGroup {
    static let format = 23
    static let schema = history.schema

    private static let history = Table(
        """
        CREATE TABLE price_history (
            -- Prices that were replaced, as far as they differ from the next version's.
            event_no     INTEGER NOT NULL,
            ticket_type  TEXT NOT NULL,    -- '': the event's own prices
            last_hold_no INTEGER NOT NULL, -- holds up to this one go by them
            steps        BLOB NOT NULL,    -- 8 bytes for each seat at which the price changes
            PRIMARY KEY (event_no, ticket_type, last_hold_no)
        ) STRICT;
        """,
        blank: (event: 0 as UInt32, list: "", lastHold: 0 as UInt64, steps: PriceSteps())
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event, .key)
        try column("ticket_type", &row.list, .key)
        try column("last_hold_no", &row.lastHold, .key)
        try column("steps", &row.steps)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains { $0.terms?.priceHistory.isEmpty == false }
    }

    static func saveEvent(_ row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        guard let history = row.terms?.priceHistory else { return }
        let lists = history.versions
        if !history.hasPrices, row.archivedAt != nil {
            try transaction.run(
                "DELETE FROM price_history WHERE event_no = ? AND ticket_type != ?", row.number,
                PriceHistory.ofCategories)
        }
        for (list, versions) in lists.sorted(by: { $0.key < $1.key }) {
            try save(versions, of: list, event: row.number, transaction)
        }
        // Ticket types keep only the versions of their latest changes.
        let types = lists.filter { $0.key > PriceHistory.ofCategories }
        guard let oldest = types.compactMap(\.value.first?.lastHold).min() else { return }
        try transaction.run(
            """
            DELETE FROM price_history WHERE event_no = ? AND ticket_type > ? AND last_hold_no < ?
            """, row.number, PriceHistory.ofCategories, oldest)
    }

    /// Writes the list's new versions, and its newest stored one, which is the only one that can
    /// have changed.
    private static func save(
        _ versions: [PriceHistory.Version], of list: String, event: UInt32,
        _ transaction: WriteTransaction
    ) throws(StoreError) {
        let newest = try transaction.statements.prepared(
            """
            SELECT coalesce(max(last_hold_no), 0) FROM price_history
            WHERE event_no = ? AND ticket_type = ?
            """)
        event.bind(to: newest)
        let lastStored: UInt64 = try newest.firstValue(for: list) ?? 0
        let first = versions.partitionIndex { $0.lastHold >= lastStored }
        let upsert = try transaction.statements.prepared(
            """
            INSERT INTO price_history VALUES (?, ?, ?, ?)
            ON CONFLICT DO UPDATE SET steps = excluded.steps WHERE steps != excluded.steps
            """)
        for version in versions[first...] {
            try upsert.run(with: event, list, version.lastHold, version.steps)
        }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenEvents { try transaction.delete(from: history, number) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let found = try history.select(connection)
        while try found.step() {
            let index = try found.rowIndex(in: image.events, by: \.number) { "no event \($0)" }
            var row = history.blank
            try history.read(found, into: &row)
            image.events[index].terms?.priceHistory.append(
                PriceHistory.Version(lastHold: row.lastHold, steps: row.steps), to: row.list)
        }
    }
}

extension PriceSteps: ColumnValue {
    func bind(to statement: Statement) {
        words.map(\.littleEndian).withUnsafeBytes(statement.bind(blob:))
    }

    init(from row: Statement) throws(StoreError) {
        var reader = ByteReader(row.blob())
        var words: [UInt64] = []
        while let word = try? reader.u64() { words.append(word) }
        guard reader.remaining == 0, !words.isEmpty else { throw row.damaged("no prices") }
        self.init(words: words)
    }
}
