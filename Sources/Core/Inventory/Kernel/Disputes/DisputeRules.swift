import Primitives

/// Disputes, in which a bank takes money back. A dispute doesn't change the sale: the order keeps
/// its seats and its price until somebody cancels it. The feed reports the dispute, and its readers
/// decide what to do.
extension EventShard {
    struct DisputePlan {
        var payment: PaymentIndex
        /// The index among the payment's disputes. One past the last if the dispute is new.
        var place: Int
    }

    /// The provider's messages can arrive twice, late or out of order. So a closed dispute stays
    /// closed, and the message that opened it may arrive afterwards or never.
    func decideDispute(_ command: ObserveDispute) -> Decision<DisputePlan> {
        guard let index = paymentIndex(command.payment),
            isKnown(event: orders[orderIndex(ofPayment: index)].row.eventIndex)
        else { return .refuse(.notFound(.payment)) }
        let disputes = payments[index].row.disputes
        let known = disputes.firstIndex { $0.reference == command.dispute.reference }
        guard let place = known else {
            return disputes.count < Dispute.countMax
                ? .perform(DisputePlan(payment: index, place: disputes.count))
                : .refuse(.limitExceeded(.disputes(max: UInt32(Dispute.countMax))))
        }
        return disputes[place].status == .open && command.dispute.status != .open
            ? .perform(DisputePlan(payment: index, place: place)) : .answer(.done)
    }

    mutating func performDispute(
        _ command: ObserveDispute, _ plan: DisputePlan, at now: WallTime
    ) -> Outcome {
        let dispute = command.dispute
        let loss = Movement(
            kind: .disputeLost, at: now, amount: -max(0, dispute.amount),
            reference: dispute.reference)
        post(dispute.status == .lost ? loss : nil, to: plan.payment) { shard in
            shard.updatePayment(plan.payment) { row in
                if plan.place < row.disputes.count {
                    row.disputes[plan.place] = dispute
                } else {
                    row.disputes.append(dispute)
                }
            }
        }
        let kind: FeedKind =
            switch command.dispute.status {
            case .open: .paymentDisputed
            case .won: .disputeWon
            case .lost: .disputeLost
            }
        note(
            kind, ofOrder: orderIndex(ofPayment: plan.payment),
            subject: payments[plan.payment].row.number, at: now)
        confirmChargedBack(ofPayment: plan.payment, at: now)
        return .done
    }
}
