import HTTPProtocol
import Inventory
import NodeCore

/// `seat_ids` in a call that always takes the whole order. If the field were ignored, its sender
/// would give away seats that they meant to keep.
struct AllSeats {
    fileprivate var named: [JSONValue]?

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        guard field.name == "seat_ids" || field.name == "seat_id" else { return }
        let value = try field.value()
        if case .array(let list) = value { named = list } else if value != .null { named = [value] }
    }
}

extension Request {
    /// - Returns: the read of the order, if that has to come first.
    mutating func require(_ seats: AllSeats, of id: OrderID) throws(Problem) -> Decision? {
        guard let named = seats.named else { return nil }
        guard case .found(let order) = incoming.notes.order else {
            incoming.notes.order = .awaited
            return .submit(.read(.order(id), .linearizable))
        }
        let layout = order.event.content.layout
        let wanted = named.map { $0.text.flatMap { layout.index(ofSeat: $0) } }
        if order.status != .confirmed || Set(wanted) == Set(order.seats) { return nil }
        throw .invalid(
            "seat_ids",
            "must be all seats of the order; to split off some, exchange them for themselves")
    }
}
