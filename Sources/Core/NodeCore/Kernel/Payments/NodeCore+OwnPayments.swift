import Inventory
import PaymentProtocol
import Primitives

/// A cluster whose shop takes all money itself begins no payment at a provider. But if it had a
/// provider before, that provider's open payments and due refunds are still in the log. They go on
/// for as long as the nodes know the payment program. Without it, a payment stays open with its
/// seats, because it may have been charged, and a refund waits for a person.
extension NodeCore {
    package var takesOwnPayments: Bool { configuration.paymentProvider == PaymentRow.own }

    /// Ends a call that no payment program can take.
    /// - Returns: false if the call is for the payment program.
    mutating func answersItself(_ call: ProviderCall, _ effects: inout Effects) -> Bool {
        switch call.request {
        case .create(let payment) where isUnpayable(payment):
            let refusal = ObservePayment.nothingPaid(for: payment.id, .requestRefused)
                .withReadableCause(at: members.featureLevel)
            enqueue(.shard(payment.id.shard, .observePayment(refusal)), &effects)
            return true
        case .refund where takesOwnPayments && !configuration.hasPaymentProgram:
            receiveProviderResult(
                .refused(reason: "the nodes have no payment program"), of: call.id, &effects)
            return true
        case .create, .confirm, .fetch, .cancel, .refund: return false
        }
    }

    /// Whether the payment was begun without any provider, so that nobody was charged. Below level
    /// 12, a change can give a free hold a price after its commit was planned. And a shop may have
    /// sold with `none` before it had `own`.
    private func isUnpayable(_ payment: PaymentDetails) -> Bool {
        guard !Mutant.ownPaymentDriven.isPlanted else { return false }
        return payment.provider == PaymentRow.own
            || (payment.provider == "none" || Mutant.lostProgramDeclines.isPlanted)
                && takesOwnPayments && !configuration.hasPaymentProgram
    }
}
