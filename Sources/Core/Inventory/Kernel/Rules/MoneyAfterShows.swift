import Primitives

// Decides whether money comes too late to buy seats, because their show is over.
//
// For example, a show ends at 22:00, and a seller reports money for it at 23:00. With
// `refundsIfUnused`, it is due back. Without that, it is refused if its lock had a time limit that
// has passed. An invoice has no such limit, so it still books the seats.
extension EventShard {
    /// Whether the payment's lock has ended and its show is over, so that its buyer had no ticket.
    func isAfterLockAndShow(_ index: PaymentIndex, at now: WallTime) -> Bool {
        let payment = payments[index].row
        // A lock ends at its deadline, even if the entry that frees its seats comes later.
        let hasLapsed = payment.deadlineRule == .free && payment.deadline <= now
        return level.refundsAfterShows && (!payment.status.isOpen || hasLapsed)
            && isShowOver(for: index, at: now)
    }

    /// Whether a seller's money must not book seats, even if they are free.
    func isTooLate(_ index: PaymentIndex, refundsIfUnused: Bool, at now: WallTime) -> Bool {
        guard refundsIfUnused else {
            // A planted bug, which only the simulator can switch on.
            if Mutant.lateReportBooked.isPlanted { return false }
            // A cancelled show books the seats, and then owes the money like that of all orders.
            let event = orders[orderIndex(ofPayment: index)].row.eventIndex
            return payments[index].row.endsWithShow == true && !events[event].isCancelled
                && isAfterLockAndShow(index, at: now)
        }
        var ignoresLock = level.refusesMoneyAfterShows
        plant(.lockOutlastsShow) { ignoresLock = false }
        return ignoresLock ? isShowOver(for: index, at: now) : isAfterLockAndShow(index, at: now)
    }

    private func isShowOver(for index: PaymentIndex, at now: WallTime) -> Bool {
        if Mutant.pastShowSold.isPlanted { return false }
        let event = events[orders[orderIndex(ofPayment: index)].row.eventIndex].row
        // Seats that are still on sale must be paid for, as in an exhibition without an end.
        if level.refusesMoneyAfterShows, let terms = event.terms, terms.status != .cancelled,
            let offSaleAt = terms.offSaleAt, now < offSaleAt
        {
            return false
        }
        return event.payLaterDeadline.map { $0 <= now } ?? false
    }
}
