// Extra facts that are packed into a `FeedRow`'s number fields. The feed is the list of changes
// that a shop's systems read. Its rows can't gain fields, so some kinds of change reuse
// `subjectNumber`, `amount` and `refunded`.
//
// For example, an `orderChanged` row with `subjectNumber` 12 says that the seats were exchanged for
// those of order 12. With 2^48 + n, they were exchanged for seats of another event, which the
// order's `moves[n]` describes. With 2^49, there was no exchange, but the tickets must be sent
// again.

import Primitives

/// How a change in the feed names the exchange that caused it.
enum ExchangeMark {
    /// The number of the new order, in the same event.
    case exchanged(OrderIndex)
    /// The index among the order's moves, which are exchanges for seats of another event.
    case moved(Int)

    private static let movedBit: UInt64 = 1 << 48

    /// Marks a change that isn't an exchange, but after which the tickets must be sent again.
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
        case .moved(let index): Self.movedBit + UInt64(index)
        }
    }
}

/// The `amount` of an `eventChanged` row. It says what has changed besides the event's start.
enum EventMark: Int64 {
    case endChanged = 1
    /// Never stored. Such rows are derived from a `VenueAmendment` when the feed is read.
    case venueChanged = 2
}

extension FeedRow {
    var eventMark: EventMark? { kind == .eventChanged ? EventMark(rawValue: amount) : nil }
    var exchange: ExchangeMark? { ExchangeMark(subject: subjectNumber) }
    var changesTickets: Bool { subjectNumber == ExchangeMark.ticketsChanged }
    /// The event's former start, if this change has moved it. It is stored in `refunded`.
    var formerStart: WallTime? { kind == .eventChanged && refunded != 0 ? WallTime(refunded) : nil }
}
