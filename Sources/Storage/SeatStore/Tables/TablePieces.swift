// Splits a large table into *pieces*, which are ranges of keys, so that a shard can be loaded
// without having all its rows in memory at once. With `rowsMax` 4,096, for example, 10,000 orders
// are read in three pieces.

import Inventory
import Primitives

/// A range of keys. By default, it has all keys.
struct KeyRange {
    var first = Int64.min
    var last = Int64.max
    /// If set, the other keys in the range are left out.
    private var only: [Int64]?

    init(first: Int64 = .min, last: Int64 = .max) { (self.first, self.last) = (first, last) }

    /// Exactly these keys.
    /// - Parameter keys: sorted, without repetition.
    init(only keys: [Int64]) {
        // Without keys, the range is from 1 to 0, which matches nothing.
        self.init(first: keys.first ?? 1, last: keys.last ?? 0)
        let hasNoGaps = last &- first &+ 1 == keys.count
        only = hasNoGaps ? nil : keys
    }

    /// An SQL condition, whose parameters `bind` fills.
    func condition(on key: String) -> String {
        only == nil ? "\(key) BETWEEN ? AND ?" : "\(key) IN (SELECT value FROM json_each(?))"
    }

    func bind(to statement: Statement) {
        if let only { return only.bind(to: statement) }
        statement.bind(first)
        statement.bind(last)
    }
}

/// A part of a growing table that is loaded at once.
struct Piece {
    let table: GrowingTable
    let range: KeyRange
    let connection: Connection
}

extension GrowingTable {
    /// The pieces of this table that startup reads. If the file can have *cold* orders, which are
    /// loaded on demand, their rows are skipped. Otherwise the ranges cover all keys without gaps.
    /// Related tables are read by the same ranges, so a row there that belongs to nothing is
    /// noticed too.
    /// - Parameter rowsMax: roughly how many rows a piece may have.
    func pieces(
        rowsMax: Int, _ connection: Connection, format: Int
    ) throws(StoreError) -> [KeyRange] {
        guard format >= firstFormat else { return [] }
        if canBeCold, format >= ColdOrderIndexTables.format {
            return try ColdOrderIndexTables.presentPieces(of: self, rowsMax: rowsMax, connection)
        }
        let (table, key, weight) = keys
        let rows = try connection.prepare("SELECT \(key), \(weight) FROM \(table) ORDER BY 1")
        var pieces = [KeyRange()]
        var count = 0
        while try rows.step() {
            let (key, weight) = (rows.int64(), rows.int64())
            // If the piece is full, end it before this key. The feed can have many rows with one
            // key, and those can't be split, so a piece never ends before its own first key.
            if count >= rowsMax, key > pieces[pieces.count - 1].first {
                pieces[pieces.count - 1].last = key - 1
                pieces.append(KeyRange(first: key))
                count = 0
            }
            count += Int(min(max(1, weight), Int64(rowsMax)))
        }
        return pieces
    }

    /// The file format that added the table.
    var firstFormat: Int {
        switch self {
        case .seats, .holds, .orders, .payments, .refunds: FileFormat.released
        case .holdPrices, .feed: CheckoutTables.format
        case .holdTerms: TermsTables.format
        }
    }

    /// The table and the column that have the keys, and an SQL expression for how many rows one key
    /// counts as. Seats are loaded by whole events, and are so small that 16 count as one row.
    var keys: (table: String, key: String, weight: String) {
        switch self {
        case .seats: ("events", "event_no", "seat_count / 16")
        case .holds: ("hold_blocks", "first_hold_no", "\(HoldBlock.holdCount)")
        case .orders: ("orders", "order_no", "1")
        case .payments: ("payments", "payment_no", "1")
        case .refunds: ("refunds", "refund_no", "1")
        case .holdPrices: ("hold_prices", "hold_no", "1")
        case .holdTerms: ("hold_terms", "hold_no", "1")
        case .feed: ("feed", "log_index", "1")
        }
    }
}
