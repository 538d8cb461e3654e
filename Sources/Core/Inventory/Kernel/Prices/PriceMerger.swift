import Primitives

/// Turns a price for each seat into a short price list. A section gets the price that saves the
/// most keys. So does a row if that saves more, and the remaining seats become runs.
///
/// For example, if row C of the stalls costs 75 in the middle and 60 at both ends, and all other
/// rows cost 45, the list is `Stalls: 45, Stalls-C: 60, Stalls-C-5..12: 75`.
///
/// Rules store these lists, so nodes must agree on them, and only a feature level can change them.
package struct PriceMerger {
    private typealias Run = PriceSpan

    private let amounts: PriceSteps
    private let layout: Layout

    /// - Parameter amounts: a seat without an amount gets no key.
    package init(_ amounts: PriceSteps, in layout: Layout) {
        (self.amounts, self.layout) = (amounts, layout)
    }

    /// The list for seats that all have a price.
    package func merged() throws(PriceError) -> [SectionPrice] {
        let prices = keys(namingRest: true)
        // Ids may contain dashes and dots, so a few halls have seats that no key can name.
        var wrong: Int?
        let found = PriceSteps(SeatPrices(prices, in: layout, isPartial: true), in: layout)
        amounts.forEachStep(beside: found) { if $0 != $1 { wrong = wrong ?? $2 } }
        if let wrong { throw .missingSeat(layout.seatName(at: wrong)) }
        if let error = prices.firstError(in: layout, by: .v16) { throw error }
        return prices
    }

    /// - Parameter namingRest: whether `*` may stand for a section without an id.
    package func keys(namingRest: Bool) -> [SectionPrice] {
        layout.sections.indices.flatMap { prices(ofSection: $0, namingRest: namingRest) }
    }

    private func prices(ofSection index: Int, namingRest: Bool) -> [SectionPrice] {
        let section = layout.sections[index]
        let rows = layout.rows(ofSection: index).map { amounts.spans(of: layout.seats(ofRow: $0)) }
        let hasKey = namingRest || !section.id.isEmpty || section.rows[0].isStanding
        let usual = hasKey ? Self.mostCommon(in: Array(rows.joined())) : SeatPrices.absent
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
        guard needsUsual, usual != SeatPrices.absent else { return prices }
        let key = section.id.isEmpty && namingRest ? "*" : section.id
        return [SectionPrice(section: key, amount: usual)] + prices
    }

    /// The amount that the most runs have, and among those, the most seats. A key can't take
    /// an amount away again, so there is none if any run has none.
    private static func mostCommon(in runs: [Run]) -> Int64 {
        if runs.contains(where: { $0.amount == SeatPrices.absent }) { return SeatPrices.absent }
        if runs.count == 1 { return runs[0].amount }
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
    package func seatName(at index: Int) -> String { seatName(SeatIndex(UInt32(index))) }
}
