import Inventory
import Primitives

/// Turns a price for each seat into a short price list. A section gets the price that saves the
/// most keys. So does a row if that saves more, and the remaining seats become runs.
///
/// For example, if row C of the stalls costs 75 in the middle and 60 at both ends, and all other
/// rows cost 45, the list is `Stalls: 45, Stalls-C: 60, Stalls-C-5..12: 75`.
struct PriceMerger {
    private typealias Run = (seats: Range<Int>, amount: Int64)

    /// Each seat's price, in the layout's order.
    let amounts: [Int64]
    let layout: Layout

    func merged() throws(PlanErrors) -> [SectionPrice] {
        let prices = layout.sections.indices.flatMap(prices(ofSection:))
        // Ids may contain dashes and dots, so a few halls have seats that no key can name.
        let map = try PriceMap(prices, in: layout)
        guard let wrong = amounts.indices.first(where: { map.amount(of: $0) != amounts[$0] }) else {
            return prices
        }
        throw PlanErrors("can't have its own price", value: layout.seatName(at: wrong))
    }

    private func prices(ofSection index: Int) -> [SectionPrice] {
        let section = layout.sections[index]
        let rows = layout.rows(ofSection: index).map { runs(in: layout.seats(ofRow: $0)) }
        let usual = Self.mostCommon(in: Array(rows.joined()))
        var prices: [SectionPrice] = []
        var needsUsual = false
        for (row, runs) in zip(section.rows, rows) {
            var base = Self.mostCommon(in: runs)
            let id = section.id.isEmpty ? row.id : "\(section.id)-\(row.id)"
            let seats = runs[0].seats.lowerBound..<runs[runs.count - 1].seats.upperBound
            if runs.count(where: { $0.amount == base }) > runs.count(where: { $0.amount == usual }),
                layout.scope(ofPriced: id) == PriceScope(.row, [seats])
            {
                prices.append(SectionPrice(section: id, amount: base))
            } else {
                base = usual
                needsUsual = needsUsual || runs.contains { $0.amount == usual }
            }
            prices += runs.filter { $0.amount != base }.map(price)
        }
        let key = section.id.isEmpty ? "*" : section.id
        return (needsUsual ? [SectionPrice(section: key, amount: usual)] : []) + prices
    }

    private func runs(in seats: Range<Int>) -> [Run] {
        let starts = seats.filter { $0 == seats.lowerBound || amounts[$0] != amounts[$0 - 1] }
        return zip(starts, starts.dropFirst() + [seats.upperBound]).map { ($0..<$1, amounts[$0]) }
    }

    /// The amount that the most runs have, and among those, the most seats.
    private static func mostCommon(in runs: [Run]) -> Int64 {
        let ranks = Dictionary(grouping: runs, by: \.amount).map { amount, runs in
            (runs.count, runs.reduce(0) { $0 + $1.seats.count }, amount)
        }
        return ranks.max(by: <)?.2 ?? 0
    }

    private func price(of run: Run) -> SectionPrice {
        let first = layout.seatName(at: run.seats.lowerBound)
        let last = layout.location(of: SeatIndex(UInt32(run.seats.upperBound - 1))).label
        let isSeat = layout.scope(ofPriced: first) == PriceScope(.seat, [run.seats])
        return SectionPrice(section: isSeat ? first : "\(first)..\(last)", amount: run.amount)
    }
}

extension Layout {
    func seatName(at index: Int) -> String { seatName(SeatIndex(UInt32(index))) }
}
