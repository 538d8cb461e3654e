import Primitives

/// Carries `BookOrders` out. Every order is first booked with all seats that its facts list, and
/// then loses those that it no longer has. So the feed tells the usual story, but a seat changes
/// hands only once. All rows get the present time, because the ledger's past never changes.
extension EventShard {
    mutating func performOrders(_ command: BookOrders, _ plan: MergePlan, at now: WallTime)
        -> Outcome
    {
        prepareBlocking(ofEvent: plan.event, at: now)
        for merge in plan.merges {
            guard let slot = merge.slot else { continue }
            let lost = holds[slot].row.seats.filter { !merge.seats.contains($0) }
            free(lost, ofHold: slot, event: plan.event)
        }
        var indices: [OrderIndex] = []
        for merge in plan.merges {
            let index = merge.isPaid ? merge.order : nil
            indices.append(index ?? book(merge, plan.event, at: now))
            // Before an exchange takes its seats away, so that they leave at their right worth.
            grantRebates(of: merge.facts, toOrder: indices[indices.count - 1], at: now)
        }
        var cancelled: [OrderID: [SeatIndex]] = [:]
        for (merge, index) in zip(plan.merges, indices) where !merge.isPaid {
            finishExchange(of: merge.facts, by: index, at: now)
        }
        for (merge, index) in zip(plan.merges, indices) {
            cancelled[merge.facts.id] = reduce(index, to: merge, at: now)
        }
        for (merge, index) in zip(plan.merges, indices) where merge.facts.isReissue && !merge.isPaid
        {
            passRebates(toReissue: index, merge.facts)
        }
        store(plan.funding, cancelled: cancelled)
        for index in indices { endImpossibleExchanges(ofOrder: index, at: now) }
        advanceRevisions()
        return outcome(of: command, .first)
    }

    // MARK: booking

    private mutating func book(_ merge: OrderMerge, _ event: EventIndex, at now: WallTime)
        -> OrderIndex
    {
        let facts = merge.facts
        let slot = merge.slot ?? insertHold(for: facts, event, at: now)
        let (seats, amount) = (facts.seats.map(\.seat), facts.seats.reduce(0) { $0 + $1.amount })
        setTerms(facts, ofHold: slot)
        updateHold(slot) { hold in
            hold.requestedSeats += seats.filter { !hold.requestedSeats.contains($0) }
            (hold.seats, hold.amount, hold.status, hold.endedAt) = (seats, amount, .booked, nil)
        }
        let order = openOrder(facts.id, ofHold: slot, at: now)
        updateHold(slot) { $0.orderNumber = order.number }
        for payment in facts.statedPayments { capture(payment, forOrder: order, at: now) }
        cancelOpenPayments(ofOrder: order, at: now)
        for seat in merge.seats {
            if events[event].claim(of: seat) != slot { freeLapsed(seat, ofEvent: event, at: now) }
            endWait(for: seat, ofEvent: event)
            setSeat(seat, ofEvent: event, to: .booked, claim: slot)
        }
        var codeNumber = facts.codeNumber
        // A planted bug, which only the simulator can switch on.
        plant(.statedCodesRenumbered) { codeNumber = nil }
        updateOrder(order) { row in
            (row.status, row.confirmedAt, row.cancelledAt) = (.confirmed, now, nil)
            row.origin.statedCodeNumber = codeNumber ?? row.codeNumber
        }
        indexByCode(order: order)
        didBook(ofHold: slot, order: order, event: event)
        didBookAsStated(order)
        appendToFeed(.orderConfirmed, ofOrder: order, at: now)
        return order
    }

    private mutating func insertHold(for facts: StatedOrder, _ event: EventIndex, at now: WallTime)
        -> HoldSlot
    {
        let (number, seats) = (holds.lastNumber + 1, facts.seats.map(\.seat))
        // Clients' idempotency keys have no control characters, so none of them is this one.
        let row = HoldRow(
            number: number, id: facts.hold, eventNumber: event.number, user: facts.user,
            key: "\nh\(number)", requestedSeats: seats, seats: seats, requestedTTLSeconds: nil,
            status: .held, createdAt: now, expiresAt: now, endedAt: nil, extensions: 0, amount: 0,
            orderNumber: nil,
            amendments: facts.isKeyed ? [AmendmentRecord(optionsDigest: facts.digest)] : [])
        let slot = holds.insert(HoldRecord(row: row), key: KeyHash.of(row))
        holds.openCount += 1
        recordHold(slot)
        updateClaims(of: slot)
        return slot
    }

