import Primitives

/// How a change in the feed names the exchange that caused it.
enum ExchangeMark {
    /// The number of the new order, in the same event.
    case exchanged(OrderIndex)
    /// The position among the order's moves.
    case moved(Int)

    private static let movedBit: UInt64 = 1 << 48

    /// Marks a change that is no exchange, but after which the holder needs the tickets anew.
    static let ticketsChanged: UInt64 = 1 << 49

    /// Nil for a change that has another cause.
    init?(subject: UInt64) {
        guard subject > 0, subject != Self.ticketsChanged else { return nil }
        self =
            subject < Self.movedBit
            ? .exchanged(OrderIndex(number: subject)) : .moved(Int(subject - Self.movedBit))
    }

    var subject: UInt64 {
        switch self {
        case .exchanged(let order): order.number
        case .moved(let place): Self.movedBit + UInt64(place)
        }
    }
}

/// The `amount` of a change of an event. It says what has changed besides the start.
enum EventMark: Int64 {
    case endChanged = 1
    /// Never stored. See `VenueAmendment`.
    case venueChanged = 2
}

extension FeedRow {
    var eventMark: EventMark? { kind == .eventChanged ? EventMark(rawValue: amount) : nil }
    var exchange: ExchangeMark? { ExchangeMark(subject: subjectNumber) }
    var changesTickets: Bool { subjectNumber == ExchangeMark.ticketsChanged }
    /// For a show that has moved.
    var formerStart: WallTime? { kind == .eventChanged && refunded != 0 ? WallTime(refunded) : nil }
}
