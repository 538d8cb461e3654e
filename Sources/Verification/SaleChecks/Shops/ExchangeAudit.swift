import Inventory
import Primitives

/// Checks ticket types and exchanges. It sees all shards, because an exchange may be between two
/// events.
struct ExchangeAudit {
    /// A row's number is only unique in its shard.
    private struct Place: Hashable {
        var shard: ShardID
        var number: UInt64
    }

    private var events: [Place: EventRow] = [:]
    private var terms: [Place: HoldTermsRow] = [:]
    private var orders: [OrderID: OrderRow] = [:]
    private var orderIDs: [Place: OrderID] = [:]
    /// The payment that stands for an order's money from another event, and that payment's refunds.
    private var credits: [Place: PaymentRow] = [:]
    private var refunds: [Place: [UInt64: RefundRow]] = [:]

    mutating func take(_ deltas: [ShardDelta], _ words: EntryFacts) -> [Violation] {
        let before = events
        let booked = deltas.flatMap(\.changes.orders).filter {
            $0.confirmedAt != nil && orders[$0.id]?.confirmedAt == nil
        }
        let new = deltas.flatMap(\.changes.holds).filter {
            words.asked.contains($0.id) && !words.amended.contains($0.id)
                && terms[Place(shard: $0.id.shard, number: $0.number)] == nil
        }
        var violations: [Violation] = []
        if words.keepsRefundOrder { violations = deltas.flatMap { reorderedFunds(in: $0) } }
        for delta in deltas { note(delta) }
        violations += booked.compactMap(missingPledge)
        for hold in new {
            let place = Place(shard: hold.id.shard, number: UInt64(hold.eventNumber))
            // One entry may contain both the hold and a later change by the organizer.
            guard let event = events[place], event.content == before[place]?.content,
                event.terms?.revision == before[place]?.terms?.revision
            else { continue }
            violations += fareFlaws(of: hold, event.content, words).map {
                Violation(.termsOfSale, "\(hold): \($0)")
            }
        }
        return violations
    }

    private mutating func note(_ delta: ShardDelta) {
        func place(_ number: UInt64) -> Place { Place(shard: delta.shard, number: number) }
        let changes = delta.changes
        for row in changes.events { events[place(UInt64(row.number))] = row }
        for row in changes.terms.holds { terms[place(row.holdNumber)] = row }
        for row in changes.orders { (orders[row.id], orderIDs[place(row.number)]) = (row, row.id) }
        for row in changes.payments where row.isMoved { credits[place(row.orderNumber)] = row }
        for row in changes.refunds {
            refunds[place(row.paymentNumber), default: [:]][row.number] = row
        }
        for number in changes.forgottenOrders {
            if let id = orderIDs.removeValue(forKey: place(number)) { orders[id] = nil }
        }
    }

    /// An order refunds its own payment first, and then its credits from the end. The money that it
    /// passes on must keep that sequence. This compares with the rows from before the entry.
    private func reorderedFunds(in delta: ShardDelta) -> [Violation] {
        var passed: [(funds: [OrderCredit], source: OrderID)] = []
        for row in delta.changes.orders {
            guard let new = row.terms else { continue }
            let finished = (orders[row.id]?.terms?.moves ?? []).compactMap { $0.successor?.id }
            for move in new.moves {
                guard let id = move.successor?.id, !finished.contains(id) else { continue }
                passed.append((move.funds, row.id))
            }
            guard new.credits.count > 1, orders[row.id]?.confirmedAt == nil else { continue }
            let changed = delta.changes.terms.holds.first { $0.holdNumber == row.holdNumber }
            let hold = changed ?? terms[Place(shard: delta.shard, number: row.holdNumber)]
            if let id = orderIDs[Place(shard: delta.shard, number: hold?.exchangedOrder ?? 0)] {
                passed.append((new.credits, id))
            }
        }
        return passed.compactMap { (funds, source) -> Violation? in
            let old: [UInt64] = (orders[source]?.terms?.credits ?? []).map(\.paymentNumber)
            let ranks: [Int] = funds.map { old.firstIndex(of: $0.paymentNumber) ?? old.count }
            if ranks == ranks.sorted() { return nil }
            return Violation(.refundOrderStays, "\(source.text) had \(old) and passes on \(funds)")
        }
    }

