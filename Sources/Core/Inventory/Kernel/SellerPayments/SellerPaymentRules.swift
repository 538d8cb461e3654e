import Primitives

/// Payments that sellers collect themselves: at their box office, by invoice, or in their own
/// checkout. Nobody else can be asked about them, so the seller's report decides.
///
/// For example, a box office that has just taken 50 EUR in cash sends one `BookPaid`, which books
/// the hold. A shop that sends an invoice first begins a payment, which locks the seats. It sends a
/// `SettlePayment` when the money arrives.
extension EventShard {
    // MARK: paid already

    enum BookingPlan {
        case book(PaymentPlan)
        /// The commit is repeated with another reference, so it reports a further charge.
        case report(SettlePayment, SettlementPlan)
    }

    func decidePaidBooking(_ command: BookPaid, at now: WallTime) -> Decision<BookingPlan> {
        let decision = decidePurchase(
            of: command.hold, key: command.key, command.payment, command.order,
            expecting: command.expectedAmount, at: now)
        switch decision {
        case .perform(let plan): return decideNewBooking(command, plan)
        // A purchase of a hold that is already booked normally gets the order, but this is new
        // money. With another key, it is refused, so that the seller returns it.
        case .answer(.order(let order, let replay))
        where !hasSellersPayment(command.reference, in: order.id):
            guard let first = payment(withKeyOf: command) else {
                return .refuse(.holdCommitted(order.id))
            }
            guard level.recordsAllCharges, command.amount > 0 else {
                return .answer(.order(order, replay))
            }
            return decideFurtherCharge(command, of: first, order.id)
        // The key belongs to a payment that is still open, whose end says nothing of this money.
        case .answer(.payment) where level.recordsAllCharges: return .refuse(.idempotencyKeyReused)
        case .answer(let outcome): return .answer(outcome)
        }
    }

    private func decideFurtherCharge(_ command: BookPaid, of index: PaymentIndex, _ order: OrderID)
        -> Decision<BookingPlan>
    {
        let first = payments[index].row
        guard first.provider == PaymentRow.external, first.status == .succeeded,
            (command.amount, command.currency) == (first.amount, currency(ofPayment: index))
        else { return .refuse(.holdCommitted(order)) }
        let report = SettlePayment(
            payment: first.id, isPaid: true, reference: command.reference, method: command.method)
        guard first.refusedReport(repeatedBy: report.reference) == nil,
            case .perform(let plan)? = decideSecondCharge(report, of: index)
        else { return .refuse(.holdCommitted(order)) }
        return .perform(.report(report, plan))
    }

    private func decideNewBooking(_ command: BookPaid, _ plan: PaymentPlan) -> Decision<BookingPlan>
    {
        let hold = holds[plan.slot].row
        let currency = events[hold.eventIndex].row.content.currency
        var isExpectedMoney = hold.amountToPay == command.amount && currency == command.currency
        // A planted bug, which only the simulator can switch on.
        plant(.foreignMoneyTaken) { isExpectedMoney = hold.amountToPay == command.amount }
        guard isExpectedMoney else { return .refuse(.amountMismatch(hold.amountToPay, currency)) }
        return .perform(.book(plan))
    }

    private func hasSellersPayment(_ reference: String, in order: OrderID) -> Bool {
        guard let index = rawIndex(of: order) else { return false }
        return orders[index].payments.contains {
            let row = payments[$0].row
            return row.provider == PaymentRow.external
                && (row.reference == reference || row.hasAdded(reference))
        }
    }

    /// The payment for the hold that has the same idempotency key.
    private func payment(withKeyOf command: BookPaid) -> PaymentIndex? {
        guard let slot = findHold(command.hold) else { return nil }
        let hold = holds.row(at: slot)
        let key = KeyHash.of(.purchase, eventNumber: hold.eventNumber, hold.user, command.key)
        return paymentIndex(ofPurchase: key)
    }

    mutating func performPaidBooking(_ command: BookPaid, _ plan: BookingPlan, at now: WallTime)
        -> Outcome
    {
        switch plan {
        case .book(let plan): performNewBooking(command, plan, at: now)
        case .report(let report, let plan): performSettlement(report, plan, at: now)
        }
    }

    private mutating func performNewBooking(
        _ command: BookPaid, _ plan: PaymentPlan, at now: WallTime
    ) -> Outcome {
        annotate(holds[plan.slot].row, with: command.annotations)
        let order = openOrder(command.order, ofHold: plan.slot, at: now)
        let payment = addPayment(
            PaymentRow(
                number: payments.endIndex.number, id: command.payment, orderNumber: order.number,
                key: command.key, token: "", provider: PaymentRow.external, status: .succeeded,
                amount: command.amount, createdAt: now, deadline: now, settledAt: now,
                reference: command.reference, method: command.method), keyHash: plan.keyHash)
        postCapture(of: command.amount, to: payment, at: now)
        updateHold(plan.slot) { $0.orderNumber = order.number }
        book(order, inheriting: command.inherited, at: now)
        advanceRevisions()
        return .order(view(ofOrder: order), .first)
    }

