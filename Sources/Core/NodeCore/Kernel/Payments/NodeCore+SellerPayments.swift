// Handles money that no payment provider moves: payments that a seller collects, and refunds that a
// person pays out.
//
// For example, a till takes 45 EUR in cash and reports that with `SettlePayment`. If the order is
// cancelled later, no provider can return the money. So the refund stays due until a seller reports
// that they have paid it out.

import Inventory
import PaymentProtocol
import Primitives
import Raft

extension NodeCore {
    /// Marks due refunds as paid if the buyer already has the money, because their bank took it
    /// back in a dispute (a chargeback). Below feature level 11, such refunds stayed due, so each
    /// leadership looks for leftovers once, among some of the due refunds at each tick.
    mutating func confirmChargedBack(_ effects: inout Effects) {
        guard !features.chargedBackSearch.isOver, raft.hasCommittedInTerm,
            appliedIndex >= raft.commitIndex
        else { return }
        for report in inventory.nextChargedBackRefunds(&features.chargedBackSearch) {
            enqueue(.shard(report.refund.shard, .observeRefund(report)), &effects)
        }
    }

    /// Plans a seller's report that they have collected a payment, or have failed to.
    mutating func plan(_ report: SettlePayment) -> Plan {
        var report = report
        // A payment's currency never changes, so the log needn't have it. With another currency,
        // the command expects an amount that no payment has, and is refused like any wrong amount.
        if let currency = report.expectedCurrency.take(), isOurs(report.payment),
            inventory.payment(report.payment)?.currency != currency
        {
            report.expectedAmount = -Int64.max
        }
        let plan = proposal(.settlePayment(report), of: report.payment, .payment)
        guard report.isPaid, let payment = inventory.payment(report.payment) else { return plan }
        // A report about a provider's payment must go to the command, which refuses it.
        var isSellers = payment.provider == PaymentRow.external
        plant(.sellerBooksDeclinedCard) { isSellers = true }
        let stamp = clocks.log?.stamp(at: now.monotonic) ?? .zero
        guard isSellers,
            let step = pledge(
                forLate: report.payment, report.reference, method: report.method,
                arrival: (stamp, report.refundsIfUnused == true))
        else { return plan }
        // The money has arrived after the hold of an exchange between events ended, so `step` first
        // locks (pledges) the old seats again. The commands that then book the payment don't carry
        // the expected amount, so the amount is checked here.
        if let expected = report.expectedAmount, payment.amount != expected,
            payment.status != .succeeded
        {
            return .refuse(.amountChanged(payment.amount, payment.currency))
        }
        return step
    }

    /// Plans a seller's report of a dispute, which may concern several payments of one charge.
    mutating func plan(_ report: ObserveDispute) -> Plan {
        let whole = proposal(.observeDispute(report), of: report.payment, .payment)
        guard isOurs(report.payment), let lookup = inventory.lookup(forSpreading: report) else {
            return whole
        }
        // A share's amount follows from applied state, so two copies of a report must take turns.
        // The steps of other writes have no amount, and change nothing if they are repeated.
        for case .plan(let other) in continuations.values where other.disputes(report.dispute) {
            if Mutant.disputeCopiesRace.isPlanted { continue }
            return .later
        }
        inventory.indexOrders()
        let organization = inventory.organization(ofPayment: report.payment)
        guard let orders = inventory.orders(foundBy: lookup, in: organization) else {
            return .later
        }
        switch inventory.nextStep(spreading: report, over: orders) {
        case nil: return whole
        case .answer(let outcome)?: return .answer(.outcome(outcome))
        case .record(let share)?:
            let command = Command.shard(share.payment.shard, .observeDispute(share))
            // A step without effect would be planned again and again.
            return dryRun(command).map { .answer(.outcome($0)) } ?? .step(command)
        }
    }