    private mutating func setTerms(_ facts: StatedOrder, ofHold slot: HoldSlot) {
        let hold = holds[slot].row
        if !facts.annotations.isEmpty, holdTerms[hold.number]?.isHolderErased != true {
            annotate(hold, with: facts.annotations)
        }
        let defaultType = events[hold.eventIndex].content?.ticketTypes.first?.id
        let former = facts.exchange.flatMap { rawIndex(of: $0.order) }
        let firstIssue = former.map {
            holdTerms[orders[$0].row.holdNumber]?.firstIssue ?? $0.number
        }
        updateTerms(ofHold: hold.number) { terms in
            terms.fares = facts.seats.map {
                Fare(
                    seat: $0.seat, amount: $0.amount, type: $0.type ?? defaultType,
                    isSetBySeller: true, category: $0.category)
            }
            terms.exchangedOrder = former?.number ?? 0
            terms.exchangedSeats = facts.exchange?.seats ?? []
            if facts.isReissue { terms.firstIssue = firstIssue }
            if facts.isKeyed { terms.firstAnnotations = facts.annotations.fieldsDigest }
        }
        if let former { exchangesByOrder[former.number, default: [:]][hold.number] = slot }
    }

    private mutating func capture(
        _ payment: StatedOrder.Payment, forOrder order: OrderIndex, at now: WallTime
    ) {
        var known = paymentIndex(payment.id)
        if known == nil {
            let number = payments.endIndex.number
            var row = PaymentRow(
                number: number, id: payment.id, orderNumber: order.number, key: "\np\(number)",
                token: "", provider: payment.provider, status: .cancelled, amount: payment.amount,
                createdAt: now, deadline: now, settledAt: now, reference: "")
            // Nobody has sold what a buyer has paid through the cluster's own provider.
            if [PaymentRow.external, ""].contains(row.provider) { row.seller = requestingKey }
            known = addPayment(row, keyHash: purchaseKey(orders[order].row, row))
        }
        guard let index = known else { return }
        updatePayment(index) { row in
            row.amount = payment.amount
            row.seller = payment.seller ?? row.seller
            if !payment.method.isEmpty { row.method = payment.method }
            if payment.isPayLater, row.reservedUntil == nil { row.reservedUntil = row.deadline }
        }
        settle(index, as: .succeeded, payment.reference, at: now)
        postCapture(of: payment.amount, to: index, at: now)
    }

    /// Takes the replaced seats from their former order, if that still lists them.
    private mutating func finishExchange(
        of facts: StatedOrder, by order: OrderIndex, at now: WallTime
    ) {
        guard let exchange = facts.exchange, let former = rawIndex(of: exchange.order) else {
            return
        }
        indexSuccessor(order)
        let (old, new) = (orders[former].row, facts.seats.map(\.seat))
        for seat in new where exchange.seats.contains(seat) {
            didKeep(seat, from: former, to: order)
        }
        didReplace(
            exchange.seats.filter { !new.contains($0) }, of: former,
            by: new.filter { !exchange.seats.contains($0) }, of: order)
        let seats = old.status == .confirmed ? old.seats.filter(exchange.seats.contains) : []
        guard !seats.isEmpty else { return }
        let worth = price(of: seats, ofHold: old.holdNumber, event: old.eventIndex)
        takeSeats(seats, worth: worth, fromOrder: former, for: .exchanged(order), at: now)
        didExchange(of: seats, ofOrder: former, for: order, at: now)
    }

    // MARK: what an order has lost

    private mutating func grantRebates(
        of facts: StatedOrder, toOrder index: OrderIndex, at now: WallTime
    ) {
        let row = orders[index].row
        let rebates = row.status == .confirmed ? newRebates(of: facts, row) : []
        guard !rebates.isEmpty else { return }
        updateTerms(ofHold: row.holdNumber) { terms in
            for rebate in rebates {
                let sum = terms.rebates.price(of: [rebate.seat]) + rebate.amount
                terms.rebates.removeAll { $0.seat == rebate.seat }
                terms.rebates.append(Fare(seat: rebate.seat, amount: sum))
            }
        }
        let sum = rebates.price(of: row.seats)
        updateHold(holdSlot(ofOrder: index)) { $0.amount -= sum }
        updateOrder(index) { $0.amount -= sum }
        appendToFeed(.orderChanged, ofOrder: index, at: now)
    }

