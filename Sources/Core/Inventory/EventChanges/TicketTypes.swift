package import Primitives

/// A kind of ticket, such as one for children. Its prices win over the event's.
package struct TicketType: Hashable, Sendable {
    package var id: String
    package var name: String
    /// If none of these applies to a seat, the event's price does.
    package var prices: [SectionPrice]
    /// The limit for each event.
    package static let countMax = 20
    package init(id: String, name: String, prices: [SectionPrice] = []) {
        self.id = id
        self.name = name
        self.prices = prices
    }
}

extension TicketType: FieldValue {
    package static var blank: Self { TicketType(id: "", name: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("id", &id)
        try visitor.field("name", &name)
        try visitor.field("prices", &prices)
    }
}

extension [TicketType] {
    /// The first price that applies to no seat, or is invalid otherwise.
    func fault(in layout: Layout) -> EventFault? {
        for (place, type) in enumerated() {
            if let fault = type.prices.fault(in: layout, by: .wholeLives, mayBePartial: true) {
                return .pricesOfType(UInt8(clamping: place), fault)
            }
        }
        return nil
    }
}

extension EventContent {
    /// Empty if the event has none. The first one is the default.
    package var ticketTypes: [TicketType] { event.ticketTypes }

    /// The seat's current price for the type at this place in `ticketTypes`. If there is no such
    /// type, this is the event's price.
    /// - Parameter number: the hold's. The event's price is the one from the hold's creation.
    package func price(of seat: SeatIndex, asType place: Int, atHold number: UInt64 = .max) -> Int64
    {
        ownPrices(ofType: place)?.price(of: seat, in: layout) ?? price(ofOne: seat, atHold: number)
    }

    func ownPrices(ofType place: Int) -> SeatPrices? {
        typePrices.indices.contains(place) ? typePrices[place] : nil
    }
}

extension EventRow: ExtensibleRow {
    package static var table: StaticString { "events" }
    package var rowNumber: UInt64 { UInt64(number) }
    package mutating func visitAddedFields<Visitor: AddedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.added("ends_at", &content.endsAt)
        try visitor.added("ticket_types", &content.ticketTypes)
        try visitor.added("record", &record)
        try visitor.added("scheduled_cancellation", &scheduledCancellation)
    }
}
