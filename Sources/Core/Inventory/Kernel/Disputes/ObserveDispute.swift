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
