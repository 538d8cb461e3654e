// Extra facts that are packed into a `FeedRow`'s number fields. The feed is the list of changes
// that a shop's systems read. Its rows can't gain fields, so some kinds of change reuse
// `subjectNumber`, `amount` and `refunded`.
//
// For example, an `orderChanged` row with `subjectNumber` 12 says that the seats were exchanged for
// those of order 12. With 2^48 + n, they were exchanged for seats of another event, which the
// order's `moves[n]` describes. With 2^49, there was no exchange, but the tickets must be sent
// again.

package import Primitives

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

/// What an `eventChanged` row says has changed besides the event's start.
package enum EventMark: Int64 {
    case endChanged = 1
    /// Never stored. Such rows are derived from a `VenueAmendment` when the feed is read.
    case venueChanged = 2
}

/// The details of a change of an event. Such a change has no money, so they are stored in the row's
/// `amount` and `refunded`.
package enum EventDetails {
    /// For `eventChanged`. `formerStart` is set if the change has moved the event.
    case change(EventMark?, formerStart: WallTime?)
    /// For `wishOffered`: the wish's position in its list, and the offer's deadline.
    case offer(wishPosition: Int, expiresAt: WallTime)
    /// For the other kinds: the number of the pool concerned, or 0.
    case allotment(UInt8)
}

extension FeedRow {
    /// A change of an event.
    init(
        index: LogIndex, step: UInt32, at: WallTime, kind: FeedKind, event: EventIndex,
        seats: [SeatIndex], details: EventDetails
    ) {
        self.init(
            index: index, step: step, at: at, kind: kind, orderNumber: 0,
            subjectNumber: UInt64(event.number), status: .pending, seats: seats, amount: 0,
            refunded: 0)
        switch details {
        case .change(let mark, let formerStart):
            amount = mark?.rawValue ?? 0
            refunded = formerStart?.rawValue ?? 0
        case .offer(let wishPosition, let expiresAt):
            amount = Int64(wishPosition)
            refunded = expiresAt.rawValue
        case .allotment(let number): amount = Int64(number)
        }
    }

    /// Nil for a change of an order.
    package var eventDetails: EventDetails? {
        if kind == .eventChanged {
            let formerStart = refunded == 0 ? nil : WallTime(refunded)
            return .change(EventMark(rawValue: amount), formerStart: formerStart)
        }
        if kind == .wishOffered {
            return .offer(wishPosition: Int(amount), expiresAt: WallTime(refunded))
        }
        return kind.isOfEvent ? .allotment(UInt8(clamping: amount)) : nil
    }

    var exchange: ExchangeMark? { ExchangeMark(subject: subjectNumber) }
    var changesTickets: Bool { subjectNumber == ExchangeMark.ticketsChanged }
}
