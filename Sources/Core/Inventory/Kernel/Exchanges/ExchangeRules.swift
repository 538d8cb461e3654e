package import Primitives

/// Exchanges within one event, in which seats of an order pay for other seats. The buyer makes a
/// new hold that names the old seats. When that hold is booked, it gets a new order, the old seats
/// become free, and their price pays for the new ones. `MoveRules.swift` has exchanges between
/// events, during which the old seats are *pledged*, or locked.
///
/// For example, order 1 has for 50 EUR each. Its buyer holds B-1, for 80 EUR, in
/// exchange for A-2, so 30 EUR are left to pay. After that payment, order 1 has only A-1, and order
/// 2 has B-1. If B-1 cost 40 EUR, nothing would be paid, and 10 EUR would be refunded.
extension EventShard {
    /// Checks that the new hold may replace the seats that its command names, and adds the exchange
    /// to the plan. The seats must be those of a confirmed order of the same event.
    func checkExchange(of command: HoldSeats, _ plan: inout HoldPlan) throws(Refusal) {
        guard let exchange = command.options?.exchange, var terms = plan.terms else { return }
        guard let order = orderIndex(exchange.order),
            orders[order].row.eventIndex == plan.eventIndex, orders[order].row.status == .confirmed
        else {
            throw orderIndex(exchange.order).flatMap { refusal(ifReplaced: $0) }
                ?? .optionRefused(.orderNotExchangeable)
        }
        let row = orders[order].row
        guard row.has(exchange.seats) else { throw .optionRefused(.seatsNotInOrder) }
        if row.hasPledged(anyOf: exchange.seats) { throw .optionRefused(.seatsPledged) }
        if level.keepsHolders {
            guard exchange.changesHands || row.holder.hasSameUTF8(as: command.user) else {
                throw .optionRefused(.seatsOfAnother)
            }
            // The digest changes if the order is given to another user, or a goodwill refund lowers
            // its seats' worth. `canExchange` compares it, and then refuses the exchange.
            terms.formerHolder = ownershipDigest(of: row)
        }
        terms.exchangedOrder = row.number
        terms.exchangedSeats = exchange.seats
        terms.amountGivenBack = price(
            of: exchange.seats, ofHold: row.holdNumber, event: plan.eventIndex)
        terms.keptFares = exchange.seats.filter(command.seats.contains).map { seat in
            Fare(
                seat: seat,
                amount: price(of: [seat], ofHold: row.holdNumber, event: plan.eventIndex),
                type: ticketType(of: seat, inOrder: order))
        }
        terms.seatsGivenBack = row.isOf(command.user, level) ? exchange.seats.count : 0
        terms.inherited = annotations(inheritedFrom: row, by: command.user)
        plan.terms = terms
    }

    /// The annotations that an exchange copies from the old order. The shop's reference is always
    /// copied. The holder and the metadata are only copied if the user stays the same.
    func annotations(inheritedFrom order: OrderRow, by user: String) -> Annotations {
        var all = annotations(ofHold: order.holdNumber)
        guard order.holder.hasSameUTF8(as: user) else {
            return Annotations(reference: all.reference)
        }
        // If the order was given to another user after its metadata was set, the metadata may be
        // about the former user. It isn't copied, because erasing that user's data wouldn't find
        // the copy.
        let usersOfMetadata = holdTerms[order.holdNumber]?.subjects?.users.count ?? 0
        if usersOfMetadata > 1 { all.metadata = nil }
        return all
    }

