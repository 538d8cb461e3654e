package import HTTPProtocol

/// A cardholder has asked their bank to return the money of a payment.
package struct ProviderDispute: Hashable, Sendable {
    /// The raw values are sent on the wire.
    package enum Status: String, Sendable {
        case open
        /// The shop keeps the money.
        case won
        /// The cardholder has got the money back.
        case lost
    }

    /// The provider's own id of the dispute.
    package var reference: String
    /// Our id of the payment.
    package var payment: String
    /// The provider's id of the payment.
    package var paymentReference: String
    package var status: Status
    /// In minor units.
    package var amount: Int64
    package var currency: String

    package init(
        reference: String, payment: String, paymentReference: String, status: Status,
        amount: Int64, currency: String
    ) {
        self.reference = reference
        self.payment = payment
        self.paymentReference = paymentReference
        self.status = status
        self.amount = amount
        self.currency = currency
    }

    /// Writes the members that the initialiser below reads.
    package func writeDispute(to object: inout JSONObjectWriter) {
        object.field("dispute_id", reference)
        object.field("payment_id", paymentReference)
        object.field("attempt_id", payment)
        object.field("status", status.rawValue)
        object.field("amount", amount)
        object.field("currency", currency)
    }

    /// Nil if a member is missing or invalid.
    package init?(_ value: JSONValue) {
        guard let reference = value["dispute_id"]?.text, !reference.isEmpty,
            let paymentReference = value["payment_id"]?.text,
            let payment = value["attempt_id"]?.text,
            let status = value["status"]?.text.flatMap(Status.init(rawValue:)),
            let amount = value["amount"]?.integer, amount >= 0,
            let currency = value["currency"]?.text
        else { return nil }
        self.init(
            reference: reference, payment: payment, paymentReference: paymentReference,
            status: status, amount: amount, currency: currency)
    }
}
