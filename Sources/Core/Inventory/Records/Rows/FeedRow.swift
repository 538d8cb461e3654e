// The stored form of the feed: the ordered list of changes to orders, money and events that a
// shop's own systems read.

package import Primitives

/// The subject of a change in the feed. Raw values are those in the database column.
package enum FeedKind: UInt8, CaseIterable, Sendable {
    case orderConfirmed = 0
    case orderCancelled = 1
    /// Some of the order's seats were cancelled.
    case orderChanged = 2
    /// A seller has not reported for a long time whether they have the money.
    case paymentOverdue = 3
    case refundDue = 4
    case refundSucceeded = 5
    case refundFailed = 6
    /// The organizer has changed the event. This concerns no order.
    case eventChanged = 7
    case paymentDisputed = 8
    case disputeWon = 9
    case disputeLost = 10
    case eventCreated = 11
    case seatsBlocked = 12
    case seatsUnblocked = 13
    case allotmentChanged = 14
    case queueChanged = 15
    case wishOffered = 16
    case ticketsRequested = 17
    /// A pay-later order was made or changed.
    case orderReserved = 18
    /// A pay-later order has ended unpaid.
    case orderReleased = 19

    /// The meaning of a row's `subjectNumber`.
    enum Subject { case none, event, exchange, payment, refund }

    var subject: Subject {
        switch self {
        case .orderConfirmed, .ticketsRequested, .orderReserved, .orderReleased: .none
        case .eventChanged, .eventCreated, .seatsBlocked, .seatsUnblocked, .allotmentChanged,
            .queueChanged, .wishOffered:
            .event
        case .orderCancelled, .orderChanged: .exchange
        case .paymentOverdue, .paymentDisputed, .disputeWon, .disputeLost: .payment
        case .refundDue, .refundSucceeded, .refundFailed: .refund
        }
    }

    /// Whether the change is about an event, not about an order.
    package var isOfEvent: Bool { subject == .event }
}

/// A change of an order, its money or an event, for readers of the feed. It has a copy of the
/// order's status, seats and amounts at that time, because these may change again.
package struct FeedRow: Hashable, Sendable {
    /// The entry that made the change, and the change's position among the shard's changes in that
    /// entry.
    package var index: LogIndex
    package var step: UInt32
    package var at: WallTime
    package var kind: FeedKind
    package var orderNumber: UInt64
    /// The number of the payment, refund or event that the kind refers to, or an `ExchangeMark`.
    /// Otherwise 0.
    package var subjectNumber: UInt64
    package var status: OrderStatus
    package var seats: [SeatIndex]
    /// The order's amount. For a change of an event, read `eventDetails` instead.
    package var amount: Int64
    /// The amount refunded, or due back, for cancelled seats. For a change of an event, read
    /// `eventDetails` instead.
    package var refunded: Int64
    package init(
        index: LogIndex, step: UInt32, at: WallTime, kind: FeedKind, orderNumber: UInt64,
        subjectNumber: UInt64, status: OrderStatus, seats: [SeatIndex], amount: Int64,
        refunded: Int64
    ) {
        self.index = index
        self.step = step
        self.at = at
        self.kind = kind
        self.orderNumber = orderNumber
        self.subjectNumber = subjectNumber
        self.status = status
        self.seats = seats
        self.amount = amount
        self.refunded = refunded
    }
}
