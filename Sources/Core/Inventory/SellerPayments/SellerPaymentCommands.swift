import Primitives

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
}

extension BookPaid: CommandRecord {
    package var kind: CommandKind { annotations == nil ? .bookPaid : .annotatedBooking }
    package static var blank: Self {
        BookPaid(
            hold: .blank, key: "", payment: .blank, order: .blank, method: "", reference: "",
            amount: 0, currency: "")
    }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of kind: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("hold_id", &hold)
        try visitor.field("idempotency_key", &key)
        try visitor.field("payment_id", &payment)
        try visitor.field("order_id", &order)
        try visitor.field("method", &method)
        try visitor.field("reference", &reference)
        try visitor.field("amount", &amount)
        try visitor.field("currency", &currency)
        if kind == .annotatedBooking { try visitor.present("", &annotations) }
    }
}

/// A seller's report about a payment that they collect themselves.
package struct SettlePayment: Hashable, Sendable {
    package var payment: PaymentID
    package var isPaid: Bool
    /// The seller's own id for the payment.
    package var reference: String
    package init(payment: PaymentID, isPaid: Bool, reference: String) {
        self.payment = payment
        self.isPaid = isPaid
        self.reference = reference
    }
}

extension SettlePayment: CommandRecord {
    package var kind: CommandKind { .settlePayment }
    package static var blank: Self { SettlePayment(payment: .blank, isPaid: false, reference: "") }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("payment_id", &payment)
        try visitor.field("", &isPaid)
        try visitor.field("reference", &reference)
    }
}
