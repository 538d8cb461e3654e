import Primitives

/// The life of a refund. It is `due` from the command that creates it, and `confirmed` once the
/// buyer has the money. The money can reach the buyer in three ways: the provider refunds it, a
/// person pays it out, or the buyer's bank takes it back in a dispute that the shop loses. A refund
/// *bounces* if the provider reports a failure after it has confirmed the refund.
///
/// For example, a cancellation makes 40 EUR due, and the provider confirms the refund. A week later
/// it reports that the buyer's card is closed. The refund is due again, and the ledger shows that
/// 40 EUR have come back. A till then pays the buyer in cash, which confirms the refund for good.
extension EventShard {
    /// Records that a captured amount is due back. An amount of zero makes no refund.
    /// - Parameter beneficiary: the order whose seats it is for. Nil if it has paid for no seats.
    mutating func oweRefund(
        _ id: RefundID, of payment: PaymentIndex, _ amount: Int64, _ reason: RefundReason,
        to beneficiary: OrderIndex? = nil, at now: WallTime
    ) {
        guard amount > 0 else { return }
        var row = RefundRow(
            number: refunds.endIndex.number, id: id, paymentNumber: payment.number, amount: amount,
            status: .due, reason: reason.rawValue, createdAt: now, settledAt: nil, reference: "")
        // An order gets `terms` when its payments begin to hold money for another order, in an
        // exchange. Without terms, they only refund its own seats, so the row needn't name the
        // order.
        let payer = orderIndex(ofPayment: payment)
        if level.keepsLedger, orders[payer].row.terms != nil {
            row.beneficiary = beneficiary?.number
        }
        // Late money for a cancelled order has the same `reason` as a cancellation, so it could be
        // mistaken for a refund of the orders that have replaced its seats.
        if level.namesOrderOfLateMoney, beneficiary == nil, !row.isSurplus {
            row.beneficiary = payer.number
            plant(.lateMoneyUnnamed) { row.beneficiary = nil }
        }
        owe(row, at: now)
    }

    /// Stores a new due refund, and tells the feed about it.
    mutating func owe(_ row: RefundRow, at now: WallTime) {
        let index = refunds.endIndex
        let payment = row.paymentIndex
        let order = orderIndex(ofPayment: payment)
        changeMoney(ofOrder: order) { $0.insert(row) }
        recordRefund(index)
        // After an exchange between events, the old event's payment has the money. The refund is
        // *passed on* to that event, which then does the rest.
        if needsPassingOn(refunds[index].row) { return }
        appendToFeed(.refundDue, ofOrder: order, subject: index.number, at: now)
        confirmChargedBack(ofPayment: payment, at: now)
        // If a lost dispute has given the buyer a part of the money, the provider would still
        // refund all of it. So the refund is marked as failed, and a person pays the rest. A seller
        // only pays the rest anyway.
        if level.relaysProviders, payments[payment].row.provider == PaymentRow.external { return }
        if level.keepsLedger, let rest = openRefund(index)?.amount, rest < row.amount {
            let report = ObserveRefund(refund: row.id, reference: "", status: .failed)
            _ = performRefundReport(report, index, at: now)
        }
    }

    /// Confirms the due refunds whose money the buyer has through a lost dispute.
    mutating func confirmChargedBack(ofPayment payment: PaymentIndex, at now: WallTime) {
        let disputes = payments[payment].row.disputes
        guard level.keepsLedger,
            let lost = disputes.last(where: { $0.status == .lost })
                ?? (level.reversesDisputes ? disputes.last : nil)
        else { return }
        for index in payments[payment].refunds where refunds[index].row.status == .due {
            if refunds[index].row.amountOnItsWay > 0 { continue }
            // `openRefund` is nil if nothing is left to pay. Disputes cover the oldest refunds
            // first, so the loop ends at the first refund that isn't fully covered.
            guard openRefund(index) == nil else { return }
            post(nil, to: payment) { $0.settle(refund: index, lost.reference, at: now) }
        }
    }

