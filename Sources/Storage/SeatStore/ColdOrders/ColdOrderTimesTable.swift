import Inventory
import Primitives

/// An index of the times at which money moved for cold orders, which are the orders of archived
/// events that are loaded only on demand. The ledger uses it to find the orders for a span of time.
/// An extra row is harmless, because it only loads an order that wasn't needed.
enum ColdOrderTimesTable: TableGroup {
    static let format = 19
    static let schema = """
        CREATE TABLE shelved_times (
            -- When money has moved for a shelved order.
            order_no     INTEGER NOT NULL,
            at_ms        INTEGER NOT NULL,
            organization TEXT,
            PRIMARY KEY (order_no, at_ms)
        ) STRICT, WITHOUT ROWID;
        INSERT OR IGNORE INTO shelved_times \(olderRows);
        CREATE INDEX shelved_times_of_all ON shelved_times (at_ms);
        CREATE INDEX shelved_times_by_organization ON shelved_times (organization, at_ms)
            WHERE organization IS NOT NULL;
        """

    /// A query that derives the table's rows from payments and refunds. It fills the table when a
    /// file is converted, and stands in for it until then.
    private static let olderRows = """
        SELECT order_no, at_ms, \(organization) AS organization FROM (
            SELECT order_no, coalesce(settled_at_ms, created_at_ms) AS at_ms FROM payments
            WHERE amount > 0
            UNION ALL
            SELECT order_no, r.settled_at_ms FROM refunds r JOIN payments USING (payment_no)
            WHERE r.settled_at_ms IS NOT NULL
        ) CROSS JOIN shelved_orders USING (order_no) CROSS JOIN events USING (event_no)
        """
    /// An SQL expression for the organization in an event's `owner`, or NULL if it has none.
    private static let organization =
        "nullif(substr(owner, 1, max(0, instr(owner, char(\(Owner.separator))) - 1)), '')"

    static func isNeeded(for changes: RowChanges) -> Bool { changes.coldOrders.needsTimeIndex }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        guard !changes.coldOrders.orders.isEmpty else { return }
        let statements = transaction.statements
        let insert = try statements.prepared(
            "INSERT INTO shelved_times SELECT ?, ?, \(organization) FROM events WHERE event_no = ?")
        let delete = try statements.prepared("DELETE FROM shelved_times WHERE order_no = ?")
        for change in changes.coldOrders.orders {
            switch change {
            case .makeCold(let cold):
                for time in cold.movementTimes {
                    try insert.run(with: cold.order.number, time, cold.order.eventNumber)
                }
            case .makeHot(let cold): try delete.run(with: cold.order.number)
            }
            transaction.betweenRows()
        }
    }

    /// The query for orders by time. `ColdOrderReader.cursors` binds the same parameters as for its
    /// other query, so `?1` and `?2` are unused. `?3` and `?4` are the first time and order. `?5`
    /// is the organization followed by the separator, character 31, which `rtrim` removes. Until
    /// the whole cluster is upgraded, files lack the table, and the query reads all their payments
    /// instead.
    static func query(for search: ColdOrderSearch, format found: Int) -> String {
        """
        SELECT DISTINCT at_ms, order_no FROM \(found < format ? "(\(olderRows))" : "shelved_times")
        WHERE (at_ms, order_no) >= (?3, ?4)
            \(search.organization == nil ? "" : "AND organization = rtrim(?5, char(31))")
        ORDER BY 1, 2 LIMIT ?6
        """
    }
}
