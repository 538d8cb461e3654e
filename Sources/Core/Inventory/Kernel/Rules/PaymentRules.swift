import Primitives

/// Starting a payment: the log first, and then the money.
///
/// No transaction spans the cluster and a provider. So the payment, its id and its order are
/// committed before the provider hears of them. If the leader dies during the call, the next leader
/// finds an open payment, and asks the provider about the same id. Nobody is charged for something
/// that the log doesn't know.
///
/// The same command locks the seats, so the hold no longer expires. Otherwise its seats could be
/// sold again while a bank is still deciding. `ObservationRules.swift` says how the lock ends.
extension EventShard {
    struct PaymentPlan {
        var slot: HoldSlot
        var keyHash: UInt128
    }

    func decidePayment(_ command: BeginPayment, at now: WallTime) -> Decision<PaymentPlan> {
        // `own` stands for a cluster without a provider, whose shop takes all money itself.
        var lacksProvider = command.provider == PaymentRow.own && level.refusesWithoutProvider
        // A planted bug, which only the simulator can switch on.
        plant(.ownPaymentDriven) { lacksProvider = false }
        return decidePurchase(
            of: command.hold, key: command.key, command.payment, command.order,
            expecting: command.expectedAmount, lacksProvider: lacksProvider,
            chargesBuyer: command.provider != PaymentRow.external, at: now)
    }

    /// Decides whether a purchase with this idempotency key starts the payment or repeats an
    /// answer.
    func decidePurchase(
        of hold: HoldID, key: String, _ payment: PaymentID, _ order: OrderID,
        expecting amount: Int64?, lacksProvider: Bool = false, chargesBuyer: Bool = false,
        at now: WallTime
    ) -> Decision<PaymentPlan> {
        guard let slot = findHold(hold) else { return .refuse(refusal(ofMissing: hold)) }
        let row = holds.row(at: slot)
        let keyHash = KeyHash.of(.purchase, eventNumber: row.eventNumber, row.user, key)
        var earlier = paymentIndex(ofPurchase: keyHash)
        plant(.purchaseKeyPerHold) {
            if let index = earlier, orders[orderIndex(ofPayment: index)].holdSlot != slot {
                earlier = nil
            }
        }
        if let earlier { return .answer(replay(payment: earlier, ofHold: slot)) }
        var status = row.status(at: now)
        plant(.lapsedHoldPaid) { status = row.status }
        switch status {
        case .paymentPending: return .refuse(.idempotencyInProgress)
        case .booked: return .answer(.order(view(ofOrder: bookedOrder(ofHold: slot)), .replayed))
        case .released: return .refuse(.holdReleased)
        case .expired: return .refuse(.holdExpired)
        // The event is cancelled, or the seats that the hold should replace in an exchange are
        // gone. Either way the hold is about to be released, so it already counts as released.
        case .held where events[row.eventIndex].isCancelled: return .refuse(.holdReleased)
        case .held where !canExchange(for: row): return .refuse(.holdReleased)
        case .held where lacksProvider && row.amountToPay > 0: return .refuse(.noProvider)
        case .held:
            // The client may expect either amount. They differ in an exchange for cheaper seats,
            // where `amount` is negative and `amountToPay` is zero.
            var isAsExpected =
                amount.map { $0 == row.amount || $0 == row.amountToPay }
                ?? !(chargesBuyer && row.hasRisen)
            plant(.expectedAmountIgnored) { if amount != nil { isAsExpected = true } }
            plant(.risenAmountCharged) { if amount == nil { isAsExpected = true } }
            guard isAsExpected else {
                let currency = events[row.eventIndex].row.content.currency
                return .refuse(.amountChanged(row.amount, currency))
            }
            // Ids are random, so a known id means that the request was sent again with another key.
            let isNew =
                paymentIndex(payment) == nil
                && (row.orderNumber != nil || self.rawIndex(of: order) == nil)
            return isNew
                ? .perform(PaymentPlan(slot: slot, keyHash: keyHash))
                : .refuse(.idempotencyKeyReused)
        }
    }

    /// The payment that a purchase with this hashed idempotency key has started.
    func paymentIndex(ofPurchase key: UInt128) -> PaymentIndex? {
        purchaseKeys.index(of: key) { index in
            purchaseKey(orders[orderIndex(ofPayment: index)].row, payments[index].row)
        }
    }

    func purchaseKey(_ order: OrderRow, _ payment: PaymentRow) -> UInt128 {
        KeyHash.of(.purchase, eventNumber: order.eventNumber, order.user, payment.key)
    }

    private func replay(payment index: PaymentIndex, ofHold slot: HoldSlot) -> Outcome {
        guard orders[orderIndex(ofPayment: index)].holdSlot == slot else {
            return .refused(.idempotencyKeyReused)
        }
        return outcome(ofPayment: index, .replayed)
    }

    /// The answer to the purchase that started this payment. While the payment and its order are
    /// pending, the answer shows the payment. Afterwards it is the order if the hold is booked, and
    /// otherwise the reason why it isn't.
    func outcome(ofPayment index: PaymentIndex, _ replay: Replay) -> Outcome {
        let order = orderIndex(ofPayment: index)
        let status = payments[index].row.status
        if status.isOpen, orders[order].row.status == .pending {
            return .payment(view(ofPayment: index), replay)
        }
        // A declined payment is reported as such, unless another payment had already paid for the
        // order by then.
        if status == .declined, !isPaid(order, before: payments[index].row) {
            return .refused(.paymentDeclined(view(ofPayment: index)))
        }
        switch holds[holdSlot(ofOrder: order)].row.status {
        case .booked: return .order(view(ofOrder: order), replay)
        case .released: return .refused(.holdReleased)
        case .expired: return .refused(.holdExpired)
        case .held, .paymentPending:
            // A late success was refunded, so this key paid for nothing.
            return .refused(.paymentDeclined(view(ofPayment: index)))
        }
    }

