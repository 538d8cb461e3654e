import Primitives

/// How a provider's report changes a payment, its order, its hold and the seats. The same report
/// may arrive several times, through answers, polls and webhooks, so the command is idempotent. A
/// payment only moves forward: it is open, then declined or cancelled, then succeeded, which is
/// final.
///
/// A success may follow a failure, because a provider can take money after it has seemed not to.
/// The rules can't refuse money that has moved, so every success ends in one of two ways. It books
/// the seats if the hold still has them, or if they are free and their show isn't over. Otherwise a
/// refund becomes due in the same command. A success never takes a seat from another buyer.
///
/// For example, a payment for A-1 is cancelled at its deadline, and the hold expires. A minute
/// later, the provider reports a success after all. If A-1 is still free, the buyer gets it. If
/// somebody else holds it, the whole amount is refunded.
extension EventShard {
    enum ObservationPlan {
        /// The payment has paid for its hold's seats, which are still held or free.
        case book(PaymentIndex)
        /// The payment was declined or cancelled.
        case close(PaymentIndex, PaymentStatus)
        /// The payment took money, but the seats can't be given for it.
        case giveBack(PaymentIndex, RefundReason)
    }

    func decidePaymentReport(
        _ command: ObservePayment, at now: WallTime
    ) -> Decision<ObservationPlan> {
        guard let index = paymentIndex(command.payment) else {
            return .refuse(.notFound(.payment))
        }
        let isOpen = payments[index].row.status.isOpen
        let plan: ObservationPlan? =
            switch command.status {
            case .declined: isOpen ? .close(index, .declined) : nil
            case .cancelled: isOpen ? .close(index, .cancelled) : nil
            case .succeeded: plan(ofSuccess: command, index, at: now)
            }
        guard let plan else { return .answer(.payment(view(ofPayment: index), .replayed)) }
        if case .giveBack = plan, refundIndex(command.refund) != nil {
            return .refuse(.idempotencyKeyReused)
        }
        return .perform(plan)
    }

    /// What to do about a successful payment: book its seats, or give the money back. Nil if the
    /// success is already known, or if the money is going back in another way.
    func plan(
        ofSuccess command: ObservePayment, _ index: PaymentIndex, at now: WallTime
    ) -> ObservationPlan? {
        let payment = payments[index].row
        var isNewSuccess = payment.status != .succeeded
        // A planted bug, which only the simulator can switch on.
        plant(.successAppliedTwice) { isNewSuccess = true }
        guard isNewSuccess, payments[index].refunds.isEmpty,
            !isGoingBack(command.reference, of: index)
        else { return nil }
        var isExpectedMoney =
            command.amount == payment.amount && command.currency == currency(ofPayment: index)
        plant(.foreignMoneyTaken) { isExpectedMoney = command.amount == payment.amount }
        // Another amount or currency doesn't pay for the seats, so whatever was taken goes back.
        guard isExpectedMoney else {
            if command.amount > 0 { return .giveBack(index, .amountMismatch) }
            return payment.status.isOpen ? .close(index, .declined) : nil
        }
        let order = orderIndex(ofPayment: index)
        switch orders[order].row.status {
        case .confirmed:
            if Mutant.chargedTwice.isPlanted { return nil }
            return .giveBack(index, .secondPayment)
        case .cancelled: return .giveBack(index, .orderCancelled)
        case .pending, .failed: break
        }
        if isArchived(order: order) { return .giveBack(index, .eventArchived) }
        let slot = holdSlot(ofOrder: order)
        let hold = holds[slot].row
        // The buyer may have released seats after a declined payment.
        guard hold.amountToPay == payment.amount, !hold.seatList.isEmpty else {
            return .giveBack(index, .amountMismatch)
        }
        // If the hold is an exchange, the seats that it gives back must still be the buyer's.
        guard canExchange(for: hold, isPledged: command.isPledged) else {
            return .giveBack(index, .seatsTaken)
        }
        let event = hold.eventIndex
        let pool = pool(ofHold: hold.number)
        // The seats that an exchange both gives back and takes again. The old order still has them.
        let kept = holdTerms.keptSeats(of: hold)
        var areSeatsAvailable = hold.seatList.allSatisfy { seat in
            events[event].claim(of: seat) == slot || kept.contains(seat)
                || conflict(at: seat, ofEvent: event, for: pool, at: now) == nil
        }
        plant(.lateSuccessTakesSeats) { areSeatsAvailable = true }
        if exceedsSeatLimit(ifBookedLate: hold, at: now) { return .giveBack(index, .seatsTaken) }
        // A seller's report says whether this rule applies, because invoices are paid after shows.
        if payment.provider != PaymentRow.external, isAfterLockAndShow(index, at: now) {
            return .giveBack(index, .seatsTaken)
        }
        return areSeatsAvailable ? .book(index) : .giveBack(index, .seatsTaken)
    }

    /// Whether booking a hold that has ended would give its buyer more seats than the event allows.
    /// They may have taken other seats since.
    func exceedsSeatLimit(ifBookedLate hold: HoldRow, at now: WallTime) -> Bool {
        guard level.limitsLatePayments, !hold.status(at: now).isLive,
            let max = events[hold.eventIndex].row.content.maxSeatsPerUser
        else { return false }
        return !isWithinSeatLimit(
            addedSeats(by: hold, having: hold.seats.count), of: hold.user, max,
            eventIndex: hold.eventIndex, at: now)
    }

