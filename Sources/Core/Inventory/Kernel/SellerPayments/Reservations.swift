import Primitives

/// A reservation is a seller's payment that lasts until its show is over, and that any till takes.
extension EventShard {
    mutating func reserve(_ index: PaymentIndex) {
        updatePayment(index) { $0.reservedUntil = $0.deadline }
        moveDeadline(ofReservation: index)
    }

    /// Called after the event has changed.
    mutating func moveReservations(ofEvent event: EventIndex, from before: EventRow) {
        guard events[event].row.reservationsEnd != before.reservationsEnd else { return }
        for index in openPayments.numbers
        where orders[orderIndex(ofPayment: index)].row.eventIndex == event {
            moveDeadline(ofReservation: index)
        }
    }

    private mutating func moveDeadline(ofReservation index: PaymentIndex) {
        let row = payments[index].row
        guard let limit = row.reservedUntil else { return }
        let end = events[orders[orderIndex(ofPayment: index)].row.eventIndex].row.reservationsEnd
        updatePayment(index) { $0.deadline = max(row.createdAt, min(limit, end ?? limit)) }
        schedule(payment: index)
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