    /// Plans a person's report about the payout of a refund. That is only allowed if no provider
    /// can return the money. The same report may arrive twice.
    /// - Parameter owner: the name and organization of the API key that reports it.
    mutating func planPayout(_ operation: WriteOperation, by owner: String? = nil) -> Plan {
        guard case (_, .observeRefund(let payout))? = operation.sellersReport else {
            return .refuse(.notFound(.refund))
        }
        let id = payout.refund
        let reference = payout.reference
        // After an exchange between events, a refund may be passed on to the old event, which has
        // the money. It is then paid out there, under another id.
        guard isOurs(id), let refund = inventory.refund(id), !refund.isPassedOn else {
            return .refuse(.notFound(.refund))
        }
        // The rules give better reasons than the check below, so they are asked first.
        let report = ShardCommand.observeRefund(payout)
        let command =
            owner.map { Command.attributed(by: $0, id.shard, report) } ?? .shard(id.shard, report)
        if case .refused(let refusal)? = dryRun(command) { return .refuse(refusal) }
        let isRepeatedReport = refund.status == .confirmed && refund.reference == reference
        // A person may pay if no provider can, or if the provider refused the last call for it. The
        // leader goes on asking such a provider, so that payout must not stay pending.
        let isRefused = payments.isRefused(id) && payout.payoutStatus != .pending
        guard refund.isByHand || isRefused || isRepeatedReport else {
            return .refuse(.notFound(.refund))
        }
        return proposal(report, of: id, .refund)
    }
}

extension WriteOperation {
    var withoutRequester: WriteOperation {
        if case .by(_, let operation) = self { operation } else { self }
    }

    /// The command for a seller's report about money, and its shard. Nil for all other writes.
    var sellersReport: (ShardID, ShardCommand)? {
        if case .settlePayment(let report) = self {
            return (report.payment.shard, .settlePayment(report))
        }
        if case .reportDispute(let report) = self {
            return (report.payment.shard, .observeDispute(report))
        }
        if case .reportPayout(let report) = self {
            return (report.refund.shard, .observeRefund(report))
        }
        guard case .payOutRefund(let id, let reference, let method, let amount) = self else {
            return nil
        }
        var payout = ObserveRefund(refund: id, reference: reference, status: .paidOut)
        payout.method = method
        payout.expectedAmount = amount
        return (id.shard, .observeRefund(payout))
    }
}

/// With the provider `own`, the shop takes all money itself, and no payment begins at a provider.
/// But if the cluster had a provider before, that provider's open payments and due refunds are
/// still in the log. They go on for as long as the nodes know the payment program, which is the
/// process that talks to the provider. Without it, a payment stays open with its seats, because it
/// may have been charged, and a refund waits for a person.
extension NodeCore {
    package var takesOwnPayments: Bool { configuration.paymentProvider == PaymentRow.own }

    /// Ends a call to the provider with a refusal if no payment program can take it.
    /// - Returns: false if the call is for the payment program.
    mutating func endCallIfNoProgram(_ call: ProviderCall, _ effects: inout Effects) -> Bool {
        switch call.request {
        case .create(let payment) where isUnpayable(payment):
            let refusal = ObservePayment.nothingPaid(for: payment.id, .requestRefused)
            enqueue(.shard(payment.id.shard, .observePayment(refusal)), &effects)
            return true
        case .refund where takesOwnPayments && !configuration.hasPaymentProgram:
            receiveProviderResult(
                .refused(reason: "the nodes have no payment program"), of: call.id, &effects)
            return true
        case .create, .confirm, .fetch, .cancel, .refund: return false
        }
    }

    /// Whether the payment was begun without any provider, so that nobody was charged. That happens
    /// in two ways. With the provider `own`, a free hold may get a price between the planning and
    /// the applying of its purchase, which level 12 prevents. Or the shop had the provider `none`
    /// before it changed to `own`.
    private func isUnpayable(_ payment: PaymentDetails) -> Bool {
        if Mutant.ownPaymentDriven.isPlanted { return false }
        if payment.provider == PaymentRow.own { return true }
        var hadNoProvider = payment.provider == "none"
        // A planted bug, which only the simulator can switch on.
        plant(.lostProgramDeclines) { hadNoProvider = true }
        return hadNoProvider && takesOwnPayments && !configuration.hasPaymentProgram
    }
}

extension WriteOperation {
    fileprivate func disputes(_ dispute: Dispute) -> Bool {
        if case .by(_, let write) = self { return write.disputes(dispute) }
        guard case .reportDispute(let report) = self else { return false }
        return report.dispute.reference == dispute.reference
    }
}
