import CommandSupport

/// After a restore, finds the money that has moved without the cluster knowing: disputes, and
/// refunds that were paid. Each finding becomes a line of the report (see `Comparison`).
///
/// A *payout* is a refund that staff have paid by hand. A *family* is an order together with the
/// orders that exchanges link it to, which share its payments. An order is *unsettled* while it has
/// a line that must be carried out first. An `OrderHistory` has the shop's records of one order,
/// and its `current` is the cluster's order, if there is one.
extension Comparison {
    /// The most partial sums that `parts(of:in:)` tries. Their number doubles with each open
    /// refund.
    private static let sumsMax = 10_000

    /// Repeats lost news about disputes. A provider reports a dispute only once, and nodes never
    /// ask for it.
    ///
    /// For example, if the records show that the shop has lost a dispute which the cluster still
    /// has as open, the step records the loss.
    mutating func compareDisputes(of history: OrderHistory) {
        let order = history.last.order
        for (id, dispute) in disputes(of: history) {
            guard let payment = payment(id, of: history) else {
                // The payment is lost too, so the dispute can't be recorded. Warn about it instead.
                guard dispute.status != .won else { continue }
                let finding = Finding.money(.disputeOfLostPayment(dispute))
                lines.append(Line(id: dispute.id, order: order, finding: finding))
                continue
            }
            // Add only one line for a dispute. It can come up twice, because a reissued order also
            // shows the payments of the order that it replaces.
            let known = payment.disputes.first { $0.id == dispute.id }
            guard dispute.status.isLater(than: known?.status),
                let paid = books.orders[payment.order],
                !lines.contains(where: { $0.id == dispute.id })
            else { continue }
            if payment.method == .cash, known == nil {
                // Earlier versions have accepted such a dispute, but a new one is refused now.
                lines.append(
                    Line(id: dispute.id, order: paid, finding: .money(.disputeOfCash(dispute))))
                continue
            }
            let step: Step =
                payment.isExternal
                ? .recordSellersDispute(payment: payment.id, dispute)
                : .recordDispute(paid, payment: id, dispute)
            // The dispute would cover a refund that was paid before it, so that payout comes first.
            let earlier = payouts(of: history).filter { payout in
                guard let closedAt = history.record.disputeClosedAt else { return false }
                return payout.payment == id && payout.stamp < closedAt
                    && !payment.refunds.contains { $0.paidAs == payout.reference }
            }
            if payment.isExternal, !earlier.isEmpty {
                waitingDisputes[history.id] = earlier.map(\.reference)
                lines.append(Line(id: dispute.id, order: paid, step: step, waits: true))
                continue
            }
            add(blocking: Line(id: dispute.id, order: paid, step: step))
            disputedFamilies.insert(family(of: paid.id))
        }
    }

    /// The disputes of the order's own payments, each as far as it has gone.
    func disputes(of history: OrderHistory) -> [(payment: String, dispute: Dispute)] {
        var latest: [String: (payment: String, dispute: Dispute)] = [:]
        for order in history.record.snapshots.map(\.order) where order.exchange?.isReissue != true {
            for payment in order.payments {
                for new in payment.disputes
                where new.status.isLater(than: latest[new.id]?.dispute.status) {
                    latest[new.id] = (payment.id, new)
                }
            }
        }
        plant(.disputeForgotten) { latest = [:] }
        return latest.sorted { $0.key < $1.key }.map(\.value)
    }

    // MARK: payouts

