import Primitives

// The money of orders that are booked from their facts. One sum replaces all rules of the sale:
//
//     payments − refunds − worth of the remaining seats = the remainder
//
// A positive remainder is a fee that the seller keeps. A negative one is drawn from the orders that
// this one has replaced, and the command is refused if they lack it. So a missing fact leaves money
// kept and never due, and `holdfast reconcile` finds it.
//
// For example, order 1 has paid 100 EUR for two seats, and has none left. Order 2 has replaced one
// of them with a seat for 80 EUR, and has paid 30 EUR. A refund of 45 EUR was made for the other.
// Order 2 draws 50 EUR from the first payment, in which 5 EUR remain as a fee.

/// Which payments hold the money of a set of orders that no exchange leads out of.
struct Funding {
    struct Account {
        let order: OrderID
        /// The position in the command of the order that a refusal should name.
        var position: Int
        var former: OrderID?
        var payments: [PaymentID]
        var worth: Int64
        /// The payments that hold its worth, in the order in which a refund takes them.
        var funds: [(payment: PaymentID, amount: Int64)] = []
    }

    /// Each comes after the order whose seats it has replaced.
    fileprivate(set) var accounts: [Account] = []
    fileprivate var slots: [OrderID: Int] = [:]
    /// The money of each payment that is neither refunded nor pays for seats.
    fileprivate(set) var remainders: [PaymentID: Int64] = [:]

    fileprivate mutating func add(_ account: Account) {
        slots[account.order] = accounts.count
        accounts.append(account)
    }

    /// The payments that may hold the order's money: its own, and then those of the orders that it
    /// has replaced, newest first.
    func sources(of order: OrderID) -> [PaymentID] {
        sequence(first: order) { slots[$0].flatMap { accounts[$0].former } }
            .flatMap { slots[$0].map { accounts[$0].payments.reversed() } ?? [] }
    }

    /// The nearest money is taken first, because fewer other orders can reach it.
    fileprivate mutating func drawFunds() throws(Refusal) {
        for slot in accounts.indices where accounts[slot].worth != 0 {
            var rest = accounts[slot].worth
            for payment in sources(of: accounts[slot].order) {
                let part = min(rest, remainders[payment] ?? 0)
                guard part > 0 else { continue }
                accounts[slot].funds.append((payment, part))
                remainders[payment]? -= part
                rest -= part
            }
            // A planted bug, which only the simulator can switch on.
            plant(.statedShortfallBooked) { rest = 0 }
            guard rest == 0 else { throw .factsRefused(accounts[slot].position, .shortfall(rest)) }
        }
    }
}

extension EventShard {
    /// The most money that facts may bring an event to, so that no sum over events overflows.
    private static let capturedMax: Int64 = 1 << 53

    func funding(of merges: [OrderMerge], _ event: EventIndex) throws(Refusal) -> Funding {
        var funding = Funding()
        for merge in merges {
            let former = merge.facts.exchange.flatMap { rawIndex(of: $0.order) }
            for known in [merge.order, former].compactMap(\.self) {
                try add(chainOf: known, at: merge.position, to: &funding)
            }
        }
        var captured = events[event].money.captured
        for merge in merges {
            let facts = merge.facts
            if merge.isPaid, let index = merge.order, let slot = funding.slots[facts.id] {
                funding.accounts[slot].position = merge.position
                funding.accounts[slot].worth = worth(of: merge, orders[index].row)
                continue
            }
            let kept = facts.seats.filter { merge.seats.contains($0.seat) }
            funding.add(
                Funding.Account(
                    order: facts.id, position: merge.position, former: facts.exchange?.order,
                    payments: facts.payments.map(\.id),
                    worth: kept.reduce(0) { $0 + $1.amount - $1.refunded }))
            for payment in facts.payments { funding.remainders[payment.id] = payment.amount }
            captured += facts.payments.reduce(0) { $0 + $1.amount }
            guard captured <= Self.capturedMax else {
                throw .factsRefused(merge.position, .outOfRange)
            }
        }
        for merge in merges { try subtractRefunds(of: merge, from: &funding) }
        try funding.drawFunds()
        return funding
    }

    /// Adds the paid orders that exchanges connect with this one, as they are.
    private func add(chainOf index: OrderIndex, at position: Int, to funding: inout Funding)
        throws(Refusal)
    {
        guard funding.slots[orders[index].row.id] == nil else { return }
        for member in withSuccessors(lineage(ofOrder: index).last ?? index) {
            let row = orders[member].row
            guard row.confirmedAt != nil, funding.slots[row.id] == nil else { continue }
            if let obstacle = obstacle(toStating: member) {
                throw .factsRefused(position, obstacle)
            }
            let paid = orders[member].payments.map { payments[$0] }
                .filter { $0.row.status == .succeeded }
            for payment in paid {
                funding.remainders[payment.row.id] = payment.refunds.reduce(payment.row.amount) {
                    $0 - refunds[$1].row.netAmount
                }
            }
            funding.add(
                Funding.Account(
                    order: row.id, position: position,
                    former: formerOrder(ofHold: row.holdNumber).map { orders[$0].row.id },
                    payments: paid.map(\.row.id), worth: row.status == .confirmed ? row.amount : 0))
        }
    }

