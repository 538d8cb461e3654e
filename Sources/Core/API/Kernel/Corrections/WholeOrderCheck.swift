import HTTPProtocol
import Inventory
import NodeCore

/// Collects the seats that a request names, although its route always takes the whole order, as a
/// reissue and a handover do. If those seats were ignored, the sender would give away seats that
/// they meant to keep.
///
/// For example, an order has, and a reissue has `"seat_ids": ["A-1"]`. That request is
/// rejected. With both seats in the list, it is accepted.
struct WholeOrderCheck {
    /// The elements of `seat_ids` or `seat_id`, if the request has such a field.
    fileprivate var named: [JSONValue]?
    /// Seats that other unknown fields mention.
    fileprivate var mentions = SeatMentions()

    mutating func inspect(_ field: IgnoredField) throws(JSONError) {
        if field.name != "seat_ids", field.name != "seat_id" {
            return inspect(field.name, (try? field.value()) ?? .null)
        }
        let value = try field.value()
        if case .array(let list) = value { named = list } else if value != .null { named = [value] }
    }

    fileprivate mutating func inspect(_ name: String, _ value: JSONValue) {
        mentions.inspect(name, value, refusal: Self.refusal(name))
    }

    fileprivate static func refusal(_ name: String) -> Problem {
        .invalid(
            name, "must be all seats of the order; to split off some, exchange them for themselves")
    }
}

extension Request {
    /// Throws if the request names only some of the order's seats. The check needs the order, so
    /// the first call may return a read of it instead. The request is then decoded again, and the
    /// second call finds the order in `decoding.lookup`.
    /// - Parameter user: the user who gets the order. If the order stays with its user, only
    ///   `seat_ids` and `seat_id` are checked, not other mentions of seats.
    /// - Returns: the read of the order, which the route must submit first. Nil if it can go on.
    mutating func requireAllSeatsOrReadOrder(
        _ seats: WholeOrderCheck, of id: OrderID, for user: String?
    ) throws(Problem) -> Decision? {
        var seats = seats
        for field in parameterFields { seats.inspect(field.key, field.value) }
        let needsCheck = seats.named != nil || (user != nil && !seats.mentions.isEmpty)
        guard needsCheck else { return nil }
        guard case .found(.order(let order, _)) = incoming.decoding.lookup else {
            return readThenDecodeAgain(.order(id))
        }
        // The core gives its own answer for an order that isn't confirmed.
        guard order.status == .confirmed else { return nil }
        if let user, user != order.user {
            try seats.mentions.check(order.seats, of: order.event, order)
        }
        let layout = order.event.content.layout
        let wanted = seats.named?.map { $0.text.flatMap { layout.index(ofSeat: $0) } }
        guard let wanted, Set(wanted) != Set(order.seats) else { return nil }
        throw WholeOrderCheck.refusal("seat_ids")
    }
}
