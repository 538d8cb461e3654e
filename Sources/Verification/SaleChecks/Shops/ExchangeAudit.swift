import Inventory
import Primitives

/// Checks ticket types and exchanges. It sees all shards, because an exchange may be between two
/// events.
///
/// In an exchange between events (a move), the old seats are locked (pledged) while the buyer pays.
/// The money stays in the old order's payments, and the new order gets a stand-in payment for it.
/// For example, a seat at 20 EUR is exchanged for one at the same price, so the stand-in has 20
/// EUR. If the new order later refunds 5 EUR, the old order must end up showing 15 EUR as moved.
struct ExchangeAudit {
    /// Identifies a row across shards, because its number is only unique within its shard.
    private struct RowKey: Hashable {
        var shard: ShardID
        var number: UInt64
    }

    private var events: [RowKey: EventRow] = [:]
    private var terms: [RowKey: HoldTermsRow] = [:]
    private var orders: [OrderID: OrderRow] = [:]
    private var orderIDs: [RowKey: OrderID] = [:]
    /// The payment that stands for an order's money from another event, and that payment's refunds.
    private var standIns: [RowKey: PaymentRow] = [:]
    private var refunds: [RowKey: [UInt64: RefundRow]] = [:]

    mutating func take(_ deltas: [ShardDelta], _ facts: EntryFacts) -> [Violation] {
        let before = events
        // The orders that this entry confirms, and the holds that it creates on request.
        let booked = deltas.flatMap(\.changes.orders).filter {
            $0.confirmedAt != nil && orders[$0.id]?.confirmedAt == nil
        }
        let new = deltas.flatMap(\.changes.holds).filter {
            facts.asked.contains($0.id) && !facts.amended.contains($0.id)
                && terms[RowKey(shard: $0.id.shard, number: $0.number)] == nil
        }
        var violations = deltas.flatMap { facts.statedOrders.isEmpty ? reorderedFunds(in: $0) : [] }
        for delta in deltas { record(delta) }
        violations += booked.compactMap(missingPledge)
        for hold in new {
            let rowKey = RowKey(shard: hold.id.shard, number: UInt64(hold.eventNumber))
            // One entry may contain both the hold and a later change by the organizer.
            guard let event = events[rowKey], event.content == before[rowKey]?.content,
                event.terms?.revision == before[rowKey]?.terms?.revision
            else { continue }
            var flaws = fareFlaws(of: hold, event.content, facts)
            // A repeated request may share an entry with the end of its hold.
            if hold.status == .held {
                flaws += pickFlaws(of: hold, event.content, facts)
            }
            violations += flaws.map { Violation(.termsOfSale, "\(hold): \($0)") }
        }
        return violations
    }

    private mutating func record(_ delta: ShardDelta) {
        func rowKey(_ number: UInt64) -> RowKey { RowKey(shard: delta.shard, number: number) }
        let changes = delta.changes
        for row in changes.events { events[rowKey(UInt64(row.number))] = row }
        for row in changes.terms.holds { terms[rowKey(row.holdNumber)] = row }
        for row in changes.orders {
            orders[row.id] = row
            orderIDs[rowKey(row.number)] = row.id
        }
        for row in changes.payments where row.isMoved {
            standIns[rowKey(row.orderNumber)] = row
        }
        for row in changes.refunds {
            refunds[rowKey(row.paymentNumber), default: [:]][row.number] = row
        }
        for number in changes.forgottenOrders {
            if let id = orderIDs.removeValue(forKey: rowKey(number)) { orders[id] = nil }
        }
    }

    /// Checks that an exchange keeps the sequence in which payments are refunded. An order refunds
    /// its own payment first, and then the money that it has from earlier orders (`credits`), last
    /// one first. So an order with credits from payments 1 and 2, and its own payment 3, must pass
    /// its money on in the sequence 1, 2, 3.
    private func reorderedFunds(in delta: ShardDelta) -> [Violation] {
        var passed: [(funds: [OrderCredit], source: OrderID)] = []
        for row in delta.changes.orders {
            guard let new = row.terms else { continue }
            // Money is passed on by a move that finishes in this entry, or by an exchange within
            // the event that is being booked.
            let finished = (orders[row.id]?.terms?.moves ?? []).compactMap { $0.successor?.id }
            for move in new.moves {
                guard let id = move.successor?.id, !finished.contains(id) else { continue }
                passed.append((move.funds, row.id))
            }
            guard new.credits.count > 1, orders[row.id]?.confirmedAt == nil else {
                continue
            }
            let changed = delta.changes.terms.holds.first { $0.holdNumber == row.holdNumber }
            let hold = changed ?? terms[RowKey(shard: delta.shard, number: row.holdNumber)]
            if let id = orderIDs[RowKey(shard: delta.shard, number: hold?.exchangedOrder ?? 0)] {
                passed.append((new.credits, id))
            }
        }
        return passed.compactMap { (funds, source) -> Violation? in
            let old: [UInt64] = (orders[source]?.terms?.credits ?? []).map(\.paymentNumber)
            // The order's own payment isn't among its credits, and ranks last.
            let ranks: [Int] = funds.map { old.firstIndex(of: $0.paymentNumber) ?? old.count }
            if ranks == ranks.sorted() { return nil }
            return Violation(.refundOrderStays, "\(source.text) had \(old) and passes on \(funds)")
        }
    }