    /// Whether the hold's exchange is still possible. It is true for a hold that is no exchange.
    /// The old order must still have the seats, and the same holder. Seats of another event are
    /// safe until the hold ends, because they stay pledged until then.
    /// - Parameter isPledged: whether such seats were pledged again after the hold had ended.
    func canExchange(for hold: HoldRow, isPledged: Bool = false) -> Bool {
        guard let terms = holdTerms[forRules: hold.number] else { return true }
        let replacesSeatsOfSameEvent = terms.exchangedOrder > 0
        if !replacesSeatsOfSameEvent {
            // The hold is either no exchange, or replaces seats of another event. Those seats must
            // still be pledged, and the buyer must not give up seats for an event that won't take
            // place.
            return terms.moveSource == nil
                || (hold.status.isLive || isPledged) && !events[hold.eventIndex].isCancelled
        }
        let order = OrderIndex(number: terms.exchangedOrder)
        var hasSeats =
            orders.contains(order) && orders[order].row.status == .confirmed
            && terms.exchangedSeats.allSatisfy(orders[order].row.seats.contains)
            && !orders[order].row.hasPledged(anyOf: terms.exchangedSeats)
        if hasSeats, let formerHolder = hold.formerHolder {
            hasSeats = formerHolder == ownershipDigest(of: orders[order].row)
        }
        // A planted bug, which only the simulator can switch on.
        plant(.exchangedTwice) { hasSeats = true }
        return hasSeats
    }

