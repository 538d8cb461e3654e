import Inventory

/// The highest numbers of deleted rows. A node that starts sees only the remaining rows, and must
/// not reuse a number.
enum RetiredTable: OriginalTableGroup {
    static let schema = retired.schema

    private static let retired = Table(
        """
        CREATE TABLE retired (
            -- The highest numbers of archived and purged rows: one row, once there are any.
            retired_no INTEGER PRIMARY KEY CHECK (retired_no = 1),
            event_no   INTEGER NOT NULL,
            hold_no    INTEGER NOT NULL,
            order_no   INTEGER NOT NULL,
            payment_no INTEGER NOT NULL,
            refund_no  INTEGER NOT NULL
        ) STRICT;
        """,
        blank: RetiredNumbers()
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event)
        try column("hold_no", &row.hold)
        try column("order_no", &row.order)
        try column("payment_no", &row.payment)
        try column("refund_no", &row.refund)
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        if let numbers = changes.retired { try transaction.save(numbers, in: retired) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.retired = try retired.load(connection).first ?? RetiredNumbers()
    }
}
