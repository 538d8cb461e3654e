import Primitives

/// A pay-later order has a seller's payment that lasts until its show is over, and that any till
/// takes.
extension EventShard {
    mutating func reserve(_ index: PaymentIndex, at now: WallTime) {
        updatePayment(index) { $0.reservedUntil = $0.deadline }
        moveDeadline(ofLaterPayment: index, at: now)
        guard level.managesPayLaterOrders else { return }
        note(.orderReserved, ofOrder: orderIndex(ofPayment: index), at: now)
    }

    /// Nil unless the order is still to be paid later.
    func laterPayment(ofOrder index: OrderIndex?) -> PaymentIndex? {
        guard let index, orders[index].row.status == .pending,
            let last = orders[index].payments.last
        else { return nil }
        return payments[last].row.reservedUntil == nil ? nil : last
    }

    /// Called when a seller has changed the hold. Without seats, the pay-later order ends.
    mutating func followHold(ofLaterPayment index: PaymentIndex, at now: WallTime) {
        let order = orderIndex(ofPayment: index)
        let hold = holds[holdSlot(ofOrder: order)].row
        if hold.seats.isEmpty {
            settle(index, as: .cancelled, "", at: now)
            updateOrder(order) { $0.status = .failed }
            return noteRelease(of: index, at: now)
        }
        updateOrder(order) { ($0.seats, $0.amount) = (hold.seats, hold.amountToPay) }
        if !Mutant.reservationKeepsAmount.isPlanted {
            updatePayment(index) { $0.amount = hold.amountToPay }
        }
        note(.orderReserved, ofOrder: order, at: now)
    }

    /// Called when a payment's order has failed.
    mutating func noteRelease(of index: PaymentIndex, at now: WallTime) {
        guard level.managesPayLaterOrders, payments[index].row.reservedUntil != nil,
            !Mutant.releaseNotTold.isPlanted
        else { return }
        note(.orderReleased, ofOrder: orderIndex(ofPayment: index), at: now)
    }

    /// Why a till must not take the money of a pay-later order. Nil unless its show is cancelled.
    func refusal(toCollect index: PaymentIndex) -> Refusal? {
        let order = orders[orderIndex(ofPayment: index)].row
        guard level.managesPayLaterOrders, payments[index].row.reservedUntil != nil,
            events[order.eventIndex].isCancelled, !Mutant.cancelledReservationPaid.isPlanted,
            let layout = events[order.eventIndex].content?.layout
        else { return nil }
        return .seatsUnavailable(
            order.seats.map { SeatConflict(seat: $0, state: .blocked) }, in: layout)
    }

    /// Called after the event has changed.
    mutating func movePayLaterOrders(
        ofEvent event: EventIndex, from before: EventRow, at now: WallTime
    ) {
        guard events[event].row.payLaterDeadline != before.payLaterDeadline else { return }
        for index in openPayments.numbers
        where orders[orderIndex(ofPayment: index)].row.eventIndex == event {
            moveDeadline(ofLaterPayment: index, at: now)
        }
    }

    private mutating func moveDeadline(ofLaterPayment index: PaymentIndex, at now: WallTime) {
        let row = payments[index].row
        guard let limit = row.reservedUntil else { return }
        let event = events[orders[orderIndex(ofPayment: index)].row.eventIndex].row
        var end = event.payLaterDeadline ?? limit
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

    /// Called before the money is posted. A pay-later order belongs to the till that is paid for
    /// it.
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
    fileprivate var payLaterDeadline: WallTime? {
        if terms?.status == .cancelled { return .zero }
        let isInDoubt = dateHistory?.isPausedEarly == true || dateHistory?.movedIntoPastAt != nil
        if isInDoubt, terms?.status != .ended { return nil }
        return content.endsAt ?? content.startsAt + Self.usualLength
    }
}