    /// The slots of the event's exchanges that aren't booked yet. A search through the event's
    /// seats would miss some. If a hold only takes seats that its old order already has, those
    /// seats still point to the old order's hold.
    func openExchanges(ofEvent index: EventIndex) -> [HoldSlot] {
        exchangesByOrder.values.joined().filter { number, slot in
            holds.holds(number, in: slot) && holds[slot].row.status.isOpen
                && holds[slot].row.eventIndex == index
        }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Whether the order once had the seat, and it was exchanged.
    func wasExchanged(_ seat: SeatIndex, ofOrder index: OrderIndex) -> Bool {
        if orders[index].row.moves.contains(where: { $0.seats.contains(seat) }) { return true }
        guard let exchanges = exchangesByOrder[index.number] else { return false }
        return exchanges.keys.contains { holdTerms[$0]?.exchangedSeats.contains(seat) == true }
    }

    /// The order whose seats a hold replaces. Nil if there is none.
    func formerOrder(ofHold number: UInt64) -> OrderIndex? {
        guard let terms = holdTerms[forRules: number], terms.exchangedOrder > 0 else {
            return nil
        }
        return OrderIndex(number: terms.exchangedOrder)
    }

    /// Ends the holds that can no longer replace seats of this order, because the order has lost
    /// those seats or changed hands. Nobody could pay for such a hold, so its seats become free.
    mutating func endImpossibleExchanges(ofOrder index: OrderIndex, at now: WallTime) {
        guard !exchangesByOrder.isEmpty,
            let slots = exchangesByOrder[orders[index].row.number]
        else { return }
        for (number, slot) in slots.sorted(by: { $0.key < $1.key })
        where holds.holds(number, in: slot) && !canExchange(for: holds[slot].row) {
            guard holds[slot].row.status == .held else { continue }
            let isExpired = holds[slot].row.status(at: now) == .expired
            endHold(slot, as: isExpired ? .expired : .released, at: now)
        }
    }

    /// The price of a hold's seats, minus the value of the seats given back for them.
    func amount(ofSeats seats: [SeatIndex], ofHold number: UInt64, event index: EventIndex) -> Int64
    {
        let price = price(of: seats, ofHold: number, event: index)
        guard let terms = holdTerms[forRules: number], terms.exchangedOrder > 0 else {
            return price - (moveSource(ofHold: number)?.worth ?? 0)
        }
        return price - self.price(ofExchanged: terms, event: index)
    }

    private func price(ofExchanged terms: HoldTermsRow, event index: EventIndex) -> Int64 {
        let order = OrderIndex(number: terms.exchangedOrder)
        guard orders.contains(order) else { return 0 }
        return price(
            of: terms.exchangedSeats, ofHold: orders[order].row.holdNumber, event: index)
    }

    /// Called when the order's hold is paid for. The order receives the money of the seats that it
    /// replaces, and those seats become free.
    mutating func carryOutExchange(for order: OrderIndex, at now: WallTime) {
        let hold = orders[order].row.holdNumber
        guard let terms = holdTerms[forRules: hold], terms.exchangedOrder > 0 else {
            return
        }
        let event = orders[order].row.eventIndex
        let former = OrderIndex(number: terms.exchangedOrder)
        let oldWorth = price(ofExchanged: terms, event: event)
        let slot = holdSlot(ofOrder: order)
        let price = price(of: holds[slot].row.seats, ofHold: hold, event: event)
        let returned = ReturnedSeats(
            seats: terms.exchangedSeats, worth: oldWorth, others: holds[slot].row.seats)
        let credits = takeFunds(ofOrder: former, for: returned, keeping: price, at: now)
        // Records as `lent` the money that the old order's own payments now hold for the new order.
        // The other credits come from still older orders, which have already recorded theirs.
        let lent = credits.filter { isOwn($0, ofOrder: former) }.total
        if lent > 0 { updateOrder(former) { $0.changeTerms { $0.lent += lent } } }
        updateHold(slot) { $0.amount = price }
        updateOrder(order) { $0.changeTerms { $0.credits = credits } }
        // Seats that are in both orders pass directly to the new hold, without becoming free.
        for seat in holds[slot].row.seats where terms.exchangedSeats.contains(seat) {
            setSeat(seat, ofEvent: event, to: .booked, claim: slot)
            didKeep(seat, from: former, to: order)
        }
        didReplace(
            terms.exchangedSeats.filter { !holds[slot].row.seats.contains($0) }, of: former,
            by: holds[slot].row.seats.filter { !terms.exchangedSeats.contains($0) }, of: order)
        takeSeats(
            terms.exchangedSeats, worth: oldWorth, fromOrder: former, for: .exchanged(order),
            at: now)
        didExchange(of: terms.exchangedSeats, ofOrder: former, for: order, at: now)
    }

    /// Removes seats from an order. An order that loses its last seat is cancelled.
    mutating func takeSeats(
        _ seats: [SeatIndex], worth oldWorth: Int64, fromOrder index: OrderIndex,
        for mark: ExchangeMark, at now: WallTime
    ) {
        let event = orders[index].row.eventIndex
        if !isArchived(order: index) {
            let slot = holdSlot(ofOrder: index)
            free(seats, ofHold: slot, event: event)
            updateHold(slot) { hold in
                hold.seats.removeAll { seats.contains($0) }
                hold.amount -= oldWorth
            }
            if holds[slot].row.seats.isEmpty { endHold(slot, as: .released, at: now) }
        }
        updateOrder(index) { row in
            row.seats.removeAll { seats.contains($0) }
            row.amount -= oldWorth
            if row.seats.isEmpty {
                row.status = .cancelled
                row.cancelledAt = now
            }
        }
        let hasNoSeatsLeft = orders[index].row.status == .cancelled
        appendToFeed(
            hasNoSeatsLeft ? .orderCancelled : .orderChanged, ofOrder: index,
            subject: level.retainsOrderHistory ? mark.subject : 0, at: now)
    }
}

extension HoldTermsTable {
    /// Seats that the hold names on both sides of its exchange. They stay booked by the old order
    /// until the hold is booked, so the hold doesn't claim them before.
    func keptSeats(of hold: HoldRow) -> [SeatIndex] {
        hold.status == .booked ? [] : self[forRules: hold.number]?.exchangedSeats ?? []
    }
}

/// Seats of an order that are given back when the hold's seats are paid for.
package struct SeatExchange: Hashable, Sendable {
    package var order: OrderID
    package var seats: [SeatIndex]
    /// In a command, whether the seats may belong to someone other than the hold's user. In a view,
    /// whether they do.
    package var changesHands: Bool
    package init(order: OrderID, seats: [SeatIndex], changesHands: Bool = false) {
        self.order = order
        self.seats = seats
        self.changesHands = changesHands
    }
}

extension SeatExchange: FieldValue {
    package static var blank: Self { SeatExchange(order: .blank, seats: []) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("exchanged_order_id", &order)
        try visitor.seats("exchanged_seat_ids", &seats)
    }
}
