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
    /// The last row of each event from before its archiving, by event number.
    private var liveEvents: [UInt32: EventRow] = [:]

    /// Records an entry's rows, and checks that archiving leaves the prices of orders as they are.
    /// - Parameters:
    ///   - terms: the holds' terms before the entry.
    ///   - orders: the orders before the entry.
    mutating func take(
        _ changes: RowChanges, _ facts: EntryFacts, _ terms: TermsAudit,
        _ orders: [UInt64: OrderRow]
    ) -> [Violation] {
        for row in changes.holdPrices { sellersPrices[row.holdNumber] = row }
        var violations: [Violation] = []
        for row in changes.events {
            layouts[row.number] = facts.layout(row.content.venue) ?? layouts[row.number]
            if row.archivedAt == nil { liveEvents[row.number] = row }
            guard row.archivedAt != nil, let live = liveEvents[row.number] else { continue }
            for order in orders.values.sorted(by: { $0.number < $1.number })
            where order.eventNumber == row.number && order.status == .confirmed {
                let hold = order.holdNumber
                let stored = changes.terms.holds.last { $0.holdNumber == hold } ?? terms.holds[hold]
                let old = price(of: order.seats, hold, at: live, terms.holds[hold])
                let new = price(of: order.seats, hold, at: row, stored)
                if new == old { continue }
                violations.append(Violation(.termsOfSale, "archiving has repriced \(order)"))
            }
        }
        return violations
    }

    func flaws(
        of row: HoldRow, at event: EventRow?, _ terms: TermsAudit, _ orders: [UInt64: OrderRow]
    ) -> [Violation] {
        // A rebate is money already given back for the seats.
        func price(of seats: [SeatIndex], _ hold: UInt64) -> (full: Int64, rebate: Int64)? {
            self.price(of: seats, hold, at: event, terms.holds[hold]).map {
                ($0, terms.holds[hold]?.rebates.price(of: seats) ?? 0)
            }
        }
        // The entry that has ended the hold may also have removed the event's former prices.
        if event?.archivedAt != nil { return [] }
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

    /// The seats' price, by the first source that exists: the prices stored with the hold's ticket
    /// types (fares), the seller's own prices, or the event's price list.
    private func price(
        of seats: [SeatIndex], _ hold: UInt64, at event: EventRow?, _ terms: HoldTermsRow?
    ) -> Int64? {
        if let fares = terms?.fares, !fares.isEmpty { return fares.price(of: seats) }
        if let own = sellersPrices[hold] {
            return zip(own.seats, own.amounts).map { Fare(seat: $0, amount: $1) }.price(of: seats)
        }
        guard let event, let layout = layouts[event.number] else { return nil }
        return seats.reduce(0) { $0 + (event.listedPrice(of: $1, atHold: hold, in: layout) ?? 0) }
    }
}
