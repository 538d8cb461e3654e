import Primitives

// One charge may pay for several orders, such as the dates of a season. Their payments then have
// the same seller and reference. A dispute above one payment's amount is *spread* over them.
//
// The payments may be in different shards, so each share takes a command of its own. The next one
// follows from applied state, so a repeated report finishes what a former leader has begun.

/// What is left to do for a dispute over a shared charge.
package enum DisputeStep: Sendable {
    case record(ObserveDispute)
    case answer(Outcome)
}

/// One of the payments that a charge has made.
private struct ChargePart {
    let row: PaymentRow
    let currency: String
    /// What the shop still has of it, without payouts that are under way.
    let kept: Int64
    let hasDueRefund: Bool
    /// Its share of the reported dispute.
    let share: Dispute?
}

extension Inventory {
    /// Finds the orders of the disputed charge. Nil unless the dispute is above its payment's.
    package func lookup(forSpreading report: ObserveDispute) -> OrderLookup? {
        guard let row = part(of: report)?.row, report.dispute.amount > row.amount else {
            return nil
        }
        return OrderLookup(row.chargeReference, limit: .max)
    }

    package func organization(ofPayment id: PaymentID) -> String? {
        owner(of: id).flatMap { Owner($0).organization }
    }

    /// - Parameter orders: those that `lookup(forSpreading:)` has found.
    /// - Returns: nil if the charge has made only one payment.
    package func nextStep(spreading report: ObserveDispute, over orders: [OrderView])
        -> DisputeStep?
    {
        guard let named = part(of: report) else { return nil }
        var seen: Set = [named.row.id]
        let others = orders.reversed().flatMap(\.payments).compactMap {
            part(of: ObserveDispute(payment: $0.id, dispute: report.dispute, charge: ""))
        }.filter { $0.isSameCharge(as: named) && seen.insert($0.row.id).inserted }
        guard !others.isEmpty else { return nil }
        // Open shares keep their places, and the bank's money covers due refunds before any seats.
        let ranked = others.sorted { $0.rank < $1.rank }
        return ([named] + ranked).nextStep(recording: report.dispute)
    }

    /// Nil unless the report is about a charge that a seller has taken and named.
    private func part(of report: ObserveDispute) -> ChargePart? {
        read(report.payment.shard) { shard in
            guard report.charge != nil, let index = shard.disputedPayment(report) else {
                return nil
            }
            let row = shard.payments[index].row
            guard row.status == .succeeded, !row.isCash, !row.chargeReference.isEmpty else {
                return nil
            }
            let refunds = shard.payments[index].refunds.map { shard.refunds[$0].row }
            let net = shard.movements(ofPayment: index).reduce(0) { $0 &+ $1.amount }
            return ChargePart(
                row: row, currency: shard.currency(ofPayment: index),
                kept: refunds.reduce(net) { $0 &- $1.amountOnItsWay },
                hasDueRefund: refunds.contains { $0.status == .due },
                share: row.disputes.first { $0.reference == report.dispute.reference })
        }
    }
}

extension ChargePart {
    fileprivate var rank: Int { share != nil ? 0 : hasDueRefund ? 1 : 2 }

    fileprivate func isSameCharge(as other: ChargePart) -> Bool {
        row.chargeReference.hasSameUTF8(as: other.row.chargeReference)
            && row.seller == other.row.seller && currency == other.currency
    }

    fileprivate func recording(_ dispute: Dispute, _ status: Dispute.Status, _ amount: Int64)
        -> DisputeStep
    {
        let share = Dispute(reference: dispute.reference, status: status, amount: amount)
        return .record(ObserveDispute(payment: row.id, dispute: share, charge: ""))
    }
}

extension [ChargePart] {
    /// The first part is the one that the report names. Its share is recorded last, so once it has
    /// one, another amount is a contradiction and not the rest of the same report.
    fileprivate func nextStep(recording dispute: Dispute) -> DisputeStep {
        func with(_ statuses: Dispute.Status...) -> Self {
            filter { $0.share.map { statuses.contains($0.status) } == true }
        }
        func ending(_ part: ChargePart) -> DisputeStep {
            part.recording(dispute, .won, part.share?.amount ?? dispute.amount)
        }
        if dispute.status == .won {
            // A win that comes first is recorded too, so that late notices change nothing.
            let isNew = allSatisfy { $0.share == nil }
            return (isNew ? first : with(.open, .lost).first).map(ending) ?? receipt(for: dispute)
        }
        let recorded = with(dispute.status).reduce(0) { $0 &+ ($1.share?.amount ?? 0) }
        let isOldNews = !(dispute.status == .open ? with(.lost, .won) : with(.won)).isEmpty
        if !isOldNews, recorded != dispute.amount {
            if recorded < dispute.amount, self[0].share?.status != dispute.status {
                let rest = filter { $0.share?.status != dispute.status }
                let shares = rest.shares(of: dispute.amount - recorded)
                let next = shares.lastIndex { $0 > 0 } ?? 0
                return rest[next].recording(dispute, dispute.status, shares[next])
            }
            if dispute.status == .lost {
                return .answer(.refused(.amountChanged(recorded, self[0].currency)))
            }
        }
        // If less was lost than disputed, the other shares are won.
        let open = dispute.status == .lost && !with(.lost).isEmpty ? with(.open) : []
        return open.first.map(ending) ?? receipt(for: dispute)
    }

    /// Takes the money that is still kept before that which was refunded, and gives the first part
    /// whatever is more than the whole charge.
    private func shares(of amount: Int64) -> [Int64] {
        var (shares, left) = (map { _ in Int64(0) }, amount)
        var limits = [\ChargePart.kept, \.row.amount]
        // A planted bug, which only the simulator can switch on.
        plant(.disputeUnspread) { limits = [] }
        for limit in limits {
            for index in indices {
                let wanted = Swift.min(self[index][keyPath: limit], self[index].row.amount)
                let added = Swift.max(0, Swift.min(left, wanted &- shares[index]))
                shares[index] += added
                left -= added
            }
        }
        shares[0] += left
        return shares
    }

    private func receipt(for dispute: Dispute) -> DisputeStep {
        let paid = reduce(0) { $0 &+ $1.row.amount }
        let warning = Outcome.feature(.disputeAbovePayment(paid, self[0].currency))
        return .answer(dispute.amount > paid ? warning : .done)
    }
}
