import Primitives

/// A name for the seats that have this price with the default ticket type. No rule reads it.
package struct PriceCategory: Hashable, Sendable {
    package var name: String
    package var price: Int64
    /// Such as `#7a0a8c`.
    package var color: String?
    /// The most categories that an event may have.
    package static let countMax = 32
    package init(name: String, price: Int64, color: String? = nil) {
        self.name = name
        self.price = price
        self.color = color
    }

    /// Whether the two can't be in one event, because buyers couldn't tell them apart.
    package func clashes(with other: PriceCategory) -> Bool {
        price == other.price || name.normalized == other.name.normalized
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
