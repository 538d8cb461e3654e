package import Primitives

// The commands for payments that a *seller* collects without Holdfast's payment provider, for
// example in cash at a box office. `SellerPaymentRules.swift` has their rules.

/// Books a hold's seats in one step, because the seller already has the money.
package struct BookPaid: Hashable, Sendable {
    package var hold: HoldID
    /// The idempotency key. This and the ids have the same meaning as in `BeginPayment`.
    package var key: String
    package var payment: PaymentID
    package var order: OrderID
    /// How the seller was paid, and the seller's own id for the payment.
    package var method: String
    package var reference: String
    /// In minor units. Must be the price of the hold.
    package var amount: Int64
    package var currency: String
    package var annotations: Annotations?
    /// As in `BeginPayment`.
    package var expectedAmount: Int64?
    /// See `Command.inheriting`.
    @Rare package var inherited: Annotations?
    package init(
        hold: HoldID, key: String, payment: PaymentID, order: OrderID, method: String,
        reference: String, amount: Int64, currency: String
    ) {
        self.hold = hold
        self.key = key
        self.payment = payment
        self.order = order
        self.method = method
        self.reference = reference
        self.amount = amount
        self.currency = currency
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "expected_amount", &expectedAmount, since: .v12)
        try visitor.added(2, "inherited", &inherited, since: .v12)
    }
}

/// A seller's report about a payment that they collect themselves.
package struct SettlePayment: Hashable, Sendable {
    package var payment: PaymentID
    package var isPaid: Bool
    /// The seller's own id for the payment.
    package var reference: String
    package var method: String?
    /// The money that the seller is taking. If the payment has another amount, nothing is booked.
    package var expectedAmount: Int64?
    /// The currency that the seller has named, until the leader has compared it with the payment's.
    @Rare package var expectedCurrency: String?
    /// True if money that buys nothing becomes due back, instead of being refused. Otherwise nil.
    package var refundsIfUnused: Bool?
    /// See `Command.inheriting`.
    @Rare package var inherited: Annotations?
    package init(payment: PaymentID, isPaid: Bool, reference: String, method: String? = nil) {
        self.payment = payment
        self.isPaid = isPaid
        self.reference = reference
        self.method = method
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.added(1, "method", &method, since: .v11)
        try visitor.added(2, "expected_amount", &expectedAmount, since: .v12)
        try visitor.added(3, "inherited", &inherited, since: .v12)
        try visitor.added(4, "refund_if_unused", &refundsIfUnused, since: .v14)
    }
}
