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
    private let typePrices: [TypePrices]
    /// Former prices, which apply to holds up to a number. Oldest first.
    private let formerPrices: [(lastHold: UInt64, prices: SeatPrices)]
    private let formerTypePrices: [(lastHold: UInt64, types: [TypePrices])]

    /// A ticket type's own prices. Nil if it has none.
    private typealias TypePrices = (id: String, prices: SeatPrices?)

    /// - Parameter before: the event until now. Parts that have not changed are reused.
    package init(
        event: CreateEvent, layout: Layout, createdAt: WallTime, terms: EventTerms? = nil,
        cancelAt: WallTime? = nil, formerTypes: [FormerTypes] = [], before: EventContent? = nil
    ) {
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
        // A ticket type's own prices, which may leave some seats to the event's prices.
        func own(_ type: TicketType) -> TypePrices {
            let prices = type.prices
            return (type.id, prices.isEmpty ? nil : SeatPrices(prices, in: layout, isPartial: true))
        }
        typePrices = event.ticketTypes.map(own)
        let ofDefaultType = typePrices.first?.prices
        let areBySeat = prices.areBySeat || ofDefaultType?.areBySeat == true
        pricesBySeat = areBySeat ? DefaultPrices(prices, under: ofDefaultType, in: layout) : nil
        formerTypePrices = formerTypes.map { row in
            before?.formerTypePrices.first { $0.lastHold == row.lastHold }
                ?? (row.lastHold, row.types.map(own))
        }
        // Former prices are only ever added.
        var former = before?.formerPrices ?? []
        for row in (terms?.formerPrices ?? []).dropFirst(former.count) {
            former.append((row.lastHold, SeatPrices(row.prices, in: layout)))
        }
        formerPrices = former
    }

    /// Empty if the event has none. The first one is the default.
    package var ticketTypes: [TicketType] { event.ticketTypes }

    /// How many prices and ticket types an answer with the event lists.
    package var partCount: Int {
        ticketTypes.reduce(event.prices.count) { $0 + 1 + $1.prices.count }
    }

    /// A seat's price according to the event's lists. All other prices begin here.
    /// - Parameter typeIndex: an index in `ticketTypes`. If there is no such type, the event's
    ///   price applies.
    /// - Parameter number: the hold's number. The lists from its creation apply, unless its type is
    ///   newer.
    package func price(of seat: SeatIndex, asType typeIndex: Int?, atHold number: UInt64 = .max)
        -> Int64
    {
        if let typeIndex,
            let own = ownPrices(ofType: typeIndex, atHold: number)?.price(of: seat, in: layout)
        {
            return own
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

    /// Whether the organizer has paused or ended the public sale by then.
    func isClosed(at now: WallTime) -> Bool {
        guard status == .onSale else { return true }
        guard let offSaleAt else { return false }
        return offSaleAt <= now
    }
}
