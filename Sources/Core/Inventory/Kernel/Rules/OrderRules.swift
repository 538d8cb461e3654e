import Primitives

/// Why money is refunded. Raw values are those in the database column.
package enum RefundReason: String, Sendable {
    case orderCancelled = "order_cancelled"
    case goodwill
    case seatsTaken = "seats_taken"
    case secondPayment = "second_payment"
    case amountMismatch = "amount_mismatch"
    case eventArchived = "event_archived"
}

extension RefundRow {
    /// Whether the money never paid for the order.
    var isSurplus: Bool {
        reason != RefundReason.orderCancelled.rawValue && reason != RefundReason.goodwill.rawValue
    }
}

/// Cancellations by the organizer.
extension EventShard {
    func decideCancellation(_ command: CancelOrder) -> Decision<OrderIndex> {
        guard let index = orderIndex(command.order) else { return .refuse(.notFound(.order)) }
        switch orders[index].row.status {
        case .pending: return .refuse(.paymentPending)
        case .cancelled:
            if let refusal = refusal(ifReplaced: index) { return .refuse(refusal) }
            return .answer(replay(cancelling: nil, ofOrder: index, for: command.amount))
        case .failed, .confirmed: break
        }
        let row = orders[index].row
        if let refusal = refusal(toCancel: row.seats, of: row, for: command.amount) {
            return .refuse(refusal)
        }
        return row.status == .failed || level.derivesRefundIDs || refundIndex(command.refund) == nil
            ? .perform(index) : .refuse(.idempotencyKeyReused)
    }

    /// The answer if the seats are already cancelled. A request for another refund is refused,
    /// because its sender would believe that the money was paid.
    /// - Parameter named: nil for all seats.
    private func replay(
        cancelling named: [SeatIndex]?, ofOrder index: OrderIndex, for amount: Int64?
    ) -> Outcome {
        let row = orders[index].row
        var batches = (row.terms?.past ?? []).compactMap { moment in
            if case .seatsCancelled(let seats) = moment.change { seats } else { nil }
        }
        if row.status == .cancelled, row.confirmedAt != nil { batches.append(row.seats) }
        // If this request has cancelled any of the seats, they are those that were cancelled last.
        let last = batches.last { $0.contains { named?.contains($0) ?? true } } ?? []
        let refunded =
            price(of: last, ofHold: row.holdNumber, event: row.eventIndex)
            - (row.terms?.fees.price(of: last) ?? 0)
        return amount == nil || amount == refunded
            ? .order(view(ofOrder: index), .replayed) : .refused(.refundDiffers(refunded))
    }

    private func refusal(toCancel seats: [SeatIndex], of row: OrderRow, for amount: Int64?)
        -> Refusal?
    {
        if row.hasPledged(anyOf: seats) { return .optionRefused(.seatsPledged) }
        guard let amount else { return nil }
        let paid =
            row.status != .confirmed
            ? 0
            : seats.count == row.seats.count
                ? row.amount : price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
        return 0...max(0, paid) ~= amount ? nil : .refundTooHigh(max: paid)
    }

    mutating func performCancellation(_ command: CancelOrder, _ index: OrderIndex, at now: WallTime)
        -> Outcome
    {
        // An archived event has no seats to free, but its money can still be refunded.
        if !isArchived(order: index) { endHold(ofOrder: index, at: now) }
        updateOrder(index) { row in
            row.status = .cancelled
            row.cancelledAt = now
        }
        endImpossibleExchanges(ofOrder: index, at: now)
        if !Mutant.cancelledOrderNotOwed.isPlanted {
            let seats = ReturnedSeats(
                seats: orders[index].row.seats, worth: orders[index].row.amount)
            giveBack(
                takeFunds(seats.worth, ofOrder: index), upTo: command.amount, ofOrder: index,
                for: seats, as: command.refund, at: now)
        }
        note(.orderCancelled, ofOrder: index, at: now)
        advanceRevisions()
        return .order(view(ofOrder: index), .first)
    }

