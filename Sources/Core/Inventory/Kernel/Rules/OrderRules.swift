import Primitives

// Cancellations of whole orders and of single seats, which free the seats and make refunds due. A
// cancellation may refund less than the seats' price. The seller then retains the rest as a fee.
//
// For example, an order has for 50 EUR each. Cancelling A-2 with an `amount` of 45 EUR
// frees A-2, makes 45 EUR due, and retains 5 EUR. The order stays confirmed, with A-1 for 50 EUR.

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
    /// Whether the refund returns *surplus* money, which never paid for the order. A second payment
    /// for an order that was already paid is an example.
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
        return canUse(command.refund, toCancel: row)
            ? .perform(index) : .refuse(.idempotencyKeyReused)
    }

    /// Whether the command's refund id is unused, or won't be needed. A failed order has no money
    /// to refund, and newer feature levels derive the id themselves.
    private func canUse(_ refund: RefundID, toCancel row: OrderRow) -> Bool {
        row.status == .failed || level.derivesRefundIDs || refundIndex(refund) == nil
    }

    /// The answer if the seats are already cancelled. If the request names another amount than was
    /// refunded, it is refused, because its sender would believe that this amount was paid.
    /// - Parameter named: nil for all seats.
    private func replay(
        cancelling named: [SeatIndex]?, ofOrder index: OrderIndex, for amount: Int64?
    ) -> Outcome {
        let row = orders[index].row
        // The seats of each earlier cancellation, oldest first.
        var batches = (row.terms?.history ?? []).compactMap { entry in
            if case .seatsCancelled(let seats) = entry.change { seats } else { nil }
        }
        if row.status == .cancelled, row.confirmedAt != nil { batches.append(row.seats) }
        // If this is a repeated request, its first attempt made the latest cancellation that
        // includes any of its seats.
        let lastBatch = batches.last { $0.contains { named?.contains($0) ?? true } } ?? []
        let refunded =
            price(of: lastBatch, ofHold: row.holdNumber, event: row.eventIndex)
            - (row.terms?.fees.price(of: lastBatch) ?? 0)
        return amount == nil || amount == refunded
            ? .order(view(ofOrder: index), .replayed) : .refused(.refundDiffers(refunded))
    }

    /// Refuses to cancel seats that are *pledged*, or locked for an exchange with another event,
    /// and to refund more than was paid for the seats.
    private func refusal(toCancel seats: [SeatIndex], of row: OrderRow, for amount: Int64?)
        -> Refusal?
    {
        if row.hasPledged(anyOf: seats) { return .optionRefused(.seatsPledged) }
        guard let amount else { return nil }
        let paid: Int64 =
            if row.status != .confirmed {
                0
            } else if seats.count == row.seats.count {
                row.amount
            } else {
                price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
            }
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
        refundCancelledOrder(command, index, at: now)
        appendToFeed(.orderCancelled, ofOrder: index, at: now)
        advanceRevisions()
        return .order(view(ofOrder: index), .first)
    }

    private mutating func refundCancelledOrder(
        _ command: CancelOrder, _ index: OrderIndex, at now: WallTime
    ) {
        if Mutant.cancelledOrderNotOwed.isPlanted { return }
        let seats = ReturnedSeats(seats: orders[index].row.seats, worth: orders[index].row.amount)
        giveBack(
            takeFunds(seats.worth, ofOrder: index), upTo: command.amount, ofOrder: index,
            for: seats, as: command.refund, at: now)
    }

    /// The payment that paid for the order. Nil if none has. A stand-in for money that a payment of
    /// another event holds (`isMoved`) doesn't count.
    func payingPayment(ofOrder index: OrderIndex) -> PaymentIndex? {
        orders[index].payments.last {
            payments[$0].row.status == .succeeded
                && !isSurplus(payment: $0) && !payments[$0].row.isMoved
        }
    }

    /// Whether the payment's money has booked its order. Money that arrives for a cancelled order
    /// hasn't, although it doesn't count as surplus.
    func paysForOrder(_ index: PaymentIndex) -> Bool {
        let row = payments[index].row
        guard row.status == .succeeded, let paidAt = row.settledAt,
            let confirmedAt = orders[row.orderIndex].row.confirmedAt
        else { return false }
        return paidAt <= confirmedAt && !isSurplus(payment: index)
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
            // If all named seats are cancelled, this may be a repeated request. Otherwise some have
            // gone to a new order, and the refusal names that order.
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
        return canUse(command.refund, toCancel: row)
            ? .perform(PartPlan(order: index, seats: seats)) : .refuse(.idempotencyKeyReused)
    }

    /// Cancels some seats. Cancels the whole order if no seats remain, or if it was never paid for.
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
        var owed = share
        // A planted bug, which only the simulator can switch on.
        plant(.partNotOwed) { owed = 0 }
        let funds = takeFunds(owed, ofOrder: index)
        let entry = OrderHistoryEntry(.seatsCancelled(plan.seats), at: now)
        let keepsHistory = level.retainsOrderHistory
        updateOrder(index) { row in
            row.seats.removeAll { plan.seats.contains($0) }
            row.cancelledSeats += plan.seats
            if keepsHistory { row.changeTerms { $0.history.append(entry) } }
            row.amount -= share
        }
        endImpossibleExchanges(ofOrder: index, at: now)
        giveBack(
            funds, upTo: command.amount, ofOrder: index,
            for: ReturnedSeats(seats: plan.seats, worth: share), as: command.refund, at: now)
        appendTicketChangeToFeed(ofOrder: index, at: now)
        advanceRevisions()
        return .order(view(ofOrder: index), .first)
    }
}
