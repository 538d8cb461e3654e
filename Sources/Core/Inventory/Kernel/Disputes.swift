import Primitives

// A *dispute*, or chargeback, is a buyer's demand that their bank take a payment back. The shop
// wins or loses it. This file has the report about one, and its rules.

/// A provider's or a seller's report about a dispute over a payment.
package struct ObserveDispute: Hashable, Sendable {
    package var payment: PaymentID
    package var dispute: Dispute
    /// Set only in a seller's report: the reference of one of the order's charges, or else empty.
    package var charge: String?
    package init(payment: PaymentID, dispute: Dispute, charge: String? = nil) {
        self.payment = payment
        self.dispute = dispute
        self.charge = charge
    }

    package mutating func visitAddedFields<Visitor: NumberedFieldVisitor>(
        _ visitor: inout Visitor
    ) throws(Visitor.Failure) { try visitor.added(1, "payment_reference", &charge, since: .v14) }
}

/// Disputes, in which a bank takes money back. A dispute doesn't change the sale: the order keeps
/// its seats and its price until somebody cancels it. The feed reports the dispute, and its readers
/// decide what to do.
///
/// A lost dispute does *cover* refunds, because the buyer already has that money. For example, a
/// buyer gets 100 EUR back through a dispute, and the order is then cancelled. Its refund is
/// confirmed without any money moving. If the shop wins the dispute after all, the refund is
/// *renewed*: a new refund owes the 100 EUR again.
extension EventShard {
    struct DisputePlan {
        var payment: PaymentIndex
        /// The index among the payment's disputes. One past the last if the dispute is new.
        var disputeIndex: Int
    }

    /// The status of each dispute about those of the payments that have paid for their orders.
    func disputes(markingOrdersOf all: [PaymentIndex]) -> [Dispute.Status] {
        var found: [Dispute.Status] = []
        for index in all where !payments[index].row.disputes.isEmpty && paysForOrder(index) {
            found += payments[index].row.disputes.map(\.status)
        }
        return found
    }

    /// The payment whose money the report is about. Nil if a seller names a charge that the order
    /// doesn't have. But a dispute may overtake the report of its charge, so a payment that has no
    /// charge yet accepts any reference that wasn't refused.
    func disputedPayment(_ command: ObserveDispute) -> PaymentIndex? {
        guard let index = paymentIndex(command.payment) else { return nil }
        guard let reference = command.charge else { return index }
        let row = payments[index].row
        guard row.provider == PaymentRow.external else { return nil }
        if Mutant.wrongChargeDisputed.isPlanted { return index }
        if reference.isEmpty { return payment(withAdded: row.reference, beside: index) ?? index }
        if let charge = charge(reference, beside: index) { return charge }
        let hasCharge = row.status == .succeeded && !row.chargeReference.isEmpty
        return hasCharge || row.refusedReport(repeatedBy: reference) != nil ? nil : index
    }

    /// The provider's messages can arrive twice, late or out of order. So a dispute only moves
    /// forward, from open to lost to won, and any of these may be left out. A decision that can't
    /// be recorded is refused, so that the leader keeps its notice for the operators.
    func decideDispute(_ command: ObserveDispute) -> Decision<DisputePlan> {
        guard let index = disputedPayment(command),
            isKnown(event: orders[orderIndex(ofPayment: index)].row.eventIndex)
        else { return .refuse(.notFound(.payment)) }
        let disputes = payments[index].row.disputes
        let known = disputes.firstIndex { $0.reference == command.dispute.reference }
        guard let disputeIndex = known else {
            // Only a new one is refused, so that a dispute from an older level can be closed.
            var isCash = level.guardsDisputes && payments[index].row.isCash
            plant(.cashDisputed) { isCash = false }
            if isCash { return .refuse(.feature(.paidInCash)) }
            return disputes.count < Dispute.countMax
                ? .perform(DisputePlan(payment: index, disputeIndex: disputes.count))
                : .refuse(.limitExceeded(.disputes(max: UInt32(Dispute.countMax))))
        }
        let movesForward =
            switch disputes[disputeIndex].status {
            case .open: command.dispute.status != .open
            case .lost: command.dispute.status == .won && level.reversesDisputes
            case .won: false
            }
        if movesForward { return .perform(DisputePlan(payment: index, disputeIndex: disputeIndex)) }
        // A seller passes on notices of any age, so only another amount is a contradiction.
        if command.charge != nil {
            let recorded = disputes[disputeIndex]
            let isLossRepeated = command.dispute.status == .lost && recorded.status == .lost
            return isLossRepeated && command.dispute != recorded
                ? .refuse(.amountChanged(recorded.amount, currency(ofPayment: index)))
                : .answer(receipt(for: command, index))
        }
        // A late notice of the opening and a repeated decision are harmless. Anything else
        // contradicts the recorded decision.
        let isOldNews = command.dispute.status == .open || command.dispute == disputes[disputeIndex]
        return isOldNews ? .answer(.done) : .refuse(.idempotencyKeyReused)
    }

