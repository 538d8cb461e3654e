import Inventory
import Primitives

/// Checks a shard's holds that have special terms: seats that Holdfast picked, seats from an
/// allotment (set aside under a name, as for a presale), and exchanges. It also tracks the money
/// that exchanges move between orders, which `ShardAudit` needs to balance each order.
struct TermsAudit {
    private(set) var allotments = AllotmentAudit()
    /// By hold number.
    private(set) var holds: [UInt64: HoldTermsRow] = [:]
    /// The money that each order has taken over from other orders' payments, by order number.
    private var credits: [UInt64: [OrderCredit]] = [:]
    /// The money that exchanges have moved from each order to an order of another event.
    private var moved: [UInt64: [OrderCredit]] = [:]
    /// The money that each payment contributes to other orders, by payment number.
    private var lent: [UInt64: Int64] = [:]
    /// Each order's buyer and current holder.
    private var buyers: [UInt64: String] = [:]
    private var holders: [UInt64: String] = [:]
    /// The previous holders of the orders that the current entry changed.
    private var formerHolders: [UInt64: String] = [:]

    mutating func record(_ changes: RowChanges) {
        formerHolders = [:]
        allotments.record(changes)
        for row in changes.terms.holds { holds[row.holdNumber] = row }
        for row in changes.orders {
            buyers[row.number] = row.user
            formerHolders[row.number] = holders.updateValue(row.holder, forKey: row.number)
            // Updates `lent`: subtracts the order's old amounts, and adds its new ones.
            for credit in credits[row.number] ?? [] { lent[credit.paymentNumber]? -= credit.amount }
            for fund in moved[row.number] ?? [] { lent[fund.paymentNumber]? -= fund.amount }
            credits[row.number] = row.terms?.credits
            moved[row.number] = row.terms?.moves.flatMap(\.funds)
            for credit in credits[row.number, default: []] + moved[row.number, default: []] {
                lent[credit.paymentNumber, default: 0] += credit.amount
            }
        }
    }

    /// Whether the seats can be taken without a turn in the waiting room. That applies to as many
    /// seats as are given back in exchange, and to an allotment with a code or its own opening
    /// time.
    func needsNoTurn(_ hold: HoldRow, _ seats: [SeatIndex]) -> Bool {
        guard let terms = holds[hold.number] else { return false }
        if !terms.exchangedSeats.isEmpty, hold.seats.count <= terms.exchangedSeats.count {
            return true
        }
        // `pool` is the number of the hold's allotment.
        return allotments.haveOwnAccess(seats, to: hold, terms.pool)
    }

    /// Whether the seat belongs to an allotment, or did before the current log entry.
    func isReserved(_ change: SeatChange) -> Bool {
        allotments.isKept(change)
    }

    /// When the hold's seats go on sale.
    func opening(for hold: HoldRow, at event: CreateEvent) -> WallTime {
        if let time = allotments.opening(of: hold, holds[hold.number]?.pool) { return time }
        return event.onSaleAt ?? .zero
    }

    /// The user's net gain in seats, after the seats that the hold replaces are returned. Once an
    /// exchange is booked, the old order has lost those seats, so all new seats count.
    func addedSeats(by hold: HoldRow) -> Int {
        guard hold.status != .booked, let terms = holds[hold.number],
            [buyers, holders].contains(where: { $0[terms.exchangedOrder] == hold.user })
        else { return hold.seats.count }
        return max(0, hold.seats.count - terms.exchangedSeats.count)
    }

    /// The money that the order has taken over from other orders' payments.
    func credit(of order: OrderRow) -> Int64 {
        credits[order.number, default: []].reduce(0) { $0 + $1.amount }
    }

    /// The money that these payments contribute to other orders.
    func lent(by payments: [UInt64]) -> Int64 { payments.reduce(0) { $0 + (lent[$1] ?? 0) } }

    /// Checks a new hold against its request.
    func check(_ hold: HoldRow, _ facts: EntryFacts) -> [Violation] {
        var violations: [Violation] = []
        let options = facts.options[hold.id]
        func expect(_ holds: Bool, _ what: String) {
            if !holds { violations.append(Violation(.termsOfSale, "\(hold): \(what)")) }
        }
        if options?.replaced != nil { return [] }
        allotments.check(hold, holds[hold.number], options?.allotment, expect)
        if facts.level >= .v16, !facts.requestedBySellers.contains(hold.id),
            options?.allotment != nil, let pool = holds[hold.number]?.pool
        {
            expect(allotments.haveOwnAccess([], to: hold, pool), "its allotment is for sellers")
        }
        // Unless the request may hand seats to another user, an exchange must be by the old order's
        // holder.
        if options?.exchange?.changesHands == false {
            let order = holds[hold.number]?.exchangedOrder ?? 0
            expect(
                [holders[order], formerHolders[order]].contains(hold.user),
                "it takes seats of \(holders[order] as Any)")
        }
        if let pick = options?.pick {
            let chosen = hold.firstSeats.map(\.rawValue).sorted()
            expect(chosen.count == pick.quantity, "it was to have \(pick.quantity) seats")
            let areNeighbours =
                chosen.last.map { Int($0 - chosen[0]) == chosen.count - 1 } ?? false
            expect(!pick.isTogether || areNeighbours, "its seats are apart")
        }
        return violations
    }
}

extension TermsAudit {
    /// Whether the hold's exchange names the seat among those that it gives back. If the hold also
    /// asks for that seat, the buyer keeps it.
    func isKept(_ seat: SeatIndex, byHold number: UInt64) -> Bool {
        holds[number]?.exchangedSeats.contains(seat) ?? false
    }
}
