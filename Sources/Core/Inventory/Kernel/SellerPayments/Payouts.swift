import Primitives

// A *payout* is a seller's attempt to pay a refund, in cash or through a provider of their own. A
// refund has at most one payout that hasn't failed, so nobody can pay it twice.
//
// For example, a shop reports `pending` for 40 EUR, asks its provider, and reports `succeeded`. A
// week later the money comes back, and the shop reports `failed`. The refund is due again, and
// staff pay it by transfer, with a new reference. A late `succeeded` for the first changes nothing.

/// An attempt to pay a refund. Its reference identifies it within that refund.
package struct Payout: Hashable, Sendable {
    /// A payout only moves forward through these. Raw values are those in the database column.
    package enum Status: String, CaseIterable, Comparable, Sendable, FieldValue {
        case pending, succeeded, failed
        package static var blank: Status { .pending }
        package static func < (a: Status, b: Status) -> Bool {
            a != b && (a == .pending || b == .failed)
        }
    }

    package var reference = ""
    package var status = Status.pending
    /// In minor units. The first report fixes it.
    package var amount: Int64 = 0
    /// Nil if it is the payment's method.
    package var method: String?
    /// The API key of the first report, if that is known.
    var key: String?

    /// The limit for one refund. One more may be reported as `succeeded`, which settles the refund.
    static let countMax = 16

    func isReported(by other: String?) -> Bool {
        guard let key, let other else { return true }
        return Owner(key).name.hasSameUTF8(as: Owner(other).name)
    }
}

extension Payout: FieldValue {
    package static var blank: Self { Self() }
    package mutating func visit<V: FieldVisitor>(
        _: StaticString, _ visitor: inout V
    ) throws(V.Failure) {
        try visitor.field("reference", &reference)
        try visitor.field("status", &status)
        try visitor.field("amount", &amount)
        try visitor.field("method", &method)
        try visitor.field("seller", &key)
    }
}

extension [Payout] {
    func first(named reference: String) -> Payout? {
        first { $0.reference.hasSameUTF8(as: reference) }
    }

    /// The payout that a report is about. Nil if the report begins a new one. A report without a
    /// status also repeats the payout that has succeeded if either of the two has no reference.
    fileprivate func index(for report: ObserveRefund) -> Int? {
        if let same = firstIndex(where: { $0.reference.hasSameUTF8(as: report.reference) }) {
            return same
        }
        guard report.payoutStatus == nil else { return nil }
        return firstIndex {
            $0.status == .succeeded && ($0.reference.isEmpty || report.reference.isEmpty)
        }
    }
}

extension RefundRow {
    var pendingPayout: Payout? { payouts.last?.status == .pending ? payouts.last : nil }

    /// The money of a pending payout, or 0. It may arrive at any time, so a dispute must neither
    /// cover it nor make it due again.
    var amountOnItsWay: Int64 {
        // A planted bug, which only the simulator can switch on.
        if Mutant.pendingPayoutCovered.isPlanted { return 0 }
        return pendingPayout?.amount ?? 0
    }
}

/// A payout as its reporter sees it.
package struct PayoutView: Hashable, Sendable {
    package var status: Payout.Status
    package var amount: Int64
    package var currency: String
    /// The sum of the payment's other payouts that its provider should know. If the provider has
    /// refunded more, somebody has done so there, and this payout could pay the buyer twice.
    package var otherPayouts: Int64
    package init(status: Payout.Status, amount: Int64, currency: String, otherPayouts: Int64) {
        self.status = status
        self.amount = amount
        self.currency = currency
        self.otherPayouts = otherPayouts
    }
}

extension Inventory {
    /// The sum of the payment's payouts that a person may have made at its provider. Those that
    /// have failed, or went another way such as a transfer, don't count.
    package func payoutTotal(of id: PaymentID) -> Int64 {
        read(id.shard) { shard in
            shard.paymentIndex(id).map { index in
                let ownWays = [nil, "card", shard.payments[index].row.provider]
                return shard.payments[index].refunds.flatMap(shard.payouts)
                    .filter { $0.status != .failed && ownWays.contains($0.method) }
                    .reduce(0) { $0 + $1.amount }
            }
        } ?? 0
    }
}

