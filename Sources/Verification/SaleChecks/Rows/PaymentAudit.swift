import Inventory

// Checks the rows of payments and orders against their previous versions: disputes, the reasons for
// declines, and the fees that sellers keep. `ShardAudit` calls these functions for each such row
// that a log entry changes.

extension PaymentRow {
    /// Returns the rules that this payment's row breaks by replacing `before`. An ended payment
    /// keeps its reason, a closed dispute stays closed, and the feed (the list of changes that
    /// shops read) reports each change of a dispute.
    /// - Parameter feed: the feed rows of the same entry.
    func flaws(after before: PaymentRow?, told feed: [FeedRow]) -> [Violation] {
        var flaws: [Violation] = []
        if let before, !before.status.isOpen, cause != before.cause {
            flaws.append(Violation(.refusalStays, "\(self) after \(before)"))
        }
        let former = before?.disputes ?? []
        let areDisputesKept =
            former.count <= disputes.count
            && zip(former, disputes).allSatisfy { old, new in
                // A lost dispute can still be won.
                let isReversed = (old.status, new.status) == (.lost, .won)
                return old.reference == new.reference
                    && (old.status == .open || old == new || isReversed)
            }
        if !areDisputesKept {
            flaws.append(Violation(.disputeCloses, "\(disputes) after \(former)"))
        }
        // The feed must have a row for each changed dispute. It may have more, because one entry
        // may open a dispute and close it.
        let reported = feed.count { $0.kind.isOfDispute && $0.subjectNumber == number }
        let changed = disputes.count - zip(former, disputes).count { $0 == $1 }
        if reported < changed || changed == 0 && reported > 0 {
            flaws.append(
                Violation(.feedTells, "\(reported) of \(changed) changes of disputes: \(self)"))
        }
        return flaws
    }
}

extension FeedKind {
    fileprivate var isOfDispute: Bool {
        switch self {
        case .paymentDisputed, .disputeWon, .disputeLost: true
        case .orderConfirmed, .orderCancelled, .orderChanged, .paymentOverdue, .refundDue,
            .refundSucceeded, .refundFailed, .eventChanged, .eventCreated, .seatsBlocked,
            .seatsUnblocked, .allotmentChanged, .queueChanged, .wishOffered, .ticketsRequested,
            .orderReserved, .orderReleased:
            false
        }
    }
}

extension OrderRow {
    /// Checks that a seller keeps a fee only if they asked for one, and no more than they asked
    /// for. A cancellation asks for a fee by naming a refund below the seats' price.
    /// `ShardAudit.checkOrder` then checks that the buyer really gets that refund.
    func feeFlaws(after before: OrderRow?, _ facts: EntryFacts) -> [Violation] {
        guard let before, fees > before.fees, !facts.statedOrders.contains(id) else { return [] }
        // One entry may both book an order and cancel some of its seats.
        let worthBefore = before.confirmedAt == nil ? before.amount : before.worth
        // The buyer gets back the fall in the order's worth, less the new fees.
        let returned = worthBefore - worth - (fees - before.fees)
        if let asked = facts.refundsAsked[id]?.min(), returned >= asked { return [] }
        return [Violation(.moneyBalances, "\(self) returns \(returned) of \(before)")]
    }

    private var fees: Int64 { terms?.fees.reduce(0) { $0 + $1.amount } ?? 0 }
    private var worth: Int64 { status == .confirmed ? amount : 0 }
}
