import Primitives

// Counts an event's free seats at each price, so that buyers who wait can see what is left.

/// How many seats the public can hold at one price.
package struct PriceCount: Hashable, Sendable {
    /// In minor units, for the default ticket type.
    package var amount: Int64
    package var remaining: Int
    package init(amount: Int64, remaining: Int) {
        self.amount = amount
        self.remaining = remaining
    }
}

/// An event's free seats by price. The counts follow each change of a seat, so reading them costs
/// nothing. An event keeps them only if a feature asks for them.
struct PriceStock: Sendable {
    /// Cheapest first.
    private(set) var prices: [PriceCount] = []
    /// For each row, its price's position in `prices`. All seats of a row cost the same.
    private var positions: [Int] = []

    /// An empty stock, which is used until the event's layout is known.
    init() {}

    init(_ content: EventContent, _ states: [SeatState]) {
        let layout = content.layout
        // The prices of the default ticket type, which win over the event's.
        let own = content.ownPrices(ofType: 0)
        var amounts: [Int64] = []
        for section in layout.sections.indices {
            for row in layout.rows(ofSection: section) {
                amounts.append(
                    own?.price(ofRow: row, in: section)
                        ?? content.prices.price(ofRow: row, in: section) ?? 0)
            }
        }
        positions = Array(repeating: 0, count: amounts.count)
        for row in amounts.indices.sorted(by: { amounts[$0] < amounts[$1] }) {
            if prices.last?.amount != amounts[row] {
                prices.append(PriceCount(amount: amounts[row], remaining: 0))
            }
            positions[row] = prices.count - 1
            prices[prices.count - 1].remaining +=
                states[layout.seats(ofRow: row)].count { $0 == .available }
        }
    }

    mutating func add(_ count: Int, inRow row: Int) { prices[positions[row]].remaining += count }
}

extension EventState {
    /// Counts the free seats by price, and keeps the counts up to date from now on.
    mutating func startCountingStock() {
        stock = content.map { PriceStock($0, states) } ?? PriceStock()
    }

    /// Counts again if the prices have changed.
    /// - Parameter before: the event until now. Nil if its layout wasn't known.
    mutating func repriceStock(after before: EventContent?) {
        guard
            before?.event.prices != row.content.prices
                || before?.ticketTypes.first?.prices != row.content.ticketTypes.first?.prices
        else { return }
        startCountingStock()
    }

    mutating func updateStock(of seat: SeatIndex, from former: SeatState, to state: SeatState) {
        guard (former == .available) != (state == .available),
            let row = content?.layout.row(of: seat)
        else { return }
        stock?.add(state == .available ? 1 : -1, inRow: row)
    }
}
