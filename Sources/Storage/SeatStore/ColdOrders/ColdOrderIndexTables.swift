import Inventory
import Primitives

/// The tables that index cold orders: the orders of archived events that a node loads only on
/// demand. The tables call them "shelved".
///
/// A cold order's rows stay in their usual tables, so other readers of the file see no difference.
/// For example, when order 7 becomes cold, its rows are struck from `present_rows`, the list of
/// rows that startup reads. `shelved_orders` gets its checksum, `shelved_keys` lets queries find it
/// by user or seat, and `shelved_events` gets its event's new totals.
enum ColdOrderIndexTables: TableGroup {
    static let format = 17
    static let schema =
        presentRows.schema + orders.schema + keys.schema + events.schema
        + GrowingTable.allCases.filter(\.canBeCold).map { table in
            let (name, key, _) = table.keys
            return "INSERT INTO present_rows SELECT '\(name)', \(key) FROM \(name);"
        }.joined()

    private static let presentRows = Table(
        """
        CREATE TABLE present_rows (
            -- The rows that a start reads: all that don't belong to a shelved order.
            table_name TEXT NOT NULL,
            row_no     INTEGER NOT NULL,
            PRIMARY KEY (table_name, row_no)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .ignore, blank: (table: "", number: 0 as UInt64)
    ) { row, column throws(StoreError) in
        try column("table_name", &row.table, .key)
        try column("row_no", &row.number, .key)
    }

    /// A row of `shelved_orders`.
    struct Order {
        var number: UInt64 = 0
        var event: UInt32 = 0
        var payments: [Int64] = []
        var refunds: [Int64] = []
        var linked: [Int64] = []
        var checksum: Int64 = 0
    }

    static let orders = Table(
        """
        CREATE TABLE shelved_orders (
            order_no INTEGER PRIMARY KEY,
            event_no INTEGER NOT NULL,
            payments TEXT NOT NULL,   -- JSON list of payment_no
            refunds  TEXT NOT NULL,   -- JSON list of refund_no
            linked   TEXT NOT NULL,   -- JSON list of order_no: seats were exchanged with these
            seal     INTEGER NOT NULL -- a checksum of all its rows
        ) STRICT;
        """,
        onConflict: .fail, blank: Order()
    ) { row, column throws(StoreError) in
        try column("order_no", &row.number, .key)
        try column("event_no", &row.event)
        try column("payments", &row.payments)
        try column("refunds", &row.refunds)
        try column("linked", &row.linked)
        try column("seal", &row.checksum)
    }

    private static let keys = Table(
        """
        CREATE TABLE shelved_keys (
            -- Finds shelved orders by their hold, user, event and seats.
            key      INTEGER NOT NULL,
            kind     INTEGER NOT NULL,
            rank     INTEGER NOT NULL,
            order_no INTEGER NOT NULL,
            PRIMARY KEY (key, kind, rank, order_no)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .ignore, blank: Key()
    ) { row, column throws(StoreError) in
        try column("key", &row.key, .key)
        try column("kind", &row.kind, .key)
        try column("rank", &row.rank, .key)
        try column("order_no", &row.order, .key)
    }

    /// A row of `shelved_keys`.
    struct Key {
        var key: Int64 = 0
        var kind: UInt8 = 0
        var rank: Int64 = 0
        var order: UInt64 = 0

        var hash: UInt64 {
            var hash = StableHash(seed: UInt64(kind))
            for value in [key, rank] { hash.combine(UInt64(bitPattern: value)) }
            hash.combine(order)
            return hash.value
        }
    }

    static let events = Table(
        """
        CREATE TABLE shelved_events (
            -- Sums of an event's shelved orders.
            event_no    INTEGER PRIMARY KEY,
            order_count INTEGER NOT NULL,
            digest      INTEGER NOT NULL,
            figures     TEXT NOT NULL, -- JSON list: their money, and the highest numbers of rows
            seal        INTEGER NOT NULL
        ) STRICT;
        """,
        blank: ColdOrderTotals(number: 0)
    ) { row, column throws(StoreError) in
        var digest = Int64(bitPattern: row.digest)
        var figures = row.figures
        var seal = Int64(bitPattern: row.checksum)
        try column("event_no", &row.number, .key)
        try column("order_count", &row.orderCount)
        try column("digest", &digest)
        try column("figures", &figures)
        try column("seal", &seal)
        row.digest = UInt64(bitPattern: digest)
        let isSound = row.setFigures(figures) && row.checksum == UInt64(bitPattern: seal)
        try column.require(isSound, "the sums of event \(row.number)")
    }

    /// The order's rows in `shelved_keys`. The ids of orders, payments and refunds are left out,
    /// because their own tables have an index for them.
    static func rows(for keys: ColdOrderKeys, of cold: ColdOrder) -> [Key] {
        keys.filter { $0.key.ownIndex == nil }.map {
            Key(
                key: $0.key.column, kind: $0.key.kind.rawValue, rank: $0.rank,
                order: cold.order.number)
        }
    }

    /// The sum of the hashes of all keys.
    static func sumKeys(_ connection: Connection) throws(StoreError) -> UInt64 {
        var sum: UInt64 = 0
        try keys.forEach(connection) { key, _ in sum &+= key.hash }
        return sum
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.coldOrders.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        // A new or changed row is in memory, so startup must read it, unless it becomes cold below.
        let rows = RowNumbers(
            changes.orders.map(\.number), changes.payments.map(\.number),
            changes.refunds.map(\.number), changes.terms.holds.map(\.holdNumber),
            changes.holdPrices.map(\.holdNumber))
        try mark(rows, asPresent: true, transaction)
        for change in changes.coldOrders.orders {
            switch change {
            case .makeCold(let cold): try makeCold(cold, transaction)
            case .makeHot(let cold): try makeHot(cold, transaction)
            }
            transaction.betweenRows()
        }
        try saveKeys(\.keys, of: changes.coldOrders.orders, transaction)
        for row in changes.coldOrders.events { try transaction.save(row, in: events) }
    }

    /// Inserts these keys of the orders that become cold, and deletes those of the others.
    static func saveKeys(
        _ list: (ColdOrder) -> ColdOrderKeys, of changes: [ColdOrderChanges.Change],
        _ transaction: WriteTransaction
    ) throws(StoreError) {
        var newKeys: [Key] = []
        for change in changes {
            switch change {
            case .makeCold(let cold): newKeys += rows(for: list(cold), of: cold)
            case .makeHot(let cold):
                // Insert the pending keys first, because they may include this order's.
                try insert(&newKeys, transaction)
                for row in rows(for: list(cold), of: cold) {
                    try transaction.delete(from: keys, row.key, row.kind, row.rank, row.order)
                }
            }
            transaction.betweenRows()
        }
        try insert(&newKeys, transaction)
    }

    /// Inserts the keys in sorted order, so that each page is written once, even if the cache can't
    /// hold all of them.
    private static func insert(_ new: inout [Key], _ transaction: WriteTransaction)
        throws(StoreError)
    {
        for key in new.sorted(by: { $0.key < $1.key }) {
            try transaction.save(key, in: keys)
            transaction.betweenRows()
        }
        new = []
    }

    private static func makeCold(_ cold: ColdOrder, _ transaction: WriteTransaction)
        throws(StoreError)
    {
        let row = Order(
            number: cold.order.number, event: cold.order.eventNumber,
            payments: cold.payments.map { Int64($0.number) },
            refunds: cold.refunds.map { Int64($0.number) }, linked: cold.linked.map { Int64($0) },
            checksum: Int64(bitPattern: cold.checksum(digest: cold.digest)))
        try transaction.save(row, in: orders)
        try mark(RowNumbers(cold), asPresent: false, transaction)
    }

    private static func makeHot(_ cold: ColdOrder, _ transaction: WriteTransaction)
        throws(StoreError)
    {
        try transaction.delete(from: orders, cold.order.number)
        try mark(RowNumbers(cold), asPresent: true, transaction)
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        let rows = RowNumbers(
            changes.forgottenOrders, changes.forgottenPayments, changes.forgottenRefunds,
            changes.terms.forgottenHolds, changes.forgottenHoldPrices)
        try mark(rows, asPresent: false, transaction)
        for number in changes.forgottenEvents { try transaction.delete(from: events, number) }
    }

    private static func mark(
        _ rows: RowNumbers, asPresent isPresent: Bool, _ transaction: WriteTransaction
    ) throws(StoreError) {
        for (table, numbers) in rows.byTable {
            for number in numbers {
                if isPresent {
                    try transaction.save((table.keys.table, number), in: presentRows)
                } else {
                    try transaction.delete(from: presentRows, table.keys.table, number)
                }
            }
        }
    }

    /// The numbers of the table's rows that startup reads, in pieces of at most `rowsMax`.
    static func presentPieces(
        of table: GrowingTable, rowsMax: Int, _ connection: Connection
    ) throws(StoreError) -> [KeyRange] {
        let rows = try connection.prepare(
            "SELECT row_no FROM present_rows WHERE table_name = ? ORDER BY 1")
        rows.bind(text: table.keys.table)
        var pieces = [KeyRange]()
        var numbers = [Int64]()
        while try rows.step() {
            numbers.append(rows.int64())
            guard numbers.count == rowsMax else { continue }
            pieces.append(KeyRange(only: numbers))
            numbers = []
        }
        return numbers.isEmpty ? pieces : pieces + [KeyRange(only: numbers)]
    }

    /// For each row of the feed, the number of its order's event if the order is cold, or else
    /// zero.
    static func eventsOfFeed(
        in range: KeyRange, _ connection: Connection
    ) throws(StoreError) -> [UInt32] {
        let rows = try connection.prepare(
            """
            SELECT coalesce(o.event_no, 0) FROM feed LEFT JOIN shelved_orders o USING (order_no)
            WHERE \(range.condition(on: "log_index")) ORDER BY log_index, step
            """)
        range.bind(to: rows)
        var events: [UInt32] = []
        while try rows.step() { events.append(try rows.read()) }
        return events
    }
}

typealias ColdOrderKeys = [(key: ColdOrderKey, rank: Int64)]

/// Row numbers in each of the tables that hold a part of an order.
struct RowNumbers {
    let byTable: [(GrowingTable, [UInt64])]