    // MARK: paid later

    enum SettlementPlan {
        case book(PaymentIndex)
        case fail(PaymentIndex)
        /// The seller was paid, but the seats can't be booked, so the money is due back.
        case giveBack(PaymentIndex, RefundReason)
        /// The payment has its money already, and the seller has charged the buyer again.
        case secondCharge(PaymentIndex)
        /// The payment has this money already, but not its reference.
        case addReference(PaymentIndex)
        /// The seller has to return the money, and the payment remembers that.
        case refuse(PaymentIndex, Refusal, RefusedReport.Cause)
    }

    /// Before the deadline, the seats are kept for this payment. A success after the deadline only
    /// counts if the seats are still free. Otherwise the seller, who has the money, gets a refusal
    /// that is final (`RefusedReports.swift`). If the seats should have replaced others that are
    /// now gone, or with `refundsIfUnused`, the money is due back, as for a card payment.
    func decideSettlement(_ command: SettlePayment, at now: WallTime) -> Decision<SettlementPlan> {
        guard let index = paymentIndex(command.payment),
            payments[index].row.provider == PaymentRow.external
        else { return .refuse(.notFound(.payment)) }
        let order = orderIndex(ofPayment: index)
        if command.refundsIfUnused == true, !isKnown(event: orders[order].row.eventIndex) {
            return .refuse(.notFound(.payment))
        }
        let payment = payments[index].row
        let replay = Decision<SettlementPlan>.answer(.order(view(ofOrder: order), .replayed))
        if !command.isPaid {
            switch payment.status {
            case .pending, .cancelling: return .perform(.fail(index))
            case .declined, .cancelled: return replay
            // The money came, but couldn't book the seats, and is already due back.
            case .succeeded where orders[order].row.status == .failed: return replay
            case .succeeded where level.relaysProviders && isSurplus(payment: index): return replay
            case .succeeded: return .refuse(.holdCommitted(orders[order].row.id))
            }
        }
        var earlier = payment.refusedReport(repeatedBy: command.reference)
        plant(.refusedMoneyOwed) { if command.refundsIfUnused == true { earlier = nil } }
        if let earlier { return decideRepetition(of: earlier, by: command, index, at: now) }
        guard !isRecorded(command, for: index) else { return replay }
        let decision = decideMoney(command, index, at: now) ?? replay
        var isAsExpected =
            command.expectedAmount.map { $0 == payment.amount } ?? !hasRisen(laterPayment: index)
        plant(.reportedAmountIgnored) { if command.expectedAmount != nil { isAsExpected = true } }
        switch decision {
        case .answer, .perform(.refuse), .perform(.fail): return decision
        case .perform(.book), .perform(.giveBack), .perform(.secondCharge), .perform(.addReference):
            return isAsExpected
                ? decision : .refuse(.amountChanged(payment.amount, currency(ofPayment: index)))
        }
    }

    /// What becomes of the money that a seller reports. Nil if the report is a repetition.
    private func decideMoney(
        _ command: SettlePayment, _ index: PaymentIndex, at now: WallTime
    ) -> Decision<SettlementPlan>? {
        let payment = payments[index].row
        let order = orderIndex(ofPayment: index)
        let refundsIfUnused = command.refundsIfUnused == true && payment.amount > 0
        // Asks what a provider's report of a success would do. The refund id isn't used.
        let success = ObservePayment(
            payment: payment.id, status: .succeeded, amount: payment.amount,
            currency: currency(ofPayment: index), reference: command.reference,
            refund: RefundID(beside: payment.id, bits: 0))
        guard let plan = plan(ofSuccess: success, index, at: now) else {
            // The payment is already paid, so this is normally a repeated report. But any till may
            // collect a pay-later order. If another one was faster, this one must return the money.
            if refundsIfUnused { return decideSecondCharge(command, of: index) }
            guard payment.reservedUntil != nil else { return decidePlainCharge(command, of: index) }
            return isRepeated(command, of: payment)
                ? nil : decideRefusal(ofSecondCashier: command, index)
        }
        if !refundsIfUnused, let refusal = refusal(toCollect: index) {
            return decideRefusal(refusal, of: index)
        }
        switch plan {
        case .book:
            // The answer must not promise seats that a cancelled show would take back at once.
            let isCancelled = events[orders[order].row.eventIndex].isCancelled
            let isTooLate = isTooLate(index, refundsIfUnused: refundsIfUnused, at: now)
            if isTooLate, !refundsIfUnused {
                return decideRefusal(.seatsRefused(.showOver), of: index)
            }
            let isUnused = refundsIfUnused && (isCancelled || isTooLate)
            return .perform(isUnused ? .giveBack(index, .seatsTaken) : .book(index))
        case .giveBack(_, let reason)
        where refundsIfUnused || payment.status.isOpen && level.owesSellersMoney:
            return .perform(.giveBack(index, reason))
        case .close, .giveBack: return decideRefusal(refusal(toBook: order, at: now), of: index)
        }
    }

