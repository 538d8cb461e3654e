import CommandSupport
import Primitives

// Says how to settle a difference that `holdfast reconcile` has found. The commands only record
// what has happened at the provider. They name an order by its number, because a nightly job mails
// them, and anybody who knows an order's id can read its tickets.

extension Reconciliation.Difference {
    var advice: String {
        switch kind {
        case .unknownStatus: (charge?.unknownStatuses ?? []).map(\.advice).joined(separator: ". ")
        case .unknown: "The charge is unknown to the ledger. \(adviceForUnknownCharge)"
        case .missing: "The charge is missing from the file. \(adviceForMissingCharge)"
        case .otherCurrency: "The currencies differ. \(adviceForOtherCurrency)"
        case .providerHasMore: "The provider has more. \(adviceForExcess)"
        case .providerHasLess: "The provider has less. \(adviceForShortfall)"
        case .disputeEnded: "The dispute has ended, but is open in the ledger. \(adviceForDispute)"
        }
    }

    private var adviceForUnknownCharge: String {
        // A shop reports Stripe's PaymentIntent, and another reference would be a second charge.
        let id = charge?.names.first { $0.hasPrefix("pi_") } ?? reference
        let paid = "paid ORDER \(text(charge?.amount ?? 0)) --reference \(shellLine([id]))"
        // If one key reports two references, the second one's refund is due without a review.
        return "If staff have recorded it under another reference, put that in the file. If it is "
            + "otherwise for an order, send its notice to your shop again, or "
            + run("\(paid) --refund-if-unused")
            + ". Refund it at the provider only if it has bought nothing, not even a show that "
            + "history_days has deleted"
    }

    private var adviceForMissingCharge: String {
        let lookUp = "If the provider has it, export further. If it was paid elsewhere, "
        let narrow = lookUp + "narrow the command with --provider, --method or --seller"
        guard isExternal else { return narrow }
        let losses = payments.filter { $0.net > 0 }.map { dispute("unpaid", .lost, $0.net, of: $0) }
        return losses.isEmpty ? narrow : "\(narrow). If its money has never come, " + run(losses)
    }

    private var adviceForOtherCurrency: String {
        let convert = "If the buyer has paid the right price, put the order's currency in the file"
        guard isExternal else { return convert }
        return "\(convert). To undo the sale instead, stop your refund job, refund the whole "
            + "charge at the provider, and "
            + run("cancel \(order) --yes", payout(payments.sum(\.net)))
    }

    private var adviceForExcess: String {
        let excess = text(0 &- shortfall)
        let wins = payments.flatMap { payment in
            payment.lostDisputes.map { dispute($0.id, .won, $0.amount, of: payment) }
        }
        if !wins.isEmpty, charge?.dispute == .won {
            return "You have won the dispute, so " + run(wins)
        }
        if lostAmount == 0 &- shortfall {
            return "The file lacks a chargeback. Only if you have won it back, " + run(wins)
        }
        // Only then does the file prove that the excess isn't a refund that it lacks.
        let returned = payments.sum { $0.amount &- $0.net }
        if returned == 0 || returned == charge.map({ $0.amount &- $0.net }) {
            return
                "The buyer was charged \(excess) more than the ledger has. Unless that is a fee, "
                + "for another order, or for a show that history_days has deleted, refund it at "
                + "the provider, and record nothing"
        }
        let record =
            isExternal || payments.contains { !$0.possibleRefunds.isEmpty }
            ? "press \"Mark as failed\" in the order on the organizer's page"
            : "have the provider send its webhook again"
        return "The file lacks a refund of \(excess), so export again. Only if the provider shows "
            + "that it has failed or was never made, \(record)"
    }