    /// Closes the refunds that a person has paid. No provider remembers them, so a restored cluster
    /// would have them paid again.
    ///
    /// The records show a payout of 15 EUR as P-1. If the cluster owes the same person 15 EUR, that
    /// refund is confirmed as P-1. If it has the refund as paid with P-2, money has moved twice.
    mutating func comparePayouts(of ordered: [OrderHistory]) {
        let byFamily = Dictionary(grouping: ordered) { family(of: $0.id) }
        for (family, members) in byFamily.sorted(by: { $0.key < $1.key }) {
            let orders = families[family] ?? []
            let known = orders.flatMap { books.paymentsByOrder[$0.id] ?? [] }.flatMap(\.refunds)
            var open = orders.flatMap(\.openRefunds).filter { $0.isPayout || $0.pendingAs != nil }
            let isSettled =
                !unsettledFamilies.contains(family) && !orders.contains(where: \.hasRefundInTransit)
            let payouts = members.flatMap { history in
                self.payouts(of: history).map { ($0, history) }
            }
            var lost = lostPayouts(among: payouts, known)
            plant(.payoutForgotten) { lost = [] }
            // A refund's id is derived from what is refunded, so a repeated refund often has the
            // same id. Those are matched first.
            lost.removeAll { payout, history in
                if waitingDisputes[history.id]?.contains(payout.reference) == false { return true }
                let owed = refunds(among: open, for: payout, of: history)
                // A change shows the whole refund, even if a dispute has left only a part to pay.
                let own = payment(payout.payment, of: history)?.refunds ?? []
                let reduced = owed.first { rest in
                    rest.amount < payout.amount
                        && own.contains { $0.id == rest.id && $0.amount == payout.amount }
                }
                let isClear = isSettled && !owed.contains { $0.amount == payout.amount }
                let same = owed.first { $0.id == payout.id } ?? (isClear ? reduced : nil)
                guard let same else { return false }
                open.removeAll { $0.id == same.id }
                confirmPayout(payout, of: history, as: [same])
                return true
            }
            for (payout, history) in lost {
                // Find open refunds that add up to the payout, preferably of the order's own
                // payments. While the family is unsettled, more refunds may become due, so only a
                // single refund of the same amount counts. If the cluster has the payout's own
                // refund, another step may reopen it, so no other refund counts yet.
                let hasOwn = known.contains { $0.id == payout.id }
                let own = currentPayments(of: history).flatMap(\.refunds)
                let owed = refunds(among: open, for: payout, of: history)
                let ofPayment = owed.filter { refund in own.contains { $0.id == refund.id } }
                let parts =
                    isSettled
                    ? Self.parts(of: payout.amount, in: ofPayment)
                        ?? Self.parts(of: payout.amount, in: owed)
                    : ofPayment.first { $0.amount == payout.amount && !hasOwn }.map { [$0] }
                open.removeAll { refund in parts?.contains { $0.id == refund.id } == true }
                if parts != nil || !isSettled {
                    confirmPayout(payout, of: history, as: parts ?? [])
                } else if let order = history.current, !isPartial(order, of: history) {
                    reportSurplus(payout, of: history, known)
                }
            }
            for history in members { compareUnpaidRefunds(of: history, hasOpen: !open.isEmpty) }
        }
    }

    /// The open refunds that the payout may stand for. Money that has bought nothing goes back to
    /// its own charge, and a pending payout ends only under its own reference.
    private func refunds(
        among open: [OrderState.OpenRefund], for payout: Refund, of history: OrderHistory
    ) -> [OrderState.OpenRefund] {
        open.filter { refund in
            guard refund.pendingAs ?? payout.reference == payout.reference else { return false }
            for unused in history.unusedPayments {
                let own = payment(unused.id, of: history)?.refunds ?? []
                if own.contains(where: { $0.id == refund.id }) != (unused.id == payout.payment) {
                    return false
                }
                if unused.id == payout.payment { return true }
            }
            return payout.creditor?.isSamePerson(as: refund.creditor) ?? true
        }
    }

    /// The payments of the cluster's order. Empty if the order is still lost.
    func currentPayments(of history: OrderHistory) -> [ClusterBooks.Payment] {
        history.current.flatMap { books.paymentsByOrder[$0.id] } ?? []
    }

