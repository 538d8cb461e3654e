import Inventory
import Primitives

/// Holds. This is the busiest table, so it has no index of ids: memory finds holds by them.
struct HoldTable {
    static let schema = """
        CREATE TABLE hold_blocks (
            -- Holds, \(HoldBlock.holdCount) consecutive numbers a row; the view `holds` has them
            -- one by one.
            first_hold_no INTEGER PRIMARY KEY,
            holds         TEXT NOT NULL CHECK (json_valid(holds))
        ) STRICT;
        """

    /// A query takes a second for each 100,000 holds in the file.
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
            .map { place, name in "json_extract(value, '$[\(place)]') AS \(name)" }
            .joined(separator: ",\n            ")
    }

    /// An SQL condition for the row that a hold is in.
    static func row(of hold: String, in block: String) -> String {
        "\(block).first_hold_no = \(hold) - \(hold) % \(HoldBlock.holdCount)"
    }

    /// An SQL expression for one of a hold's columns, in a query that has the hold's row.
    static func column(_ name: String, of hold: String, in block: String) -> String {
        let place = HoldRow.columns.firstIndex(of: name) ?? { invariantFailure("no \(name)") }()
        let path = "'$[' || (\(hold) % \(HoldBlock.holdCount)) || '][\(place)]'"
        return "json_extract(\(block).holds, \(path))"
    }

    private let newest: Statement
    private let find: Statement
    private let put: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        newest = try connection.prepare(
            "SELECT first_hold_no FROM hold_blocks ORDER BY first_hold_no DESC LIMIT 1")
        find = try connection.prepare("SELECT holds FROM hold_blocks WHERE first_hold_no = ?")
        put = try connection.prepare("REPLACE INTO hold_blocks VALUES (?, ?)")
        delete = try connection.prepare("DELETE FROM hold_blocks WHERE first_hold_no = ?")
    }

    /// Writes rows by rising number. A new one must come after all that the table has.
    func saveHolds(_ rows: [HoldRow], _ transaction: WriteTransaction) throws(StoreError) {
        guard !rows.isEmpty else { return }
        let newestBlock = try newestBlock()
        try change(rows, number: \.number, transaction) { block, row throws(StoreError) in
            switch block.put(row) {
            case .sameHold: break
            case .end where HoldBlock.firstNumber(with: row.number) >= newestBlock: break
            case .end, .forgotten, .otherHold:
                throw transaction.disagreement(.otherRow(table: "holds", number: row.number))
            }
        }
    }

    /// Deletes the holds with these rising numbers.
    func forget(_ numbers: [UInt64], _ transaction: WriteTransaction) throws(StoreError) {
        try change(numbers, number: \.self, transaction) { block, number throws(StoreError) in
            guard block.forget(number) else {
                throw transaction.disagreement(.missingRow(table: "holds", number: number))
            }
        }
    }

    /// Reads and writes each block once, however many of its holds change.
    private func change<Change>(
        _ changes: [Change], number: (Change) -> UInt64, _ transaction: WriteTransaction,
        _ apply: (inout HoldBlock, Change) throws(StoreError) -> Void
    ) throws(StoreError) {
        try changes.forEachRun(of: { HoldBlock.firstNumber(with: number($0)) }) {
            first, changes throws(StoreError) in
            var block = try block(from: first) ?? HoldBlock()
            for change in changes { try apply(&block, change) }
            try saveHoldBlock(block, from: first)
            transaction.betweenRows()
        }
    }

    private func saveHoldBlock(_ block: HoldBlock, from first: UInt64) throws(StoreError) {
        if block.isEmpty {
            delete.bind(first)
            try delete.run()
        } else {
            put.bind(first)
            block.text.withUnsafeBytes { put.bind(text: $0) }
            try put.run()
        }
    }

    /// Nil when the table has none of its holds.
    private func block(from first: UInt64) throws(StoreError) -> HoldBlock? {
        find.bind(first)
        return try find.firstRow(Self.block)
    }

    private static func block(_ row: Statement) throws(StoreError) -> HoldBlock {
        guard let block = row.withText({ HoldBlock(text: $0) }) else {
            throw row.damaged("no lines of holds")
        }
        return block
    }

    /// The first number of the last row.
    private func newestBlock() throws(StoreError) -> UInt64 {
        try newest.firstRow { row throws(StoreError) in try row.number() } ?? 0
    }

    /// All holds by rising number.
    static func load(_ range: KeyRange, _ connection: Connection) throws(StoreError) -> [HoldRow] {
        let rows = try connection.rows(
            "first_hold_no, holds", of: "hold_blocks", by: "first_hold_no", in: range)
        var holds: [HoldRow] = []
        while try rows.step() {
            let first: UInt64 = try rows.number()
            guard first == HoldBlock.firstNumber(with: first) else {
                throw rows.damaged("\(first)")
            }
            let lines = try block(rows).lines
            for (place, line) in lines.enumerated() where line != HoldBlock.nothing {
                let number = first + UInt64(place)
                guard let hold = HoldRow(json: line, number: number) else {
                    throw rows.damaged("hold number \(number) can't be read")
                }
                holds.append(hold)
            }
        }
        return holds
    }
}
