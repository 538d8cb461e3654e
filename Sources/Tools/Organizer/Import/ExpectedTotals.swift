import CommandSupport
import Primitives
import SeatingPlans

/// The old system's own figures, from `--expect-seats` and `--expect-total`.
///
/// They are compared with all of the table's sold lines, and not with those that are still to be
/// booked, so the same command continues an interrupted import.
struct ExpectedTotals {
    private let seats: Int?
    private var amount: Int64?

    init(seats: Int?, total: String?, in currency: Currency) throws(CommandError) {
        self.seats = seats
        guard let total else { return }
        amount = currency.amount(inCell: total)
        if amount == nil { throw .misused("--expect-total \(currency.refusal(of: total))") }
    }

    /// Whether both figures are given, and are the table's.
    func confirm(_ table: OrderTable) -> Bool {
        seats == table.seatCount && amount == table.soldAmount
    }

    private func allow(seats: Int, amount: Int64) -> Bool {
        self.seats ?? seats == seats && self.amount ?? amount == amount
    }

    /// An error if a figure differs from the table's.
    func difference(from table: OrderTable) -> PlanError? {
        guard !allow(seats: table.seatCount, amount: table.soldAmount) else { return nil }
        let expected = [
            seats.map { "--expect-seats is \($0)" },
            amount.map { "--expect-total is \(table.currency.text($0))" },
        ].compactMap(\.self).joined(separator: " and ")
        // Any line could make up the difference, so naming one would be a guess.
        return PlanError(
            line: nil,
            "the table has \(table.figures), but \(expected). Look in the old system for lines "
                + "that aren't sold, and for fees or refunds that only one side counts")
    }
}

extension OrderTable {
    var seatCount: Int { orders.reduce(0) { $0 + $1.tickets.count } }
    var soldAmount: Int64 { orders.sum(\.amount) }

    /// Such as "10 seats for 243.00 EUR".
    var figures: String {
        "\(seatCount) \(seatCount == 1 ? "seat" : "seats") for \(currency.text(soldAmount)) "
            + currency.code
    }
}
