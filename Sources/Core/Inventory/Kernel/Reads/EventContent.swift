package import Primitives

/// The part of an event that only changes when its organizer changes it: its name, times, status
/// and prices. It is immutable, so views of the event share it. It includes the former prices,
/// because a hold keeps the prices from its creation.
package final class EventContent: Sendable {
    package let event: CreateEvent
    package let layout: Layout
    package let createdAt: WallTime
    package let status: EventStatus
    package let offSaleAt: WallTime?
    package let isListed: Bool
    /// When the event will be cancelled, unless its organizer takes that back.
    package let cancelAt: WallTime?
    /// The event's revision when this part was last changed.
    package let changedAt: Revision
    let prices: SeatPrices
    /// Nil if all seats of each row cost the same with the default ticket type.
    let pricesBySeat: DefaultPrices?
    let typePrices: [TicketType.OwnPrices]
    let priceHistory: PriceHistory
    /// Oldest first.
    package let formerVenues: [FormerVenue]
    /// Nil if the event has never had any.
    package let categories: EventCategories?
    /// The whole lists of levels below 15, which apply to holds up to a number. Oldest first.
    private let formerPrices: [(lastHold: UInt64, prices: SeatPrices)]
    private let formerTypePrices: [(lastHold: UInt64, types: [TicketType.OwnPrices])]

    /// - Parameter before: the event until now. Parts that have not changed are reused.
    package init(
        event: CreateEvent, layout: Layout, createdAt: WallTime, terms: EventTerms? = nil,
        cancelAt: WallTime? = nil, formerTypes: [FormerTypes] = [],
        formerVenues: [FormerVenue] = [], categoryIDs: [String] = [], before: EventContent? = nil
    ) {
        self.formerVenues = formerVenues
        categories =
            before?.event == event
            ? before?.categories : EventCategories(of: event, ids: categoryIDs, in: layout)
        self.cancelAt = cancelAt
        self.event = event
        self.layout = layout
        self.createdAt = createdAt
        status = terms?.status ?? .onSale
        offSaleAt = terms?.offSaleAt
        isListed = terms?.isListed ?? true
        changedAt = terms?.revision ?? .zero
        let hasSamePrices = before?.event.prices == event.prices
        prices =
            hasSamePrices
            ? before?.prices ?? SeatPrices([], in: layout) : SeatPrices(event.prices, in: layout)
        typePrices = event.ticketTypes.map { $0.ownPrices(in: layout) }
        let ofDefaultType = typePrices.first?.prices
        let areBySeat = prices.areBySeat || ofDefaultType?.areBySeat == true
        pricesBySeat = areBySeat ? DefaultPrices(prices, under: ofDefaultType, in: layout) : nil
        formerTypePrices = formerTypes.map { row in
            before?.formerTypePrices.first { $0.lastHold == row.lastHold }
                ?? (row.lastHold, row.types.map { $0.ownPrices(in: layout) })
        }
        priceHistory = terms?.priceHistory ?? PriceHistory()
        // Whole lists are only ever added, until all of them move into the history.
        var former = terms?.formerPrices.isEmpty == false ? before?.formerPrices ?? [] : []
        for row in (terms?.formerPrices ?? []).dropFirst(former.count) {
            former.append((row.lastHold, SeatPrices(row.prices, in: layout)))
        }
        formerPrices = former
    }

    /// Empty if the event has none. The first one is the default.
    package var ticketTypes: [TicketType] { event.ticketTypes }

    /// How many prices, categories and ticket types an answer with the event lists.
    package var partCount: Int {
        ticketTypes.reduce(event.prices.count) { $0 + 1 + $1.prices.count }
            + (categories?.all.reduce(0) { $0 + 1 + ($1.seats?.count ?? 0) } ?? 0)
    }

    /// A seat's price according to the event's lists. All other prices begin here.
    /// - Parameter typeIndex: an index in `ticketTypes`. If there is no such type, the event's
    ///   price applies.
    /// - Parameter number: the hold's number. The lists from its creation apply, unless its type is
    ///   newer, or the seat.
    package func price(of seat: SeatIndex, asType typeIndex: Int?, atHold number: UInt64 = .max)
        -> Int64
    {
        var isNewSeat = firstHold(toKnow: seat, after: number) != nil
        // A planted bug, which only the simulator can switch on.
        plant(.newSeatAtFormerPrice) { isNewSeat = false }
        let number = isNewSeat ? .max : number
        if let typeIndex, typePrices.indices.contains(typeIndex) {
            let own =
                priceHistory.amount(of: seat, in: typePrices[typeIndex].id, atHold: number)
                ?? ownPrices(ofType: typeIndex, atHold: number)?.price(of: seat, in: layout)
            if let own, own != SeatPrices.absent { return own }
        }
        if let former = priceHistory.amount(of: seat, in: PriceHistory.ofEvent, atHold: number) {
            return former
        }
        for former in formerPrices where number <= former.lastHold {
            return former.prices.price(ofOne: seat, in: layout)
        }
        return prices.price(ofOne: seat, in: layout)
    }

    func ownPrices(ofType typeIndex: Int, atHold number: UInt64 = .max) -> SeatPrices? {
        guard typePrices.indices.contains(typeIndex) else { return nil }
        let former = formerTypePrices.first { number <= $0.lastHold }?.types
        return (former?.first { $0.id == typePrices[typeIndex].id } ?? typePrices[typeIndex]).prices
    }

    /// Whether the public sale is paused, or has ended by then.
    func isClosed(at now: WallTime, _ level: FeatureLevel) -> Bool {
        guard status == .onSale else { return true }
        guard let end = event.saleEnd(offSaleAt, level) else { return false }
        return end <= now
    }
}

extension EventContent {
    /// The history, together with the prices that are still kept as whole lists.
    var compactedHistory: PriceHistory {
        var history = priceHistory
        func record(_ former: [(UInt64, PriceHistory.Lists)], then present: PriceHistory.Lists) {
            for ((hold, old), new) in zip(former, former.dropFirst().map(\.1) + [present]) {
                history.record(old, becoming: new, afterHold: hold)
            }
        }
        if !formerPrices.isEmpty {
            record(formerPrices.map { ($0, steps(of: $1)) }, then: steps(of: prices))
        }
        if !formerTypePrices.isEmpty {
            record(formerTypePrices.map { ($0, steps(of: $1)) }, then: steps(of: typePrices))
        }
        return history
    }

    func steps(of prices: SeatPrices) -> PriceHistory.Lists {
        [PriceHistory.ofEvent: PriceSteps(prices, in: layout)]
    }

    func steps(of types: [TicketType.OwnPrices]) -> PriceHistory.Lists {
        Dictionary(types.map { ($0, PriceSteps($1, in: layout)) }) { first, _ in first }
    }
}
