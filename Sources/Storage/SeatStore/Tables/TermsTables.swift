import Inventory
import Primitives

/// The SQLite tables for the *terms* of holds and orders: details that few of them have, such as
/// exchanged seats or a new holder.
///
/// The amounts say whose payment has an order's money. For example, order 2 has replaced order 1 in
/// an exchange, and 50 EUR of order 1's payment now pay for it. Then order 2 has a *credit* of 50
/// EUR with that payment, and order 1 has *lent* 50 EUR. A *pool* is an allotment's number.
///
/// Creating these tables raises the file to format 12. They are also created for a venue with
/// aisles, accessible seats or standing places, although it has no rows here. An older program then
/// refuses the file, instead of misreading the layout.
enum TermsTables: TableGroup {
    static let format = 12
    static let schema = holdTerms.schema + orderTerms.schema

    private static let holdTerms = Table(
        """
        CREATE TABLE hold_terms (
            hold_no         INTEGER PRIMARY KEY,
            allotment_no    INTEGER NOT NULL, -- that it named; 0 for none
            exchanged_order INTEGER NOT NULL, -- order_no of the seats that go back; 0 for none
            exchanged_seats TEXT NOT NULL     -- JSON list of seat_no
        ) STRICT;
        """,
        blank: HoldTermsRow(holdNumber: 0, pool: 0, exchangedOrder: 0, exchangedSeats: [])
    ) { row, column throws(StoreError) in
        try column("hold_no", &row.holdNumber, .key)
        try column("allotment_no", &row.pool)
        try column("exchanged_order", &row.exchangedOrder)
        // Assigning them would unpack and compare all rare fields, for each hold with a name.
        var seats = row.exchangedSeats
        try column("exchanged_seats", &seats)
        if !seats.isEmpty { row.exchangedSeats = seats }
    }

    private static let orderTerms = Table(
        """
        CREATE TABLE order_terms (
            order_no           INTEGER PRIMARY KEY REFERENCES orders,
            holder             TEXT,             -- whose it is, if no longer its buyer's
            credit_payments    TEXT NOT NULL,    -- JSON list of payment_no: of other orders
            credit_amounts     TEXT NOT NULL,    -- JSON list: what each has for this order
            refunded_elsewhere INTEGER NOT NULL, -- given back for it by other orders' payments
            lent               INTEGER NOT NULL  -- what its own payments have for other orders
        ) STRICT;
        """,
        blank: OrderTable.orders.blank
    ) { row, column throws(StoreError) in
        var terms = row.terms ?? OrderTerms()
        var payments = terms.credits.map { Int64($0.paymentNumber) }
        var amounts = terms.credits.map(\.amount)
        try column("order_no", &row.number, .key)
        try column("holder", &terms.holder)
        try column("credit_payments", &payments)
        try column("credit_amounts", &amounts)
        let areCreditsValid = payments.count == amounts.count && payments.allSatisfy { $0 > 0 }
        try column.require(areCreditsValid, "credits of order \(row.number)")
        try column("refunded_elsewhere", &terms.refundedElsewhere)
        try column("lent", &terms.lent)
        terms.credits = zip(payments, amounts).map {
            OrderCredit(paymentNumber: UInt64($0), amount: $1)
        }
        row.terms = terms
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.terms.count > 0 || changes.orders.contains { $0.terms != nil }
            // A layout's first part says whether it has aisles, accessible seats or standing
            // places.
            || changes.venueParts.contains { $0.part == 0 && LayoutCodec.hasMarks($0.bytes) }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.terms.holds { try transaction.save(row, in: holdTerms) }
        for row in changes.orders where row.terms != nil {
            try transaction.save(row, in: orderTerms)
        }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for key in changes.terms.forgottenHolds { try transaction.delete(from: holdTerms, key) }
        for key in changes.forgottenOrders { try transaction.delete(from: orderTerms, key) }
    }

    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        switch piece.table {
        case .orders: try orderTerms.load(piece, into: &image.orders, by: \.number, called: "order")
        case .holdTerms: image.terms.holds = try holdTerms.load(piece)
        case .seats, .holds, .payments, .refunds, .holdPrices, .feed: break
        }
    }
}
