import HTTPProtocol
import Inventory
import Primitives

/// The fields of an `ExtensibleRow` that have no column in the row's own table.
enum AddedFieldsTable: TableGroup {
    static let format = 13
    static let schema = addedFields.schema

    private static let addedFields = Table(
        """
        CREATE TABLE added_fields (
            table_name TEXT NOT NULL,
            row_no     INTEGER NOT NULL, -- the row's key in that table
            fields     TEXT NOT NULL CHECK (json_valid(fields)), -- by name; times are in ms
            PRIMARY KEY (table_name, row_no)
        ) STRICT, WITHOUT ROWID;
        """,
        blank: (table: "", number: 0 as UInt64, fields: TextBytes([]))
    ) { row, column throws(StoreError) in
        try column("table_name", &row.table, .key)
        try column("row_no", &row.number, .key)
        try column("fields", &row.fields)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains(where: \.hasAddedFields)
            || changes.payments.contains(where: \.hasAddedFields)
            || changes.orders.contains(where: \.hasAddedFields)
            || changes.terms.holds.contains(where: \.hasAddedFields)
            || changes.features.queues.rows.contains(where: \.hasAddedFields)
    }

    /// This table has people's names. SQLite leaves deleted and moved cells in the file, and
    /// backups copy whole pages, so every write here overwrites what it frees.
    static func saveAddedFields(
        _ deltas: [ShardDelta], events: [EventRow], _ transaction: WriteTransaction
    ) throws(StoreError) {
        func forget(_ number: UInt64, of table: StaticString) throws(StoreError) {
            try transaction.delete(from: addedFields, table, number)
        }
        try transaction.statements.connection.execute("PRAGMA secure_delete = ON")
        try saveFields(of: events, transaction)
        for delta in deltas {
            try saveFields(of: delta.changes.payments, transaction)
            try saveFields(of: delta.changes.orders, transaction)
            try saveFields(of: delta.changes.terms.holds, transaction)
            try saveFields(of: delta.changes.features.queues.rows, transaction)
        }
        for event in events where event.archivedAt != nil {
            try forget(UInt64(event.number), of: QueueRow.table)
        }
        for delta in deltas {
            for key in delta.changes.forgottenEvents { try forget(UInt64(key), of: EventRow.table) }
            for key in delta.changes.forgottenPayments { try forget(key, of: PaymentRow.table) }
            for key in delta.changes.forgottenOrders { try forget(key, of: OrderRow.table) }
            for key in delta.changes.terms.forgottenHolds {
                try forget(key, of: HoldTermsRow.table)
            }
        }
        try transaction.statements.connection.execute("PRAGMA secure_delete = OFF")
    }

    private static func saveFields<Row: ExtensibleRow>(
        of rows: [Row], _ transaction: WriteTransaction
    ) throws(StoreError) {
        for var row in rows {
            var (fields, text) = (FieldObject(), TextBytes([]))
            row.visitAddedFields(&fields)
            guard !fields.members.isEmpty else {
                try transaction.delete(from: addedFields, Row.table, row.rowNumber)
                continue
            }
            JSONValue.object(fields.members).appendJSON(to: &text.bytes)
            try transaction.save(("\(Row.table)", row.rowNumber, text), in: addedFields)
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        try loadFields(into: &image.events, connection, in: KeyRange())
        try loadFields(into: &image.features.queues.rows, connection, in: KeyRange())
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        let (connection, range) = (piece.connection, piece.range)
        switch piece.table {
        case .orders: try loadFields(into: &image.orders, connection, in: range)
        case .payments: try loadFields(into: &image.payments, connection, in: range)
        case .holdTerms: try loadFields(into: &image.terms.holds, connection, in: range)
        case .seats, .holds, .refunds, .holdPrices, .feed: break
        }
    }

    /// - Parameter rows: sorted by number.
    private static func loadFields<Row: ExtensibleRow>(
        into rows: inout [Row], _ connection: Connection, in range: KeyRange
    ) throws(StoreError) {
        let found = try connection.prepare(
            """
            SELECT row_no, fields FROM added_fields
            WHERE table_name = ? AND \(range.condition(on: "row_no")) ORDER BY row_no
            """)
        found.bind(word: Row.table)
        range.bind(to: found)
        var place = 0
        while try found.step() {
            let (number, text) = (try UInt64(from: found), TextBytes(from: found))
            while place < rows.count, rows[place].rowNumber < number { place += 1 }
            guard place < rows.count, rows[place].rowNumber == number else {
                found.rewind()
                found.skip()
                throw found.damaged("no row \(number) in \(Row.table)")
            }
            guard case .object(let members)? = try? JSONValue(parsing: text.bytes) else {
                throw found.damaged("no fields of row \(number) in \(Row.table)")
            }
            do throws(FieldFault) {
                try FieldObject(members).read(&rows[place])
            } catch {
                throw found.damaged("\(error.name) of row \(number) in \(Row.table)")
            }
        }
    }
}
