import CommandSupport

/// After a restore, repeats what a seller had passed on from their own provider: money that has
/// bought nothing (*unused* money), and payouts that are pending or have failed. Only the shop's
/// records count as evidence. `holdfast reconcile` finds what they lack.
extension Comparison {
    /// The cluster's payment for one in the shop's records. The repair may book a seller's money
    /// under another id, but keeps its reference.
    func payment(_ id: String, of history: OrderHistory) -> ClusterBooks.Payment? {
        let recorded = history.record.snapshots.flatMap(\.order.payments).last { $0.id == id }
        guard let recorded, recorded.isExternal else { return books.payment(id) }
        let own = books.paymentsByOrder[(history.current ?? history.failed)?.id ?? ""] ?? []
        let same = own.first { !$0.hasFailed && $0.reference == recorded.reference ?? history.id }
        return history.unusedPayments.contains { $0.id == id } ? same : same ?? books.payment(id)
    }

    /// The key whose provider has this payment's money. Only the key that has reported a payout may
    /// later report its failure, so the repair reports in its name.
    func seller(of payment: ClusterBooks.Payment?) -> Seller? {
        guard let payment, payment.isExternal, payment.method != .cash else { return nil }
        return payment.seller
    }

    /// Reports late money and second charges again, but only if they can't book seats now. These
    /// lines must come before those that free seats. `compareUnpaidRefunds` has the other cases.
    mutating func compareUnusedMoney(of history: OrderHistory) {
        guard let order = history.current ?? history.failed else { return }
        let hasLostSeats = order.listedSeats.contains { seat in
            books.owner(of: seat, in: order.event)?.isBooked == true
        }
        guard order.isBooked || order.status == .failed && hasLostSeats else { return }
        let own = (books.paymentsByOrder[order.id] ?? []).filter(\.isExternal)
        for unused in history.unusedPayments where payment(unused.id, of: history) == nil {
            let target =
                own.first { $0.id == unused.id && $0.hasFailed }
                ?? own.first { !$0.hasFailed && $0.reference != nil }
            guard let target, target.amount == unused.amount else { continue }
            // In the seller's own name, a second charge would be refunded without its review.
            let refunds = history.record.refunds.filter { $0.payment == unused.id }.map(\.id)
            let needsReview = history.record.snapshots.flatMap(\.order.openRefunds)
                .contains { $0.needsReview && refunds.contains($0.id) }
            let step = Step.recordUnusedMoney(
                payment: target.id, unused, needsReview ? nil : seller(of: target))
            return add(blocking: Line(id: unused.id, order: order, step: step))
        }
    }

    /// Fails the payouts that the cluster still has as pending or paid.
    mutating func compareFailedPayouts(of history: OrderHistory) {
        for failure in history.record.failures {
            guard let payment = payment(failure.payment, of: history),
                let order = books.orders[payment.order],
                let refund = payment.refunds.first(where: { $0.id == failure.id }),
                let reference = refund.paidAs ?? openRefund(refund.id, of: history)?.pendingAs
            else { continue }
            let isNamed = failure.status == .failed && failure.reference == reference
            // A change that was read late shows a later payout. But a refund has one payout at a
            // time, so the first lost failure is that of the restored payout.
            let isRestored =
                books.lock.covers(order.id) && feed.hasLost(failure.stamp, of: refund.id)
                && !feed.recent.contains(refund.id) && failure.reference != reference
                && !history.record.settledRefunds.contains { $0.reference == reference }
            guard isNamed || isRestored else { continue }
            let step = Step.reportPayout(refund.id, .failed, reference: reference, nil)
            return add(blocking: Line(id: refund.id, order: order, step: step))
        }
    }

    /// Marks open refunds again whose last payout was pending or had failed, so that nobody takes
    /// them for new ones.
    mutating func compareOpenPayouts(of history: OrderHistory) {
        guard !unsettledFamilies.contains(family(of: history.id)) else { return }
        for refund in history.record.refunds where refund.isExternal && refund.status == .failed {
            guard let payment = payment(refund.payment, of: history),
                history.pendingPayouts.allSatisfy({ $0.id != refund.id }),
                !payment.refunds.contains(where: { $0.reference == refund.reference })
            else { continue }
            let same = payment.refunds.filter { $0.id == refund.id }
            let untried = (same.isEmpty ? payment.refunds : same).first {
                $0.amount == refund.amount && $0.reference.isEmpty
                    && openRefund($0.id, of: history)?.isPayout == true
            }
            guard let untried else { continue }
            let step = Step.reportPayout(untried.id, .failed, reference: refund.reference, nil)
            return add(blocking: Line(id: refund.id, order: history.last.order, step: step))
        }
        for pending in history.pendingPayouts { compare(pending: pending, of: history) }
    }

    private mutating func compare(pending: OrderState.OpenRefund, of history: OrderHistory) {
        let order = history.last.order
        let orders = families[family(of: history.id)] ?? []
        let payments = orders.flatMap { books.paymentsByOrder[$0.id] ?? [] }
        let open = orders.flatMap(\.openRefunds)
        guard let reference = pending.pendingAs,
            !open.contains(where: { $0.pendingAs == reference }),
            !payments.flatMap(\.refunds).contains(where: { $0.reference == reference })
        else { return }
        var line = Line(id: pending.id, order: order)
        if let payment = payments.first(where: { $0.refunds.contains { $0.id == pending.id } }) {
            guard open.contains(where: { $0.id == pending.id && $0.isPayout }) else { return }
            line.step = .reportPayout(
                pending.id, .pending, reference: reference, seller(of: payment))
        } else {
            // The shop wouldn't follow this payout up, because its refund has another id now.
            line.finding = .money(.payoutWasPending(pending.amount, reference: reference))
        }
        add(blocking: line)
    }

    func openRefund(_ id: String, of history: OrderHistory) -> OrderState.OpenRefund? {
        families[family(of: history.id)]?.flatMap(\.openRefunds).first { $0.id == id }
    }

    /// The charges without the rows for known chargebacks, which the shop's own list has among the
    /// refunds. They would look like cancellations and payouts that the restore has lost.
    static func chargesWithoutChargebacks(_ input: Input, _ books: ClusterBooks) -> [Charge] {
        let recorded = input.shop.orders.values.compactMap { $0.snapshots.last?.order }
        let payments = (recorded + books.orders.values).flatMap(\.payments).filter(\.isExternal)
        let byReference = Dictionary(grouping: payments, by: \.reference)
        return input.charges.map { charge in
            let disputes = (byReference[charge.id] ?? []).flatMap(\.disputes)
            var seen = Set(disputes.filter { $0.status == .won }.map(\.id))
            var charge = charge
            for lost in disputes where lost.status == .lost && seen.insert(lost.id).inserted {
                charge.refunded -= charge.removeRefund(lost.id, orOf: lost.amount)
            }
            return charge
        }
    }
}

extension OrderHistory {
    /// The seller's payments whose money came too late or twice.
    var unusedPayments: [OrderState.Payment] {
        let paid = Set(record.snapshots.filter(\.order.isBooked).compactMap(\.order.payment?.id))
        return (record.snapshots.last?.order.payments ?? []).filter { payment in
            payment.isExternal && payment.reference != nil && !paid.contains(payment.id)
                && record.refunds.contains { $0.payment == payment.id }
        }
    }

    /// No change reports a pending payout, but a change that was read meanwhile shows it.
    var pendingPayouts: [OrderState.OpenRefund] {
        (record.snapshots.last?.order.openRefunds ?? []).filter { $0.pendingAs != nil }
    }
}
