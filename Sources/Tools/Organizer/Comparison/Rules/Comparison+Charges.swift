import CommandSupport

/// After a restore, finds the charges and refunds that only the provider's export shows, because
/// their webhooks never came. Each finding becomes a line of the report (see `Comparison`).
extension Comparison {
    /// Handles a refund by the cluster's provider for which no change shows a returned seat.
    mutating func compareProvidersRefunds(of charge: Charge) {
        guard let payment = payments(of: charge).first, !payment.isExternal else { return }
        explain(charge.refunded - payment.refunds.sum(\.amount), of: charge, [payment])
    }

    private func payments(of charge: Charge) -> [ClusterBooks.Payment] {
        let named = charge.names.map { name in
            (books.payments[name] ?? []).filter {
                !$0.isExternal || !$0.hasFailed && !charge.isOtherCharge(than: $0.reference)
            }
        }
        return named.first { !$0.isEmpty } ?? []
    }

    /// Says what to do about `excess`, which is money that the provider has refunded and the
    /// cluster's ledger doesn't show as refunded.
    ///
    /// A person has to decide, because the refund may have been for any of the seats. Even a full
    /// refund may have been goodwill, which leaves the buyer their seats.
    private mutating func explain(
        _ excess: Int64, of charge: Charge, _ payments: [ClusterBooks.Payment]
    ) {
        let ids = payments.map { family(of: $0.order) }
        guard excess > 0, unsettledFamilies.isDisjoint(with: ids) else { return }
        let ordersWithSeats = ids.flatMap { families[$0] ?? [] }.filter {
            $0.isBooked && !$0.seats.isEmpty
        }
        guard let order = ordersWithSeats.first else {
            guard payments[0].isExternal else { return }
            let finding = Finding.charge(.refundedTooMuch(excess))
            return lines.append(Line(id: charge.id, charge: charge, finding: finding))
        }
        let finding = Finding.charge(.refundedForUnknownSeats(excess))
        add(blocking: Line(id: charge.id, charge: charge, order: order, finding: finding))
    }

    /// Handles the charges that the cluster has as a seller's money, or not at all.
    mutating func compareCharges(with ordered: [OrderHistory]) {
        // The orders that each charge has paid for, by the charge's id.
        var paid: [String: [OrderHistory]] = [:]
        for history in ordered where history.booking.order.exchange?.isReissue != true {
            let names = history.record.snapshots.flatMap {
                [$0.order.payment] + $0.order.payments.map(Optional.some)
            }
            .flatMap { [$0?.id, $0?.reference] }
            for id in Set(names.compactMap { $0.flatMap { charges[$0]?.id } }) {
                paid[id, default: []].append(history)
            }
        }
        // A line about one charge must not hide the refunds of another charge of the same order.
        let waitingFamilies = unsettledFamilies
        let handled = comparePurchases(with: ordered)
        for charge in input.charges where !handled.contains(charge.id) {
            let orders = paid[charge.id] ?? []
            var payments = payments(of: charge)
            if payments.isEmpty {
                // If staff have sold the order again by hand, the payment's reference may be the
                // lost order's id, and not the charge's.
                payments = orders.filter { self.charge(of: $0.booking.order)?.id == charge.id }
                    .flatMap(currentPayments)
                    .filter { $0.isExternal && !$0.hasFailed }
            }
            let ids = orders.map(\.id) + payments.map(\.order)
            guard waitingFamilies.isDisjoint(with: ids.map(family)) else { continue }
            if payments.isEmpty {
                compareLostCharge(charge, orders.first)
            } else if payments[0].isExternal {
                compareSellersCharge(charge, payments)
            }
        }
    }

