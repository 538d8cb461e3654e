// Finds damage in cold orders. These are the orders of archived events that stay in a shard's file
// and are loaded only on demand. Startup doesn't read them, so it can't check them.
//
// A running node calls `advance` again and again, and checks up to 128 orders each time. Tools call
// `checkAll` for a file that nobody writes. Tables and messages call cold orders "shelved".

import Inventory
import Primitives

/// How far a check of a file's cold orders has come, while the file keeps changing.
package struct ColdOrderCheck: Sendable {
    fileprivate var lastOrder: UInt64 = 0
    fileprivate var lastEvent: UInt32 = 0
    package init() {}
}

extension ColdOrderReader {
    /// Checks the next orders, in one short transaction. Each must match its checksum, and be found
    /// by its *keys*, such as its user and its seats. After the last order, each call checks one
    /// event's list of orders.
    /// - Returns: false once everything is checked.
    func advance(_ check: inout ColdOrderCheck) throws(StoreError) -> Bool {
        try inTransaction { () throws(StoreError) in
            let numbers = try coldOrderNumbers(after: check.lastOrder, count: 128)
            if let last = numbers.last {
                for cold in try orders(numbers) {
                    try checkKeys(keys(of: cold) + times(of: cold), of: cold)
                }
                check.lastOrder = last
                return true
            }
            // All orders are checked. Go on with one event at a time.
            let next = try connection.prepare(
                "SELECT event_no FROM shelved_events WHERE event_no > ? ORDER BY 1")
            guard let event: UInt32 = try next.firstValue(for: check.lastEvent) else {
                return false
            }
            // This throws if the event's list lacks an order.
            _ = try self.numbers(ofEvent: event)
            check.lastEvent = event
            return true
        } ?? false
    }

    private func keys(of cold: ColdOrder) throws(StoreError) -> ColdOrderKeys {
        cold.keys + (try format < ColdOrderLookupKeys.format ? [] : cold.lookupKeys)
    }

    /// The order's keys in the index of the times at which money moved. Older formats have none.
    private func times(of cold: ColdOrder) throws(StoreError) -> ColdOrderKeys {
        guard try format >= ColdOrderTimesTable.format else { return [] }
        return cold.movementTimes.map { (.movements, $0.rawValue) }
    }

    /// Checks that a search for each key finds the order. A key's `rank` sorts the orders that
    /// share it.
    private func checkKeys(_ keys: ColdOrderKeys, of cold: ColdOrder) throws(StoreError) {
        for (key, rank) in keys {
            let cursor = ColdOrderCursor(rank: rank, order: cold.order.number)
            guard try cursors(ColdOrderSearch(key, from: cursor, count: 1)) == [cursor] else {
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
                let numbers = try coldOrderNumbers(after: last, count: ShardStore.rowsPerPiece)
                guard let highest = numbers.last else { break }
                for (cold, digest) in try verifiedOrders(numbers) {
                    let sum = sums[cold.order.eventNumber] ?? (0, 0)
                    sums[cold.order.eventNumber] = (sum.count + 1, sum.digest &+ digest)
                    for row in ColdOrderIndexTables.rows(for: try keys(of: cold), of: cold) {
                        keySum &+= row.hash
                    }
                    try checkKeys(times(of: cold), of: cold)
                    for (table, rows) in RowNumbers(cold).byTable {
                        counts[table, default: 0] += rows.count
                    }
                }
                last = highest
            }
            // Each event's stored count and digest must match its orders. An event that is left in
            // `sums` afterwards has orders, but no stored totals.
            for row in try ColdOrderIndexTables.events.load(connection)
            where sums.removeValue(forKey: row.number) ?? (0, 0) != (row.orderCount, row.digest) {
                throw connection.damaged("event \(row.number) has lost shelved orders")
            }
            guard sums.isEmpty, keySum == (try ColdOrderIndexTables.sumKeys(connection)) else {
                throw connection.damaged("the index of shelved orders doesn't match them")
            }
            try checkStrays(beside: counts)
        }
    }

    /// Checks that each row is either listed in `present_rows`, which has the rows that startup
    /// reads, or belongs to a cold order.
    private func checkStrays(beside coldCounts: [GrowingTable: Int]) throws(StoreError) {
        for table in GrowingTable.allCases where table.canBeCold {
            let name = table.keys.table
            let others = try connection.value(
                """
                SELECT (SELECT count(*) FROM \(name))
                    - (SELECT count(*) FROM present_rows WHERE table_name = '\(name)')
                """)
            guard others == "\(coldCounts[table] ?? 0)" else {
                throw connection.damaged("\(name) has rows that belong nowhere")
            }
        }
    }

    func coldOrderNumbers(after last: UInt64, count: Int) throws(StoreError) -> [UInt64] {
        let rows = try connection.prepare(
            "SELECT order_no FROM shelved_orders WHERE order_no > ? ORDER BY 1 LIMIT ?")
        last.bind(to: rows)
        count.bind(to: rows)
        var numbers: [UInt64] = []
        while try rows.step() { numbers.append(try rows.read()) }
        return numbers
    }
}
