import HTTPProtocol
import Inventory
import Primitives

/// What format 12 adds besides allotments: seats that were exchanged, orders that were handed over.
/// A venue with aisles, accessible seats or places to stand needs it, too.
struct TermsTables {
    static let schema = """
        CREATE TABLE hold_terms (
            hold_no         INTEGER PRIMARY KEY,
            allotment_no    INTEGER NOT NULL, -- that it named; 0 for none
            exchanged_order INTEGER NOT NULL, -- order_no of the seats that go back; 0 for none
            exchanged_seats TEXT NOT NULL     -- JSON list of seat_no
        ) STRICT;

        CREATE TABLE order_terms (
            order_no           INTEGER PRIMARY KEY REFERENCES orders,
            holder             TEXT,             -- whose it is, if no longer its buyer's
            credit_payments    TEXT NOT NULL,    -- JSON list of payment_no: of other orders
            credit_amounts     TEXT NOT NULL,    -- JSON list: what each has for this order
            refunded_elsewhere INTEGER NOT NULL, -- given back for it by other orders' payments
            lent               INTEGER NOT NULL  -- what its own payments have for other orders
        ) STRICT;
        """

    static func areNeeded(for changes: RowChanges) -> Bool {
        changes.terms.count > 0 || changes.orders.contains { $0.terms != nil }
            || changes.venueParts.contains { $0.part == 0 && LayoutCodec.hasMarks($0.bytes) }
    }

    private let setHold: Statement
    private let setOrder: Statement
    private let forgetHold: Statement
    private let forgetOrder: Statement

    init(_ connection: Connection) throws(StoreError) {
        setHold = try connection.prepare("INSERT OR REPLACE INTO hold_terms VALUES (?, ?, ?, ?)")
        setOrder = try connection.prepare(
            "INSERT OR REPLACE INTO order_terms VALUES (?, ?, ?, ?, ?, ?)")
        forgetHold = try connection.prepare("DELETE FROM hold_terms WHERE hold_no = ?")
        forgetOrder = try connection.prepare("DELETE FROM order_terms WHERE order_no = ?")
    }

    /// Writes what belongs to rows that are written already.
    func saveTerms(_ changes: RowChanges) throws(StoreError) {
        for row in changes.terms.holds {
            setHold.bind(row.holdNumber)
            setHold.bind(UInt32(row.allotment))
            setHold.bind(row.exchangedOrder)
            setHold.bind(row.exchangedSeats)
            try setHold.run()
        }
        for row in changes.orders {
            guard let terms = row.terms else { continue }
            setOrder.bind(row.number)
            setOrder.bind(optionalText: terms.holder)
            setOrder.bind(terms.credits.map { Int64($0.paymentNumber) })
            setOrder.bind(terms.credits.map(\.amount))
            setOrder.bind(terms.refundedElsewhere)
            setOrder.bind(terms.lent)
            try setOrder.run()
        }
    }

    /// Forgets what belongs to rows that are about to be deleted.
    func forget(_ changes: RowChanges) throws(StoreError) {
        for (numbers, statement) in [
            (changes.terms.forgottenHolds, forgetHold), (changes.forgottenOrders, forgetOrder),
        ] {
            for number in numbers {
                statement.bind(number)
                try statement.run()
            }
        }
    }

    // MARK: loading

    static func loadHolds(
        _ range: KeyRange, _ connection: Connection
    ) throws(StoreError) -> [HoldTermsRow] {
        let rows = try connection.rows(of: "hold_terms", by: "hold_no", in: range)
        var holds: [HoldTermsRow] = []
        while try rows.step() {
            holds.append(
                HoldTermsRow(
                    holdNumber: try rows.number(), allotment: try rows.number(),
                    exchangedOrder: try rows.number(), exchangedSeats: try rows.seats()))
        }
        return holds
    }

    static func loadOrders(
        _ range: KeyRange, into orders: inout [OrderRow], _ connection: Connection
    ) throws(StoreError) {
        let rows = try connection.rows(of: "order_terms", by: "order_no", in: range)
        while try rows.step() {
            let number: UInt64 = try rows.number()
            let place = orders.partitionIndex { $0.number >= number }
            guard place < orders.count, orders[place].number == number else {
                throw rows.damaged("no order \(number)")
            }
            var terms = OrderTerms()
            terms.holder = rows.optionalText()
            let (payments, amounts) = (try rows.amounts(), try rows.amounts())
            guard payments.count == amounts.count, payments.allSatisfy({ $0 > 0 }) else {
                throw rows.damaged("credits of order \(number)")
            }
            terms.credits = zip(payments, amounts).map {
                OrderCredit(paymentNumber: UInt64($0), amount: $1)
            }
            terms.refundedElsewhere = rows.int64()
            terms.lent = rows.int64()
            orders[place].terms = terms
        }
    }
}

extension Statement {
    func bind(optionalText text: String?) {
        if let text { bind(text: text) } else { bindNull() }
    }

    func optionalText() -> String? {
        guard isNull() else { return text() }
        skip()
        return nil
    }
}