    /// The refunds that reached the buyer, and that the cluster's provider won't report. These
    /// include the provider's refunds of a lost payment, which the repair books as a seller's.
    private func payouts(of history: OrderHistory) -> [Refund] {
        let disputes = disputes(of: history).map(\.dispute)
        let isOrWillBeBooked = history.current != nil || unsettled.contains(history.id)
        return history.record.settledRefunds.filter { refund in
            // A lost dispute settles a refund, with its own id as the reference.
            let dispute = disputes.first { $0.id == refund.reference.nonEmpty }
            let clusterHasPayment = payment(refund.payment, of: history) != nil
            return clusterHasPayment
                ? refund.isByHand && dispute == nil
                : isOrWillBeBooked && refund.isForSeats && dispute?.status != .won
        }
    }

    /// Returns the payouts that the cluster lacks, each reduced to the missing amount. A repeated
    /// cancellation may give a refund another id, split it, or merge it with others. So a later
    /// payout with the same reference stands for a lost one, unless both were made between the same
    /// two restores.
    ///
    /// If the records show 30 EUR paid out as P-1, and an earlier repair has confirmed 20 EUR as
    /// P-1, the result is that payout with 10 EUR.
    private func lostPayouts(
        among payouts: [(refund: Refund, history: OrderHistory)],
        _ known: [ClusterBooks.PaymentRefund]
    ) -> [(refund: Refund, history: OrderHistory)] {
        // A refund that the cluster has as paid isn't lost, unless it has another reference there.
        var lost = payouts.filter { payout, _ in
            !known.contains {
                $0.id == payout.id && $0.settledAt != nil
                    && ($0.reference == payout.reference || $0.reference.isEmpty)
            }
        }.sorted { $0.refund.stamp < $1.refund.stamp }
        // What later payouts have paid beyond the lost payouts with their reference. If a person
        // has merged refunds under one reference, this covers the others too.
        var surplus: Int64 = 0
        func subtract(_ amount: Int64, where isRepeated: (Refund) -> Bool) {
            let alike = lost.indices.filter { isRepeated(lost[$0].refund) }
            var rest = amount
            // Reduce the payouts of exactly this amount first.
            for index in alike.filter({ lost[$0].refund.amount == amount }) + alike {
                let part = min(rest, lost[index].refund.amount)
                lost[index].refund.amount -= part
                rest -= part
            }
            if !alike.isEmpty { surplus &+= rest }
        }
        // Subtract the repetitions that an earlier repair has made, and that were lost again.
        // Stamps have different values of `history` if a restore lies between them.
        for later in lost.map(\.refund) {
            subtract(later.amount) {
                $0.reference == later.reference && $0.stamp < later.stamp
                    && $0.stamp.history != later.stamp.history
            }
        }
        // Subtract the repetitions that the cluster has.
        for later in known {
            guard let settledAt = later.settledAt else { continue }
            let recorded = payouts.first {
                $0.refund.id == later.id && $0.refund.reference == later.reference
            }
            subtract(later.amount) { payout in
                if let recorded, recorded.refund.stamp.history == payout.stamp.history {
                    return false
                }
                return payout.reference == later.reference
                    && (feed.recent.contains(later.id) || settledAt >= payout.stamp.at)
            }
        }
        return surplus >= lost.sum(\.refund.amount) ? [] : lost.filter { $0.refund.amount > 0 }
    }

    /// The fewest open refunds that add up to the amount. Nil if none do.
    static func parts(
        of amount: Int64, in open: [OrderState.OpenRefund]
    ) -> [OrderState.OpenRefund]? {
        // For each sum that can be reached, the fewest refunds that reach it.
        var sums: [Int64: [OrderState.OpenRefund]] = [0: []]
        for refund in open where sums.count < sumsMax {
            for (sum, parts) in sums where sum + refund.amount <= amount {
                let newSum = sum + refund.amount
                let fewestSoFar = sums[newSum]?.count ?? .max
                if parts.count + 1 < fewestSoFar { sums[newSum] = parts + [refund] }
            }
        }
        return sums[amount]
    }

