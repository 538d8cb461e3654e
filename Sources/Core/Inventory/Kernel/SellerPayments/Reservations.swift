import Primitives

/// A reservation is a seller's payment that lasts until its show is over, and that any till takes.
extension EventShard {
    mutating func reserve(_ index: PaymentIndex, at now: WallTime) {
        updatePayment(index) { $0.reservedUntil = $0.deadline }
        moveDeadline(ofReservation: index, at: now)
    }

    /// Called after the event has changed.
    mutating func moveReservations(
        ofEvent event: EventIndex, from before: EventRow, at now: WallTime
    ) {
        guard events[event].row.reservationsEnd != before.reservationsEnd else { return }
        for index in openPayments.numbers
        where orders[orderIndex(ofPayment: index)].row.eventIndex == event {
            moveDeadline(ofReservation: index, at: now)
        }
    }

    private mutating func moveDeadline(ofReservation index: PaymentIndex, at now: WallTime) {
        let row = payments[index].row
        guard let limit = row.reservedUntil else { return }
        let event = events[orders[orderIndex(ofPayment: index)].row.eventIndex].row
        var end = event.reservationsEnd ?? limit
        // The show still sells, so it may be about to get a new date.
        if end <= now, event.terms?.status.isFinal != true { end = now + .seconds(86_400) }
        updatePayment(index) { $0.deadline = min(limit, max(now, end)) }
        schedule(payment: index)
    }

    /// Two tills may well use the same receipt number.
    func isRepeated(_ report: SettlePayment, of paid: PaymentRow) -> Bool {
        (paid.reference, paid.method) == (report.reference, report.method ?? "")
            && signer?.hasSameUTF8(as: paid.seller ?? "") != false
    }

    /// Called before the money is posted. A reservation belongs to the till that is paid for it.
    mutating func noteTill(of index: PaymentIndex, method: String?) {
        let till = payments[index].row.reservedUntil == nil ? nil : signer
        guard till != nil || method != nil else { return }
        updatePayment(index) { ($0.seller, $0.method) = (till ?? $0.seller, method ?? $0.method) }
    }
}

extension EventRow {
    /// Latecomers pay at the door, so a show without an end isn't over when it starts.
    private static let usualLength = Milliseconds.seconds(6 * 3_600)

    /// Nil while the show is postponed, or its date is probably mistyped.
    fileprivate var reservationsEnd: WallTime? {
        if terms?.status == .cancelled { return .zero }
        let isInDoubt = dateHistory?.isPausedEarly == true || dateHistory?.movedIntoPastAt != nil
        if isInDoubt, terms?.status != .ended { return nil }
        return content.endsAt ?? content.startsAt + Self.usualLength
    }
}