    mutating func performDispute(
        _ command: ObserveDispute, _ plan: DisputePlan, at now: WallTime
    ) -> Outcome {
        let dispute = command.dispute
        let former = payments[plan.payment].row.disputes.dropFirst(plan.disputeIndex).first
        // A dispute that was lost can only change to won, so its money comes back to the shop.
        let regained = former?.status == .lost ? max(0, former?.amount ?? 0) : 0
        let covered = regained > 0 ? coveredRefunds(ofPayment: plan.payment) : []
        let isLost = dispute.status == .lost
        let movement = Movement(
            kind: isLost ? .disputeLost : .disputeWon, at: now,
            amount: isLost ? -max(0, dispute.amount) : regained, reference: dispute.reference)
        post(movement, to: plan.payment) { shard in
            shard.updatePayment(plan.payment) { row in
                if plan.disputeIndex < row.disputes.count {
                    row.disputes[plan.disputeIndex] = dispute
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
        appendToFeed(
            kind, ofOrder: orderIndex(ofPayment: plan.payment),
            subject: payments[plan.payment].row.number, at: now)
        renew(covered, upTo: regained, ofPayment: plan.payment, at: now)
        confirmChargedBack(ofPayment: plan.payment, at: now)
        return receipt(for: command, plan.payment)
    }

    /// A seller's dispute above its payment's amount may be a typo. It only gets a warning, because
    /// the charge may also have paid for something outside this cluster.
    private func receipt(for command: ObserveDispute, _ index: PaymentIndex) -> Outcome {
        let paid = payments[index].row.amount
        guard command.charge != nil, command.dispute.amount > paid else { return .done }
        return .feature(.disputeAbovePayment(paid, currency(ofPayment: index)))
    }

    /// Owes again what confirmed refunds lack after a payout has ended. For example, a won dispute
    /// renews a refund. A late report says that the old refund was paid out, which confirms the
    /// renewal. If that payout then fails, the renewal's money is owed once more.
    mutating func renewShortfall(ofPayment index: PaymentIndex, at now: WallTime) {
        if Mutant.shortfallForgotten.isPlanted { return }
        guard !payments[index].row.disputes.isEmpty else { return }
        renew(coveredRefunds(ofPayment: index), upTo: .max, ofPayment: index, at: now)
    }

    /// For each of the payment's refunds, oldest first, the part that lost disputes cover. A part
    /// is negative if the buyer has got that refund twice.
    private func coveredRefunds(ofPayment index: PaymentIndex) -> [(RefundIndex, Int64)] {
        let movements = movements(ofPayment: index)
        return payments[index].refunds.map { refund in
            let row = refunds[refund].row
            if row.status == .due { return (refund, chargedBack(of: refund)) }
            // The part of a confirmed refund that was never paid out. Money that went out is
            // negative, so a refund of 100 with a movement of -70 has 30 covered.
            return (refund, row.netAmount + movements.total(of: row) - row.amountOnItsWay)
        }
    }

    /// Renews the covered parts after a dispute was won, as far as other lost disputes don't cover
    /// them. Each part becomes a new refund, because the provider may have refused the old ids for
    /// good.
    private mutating func renew(
        _ covered: [(RefundIndex, Int64)], upTo regained: Int64, ofPayment payment: PaymentIndex,
        at now: WallTime
    ) {
        if Mutant.wonDisputeKept.isPlanted { return }
        // The amount to renew is what was covered, less what the remaining lost disputes cover, but
        // no more than has come back.
        let uncovered = covered.reduce(-payments[payment].row.lostAmount) { $0 + $1.1 }
        var left = min(regained, uncovered)
        var parts: [(refund: RefundIndex, amount: Int64)] = []
        // Disputes cover the oldest refunds first, so the newest lose their cover first.
        for (index, part) in covered.reversed() where min(part, left) > 0 {
            let amount = min(part, left)
            left -= amount
            parts.append((index, amount))
            updateRefund(index) { $0.renewed += amount }
        }
        for (index, amount) in parts.reversed() {
            let old = refunds[index].row
            let order = beneficiary(ofRefund: index)
            let bits = KeyDigest.of(.correction, "\(old.id.text)-\(old.renewed)")
            var row = RefundRow(
                number: refunds.endIndex.number,
                id: freeRefundID(of: RefundID(beside: old.id, bits: bits)),
                paymentNumber: payment.number, amount: amount, status: .due, reason: old.reason,
                createdAt: now, settledAt: nil, reference: "")
            row.beneficiary = order.number
            row.original = old.original ?? old.number
            // A second charge may still be the first one's money, so no shop may pay it unseen.
            if level.addsReferences, let first = firstPayment(beside: index),
                mayHaveSameMoney(first, as: payments[payment].row.seller)
            {
                row.wait = .review
            }
            // After an exchange between events, this payment makes the other event's refunds, and
            // `passedRefunds` lists its refunds for each. The new refund joins the old one's list.
            if let passed = orders[order].row.terms?.passedRefunds
                .firstIndex(where: { $0.refunds.contains(old.number) })
            {
                updateOrder(order) { $0.terms?.passedRefunds[passed].refunds.append(row.number) }
            }
            owe(row, at: now)
            derivedRefunds.append(row.id)
        }
    }
}
