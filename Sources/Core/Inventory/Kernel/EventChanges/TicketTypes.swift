import Primitives

// An event's ticket types, and the earlier versions of them that older holds are still priced by.

/// A kind of ticket, such as one for children. Its prices win over the event's.
package struct TicketType: Hashable, Sendable {
    package var id: String
    package var name: String
    /// If none of these applies to a seat, the event's price does.
    package var prices: [SectionPrice]
    /// The most ticket types that an event may have.
    package static let countMax = 20
    package init(id: String, name: String, prices: [SectionPrice] = []) {
        self.id = id
        self.name = name
        self.prices = prices
    }
}

extension TicketType {
    /// A type's own prices, which may leave some seats to the event's prices. Nil if it has none.
    typealias OwnPrices = (id: String, prices: SeatPrices?)

    func ownPrices(in layout: Layout) -> OwnPrices {
        (id, prices.isEmpty ? nil : SeatPrices(prices, in: layout, isPartial: true))
    }
}

extension TicketType: FieldValue {
    package static var blank: Self { TicketType(id: "", name: "") }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("id", &id)
        try visitor.field("name", &name)
        try visitor.field("prices", &prices)
    }
}

extension [TicketType] {
    /// The first price that applies to no seat, or is invalid otherwise.
    func firstError(in layout: Layout, by level: FeatureLevel) -> EventChangeError? {
        let level = Swift.max(level, .v9)
        for (index, type) in enumerated() {
            if let error = type.prices.firstError(in: layout, by: level, mayBePartial: true) {
                return .pricesOfType(UInt8(clamping: index), error)
            }
        }
        return nil
    }
}

/// An event's ticket types before a change. Their prices still apply to holds up to a number.
package struct FormerTypes: Hashable, Sendable {
    var lastHold: UInt64 = 0
    var types: [TicketType] = []

    /// How many former versions an event keeps. The latest are enough, because only holds that can
    /// still change need them.
    static let countMax = 16
}

extension FormerTypes: FieldValue {
    package static var blank: Self { Self() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("last_hold_no", &lastHold)
        try visitor.field("ticket_types", &types)
    }
}

extension EventRow {
    /// Remembers the present types before `new` replaces them, if a hold may have been priced by
    /// them.
    /// - Parameter lastHold: the number of the shard's latest hold.
    mutating func keepTicketTypes(before new: [TicketType], lastHold: UInt64) {
        let types = content.ticketTypes
        guard !types.isEmpty, types.fieldsDigest != new.fieldsDigest,
            lastHold > formerTypes.last?.lastHold ?? 0
        else { return }
        formerTypes.append(FormerTypes(lastHold: lastHold, types: types))
        formerTypes = formerTypes.suffix(FormerTypes.countMax)
    }
}
