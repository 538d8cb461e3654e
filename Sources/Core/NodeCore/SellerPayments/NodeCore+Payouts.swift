import Inventory
import Primitives
import Raft

extension NodeCore {
    /// Below level 11, a refund stayed due although a lost dispute had covered it.
    mutating func confirmChargedBack(_ effects: inout Effects) {
        guard !features.hasConfirmedChargedBack, members.featureLevel.keepsLedger,
            raft.hasCommittedInTerm, appliedIndex >= raft.commitIndex
        else { return }
        features.hasConfirmedChargedBack = true
        for report in inventory.chargedBackRefunds {
            enqueue(.shard(report.refund.shard, .observeRefund(report)), &effects)
        }
    }

    mutating func plan(_ report: SettlePayment) -> Plan {
        var settlement = report
        // Earlier versions ignore the method.
        if !members.featureLevel.hasBoxOfficeFields { settlement.method = nil }
        return (settlement.isPaid ? pledge(forLate: settlement.payment, settlement.reference) : nil)
            ?? proposal(.settlePayment(settlement), of: settlement.payment, .payment)
    }

    /// A person may only pay out a refund that no provider can return. They may report it twice.
    mutating func planPayout(of id: RefundID, _ reference: String) -> Plan {
        guard isOurs(id), let refund = inventory.refund(id), !refund.isPassedOn,
            refund.isByHand || payments.isRefused(id)
                || refund.status == .confirmed && refund.reference == reference
        else { return .refuse(.notFound(.refund)) }
        let word = ObserveRefund(refund: id, reference: reference, word: .paidOut)
        if refund.status == .confirmed, judge(.shard(id.shard, .observeRefund(word))) != nil {
            return .answer(.refundSettled)
        }
        return proposal(.observeRefund(word), of: id, .refund)
    }
}
