import Inventory
import Primitives
import SaleChecks

// Books what providers, cashiers and shops report about refunds and disputes.
extension Books {
    /// A cashier's or a shop's attempt to pay a refund.
    struct Payout {
        let reference: String
        let cashier: String?
        let amount: Int64
        let entry: LogIndex
        var status: PayoutStatus
        var method: String?

        /// Whether a further report, by this API key and with this reference, means a second payout
        /// rather than a repeat of this one. It does if the key differs, or if both reports have a
        /// reference and these differ.
        func differs(from other: String, by key: String) -> Bool {
            guard let cashier else { return false }
            return cashier != key || Set([other, reference]).subtracting([""]).count > 1
        }
    }

    /// - Parameter owed: the amount that a till was told to pay out.
    mutating func take(
        _ report: ObserveRefund, by cashier: String?, _ owed: Int64?, in entry: LogIndex
    ) {
        guard var refund = refunds[report.refund] else { return }
        switch report.status {
        case .succeeded: refund.isMade = true
        case .failed:
            expect(!refund.isPassedOn, .paidOnce, "two events owe \(refund.debt)")
            refund.hasFailed = true
        case .paidOut:
            let payout = Payout(
                reference: report.reference, cashier: cashier, amount: owed ?? refund.row.amount,
                entry: entry, status: report.payoutStatus ?? .succeeded, method: report.method)
            take(payout, of: &refund, report, owed)
        case .delayed: break
        }
        refunds[report.refund] = refund
        touch(refund.debt.order)
    }

    /// Books a report about a payout that the cluster has accepted.
    private mutating func take(
        _ payout: Payout, of refund: inout Refund, _ report: ObserveRefund, _ owed: Int64?
    ) {
        let live = refund.payouts.first { $0.status != .failed }
        let user = refund.debt.user
        let slot = refund.payouts.firstIndex { $0.reference == report.reference }
        if report.payoutStatus == nil, let first = slot.map({ refund.payouts[$0] }) ?? live {
            // The sender of such a report pays after this answer, unless it has done so before.
            var isSame = true
            if let cashier = payout.cashier {
                isSame = !first.differs(from: report.reference, by: cashier)
            }
            let isRepeated = first.status == .succeeded || first.status == .pending && slot != nil
            expect(isSame && isRepeated, .paidOnce, "\(user) has got \(report) after \(first)")
            if slot == nil { return }
        }
        if let slot {
            guard payout.status > refund.payouts[slot].status else { return }
            if refund.payouts[slot].status == .pending {
                refund.payouts[slot].method = payout.method ?? refund.payouts[slot].method
            }
            refund.payouts[slot].status = payout.status
            return
        }
        guard refund.received == 0 || report.payoutStatus != nil else { return }
        expect(live == nil, .paidOnce, "\(user) has got \(report) after \(live as Any)")
        expect(
            payout.status == .failed || report.expectedAmount ?? owed == owed, .paidAsRecorded,
            "\(user) has got \(report), but was owed \(owed ?? 0)")
        let isDisputed = disputes[refund.payment]?.values.contains { $0.status == .open } == true
        expect(
            payout.status != .pending || owed != nil && !isDisputed, .paidOnce,
            "\(report) begins, although the bank may return the money")
        refund.payouts.append(payout)
    }

    /// Checks the answer to a report of a payout's status.
    mutating func check(_ answer: PayoutView, to report: ObserveRefund) {
        guard let refund = refunds[report.refund], let method = payments[refund.payment]?.method,
            let payout = refund.payouts.first(where: { $0.reference == report.reference })
        else { return }
        let others = refunds.values.filter { $0.payment == refund.payment }.flatMap { other in
            other.payouts.filter {
                other.row.id != refund.row.id || $0.reference != payout.reference
            }
        }
        let known = others.filter { $0.status != .failed && $0.method ?? method == method }
        expect(answer.status == payout.status, .payoutsMoveForward, "\(payout) is \(answer)")
        expect(
            answer.amount == payout.amount
                && answer.otherPayouts == known.reduce(0) { $0 + $1.amount }, .paidAsRecorded,
            "\(payout) beside \(others) is \(answer)")
    }

    /// Checks what a listed refund waits for, if a payout or a second charge decides that.
    mutating func check(waitOf listed: OpenRefund) {
        guard let refund = refunds[listed.id] else { return }
        let pending = refund.pending
        let isFirst = refund.original == listed.id
        let needsReview =
            refund.payouts.isEmpty ? (isFirst ? payments[refund.payment]?.needsReview : nil) : true
        let isRight =
            if pending != nil { listed.wait == .provider } else if let needsReview {
                listed.wait == .dispute || listed.wait == (needsReview ? .review : .payout)
            } else { true }
        expect(
            isRight && listed.payoutReference == pending?.reference, .paidOnce,
            "\(listed) after \(refund.payouts)")
    }

    mutating func take(_ report: ObserveDispute, _ inventory: Inventory) {
        guard let order = inventory.payment(report.payment)?.order else { return }
        touch(order)
        // A seller may name another of the order's charges. If a review has found that a second
        // charge was the same money, its disputes belong to the first payment.
        let paid = (inventory.order(order)?.payments ?? []).filter {
            $0.status == .succeeded && !$0.reference.isEmpty
        }
        let named = paid.first { $0.reference == report.charge }
        // A payment that was given up still has the reference of its charge.
        let own = inventory.order(order)?.payments.first { $0.id == report.payment }
        let charge = named ?? (report.charge == "" || own?.status == .succeeded ? own : nil)
        let first = paid.first {
            payments[$0.id]?.lackedReference == true && $0.reference == charge?.reference
        }
        let id = first?.id ?? named?.id ?? report.payment
        let dispute = report.dispute
        let former = disputes[id]?[dispute.reference]?.status
        expect(
            former != nil || payments[id]?.method != "cash",
            .cashUndisputed, "\(report) is recorded for \(id.text)")
        guard former == nil || former != .won && dispute.status != .open else { return }
        disputes[id, default: [:]][dispute.reference] = dispute
    }

    /// Once two payments are known to be one charge, a dispute that was won is won for both.
    mutating func shareWonDisputes(_ report: ObserveRefund, _ inventory: Inventory) {
        guard let second = refunds[report.refund].flatMap({ inventory.payment($0.payment) }),
            let first = inventory.order(second.order)?.payments.first(where: {
                payments[$0.id]?.lackedReference == true && $0.reference == second.reference
            })
        else { return }
        for (reference, dispute) in disputes[second.id] ?? [:] where dispute.status == .won {
            disputes[first.id, default: [:]][reference] = dispute
        }
        touch(second.order)
    }

    func chargedBack(of payment: PaymentID) -> Int64 {
        disputes[payment, default: [:]].values.reduce(0) {
            $0 + ($1.status == .lost ? $1.amount : 0)
        }
    }
}

/// Within `Books`, the name `Payout` means its own type.
typealias PayoutStatus = Payout.Status
