import Primitives

/// Money that is given back without cancelling a seat. It comes from the fees of cancelled seats
/// first. The rest is a rebate on the order's seats, which are then worth that much less when they
/// are cancelled or exchanged.
///
/// For example, an order has kept a fee of 5 EUR, and still has seats for 60 EUR and 40 EUR. A
/// goodwill refund of 25 EUR returns the fee, and is a rebate of 12 EUR on the first seat and 8 EUR
/// on the second. Cancelling the first seat later refunds 48 EUR.
///
/// After an exchange, several payments may hold the order's money. A refund that names one of them
/// only takes the fees and the money that this payment holds.
extension EventShard {
    func refusal(toRefund amount: Int64, from payment: PaymentID?, _ index: OrderIndex) -> Refusal?
    {
        let row = orders[index].row
        let worth = price(of: row.seats, ofHold: row.holdNumber, event: row.eventIndex)
        let fees = ordersWithRefundableFees(ofOrder: index).reduce(0) {
            $0 + total(of: keptFees(ofOrder: $1), in: payment)
        }
        let held = payment == nil ? row.amount : total(of: holdings(ofOrder: index), in: payment)
        let paid = fees + (row.status == .confirmed ? min(worth, held) : 0)
        return 0 < amount && amount <= paid ? nil : .refundTooHigh(max: paid)
    }

    /// Refuses to record a refund as paid twice, or if its money may be in a payment of another
    /// event. That event makes such a refund in a later command, so it would be paid again.
    func refusal(toRecord paid: PaidRefund, from payment: PaymentID?, _ index: OrderIndex)
        -> Refusal?
    {
        let fees = ordersWithRefundableFees(ofOrder: index).flatMap(keptFees)
        let sources = (holdings(ofOrder: index) + fees).map { payments[$0.paymentIndex] }
            .filter { payment ?? $0.row.id == $0.row.id }
        let isRecorded = sources.flatMap(\.refunds).flatMap(payouts).contains {
            $0.status != .failed && $0.reference.hasSameUTF8(as: paid.reference)
        }
        if isRecorded { return .optionRefused(.paidAlready) }
        let isElsewhere = sources.contains(where: \.row.isMoved)
        return isElsewhere ? .optionRefused(.paidAtOtherEvent) : nil
    }

    /// Settles the refunds that the current command has made, beginning with this number.
    mutating func recordPayouts(_ paid: PaidRefund, ofRefundsFrom first: UInt64, at now: WallTime) {
        // A planted bug, which only the simulator can switch on.
        if Mutant.paidRefundOwed.isPlanted { return }
        for index in (first..<refunds.endIndex.number).map({ RefundIndex(number: $0) }) {
            var payout = ObserveRefund(refund: refunds[index].row.id, reference: paid.reference)
            (payout.status, payout.payoutStatus) = (.paidOut, .succeeded)
            payout.method = paid.method
            _ = performPayout(payout, index, paying: refunds[index].row.amount, at: now)
        }
    }

    /// The order's money, by the payment that holds it.
    private func holdings(ofOrder index: OrderIndex) -> [OrderCredit] {
        let credits = orders[index].row.terms?.credits ?? []
        let own = orders[index].row.amount - credits.total
        guard own > 0, let paid = payingPayment(ofOrder: index) else { return credits }
        return credits + [OrderCredit(paymentNumber: paid.number, amount: own)]
    }

    private func total(of credits: [OrderCredit], in payment: PaymentID?) -> Int64 {
        credits.filter { payment == nil || payments[$0.paymentIndex].row.id == payment }.total
    }

    /// Removes `amount` from those of the credits that the payment holds, or from any if it is nil.
    private func take(_ amount: Int64, of credits: inout [OrderCredit], in payment: PaymentID?)
        -> [Fund]
    {
        guard let payment else { return credits.take(amount) }
        var funds: [Fund] = []
        var rest = amount
        for slot in credits.indices.reversed()
        where rest > 0 && payments[credits[slot].paymentIndex].row.id == payment {
            let part = min(rest, credits[slot].amount)
            funds.append(Fund(payment: credits[slot].paymentIndex, amount: part))
            credits[slot].amount -= part
            rest -= part
        }
        credits.removeAll { $0.amount == 0 }
        return funds
    }

    private mutating func takeRebate(_ amount: Int64, from payment: PaymentID?, _ index: OrderIndex)
        -> [Fund]
    {
        var credits = orders[index].row.terms?.credits ?? []
        // `takeFunds` begins with the order's own payment, which holds no credits.
        guard payment != nil, total(of: credits, in: payment) > 0 else {
            return takeFunds(amount, ofOrder: index)
        }
        let funds = take(amount, of: &credits, in: payment)
        updateOrder(index) { $0.changeTerms { $0.credits = credits } }
        return funds
    }

