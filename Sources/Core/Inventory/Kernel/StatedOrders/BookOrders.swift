package import Primitives

/// Books orders as they were, all or none. A repair after a restore sends the orders that the
/// backup lacks, and an import sends those of another system.
///
/// The command states each order's newest facts, and no history. An unknown order is created, and
/// an unpaid one is completed. A paid order only loses seats and value, and gains refunds, so facts
/// that are repeated or outdated change nothing.
package struct BookOrders: Hashable, Sendable {
    package var event: EventID
    package var orders: [StatedOrder]

    package static let ordersMax = 100

    package init(event: EventID, orders: [StatedOrder]) {
        self.event = event
        self.orders = orders
    }
}

/// The facts about one order. Amounts are in minor units.
package struct StatedOrder: Hashable, Sendable {
    package struct Seat: Hashable, Sendable {
        package var seat: SeatIndex
        package var amount: Int64
        /// The part of `amount` that was given back while the order kept the seat.
        package var refunded: Int64 = 0
        package var type, category: String?

        package init(_ seat: SeatIndex, amount: Int64) {
            self.seat = seat
            self.amount = amount
        }
    }

    /// A payment that has succeeded.
    package struct Payment: Hashable, Sendable {
        package var id: PaymentID
        package var amount: Int64
        package var provider = PaymentRow.external
        package var method = ""
        package var reference = ""
        /// As `Owner.text`. Nil for the key that sends the command.
        package var seller: String?
        /// Whether it has paid for a pay-later order.
        package var isPayLater = false

        package init(_ id: PaymentID, amount: Int64) {
            self.id = id
            self.amount = amount
        }
    }

    /// A refund for the order's seats. Its payment may belong to an order that it has replaced.
    package struct Refund: Hashable, Sendable {
        package var id: RefundID
        package var payment: PaymentID
        package var amount: Int64
        package var isGoodwill = false
        /// Nil while the refund is due.
        package var paid: PaidRefund?

        package init(_ id: RefundID, of payment: PaymentID, amount: Int64) {
            self.id = id
            self.payment = payment
            self.amount = amount
        }
    }

    package var id: OrderID
    package var hold: HoldID
    package var user: String
    /// A cancelled order may list its last seats, and takes none of them.
    package var isCancelled = false
    package var seats: [Seat] = []
    package var annotations = Annotations()
    package var payments: [Payment] = []
    package var refunds: [Refund] = []
    /// The number in the order's ticket codes. Nil if no ticket has to stay valid.
    package var codeNumber: UInt32?
    /// The seats of another order of this event that this one has replaced.
    package var exchange: SeatExchange?
    package var isReissue = false
    /// Whether the ids come from an idempotency key. A known order must then have the same facts.
    package var isKeyed = false

    package static let paymentsMax = 16
    package static let refundsMax = 250
    /// As much as the dearest seats of the largest order cost.
    package static let amountMax = SectionPrice.amountMax * Int64(HoldSeats.seatsMax)

    package init(_ id: OrderID, hold: HoldID, user: String) {
        self.id = id
        self.hold = hold
        self.user = user
    }

    /// Bits for an id that belongs to the order, and that its caller hasn't named. They are as
    /// secret as the order's id.
    package static func bits(for purpose: String, of order: OrderID) -> UInt128 {
        KeyDigest.of(.statedOrder, order.text, purpose).sorting(near: order.bits)
    }
}

/// Why an order can't be booked with these facts.
package enum StatedOrderError: Error, Hashable, Sendable {
    /// An amount or a list is beyond its limit, or a list has something twice.
    case outOfRange
    /// The orders don't fit into one entry of the log.
    case tooLarge
    case unknownSeat(String)
    case otherTickets
    /// The id belongs to something else, or to another event.
    case otherID(Missing)
    /// The paid order has never had one of these seats, or not at this price.
    case otherSeats
    /// The replaced order isn't known, or isn't the one that the known order has replaced.
    case otherExchange
    /// The payments lack this much to cover the seats and the refunds.
    case shortfall(Int64)
    /// The known order, or one that an exchange connects it with, has more than facts can state.
    case disputed, surplusMoney, movedBetweenEvents
}

// MARK: the log's encoding

extension StatedOrder: FieldValue {
    package static var blank: Self { StatedOrder(.blank, hold: .blank, user: "") }

    package mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V)
        throws(V.Failure)
    {
        try visitor.field("order_id", &id)
        try visitor.field("hold_id", &hold)
        try visitor.field("user_id", &user)
        try visitor.field("cancelled", &isCancelled)
        try visitor.field("seats", &seats)
        try visitor.field("annotations", &annotations)
        try visitor.field("payments", &payments)
        try visitor.field("refunds", &refunds)
        try visitor.field("code_no", &codeNumber)
        try visitor.field("exchange", &exchange)
        try visitor.field("reissued", &isReissue)
        try visitor.field("keyed", &isKeyed)
    }
}

extension StatedOrder.Seat: FieldValue {
    package static var blank: Self { Self(SeatIndex(0), amount: 0) }

    package mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V)
        throws(V.Failure)
    {
        try visitor.field("seat_no", &seat.rawValue)
        try visitor.field("amount", &amount)
        try visitor.field("refunded", &refunded)
        try visitor.field("ticket_type", &type)
        try visitor.field("category", &category)
    }
}

extension StatedOrder.Payment: FieldValue {
    package static var blank: Self { Self(.blank, amount: 0) }

    package mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V)
        throws(V.Failure)
    {
        try visitor.field("payment_id", &id)
        try visitor.field("amount", &amount)
        try visitor.field("provider", &provider)
        try visitor.field("method", &method)
        try visitor.field("reference", &reference)
        try visitor.field("seller", &seller)
        try visitor.field("reservation", &isPayLater)
    }
}

extension StatedOrder.Refund: FieldValue {
    package static var blank: Self { Self(.blank, of: .blank, amount: 0) }

    package mutating func visit<V: FieldVisitor>(_: StaticString, _ visitor: inout V)
        throws(V.Failure)
    {
        try visitor.field("refund_id", &id)
        try visitor.field("payment_id", &payment)
        try visitor.field("amount", &amount)
        try visitor.field("goodwill", &isGoodwill)
        try visitor.field("paid", &paid)
    }
}