    /// Why a late payment can't have its seats.
    func refusal(toBook order: OrderIndex, at now: WallTime) -> Refusal {
        let row = orders[order].row
        let event = row.eventIndex
        guard !events[event].isArchived, let layout = events[event].content?.layout else {
            return .eventArchived
        }
        switch row.status {
        case .confirmed: return .holdCommitted(row.id)
        case .pending, .failed, .cancelled: break
        }
        let pool = level.hasFinalReports ? pool(ofHold: row.holdNumber) : 0
        let conflicts = row.seats.compactMap { seat in
            conflict(at: seat, ofEvent: event, for: pool, at: now)
                .map { SeatConflict(seat: seat, state: $0) }
        }
        guard conflicts.isEmpty else { return .seatsUnavailable(conflicts, in: layout) }
        if Mutant.limitReportedAsRelease.isPlanted { return .holdReleased }
        guard level.hasFinalReports, row.status != .cancelled,
            exceedsSeatLimit(ifBookedLate: holds[holdSlot(ofOrder: order)].row, at: now)
        else { return .holdReleased }
        return .seatsRefused(.seatLimit)
    }

    mutating func performSettlement(
        _ command: SettlePayment, _ plan: SettlementPlan, at now: WallTime
    ) -> Outcome {
        let index: PaymentIndex
        switch plan {
        case .book(let payment):
            index = payment
            capture(index, as: command, at: now)
            book(orderIndex(ofPayment: index), inheriting: command.inherited, at: now)
        case .fail(let payment):
            index = payment
            settle(index, as: .declined, command.reference, at: now)
            failOrder(ofPayment: index, at: now)
        case .giveBack(let payment, let reason):
            index = payment
            let wasOpen = payments[index].row.status.isOpen
            capture(index, as: command, at: now)
            // If this payment had ended, the order may be waiting for another one.
            if wasOpen { failOrder(ofPayment: index, at: now) }
            if Mutant.unusedMoneyKept.isPlanted { break }
            oweAll(ofPayment: index, reason, at: now)
            let paid = orders[orderIndex(ofPayment: index)].payments.first {
                payments[$0].row.status == .succeeded && !isSurplus(payment: $0)
            }
            if command.refundsIfUnused == true, reason == .secondPayment, let paid,
                mayHaveSameMoney(paid, as: requestingKey)
            {
                askForReview(of: index)
            }
        case .secondCharge(let payment):
            index = payment
            addSecondCharge(command, to: index, at: now)
        case .addReference(let payment):
            index = payment
            // Any seller may report without `refundsIfUnused`, so that earns no right to refund.
            let row = payments[index].row
            let isByTaker = command.refundsIfUnused == true || row.reservedUntil != nil
            addReference(command.reference, by: isByTaker ? requestingKey : row.seller, to: index)
        case .refuse(let payment, let refusal, let cause):
            let report = RefusedReport(reference: command.reference, cause: cause)
            updatePayment(payment) { $0.refusedReports.append(report) }
            return .refused(refusal)
        }
        advanceRevisions()
        return .order(view(ofOrder: orderIndex(ofPayment: index)), .first)
    }

    mutating func oweAll(ofPayment index: PaymentIndex, _ reason: RefundReason, at now: WallTime) {
        let refund = freeRefundID(of: payments[index].row.id.refund)
        oweRefund(refund, of: index, payments[index].row.amount, reason, at: now)
        derivedRefunds.append(refund)
    }

    /// Records that the seller has the money.
    private mutating func capture(
        _ index: PaymentIndex, as report: SettlePayment, at now: WallTime
    ) {
        recordCashier(of: index, method: report.method)
        if level.relaysProviders, let key = requestingKey, key != payments[index].row.seller {
            updatePayment(index) { $0.reporter = key }
        }
        // An earlier report of a failure may have left its reference, which `settle` keeps if this
        // report has none. `isRepeated` compares references, so it would then take a retry of this
        // report for another seller's.
        var forgetsReference = level.hasFinalReports
        plant(.failedReferenceKept) { forgetsReference = false }
        if forgetsReference { updatePayment(index) { $0.reference = "" } }
        settle(index, as: .succeeded, report.reference, at: now)
        postCapture(of: payments[index].row.amount, to: index, at: now)
    }
}