    private var adviceForShortfall: String {
        func recordLoss(_ amount: Int64) -> String {
            let id = payments.compactMap(\.openDispute).first?.id ?? "DISPUTE_ID"
            // The nodes spread a seller's dispute over the charge's payments.
            return run(dispute(id, .lost, amount, of: isExternal ? payments.first : only))
        }
        let unrecorded = (charge?.chargedBack ?? 0) &- lostAmount
        if unrecorded > 0 { return "You have lost a dispute, so " + recordLoss(unrecorded) }
        if isExternal, payments.contains(where: { !$0.possibleRefunds.isEmpty }) {
            return "A payout is pending, so compare again when it has ended"
        }
        // In a shop's own columns, a chargeback looks like a refund.
        let start = charge?.isOwn == true ? "If it is a chargeback, \(recordLoss(shortfall)). " : ""
        return start + "If it was refunded at the provider or never charged, \(adviceForRefund)"
    }

    private var adviceForRefund: String {
        let all = payments.flatMap(\.openRefunds)
        let open = all.first { $0.amount == shortfall }.map { [$0] } ?? all
        let payouts = open.map { "payout \($0.id) \(text($0.amount))" }
        let rest = shortfall &- open.sum(\.amount)
        if rest == 0 { return "pay nothing, and " + run(payouts) }
        if rest < 0 {
            return "check whether the buyer is owed the other \(text(0 &- rest)) of the open "
                + "refunds. If so, refund that there too, and " + run(payouts)
        }
        // A refund can't be recorded as paid if its money is in a payment of another event.
        if payments.contains(where: \.hasMoved) {
            return "pay nothing. The order has moved to another event, so to record the loss, "
                + run(payouts + [dispute("refund-\(charge?.net ?? 0)", .lost, rest, of: only)])
        }
        return "pay nothing, and " + run(payouts + [paidRefund(of: rest)])
    }

    private func paidRefund(of amount: Int64) -> String {
        // The option is needed only where there is a choice.
        let source = payments.contains(where: \.hasSiblings) ? " --payment \(payment)" : ""
        // Without its own reference, a second refund of the same amount would be a repetition.
        let reference = "\(payment)-\(payments.sum(\.net))-\(charge?.net ?? 0)"
        return "refund \(order) \(share(amount))\(source) --paid \(reference)"
    }

    private var adviceForDispute: String {
        func record(_ status: Dispute.Status) -> String {
            run(
                payments.compactMap { payment in
                    payment.openDispute.map { dispute($0.id, status, $0.amount, of: payment) }
                })
        }
        guard charge?.dispute == .prevented else {
            return "To record that, " + record(charge?.dispute == .won ? .won : .lost)
        }
        return "If the provider has blocked it, \(record(.won)). If the provider has refunded the "
            + "buyer, \(record(.lost))"
    }

    // MARK: commands

    private var isExternal: Bool { payments.allSatisfy(\.isExternal) }
    private var lostAmount: Int64 { payments.flatMap(\.lostDisputes).sum(\.amount) }

    // If one charge has paid for several orders, only a person knows each order's share.
    private var only: LedgerPayment? { payments.count == 1 ? payments[0] : nil }
    private var order: String { only?.currentOrderNumber ?? "ORDER" }
    private var payment: String { only?.id ?? "PAYMENT" }
    private func share(_ amount: Int64) -> String { only == nil ? "SHARE" : text(amount) }

    private func payout(_ amount: Int64) -> String {
        "payout \(only?.orderNumber ?? "ORDER") \(share(amount)) --payment \(payment)"
    }

    private func text(_ amount: Int64) -> String {
        (payments.first?.currency ?? charge?.currency)?.text(amount) ?? ""
    }

    private func dispute(
        _ id: String, _ status: Dispute.Status, _ amount: Int64, of payment: LedgerPayment?
    ) -> String {
        let target = payment.map { [$0.orderNumber, $0.id] } ?? ["ORDER", "PAYMENT"]
        let sum = payment == nil ? "SHARE" : text(amount)
        let options = isExternal ? [] : ["--secret-file", "SECRET_FILE"]
        return "dispute "
            + shellLine(positionals: target + [id, status.rawValue, sum], options: options)
    }

    private func run(_ verbs: String...) -> String { run(verbs) }

    private func run(_ verbs: [String]) -> String {
        "run `" + verbs.map { "holdfast order \($0)" }.joined(separator: " && ") + "`"
    }
}
