import Primitives

// Decides `BookOrders`. The sale's rules don't apply, because the orders were sold under them
// before. Only three things are checked: each id names what it says, nobody else has the seats, and
// the payments cover the seats and the refunds (`StatedMoney.swift`).

/// What `BookOrders` will make of one order.
struct OrderMerge {
    var facts: StatedOrder
    /// The order's position in the command. An order that only loses seats in an exchange has the
    /// position of the order that replaces them.
    let position: Int
    /// Nil for an unknown order.
    var order: OrderIndex?
    /// The order's hold, or a hold with its id that is still open. Nil if one must be made.
    var slot: HoldSlot?
    /// Whether the order is booked already, even if it was cancelled since.
    var isPaid = false
    /// The seats that it has afterwards.
    var seats: [SeatIndex] = []
}

struct MergePlan {
    let event: EventIndex
    /// The orders that change. A new order comes after the one whose seats it replaces.
    let merges: [OrderMerge]
    let funding: Funding
}

extension EventShard {
    func decideOrders(_ command: BookOrders, at now: WallTime) -> Decision<MergePlan> {
        guard let event = eventIndex(command.event), let layout = events[event].content?.layout
        else { return .refuse(.notFound(.event)) }
        guard !events[event].isArchived else { return .refuse(.eventArchived) }
        guard !events[event].isCancelled else { return .refuse(.saleClosed(.cancelled)) }
        do throws(Refusal) {
            try command.checkRanges(seatCount: layout.seatCount)
            let merges = try merges(of: command, event).filter(changesOrder)
            guard !merges.isEmpty else { return .answer(outcome(of: command, .replayed)) }
            let funding = try funding(of: merges, event)
            let conflicts = conflicts(of: merges, event, at: now)
            guard conflicts.isEmpty else { throw .seatsUnavailable(conflicts, in: layout) }
            return .perform(MergePlan(event: event, merges: merges, funding: funding))
        } catch {
            return .refuse(error)
        }
    }

    func outcome(of command: BookOrders, _ replay: Replay) -> Outcome {
        let indices = command.orders.compactMap { self.rawIndex(of: $0.id) }
        return .orders(indices.map { self.view(ofOrder: $0) }, replay)
    }

    private func merges(of command: BookOrders, _ event: EventIndex) throws(Refusal) -> [OrderMerge]
    {
        let keyed = command.orders.filter(\.isKeyed)
        if keyed.contains(where: { rawIndex(of: $0.id) != nil }) {
            guard keyed.allSatisfy(isRepeat) else { throw .idempotencyKeyReused }
        }
        var merges: [OrderMerge] = []
        for (position, facts) in command.orders.enumerated()
        where !facts.isKeyed || rawIndex(of: facts.id) == nil {
            do throws(StatedOrderError) {
                merges.append(try merge(facts, at: position, event))
            } catch {
                throw .factsRefused(position, error)
            }
        }
        for (offset, merge) in merges.enumerated() where !merge.isPaid {
            guard let exchange = merge.facts.exchange else { continue }
            var former = merges.firstIndex { $0.facts.id == exchange.order }
            if former == nil, let index = rawIndex(of: exchange.order),
                orders[index].row.eventIndex == event
            {
                former = merges.count
                merges.append(unchanged(index, at: merge.position))
            }
            guard let former, merges[former].isPaid || former < offset else {
                throw .factsRefused(merge.position, .otherExchange)
            }
            merges[former].seats.removeAll(where: exchange.seats.contains)
        }
        return merges
    }

    private func isRepeat(_ facts: StatedOrder) -> Bool {
        guard let slot = rawIndex(of: facts.id).flatMap({ orders[$0].holdSlot }) else {
            return false
        }
        return holds[slot].row.optionsDigest == facts.digest
            && holdTerms[holds[slot].row.number]?.wasCreated(with: facts.annotations) != false
    }

    /// A known order that the command has no facts about.
    private func unchanged(_ index: OrderIndex, at position: Int) -> OrderMerge {
        let row = orders[index].row
        return OrderMerge(
            facts: StatedOrder(row.id, hold: row.hold, user: row.holder), position: position,
            order: index, slot: orders[index].holdSlot, isPaid: row.confirmedAt != nil,
            seats: row.status == .confirmed ? row.seats : [])
    }

