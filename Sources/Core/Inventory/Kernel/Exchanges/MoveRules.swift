import Primitives

/// The side of a move that gives seats back.
extension EventShard {
    /// The plan has the order's index, and the position among its moves. A new move comes last.
    func decideMoveStep(_ step: MoveStep) -> Decision<(order: OrderIndex, move: Int)> {
        // A forgotten event still has to pass a bounce on.
        guard
            let index = step.hasBounced == true
                ? self.place(of: step.order) : orderIndex(step.order)
        else { return .refuse(.notFound(.order)) }
        let row = orders[index].row
        let place = row.moves.firstIndex { $0.hold.id == step.hold }
        switch (step.action, place) {
        case (.refund(let number, _), _) where step.hasBounced == true:
            let refund = RefundIndex(number: number)
            let isNews =
                refunds.contains(refund) && refunds[refund].row.status == .confirmed
                && needsPassingOn(refunds[refund].row)
                && orderIndex(ofPayment: refunds[refund].row.paymentIndex) == index
            return isNews ? .perform((index, 0)) : .answer(.done)
        case (.pledge(let seats, let holder, _), nil):
            guard canMove(seats, ofOrder: index), holder == ownership(of: row) else {
                return .refuse(.holdReleased)
            }
            if row.hasPledged(anyOf: seats) { return .refuse(.optionRefused(.seatsPledged)) }
            return .perform((index, row.moves.count))
        case (.release, let place?), (.finish, let place?):
            return row.moves[place].isPledge ? .perform((index, place)) : .answer(.done)
        case (.refund(let number, let amount), let place?):
            let move = row.moves[place]
            if move.refundsPassed.contains(number) { return .answer(.done) }
            let isCovered = 0 < amount && amount <= move.funds.total
            return isCovered ? .perform((index, place)) : .refuse(.notFound(.payment))
        case (.refund, nil): return .refuse(.notFound(.payment))
        case (.pledge, _?), (.release, nil), (.finish, nil): return .answer(.done)
        }
    }

    /// A cancelled event refunds its orders, and an archived one has taken place.
    func canMove(_ seats: [SeatIndex], ofOrder index: OrderIndex) -> Bool {
        let row = orders[index].row
        return row.status == .confirmed && !isArchived(order: index)
            && !events[row.eventIndex].isCancelled && row.has(seats)
    }

    mutating func performMoveStep(
        _ step: MoveStep, _ plan: (order: OrderIndex, move: Int), at now: WallTime
    ) -> Outcome {
        switch step.action {
        case .pledge(let seats, _, let taker):
            let move = Move(
                hold: RemoteID(step.hold), seats: seats, taker: taker, signer: signer)
            updateMoves(ofOrder: plan.order) { $0.append(move) }
            if let late = step.latePayment {
                updateOrder(plan.order) { $0.changeTerms { $0.latePayments.append(late) } }
            }
            endImpossibleExchanges(ofOrder: plan.order, at: now)
        case .release:
            updateMoves(ofOrder: plan.order) { $0.remove(at: plan.move) }
        case .finish(let successor, let credit):
            finish(plan.move, ofOrder: plan.order, as: successor, credit: credit, at: now)
        case .refund(let number, _) where step.hasBounced == true:
            updateRefund(RefundIndex(number: number)) {
                ($0.status, $0.settledAt, $0.wait) = (.due, nil, .payout)
            }
        case .refund(let number, let amount):
            passRefund(
                number, amount, isGoodwill: step.isGoodwill, to: plan.move, ofOrder: plan.order,
                at: now)
        }
        advanceRevisions()
        return .done
    }

    private mutating func finish(
        _ place: Int, ofOrder index: OrderIndex, as successor: OrderID, credit: Int64,
        at now: WallTime
    ) {
        let row = orders[index].row
        let seats = row.moves[place].seats
        let share = price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
        let funds = takeFunds(
            ofOrder: index, for: ReturnedSeats(seats: seats, worth: share),
            keeping: max(0, credit), at: now)
        // Finished moves come first, so their positions never change.
        let finished = row.moves.count { !$0.isPledge }
        updateMoves(ofOrder: index) { moves in
            var move = moves.remove(at: place)
            (move.successor, move.movedAt, move.funds) = (RemoteID(successor), now, funds)
            moves.insert(move, at: finished)
        }
        takeSeats(seats, worth: share, fromOrder: index, for: .moved(finished), at: now)
        noteMove(orders[index].row.moves[finished], ofOrder: index, at: now)
        endImpossibleExchanges(ofOrder: index, at: now)
    }

