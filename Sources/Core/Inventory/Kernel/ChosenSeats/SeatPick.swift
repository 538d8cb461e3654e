import Primitives

/// A buyer's conditions if the cluster chooses the seats.
package struct SeatPick: Hashable, Sendable {
    /// 1…`HoldSeats.seatsMax`.
    package var quantity: UInt32
    /// Positions in the layout's list of sections. If empty, any section will do.
    package var sections: [UInt32]
    /// The limit for each seat, in minor units.
    package var priceMax: Int64?
    /// Whether the seats must be next to each other.
    package var isTogether: Bool
    /// Whether as many of the seats as possible should be accessible.
    package var isAccessible: Bool
    /// Exactly how many of the seats must be accessible, 1…`quantity`. The log has it after the
    /// hold's reference, because the pick's own encoding is released.
    package var accessibleCount: UInt32?
    package init(
        quantity: UInt32, sections: [UInt32] = [], priceMax: Int64? = nil, isTogether: Bool = true,
        isAccessible: Bool = false, accessibleCount: UInt32? = nil
    ) {
        self.accessibleCount = accessibleCount
        self.quantity = quantity
        self.sections = sections
        self.priceMax = priceMax
        self.isTogether = isTogether
        self.isAccessible = isAccessible
    }
}

extension SeatPick: FieldValue {
    package static var blank: Self { SeatPick(quantity: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("pick", &quantity)
        try visitor.field("sections", &sections)
        try visitor.field("price_max", &priceMax)
        try visitor.field("together", &isTogether)
        try visitor.field("accessible", &isAccessible)
    }
}
