import Primitives

/// A *pay-later order* keeps its seats until its guest pays at a *till*, which is a seller's
/// checkout, such as the box office. It has an open payment that any till may collect, and whose
/// deadline follows the event.
///
/// For example, a guest reserves two seats for an event that ends at 22:00. They can pay until
/// then, unless the payment was given an earlier deadline. If the event moves, the deadline moves
/// with it, but never beyond the one that the payment was given.
extension EventShard {
    /// Makes a new payment that of a pay-later order.
    mutating func reserve(_ index: PaymentIndex, at now: WallTime) {
        // `reservedUntil` marks a pay-later payment, and is the latest that its deadline can be.
        updatePayment(index) { $0.reservedUntil = $0.deadline }
        moveDeadline(ofLaterPayment: index, at: now)
        guard level.managesPayLaterOrders else { return }
        appendToFeed(.orderReserved, ofOrder: orderIndex(ofPayment: index), at: now)
    }

    /// The order's open payment, if the order is still to be paid later. Otherwise nil.
    func payLaterPayment(ofOrder index: OrderIndex?) -> PaymentIndex? {
        // A second charge for an earlier payment may come after the open one.
        guard let index, orders[index].row.status == .pending,
            let last = orders[index].payments.last(where: { payments[$0].row.status != .succeeded })
        else { return nil }
        return payments[last].row.reservedUntil == nil ? nil : last
    }

    /// Gives a pay-later order and its payment the hold's seats and amount, after a seller has
    /// changed the hold. If no seats are left, the order fails.
    mutating func followHold(ofLaterPayment index: PaymentIndex, at now: WallTime) {
        let order = orderIndex(ofPayment: index)
        let hold = holds[holdSlot(ofOrder: order)].row
        if hold.seats.isEmpty {
            settle(index, as: .cancelled, "", at: now)
            updateOrder(order) { $0.status = .failed }
            return reportPayLaterRelease(of: index, at: now)
        }
        updateOrder(order) { ($0.seats, $0.amount) = (hold.seats, hold.amountToPay) }
        setAmount(hold.amountToPay, ofLaterPayment: index)
        appendToFeed(.orderReserved, ofOrder: order, at: now)
    }

    private mutating func setAmount(_ amount: Int64, ofLaterPayment index: PaymentIndex) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.reservationKeepsAmount.isPlanted { return }
        updatePayment(index) { $0.amount = amount }
    }

    /// Whether the payment is that of a pay-later order that costs more than its hold did at first.
    func hasRisen(laterPayment index: PaymentIndex) -> Bool {
        if Mutant.risenAmountCollected.isPlanted { return false }
        let order = orderIndex(ofPayment: index)
        guard payments[index].row.reservedUntil != nil, !isArchived(order: order) else {
            return false
        }
        return holds[holdSlot(ofOrder: order)].row.hasRisen
    }

    /// Called when a payment's order has failed. Tells the feed if it was a pay-later order.
    mutating func reportPayLaterRelease(of index: PaymentIndex, at now: WallTime) {
        guard level.managesPayLaterOrders, payments[index].row.reservedUntil != nil else { return }
        if Mutant.releaseNotPublished.isPlanted { return }
        appendToFeed(.orderReleased, ofOrder: orderIndex(ofPayment: index), at: now)
    }

    /// Why a till must not take the money of a pay-later order. Nil unless its event is cancelled.
    func refusal(toCollect index: PaymentIndex) -> Refusal? {
        let order = orders[orderIndex(ofPayment: index)].row
        guard level.managesPayLaterOrders, payments[index].row.reservedUntil != nil,
            events[order.eventIndex].isCancelled,
            let layout = events[order.eventIndex].content?.layout
        else { return nil }
        if Mutant.cancelledReservationPaid.isPlanted { return nil }
        return .seatsUnavailable(
            order.seats.map { SeatConflict(seat: $0, state: .blocked) }, in: layout)
    }

    /// Moves the deadlines of the event's pay-later orders after the event has changed.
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
        // The event's date has passed, but its sale hasn't ended, so it may be about to get a new
        // date. The order waits another day.
        if end <= now, event.terms?.status.isFinal != true { end = now + .seconds(86_400) }
        updatePayment(index) { $0.deadline = min(limit, max(now, end)) }
        schedule(payment: index)
    }

    /// Whether the report repeats the one that paid the payment. The API key is compared, too,
    /// because two tills may use the same receipt number.
    func isRepeated(_ report: SettlePayment, of paid: PaymentRow) -> Bool {
        (paid.reference, paid.method) == (report.reference, report.method ?? "")
            && requestingKey?.hasSameUTF8(as: paid.seller ?? "") != false
    }

    /// Records how the payment was made. A pay-later order also gets the till that collects it as
    /// its seller. Call this before the money enters the ledger.
    mutating func recordCashier(of index: PaymentIndex, method: String?) {
        let cashier = payments[index].row.reservedUntil == nil ? nil : requestingKey
        guard cashier != nil || method != nil else { return }
        updatePayment(index) {
            $0.seller = cashier ?? $0.seller
            $0.method = method ?? $0.method
        }
    }
}

extension EventRow {
    /// When the event is over, and its pay-later orders expire. Nil while the event is postponed,
    /// or its date is probably mistyped.
    var payLaterDeadline: WallTime? {
        if terms?.status == .cancelled { return .zero }
        let isInDoubt = dateHistory?.isPausedEarly == true || dateHistory?.movedIntoPastAt != nil
        if isInDoubt, terms?.status != .ended { return nil }
        return content.overAt
    }
}