extension EventShard {
    /// The refund's payouts, oldest first.
    func payouts(ofRefund index: RefundIndex) -> [Payout] {
        let row = refunds[index].row
        return row.payouts.isEmpty ? recordedPayout(of: row).map { [$0] } ?? [] : row.payouts
    }

    /// The first payout in the ledger. Unless it is reported with a status, it has no other record.
    func recordedPayout(of row: RefundRow) -> Payout? {
        movement(.payout, of: row).map {
            // A movement only names its API key if that isn't the payment's seller.
            Payout(
                reference: $0.reference, status: .succeeded, amount: -$0.amount,
                method: row.payoutMethod ?? $0.formerMethod,
                key: $0.seller ?? payments[row.paymentIndex].row.seller)
        }
    }

    /// Whether the movement is a payout that has failed since, or the return of its money.
    func isOfFailedPayout(_ movement: Movement) -> Bool {
        let index = RefundIndex(number: movement.refund)
        return refunds.contains(index)
            && refunds[index].row.payouts.first(named: movement.reference)?.status == .failed
    }

    func decidePayout(_ report: ObserveRefund, _ index: RefundIndex) -> Decision<RefundIndex> {
        // No list shows a forgotten event's debts, unless they are for another event's order.
        let row = refunds[index].row
        let event = orders[orderIndex(ofPayment: row.paymentIndex)].row.eventIndex
        guard isKnown(event: event) || row.status == .due || originalRequest(behind: index) != nil
        else { return .refuse(.notFound(.refund)) }
        let all = payouts(ofRefund: index)
        guard let slot = all.index(for: report) else {
            return refusal(ofNewPayout: report, after: all, index).map(Decision.refuse)
                ?? .perform(index)
        }
        let known = all[slot]
        let status = report.payoutStatus ?? .succeeded
        // A report without a status asks whether to pay, and its sender pays after any success.
        if report.payoutStatus == nil,
            known.status == .failed || !known.isReported(by: requestingKey)
        {
            return .refuse(.refundPaid)
        }
        var isNews = status > known.status
        plant(.payoutMovesBack) { isNews = status != known.status }
        guard isNews else { return .answer(outcome(of: report, known, index, .replayed)) }
        if status == .succeeded, report.expectedAmount ?? known.amount != known.amount {
            return .refuse(.amountChanged(known.amount, currency(ofPayment: row.paymentIndex)))
        }
        return .perform(index)
    }

    private func refusal(
        ofNewPayout report: ObserveRefund, after earlier: [Payout], _ index: RefundIndex
    ) -> Refusal? {
        let row = refunds[index].row
        let status = report.payoutStatus ?? .succeeded
        var isTaken = earlier.contains { $0.status != .failed }
        plant(.pendingPayoutIgnored) { isTaken = earlier.contains { $0.status == .succeeded } }
        let isMadeByProvider = row.status == .confirmed && !isSettledWithoutProvider(row)
        let countMax = Payout.countMax + (status == .succeeded ? 1 : 0)
        if isTaken || isMadeByProvider || earlier.count >= countMax { return .refundPaid }
        guard status != .failed else { return nil }
        let owed = openRefund(index)?.amount
        if let expected = report.expectedAmount, expected != owed {
            return .amountChanged(owed ?? 0, currency(ofPayment: row.paymentIndex))
        }
        // Money that has gone out is recorded even if a dispute has covered the refund meanwhile.
        guard status == .pending else { return nil }
        var isDisputed = payments[row.paymentIndex].row.isDisputed
        plant(.disputedPayoutBegun) { isDisputed = false }
        if isDisputed { return .feature(.paymentDisputed) }
        return owed == nil ? .refundPaid : nil
    }

