import Inventory

/// The highest numbers of deleted rows. A node that starts sees only the remaining rows, and must
/// not reuse a number.
struct RetiredTable {
    static let schema = """
        CREATE TABLE retired (
            -- The highest numbers of archived and purged rows: one row, once there are any.
            retired_no INTEGER PRIMARY KEY CHECK (retired_no = 1),
            event_no   INTEGER NOT NULL,
            hold_no    INTEGER NOT NULL,
            order_no   INTEGER NOT NULL,
            payment_no INTEGER NOT NULL,
            refund_no  INTEGER NOT NULL
        ) STRICT;
        """

    private let upsert: Statement

    init(_ connection: Connection) throws(StoreError) {
        upsert = try connection.prepare(
            "INSERT OR REPLACE INTO retired VALUES (1, ?, ?, ?, ?, ?)")
    }

    func saveRetiredNumbers(_ numbers: RetiredNumbers) throws(StoreError) {
        upsert.bind(numbers.event)
        upsert.bind(numbers.hold)
        upsert.bind(numbers.order)
        upsert.bind(numbers.payment)
        upsert.bind(numbers.refund)
        try upsert.run()
    }

    static func load(_ connection: Connection) throws(StoreError) -> RetiredNumbers {
        let row = try connection.prepare(
            "SELECT event_no, hold_no, order_no, payment_no, refund_no FROM retired")
        var numbers = RetiredNumbers()
        guard try row.step() else { return numbers }
        numbers.event = try row.number()
        numbers.hold = try row.number()
        numbers.order = try row.number()
        numbers.payment = try row.number()
        numbers.refund = try row.number()
        return numbers
    }
}
