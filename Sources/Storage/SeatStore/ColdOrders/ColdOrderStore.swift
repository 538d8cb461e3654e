// Reads cold orders from the shards' files. These are the orders of archived events that a node
// doesn't keep in memory, and loads only when a request needs them.
//
// For example, a request names an order of last year's show. The node passes a `ColdOrderQuery` for
// that id to `answer`, which returns the order with its payments and refunds. Tables and messages
// call cold orders "shelved", and their checksum a "seal".

package import Inventory
package import Primitives

/// Reads the cold orders of a node's files over connections of its own, while a `SeatStore` may
/// keep writing. Only one thread may use it at a time.
package final class ColdOrderStore {
    private let directory: String
    private var readers: [ShardID: ColdOrderReader] = [:]

    /// Opens each file when it is first needed.
    package init(directory: String) { self.directory = directory }

    package func answer(_ query: ColdOrderQuery) throws(StoreError) -> ColdOrderAnswer {
        try read(query.shard) { reader throws(StoreError) in try reader.read(query) }
    }

    /// Checks some more of the shard's cold orders.
    /// - Returns: false once all are checked.
    package func advance(_ check: inout ColdOrderCheck, in shard: ShardID) throws(StoreError)
        -> Bool
    {
        try read(shard) { reader throws(StoreError) in try reader.advance(&check) }
    }

    /// After an error, the connection is dropped, because a statement may have been left halfway.
    private func read<Value>(
        _ shard: ShardID, _ body: (ColdOrderReader) throws(StoreError) -> Value
    ) throws(StoreError) -> Value {
        let reader =
            if let open = readers.removeValue(forKey: shard) { open } else { try open(shard) }
        let value = try body(reader)
        readers[shard] = reader
        return value
    }

    private func open(_ shard: ShardID) throws(StoreError) -> ColdOrderReader {
        let connection = try Connection(path: "\(directory)/\(shard.name).sqlite", mode: .existing)
        // SQLite checkpoints when a file's last connection closes. After a failed sync, that could
        // destroy data (see `Connection.failure`), and this connection wouldn't know of the
        // writer's failure.
        connection.skipCheckpointOnClose()
        // A cache of 256 KiB is enough, because the operating system caches the pages anyway.
        try connection.execute(
            "PRAGMA busy_timeout = \(ShardFile.busyTimeoutMilliseconds); PRAGMA cache_size = -256")
        return ColdOrderReader(connection, shard: shard)
    }
}

/// Reads one shard's cold orders, and verifies each against its checksum.
final class ColdOrderReader {
    let shard: ShardID
    let connection: Connection
    private let statements: PreparedStatements

    init(_ connection: Connection, shard: ShardID) {
        self.connection = connection
        self.shard = shard
        statements = PreparedStatements(connection)
    }

    func read(_ query: ColdOrderQuery) throws(StoreError) -> ColdOrderAnswer {
        try inTransaction { () throws(StoreError) in try answer(query) } ?? ColdOrderAnswer(query)
    }

    /// Runs `body` in a read transaction.
    /// - Returns: nil if the file has never had cold orders.
    func inTransaction<Value>(_ body: () throws(StoreError) -> Value) throws(StoreError) -> Value? {
        try statements.prepared("BEGIN").run()
        defer { connection.rollBack() }
        guard try format >= ColdOrderIndexTables.format else { return nil }
        return try body()
    }

    private var group: GroupID {
        get throws(StoreError) {
            let number = try statements.prepared("SELECT group_no FROM meta").firstRow(
                UInt8.init(from:))
            guard let number else { throw connection.damaged("meta has no row") }
            return GroupID(number)
        }
    }

    var format: Int {
        get throws(StoreError) {
            try statements.prepared("PRAGMA user_version").firstRow(Int.init(from:)) ?? 0
        }
    }
}

extension ColdOrderReader: ColdOrderFile {
    /// Finds the orders that have the search's key, such as a user or a seat, sorted by their
    /// *rank* under that key and then by number.
    func cursors(_ search: ColdOrderSearch) throws(StoreError) -> [ColdOrderCursor] {
        let key = search.key
        let first = search.first
        // Ids of orders, payments and refunds are indexed by their own tables.
        if let sql = key.ownIndex { return try order(withID: key, sql) }
        if key.kind == .text, try format < ColdOrderLookupKeys.format {
            return try cursors(scanningFor: search)
        }
        let byKey = """
            SELECT rank, order_no FROM shelved_keys k
            WHERE key = ? AND kind = ? AND (rank, order_no) >= (?, ?) AND (?5 IS NULL OR EXISTS (
                SELECT 1 FROM shelved_orders o JOIN events USING (event_no)
                WHERE o.order_no = k.order_no AND instr(owner, ?5) = 1))
            ORDER BY 1, 2 LIMIT ?
            """
        let rows = try statements.prepared(
            // A search for the times at which money moved has an index of its own.
            key == .movements ? ColdOrderTimesTable.query(for: search, format: format) : byKey)
        for value in [key.column, Int64(key.kind.rawValue), first.rank, Int64(first.order)] {
            rows.bind(value)
        }
        // An event's `owner` begins with its organization, so `?5` is matched as a prefix.
        search.organization.map { Owner(name: "", organization: $0).text }.bind(to: rows)
        search.count.bind(to: rows)
        var found: [ColdOrderCursor] = []
        while try rows.step() {
            found.append(ColdOrderCursor(rank: rows.int64(), order: UInt64(clamping: rows.int64())))
        }
        return found
    }

