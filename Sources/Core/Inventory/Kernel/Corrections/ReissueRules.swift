import Primitives

/// A *reissue* gives an order's seats a new order, so that the old link and ticket codes stop
/// working. It is an exchange of all seats for themselves, at the same prices, that is held and
/// booked in one command.
///
/// For example, order 1 has paid 50 EUR for A-1. After a reissue, order 1 is cancelled and has no
/// seats. Order 2 has A-1, a payment of 0, and a credit for the 50 EUR in order 1's payment.
extension EventShard {
    /// Why the order can't be reissued, or nil. The sale's times and limits don't apply to a
    /// reissue.
    func refusal(to reissue: Reissue, order index: OrderIndex) -> Refusal? {
        let row = orders[index].row
        let event = row.eventIndex
        guard row.status == .confirmed, !events[event].isCancelled else { return .holdReleased }
        guard !events[event].isArchived else { return .eventArchived }
        let areIDsNew =
            rawIndex(of: reissue.order) == nil && holds.slot(ofID: reissue.hold) == nil
            && paymentIndex(PaymentID(beside: reissue.order, bits: Self.paymentBits(of: reissue)))
                == nil
        return areIDsNew ? nil : .idempotencyKeyReused
    }

    private static func paymentBits(of reissue: Reissue) -> UInt128 {
        KeyDigest.of(.correction, reissue.order.text)
    }

    /// - Returns: the new order's index.
    mutating func performReissue(
        _ reissue: Reissue, ofOrder former: OrderIndex, at now: WallTime
    ) -> OrderIndex {
        let row = orders[former].row
        let slot = holdSeats(of: row, for: reissue, at: now)
        let order = openOrder(reissue.order, ofHold: slot, at: now)
        var payment = PaymentRow(
            number: payments.endIndex.number,
            id: PaymentID(beside: reissue.order, bits: Self.paymentBits(of: reissue)),
            orderNumber: order.number,
            key: holds[slot].row.key, token: "", provider: "", status: .succeeded, amount: 0,
            createdAt: now, deadline: now, settledAt: now, reference: "")
        payment.seller = onlySeller(ofOrder: former)
        _ = addPayment(payment, keyHash: purchaseKey(orders[order].row, payment))
        updateHold(slot) { $0.orderNumber = order.number }
        // Moves earlier goodwill refunds for these seats from the old order's refunded total to the
        // new order's, because the new order has the seats now.
        let rebate = rebate(on: row.seats, ofHold: row.holdNumber)
        updateOrder(former) { $0.changeTerms { $0.refundedElsewhere -= rebate } }
        updateOrder(order) { $0.changeTerms { $0.refundedElsewhere += rebate } }
        book(order, at: now)
        didReissue(order, of: former)
        return order
    }

    /// Makes the hold that replaces all seats of the order.
    /// - Returns: the new hold's slot.
    private mutating func holdSeats(
        of row: OrderRow, for reissue: Reissue, at now: WallTime
    ) -> HoldSlot {
        let event = row.eventIndex
        let options = HoldOptions(exchange: SeatExchange(order: row.id, seats: row.seats))
        // The hold needs an idempotency key that nothing else uses. Clients' keys have no control
        // characters, and those that `receiveMove` makes begin with a tab, so this one begins with
        // a newline.
        let command = HoldSeats(
            event: events[event].row.content.event, hold: reissue.hold,
            user: reissue.user ?? row.holder, key: "\n\(row.number)", seats: row.seats,
            ttlSeconds: nil, options: options, annotations: reissue.annotations)
        var terms = OptionTerms(options)
        terms.fares = fares(of: row.seats, ofHold: row.holdNumber, event: event)
        terms.exchangedOrder = row.number
        terms.exchangedSeats = row.seats
        terms.amountGivenBack = terms.amount ?? 0
        terms.inherited = annotations(inheritedFrom: row, by: command.user)
        let key = KeyHash.of(.hold, eventNumber: row.eventNumber, command.user, command.key)
        let plan = HoldPlan(
            eventIndex: event, keyHash: key, ttl: .zero, details: command.details, terms: terms)
        _ = performHold(command, plan, at: now)
        let former = holdTerms[forRules: row.holdNumber]
        updateTerms(ofHold: holds.lastNumber) { terms in
            // After several reissues, this still names the order that was paid for.
            terms.firstIssue = former?.firstIssue ?? row.number
            terms.rebates = former?.rebates.filter { row.seats.contains($0.seat) } ?? []
        }
        keepCategories(ofHold: row.holdNumber, inHold: holds.lastNumber, event: event)
        guard let slot = holds.slot(ofID: reissue.hold) else {
            invariantFailure("INV-47: order \(row.number) is reissued without a hold")
        }
        return slot
    }

    func isReissue(order index: OrderIndex) -> Bool {
        holdTerms[forRules: orders[index].row.holdNumber]?.isReissue ?? false
    }
}
