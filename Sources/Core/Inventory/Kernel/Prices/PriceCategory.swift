import Primitives

/// A category as level 15 has it: a name for the seats that have this price with the default ticket
/// type. Later levels have `SeatCategory`.
package struct PriceCategory: Hashable, Sendable {
    package var name: String
    package var price: Int64
    /// Such as `#7a0a8c`.
    package var color: String?
    package init(name: String, price: Int64, color: String? = nil) {
        self.name = name
        self.price = price
        self.color = color
    }
}

extension PriceCategory: FieldValue {
    package static var blank: Self { PriceCategory(name: "", price: 0) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("name", &name)
        try visitor.field("price", &price)
        try visitor.field("color", &color)
    }
}