    /// Closes the refunds that only the export shows as paid, because their webhooks never came.
    ///
    /// A charge of 80 EUR has two refunds of 15 EUR, and the ledger has one. If the cluster owes
    /// another 15 EUR from that charge, that refund is confirmed with the export's reference.
    private mutating func compareSellersCharge(_ charge: Charge, _ payments: [ClusterBooks.Payment])
    {
        let refunds = payments.flatMap(\.refunds)
        // The provider doesn't know of a refund that staff have paid in cash.
        let settled = refunds.filter { refund in
            refund.settledAt != nil
                && (!refund.hasOtherMethod
                    || charge.refunds.contains { $0.reference == refund.reference })
        }
        // One charge can pay for a basket of several orders. If some of them couldn't be booked,
        // their money went back at once.
        let unbooked = max(0, charge.amount - payments.sum(\.amount))
        var excess = charge.refunded - settled.sum(\.paid) - unbooked
        var open = payments.flatMap { families[family(of: $0.order)] ?? [] }.flatMap(\.openRefunds)
            .filter { refund in refunds.contains { $0.id == refund.id } }
        // Leave out the rows that the ledger has, or they would close other refunds of that amount.
        var rest = charge
        let named = Set(charge.refunds.map(\.reference))
        rest.refunds.removeAll { row in settled.contains { $0.reference == row.reference } }
        for refund in settled where !named.contains(refund.reference) {
            rest.removeRefund(refund.reference, orOf: refund.paid)
        }
        // An export doesn't show whether a pending payout has succeeded.
        for refund in open {
            guard let name = refund.pendingAs else { continue }
            excess -= charge.isOwn ? rest.removeRefund(name, orOf: refund.amount) : refund.amount
        }
        open.removeAll { $0.pendingAs != nil }
        // An export that doesn't list single refunds has only their total, which counts as one row.
        let rows = charge.refunds.isEmpty ? [(reference: charge.id, amount: excess)] : rest.refunds
        for row in rows where row.amount > 0 && row.amount <= excess {
            guard let parts = Self.certainParts(of: row.amount, in: open, excess, refunds),
                let order = books.orders[payments[0].order]
            else { continue }
            let paid = Payout(
                sum: order.money(row.amount), order: order.id, reference: row.reference,
                seller: seller(of: payments[0]))
            for part in parts {
                let step = Step.confirmRefund(part.id, paid)
                add(blocking: Line(id: charge.id, charge: charge, order: order, step: step))
                open.removeAll { $0.id == part.id }
            }
            excess -= row.amount
        }
        if open.contains(where: { $0.amount <= excess }) {
            let finding = Finding.charge(.refundedForUnknownRefund(excess))
            let order = books.orders[payments[0].order]
            add(blocking: Line(id: charge.id, charge: charge, order: order, finding: finding))
        }
        explain(excess, of: charge, payments)
        guard charge.isOwn, unbooked > charge.refunded else { return }
        let finding = Finding.charge(.partWithoutOrder(unbooked - charge.refunded))
        lines.append(Line(id: charge.id, charge: charge, finding: finding))
    }

    /// The open refunds that a row of the export stands for. Nil if it may as well be another
    /// person's refund, or one whose payout has failed.
    /// - Parameter excess: the sum of the rows that the ledger lacks, including this one.
    private static func certainParts(
        of amount: Int64, in open: [OrderState.OpenRefund], _ excess: Int64,
        _ known: [ClusterBooks.PaymentRefund]
    ) -> [OrderState.OpenRefund]? {
        let failed = Set(known.filter(\.hasFailed).map(\.id))
        let found = parts(of: amount, in: open.filter { !failed.contains($0.id) })
        guard open.sum(\.amount) > excess else { return found }
        for part in found ?? [] {
            let others = open.filter {
                failed.contains($0.id) || !$0.creditor.isSamePerson(as: part.creditor)
            }
            if parts(of: amount, in: others) != nil { return nil }
        }
        return found
    }

    /// Handles money whose order isn't sold again.
    ///
    /// A lost order of 90 EUR was cancelled with a fee of 10 EUR. If the export shows no refund,
    /// the line says to refund 80 EUR.
    private mutating func compareLostCharge(_ charge: Charge, _ history: OrderHistory?) {
        guard charge.amount > charge.refunded else { return }
        var line = Line(id: charge.id, charge: charge, order: history?.last.order)
        guard let history, let order = line.order else {
            line.finding = .charge(.chargeWithoutOrder)
            return lines.append(line)
        }
        let refunds = history.record.refunds.filter {
            charge.isOwn || charge.names.contains($0.payment)
        }
        // `compareUnpaidRefunds` has a line for each of a seller's refunds.
        guard !refunds.contains(where: \.isExternal) else { return }
        let disputes = disputes(of: history).map(\.dispute)
        let chargedBack = disputes.filter { $0.status == .lost }.sum(\.amount)
        let paidOut = refunds.filter { refund in
            refund.isByHand && refund.status == .succeeded
                && !disputes.contains { $0.id == refund.reference }
        }
        let due = min(charge.amount, refunds.filter { !$0.isRenewed }.sum(\.amount))
        // Money can have gone back in three ways: by chargeback, by hand, or through the provider.
        let owed = due &- chargedBack &- paidOut.sum(\.amount) &- charge.refunded
        if owed > 0 {
            line.finding = .charge(
                .refundDue(owed, isDisputed: disputes.contains { $0.status == .open }))
        } else if order.seats.isEmpty, history.successors.isEmpty, refunds.isEmpty,
            order.status == .failed || order.refunded != 0, chargedBack < charge.amount
        {
            // The order has ended, but no refund is recorded. An order with a `refunded` of 0 is
            // left out, because its seller has kept all of the money as a fee.
            line.finding = .charge(.cancelledWithoutRefund)
        } else {
            return
        }
        lines.append(line)
    }
}
