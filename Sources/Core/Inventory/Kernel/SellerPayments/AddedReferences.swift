import Primitives

// Lets a payment learn the reference of its charge after staff have marked it as paid. The ledger
// shows `PaymentRow.reference`, and its rows never change, so the reference is stored beside it.
//
// For example, staff mark a payment as paid by "stripe", without a reference. The shop then reports
// `pi_1` by "stripe". That is the same money, so `pi_1` is added to the payment, and its refunds
// can reach that charge.
//
// If staff named no method, `pi_1` becomes a second charge, whose refund waits for a review. Staff
// who find that it was the same money record a payout with the method `same_money`. That takes the
// second charge out of the takings, and adds `pi_1` to the first payment.

extension PaymentRow {
    /// The reference that finds the payment's money at its provider. Everything but the ledger
    /// shows this one.
    package var chargeReference: String { addedReference ?? reference }

    func hasAdded(_ reference: String) -> Bool {
        addedReference?.hasSameUTF8(as: reference) == true
    }

    /// Whether a report with a reference is about the money that the payment already has.
    func isSameMoney(as report: SettlePayment) -> Bool {
        var isSameMethod = report.method?.hasSameUTF8(as: method) == true
        // A planted bug, which only the simulator can switch on.
        plant(.methodNotCompared) { isSameMethod = true }
        return chargeReference.isEmpty && !isCash && isSameMethod
    }
}

extension ObserveRefund {
    /// The `method` of a payout that pays nothing, because its second charge was the first one.
    package static let sameMoney = "same_money"

    var claimsSameMoney: Bool { method == Self.sameMoney && payoutStatus != .failed }
}

extension EventShard {
    /// The payment of the same order to which this reference was added.
    func payment(withAdded reference: String, beside index: PaymentIndex) -> PaymentIndex? {
        orders[orderIndex(ofPayment: index)].payments.first { payments[$0].row.hasAdded(reference) }
    }

    mutating func addReference(_ reference: String, by key: String?, to index: PaymentIndex) {
        updatePayment(index) { row in
            row.addedReference = reference
            row.reporter = key
        }
    }

    /// The payment whose money the refund's second charge may be. Nil if there is none.
    func firstPayment(beside index: RefundIndex) -> PaymentIndex? {
        let refund = refunds[index].row
        guard refund.reason == RefundReason.secondPayment.rawValue,
            payments[refund.paymentIndex].row.provider == PaymentRow.external
        else { return nil }
        return orders[orderIndex(ofPayment: refund.paymentIndex)].payments.first {
            let row = payments[$0].row
            return paysForOrder($0) && row.provider == PaymentRow.external && !row.isCash
        }
    }

    /// Whether the report claims `same_money` for a refund of which that can't be recorded. An
    /// open or lost dispute would stay with the second charge, where it covers no refund of the
    /// first payment.
    func isWrongClaim(_ report: ObserveRefund, _ index: RefundIndex) -> Bool {
        let refund = refunds[index].row
        let isRepeated = refund.payoutMethod == ObserveRefund.sameMoney
        guard level.addsReferences, report.claimsSameMoney, !isRepeated else { return false }
        guard let first = firstPayment(beside: index) else { return true }
        let disputes = payments[refund.paymentIndex].row.disputes
        return report.payoutStatus == .pending || openRefund(index)?.wait != .review
            || disputes.contains { $0.status != .won }
            || payments[first].row.addedReference != nil
    }

    /// Adds a second charge's reference to the first payment once it is settled as `same_money`,
    /// and takes it back if that payout is reported as failed.
    mutating func followReview(ofRefund index: RefundIndex) {
        if Mutant.sameMoneyForgotten.isPlanted { return }
        guard level.addsReferences, let first = firstPayment(beside: index) else { return }
        let second = payments[refunds[index].row.paymentIndex].row
        if refunds[index].row.payoutMethod == ObserveRefund.sameMoney {
            addReference(second.reference, by: second.seller, to: first)
            copyWonDisputes(ofRefund: index, to: first)
        } else if payments[first].row.hasAdded(second.reference) {
            updatePayment(first) { row in
                row.addedReference = nil
                row.reporter = ""
            }
        }
    }

    /// Late notices about the charge now reach the first payment. It must know the disputes that
    /// were won, or it would take them for new ones.
    private mutating func copyWonDisputes(ofRefund index: RefundIndex, to first: PaymentIndex) {
        let refund = refunds[index].row
        guard let now = refund.settledAt else { return }
        for dispute in payments[refund.paymentIndex].row.disputes where dispute.status == .won {
            let report = ObserveDispute(payment: payments[first].row.id, dispute: dispute)
            guard case .perform(let plan) = decideDispute(report) else { continue }
            _ = performDispute(report, plan, at: now)
        }
    }
}
