import HTTPProtocol
import Inventory
import Primitives

/// What rows have besides the columns of their tables, as `ExtensibleRow` lists it.
struct AddedFieldsTable {
    static let schema = """
        CREATE TABLE added_fields (
            table_name TEXT NOT NULL,
            row_no     INTEGER NOT NULL, -- the row's key in that table
            fields     TEXT NOT NULL CHECK (json_valid(fields)), -- by name; times are in ms
            PRIMARY KEY (table_name, row_no)
        ) STRICT, WITHOUT ROWID;
        """

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains(where: \.hasAddedFields)
            || changes.payments.contains(where: \.hasAddedFields)
            || changes.orders.contains(where: \.hasAddedFields)
            || changes.terms.holds.contains(where: \.hasAddedFields)
            || isNeeded(for: changes.features)
    }

    private let connection: Connection
    private let put: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        self.connection = connection
        put = try connection.prepare("INSERT OR REPLACE INTO added_fields VALUES (?, ?, ?)")
        delete = try connection.prepare(
            "DELETE FROM added_fields WHERE table_name = ? AND row_no = ?")
    }

    /// This table has people's names. SQLite leaves deleted and moved cells in the file, and
    /// backups copy whole pages, so every write here overwrites what it frees.
    func saveAddedFields(_ deltas: [ShardDelta], events: [EventRow]) throws(StoreError) {
        try connection.execute("PRAGMA secure_delete = ON")
        for row in events { try saveAddedFields(row) }
        for delta in deltas { try saveAddedFields(delta.changes) }
        for row in events { try archive(row) }
        for delta in deltas { try forget(delta.changes) }
        try connection.execute("PRAGMA secure_delete = OFF")
    }

    private func saveAddedFields(_ changes: RowChanges) throws(StoreError) {
        for row in changes.payments { try saveAddedFields(row) }
        for row in changes.orders { try saveAddedFields(row) }
        for row in changes.terms.holds { try saveAddedFields(row) }
        try saveAddedFields(changes.features)
    }

    func saveAddedFields<Row: ExtensibleRow>(_ row: Row) throws(StoreError) {
        var (copy, fields) = (row, FieldObject())
        copy.visitAddedFields(&fields)
        guard !fields.members.isEmpty else { return try forget(row.rowNumber, of: Row.self) }
        var text: [UInt8] = []
        JSONValue.object(fields.members).appendJSON(to: &text)
        put.bind(word: Row.table)
        put.bind(row.rowNumber)
        text.withUnsafeBytes { put.bind(text: $0) }
        try put.run()
    }

    /// Forgets what belongs to rows that are deleted.
    private func forget(_ changes: RowChanges) throws(StoreError) {
        for number in changes.forgottenEvents { try forget(UInt64(number), of: EventRow.self) }
        for number in changes.forgottenPayments { try forget(number, of: PaymentRow.self) }
        for number in changes.forgottenOrders { try forget(number, of: OrderRow.self) }
        for number in changes.terms.forgottenHolds { try forget(number, of: HoldTermsRow.self) }
    }

    func forget<Row: ExtensibleRow>(_ number: UInt64, of _: Row.Type) throws(StoreError) {
        delete.bind(word: Row.table)
        delete.bind(number)
        try delete.run()
    }

    // MARK: loading

    /// - Parameter rows: by rising number.
    static func load<Row: ExtensibleRow>(
        into rows: inout [Row], in range: KeyRange = KeyRange(), _ connection: Connection
    ) throws(StoreError) {
        let found = try connection.prepare(
            """
            SELECT row_no, fields FROM added_fields
            WHERE table_name = ? AND row_no BETWEEN ? AND ? ORDER BY row_no
            """)
        found.bind(word: Row.table)
        found.bind(range.first)
        found.bind(range.last)
        while try found.step() {
            let number: UInt64 = try found.number()
            let place = rows.partitionIndex { $0.rowNumber >= number }
            guard place < rows.count, rows[place].rowNumber == number else {
                throw found.damaged("no row \(number) in \(Row.table)")
            }
            guard case .object(let members)? = try? JSONValue(parsing: found.withText { Array($0) })
            else { throw found.damaged("no fields of row \(number) in \(Row.table)") }
            do throws(FieldFault) {
                try FieldObject(members).read(&rows[place])
            } catch {
                throw found.damaged("\(error.name) of row \(number) in \(Row.table)")
            }
        }
    }
}
