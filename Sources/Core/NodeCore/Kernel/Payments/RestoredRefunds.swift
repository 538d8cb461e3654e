import Inventory
import PaymentProtocol
import Primitives

extension NodeCore {
    /// Whether the provider may have made refunds that this cluster has forgotten.
    var isRestored: Bool { inventory.continuesBackup || configuration.beganWithBackup }
}

extension ProviderCall {
    /// The call for a refund. Nil if the provider shouldn't be asked for it now.
    ///
    /// A restored cluster asks for a payment's refunds one after the other. Otherwise two of them
    /// could count the same forgotten money, or one could mistake the other for such money.
    init?(_ call: ProviderCallID, for id: RefundID, in inventory: Inventory, isRestored: Bool) {
        guard let refund = inventory.refund(id), refund.awaitsProvider else { return nil }
        self.init(id: call, request: .refund(refund))
        guard isRestored, !Mutant.earlierRefundsIgnored.isPlanted else { return }
        let all = inventory.refunds(ofPayment: refund.payment)
        guard all.first(where: \.awaitsProvider)?.id == id else { return nil }
        let settled = all.filter { $0.status == .confirmed && !$0.isByHand }
        // Refunds that a shorter list left out would count as forgotten.
        guard settled.count <= SettledRefund.countMax else { return }
        settledRefunds = settled.map {
            SettledRefund(id: $0.id.text, reference: $0.reference, amount: $0.amount)
        }
    }
}

extension RefundView {
    var awaitsProvider: Bool { status == .due && !isByHand }
}