    private func isPaid(_ order: OrderIndex, before payment: PaymentRow) -> Bool {
        guard let confirmed = orders[order].row.confirmedAt, let settled = payment.settledAt else {
            return false
        }
        return confirmed < settled
    }

    func bookedOrder(ofHold slot: HoldSlot) -> OrderIndex {
        guard let order = holds[slot].row.orderIndex else {
            invariantFailure("INV-41: hold \(holds[slot].row.number) is booked without an order")
        }
        return order
    }

    mutating func performPayment(
        _ command: BeginPayment, _ plan: PaymentPlan, at now: WallTime
    ) -> Outcome {
        if command.annotations != nil { annotate(holds[plan.slot].row, with: command.annotations) }
        // In an exchange, copies what staff have corrected in the old order since the hold began.
        followCorrections(command.inherited, into: plan.slot)
        let order = openOrder(command.order, ofHold: plan.slot, at: now)
        let isFree = orders[order].row.amount == 0 && level.booksFreeOrders
        let index = addPayment(
            PaymentRow(
                number: payments.endIndex.number, id: command.payment, orderNumber: order.number,
                key: command.key, token: isFree ? "" : command.token,
                provider: isFree && command.token.isEmpty ? "" : command.provider,
                status: isFree ? .succeeded : .pending, amount: orders[order].row.amount,
                createdAt: now, deadline: now + command.deadline, settledAt: isFree ? now : nil,
                reference: "", deadlineRule: command.deadlineRule), keyHash: plan.keyHash)
        if isFree {
            updateHold(plan.slot) { $0.orderNumber = order.number }
            book(order, at: now)
            advanceRevisions()
            return .order(view(ofOrder: order), .first)
        }
        if command.deadlineRule == .free, level.refusesMoneyAfterShows {
            updatePayment(index) { $0.endsWithShow = true }
        }
        if command.isPayLater == true { reserve(index, at: now) }
        updateHold(plan.slot) { row in
            row.status = .paymentPending
            row.orderNumber = order.number
        }
        claimSeats(ofHold: plan.slot, as: .paymentPending)
        advanceRevisions()
        return .payment(view(ofPayment: index), .first)
    }

    /// Stores a new payment, and sets the timer for its deadline.
    mutating func addPayment(_ row: PaymentRow, keyHash: UInt128) -> PaymentIndex {
        let index = payments.endIndex
        changeMoney(ofOrder: row.orderIndex) { $0.insert(row, keyHash: keyHash) }
        recordPayment(index)
        schedule(payment: index)
        return index
    }

    /// The hold's only order. Its first payment creates it. Later payments find it failed and
    /// reopen it.
    mutating func openOrder(_ id: OrderID, ofHold slot: HoldSlot, at now: WallTime) -> OrderIndex {
        let hold = holds[slot].row
        if let order = hold.orderIndex {
            updateOrder(order) { row in
                row.status = .pending
                row.seats = hold.seats
                row.amount = hold.amountToPay
            }
            return order
        }
        let index = orders.endIndex
        insert(
            OrderRow(
                number: index.number, id: id, holdNumber: hold.number, hold: hold.id,
                eventNumber: hold.eventNumber, user: hold.user, seats: hold.seats,
                status: .pending, amount: hold.amountToPay, createdAt: now, confirmedAt: nil,
                cancelledAt: nil), holdSlot: slot)
        events[hold.eventIndex].orders.append(index)
        recordOrder(index)
        return index
    }

    /// Sets the state of all the hold's seats. Each must be free or already belong to the hold.
    mutating func claimSeats(ofHold slot: HoldSlot, as state: SeatState) {
        let index = holds[slot].row.eventIndex
        let kept = holdTerms.keptSeats(of: holds[slot].row)
        for seat in holds[slot].row.seatList where !kept.contains(seat) {
            let claim = events[index].claim(of: seat)
            invariant(
                claim == slot
                    || claim == nil
                        && events[index].isFree(
                            seat, for: events[index].pools.number(of: seat)),
                "INV-43: seat \(seat.rawValue) of event \(index.number) is not hold "
                    + "\(holds[slot].row.number)'s to take")
            setSeat(seat, ofEvent: index, to: state, claim: slot)
        }
    }
}

extension EventShard {
    /// Decides whether to record the provider's reference for an open payment, or to give the buyer
    /// more time for an action such as 3-D Secure.
    func decideTracking(_ command: TrackPayment) -> Decision<PaymentIndex> {
        guard let index = paymentIndex(command.payment) else {
            return .refuse(.notFound(.payment))
        }
        let row = payments[index].row
        let changesPayment =
            row.status.isOpen
            && (row.reference != command.reference || movesDeadline(command, of: row))
        return changesPayment
            ? .perform(index) : .answer(.payment(view(ofPayment: index), .replayed))
    }

    /// The deadline moves only once. Otherwise a buyer who never acts would keep their seats
    /// forever.
    private func movesDeadline(_ command: TrackPayment, of row: PaymentRow) -> Bool {
        command.actionTimeout > .zero && row.status == .pending && row.deadlineRule == .cancel
    }

    mutating func performTracking(_ command: TrackPayment, _ index: PaymentIndex, at now: WallTime)
        -> Outcome
    {
        let movesDeadline = movesDeadline(command, of: payments[index].row)
        updatePayment(index) { row in
            row.reference = command.reference
            guard movesDeadline else { return }
            row.deadline = now + command.actionTimeout
            row.deadlineRule = .cancelOnceMoved
        }
        schedule(payment: index)
        return .payment(view(ofPayment: index), .first)
    }
}