    init(
        _ orders: [UInt64], _ payments: [UInt64], _ refunds: [UInt64], _ terms: [UInt64],
        _ prices: [UInt64]
    ) {
        byTable = [
            (.orders, orders), (.payments, payments), (.refunds, refunds), (.holdTerms, terms),
            (.holdPrices, prices),
        ]
    }

    init(_ cold: ColdOrder) {
        let hold = [cold.order.holdNumber]
        self.init(
            [cold.order.number], cold.payments.map(\.number), cold.refunds.map(\.number),
            cold.terms == nil ? [] : hold, cold.prices == nil ? [] : hold)
    }
}

extension GrowingTable {
    /// Whether the table's rows become cold together with their order.
    var canBeCold: Bool {
        switch self {
        case .orders, .payments, .refunds, .holdPrices, .holdTerms: true
        case .seats, .holds, .feed: false
        }
    }
}

extension ColdOrderKey {
    /// The key as `shelved_keys` stores it. 64 of its 128 bits are enough, because a false match
    /// only loads an order that wasn't needed.
    var column: Int64 { Int64(truncatingIfNeeded: bits) }

    /// For ids that their own table has an index for: a query for the order's number.
    var ownIndex: StaticString? {
        switch kind {
        case .order: "SELECT order_no FROM orders WHERE order_id = ?"
        case .payment: "SELECT order_no FROM payments WHERE payment_id = ?"
        case .refund:
            "SELECT order_no FROM refunds JOIN payments USING (payment_no) WHERE refund_id = ?"
        case .number: "SELECT order_no FROM shelved_orders WHERE order_no = ?"
        case .hold, .holder, .subject, .event, .seat, .movements, .text: nil
        }
    }
}
