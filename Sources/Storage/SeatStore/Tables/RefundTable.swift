import Inventory
import Primitives

/// The SQLite table for refunds: the money that is due back to buyers, or has been returned.
enum RefundTable: OriginalTableGroup {
    static let schema = refunds.schema

    static let refunds = Table(
        """
        CREATE TABLE refunds (
            refund_no     INTEGER PRIMARY KEY,
            refund_id     TEXT NOT NULL UNIQUE,
            payment_no    INTEGER NOT NULL REFERENCES payments,
            amount        INTEGER NOT NULL, -- minor units of the event's currency
            status        TEXT NOT NULL CHECK (\(RefundStatus.check("status"))),
            reason        TEXT NOT NULL,
            created_at_ms INTEGER NOT NULL,
            settled_at_ms INTEGER,
            reference     TEXT NOT NULL     -- the provider's own id, '' while unknown
        ) STRICT;
        """,
        onConflict: .update,
        blank: RefundRow(
            number: 0, id: .blank, paymentNumber: 0, amount: 0, status: .due, reason: "",
            createdAt: .zero, settledAt: nil, reference: "")
    ) { row, column throws(StoreError) in
        try column("refund_no", &row.number, .key)
        try column("refund_id", &row.id, .identity)
        try column("payment_no", &row.paymentNumber)
        try column("amount", &row.amount)
        try column("status", &row.status, .updated)
        try column("reason", &row.reason)
        try column("created_at_ms", &row.createdAt)
        try column("settled_at_ms", &row.settledAt, .updated)
        try column("reference", &row.reference, .updated)
    }

    static let views = """
        CREATE VIEW refund_status AS
            -- Refunds with the names of their payment and order, and times to read.
            SELECT r.refund_id, p.payment_id, o.order_id, p.provider, r.reference, r.status,
                r.reason, r.amount, \(rfc3339("r.created_at_ms")) AS created_at,
                \(rfc3339("r.settled_at_ms")) AS settled_at
            FROM refunds r JOIN payments p ON p.payment_no = r.payment_no
                JOIN orders o ON o.order_no = p.order_no;
        """

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.refunds { try transaction.upsert(row, number: row.number, in: refunds) }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenRefunds { try transaction.purge(number, from: refunds) }
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        if piece.table == .refunds { image.refunds = try refunds.load(piece) }
    }
}