    /// Adds the lines that mark a lost payout as paid.
    /// - Parameter parts: the cluster's open refunds that stand for it. Empty if none is due yet.
    private mutating func confirmPayout(
        _ payout: Refund, of history: OrderHistory, as parts: [OrderState.OpenRefund]
    ) {
        let order = history.current ?? history.last.order
        var paid = Payout(
            sum: order.money(payout.amount), order: order.id, reference: payout.reference,
            method: payout.method, toWhom: payout.toWhom)
        let payment = payment(payout.payment, of: history)
        if payout.method == nil || payout.method == payment?.method?.description {
            paid.seller = seller(of: payment)
        }
        // If the order is lost or its event was cancelled, that already has a line. The payout then
        // gets no line of its own.
        if parts.isEmpty, cancelledFamilies.contains(family(of: order.id)) {
            let event = histories[origin(of: payout.beneficiary)]?.last.order.event ?? order.event
            cancelledPayouts[event, default: 0] += 1
        } else if parts.isEmpty, history.current != nil {
            lines.append(Line(id: payout.id, order: order, finding: .money(.payoutNotDueYet(paid))))
        }
        for part in parts {
            paid.isPending = part.pendingAs != nil
            add(blocking: Line(id: payout.id, order: order, step: .confirmRefund(part.id, paid)))
        }
    }

    /// Reports a payout for which the cluster owes nothing, because it may have been paid twice.
    private mutating func reportSurplus(
        _ payout: Refund, of history: OrderHistory, _ known: [ClusterBooks.PaymentRefund]
    ) {
        guard let order = history.current else { return }
        let others = known.filter {
            $0.settledAt != nil && $0.reference != payout.reference
                && ($0.id == payout.id || $0.amount == payout.amount)
        }
        let other = others.first { $0.id == payout.id } ?? others.last
        let finding = Finding.money(.surplusPayout(payout, alsoPaidAs: other?.reference))
        add(blocking: Line(id: payout.id, order: order, finding: finding))
    }

    /// Reports refunds that were still unpaid in the shop's records, and that the cluster won't pay
    /// by itself.
    /// - Parameter hasOpen: whether the cluster lists a payout for the order's family.
    private mutating func compareUnpaidRefunds(of history: OrderHistory, hasOpen: Bool) {
        let order = history.last.order
        guard !unsettled.contains(history.id) else { return }
        for refund in history.record.refunds where refund.status != .succeeded {
            if history.pendingPayouts.contains(where: { $0.id == refund.id }) { continue }
            let payment = payment(refund.payment, of: history)
            let isRepeated = history.current != nil && refund.isForSeats
            var finding: Finding?
            if let creditor = refund.creditor, let open = openRefund(refund.id, of: history),
                open.creditor.user != creditor.user
            {
                finding = .money(.otherCreditor(refund, recorded: creditor, current: open.creditor))
            } else if let known = payment?.refunds.first(where: { $0.id == refund.id }) {
                // Report a refund that the cluster has as paid, if the restore has lost its
                // failure.
                guard refund.status == .failed, known.settledAt != nil,
                    feed.hasLost(refund.stamp, of: refund.id),
                    !feed.recent.contains(refund.id)
                        || known.reference == refund.reference
                else { continue }
                finding = .money(.refundFailed(refund))
            } else if payment != nil
                || history.record.settledRefunds.contains(where: {
                    $0.id == refund.id
                })
            {
                // The cluster has the payment and can refund it, or the refund was paid before.
                continue
            } else if let unused = history.unusedPayments.first(where: { $0.id == refund.payment })
            {
                finding = .money(.unusedMoneyDue(refund, charge: unused.reference ?? ""))
            } else if refund.isExternal, !isRepeated {
                finding = .money(.payoutDue(refund))
            } else if !refund.isByHand, charge(of: history.booking.order) == nil,
                !isRepeated || hasOpen
            {
                finding = .money(.providersRefundUnknown(refund))
            }
            plant(.dueRefundUntold) { finding = nil }
            if let finding { lines.append(Line(id: refund.id, order: order, finding: finding)) }
        }
    }
}
