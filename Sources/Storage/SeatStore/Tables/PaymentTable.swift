import Inventory
import Primitives

/// The SQLite table for payments. Each attempt to pay for an order is one row.
enum PaymentTable: OriginalTableGroup {
    static let schema = payments.schema

    static let payments = Table(
        """
        CREATE TABLE payments (
            payment_no      INTEGER PRIMARY KEY,
            payment_id      TEXT NOT NULL UNIQUE,
            order_no        INTEGER NOT NULL REFERENCES orders,
            idempotency_key TEXT NOT NULL,
            payment_token   TEXT NOT NULL,
            provider        TEXT NOT NULL,
            status          TEXT NOT NULL CHECK (\(PaymentStatus.check("status"))),
            amount          INTEGER NOT NULL, -- minor units of the event's currency
            created_at_ms   INTEGER NOT NULL,
            deadline_ms     INTEGER NOT NULL, -- from then on its cancellation is asked for
            settled_at_ms   INTEGER,
            reference       TEXT NOT NULL     -- the provider's own id, '' while unknown
        ) STRICT;
        """,
        onConflict: .update,
        blank: PaymentRow(
            number: 0, id: .blank, orderNumber: 0, key: "", token: "", provider: "",
            status: .pending, amount: 0, createdAt: .zero, deadline: .zero, settledAt: nil,
            reference: "")
    ) { row, column throws(StoreError) in
        try column("payment_no", &row.number, .key)
        try column("payment_id", &row.id, .identity)
        try column("order_no", &row.orderNumber)
        try column("idempotency_key", &row.key)
        try column("payment_token", &row.token, .updated)
        try column("provider", &row.provider)
        try column("status", &row.status, .updated)
        try column("amount", &row.amount, .updated)
        try column("created_at_ms", &row.createdAt)
        try column("deadline_ms", &row.deadline, .updated)
        try column("settled_at_ms", &row.settledAt, .updated)
        try column("reference", &row.reference, .updated)
    }

    static let views = """
        CREATE VIEW payment_status AS
            -- Payment attempts with the names of their order and event, and times to read.
            SELECT p.payment_id, o.order_id, e.event_id, p.provider, p.reference, p.status,
                p.amount, e.currency, \(rfc3339("p.created_at_ms")) AS created_at,
                \(rfc3339("p.deadline_ms")) AS deadline,
                \(rfc3339("p.settled_at_ms")) AS settled_at
            FROM payments p JOIN orders o ON o.order_no = p.order_no
                JOIN events e ON e.event_no = o.event_no;
        """

    static func savePayments(_ rows: [PaymentRow], _ transaction: WriteTransaction)
        throws(StoreError)
    {
        for row in rows { try transaction.upsert(row, number: row.number, in: payments) }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenPayments { try transaction.purge(number, from: payments) }
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        if piece.table == .payments { image.payments = try payments.load(piece) }
    }
}
