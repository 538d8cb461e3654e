import Inventory
import Primitives

/// A range of keys. By default, it has all keys.
struct KeyRange {
    var first = Int64.min
    var last = Int64.max
}

/// A part of a growing table that is loaded at once.
struct Piece {
    let table: GrowingTable
    let range: KeyRange
    let connection: Connection
}

extension GrowingTable {
    /// Ranges that cover all keys, so that stray rows in related tables are found too.
    /// - Parameter rowsMax: roughly how many rows a piece may have.
    func pieces(
        rowsMax: Int, _ connection: Connection, format: Int
    ) throws(StoreError) -> [KeyRange] {
        guard format >= firstFormat else { return [] }
        let (table, key, weight) = keys
        let rows = try connection.prepare("SELECT \(key), \(weight) FROM \(table) ORDER BY 1")
        var (pieces, count) = ([KeyRange()], 0)
        while try rows.step() {
            let (key, weight) = (rows.int64(), rows.int64())
            if count >= rowsMax, key > pieces[pieces.count - 1].first {
                pieces[pieces.count - 1].last = key - 1
                pieces.append(KeyRange(first: key))
                count = 0
            }
            count += Int(min(max(1, weight), Int64(rowsMax)))
        }
        return pieces
    }

    var firstFormat: Int {
        switch self {
        case .seats, .holds, .orders, .payments, .refunds: FileFormat.released
        case .holdPrices, .feed: CheckoutTables.format
        case .holdTerms: TermsTables.format
        }
    }

    /// Where the keys are, and how many rows each key stands for.
    private var keys: (table: String, key: String, weight: String) {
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