    private func merge(_ facts: StatedOrder, at position: Int, _ event: EventIndex)
        throws(StatedOrderError) -> OrderMerge
    {
        var merge = OrderMerge(facts: facts, position: position)
        merge.seats = facts.isCancelled ? [] : facts.seats.map(\.seat)
        if let index = rawIndex(of: facts.id) {
            let row = orders[index].row
            guard row.eventIndex == event else { throw .otherID(.order) }
            if let obstacle = obstacle(toStating: index) { throw obstacle }
            (merge.order, merge.slot) = (index, orders[index].holdSlot)
            merge.isPaid = row.confirmedAt != nil
            if merge.isPaid {
                try check(facts, fitPaid: index)
                merge.seats = row.status == .confirmed ? row.seats.filter(merge.seats.contains) : []
            }
        } else {
            try findHold(for: &merge, event)
        }
        if facts.isReissue, facts.payments.contains(where: { $0.amount > 0 }) {
            throw .otherExchange
        }
        if let slot = merge.slot { try adoptExchange(ofHold: holds[slot].row.number, &merge.facts) }
        try checkIDs(ofMoney: merge)
        return merge
    }

    /// An unknown order takes over its hold if that is still open. A hold that has ended can't
    /// change, so the order then gets another.
    private func findHold(for merge: inout OrderMerge, _ event: EventIndex) throws(StatedOrderError)
    {
        guard order(ofArchivedHold: merge.facts.hold) == nil else { throw .otherID(.hold) }
        guard let slot = holds.slot(ofID: merge.facts.hold) else { return }
        let hold = holds.row(at: slot)
        guard hold.eventIndex == event, hold.orderNumber == nil else { throw .otherID(.hold) }
        if hold.status == .held {
            guard moveSource(ofHold: hold.number) == nil else { throw .movedBetweenEvents }
            guard hold.user.hasSameUTF8(as: merge.facts.user) else { throw .otherID(.hold) }
            merge.slot = slot
        } else {
            merge.facts.hold = merge.facts.spareHold
            guard holds.slot(ofID: merge.facts.hold) == nil,
                order(ofArchivedHold: merge.facts.hold) == nil
            else { throw .otherID(.hold) }
        }
    }

    /// A hold knows whose seats it replaces, so facts may leave that out, but not contradict it.
    private func adoptExchange(ofHold number: UInt64, _ facts: inout StatedOrder)
        throws(StatedOrderError)
    {
        let known = formerOrder(ofHold: number).map {
            SeatExchange(order: orders[$0].row.id, seats: holdTerms[number]?.exchangedSeats ?? [])
        }
        guard facts.exchange == nil || facts.exchange?.order == known?.order else {
            throw .otherExchange
        }
        facts.exchange = known
    }

    private func check(_ facts: StatedOrder, fitPaid index: OrderIndex) throws(StatedOrderError) {
        let row = orders[index].row
        guard facts.codeNumber ?? row.codeNumber == row.codeNumber else { throw .otherTickets }
        let own = facts.seats.filter { row.seats.contains($0.seat) }
        let fares = fares(of: own.map(\.seat), ofHold: row.holdNumber, event: row.eventIndex)
        // An order that began as facts doesn't know the seats that it had lost before those.
        let hasOthers =
            !row.origin.isStated
            && !facts.seats.allSatisfy {
                (row.seats + row.cancelledSeats).contains($0.seat)
                    || wasExchanged($0.seat, ofOrder: index)
            }
        guard !hasOthers, own.map(\.amount) == fares.map(\.amount) else { throw .otherSeats }
    }

    private func checkIDs(ofMoney merge: OrderMerge) throws(StatedOrderError) {
        for payment in merge.facts.payments {
            guard let row = paymentIndex(payment.id).map({ payments[$0].row }) else {
                if merge.isPaid, payment.amount > 0 { throw .surplusMoney }
                continue
            }
            guard row.orderIndex == merge.order else { throw .otherID(.payment) }
            guard merge.isPaid else { continue }
            guard row.status == .succeeded else { throw .surplusMoney }
            guard row.amount == payment.amount else { throw .otherID(.payment) }
        }
        for refund in merge.facts.refunds {
            guard let row = refundIndex(refund.id).map({ refunds[$0].row }) else { continue }
            guard payments[row.paymentIndex].row.id == refund.payment, row.amount == refund.amount
            else { throw .otherID(.refund) }
        }
    }

    /// Why the sum of `StatedMoney.swift` doesn't describe the order's money. Nil if it does.
    func obstacle(toStating index: OrderIndex) -> StatedOrderError? {
        let row = orders[index].row
        guard row.moves.isEmpty, moveSource(ofHold: row.holdNumber) == nil else {
            return .movedBetweenEvents
        }
        for payment in orders[index].payments {
            guard payments[payment].row.disputes.isEmpty else { return .disputed }
            let hasMoney = payments[payment].row.status == .succeeded || isSurplus(payment: payment)
            if hasMoney, !paysForOrder(payment) { return .surplusMoney }
        }
        return nil
    }

