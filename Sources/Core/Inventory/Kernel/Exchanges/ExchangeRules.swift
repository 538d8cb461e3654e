import Primitives

/// Paying for seats with other seats. When the new seats are booked, the old ones become free, and
/// their price pays for the new ones.
extension EventShard {
    /// A hold may replace seats of an order that its user has.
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
            terms.formerHolder = ownership(of: row)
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

    /// A new order keeps the shop's reference. If its user is the same, it also keeps the rest.
    func annotations(inheritedFrom order: OrderRow, by user: String) -> Annotations {
        var all = annotations(ofHold: order.holdNumber)
        guard order.holder.hasSameUTF8(as: user) else {
            return Annotations(reference: all.reference)
        }
        // A former user's erasure wouldn't find the copy.
        if holdTerms[order.holdNumber]?.subjects?.users.count ?? 0 > 1 { all.metadata = nil }
        return all
    }

    /// Whether the order still has the seats that the hold should replace, and still has the same
    /// holder. Seats of another event stay pledged until the hold ends.
    /// - Parameter isPledged: whether they were pledged again after that.
    func canExchange(for hold: HoldRow, isPledged: Bool = false) -> Bool {
        guard let terms = holdTerms[forRules: hold.number] else { return true }
        guard terms.exchangedOrder > 0 else {
            // The buyer must not give up seats for a show that won't take place.
            return terms.moveSource == nil
                || (hold.status.isLive || isPledged) && !events[hold.eventIndex].isCancelled
        }
        let order = OrderIndex(number: terms.exchangedOrder)
        return orders.contains(order) && orders[order].row.status == .confirmed
            && terms.exchangedSeats.allSatisfy(orders[order].row.seats.contains)
            && !orders[order].row.hasPledged(anyOf: terms.exchangedSeats)
            && hold.formerHolder.map { $0 == ownership(of: orders[order].row) } ?? true
            || Mutant.exchangedTwice.isPlanted
    }

    /// The slots of the event's unbooked exchanges. One may claim no seat, so the event's seats
    /// don't lead to all of them.
    func openExchanges(ofEvent index: EventIndex) -> [HoldSlot] {
        exchangesByOrder.values.joined().filter { number, slot in
            holds.holds(number, in: slot) && holds[slot].row.status.isOpen
                && holds[slot].row.eventIndex == index
        }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Whether the order once had the seat, and it was exchanged.
    func wasExchanged(_ seat: SeatIndex, ofOrder index: OrderIndex) -> Bool {
        if orders[index].row.moves.contains(where: { $0.seats.contains(seat) }) { return true }
        return exchangesByOrder[index.number]?.keys.contains {
            holdTerms[$0]?.exchangedSeats.contains(seat) ?? false
        } ?? false
    }

    /// The order whose seats a hold replaces. Nil if there is none.
    func formerOrder(ofHold number: UInt64) -> OrderIndex? {
        guard let terms = holdTerms[forRules: number], terms.exchangedOrder > 0 else {
            return nil
        }
        return OrderIndex(number: terms.exchangedOrder)
    }

    /// Frees the seats of holds that were meant to replace seats which the order or its holder no
    /// longer has, because nobody can buy them.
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
        let share = price(ofExchanged: terms, event: event)
        let slot = holdSlot(ofOrder: order)
        let price = price(of: holds[slot].row.seats, ofHold: hold, event: event)
        let returned = ReturnedSeats(
            seats: terms.exchangedSeats, worth: share, others: holds[slot].row.seats)
        let credits = takeFunds(ofOrder: former, for: returned, keeping: price, at: now)
        // Money from payments of third orders is already recorded as lent there.
        let lent = credits.filter { isOwn($0, ofOrder: former) }.total
        if lent > 0 { updateOrder(former) { $0.changeTerms { $0.lent += lent } } }
        updateHold(slot) { $0.amount = price }
        updateOrder(order) { $0.changeTerms { $0.credits = credits } }
        for seat in holds[slot].row.seats where terms.exchangedSeats.contains(seat) {
            setSeat(seat, ofEvent: event, to: .booked, claim: slot)
            noteKept(seat, from: former, to: order)
        }
        takeSeats(
            terms.exchangedSeats, worth: share, fromOrder: former, for: .exchanged(order), at: now)
        noteExchange(of: terms.exchangedSeats, ofOrder: former, for: order, at: now)
    }

    /// Removes seats from an order. An order that loses its last seat is cancelled.
    mutating func takeSeats(
        _ seats: [SeatIndex], worth share: Int64, fromOrder index: OrderIndex,
        for mark: ExchangeMark, at now: WallTime
    ) {
        let event = orders[index].row.eventIndex
        if !isArchived(order: index) {
            let slot = holdSlot(ofOrder: index)
            free(seats, ofHold: slot, event: event)
            updateHold(slot) { hold in
                hold.seats.removeAll { seats.contains($0) }
                hold.amount -= share
            }
            if holds[slot].row.seats.isEmpty { endHold(slot, as: .released, at: now) }
        }
        updateOrder(index) { row in
            row.seats.removeAll { seats.contains($0) }
            row.amount -= share
            if row.seats.isEmpty {
                row.status = .cancelled
                row.cancelledAt = now
            }
        }
        let isOver = orders[index].row.status == .cancelled
        note(
            isOver ? .orderCancelled : .orderChanged, ofOrder: index,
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
