import Inventory

extension PaymentRow {
    /// The rules that this row breaks by replacing `before`.
    /// - Parameter feed: the feed rows of the same entry.
    func flaws(after before: PaymentRow?, told feed: [FeedRow], _ words: EntryFacts) -> [Violation]
    {
        var flaws: [Violation] = []
        if let before, !before.status.isOpen, cause != before.cause {
            flaws.append(Violation(.refusalStays, "\(self) after \(before)"))
        }
        let former = before?.disputes ?? []
        let isKept =
            former.count <= disputes.count
            && zip(former, disputes).allSatisfy { old, new in
                let isReversed = words.hasTillRules && (old.status, new.status) == (.lost, .won)
                return old.reference == new.reference
                    && (old.status == .open || old == new || isReversed)
            }
        if !isKept {
            flaws.append(Violation(.disputeCloses, "\(disputes) after \(former)"))
        }
        // One entry may open a dispute and close it.
        let told = feed.count { $0.kind.isOfDispute && $0.subjectNumber == number }
        let changed = disputes.count - zip(former, disputes).count { $0 == $1 }
        if told < changed || changed == 0 && told > 0 {
            flaws.append(
                Violation(.feedTells, "\(told) of \(changed) changes of disputes: \(self)"))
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