    /// - Parameter amount: a new payout's amount, if it isn't what the refund still owes.
    mutating func performPayout(
        _ report: ObserveRefund, _ index: RefundIndex, paying amount: Int64? = nil, at now: WallTime
    ) -> Outcome {
        let row = refunds[index].row
        var all = payouts(ofRefund: index)
        let slot = all.index(for: report) ?? all.count
        let owed = amount ?? openRefund(index)?.amount ?? amountBeforeLastDispute(of: row)
        if slot == all.count {
            all.append(Payout(reference: report.reference, amount: owed, key: requestingKey))
        }
        let wasPaid = all[slot].status == .succeeded
        all[slot].status = report.payoutStatus ?? .succeeded
        // The ledger shows the method, and its past never changes.
        if !wasPaid { all[slot].method = report.method ?? all[slot].method }
        let payout = all[slot]
        let money = movement(for: payout, wasPaid: wasPaid, of: row, at: now)
        post(money, to: row.paymentIndex) { shard in
            shard.follow(payout, wasPaid: wasPaid, index, at: now)
            shard.updateRefund(index) { $0.payouts = all }
        }
        if payout.status == .succeeded, row.status == .confirmed {
            confirmRenewals(of: row, upTo: payout.amount, at: now)
        }
        if payout.status == .failed { confirmIfPaidOtherwise(row, at: now) }
        if payout.status != .pending { renewShortfall(ofPayment: row.paymentIndex, at: now) }
        confirmChargedBack(ofPayment: row.paymentIndex, at: now)
        return outcome(of: report, payout, index, .first)
    }

    /// Gives the refund the state that follows from its payout's new status.
    private mutating func follow(
        _ payout: Payout, wasPaid: Bool, _ index: RefundIndex, at now: WallTime
    ) {
        let row = refunds[index].row
        switch payout.status {
        case .pending: break
        case .succeeded:
            if row.status == .due { settle(refund: index, payout.reference, at: now) }
            updateRefund(index) { $0.payoutMethod = payout.method }
        case .failed:
            // The buyer may have got the money in another way, too, or a renewal may owe it.
            let received = -movements(ofPayment: row.paymentIndex).total(of: row) - payout.amount
            var isOwed = row.status == .due || wasPaid && received < row.netAmount
            plant(.failedPayoutCounts) { isOwed = row.status == .due }
            guard isOwed else { return }
            updateRefund(index) { row in
                row.status = .due
                row.settledAt = nil
                row.failedAt = now
                row.reference = payout.reference
                row.payoutMethod = nil
            }
            appendToFeed(.refundFailed, ofRefund: index, at: now)
        }
    }

    /// The money that moves when a payout gets its present status. Nil if none does.
    private func movement(
        for payout: Payout, wasPaid: Bool, of row: RefundRow, at now: WallTime
    ) -> Movement? {
        guard wasPaid || payout.status == .succeeded else { return nil }
        return Movement(
            kind: wasPaid ? .refundReturned : .payout, at: now,
            amount: wasPaid ? payout.amount : -payout.amount, reference: payout.reference,
            refund: row.number,
            seller: payout.key == payments[row.paymentIndex].row.seller ? nil : payout.key)
    }

    private func outcome(
        of report: ObserveRefund, _ payout: Payout, _ index: RefundIndex, _ replay: Replay
    ) -> Outcome {
        guard report.payoutStatus != nil else { return .paidOut(amount: payout.amount, replay) }
        let payment = refunds[index].row.paymentIndex
        var others = payments[payment].refunds.flatMap { refund in
            payouts(ofRefund: refund).filter { refund != index || $0 != payout }
        }
        if Mutant.otherMethodCounted.isPlanted {
            for slot in others.indices { others[slot].method = nil }
        }
        let method = payments[payment].row.method
        others.removeAll { $0.status == .failed || $0.method?.hasSameUTF8(as: method) == false }
        let view = PayoutView(
            status: payout.status, amount: payout.amount, currency: currency(ofPayment: payment),
            otherPayouts: others.reduce(0) { $0 + $1.amount })
        return .payout(view, replay)
    }
}