    /// Decides whether a report changes the refund. Once the provider has reported a failure, its
    /// further reports are ignored, and only a person can confirm the refund. Otherwise a late
    /// message from the provider could be mistaken for that person's payout.
    func decideRefundReport(_ command: ObserveRefund) -> Decision<RefundIndex> {
        guard let index = refundIndex(command.refund) else { return .refuse(.notFound(.refund)) }
        let row = refunds[index].row
        if isWrongClaim(command, index) { return .refuse(.feature(.notSameMoney)) }
        if isAboutPayouts(command, of: row) { return decidePayout(command, index) }
        if level.refusesSecondPayouts, isSecondPayout(command, of: row) {
            return .refuse(.refundPaid)
        }
        if let refusal = refusal(ofPayout: command, index) { return .refuse(refusal) }
        let changesRefund =
            switch command.status {
            case .succeeded:
                row.failedAt == nil
                    && (row.status == .due
                        || isSettledWithoutProvider(row) && !hasMovement(.refund, row))
            case .failed: row.failedAt == nil
            // This report names a lost dispute. It only confirms the refund if the dispute has
            // covered all of it.
            case .paidOut where level.keepsLedger && isLost(command.reference, row):
                row.status == .due && openRefund(index) == nil
            // If a dispute was lost between a payout and its report, the refund is already
            // confirmed, but the payout must still be recorded.
            case .paidOut:
                row.status == .due
                    || isSettledWithoutProvider(row) && !hasMovement(.payout, row)
                        && command.reference != row.reference
            case .delayed:
                row.status == .due && row.failedAt == nil && row.wait ?? .provider != command.wait
            }
        return changesRefund ? .perform(index) : .answer(outcome(of: command, row, .replayed))
    }

    /// Whether `Payouts.swift` has the rules for this report.
    private func isAboutPayouts(_ report: ObserveRefund, of row: RefundRow) -> Bool {
        report.payoutStatus != nil
            || report.status == .paidOut && !row.payouts.isEmpty && !isLost(report.reference, row)
    }

    /// Refuses a payout of another amount than is owed, because a till's list may be out of date.
    /// For example, the list shows 40.00, but a lost dispute has since given the buyer 10.00. The
    /// till is then told that 30.00 is owed.
    private func refusal(ofPayout report: ObserveRefund, _ index: RefundIndex) -> Refusal? {
        // A planted bug, which only the simulator can switch on.
        if Mutant.payoutAmountIgnored.isPlanted { return nil }
        let row = refunds[index].row
        guard let expected = report.expectedAmount, !hasMovement(.payout, row) else { return nil }
        let owed = openRefund(index)?.amount
        return owed == expected
            ? nil : .amountChanged(owed ?? 0, currency(ofPayment: row.paymentIndex))
    }

    private func outcome(of report: ObserveRefund, _ row: RefundRow, _ replay: Replay) -> Outcome {
        guard report.status == .paidOut else { return .done }
        return .paidOut(amount: -(movement(.payout, of: row)?.amount ?? 0), replay)
    }

    /// Whether the refund was already paid out by somebody else. It is false if the report only
    /// repeats the first payout's report. Box office tills that share an API key are told apart by
    /// their references.
    private func isSecondPayout(_ report: ObserveRefund, of row: RefundRow) -> Bool {
        if Mutant.paidOutTwice.isPlanted { return false }
        guard report.status == .paidOut, let requestingKey, let first = recordedPayout(of: row)
        else { return false }
        if !first.isReported(by: requestingKey) { return true }
        return !first.reference.isEmpty && !report.reference.isEmpty
            && !first.reference.hasSameUTF8(as: report.reference)
    }

    mutating func performRefundReport(
        _ command: ObserveRefund, _ index: RefundIndex, at now: WallTime
    ) -> Outcome {
        defer { followReview(ofRefund: index) }
        let row = refunds[index].row
        if isAboutPayouts(command, of: row) { return performPayout(command, index, at: now) }
        let isSettled = isSettledWithoutProvider(row)
        let money = movement(for: command, index, at: now)
        // `post` makes the change, and adds `money` to the ledger.
        post(money, to: row.paymentIndex) { shard in
            switch command.status {
            case .delayed: shard.updateRefund(index) { $0.wait = command.wait }
            case .succeeded where isSettled, .paidOut where isSettled: break
            case .succeeded, .paidOut: shard.settle(refund: index, command.reference, at: now)
            case .failed where isSettled: shard.updateRefund(index) { $0.failedAt = now }
            case .failed:
                shard.updateRefund(index) { row in
                    row.status = .due
                    row.settledAt = nil
                    row.failedAt = now
                    row.reference = command.reference
                    row.wait = command.wait
                }
                shard.appendToFeed(.refundFailed, ofRefund: index, at: now)
            }
        }
        if let method = command.method { updateRefund(index) { $0.payoutMethod = method } }
        if isSettled, let money { confirmRenewals(of: row, upTo: -money.amount, at: now) }
        if command.status == .failed { confirmIfPaidOtherwise(row, at: now) }
        confirmChargedBack(ofPayment: row.paymentIndex, at: now)
        return outcome(of: command, row, .first)
    }

