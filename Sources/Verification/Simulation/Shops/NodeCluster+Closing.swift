import Inventory
import NodeCore
import Primitives

// What a shop's staff do by hand in a simulation, so that every payment and refund can end. The
// payment program is the process through which nodes reach the payment provider.

extension NodeCluster {
    /// If the leader has no payment program, looks each due refund up at the provider, and pays out
    /// those that the provider hasn't made.
    mutating func payOutWithoutProgram() {
        guard let leader, !self[leader].configuration.hasPaymentProgram else { return }
        for refund in safety.sale.inventory.dueRefunds() where provider.refunds[refund.id] == nil {
            provider.close([refund.id])
            submit(.payOutRefund(refund.id, reference: "by hand"), to: leader)
        }
    }

    /// Restarts the nodes that lack the payment program, and `start` gives it to them. Only that
    /// program can end the provider's open payments.
    mutating func restorePaymentPrograms() {
        losesPaymentProgram = false
        for id in ids where self[id].isUp && !self[id].configuration.hasPaymentProgram {
            crash(id, .killed)
            start(id)
        }
    }

    /// After the sale, staff refund by hand what the provider can't. They also release the seats
    /// that would otherwise wait for a report, or for hours.
    mutating func closeCashDesks() {
        let inventory = safety.sale.inventory
        let node = leader ?? NodeID(1)
        let bounced = safety.sale.bouncedRefunds
        for refund in inventory.dueRefunds() where !bounced.contains(refund.id) {
            // The refund waits for a dispute's result. If its event is purged, the webhook with
            // that result matches no payment, so a person has to settle the refund.
            let isUnmatched =
                inventory.openRefund(refund.id)?.wait == .dispute
                && inventory.payment(refund.payment).flatMap { inventory.order($0.order) } == nil
            // After a partial chargeback, `NodeProvider` refuses to refund the rest. A chargeback
            // also turns out to be partial if an earlier refund bounces.
            var isRefused = false
            if let charge = provider.payments[refund.payment], charge.chargedBack > 0 {
                isRefused =
                    provider.hasPartialDisputes
                    || charge.chargedBack + charge.refunded < charge.amount
            }
            // Staff pay the rest of a refund that waits for their review.
            if provider.underReview.contains(refund.id), provider.refunds[refund.id] == nil {
                provider.close([refund.id])
                isRefused = true
            }
            guard refund.isByHand || isUnmatched || isRefused else { continue }
            if let pending = inventory.openRefund(refund.id)?.payoutReference {
                submit(.reportPayout(ObserveRefund(refund.id, pending, .succeeded)), to: node)
                continue
            }
            submit(.payOutRefund(refund.id, reference: "by hand"), to: node)
        }
        // Reports the sellers' open payments as unpaid, except those that soon expire by
        // themselves.
        for payment in inventory.openPayments() where payment.provider == PaymentRow.external {
            let lapsesSoon =
                payment.deadlineRule == .free && payment.deadline - payment.createdAt < .seconds(10)
            if lapsesSoon { continue }
            let report = SettlePayment(payment: payment.id, isPaid: false, reference: "")
            submit(.settlePayment(report), to: node)
        }
    }
}