    /// Finds the cold order that has this number, or this id of an order, payment or refund. Other
    /// orders are skipped, because those are in memory or have been purged.
    private func order(withID key: ColdOrderKey, _ sql: StaticString) throws(StoreError)
        -> [ColdOrderCursor]
    {
        let group = try group
        let id =
            if key.kind == .number {
                "\(key.bits)"
            } else if key.kind == .order {
                OrderID(group: group, shard: shard, bits: key.bits).text
            } else if key.kind == .payment {
                PaymentID(group: group, shard: shard, bits: key.bits).text
            } else {
                RefundID(group: group, shard: shard, bits: key.bits).text
            }
        guard let number: UInt64 = try statements.prepared("\(sql)").firstValue(for: id) else {
            return []
        }
        let present = try statements.prepared(
            "SELECT 1 FROM present_rows WHERE table_name = 'orders' AND row_no = ?")
        // `present_rows` lists the rows that startup loads.
        let isInMemory = try present.firstValue(for: number) == 1
        return isInMemory ? [] : [ColdOrderCursor(rank: 0, order: number)]
    }

    func numbers(ofEvent event: UInt32) throws(StoreError) -> [UInt64] {
        let rows = try statements.prepared(
            """
            SELECT order_no FROM shelved_keys CROSS JOIN shelved_orders USING (order_no)
            WHERE key = ? AND kind = ? AND rank = 0 AND event_no = ? ORDER BY 1
            """)
        let key = ColdOrderKey(event: event)
        for value in [key.column, Int64(key.kind.rawValue), Int64(event)] { rows.bind(value) }
        var numbers: [UInt64] = []
        while try rows.step() { numbers.append(UInt64(clamping: rows.int64())) }
        let sums = try ColdOrderIndexTables.events.load(
            connection, in: KeyRange(only: [Int64(event)]))
        guard numbers.count == sums.first?.orderCount ?? 0 else {
            throw connection.damaged("event \(event) has lost shelved orders")
        }
        return numbers
    }

    func orders(_ numbers: [UInt64]) throws(StoreError) -> [ColdOrder] {
        try verifiedOrders(numbers).map(\.order)
    }

    /// Loads the orders with their digests. Throws unless each one matches its stored checksum.
    func verifiedOrders(_ numbers: [UInt64]) throws(StoreError) -> [(
        order: ColdOrder, digest: UInt64
    )] {
        let tables = ShardTables(of: shard, format: try format)
        var image = ShardImage(
            shard: shard, appliedIndex: .zero, clock: .zero, digest: 0, checksum: 0)
        func load(_ table: GrowingTable, _ numbers: [Int64]) throws(StoreError) {
            guard !numbers.isEmpty else { return }
            let range = KeyRange(only: numbers.sorted())
            try tables.load(Piece(table: table, range: range, connection: connection), into: &image)
        }
        let group = try group
        let wanted = numbers.map { Int64(clamping: $0) }
        let rows = try ColdOrderIndexTables.orders.load(connection, in: KeyRange(only: wanted))
        try load(.orders, wanted)
        try load(.payments, rows.flatMap(\.payments))
        try load(.refunds, rows.flatMap(\.refunds))
        try load(.holdTerms, image.orders.map { Int64($0.holdNumber) })
        try load(.holdPrices, image.orders.map { Int64($0.holdNumber) })
        guard rows.count == numbers.count, image.orders.count == numbers.count else {
            throw connection.damaged("some of the orders \(numbers.prefix(1))… are missing")
        }
        return try zip(rows, image.orders).map { row, order throws(StoreError) in
            var cold = ColdOrder(order)
            cold.payments = row.payments.compactMap { image.payments.row($0, by: \.number) }
            cold.refunds = row.refunds.compactMap { image.refunds.row($0, by: \.number) }
            cold.terms = image.terms.holds.row(Int64(order.holdNumber), by: \.holdNumber)
            cold.prices = image.holdPrices.row(Int64(order.holdNumber), by: \.holdNumber)
            cold.linked = row.linked.map { UInt64(bitPattern: $0) }
            let digest = cold.digest
            guard cold.checksum(digest: digest) == UInt64(bitPattern: row.checksum),
                cold.isOf(shard, in: group),
                row.event == order.eventNumber
            else { throw connection.damaged("order \(row.number) is not what was shelved") }
            return (cold, digest)
        }
    }
}

extension Array {
    /// The row with this number, by binary search. The rows must be sorted by their numbers.
    fileprivate func row(_ wanted: Int64, by number: (Element) -> UInt64) -> Element? {
        let index = partitionIndex { number($0) >= wanted }
        return index < count && number(self[index]) == wanted ? self[index] : nil
    }
}
