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
        if members.featureLevel.ignoresField(of: .settlePayment(report)) {
            return .answer(.unavailable(.membersAreOlder))
        }
        let settlement = report.readable(at: members.featureLevel)
        let plan = proposal(.settlePayment(settlement), of: report.payment, .payment)
        guard report.isPaid, let step = pledge(forLate: report.payment, report.reference) else {
            return plan
        }
        // A late payment for another event's seats is booked by steps, which know no amount.
        guard let expected = report.expectedAmount, let payment = inventory.payment(report.payment),
            payment.amount != expected, payment.status != .succeeded
        else { return step }
        return .refuse(.amountChanged(payment.amount, payment.currency))
    }

    /// A person may only pay out a refund that no provider can return. They may report it twice.
    /// - Parameter owner: the key that reports it.
    mutating func planPayout(
        of id: RefundID, _ reference: String, method: String?, expecting amount: Int64?,
        by owner: String? = nil
    ) -> Plan {
        var word = ObserveRefund(refund: id, reference: reference, word: .paidOut)
        (word.method, word.expectedAmount) = (method, amount)
        if members.featureLevel.ignoresField(of: .observeRefund(word)) {
            return .answer(.unavailable(.membersAreOlder))
        }
        guard isOurs(id), let refund = inventory.refund(id), !refund.isPassedOn else {
            return .refuse(.notFound(.refund))
        }
        // Only two simultaneous reports need the rule in the log, so this works at every level.
        let report = ShardCommand.observeRefund(word)
        let command =
            owner.map { Command.signed(by: $0, id.shard, report) } ?? .shard(id.shard, report)
        if case .refused(let refusal)? = inventory.judge(command, at: .zero, by: .current) {
            return .refuse(refusal)
        }
        guard
            refund.isByHand || payments.isRefused(id)
                || refund.status == .confirmed && refund.reference == reference
        else { return .refuse(.notFound(.refund)) }
        return proposal(report, of: id, .refund)
    }
}
