import Inventory
import Primitives

/// The rows of `shelved_keys` by which staff find cold orders, such as hashes of their references
/// and addresses. They need a format of their own, because earlier versions take them for damage.
enum ColdOrderLookupKeys: TableGroup {
    static let format = 23
    static let schema = ""

    static func isNeeded(for changes: RowChanges) -> Bool { changes.coldOrders.needsLookupKeys }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        try ColdOrderIndexTables.saveKeys(\.lookupKeys, of: changes.coldOrders.orders, transaction)
    }

    /// Adds the keys of the orders that an earlier version has made cold.
    static func fill(_ transaction: WriteTransaction) throws(StoreError) {
        let reader = ColdOrderReader(transaction.statements.connection, shard: transaction.shard)
        try reader.forEachSoundPiece { orders throws(StoreError) in
            try ColdOrderIndexTables.saveKeys(
                \.lookupKeys, of: orders.map { .makeCold($0) }, transaction)
        }
    }
}

extension ColdOrderReader {
    /// Reads every order in place of the keys. That is only needed between the end of an upgrade
    /// and the file's next write.
    func cursors(scanningFor search: ColdOrderSearch) throws(StoreError) -> [ColdOrderCursor] {
        var found: [ColdOrderCursor] = []
        try forEachSoundPiece { orders in
            for cold in orders {
                found += cold.lookupKeys.filter { $0.key == search.key }.map {
                    ColdOrderCursor(rank: $0.rank, order: cold.order.number)
                }
            }
        }
        return Array(found.filter { $0 >= search.first }.sorted().prefix(search.count))
    }

    /// Leaves out pieces with a damaged order, so that an upgrade doesn't fail on them.
    /// `ColdOrderCheck` finds that damage, and the node then replaces the file.
    fileprivate func forEachSoundPiece(_ body: ([ColdOrder]) throws(StoreError) -> Void)
        throws(StoreError)
    {
        var numbers = try coldOrderNumbers(after: 0, count: ColdOrderQuery.ordersMax)
        while let last = numbers.last {
            do throws(StoreError) {
                try body(try orders(numbers))
            } catch {
                guard case .damaged = error else { throw error }
            }
            numbers = try coldOrderNumbers(after: last, count: ColdOrderQuery.ordersMax)
        }
    }
}