    private mutating func passRefund(
        _ number: UInt64, _ amount: Int64, isGoodwill: Bool, to place: Int,
        ofOrder index: OrderIndex, at now: WallTime
    ) {
        var move = orders[index].row.moves[place]
        let returned = ReturnedSeats(
            seats: move.seats, worth: 0, goodwill: isGoodwill ? UInt128(number) : nil)
        let funds = move.funds.take(amount)
        move.refundsPassed.append(number)
        updateMoves(ofOrder: index) { $0[place] = move }
        // The order that lost seats counts this refund already.
        updateOrder(index) { $0.changeTerms { $0.refundedElsewhere -= amount } }
        let before = refunds.endIndex
        for fund in funds { giveBack(fund, ofOrder: index, for: returned, at: now) }
        guard level.tracesMoney else { return }
        let passed = PassedRefund(
            hold: move.hold, number: number, refunds: (before..<refunds.endIndex).map(\.number))
        updateOrder(index) { $0.changeTerms { $0.passedRefunds.append(passed) } }
    }

    private mutating func updateMoves(ofOrder index: OrderIndex, _ change: (inout [Move]) -> Void) {
        updateOrder(index) { row in
            row.changeTerms { terms in
                change(&terms.moves)
                let pledged = terms.moves.filter(\.isPledge).map(\.hold)
                terms.latePayments.removeAll { !pledged.contains($0.hold) }
            }
        }
        notePledges(ofOrder: index)
        // Winding up skips orders with pledged seats.
        let event = orders[index].row.eventIndex
        if events[event].isCancelled { noteCancellation(ofEvent: event) }
    }

    /// An event isn't archived or purged while seats of its orders are pledged.
    mutating func notePledges(ofOrder index: OrderIndex) {
        let row = orders[index].row
        events[row.eventIndex].awaitedCount +=
            row.hasPledge ? pledgedOrders.insert(index) : pledgedOrders.remove(index)
    }
}

/// The side of a move that books new seats.
extension EventShard {
    func moveSource(ofHold number: UInt64) -> MoveSource? {
        holdTerms[forRules: number]?.moveSource
    }

    /// Called when the order's hold is paid for. The money of the old seats becomes a payment of
    /// the order, so refunds and later exchanges treat it like any other.
    mutating func receiveMove(for order: OrderIndex, at now: WallTime) {
        let row = orders[order].row
        guard let source = moveSource(ofHold: row.holdNumber) else { return }
        let slot = holdSlot(ofOrder: order)
        let price = price(of: holds[slot].row.seats, ofHold: row.holdNumber, event: row.eventIndex)
        updateHold(slot) { $0.amount = price }
        let credit = min(price, source.worth)
        guard credit > 0 else { return }
        // A client's key can't have a control character.
        var payment = PaymentRow(
            number: payments.endIndex.number,
            id: PaymentID(beside: row.id, bits: KeyDigest.of(.move, row.id.text)),
            orderNumber: row.number, key: "\t\(row.number)", token: "",
            provider: PaymentRow.moved, status: .succeeded, amount: credit, createdAt: now,
            deadline: now, settledAt: now, reference: "")
        payment.seller = source.seller
        _ = addPayment(payment, keyHash: purchaseKey(row, payment))
        updateOrder(order) {
            $0.changeTerms {
                $0.credits = [OrderCredit(paymentNumber: payment.number, amount: credit)]
            }
        }
    }

    /// Whether the refund is for money that a payment of another event holds. It is due until that
    /// payment has made it. If it can't be passed on, a person has to make it.
    func needsPassingOn(_ refund: RefundRow) -> Bool {
        payments[refund.paymentIndex].row.isMoved && refund.failedAt == nil
    }
}
