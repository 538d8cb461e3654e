import Primitives

// The rules of a *move*, which is an exchange for seats of another event. A command touches only
// one shard, so a move takes several commands. The leader finds them with `MoveSteps.swift`.
//
// For example, a buyer has paid 50 EUR for A-1 on Friday, and wants B-1 on Saturday, for 80 EUR.
// 1. Saturday's shard makes a hold of B-1 that names A-1 and its worth.
// 2. Friday's shard *pledges* A-1 to that hold, so nothing else can cancel or exchange it.
// 3. The buyer pays 30 EUR, and Saturday's shard books B-1. The new order also gets a stand-in
//    payment of 50 EUR, because the real money stays with Friday's payment.
// 4. Friday's shard finishes the move, which frees A-1.
//
// If B-1 is cancelled later, the refund of the stand-in payment is *passed on* to Friday's payment.
// If that refund *bounces*, or fails after it was confirmed, Saturday's refund is due again.

/// The side of a move that gives seats back.
extension EventShard {
    /// The plan has the order's index, and the position among its moves. A new move comes last.
    func decideMoveStep(_ step: MoveStep) -> Decision<(order: OrderIndex, move: Int)> {
        // `orderIndex` hides the orders of events that are about to be deleted. A bounce must still
        // reach them, so it uses `rawIndex`.
        guard
            let index = step.hasBounced == true
                ? self.rawIndex(of: step.order) : orderIndex(step.order)
        else { return .refuse(.notFound(.order)) }
        let row = orders[index].row
        let moveIndex = row.moves.firstIndex { $0.hold.id == step.hold }
        switch (step.action, moveIndex) {
        // A bounce goes to the new order, which has no move of its own, so the plan's 0 is unused.
        case (.refund(let number, _), _) where step.hasBounced == true:
            let refund = RefundIndex(number: number)
            let wasConfirmed =
                refunds.contains(refund) && refunds[refund].row.status == .confirmed
                && needsPassingOn(refunds[refund].row)
                && orderIndex(ofPayment: refunds[refund].row.paymentIndex) == index
            return wasConfirmed ? .perform((index, 0)) : .answer(.done)
        case (.pledge(let seats, let holder, _), nil):
            guard canMove(seats, ofOrder: index), holder == ownershipDigest(of: row) else {
                return .refuse(.holdReleased)
            }
            if row.hasPledged(anyOf: seats) { return .refuse(.optionRefused(.seatsPledged)) }
            return .perform((index, row.moves.count))
        case (.release, let moveIndex?), (.finish, let moveIndex?):
            return row.moves[moveIndex].isPledge ? .perform((index, moveIndex)) : .answer(.done)
        case (.refund(let number, let amount), let moveIndex?):
            let move = row.moves[moveIndex]
            if move.refundsPassed.contains(number) { return .answer(.done) }
            let isCovered = 0 < amount && amount <= move.funds.total
            return isCovered ? .perform((index, moveIndex)) : .refuse(.notFound(.payment))
        case (.refund, nil): return .refuse(.notFound(.payment))
        // These steps were already applied.
        case (.pledge, _?), (.release, nil), (.finish, nil): return .answer(.done)
        }
    }

    /// Whether the order may give these seats up for a move. It may not if its event is cancelled,
    /// because the order is then refunded, or archived, because the event has taken place.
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
                hold: RemoteID(step.hold), seats: seats, newHolder: taker,
                requestingKey: requestingKey)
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
                $0.status = .due
                $0.settledAt = nil
                $0.wait = .payout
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
        _ moveIndex: Int, ofOrder index: OrderIndex, as successor: OrderID, credit: Int64,
        at now: WallTime
    ) {
        let row = orders[index].row
        let seats = row.moves[moveIndex].seats
        let oldWorth = price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
        let funds = takeFunds(
            ofOrder: index, for: ReturnedSeats(seats: seats, worth: oldWorth),
            keeping: max(0, credit), at: now)
        // The feed names a finished move by its position. So finished moves are kept before the
        // pledges, which may be removed, and their positions never change.
        let finished = row.moves.count { !$0.isPledge }
        updateMoves(ofOrder: index) { moves in
            var move = moves.remove(at: moveIndex)
            move.successor = RemoteID(successor)
            move.movedAt = now
            move.funds = funds
            moves.insert(move, at: finished)
        }
        takeSeats(seats, worth: oldWorth, fromOrder: index, for: .moved(finished), at: now)
        didFinishMove(orders[index].row.moves[finished], ofOrder: index, at: now)
        endImpossibleExchanges(ofOrder: index, at: now)
    }

    private mutating func passRefund(
        _ number: UInt64, _ amount: Int64, isGoodwill: Bool, to moveIndex: Int,
        ofOrder index: OrderIndex, at now: WallTime
    ) {
        var move = orders[index].row.moves[moveIndex]
        let returned = ReturnedSeats(
            seats: move.seats, worth: 0, goodwill: isGoodwill ? UInt128(number) : nil)
        let funds = move.funds.take(amount)
        move.refundsPassed.append(number)
        updateMoves(ofOrder: index) { $0[moveIndex] = move }
        // The new order already counts this refund, so this order must not count it, too.
        updateOrder(index) { $0.changeTerms { $0.refundedElsewhere -= amount } }
        let firstNewRefund = refunds.endIndex
        for fund in funds { giveBack(fund, ofOrder: index, for: returned, at: now) }
        guard level.tracesMoney else { return }
        let passed = PassedRefund(
            hold: move.hold, number: number,
            refunds: (firstNewRefund..<refunds.endIndex).map(\.number))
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
        indexPledges(ofOrder: index)
        // A cancelled event skips orders with pledged seats when it cancels its orders, so that
        // search must begin again.
        let event = orders[index].row.eventIndex
        if events[event].isCancelled { startWindingUp(ofEvent: event) }
    }

    /// Keeps `pledgedOrders` up to date. `insert` and `remove` return the change in its size. That
    /// is added to `awaitedCount`, which keeps the event from being archived or purged while seats
    /// are pledged.
    mutating func indexPledges(ofOrder index: OrderIndex) {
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
        // The key begins with a tab, so no client's idempotency key can be the same.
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
