import HTTPProtocol
import Inventory
import NodeCore
import PaymentProtocol
import Primitives

// Reads the webhooks with which a payment provider reports payments, refunds and disputes.

extension Request {
    /// Checks a webhook's signature, and returns its message. The content isn't validated here,
    /// because an unreadable message is stored and reported, never rejected.
    func verifiedWebhook(_ random: () -> UInt128) throws(Problem) -> ProviderNotice {
        let provider = incoming.parameter
        let secrets = configuration.webhookSecrets.filter { $0.provider == provider }
        guard !secrets.isEmpty else {
            throw Problem(.notFound, "There is no payment provider with this name.")
        }
        guard let header = incoming.head.fields.first("stripe-signature"),
            let signature = WebhookSignature(header),
            secrets.contains(where: { signature.verifies(bytes, secret: $0.secret, at: now) })
        else {
            throw .invalid("Stripe-Signature", "is missing, malformed, too old or wrong")
        }
        var notice = ProviderNotice(
            provider: provider, subject: ProviderNotice.Subject(of: bytes), body: bytes,
            refundBits: random())
        // Record whether a refund has failed because the buyer has disputed the payment.
        if case .refund = notice.subject, case .refund(let refund, _, _)? = PaymentEvent(bytes) {
            notice.isDisputed = refund.isDisputed
        }
        return notice
    }
}

extension ProviderNotice.Subject {
    var group: GroupID? {
        switch self {
        case .payment(let id, _), .dispute(let id, _): id.group
        case .refund(let id, _, _, _): id.group
        case .unmatched: nil
        }
    }

    /// The subject of a webhook's body. Unmatched if the body can't be read or isn't about our
    /// payments.
    init(of body: [UInt8]) {
        switch PaymentEvent(body) {
        case .payment(let payment)?:
            self = PaymentID(payment.id).map { .payment($0, payment) } ?? .unmatched
        case .refund(let refund, _, _)?:
            // The payment program may send a refund to the provider under an id with a suffix:
            // `totalMark` and the amount refunded so far. Cut that off to get the cluster's id.
            self =
                RefundID(String(refund.id.prefix { $0 != RefundTerms.totalMark })).map {
                    .refund(
                        $0, reference: refund.reference, amount: refund.amount,
                        hasFailed: refund.status == .failed)
                } ?? .unmatched
        case .dispute(let dispute)? where dispute.reference.utf8.count <= FieldRule.idBytesMax:
            self = PaymentID(dispute.payment).map { .dispute($0, dispute) } ?? .unmatched
        case .dispute?, nil:
            self = .unmatched
        }
    }
}
