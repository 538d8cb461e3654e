import Inventory
import Primitives

/// The SQLite table for holds, which stores them in blocks of 16 (`HoldBlock`). It is the busiest
/// table, so it has no index of ids. Holds are looked up in memory.
enum HoldTable: OriginalTableGroup {
    static let schema = blocks.schema

    private static let blocks = Table(
        """
        CREATE TABLE hold_blocks (
            -- Holds, \(HoldBlock.holdCount) consecutive numbers a row; the view `holds` has them
            -- one by one.
            first_hold_no INTEGER PRIMARY KEY,
            holds         TEXT NOT NULL CHECK (json_valid(holds))
        ) STRICT;
        """,
        selectsByName: true, blank: (first: 0 as UInt64, block: HoldBlock())
    ) { row, column throws(StoreError) in
        try column("first_hold_no", &row.first, .key)
        try column.require(row.first == HoldBlock.firstNumber(with: row.first), "\(row.first)")
        try column("holds", &row.block)
    }

    /// Views for people who inspect the file. `holds` unpacks the blocks into a row for each hold.
    /// It is materialised, so that a join unpacks them only once. `hold_status` adds the ids of the
    /// event and the order, and prints times in RFC 3339. A query takes a second for each 100,000
    /// holds.
    static let views = """
        CREATE VIEW holds AS
            -- All that live, and ended ones for as long as a retry is answered.
            -- Taken apart once for a query, and not for each row that another table has.
            WITH all_holds AS MATERIALIZED (
                SELECT first_hold_no + key AS hold_no,
                    \(columns)
                FROM hold_blocks, json_each(hold_blocks.holds) WHERE type = 'array')
            SELECT * FROM all_holds;

        CREATE VIEW hold_status AS
            -- Holds with the names of their event and order, and times to read.
            SELECT h.hold_id, e.event_id, e.name AS event, h.user_id, h.client_reservation_id,
                h.seats, h.status, h.amount, e.currency, o.order_id,
                \(rfc3339("h.created_at_ms")) AS created_at,
                \(rfc3339("h.expires_at_ms")) AS expires_at,
                \(rfc3339("h.ended_at_ms")) AS ended_at
            FROM holds h JOIN events e ON e.event_no = h.event_no
                LEFT JOIN orders o ON o.order_no = h.order_no;
        """

    private static var columns: String {
        HoldRow.columns.enumerated()
            .map { index, name in "json_extract(value, '$[\(index)]') AS \(name)" }
            .joined(separator: ",\n            ")
    }

    /// An SQL condition for the block that a hold is in. `hold` is an SQL expression for its
    /// number, and `block` is the table's alias.
    static func row(of hold: String, in block: String) -> String {
        "\(block).first_hold_no = \(hold) - \(hold) % \(HoldBlock.holdCount)"
    }

    /// An SQL expression for one of a hold's columns, in a query that has the hold's block.
    static func column(_ name: String, of hold: String, in block: String) -> String {
        let index = HoldRow.columns.firstIndex(of: name) ?? { invariantFailure("no \(name)") }()
        let path = "'$[' || (\(hold) % \(HoldBlock.holdCount)) || '][\(index)]'"
        return "json_extract(\(block).holds, \(path))"
    }

    /// Writes holds that are sorted by number. Holds are numbered in order of creation, so a new
    /// hold must come after all stored holds.
    static func saveHolds(_ rows: [HoldRow], _ transaction: WriteTransaction) throws(StoreError) {
        guard !rows.isEmpty else { return }
        let newest = try transaction.statements.prepared(
            "SELECT first_hold_no FROM hold_blocks ORDER BY first_hold_no DESC LIMIT 1")
        let newestBlock = try newest.firstRow(UInt64.init(from:)) ?? 0
        try change(rows, number: \.number, transaction) { block, row throws(StoreError) in
            // `put` returns what the slot had before. That must be the same hold, or else the slot
            // must come after all stored holds.
            switch block.put(row) {
            case .sameHold: break
            case .end where HoldBlock.firstNumber(with: row.number) >= newestBlock: break
            case .end, .forgotten, .otherHold:
                throw transaction.disagreement(.otherRow(table: "holds", number: row.number))
            }
        }
    }

    /// Deletes the holds with these numbers, which must be sorted.
    static func forgetHolds(
        _ numbers: [UInt64], _ transaction: WriteTransaction
    ) throws(StoreError) {
        try change(numbers, number: \.self, transaction) { block, number throws(StoreError) in
            guard block.forget(number) else {
                throw transaction.disagreement(.missingRow(table: "holds", number: number))
            }
        }
    }

    /// Reads and writes each block once, however many of its holds change.
    private static func change<Change>(
        _ changes: [Change], number: (Change) -> UInt64, _ transaction: WriteTransaction,
        _ apply: (inout HoldBlock, Change) throws(StoreError) -> Void
    ) throws(StoreError) {
        guard !changes.isEmpty else { return }
        let find = try transaction.statements.prepared(
            "SELECT holds FROM hold_blocks WHERE first_hold_no = ?")
        try changes.forEachRun(of: { HoldBlock.firstNumber(with: number($0)) }) {
            first, changes throws(StoreError) in
            var block = try find.firstValue(for: first) ?? HoldBlock()
            for change in changes { try apply(&block, change) }
            if block.isEmpty {
                try transaction.delete(from: blocks, first)
            } else {
                try transaction.save((first, block), in: blocks)
            }
            // Lets the writing thread pause, so that a large write leaves time for the sale.
            transaction.betweenRows()
        }
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        guard piece.table == .holds else { return }
        try blocks.forEach(piece.connection, in: piece.range) { row, found throws(StoreError) in
            for (index, line) in row.block.lines.enumerated() where line != HoldBlock.emptyLine {
                let number = row.first + UInt64(index)
                guard let hold = HoldRow(json: line, number: number) else {
                    throw found.damaged("hold number \(number) can't be read")
                }
                image.holds.append(hold)
            }
        }
    }
}

extension HoldBlock: ColumnValue {
    func bind(to statement: Statement) { TextBytes(text).bind(to: statement) }
    init(from row: Statement) throws(StoreError) {
        guard let block = row.withText({ HoldBlock(text: $0) }) else {
            throw row.damaged("no lines of holds")
        }
        self = block
    }
}