    /// New seats are only booked while the old ones are kept for them.
    private func missingPledge(for order: OrderRow) -> Violation? {
        let source = terms[Place(shard: order.id.shard, number: order.holdNumber)]?.moveSource
        guard let source, let former = orders[source.order.id] else { return nil }
        let move = former.terms?.moves.first { $0.hold.id == order.hold }
        return move?.seats == source.seats
            ? nil : Violation(.bookedOnce, "\(order) is paid for with seats of \(former)")
    }

    private func fareFlaws(of hold: HoldRow, _ event: CreateEvent, _ words: EntryFacts) -> [String]
    {
        guard let own = terms[Place(shard: hold.id.shard, number: hold.number)], !own.isReissue
        else { return [] }
        let choices = words.options[hold.id]?.fares ?? []
        var flaws: [String] = []
        for fare in own.fares {
            let asked = choices.first { $0.seat == fare.seat }?.type
            if asked != nil, asked != fare.type { flaws.append("\(fare) isn't \(asked ?? "")") }
            if own.exchangedSeats.contains(fare.seat) { continue }
            let type = event.ticketTypes.first { $0.id == fare.type }
            let prices = type?.prices.isEmpty == false ? type?.prices ?? [] : event.prices
            if !fare.isSetBySeller, prices.map(\.section) == ["*"], fare.amount != prices[0].amount
            {
                flaws.append("\(fare) doesn't cost \(prices[0].amount)")
            }
        }
        let old = formerTypes(of: own, in: hold.id.shard)
        if words.inheritsTypes, choices.isEmpty, old.count == hold.firstSeats.count,
            old.allSatisfy(event.ticketTypes.map(\.id).contains),
            old.sorted() != own.fares.compactMap(\.type).sorted()
        {
            flaws.append("\(own.fares) replace \(old)")
        }
        return flaws
    }

    /// The types of the seats that a hold replaces.
    private func formerTypes(of own: HoldTermsRow, in shard: ShardID) -> [String] {
        let id =
            own.moveSource?.order.id ?? orderIDs[Place(shard: shard, number: own.exchangedOrder)]
        guard let order = id.flatMap({ orders[$0] }) else { return [] }
        let fares = terms[Place(shard: order.id.shard, number: order.holdNumber)]?.fares ?? []
        return (own.moveSource?.seats ?? own.exchangedSeats).map { seat in
            fares.first { $0.seat == seat }?.type ?? ""
        }
    }

    /// Once all steps are done, no seats are pledged, and both events agree on the money.
    var unfinished: [Violation] {
        orders.values.filter { $0.terms?.moves.isEmpty == false }.sorted { $0.id < $1.id }
            .flatMap { order in
                (order.terms?.moves ?? []).compactMap { move in
                    flaw(of: move, from: order).map {
                        Violation(.moneyBalances, "\(order.id.text): \(move) \($0)")
                    }
                }
            }
    }

    private func flaw(of move: Move, from order: OrderRow) -> String? {
        guard let id = move.successor?.id else { return "is still pledged" }
        // The other event was forgotten.
        guard let successor = orders[id] else { return nil }
        let credit = credits[Place(shard: id.shard, number: successor.number)]
        let refunds = refunds[Place(shard: id.shard, number: credit?.number ?? 0), default: [:]]
        // Once the old event is forgotten, a person returns the money.
        let event = events[Place(shard: order.id.shard, number: UInt64(order.eventNumber))]
        let left = refunds.values.filter { $0.failedAt == nil || event?.archivedAt == nil }
            .reduce(credit?.amount ?? 0) { $0 - $1.amount }
        return successor.confirmedAt != nil && move.funds.reduce(0) { $0 + $1.amount } == left
            ? nil : "pays for \(successor) with \(credit as Any), less \(refunds)"
    }
}
