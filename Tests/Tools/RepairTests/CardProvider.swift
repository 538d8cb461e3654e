import Inventory
import NodeCore
import PaymentProtocol
import Primitives
import Simulation

/// The cluster's payment provider, which outlives a restore. It refunds by the real gateway's rule.
struct CardProvider {
    private var cards = NodeProvider(confirmsAtOnce: true)
    /// By the reference of their payment.
    private var refunds: [String: [ProviderRefund]] = [:]

    var refundedPayments: [String] { Array(refunds.keys) }

    func refunded(of payment: String) -> Int64 {
        (refunds[payment] ?? []).reduce(0) { $0 + $1.amount }
    }

    mutating func perform(_ call: ProviderCall) -> ProviderResult {
        guard case .refund(let refund) = call.request else { return cards.perform(call, at: 0) }
        let payment = refund.paymentReference
        let made = refunds[payment] ?? []
        switch RefundTerms(refund, settled: call.settledRefunds).step(after: made) {
        case .answer(let found): return .refunded(reference: found.reference)
        case .review: return .refused(reason: RefundStep.reviewReason)
        case .make(let amount, _):
            let reference = "\(payment)-r\(made.count + 1)"
            let new = ProviderRefund(
                id: refund.id.text, reference: reference, paymentReference: payment, amount: amount)
            refunds[payment] = made + [new]
            return .refunded(reference: reference)
        }
    }
}
