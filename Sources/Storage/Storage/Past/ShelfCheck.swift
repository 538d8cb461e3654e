import Inventory
import Primitives

/// How far a check of a file's shelved orders has come, while the file keeps changing.
package struct ShelfCheck: Sendable {
    fileprivate var lastOrder: UInt64 = 0
    fileprivate var lastEvent: UInt32 = 0
    package init() {}
}

// A start doesn't read shelved orders, so these checks find their damage.
extension ShelfReader {
    /// Checks some orders and their keys, and at the end each event's list, in short transactions.
    /// - Returns: false once everything is checked.
    func advance(_ check: inout ShelfCheck) throws(StoreError) -> Bool {
        try inTransaction { () throws(StoreError) in
            let numbers = try shelvedNumbers(after: check.lastOrder, count: 128)
            if let last = numbers.last {
                for past in try orders(numbers) {
                    try checkKeys(past.keys + times(of: past), of: past)
                }
                check.lastOrder = last
                return true
            }
            let next = try connection.prepare(
                "SELECT event_no FROM shelved_events WHERE event_no > ? ORDER BY 1")
            guard let event: UInt32 = try next.firstValue(for: check.lastEvent) else {
                return false
            }
            _ = try self.numbers(ofEvent: event)
            check.lastEvent = event
            return true
        } ?? false
    }

    private typealias Keys = [(key: PastKey, rank: Int64)]

    private func times(of past: PastOrder) throws(StoreError) -> Keys {
        guard try format >= ShelvedTimesTable.format else { return [] }
        return past.movementTimes.map { (.movements, $0.rawValue) }
    }

    private func checkKeys(_ keys: Keys, of past: PastOrder) throws(StoreError) {
        for (key, rank) in keys {
            let cursor = PastCursor(rank: rank, order: past.order.number)
            guard try cursors(PastSearch(key, from: cursor, count: 1)) == [cursor] else {
                throw connection.damaged("order \(cursor.order) has lost a key")
            }
        }
    }

    /// Checks everything in one transaction, for a file that nobody writes.
    func checkAll() throws(StoreError) {
        try inTransaction { () throws(StoreError) in
            var sums: [UInt32: (count: Int, digest: UInt64)] = [:]
            var (last, keySum): (UInt64, UInt64) = (0, 0)
            var counts: [GrowingTable: Int] = [:]
            while true {
                let numbers = try shelvedNumbers(after: last, count: ShardStore.rowsPerPiece)
                guard let highest = numbers.last else { break }
                for (past, digest) in try sealedOrders(numbers) {
                    let sum = sums[past.order.eventNumber] ?? (0, 0)
                    sums[past.order.eventNumber] = (sum.count + 1, sum.digest &+ digest)
                    for key in ShelfTables.keys(of: past) { keySum &+= key.hash }
                    try checkKeys(times(of: past), of: past)
                    for (table, rows) in RowNumbers(past).byTable {
                        counts[table, default: 0] += rows.count
                    }
                }
                last = highest
            }
            for row in try ShelfTables.events.load(connection)
            where sums.removeValue(forKey: row.number) ?? (0, 0) != (row.orderCount, row.digest) {
                throw connection.damaged("event \(row.number) has lost shelved orders")
            }
            guard sums.isEmpty, keySum == (try ShelfTables.sumKeys(connection)) else {
                throw connection.damaged("the index of shelved orders doesn't match them")
            }
            try checkStrays(beside: counts)
        }
    }

    /// Each row must be present or shelved.
    private func checkStrays(beside shelved: [GrowingTable: Int]) throws(StoreError) {
        for table in GrowingTable.allCases where table.isShelved {
            let name = table.keys.table
            let others = try connection.value(
                """
                SELECT (SELECT count(*) FROM \(name))
                    - (SELECT count(*) FROM present_rows WHERE table_name = '\(name)')
                """)
            guard others == "\(shelved[table] ?? 0)" else {
                throw connection.damaged("\(name) has rows that belong nowhere")
            }
        }
    }

    private func shelvedNumbers(after last: UInt64, count: Int) throws(StoreError) -> [UInt64] {
        let rows = try connection.prepare(
            "SELECT order_no FROM shelved_orders WHERE order_no > ? ORDER BY 1 LIMIT ?")
        last.bind(to: rows)
        count.bind(to: rows)
        var numbers: [UInt64] = []
        while try rows.step() { numbers.append(try rows.read()) }
        return numbers
    }
}
