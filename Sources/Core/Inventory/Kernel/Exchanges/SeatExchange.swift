package import Primitives

/// Seats of an order that are given back when the hold's seats are paid for.
package struct SeatExchange: Hashable, Sendable {
    package var order: OrderID
    package var seats: [SeatIndex]
    /// In a command, whether the seats may belong to someone other than the hold's user. In a view,
    /// whether they do.
    package var changesHands: Bool
    package init(order: OrderID, seats: [SeatIndex], changesHands: Bool = false) {
        self.order = order
        self.seats = seats
        self.changesHands = changesHands
    }
}

extension SeatExchange: FieldValue {
    package static var blank: Self { SeatExchange(order: .blank, seats: []) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("exchanged_order_id", &order)
        try visitor.seats("exchanged_seat_ids", &seats)
    }
}
