import CommandSupport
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
        do { amount = try currency.minorUnits(inTable: total) } catch {
            throw .misused("--expect-total \(error)")
        }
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
        let options = explanations(in: table).prefix(3).joined(separator: ", or ")
        let advice =
            options.isEmpty
            ? "Look for lines that aren't sold, and for fees or refunds that only one side counts"
            : "They would match with \(options). Check that the old system hasn't sold those lines"
        return PlanError(line: nil, "the table has \(table.figures), but \(expected). \(advice)")
    }

    /// The options that leave out exactly the difference.
    private func explanations(in table: OrderTable) -> [String] {
        let sales = Dictionary(table.sales.map { ($0.line.number, $0) }) { first, _ in first }
        let (seats, amount) = (table.seatCount, table.soldAmount)
        return table.ignoredValues.filter(\.areFew).flatMap { column in
            column.values.filter { _, lines in
                let tickets = lines.flatMap { sales[$0.number]?.tickets ?? [] }
                return allow(seats: seats - tickets.count, amount: amount - tickets.sum(\.price))
            }.map { "\(table.skip(column.index, $0.text)) \(leavesOut($0.lines.count))" }
        }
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
