import HTTPProtocol
import Inventory
import NodeCore

/// Seats that are named in a call that always takes the whole order. If they were ignored, their
/// sender would give away seats that they meant to keep.
struct AllSeats {
    fileprivate var named: [JSONValue]?
    fileprivate var mentions = SeatMentions()

    mutating func notice(_ field: IgnoredField) throws(JSONError) {
        guard field.name == "seat_ids" || field.name == "seat_id" else {
            return notice(field.name, (try? field.value()) ?? .null)
        }
        let value = try field.value()
        if case .array(let list) = value { named = list } else if value != .null { named = [value] }
    }

    fileprivate mutating func notice(_ name: String, _ value: JSONValue) {
        mentions.notice(name, value, refusal: Self.refusal(name))
    }

    fileprivate static func refusal(_ name: String) -> Problem {
        .invalid(
            name, "must be all seats of the order; to split off some, exchange them for themselves")
    }
}

extension Request {
    /// - Parameter user: who gets the order. Without one, only `seat_ids` in the body count.
    /// - Returns: the read of the order, if that has to come first.
    mutating func require(
        _ seats: AllSeats, of id: OrderID, for user: String?
    ) throws(Problem) -> Decision? {
        var seats = seats
        for field in parameterFields { seats.notice(field.key, field.value) }
        guard seats.named != nil || user != nil && !seats.mentions.isEmpty else { return nil }
        guard case .found(.order(let order, _)) = incoming.notes.lookup else {
            return lookUp(.order(id))
        }
        guard order.status == .confirmed else { return nil }
        if let user, user != order.user {
            try seats.mentions.check(order.seats, of: order.event, order)
        }
        let layout = order.event.content.layout
        let wanted = seats.named?.map { $0.text.flatMap { layout.index(ofSeat: $0) } }
        guard let wanted, Set(wanted) != Set(order.seats) else { return nil }
        throw AllSeats.refusal("seat_ids")
    }
}
