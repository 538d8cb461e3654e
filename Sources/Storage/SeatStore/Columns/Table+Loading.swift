// Loads a `Table`'s rows from SQLite, using the same list of columns that writes them.

import Inventory

extension Table {
    /// Starts to read the rows whose keys are in the range, or all rows if it is nil.
    func select(_ connection: Connection, in range: KeyRange? = nil) throws(StoreError) -> Statement
    {
        guard let range else { return try connection.prepare(sql.select) }
        let rows = try connection.prepare(sql.select(range))
        range.bind(to: rows)
        return rows
    }

    /// Reads the statement's current row, from its first column.
    func read(_ statement: Statement, into row: inout Row) throws(StoreError) {
        statement.rewind()
        try columns(&row, .reading(statement))
    }

    /// Passes each row to `body`, together with the statement that can report it as damaged.
    func forEach(
        _ connection: Connection, in range: KeyRange? = nil,
        _ body: (Row, Statement) throws(StoreError) -> Void
    ) throws(StoreError) {
        let rows = try select(connection, in: range)
        while try rows.step() {
            var row = blank
            try read(rows, into: &row)
            try body(row, rows)
        }
    }

    func load(_ connection: Connection, in range: KeyRange? = nil) throws(StoreError) -> [Row] {
        var rows: [Row] = []
        try forEach(connection, in: range) { row, _ in rows.append(row) }
        return rows
    }

    func load(_ piece: Piece) throws(StoreError) -> [Row] {
        try load(piece.connection, in: piece.range)
    }

    /// Reads this table's columns into rows that were loaded from another table.
    /// - Parameter noun: what a report of damage calls such a row.
    func load(
        _ piece: Piece, into rows: inout [Row], by number: (Row) -> UInt64,
        called noun: String = "row"
    ) throws(StoreError) {
        let found = try select(piece.connection, in: piece.range)
        while try found.step() {
            let index = try found.rowIndex(in: rows, by: number) { "no \(noun) \($0)" }
            try read(found, into: &rows[index])
        }
    }
}

extension Statement {
    /// Reads a number from the next column, and returns the index of the row that has it. The rows
    /// must be sorted by their numbers. Throws `damaged` with `reason` if there is no such row.
    func rowIndex<Row, Number: ColumnValue & Comparable>(
        in rows: [Row], by number: (Row) -> Number, orReport reason: (Number) -> String
    ) throws(StoreError) -> Int {
        let wanted: Number = try read()
        let index = rows.partitionIndex { number($0) >= wanted }
        guard index < rows.count, number(rows[index]) == wanted else {
            throw damaged(reason(wanted))
        }
        return index
    }
}