    /// The payment that paid for the order. Nil if none has.
    func payingPayment(ofOrder index: OrderIndex) -> PaymentIndex? {
        orders[index].payments.last {
            payments[$0].row.status == .succeeded
                && !isSurplus(payment: $0) && !payments[$0].row.isMoved
        }
    }

    /// Whether the payment's money was refunded because it did not pay for the order.
    func isSurplus(payment index: PaymentIndex) -> Bool {
        payments[index].refunds.contains { refunds[$0].row.isSurplus }
    }

    private mutating func endHold(ofOrder index: OrderIndex, at now: WallTime) {
        let slot = holdSlot(ofOrder: index)
        guard holds[slot].row.status.isLive else { return }
        let isExpired = holds[slot].row.status(at: now) == .expired
        endHold(slot, as: isExpired ? .expired : .released, at: now)
    }

    // MARK: parts of orders

    struct PartPlan {
        var order: OrderIndex
        /// The command's seats that the order still has.
        var seats: [SeatIndex]
    }

    func decideSeatCancellation(_ command: CancelSeats) -> Decision<PartPlan> {
        guard let index = orderIndex(command.order) else { return .refuse(.notFound(.order)) }
        let row = orders[index].row
        for seat in command.seats
        where !row.seats.contains(seat) && !row.cancelledSeats.contains(seat)
            && !(level.remembersSeats && wasExchanged(seat, ofOrder: index))
        {
            return .refuse(.unknownSeat(seat))
        }
        if row.status == .pending { return .refuse(.paymentPending) }
        let seats = row.seats.filter { command.seats.contains($0) }
        guard !seats.isEmpty, row.status != .cancelled else {
            // A request that once succeeded names only cancelled seats.
            if !command.seats.allSatisfy(row.cancelledSeats.contains),
                let refusal = refusal(ifReplaced: index)
            {
                return .refuse(refusal)
            }
            return .answer(replay(cancelling: command.seats, ofOrder: index, for: command.amount))
        }
        if let refusal = refusal(toCancel: seats, of: row, for: command.amount) {
            return .refuse(refusal)
        }
        // A failed order has no money to refund, so it needs no refund id.
        return row.status == .failed || level.derivesRefundIDs
            || refundIndex(command.refund) == nil
            ? .perform(PartPlan(order: index, seats: seats)) : .refuse(.idempotencyKeyReused)
    }

    /// If the order loses its last seats, or was never paid for, all of it ends.
    mutating func performSeatCancellation(
        _ command: CancelSeats, _ plan: PartPlan, at now: WallTime
    ) -> Outcome {
        let index = plan.order
        let row = orders[index].row
        guard row.status == .confirmed, plan.seats.count < row.seats.count else {
            return performCancellation(
                CancelOrder(order: row.id, refund: command.refund, amount: command.amount), index,
                at: now)
        }
        let event = row.eventIndex
        let share = price(of: plan.seats, ofHold: row.holdNumber, event: event)
        if !isArchived(order: index) {
            for seat in plan.seats { setSeat(seat, ofEvent: event, to: .available, claim: nil) }
            updateHold(holdSlot(ofOrder: index)) { hold in
                hold.seats.removeAll { plan.seats.contains($0) }
                hold.amount -= share
            }
        }
        let funds = Mutant.partNotOwed.isPlanted ? [] : takeFunds(share, ofOrder: index)
        let moment = PastMoment(.seatsCancelled(plan.seats), at: now)
        let keepsPast = level.retainsOrderHistory
        updateOrder(index) { row in
            row.seats.removeAll { plan.seats.contains($0) }
            row.cancelledSeats += plan.seats
            if keepsPast { row.changeTerms { $0.past.append(moment) } }
            row.amount -= share
        }
        endImpossibleExchanges(ofOrder: index, at: now)
        giveBack(
            funds, upTo: command.amount, ofOrder: index,
            for: ReturnedSeats(seats: plan.seats, worth: share), as: command.refund, at: now)
        noteNewTickets(ofOrder: index, at: now)
        advanceRevisions()
        return .order(view(ofOrder: index), .first)
    }
}
