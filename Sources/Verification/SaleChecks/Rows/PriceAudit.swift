import Inventory
import Primitives

/// Checks that a hold costs what its seats do, less the worth of the seats that it replaces.
///
/// For example, a hold of two seats at 25 EUR must cost 50 EUR. If it is an exchange that gives
/// back one seat at 20 EUR, it must cost 30 EUR.
struct PriceAudit {
    /// The prices that sellers have set themselves, by hold number.
    private var sellersPrices: [UInt64: HoldPricesRow] = [:]
    /// By event number.
    private var layouts: [UInt32: Layout] = [:]

    mutating func record(_ changes: RowChanges, _ facts: EntryFacts) {
        for row in changes.events where layouts[row.number] == nil {
            layouts[row.number] = facts.layout(row.content.venue)
        }
        for row in changes.holdPrices { sellersPrices[row.holdNumber] = row }
    }

    func flaws(
        of row: HoldRow, at event: EventRow?, _ terms: TermsAudit, _ orders: [UInt64: OrderRow]
    ) -> [Violation] {
        // The seats' price, by the first source that exists: the prices stored with the hold's
        // ticket types (fares), the seller's own prices, or the event's price list. A rebate is
        // money already given back for them.
        func price(of seats: [SeatIndex], _ hold: UInt64) -> (full: Int64, rebate: Int64)? {
            let sellersFares = sellersPrices[hold].map {
                zip($0.seats, $0.amounts).map { Fare(seat: $0, amount: $1) }
            }
            let fares =
                terms.holds[hold].flatMap { $0.fares.isEmpty ? nil : $0.fares } ?? sellersFares
            return (fares?.price(of: seats) ?? listedPrice(of: seats, hold, at: event)).map {
                ($0, terms.holds[hold]?.rebates.price(of: seats) ?? 0)
            }
        }
        if let own = sellersPrices[row.number],
            own.seats.count != own.amounts.count || !row.seats.allSatisfy(own.seats.contains)
        {
            return [Violation(.pricedSeats, "\(row) costs \(own)")]
        }
        let holdTerms = terms.holds[row.number]
        // The worth of the seats that are given back, from another event or from this one.
        var exchanged: (full: Int64, rebate: Int64)? = (holdTerms?.moveSource?.worth ?? 0, 0)
        if let holdTerms, let order = orders[holdTerms.exchangedOrder] {
            exchanged = price(of: holdTerms.exchangedSeats, order.holdNumber)
        }
        guard let price = price(of: row.seats, row.number), let exchanged else { return [] }
        // Once an exchange is paid for, its amount is no longer the difference, but the price of
        // the new seats.
        let isBought = row.orderNumber != nil && row.status != .paymentPending
        if isBought, row.amount == price.full - price.rebate { return [] }
        // A rebate lowers what the old seats are worth, and so raises the amount. The rows don't
        // show whether it was given before or after the hold was made, so both pass.
        let least = price.full - exchanged.full
        if (least...least + exchanged.rebate).contains(row.amount) { return [] }
        return [
            Violation(.termsOfSale, "\(row) costs \(row.amount), not \(price) less \(exchanged)")
        ]
    }

    private func listedPrice(of seats: [SeatIndex], _ hold: UInt64, at event: EventRow?) -> Int64? {
        guard let event, let layout = layouts[event.number] else { return nil }
        let list = event.prices(ofHold: hold)
        return seats.reduce(0) { $0 + (list.listedPrice(of: $1, in: layout) ?? 0) }
    }
}
