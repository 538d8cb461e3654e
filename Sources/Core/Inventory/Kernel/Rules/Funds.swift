import Primitives

/// Money that is taken from an order, and the payment that holds it.
struct Fund {
    var payment: PaymentIndex
    var amount: Int64
}

extension [OrderCredit] {
    var total: Int64 { reduce(0) { $0 + $1.amount } }

    /// Takes money from the latest credits first.
    mutating func take(_ amount: Int64) -> [Fund] {
        var funds: [Fund] = []
        var rest = amount
        while rest > 0, let credit = popLast() {
            let part = Swift.min(rest, credit.amount)
            funds.append(Fund(payment: credit.paymentIndex, amount: part))
            rest -= part
            guard part < credit.amount else { continue }
            append(OrderCredit(paymentNumber: credit.paymentNumber, amount: credit.amount - part))
        }
        return funds
    }
}

extension EventShard {
    /// Whether one of the order's own payments holds the money.
    func isOwn(_ credit: OrderCredit, ofOrder index: OrderIndex) -> Bool {
        orders[index].payments.contains(credit.paymentIndex)
    }

    /// Takes money from an order: first from its own payment, then from the payments of other
    /// orders that hold money for it, the latest first.
    mutating func takeFunds(_ amount: Int64, ofOrder index: OrderIndex) -> [Fund] {
        let row = orders[index].row
        var credits = row.terms?.credits ?? []
        let own = row.amount - credits.total
        var funds: [Fund] = []
        var rest = amount
        if let paid = payingPayment(ofOrder: index), min(own, rest) > 0 {
            funds.append(Fund(payment: paid, amount: min(own, rest)))
            rest -= min(own, rest)
        }
        funds += credits.take(rest)
        if credits != row.terms?.credits ?? [] {
            updateOrder(index) { $0.changeTerms { $0.credits = credits } }
        }
        return funds
    }

    /// Takes the money of seats that are exchanged, and refunds what the new seats don't need.
    /// - Returns: the money that pays for the new seats.
    mutating func takeFunds(
        ofOrder index: OrderIndex, for seats: ReturnedSeats, keeping price: Int64, at now: WallTime
    ) -> [OrderCredit] {
        var surplus = max(0, seats.worth - price)
        var credits: [OrderCredit] = []
        for fund in takeFunds(seats.worth, ofOrder: index) {
            let excess = min(surplus, fund.amount)
            surplus -= excess
            if !Mutant.differenceKept.isPlanted {
                giveBack(
                    Fund(payment: fund.payment, amount: excess), ofOrder: index, for: seats, at: now
                )
            }
            guard fund.amount > excess else { continue }
            credits.append(
                OrderCredit(paymentNumber: fund.payment.number, amount: fund.amount - excess))
        }
        // Credits are taken from the end. A refund must reach the same payment with or without this
        // exchange, because the repair after a restore may leave the exchange out.
        if level.keepsRefundOrder, !Mutant.refundOrderReversed.isPlanted { credits.reverse() }
        return credits
    }

    /// Refunds the money of cancelled seats.
    /// - Parameters:
    ///   - amount: how much to refund. The seller retains the rest. Nil for all of it.
    ///   - id: the id of the first refund.
    mutating func giveBack(
        _ funds: [Fund], upTo amount: Int64?, ofOrder index: OrderIndex, for seats: ReturnedSeats,
        as id: RefundID, at now: WallTime
    ) {
        let amount = Mutant.feeTakesAll.isPlanted ? amount.map { _ in 0 } : amount
        // Older levels recorded fees even for an order that nobody had paid for.
        if let amount, orders[index].row.confirmedAt != nil || !level.tracesMoney {
            noteFees(for: seats.seats, refunding: amount, ofOrder: index)
        }
        var rest = amount ?? .max
        for (place, fund) in funds.enumerated() {
            let part = Fund(payment: fund.payment, amount: min(rest, fund.amount))
            rest -= part.amount
            giveBack(part, ofOrder: index, for: seats, as: place == 0 ? id : nil, at: now)
            guard part.amount < fund.amount else { continue }
            let fee = OrderCredit(
                paymentNumber: fund.payment.number, amount: fund.amount - part.amount)
            retain(fee.amount, of: fund.payment, forOrder: index)
            if level.tracesMoney {
                updateOrder(index) { $0.changeTerms { $0.keptFees.append(fee) } }
            }
        }
    }

    /// Makes money of the payment a fee. A negative amount undoes that.
    mutating func retain(_ amount: Int64, of payment: PaymentIndex, forOrder index: OrderIndex) {
        let payer = orderIndex(ofPayment: payment)
        updateOrder(payer) { row in
            row.changeTerms { terms in
                terms.retained += amount
                if payer != index { terms.lent -= amount }
            }
        }
    }

    /// The refund goes to the first seats, and the others make up the fee.
    private mutating func noteFees(
        for seats: [SeatIndex], refunding amount: Int64, ofOrder index: OrderIndex
    ) {
        let row = orders[index].row
        var rest = amount
        let fees = seats.map { seat in
            let price = price(of: [seat], ofHold: row.holdNumber, event: row.eventIndex)
            defer { rest = max(0, rest - price) }
            return Fare(seat: seat, amount: max(0, price - rest))
        }.filter { $0.amount > 0 }
        if !fees.isEmpty { updateOrder(index) { $0.changeTerms { $0.fees += fees } } }
    }

    /// Makes part of a payment due back for seats of an order, which may not be the order that was
    /// paid for.
    /// - Parameter id: the refund's id from the command. Nil if the command has none.
    mutating func giveBack(
        _ fund: Fund, ofOrder index: OrderIndex, for seats: ReturnedSeats, as id: RefundID? = nil,
        at now: WallTime
    ) {
        guard fund.amount > 0 else { return }
        let payer = orderIndex(ofPayment: fund.payment)
        if payer != index {
            updateOrder(index) { $0.changeTerms { $0.refundedElsewhere += fund.amount } }
            updateOrder(payer) { row in
                row.changeTerms { terms in
                    terms.refundedElsewhere -= fund.amount
                    terms.lent -= fund.amount
                }
            }
        }
        let refund = refundID(of: fund, for: seats, as: id)
        if refund != id { furtherRefunds.append(refund) }
        let reason: RefundReason = seats.goodwill == nil ? .orderCancelled : .goodwill
        oweRefund(refund, of: fund.payment, fund.amount, reason, to: index, at: now)
    }
}
