package import Primitives

// Commands for orders and their money. Amounts are in minor units, such as cents.
//
// For example, a card purchase takes two commands. `BeginPayment` locks the hold's seats, and the
// leader then calls the provider. `ObservePayment` records the provider's answer, and books the
// seats if the payment succeeded. A later `CancelOrder` frees them and makes a refund due, which
// `ObserveRefund` settles.

/// Locks a hold's seats for payment and starts the payment, before any provider is called.
package struct BeginPayment: Hashable, Sendable {
    package var hold: HoldID
    /// The idempotency key, scoped to (event, user) of the hold.
    package var key: String
    package var token: String
    package var provider: String
    /// The id for the payment if this command starts one, drawn by the node that received the
    /// request.
    package var payment: PaymentID
    /// The id for the order, if this is the hold's first payment. Later payments keep the hold's
    /// one order.
    package var order: OrderID
    /// The time from the payment's start until `deadlineRule` applies.
    package var deadline: Milliseconds
    package var deadlineRule: DeadlineRule
    /// True for a pay-later order, whose seats are kept until a seller is paid, or at most until
    /// the event's end. Otherwise nil and never false, so that the log omits the field.
    package var isPayLater: Bool?
    /// The price that the buyer was shown. If the hold has another one, no payment starts.
    package var expectedAmount: Int64?
    @Rare package var annotations: Annotations?
    /// If the hold exchanges seats of another event, the old order's annotations. No rule can see
    /// that order, so the leader adds them (`Command.inheriting`).
    @Rare package var inherited: Annotations?
    package init(
        hold: HoldID, key: String, token: String, provider: String, payment: PaymentID,
        order: OrderID, deadline: Milliseconds, deadlineRule: DeadlineRule = .cancel
    ) {
        self.hold = hold
        self.key = key
        self.token = token
        self.provider = provider
        self.payment = payment
        self.order = order
        self.deadline = deadline
        self.deadlineRule = deadlineRule
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "reservation", &isPayLater, since: .v11)
        try visitor.added(2, "expected_amount", &expectedAmount, since: .v12)
        try visitor.added(3, "inherited", &inherited, since: .v12)
    }
}

/// Facts about an open payment that the next leader needs if this one fails: the provider's id for
/// it, and whether its buyer has to act.
package struct TrackPayment: Hashable, Sendable {
    package var payment: PaymentID
    package var reference: String
    /// The time from the entry's stamp to the payment's new deadline. Zero if the buyer needn't
    /// act.
    package var actionTimeout: Milliseconds
    package init(payment: PaymentID, reference: String, actionTimeout: Milliseconds) {
        self.payment = payment
        self.reference = reference
        self.actionTimeout = actionTimeout
    }
}

/// A provider's report about a payment, from an answer, a webhook or a poll.
package struct ObservePayment: Hashable, Sendable {
    /// How a payment can end.
    package enum Status: UInt8, Sendable {
        case succeeded = 1
        case declined = 2
        case cancelled = 3
    }
    package var payment: PaymentID
    package var status: Status
    /// The captured amount in minor units. Only has a meaning if the payment succeeded.
    package var amount: Int64
    package var currency: String
    /// The provider's own id for the payment.
    package var reference: String
    /// The id for a refund that this report may make due, for example if the money arrives after
    /// the seats are gone.
    package var refund: RefundID
    /// Why the payment was declined. Leaders leave it out while some members can't read it.
    package var cause: DeclineCause
    /// Set if the hold exchanges seats of another event, and those seats are locked (*pledged*) for
    /// this payment.
    package var isPledged = false
    /// How a seller was paid, if this report stands for theirs (`LatePayment`).
    @Rare package var method: String?
    /// If the hold exchanges seats of another event, the old order's annotations. No rule can see
    /// that order, so the leader adds them (`Command.inheriting`).
    @Rare package var inherited: Annotations?
    package init(
        payment: PaymentID, status: Status, amount: Int64, currency: String, reference: String,
        refund: RefundID, cause: DeclineCause = .declined
    ) {
        self.cause = cause
        self.payment = payment
        self.status = status
        self.amount = amount
        self.currency = currency
        self.reference = reference
        self.refund = refund
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "inherited", &inherited, since: .v12)
        try visitor.added(2, "method", &method, since: .v14)
    }
}

/// Ends a confirmed order in one step: its seats become free, and its money is due back.
package struct CancelOrder: Hashable, Sendable {
    package var order: OrderID
    /// The id for the refund that the cancellation may make due. From feature level 9 on, the id is
    /// derived from what is refunded instead.
    package var refund: RefundID
    /// How much is refunded, in minor units. Nil for the seats' full price.
    package var amount: Int64?
    package init(order: OrderID, refund: RefundID, amount: Int64? = nil) {
        self.amount = amount
        self.order = order
        self.refund = refund
    }
}

/// Ends part of a confirmed order: these seats become free, and their share of the money is due
/// back.
package struct CancelSeats: Hashable, Sendable {
    package var order: OrderID
    package var seats: [SeatIndex]
    /// The id for the refund that the cancellation may make due. From feature level 9 on, the id is
    /// derived from what is refunded instead.
    package var refund: RefundID
    /// How much is refunded, in minor units. Nil for the seats' full price.
    package var amount: Int64?
    package init(order: OrderID, seats: [SeatIndex], refund: RefundID, amount: Int64? = nil) {
        self.amount = amount
        self.order = order
        self.seats = seats
        self.refund = refund
    }
}

/// A report about a refund.
package struct ObserveRefund: Hashable, Sendable {
    /// What has happened to the refund.
    package enum Status: UInt8, Sendable {
        /// The provider has returned the money.
        case succeeded = 0
        /// The provider can't return the money, or it came back to the provider.
        case failed = 1
        /// A person has returned the money in another way.
        case paidOut = 2
        /// The provider hasn't returned the money yet. This needs a `wait`.
        case delayed = 3
    }
    /// The refund that the report is about. `reference` is the reporter's own id for it.
    package var refund: RefundID
    package var reference: String
    package var status: Status
    package var wait: RefundWait?
    /// How a payout was made, in the person's words.
    package var method: String?
    /// The money that a person is about to pay out. If another amount is owed, nothing is recorded.
    package var expectedAmount: Int64?
    /// How far a payout has come. If it is nil, `paidOut` means that the payout is made next.
    package var payoutStatus: Payout.Status?
    package init(
        refund: RefundID, reference: String, status: Status = .succeeded, wait: RefundWait? = nil
    ) {
        self.wait = wait
        self.refund = refund
        self.reference = reference
        self.status = status
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "waits_for", &wait, since: .v11)
        try visitor.added(2, "method", &method, since: .v12)
        try visitor.added(3, "expected_amount", &expectedAmount, since: .v13)
        try visitor.added(4, "payout_status", &payoutStatus, since: .v14)
    }
}
