import Primitives

/// A provider's report about a dispute over a payment.
package struct ObserveDispute: Hashable, Sendable {
    package var payment: PaymentID
    package var dispute: Dispute
    package init(payment: PaymentID, dispute: Dispute) {
        self.payment = payment
        self.dispute = dispute
    }
}

extension ObserveDispute: CommandRecord {
    package var kind: CommandKind { .observeDispute }
    package static var blank: Self { ObserveDispute(payment: .blank, dispute: .blank) }
    package mutating func visitFields<Visitor: FieldVisitor>(
        of _: CommandKind, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("payment_id", &payment)
        try visitor.field("", &dispute)
    }
}