    /// Checks that the seats of another event are booked only while the old seats are pledged.
    private func missingPledge(for order: OrderRow) -> Violation? {
        let source = terms[RowKey(shard: order.id.shard, number: order.holdNumber)]?.moveSource
        guard let source, let former = orders[source.order.id] else { return nil }
        let move = former.terms?.moves.first { $0.hold.id == order.hold }
        return move?.seats == source.seats
            ? nil : Violation(.bookedOnce, "\(order) is paid for with seats of \(former)")
    }

    /// Checks that no seat of a new hold costs more or less than its pick allows.
    private func pickFlaws(of hold: HoldRow, _ event: CreateEvent, _ facts: EntryFacts) -> [String]
    {
        guard let pick = facts.options[hold.id]?.pick, let layout = facts.layout(event.venue)
        else { return [] }
        return hold.firstSeats.compactMap { seat in
            let price = event.listedPrice(of: seat, as: event.ticketTypes.first, in: layout) ?? 0
            if price < pick.priceMin { return "\(seat) is too cheap" }
            return price > pick.priceMax ?? .max ? "\(seat) is too dear" : nil
        }
    }

    /// Checks the ticket type and the price of each seat in a new hold.
    private func fareFlaws(of hold: HoldRow, _ event: CreateEvent, _ facts: EntryFacts) -> [String]
    {
        guard let own = terms[RowKey(shard: hold.id.shard, number: hold.number)], !own.isReissue,
            // `HallAudit` compares a hold with the one that it replaces.
            facts.options[hold.id]?.replaced == nil, let layout = facts.layout(event.venue)
        else { return [] }
        let choices = facts.options[hold.id]?.fares ?? []
        var flaws: [String] = []
        for fare in own.fares {
            let asked = choices.first { $0.seat == fare.seat }?.type
            if asked != nil, asked != fare.type { flaws.append("\(fare) isn't \(asked ?? "")") }
            if own.exchangedSeats.contains(fare.seat) { continue }
            let type = event.ticketTypes.first { $0.id == fare.type }
            let listed = event.listedPrice(of: fare.seat, as: type, in: layout)
            if !fare.isSetBySeller, fare.amount != listed {
                flaws.append("\(fare) doesn't cost \(listed as Any)")
            }
        }
        // If the buyer chose no types, the new seats must get the types of the old ones.
        let old = formerTypes(of: own, in: hold.id.shard)
        if choices.isEmpty, old.count == hold.firstSeats.count,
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
            own.moveSource?.order.id ?? orderIDs[RowKey(shard: shard, number: own.exchangedOrder)]
        guard let order = id.flatMap({ orders[$0] }) else { return [] }
        let fares = terms[RowKey(shard: order.id.shard, number: order.holdNumber)]?.fares ?? []
        return (own.moveSource?.seats ?? own.exchangedSeats).map { seat in
            fares.first { $0.seat == seat }?.type ?? ""
        }
    }

    /// Reports the moves that aren't complete. Once all steps are done, no seats may be pledged,
    /// and both events must agree on the money.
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
        let standIn = standIns[RowKey(shard: id.shard, number: successor.number)]
        let refunds = refunds[RowKey(shard: id.shard, number: standIn?.number ?? 0), default: [:]]
        // The moved money must equal the stand-in payment less its refunds. A failed refund isn't
        // subtracted once the old event is archived, because a person then returns the money.
        let event = events[RowKey(shard: order.id.shard, number: UInt64(order.eventNumber))]
        let left = refunds.values.filter { $0.failedAt == nil || event?.archivedAt == nil }
            .reduce(standIn?.amount ?? 0) { $0 - $1.amount }
        return successor.confirmedAt != nil && move.funds.reduce(0) { $0 + $1.amount } == left
            ? nil : "pays for \(successor) with \(standIn as Any), less \(refunds)"
    }
}