    private func worth(of merge: OrderMerge, _ row: OrderRow) -> Int64 {
        guard !merge.seats.isEmpty else { return 0 }
        let lost = row.seats.filter { !merge.seats.contains($0) }
        return row.amount - price(of: lost, ofHold: row.holdNumber, event: row.eventIndex)
            - newRebates(of: merge.facts, row).price(of: merge.seats)
    }

    private func subtractRefunds(of merge: OrderMerge, from funding: inout Funding) throws(Refusal)
    {
        guard !merge.facts.refunds.isEmpty else { return }
        let sources = funding.sources(of: merge.facts.id)
        for refund in merge.facts.refunds {
            guard sources.contains(refund.payment), let left = funding.remainders[refund.payment]
            else { throw .factsRefused(merge.position, .otherID(.payment)) }
            guard refundIndex(refund.id) == nil else { continue }
            guard refund.amount <= left else {
                throw .factsRefused(merge.position, .shortfall(refund.amount - left))
            }
            funding.remainders[refund.payment] = left - refund.amount
        }
    }

    // MARK: storing the result

    /// Gives the orders the credits and fees that the sale's rules need for later changes.
    /// - Parameter cancelled: the seats that each order has just lost without an exchange.
    mutating func store(_ funding: Funding, cancelled: [OrderID: [SeatIndex]]) {
        var lent: [OrderIndex: Int64] = [:]
        var retained: [OrderIndex: Int64] = [:]
        for (id, amount) in funding.remainders {
            guard let payment = paymentIndex(id) else { continue }
            retained[orderIndex(ofPayment: payment), default: 0] += amount
        }
        let fees = keptFees(in: funding, cancelled: cancelled)
        // Successors come later, so going backwards finds all that an order has lent.
        for account in funding.accounts.reversed() {
            guard let index = rawIndex(of: account.order) else { continue }
            let paying = payingPayment(ofOrder: index)
            var terms = orders[index].row.terms ?? OrderTerms()
            terms.credits = []
            for fund in account.funds.reversed() {
                guard let payment = paymentIndex(fund.payment), payment != paying else { continue }
                terms.credits.append(
                    OrderCredit(paymentNumber: payment.number, amount: fund.amount))
                let lender = orderIndex(ofPayment: payment)
                if lender != index { lent[lender, default: 0] += fund.amount }
            }
            let newFee = (fees[account.order]?.total ?? 0) - terms.keptFees.total
            if newFee > 0, let seats = cancelled[account.order] {
                let row = orders[index].row
                let worth = price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
                terms.fees += self.fees(for: seats, refunding: max(0, worth - newFee), of: row)
            }
            (terms.lent, terms.retained) = (lent[index] ?? 0, retained[index] ?? 0)
            terms.keptFees = fees[account.order] ?? []
            terms.feesReturned = max(
                0, terms.fees.reduce(0) { $0 + $1.amount } - terms.keptFees.total)
            guard terms != orders[index].row.terms ?? OrderTerms() else { continue }
            updateOrder(index) { $0.terms = terms }
        }
    }

    /// Says which order each remainder is a fee of, so that a goodwill refund can return it. Known
    /// fees stay. The rest is of the newest order that has just lost seats, or else of the payer.
    private func keptFees(in funding: Funding, cancelled: [OrderID: [SeatIndex]])
        -> [OrderID: [OrderCredit]]
    {
        var left = funding.remainders.filter { $0.value > 0 }
        var fees: [OrderID: [OrderCredit]] = [:]
        func keep(atMost amount: Int64, of id: PaymentID, for order: OrderID) {
            let part = min(amount, left[id] ?? 0)
            guard part > 0, let payment = paymentIndex(id) else { return }
            left[id]? -= part
            fees[order, default: []].append(
                OrderCredit(paymentNumber: payment.number, amount: part))
        }
        guard !left.isEmpty else { return [:] }
        for account in funding.accounts {
            let known = rawIndex(of: account.order).flatMap { orders[$0].row.terms?.keptFees }
            for fee in known ?? [] {
                keep(atMost: fee.amount, of: payments[fee.paymentIndex].row.id, for: account.order)
            }
        }
        for account in funding.accounts.reversed() {
            let hasLostSeats = cancelled[account.order] != nil
            for id in hasLostSeats ? funding.sources(of: account.order) : account.payments {
                keep(atMost: .max, of: id, for: account.order)
            }
        }
        return fees
    }
}
