import Primitives

/// Tells a seller's charges apart by their references, so that each is in the ledger once.
///
/// For example, a buyer pays in two tabs, and the shop reports `ch_1` and `ch_2` for one payment,
/// with `refundsIfUnused`. `ch_1` books the seats. `ch_2` becomes a new payment of the order, whose
/// refund is due at once. Any further report of either charge changes nothing. Without that field,
/// the shop may have two names for one charge, so the refund waits for a review.
extension EventShard {
    /// The limit for an order's payments that have bought nothing.
    private static let surplusPaymentsMax = 16

    /// The seller's payment that has the money with this reference, among those of the same order.
    func charge(_ reference: String, beside index: PaymentIndex) -> PaymentIndex? {
        guard !reference.isEmpty else { return nil }
        if let added = payment(withAdded: reference, beside: index) { return added }
        return orders[orderIndex(ofPayment: index)].payments.first {
            payments[$0].row.status == .succeeded
                && payments[$0].row.provider == PaymentRow.external
                && payments[$0].row.reference.hasSameUTF8(as: reference)
        }
    }

    /// Whether the ledger has the report's money, under any of the order's payments. Without
    /// `refundsIfUnused`, references needn't be unique, so only money that is due back counts, and
    /// a reference that was added to a payment.
    func isRecorded(_ report: SettlePayment, for index: PaymentIndex) -> Bool {
        guard level.relaysProviders, let charge = charge(report.reference, beside: index) else {
            return false
        }
        // A planted bug, which only the simulator can switch on.
        if Mutant.returnedMoneyBooks.isPlanted, charge != index { return false }
        return report.refundsIfUnused == true || isSurplus(payment: charge)
            || payments[charge].row.hasAdded(report.reference)
    }

    /// Whether a seller's money with this reference is due back, or the seller was told to return
    /// it. Such money must never book seats.
    func isGoingBack(_ reference: String, of index: PaymentIndex) -> Bool {
        guard payments[index].row.provider == PaymentRow.external else { return false }
        if Mutant.refusedMoneyOwed.isPlanted { return false }
        let report = SettlePayment(
            payment: payments[index].row.id, isPaid: true, reference: reference)
        return payments[index].row.refusedReport(repeatedBy: reference) != nil
            || isRecorded(report, for: index)
    }

    /// Decides about a new reference for a payment that has its money. Nil if the report counts as
    /// a repetition, as it does at older levels if the payment has no reference.
    func decideSecondCharge(
        _ report: SettlePayment, of index: PaymentIndex
    ) -> Decision<SettlementPlan>? {
        if Mutant.secondChargeDropped.isPlanted { return nil }
        let first = payments[index].row
        var addsReferences = level.addsReferences
        plant(.chargeAfterStaffDropped) { addsReferences = false }
        guard addsReferences || !first.reference.isEmpty else { return nil }
        if first.isSameMoney(as: report) { return .perform(.addReference(index)) }
        let order = orders[orderIndex(ofPayment: index)]
        return order.payments.count(where: isSurplus(payment:)) < Self.surplusPaymentsMax
            ? .perform(.secondCharge(index)) : .refuse(.holdCommitted(order.row.id))
    }

    /// The same for a report without `refundsIfUnused`, which needn't have a reference.
    func decidePlainCharge(
        _ report: SettlePayment, of index: PaymentIndex
    ) -> Decision<SettlementPlan>? {
        if Mutant.plainChargeDropped.isPlanted { return nil }
        let first = payments[index].row
        guard level.recordsAllCharges, first.status == .succeeded, first.amount > 0,
            !report.reference.isEmpty, charge(report.reference, beside: index) == nil
        else { return nil }
        return isKnown(event: orders[orderIndex(ofPayment: index)].row.eventIndex)
            ? decideSecondCharge(report, of: index) : .refuse(.notFound(.payment))
    }

    mutating func addSecondCharge(
        _ report: SettlePayment, to index: PaymentIndex, at now: WallTime
    ) {
        let first = payments[index].row
        let order = orders[orderIndex(ofPayment: index)].row
        // If a restore loses this report, its repetition gives the payment and its refund the same
        // ids, so the provider doesn't refund twice.
        let id = PaymentID(
            beside: first.id, bits: KeyDigest.of(.secondCharge, order.id.text, report.reference))
        // The key begins with a tab, so no client's idempotency key can be the same.
        var row = PaymentRow(
            number: payments.endIndex.number, id: id, orderNumber: order.number,
            key: "\t\(id.text)", token: "", provider: PaymentRow.external, status: .succeeded,
            amount: first.amount, createdAt: now, deadline: now, settledAt: now,
            reference: report.reference, method: report.method ?? "")
        // A pay-later order belongs to the till that was paid, which doesn't have this money. And
        // without `refundsIfUnused`, any seller may report money that they have taken themselves.
        let isPlain = report.refundsIfUnused != true
        row.seller = first.reservedUntil == nil && !isPlain ? first.seller : requestingKey
        let second = addPayment(row, keyHash: purchaseKey(order, row))
        postCapture(of: row.amount, to: second, at: now)
        oweAll(ofPayment: second, .secondPayment, at: now)
        if isPlain || mayHaveSameMoney(index, as: requestingKey) { askForReview(of: second) }
    }

    /// Whether the payment's money may be that of a charge which this key reports. It was reported
    /// without a reference, or by another key under a reference of its own.
    func mayHaveSameMoney(_ index: PaymentIndex, as key: String?) -> Bool {
        let first = payments[index].row
        let lacksReference = level.addsReferences && first.chargeReference.isEmpty
        return first.provider == PaymentRow.external && !first.isCash
            && (lacksReference || first.reporter ?? first.seller != key)
    }

    /// Holds back the refund of a second charge, whose money may have been reported before.
    mutating func askForReview(of second: PaymentIndex) {
        if Mutant.reviewSkipped.isPlanted { return }
        guard let refund = payments[second].refunds.first, refunds[refund].row.status == .due
        else { return }
        updateRefund(refund) { $0.wait = .review }
    }
}
