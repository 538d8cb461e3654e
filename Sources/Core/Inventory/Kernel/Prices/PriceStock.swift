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
    private var spans: [PriceSpan] = []

    /// An empty stock, which is used until the event's layout is known.
    init() {}

    init(_ content: EventContent, _ states: [SeatState]) {
        let all =
            content.pricesBySeat
            ?? DefaultPrices(
                content.prices, under: content.ownPrices(ofType: 0), in: content.layout)
        spans = all.spans
        prices = all.amounts.map { PriceCount(amount: $0, remaining: 0) }
        for span in spans { add(states[span.seats].count { $0 == .available }, at: span.amount) }
    }

    mutating func add(_ count: Int, for seat: SeatIndex) {
        if let index = spans.index(of: seat) { add(count, at: spans[index].amount) }
    }

    private mutating func add(_ count: Int, at amount: Int64) {
        prices[prices.partitionIndex { $0.amount >= amount }].remaining += count
    }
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
        guard (former == .available) != (state == .available) else { return }
        stock?.add(state == .available ? 1 : -1, for: seat)
    }
}
