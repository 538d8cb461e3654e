import Primitives

/// Keeps the ledger's past as it is. Most payments' movements follow from their rows. If a change
/// would make the rows tell another story, the payment stores its movements from then on.
extension EventShard {
    func movements(ofPayment index: PaymentIndex) -> [Movement] {
        payments[index].row.movements(with: payments[index].refunds.map { refunds[$0].row })
    }

    /// Called when the payment has taken money, before any of it is refunded.
    mutating func postCapture(of amount: Int64, to index: PaymentIndex, at now: WallTime) {
        guard amount > 0 else { return }
        let new = Movement(at: now, amount: amount)
        file(now, of: index) { $0.insert($1) }
        let isPlain =
            payments[index].row.disputes.isEmpty
            && payments[index].row.status == .succeeded && payments[index].row.amount == amount
        if !isPlain {
            keep(movements(ofPayment: index).filter { $0.kind != .payment }, and: new, of: index)
        } else if level.keepsLedger, now <= clock {
            let entry = Int64(clamping: feed.openEntry?.rawValue ?? 0)
            updatePayment(index) { $0.paidEntry = entry }
        }
    }

    /// Changes the payment's refunds or disputes.
    /// - Parameter new: the money that moves with the change, if any.
    mutating func post(
        _ new: Movement?, to index: PaymentIndex, _ change: (inout EventShard) -> Void
    ) {
        let past = movements(ofPayment: index)
        change(&self)
        keep(past, and: new?.amount == 0 ? nil : new, of: index)
        fileMovements(ofPayment: index) { $0.insert($1) }
    }

    private mutating func keep(_ past: [Movement], and new: Movement?, of index: PaymentIndex) {
        guard level.keepsLedger, !Mutant.ledgerRewritten.isPlanted else { return }
        var all = past
        if var new {
            if new.at <= clock { new.entry = feed.openEntry?.rawValue ?? 0 }
            all.append(new)
        }
        if movements(ofPayment: index) != all { updatePayment(index) { $0.storedMovements = all } }
    }

    /// Adds the payment's movements to the timelines, or removes them.
    mutating func fileMovements(ofPayment index: PaymentIndex, _ change: Timeline.Change) {
        for movement in movements(ofPayment: index) { file(movement.at, of: index, change) }
    }

    private mutating func file(_ time: WallTime, of index: PaymentIndex, _ change: Timeline.Change)
    {
        let mark = Timeline.Mark(at: time, payment: index)
        change(&timeline, mark)
        guard let owner = owner(ofOrder: orderIndex(ofPayment: index)),
            let end = owner.utf8.firstIndex(of: Owner.separator)
        else { return }
        change(&timelinesByOrganization[String(owner[..<end]), default: Timeline()], mark)
    }
}