    /// Confirms the *renewals* of a refund that was paid after all. A renewal is a new refund that
    /// owes the same money again, because a lost dispute had settled the old refund, and was then
    /// won.
    mutating func confirmRenewals(of row: RefundRow, upTo paid: Int64, at now: WallTime) {
        if Mutant.renewalPaidAgain.isPlanted { return }
        guard level.confirmsRenewals, row.renewed > 0 else { return }
        var left = paid
        for index in payments[row.paymentIndex].refunds {
            let renewal = refunds[index].row
            // All renewals of a refund name the first one as their `original`.
            guard renewal.original == row.original ?? row.number, renewal.status == .due,
                renewal.netAmount <= left, renewal.amountOnItsWay == 0
            else { continue }
            left -= renewal.netAmount
            post(nil, to: row.paymentIndex) { $0.settle(refund: index, row.reference, at: now) }
        }
    }

    /// Confirms a renewal that has failed, if the buyer had got its money twice. For example, the
    /// provider makes the renewal, a till pays out the original, and then the renewal bounces.
    mutating func confirmIfPaidOtherwise(_ renewal: RefundRow, at now: WallTime) {
        guard level.countsExcessPayouts, let original = renewal.original else { return }
        let payment = payments[renewal.paymentIndex]
        let movements = movements(ofPayment: renewal.paymentIndex)
        func excess(_ rows: [RefundRow]) -> Int64 {
            rows.reduce(0) { $0 - movements.total(of: $1) - ($1.status == .due ? 0 : $1.netAmount) }
        }
        let all = payment.refunds.map { refunds[$0].row }
        let sameDebt = all.filter { $0.original ?? $0.number == original }
        // The payment's other refunds may have used the excess up.
        let paid = min(excess(sameDebt), excess(all) + payment.row.lostAmount)
        if paid > 0, let first = sameDebt.first { confirmRenewals(of: first, upTo: paid, at: now) }
    }

    /// The *movement*, or item in the ledger, for the money that moves with this report. Nil if
    /// none moves.
    private func movement(
        for command: ObserveRefund, _ index: RefundIndex, at now: WallTime
    ) -> Movement? {
        let row = refunds[index].row
        let payment = payments[row.paymentIndex].row
        var movement = Movement(at: now, reference: command.reference, refund: row.number)
        switch command.status {
        case .succeeded where !needsPassingOn(row):
            (movement.kind, movement.amount) = (.refund, -row.amount)
        case .failed where hasMovement(.refund, row):
            if Mutant.bounceNotPosted.isPlanted { return nil }
            (movement.kind, movement.amount) = (.refundReturned, row.amount)
        case .paidOut where !payment.hasDispute(command.reference):
            let amount = openRefund(index)?.amount ?? amountBeforeLastDispute(of: row)
            (movement.kind, movement.amount) = (.payout, -amount)
            movement.seller = requestingKey == payment.seller ? nil : requestingKey
        case .succeeded, .failed, .paidOut, .delayed: return nil
        }
        return movement
    }

    /// Whether the refund's payment has a lost dispute with this reference.
    private func isLost(_ dispute: String, _ row: RefundRow) -> Bool {
        payments[row.paymentIndex].row.disputes.contains {
            $0.reference == dispute && $0.status == .lost
        }
    }

    /// What a person was told to pay out, before a dispute settled the refund.
    func amountBeforeLastDispute(of row: RefundRow) -> Int64 {
        let rest = payments[row.paymentIndex].row.disputes
            .filter { $0.status == .lost && $0.reference != row.reference }
            .reduce(row.amount) { max(0, $0 - max(0, $1.amount)) }
        return rest > 0 ? rest : row.amount
    }

    /// Whether the refund is confirmed, but by a person's payout or a lost dispute, and not by the
    /// provider. The provider may still be working on the refund, and its reports then only concern
    /// the ledger.
    func isSettledWithoutProvider(_ row: RefundRow) -> Bool {
        level.keepsLedger && row.status == .confirmed && !needsPassingOn(row)
            && (hasMovement(.payout, row) || hasMovement(.refundReturned, row)
                || !hasMovement(.refund, row))
    }

    private func hasMovement(_ kind: Movement.Kind, _ row: RefundRow) -> Bool {
        movement(kind, of: row) != nil
    }

    func movement(_ kind: Movement.Kind, of row: RefundRow) -> Movement? {
        movements(ofPayment: row.paymentIndex).first { $0.refund == row.number && $0.kind == kind }
    }

    mutating func settle(refund index: RefundIndex, _ reference: String, at now: WallTime) {
        updateRefund(index) { row in
            row.status = .confirmed
            row.settledAt = now
            row.reference = reference
            row.wait = nil
        }
        appendToFeed(.refundSucceeded, ofRefund: index, at: now)
    }

    mutating func appendToFeed(
        _ kind: FeedKind, ofRefund index: RefundIndex, at now: WallTime
    ) {
        let row = refunds[index].row
        if needsPassingOn(row) { return }
        appendToFeed(
            kind, ofOrder: orderIndex(ofPayment: row.paymentIndex), subject: row.number, at: now)
    }
}