    /// The orders whose fees a goodwill refund may return: this order, and the orders that it has
    /// replaced completely.
    private func ordersWithRefundableFees(ofOrder index: OrderIndex) -> [OrderIndex] {
        guard level.inheritsFees else { return [index] }
        return Array(
            lineage(ofOrder: index).prefix { $0 == index || orders[$0].row.seats.isEmpty })
    }

    /// The fees that the order has kept for cancelled seats, by the payment that holds them. Older
    /// levels didn't record that payment. Such fees are only found if the order didn't come from an
    /// exchange, because its own payment must then have them.
    private func keptFees(ofOrder index: OrderIndex) -> [OrderCredit] {
        let row = orders[index].row
        guard let terms = row.terms, row.confirmedAt != nil else { return [] }
        // All fees that were charged, less those that were returned or whose payment is recorded.
        let unrecorded =
            terms.fees.reduce(0) { $0 + $1.amount } - terms.feesReturned - terms.keptFees.total
        guard unrecorded > 0, formerOrder(ofHold: row.holdNumber) == nil,
            moveSource(ofHold: row.holdNumber) == nil, let paid = payingPayment(ofOrder: index)
        else { return terms.keptFees }
        return [OrderCredit(paymentNumber: paid.number, amount: unrecorded)] + terms.keptFees
    }

    /// - Parameter key: tells the refund apart from others of the same amount.
    mutating func performRefund(
        _ amount: Int64, from payment: PaymentID?, key: UInt128, ofOrder index: OrderIndex,
        at now: WallTime
    ) {
        var rebate = amount
        var funds = [Fund]()
        for keeper in ordersWithRefundableFees(ofOrder: index) {
            var fees = keptFees(ofOrder: keeper)
            let part = min(rebate, total(of: fees, in: payment))
            guard part > 0 else { continue }
            rebate -= part
            funds += take(part, of: &fees, in: payment)
            updateOrder(keeper) { row in
                row.changeTerms { terms in
                    terms.keptFees = fees
                    terms.feesReturned += part
                }
            }
        }
        // `retain` records a fee that the seller keeps, so a negative amount gives the fee up.
        for fund in funds { retain(-fund.amount, of: fund.payment, forOrder: index) }
        if rebate > 0 {
            funds += takeRebate(rebate, from: payment, index)
            grant(rebate, toOrder: index)
            endImpossibleExchanges(ofOrder: index, at: now)
        }
        let purpose = ReturnedSeats(seats: [], worth: amount, goodwill: key)
        for fund in funds { giveBack(fund, ofOrder: index, for: purpose, at: now) }
        appendToFeed(.orderChanged, ofOrder: index, at: now)
    }

    /// Spreads a rebate over the order's seats in proportion to their prices, so that cancelling
    /// some seats later refunds a fair part.
    private mutating func grant(_ rebate: Int64, toOrder index: OrderIndex) {
        let row = orders[index].row
        let prices = row.seats.map {
            price(of: [$0], ofHold: row.holdNumber, event: row.eventIndex)
        }
        var (rest, worth) = (Int128(rebate), Int128(prices.reduce(0, +)))
        updateTerms(ofHold: row.holdNumber) { terms in
            for (seat, price) in zip(row.seats, prices) where price > 0 {
                // Dividing what remains leaves no rounding error, because the last seat gets the
                // rest.
                let share = rest * Int128(price) / worth
                (rest, worth) = (rest - share, worth - Int128(price))
                let sum = terms.rebates.price(of: [seat]) + Int64(share)
                terms.rebates.removeAll { $0.seat == seat }
                if sum > 0 { terms.rebates.append(Fare(seat: seat, amount: sum)) }
            }
        }
        if !isArchived(order: index) {
            updateHold(holdSlot(ofOrder: index)) { $0.amount -= rebate }
        }
        updateOrder(index) { $0.amount -= rebate }
    }

    /// The goodwill that was refunded for these seats. The rows' amounts no longer include it, but
    /// clients see it as a part of the price that was refunded.
    func rebate(on seats: [SeatIndex], ofHold number: UInt64) -> Int64 {
        holdTerms[forRules: number]?.rebates.price(of: seats) ?? 0
    }

    /// A value that changes whenever the order changes hands or its seats lose value. An exchange
    /// remembers it, because either change makes that exchange impossible.
    func ownershipDigest(of order: OrderRow) -> UInt128 {
        let rebates = holdTerms[forRules: order.holdNumber]?.rebates ?? []
        return KeyDigest.of(.holder, order.holder) &+ UInt128(rebates.reduce(0) { $0 + $1.amount })
    }
}