    private func changesOrder(_ merge: OrderMerge) -> Bool {
        guard merge.isPaid, let row = merge.order.map({ orders[$0].row }) else { return true }
        if row.status == .confirmed,
            merge.seats.count < row.seats.count || !newRebates(of: merge.facts, row).isEmpty
        {
            return true
        }
        return merge.facts.refunds.contains {
            refundIndex($0.id) == nil || report(ofPaid: $0) != nil
        }
    }

    /// By how much the facts lower the worth of each of the order's seats.
    func newRebates(of facts: StatedOrder, _ row: OrderRow) -> [Fare] {
        facts.seats.filter { $0.refunded > 0 && row.seats.contains($0.seat) }.map {
            Fare(seat: $0.seat, amount: $0.refunded - rebate(on: [$0.seat], ofHold: row.holdNumber))
        }.filter { $0.amount > 0 }
    }

    /// The seats that somebody else holds or has. Seats that are only off sale don't count, and
    /// neither do the seats that these orders give up.
    private func conflicts(of merges: [OrderMerge], _ event: EventIndex, at now: WallTime)
        -> [SeatConflict]
    {
        // A planted bug, which only the simulator can switch on.
        if Mutant.statedSeatTaken.isPlanted { return [] }
        let own = Set(merges.compactMap { $0.slot?.position })
        var taken = Set(merges.filter(\.isPaid).flatMap(\.seats))
        var conflicts: [SeatConflict] = []
        for seat in merges.filter({ !$0.isPaid }).flatMap(\.seats) {
            var state = conflict(at: seat, ofEvent: event, at: now)
            if let claim = events[event].claim(of: seat), own.contains(claim.position) {
                state = nil
            }
            if !taken.insert(seat).inserted { state = .booked }
            guard let state, state != .blocked else { continue }
            conflicts.append(SeatConflict(seat: seat, state: state))
        }
        return conflicts
    }
}

extension BookOrders {
    /// The API has checked all of this, but a command from the log must not trap either.
    fileprivate func checkRanges(seatCount: Int) throws(Refusal) {
        guard 1...Self.ordersMax ~= orders.count else { throw .factsRefused(0, .outOfRange) }
        var seen: [Missing: Set<UInt128>] = [:]
        for (position, order) in orders.enumerated() {
            guard order.isInRange(seatCount: seatCount) else {
                throw .factsRefused(position, .outOfRange)
            }
            let ids: [(Missing, UInt128)] =
                [(.order, order.id.bits), (.hold, order.hold.bits), (.hold, order.spareHold.bits)]
                + order.statedPayments.map { (.payment, $0.id.bits) }
                + order.refunds.map { (.refund, $0.id.bits) }
            for (kind, bits) in ids where !seen[kind, default: []].insert(bits).inserted {
                throw .factsRefused(position, .otherID(kind))
            }
        }
    }
}

extension StatedOrder {
    fileprivate func isInRange(seatCount: Int) -> Bool {
        let areSeatsSound = [seats.map(\.seat), exchange?.seats ?? []].allSatisfy { list in
            list.count <= HoldSeats.seatsMax && Set(list).count == list.count
                && list.allSatisfy { $0.rawValue < seatCount }
        }
        let reserved = [PaymentRow.moved, PaymentRow.own]
        return areSeatsSound && (isCancelled || !seats.isEmpty)
            && payments.count <= Self.paymentsMax && refunds.count <= Self.refundsMax
            && codeNumber ?? 0 < TicketCode.numberPeriod
            && seats.allSatisfy {
                0 <= $0.refunded && $0.refunded <= $0.amount && $0.amount <= SectionPrice.amountMax
            }
            && payments.allSatisfy {
                0...Self.amountMax ~= $0.amount && !reserved.contains($0.provider)
                    && ($0.amount == 0 || !$0.provider.isEmpty)
            }
            && refunds.allSatisfy {
                1...Self.amountMax ~= $0.amount && $0.paid?.method != ObserveRefund.sameMoney
            }
    }

    /// The hold's id if its own is taken.
    package var spareHold: HoldID { HoldID(beside: id, bits: Self.bits(for: "spare hold", of: id)) }

    /// An order that cost nothing gets a payment all the same, which records its seller.
    var statedPayments: [Payment] {
        guard payments.isEmpty else { return payments }
        var free = Payment(PaymentID(beside: id, bits: Self.bits(for: "free", of: id)), amount: 0)
        free.provider = ""
        return [free]
    }

    /// Tells a retry from another request with its idempotency key. It leaves out the names,
    /// because an erasure couldn't remove them from it.
    var digest: UInt128 {
        var facts = self
        facts.annotations = Annotations()
        return UInt128(facts.fieldsDigest)
    }
}
