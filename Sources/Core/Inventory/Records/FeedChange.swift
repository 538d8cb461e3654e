// The feed is the ordered list of changes to orders, money and events that a shop's own systems
// read. This file has a change as its readers see it, and the position by which they page.

package import Primitives

/// A change's position in the feed of the whole cluster.
package struct FeedPosition: Hashable, Comparable, Sendable {
    package var index: LogIndex
    package var shard: ShardID
    package var step: UInt32
    package init(index: LogIndex, shard: ShardID, step: UInt32) {
        self.index = index
        self.shard = shard
        self.step = step
    }

    /// After all changes of this entry and earlier ones.
    package static func end(of index: LogIndex) -> FeedPosition {
        FeedPosition(index: index, shard: .system, step: .max)
    }

    package static func < (a: FeedPosition, b: FeedPosition) -> Bool {
        (a.index, a.shard.rawValue, a.step) < (b.index, b.shard.rawValue, b.step)
    }
}

/// A change as readers of the feed see it.
package struct FeedChange: Sendable {
    package var position: FeedPosition
    package var at: WallTime
    package var kind: FeedKind
    /// The order, with its status, seats and amounts at that time. Nil for a change to an event.
    package var order: OrderView?
    /// The event as it is now, if the change is about an event.
    package var event: EventView?
    /// The refund that the change is about, as it is now.
    package var refund: RefundView?
    package var payment: PaymentID?
    /// The person whom the refund is due to.
    package var creditor: Creditor?
    /// The API key that has sold a confirmed order. If a restore loses the order, the repair sells
    /// it again in that key's name.
    package var seller: String?
    /// The order whose seats the refund is for, if that isn't the order that was paid. They differ
    /// after an exchange, which moves seats to a new order and leaves the money with the old
    /// payment.
    package var refundedOrder: OrderID? { creditor?.order == order?.id ? nil : creditor?.order }
    /// The order that has replaced seats, if that is the change.
    package var movedTo: OrderID?
    /// Whether the tickets must be sent again, because the order has lost seats without an
    /// exchange, or has another email address.
    package var changesTickets = false
    /// Set if the change has moved the event to another time.
    package var formerStart: WallTime?
    /// Whether the event has another end.
    package var changesEnd = false
    /// Whether the event's venue has another name, time zone or address.
    package var changesVenue = false
    /// The seats that were blocked or put back on sale.
    package var seats: [SeatIndex] = []
    /// Whether their block is one that ends when an order is booked as it was.
    package var isUntilBooked = false
    /// The name of the allotment concerned, until the event is archived.
    package var allotment: String?
    /// The offer that a wish has got, until the event is archived.
    package var offer: Offer?
    package init(
        position: FeedPosition, at: WallTime, kind: FeedKind, order: OrderView? = nil,
        refund: RefundView? = nil, payment: PaymentID? = nil, event: EventView? = nil
    ) {
        self.event = event
        self.position = position
        self.at = at
        self.kind = kind
        self.order = order
        self.refund = refund
        self.payment = payment
    }
}