    mutating func performPaymentReport(
        _ command: ObservePayment, _ plan: ObservationPlan, at now: WallTime
    ) -> Outcome {
        let index: PaymentIndex
        switch plan {
        case .book(let payment):
            index = payment
            settle(index, as: .succeeded, command, at: now)
            book(orderIndex(ofPayment: index), inheriting: command.inherited, at: now)
        case .close(let payment, let status):
            index = payment
            settle(index, as: status, command, at: now)
            failOrder(ofPayment: index, at: now)
        // The wrong amount counts as a decline, so the buyer can pay again while the hold lasts.
        case .giveBack(let payment, .amountMismatch) where payments[payment].row.status.isOpen:
            index = payment
            settle(index, as: .declined, command, at: now)
            failOrder(ofPayment: index, at: now)
            oweRefund(command.refund, of: index, command.amount, .amountMismatch, at: now)
        case .giveBack(let payment, let reason):
            index = payment
            let wasOpen = payments[index].row.status.isOpen
            settle(index, as: .succeeded, command, at: now)
            // An open payment only gets here if it can't book its hold, for example because the
            // seats to exchange are gone. So the order stops waiting for it.
            if wasOpen { failOrder(ofPayment: index, at: now) }
            if Mutant.lateSuccessNotOwed.isPlanted { break }
            oweRefund(command.refund, of: index, command.amount, reason, at: now)
        }
        advanceRevisions()
        return .payment(view(ofPayment: index), .first)
    }

    private mutating func settle(
        _ index: PaymentIndex, as status: PaymentStatus, _ command: ObservePayment,
        at now: WallTime
    ) {
        // This report stands for a seller's, which came late for an exchange between events.
        if command.isPledged, level.relaysProviders,
            payments[index].row.provider == PaymentRow.external
        {
            updatePayment(index) { row in
                row.reference = ""
                row.method = command.method ?? row.method
                row.reporter = ""
            }
        }
        settle(
            index, as: status, command.reference, at: now, forgetsToken: level.forgetsTokens,
            cause: command.cause)
        if command.status == .succeeded { postCapture(of: command.amount, to: index, at: now) }
    }

    mutating func settle(
        _ index: PaymentIndex, as status: PaymentStatus, _ reference: String, at now: WallTime,
        forgetsToken: Bool = true, cause: DeclineCause = .declined
    ) {
        updatePayment(index) { row in
            row.status = status
            if forgetsToken { row.token = "" }
            row.settledAt = now
            if status == .declined { row.cause = cause }
            if !reference.isEmpty { row.reference = reference }
        }
    }

    /// Gives the order its seats. After a late success, the hold may have ended. It may also have
    /// another payment in progress, which is then cancelled.
    mutating func book(
        _ order: OrderIndex, inheriting inherited: Annotations? = nil, at now: WallTime
    ) {
        let slot = holdSlot(ofOrder: order)
        let event = holds[slot].row.eventIndex
        // These three only affect exchanges. The new order gets the old order's corrected name and
        // reference, and then its money, from the same event or from another one.
        followCorrections(inherited, into: slot)
        carryOutExchange(for: order, at: now)
        receiveMove(for: order, at: now)
        for seat in holds[slot].row.seatList where events[event].claim(of: seat) != slot {
            freeLapsed(seat, ofEvent: event, at: now)
        }
        claimSeats(ofHold: slot, as: .booked)
        updateHold(slot) { row in
            row.status = .booked
            row.endedAt = nil
        }
        let seats = holds[slot].row.seats
        let amount = holds[slot].row.amount
        updateOrder(order) { row in
            row.status = .confirmed
            row.confirmedAt = now
            row.seats = seats
            row.amount = amount
        }
        if let former = formerOrder(ofHold: holds[slot].row.number) {
            indexSuccessor(order)
            endImpossibleExchanges(ofOrder: former, at: now)
        }
        cancelOpenPayments(ofOrder: order, at: now)
        didBook(ofHold: slot, order: order, event: event)
        revisitIfEventCancelled(ofHold: slot)
        appendToFeed(.orderConfirmed, ofOrder: order, at: now)
    }

    /// Ends the other payments of an order that has been paid.
    mutating func cancelOpenPayments(ofOrder order: OrderIndex, at now: WallTime) {
        for payment in orders[order].payments where payments[payment].row.status == .pending {
            // A provider is asked to cancel the other payment. A seller who collects the money
            // themselves can't be asked, so their payment ends at once.
            if payments[payment].row.provider == PaymentRow.external {
                settle(payment, as: .cancelled, "", at: now)
                continue
            }
            updatePayment(payment) { $0.status = .cancelling }
        }
    }

    /// Called when a payment has failed. Unless another payment has paid for the order, a declined
    /// payment leaves the hold as it is until it expires, and a cancelled payment ends it.
    mutating func failOrder(ofPayment index: PaymentIndex, at now: WallTime) {
        let order = orderIndex(ofPayment: index)
        guard orders[order].row.status == .pending else { return }
        let slot = holdSlot(ofOrder: order)
        updateOrder(order) { $0.status = .failed }
        reportPayLaterRelease(of: index, at: now)
        guard payments[index].row.status == .declined, now < holds[slot].row.expiresAt,
            canExchange(for: holds[slot].row)
        else {
            endHold(slot, as: .expired, at: now)
            return
        }
        claimSeats(ofHold: slot, as: .held)
        updateHold(slot) { $0.status = .held }
        schedule(slot)
        revisitIfEventCancelled(ofHold: slot)
    }
}