    /// A reissue counts the goodwill refunds for its seats, even those from before it.
    private mutating func passRebates(toReissue index: OrderIndex, _ facts: StatedOrder) {
        guard let former = formerOrder(ofHold: orders[index].row.holdNumber) else { return }
        let known = rebate(on: facts.exchange?.seats ?? [], ofHold: orders[former].row.holdNumber)
        // The former order's facts may lack what the reissue's seats still show.
        let own = facts.refunds.filter(\.isGoodwill).reduce(0) { $0 + $1.amount }
        let shown = facts.seats.reduce(0) { $0 + $1.refunded } - own
        let amount = min(max(known, shown), refunded(ofOrder: former))
        guard amount > 0 else { return }
        updateOrder(former) { $0.changeTerms { $0.refundedElsewhere -= amount } }
        updateOrder(index) { $0.changeTerms { $0.refundedElsewhere += amount } }
    }

    /// Cancels the seats that the order no longer has, and records its refunds.
    /// - Returns: those seats. Nil if there are none.
    private mutating func reduce(_ index: OrderIndex, to merge: OrderMerge, at now: WallTime)
        -> [SeatIndex]?
    {
        let (row, slot) = (orders[index].row, holdSlot(ofOrder: index))
        let lost = row.seats.filter { !merge.seats.contains($0) }
        let isReduced = row.status == .confirmed && (merge.seats.isEmpty || !lost.isEmpty)
        // If an exchange has taken the order's last seats, then the others were cancelled before.
        let wasEarlier =
            orders[index].successor.number > 0
            && !merge.facts.seats.contains { lost.contains($0.seat) }
        if isReduced, !merge.seats.isEmpty || wasEarlier {
            let share = price(of: lost, ofHold: row.holdNumber, event: row.eventIndex)
            updateHold(slot) { ($0.seats, $0.amount) = (merge.seats, row.amount - share) }
            updateOrder(index) { order in
                (order.seats, order.amount) = (merge.seats, row.amount - share)
                order.cancelledSeats += lost
                order.changeTerms { $0.history.append(.init(.seatsCancelled(lost), at: now)) }
            }
        }
        if isReduced, merge.seats.isEmpty {
            _ = endHold(slot, as: .released, at: now)
            updateOrder(index) { ($0.status, $0.cancelledAt) = (.cancelled, now) }
        }
        for refund in merge.facts.refunds { record(refund, forOrder: index, at: now) }
        guard isReduced else { return nil }
        if merge.seats.isEmpty {
            appendToFeed(.orderCancelled, ofOrder: index, at: now)
        } else {
            appendTicketChangeToFeed(ofOrder: index, at: now)
        }
        if merge.isPaid { didCancelAsStated(lost, ofOrder: index, at: now) }
        return lost
    }

    private mutating func record(
        _ refund: StatedOrder.Refund, forOrder order: OrderIndex, at now: WallTime
    ) {
        guard let payment = paymentIndex(refund.payment) else { return }
        if refundIndex(refund.id) == nil {
            let reason: RefundReason = refund.isGoodwill ? .goodwill : .orderCancelled
            var row = RefundRow(
                number: refunds.endIndex.number, id: refund.id, paymentNumber: payment.number,
                amount: refund.amount, status: .due, reason: reason.rawValue, createdAt: now,
                settledAt: nil, reference: "")
            row.beneficiary = order.number
            let payer = orderIndex(ofPayment: payment)
            if payer != order {
                updateOrder(order) { $0.changeTerms { $0.refundedElsewhere += refund.amount } }
                updateOrder(payer) { $0.changeTerms { $0.refundedElsewhere -= refund.amount } }
            }
            guard refund.paid != nil else {
                derivedRefunds.append(refund.id)
                return owe(row, at: now)
            }
            // The feed mustn't call it due, or a shop would try to pay it.
            changeMoney(ofOrder: payer) { $0.insert(row) }
            recordRefund(RefundIndex(number: row.number))
        }
        // A planted bug, which only the simulator can switch on.
        if Mutant.statedRefundOwed.isPlanted { return }
        guard let report = report(ofPaid: refund), let index = refundIndex(refund.id) else {
            return
        }
        // Only the key that has reported a payout may later report that it has bounced.
        let sender = requestingKey
        requestingKey = payments[payment].row.seller ?? sender
        _ = performRefundReport(report, index, at: now)
        requestingKey = sender
    }

    /// The report that settles a known refund. Nil if the facts say nothing new about it, which
    /// includes a payout that has bounced since.
    func report(ofPaid refund: StatedOrder.Refund) -> ObserveRefund? {
        guard let paid = refund.paid, let row = refundIndex(refund.id).map({ refunds[$0].row }),
            row.status == .due
        else { return nil }
        var report = ObserveRefund(refund: refund.id, reference: paid.reference)
        if payments[row.paymentIndex].row.provider == PaymentRow.external || paid.method != nil {
            (report.status, report.payoutStatus, report.method) = (
                .paidOut, .succeeded, paid.method
            )
        }
        return decideRefundReport(report).answer == nil ? report : nil
    }
}
