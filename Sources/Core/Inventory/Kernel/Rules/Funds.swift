import Primitives

// Finds the payments that hold an order's money, and refunds from them. Money always stays with the
// payment that took it, because a provider can only refund that payment. So after an exchange, the
// new order has *credits*: amounts that payments of earlier orders hold for it. The earlier order
// counts the same amounts as `lent`.
//
// For example, order 1 pays 50 EUR for seat A-1 with payment P1. Its buyer exchanges A-1 for B-1,
// which costs 80 EUR, and pays the difference with P2. Order 2 now has 30 EUR in its own payment,
// and a credit of 50 EUR in P1. If order 2 is cancelled with a refund of 70 EUR, P2 refunds 30 EUR
// and P1 refunds 40 EUR. The seller retains the last 10 EUR of P1 as a fee.

/// Money that is taken from an order, and the payment that holds it.
struct Fund {
    var payment: PaymentIndex
    var amount: Int64
}

extension [OrderCredit] {
    var total: Int64 { reduce(0) { $0 + $1.amount } }

    /// Removes `amount` from these credits, beginning with the last one.
    /// - Returns: how much was taken from each payment.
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
        let ownAmount = row.amount - credits.total
        var funds: [Fund] = []
        var rest = amount
        if let paid = payingPayment(ofOrder: index), min(ownAmount, rest) > 0 {
            funds.append(Fund(payment: paid, amount: min(ownAmount, rest)))
            rest -= min(ownAmount, rest)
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
            var refund = Fund(payment: fund.payment, amount: excess)
            // A planted bug, which only the simulator can switch on.
            plant(.differenceKept) { refund.amount = 0 }
            giveBack(refund, ofOrder: index, for: seats, at: now)
            guard fund.amount > excess else { continue }
            credits.append(
                OrderCredit(paymentNumber: fund.payment.number, amount: fund.amount - excess))
        }
        // The funds came in the order in which a refund takes them, but `take` begins with the last
        // credit. Reversing keeps that order, so a later refund reaches the same payment as without
        // this exchange. That matters if a restore from a backup loses the exchange.
        if Mutant.refundOrderReversed.isPlanted { return credits }
        if level.keepsRefundOrder { credits.reverse() }
        return credits
    }

    /// Refunds the money of cancelled seats from these funds, in their order.
    /// - Parameters:
    ///   - amount: how much to refund. The seller retains the rest. Nil for all of it.
    ///   - id: the id of the first refund.
    mutating func giveBack(
        _ funds: [Fund], upTo amount: Int64?, ofOrder index: OrderIndex, for seats: ReturnedSeats,
        as id: RefundID, at now: WallTime
    ) {
        var amount = amount
        plant(.feeTakesAll) { amount = amount.map { _ in 0 } }
        // Older levels recorded fees even for an order that nobody had paid for.
        if let amount, orders[index].row.confirmedAt != nil || !level.tracesMoney {
            recordFees(for: seats.seats, refunding: amount, ofOrder: index)
        }
        var rest = amount ?? .max
        for (offset, fund) in funds.enumerated() {
            let part = Fund(payment: fund.payment, amount: min(rest, fund.amount))
            rest -= part.amount
            giveBack(part, ofOrder: index, for: seats, as: offset == 0 ? id : nil, at: now)
            guard part.amount < fund.amount else { continue }
            let fee = OrderCredit(
                paymentNumber: fund.payment.number, amount: fund.amount - part.amount)
            retain(fee.amount, of: fund.payment, forOrder: index)
            if level.tracesMoney {
                updateOrder(index) { $0.changeTerms { $0.keptFees.append(fee) } }
            }
        }
    }

    /// Records that the seller retains `amount` of the payment as a fee for the order's cancelled
    /// seats. A negative amount gives a fee up.
    mutating func retain(_ amount: Int64, of payment: PaymentIndex, forOrder index: OrderIndex) {
        let payingOrder = orderIndex(ofPayment: payment)
        updateOrder(payingOrder) { row in
            row.changeTerms { terms in
                terms.retained += amount
                // The money is now a fee, so it is no longer held for the other order.
                if payingOrder != index { terms.lent -= amount }
            }
        }
    }

    /// Records the fee of each cancelled seat. The refund counts for the first seats. For example,
    /// if two seats cost 50 EUR each and 70 EUR are refunded, only the second has a fee, of 30 EUR.
    private mutating func recordFees(
        for seats: [SeatIndex], refunding amount: Int64, ofOrder index: OrderIndex
    ) {
        let fees = fees(for: seats, refunding: amount, of: orders[index].row)
        if !fees.isEmpty { updateOrder(index) { $0.changeTerms { $0.fees += fees } } }
    }

    func fees(for seats: [SeatIndex], refunding amount: Int64, of row: OrderRow) -> [Fare] {
        var rest = amount
        return seats.map { seat in
            let price = price(of: [seat], ofHold: row.holdNumber, event: row.eventIndex)
            defer { rest = max(0, rest - price) }
            return Fare(seat: seat, amount: max(0, price - rest))
        }.filter { $0.amount > 0 }
    }

    /// Creates a due refund of the fund, for seats of the order at `index`. After an exchange, the
    /// fund's payment may belong to an earlier order, and both orders then record that.
    /// - Parameter id: the refund's id from the command. Nil if the command has none.
    mutating func giveBack(
        _ fund: Fund, ofOrder index: OrderIndex, for seats: ReturnedSeats, as id: RefundID? = nil,
        at now: WallTime
    ) {
        guard fund.amount > 0 else { return }
        let payingOrder = orderIndex(ofPayment: fund.payment)
        if payingOrder != index {
            updateOrder(index) { $0.changeTerms { $0.refundedElsewhere += fund.amount } }
            updateOrder(payingOrder) { row in
                row.changeTerms { terms in
                    terms.refundedElsewhere -= fund.amount
                    terms.lent -= fund.amount
                }
            }
        }
        let refund = refundID(of: fund, for: seats, as: id)
        // The leader only knows the ids that its commands name, so it must be told about others.
        if refund != id { derivedRefunds.append(refund) }
        let reason: RefundReason = seats.goodwill == nil ? .orderCancelled : .goodwill
        oweRefund(refund, of: fund.payment, fund.amount, reason, to: index, at: now)
    }
}
