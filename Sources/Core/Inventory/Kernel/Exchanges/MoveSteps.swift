package import Primitives

/// Finds the next command of a *move*, which is an exchange for seats of another event.
/// `MoveRules.swift` applies these commands, and has an example of a whole move. The leader
/// remembers nothing about a move, but compares the two shards, which must be at the same entry.
/// Each step rests on a fact that can't change any more, so it doesn't matter when the step is
/// applied.
///
/// For example, an order's seat is *pledged* to a hold of another event, which means that it is
/// locked while that hold is paid for. If the hold is booked, the next step is `finish`. If it has
/// ended unpaid, the next step is `release`. While it can still be paid for, there is no step.
///
/// The money stays with the old event's payment, so a refund for the new seats is *passed on* to
/// that event. A refund *bounces* if it fails after it was confirmed. A *cold* order is an order of
/// an archived event that may only be in its shard's file.
extension Inventory {
    /// The seats that a new hold of `event` would replace, and the annotations that it inherits.
    /// - Parameter hold: the user and the idempotency key. A repeated request is only checked for
    ///   its form, because the seats may have moved by now.
    package func moveSource(
        _ exchange: SeatExchange, to event: EventID, for hold: (user: String, key: String)
    ) throws(Refusal) -> (source: MoveSource, inherited: Annotations) {
        guard let (shardNumber, index) = locate(exchange.order),
            let target = self.event(event)
        else { throw .optionRefused(.orderNotExchangeable) }
        let row = eventShards[shardNumber].orders[index].row
        let former = eventShards[shardNumber].view(ofOrder: index).event.content
        let isSameUser = row.holder.hasSameUTF8(as: hold.user)
        let isRepeatedRequest = hasHold(of: hold.user, key: hold.key, at: event)
        if !isRepeatedRequest {
            // Money never moves between organizations.
            let organizations = [former, target.content].map { Owner($0.event.owner).organization }
            guard eventShards[shardNumber].canMove(row.seats, ofOrder: index),
                organizations[0] == organizations[1]
            else {
                throw eventShards[shardNumber].refusal(ifReplaced: index)
                    ?? .optionRefused(.orderNotExchangeable)
            }
            var isSameCurrency = former.event.currency == target.content.event.currency
            // A planted bug, which only the simulator can switch on.
            plant(.currenciesMixed) { isSameCurrency = true }
            guard isSameCurrency else { throw .optionRefused(.otherCurrency) }
            guard row.has(exchange.seats) else { throw .optionRefused(.seatsNotInOrder) }
            guard isSameUser || exchange.changesHands else { throw .optionRefused(.seatsOfAnother) }
        }
        var source = MoveSource(
            order: row.id, seats: exchange.seats,
            names: exchange.seats.map { former.layout.seatName($0) },
            worth: eventShards[shardNumber].price(
                of: exchange.seats, ofHold: row.holdNumber, event: row.eventIndex),
            holder: row.holder)
        source.holder = eventShards[shardNumber].ownershipDigest(of: row)
        source.seller = eventShards[shardNumber].onlySeller(ofOrder: index)
        return (source, eventShards[shardNumber].annotations(inheritedFrom: row, by: hold.user))
    }

    /// The ticket type of each of these seats. Empty if none of them has one.
    package func ticketTypes(of exchange: SeatExchange) -> [String] {
        let types = read(exchange.order.shard) { shard in
            shard.orderIndex(exchange.order).map { order in
                exchange.seats.map { shard.ticketType(of: $0, inOrder: order) ?? "" }
            }
        }
        return types?.allSatisfy(\.isEmpty) == false ? types ?? [] : []
    }

    private func hasHold(of user: String, key: String, at id: EventID) -> Bool {
        guard let (shardNumber, event) = locate(id) else { return false }
        let hash = KeyHash.of(.hold, eventNumber: event.number, user, key)
        return eventShards[shardNumber].holds.slot(ofKey: hash) != nil
    }

    /// The step that pledges the old seats, which must come before the hold is paid for. Nil if the
    /// hold isn't a move, or is no longer held.
    package func pledge(for id: HoldID) -> MoveStep? {
        read(id.shard) { shard in
            guard !shard.holdTerms.isEmpty, let slot = shard.findHold(id) else { return nil }
            let hold = shard.holds.row(at: slot)
            return hold.status == .held ? shard.pledge(for: hold) : nil
        }
    }

    /// The step that pledges the old seats again, so that a late payment can book a hold that has
    /// ended. Nil if the hold isn't a move, or if the payment couldn't have the seats anyway.
    /// - Parameter arrival: the time of a seller's report, and its `refundsIfUnused`. The steps
    ///   that follow don't carry that field, so the end of the show is checked here.
    package mutating func pledge(
        forLate id: PaymentID, reference: String, method: String? = nil,
        arrival: (at: WallTime, refundsIfUnused: Bool)? = nil, by level: FeatureLevel
    ) -> MoveStep? {
        guard level.pledgesForLatePayments, let shardNumber = shardNumber(id.shard) else {
            return nil
        }
        return eventShards[shardNumber].withLevel(level) { shard in
            guard let index = shard.paymentIndex(id),
                let slot = shard.orders[shard.orderIndex(ofPayment: index)].holdSlot,
                !shard.holds[slot].row.status.isLive,
                var step = shard.pledge(for: shard.holds[slot].row)
            else { return nil }
            if let (time, refundsIfUnused) = arrival,
                shard.isTooLate(index, refundsIfUnused: refundsIfUnused, at: max(shard.clock, time))
            {
                return nil
            }
            var late = LatePayment(
                hold: RemoteID(step.hold), payment: RemoteID(id), reference: reference)
            if level.relaysProviders { late.method = method }
            guard let report = shard.report(of: late),
                case .book? = shard.plan(ofSuccess: report, index, at: shard.clock)
            else { return nil }
            step.latePayment = late
            return step
        }
    }

    /// The step that ends one of the order's pledges. Nil while their holds can still be paid for.
    package func settlement(ofPledgeOf id: OrderID) -> Command? {
        guard let shardNumber = shardNumber(id.shard),
            !eventShards[shardNumber].pledgedOrders.numbers.isEmpty,
            let index = eventShards[shardNumber].orderIndex(id)
        else { return nil }
        for move in eventShards[shardNumber].orders[index].row.moves where move.isPledge {
            let hold = move.hold.id
            // If the seats were pledged for a late payment, that payment must be reported first.
            let late = eventShards[shardNumber].orders[index].row.terms?.latePayments
            if let late = late?.first(where: { $0.hold.id == hold }),
                let report = read(hold.shard, { $0.report(of: late) })
            {
                return .shard(hold.shard, .observePayment(report))
            }
            let action = self.shardNumber(hold.shard).map { eventShards[$0].end(ofMoveTo: hold) }
            // `action` is doubly optional. If the hold's shard doesn't exist, the pledge is
            // released. If the hold can still be paid for, there is nothing to do yet.
            if let action = action ?? .release {
                return MoveStep(order: id, hold: hold, action).command
            }
        }
        return nil
    }

    /// The next step for a refund whose money a payment of another event holds.
    private func step(forRefund index: RefundIndex, in shardNumber: Int) -> Command? {
        let refund = eventShards[shardNumber].refunds[index].row
        let payingOrder = eventShards[shardNumber].orderIndex(ofPayment: refund.paymentIndex)
        let order = eventShards[shardNumber].orders[payingOrder].row
        guard let source = eventShards[shardNumber].moveSource(ofHold: order.holdNumber)?.order.id,
            let other = self.shardNumber(source.shard)
        else { return nil }
        // The move itself must be finished before its money can be refunded.
        if let settlement = settlement(ofPledgeOf: source) { return settlement }
        var step = MoveStep(
            order: source, hold: order.hold, .refund(number: refund.number, amount: refund.amount))
        step.isGoodwill = refund.reason == RefundReason.goodwill.rawValue
        // If the old order is cold, the leader loads it before proposing the step, and asks again.
        let isOldOrderInMemory = queries(for: source).isEmpty
        if !isOldOrderInMemory { return step.command }
        // A step that has an answer would change nothing: it was already applied, or is refused.
        guard let outcome = eventShards[other].decideMoveStep(step).answer else {
            return step.command
        }
        // The old event's refunds pay this one. Its result is reported once none of them is due.
        let others = refunds(making: index, in: refund.id.shard)
        if others?.contains(where: { eventShards[other].refunds[$1].row.status == .due }) == true {
            return nil
        }
        // If the step is refused, the old event was purged. If that happened before the refund
        // reached it, the refund fails, and a person has to return the money. But `wait == .payout`
        // shows that the refund did reach that event, and bounced there. A purge waits for due
        // refunds, so it has since been paid out, and has succeeded.
        var wasPassedOn = others != nil || refund.wait == .payout
        plant(.forgottenRefundFails) { wasPassedOn = false }
        var report = ObserveRefund(refund: refund.id, reference: "")
        if case .refused = outcome, !wasPassedOn { report.status = .failed }
        return .shard(refund.id.shard, .observeRefund(report))
    }

    /// The step that tells the new order's event that a refund for it has bounced, and is owed
    /// again. That event then counts the refund as due, and keeps the order of the person who is
    /// owed the money. Nil if it already knows.
    private func step(forBounced index: RefundIndex, in shardNumber: Int) -> Command? {
        if Mutant.bounceNotPassedBack.isPlanted { return nil }
        guard appliedLevel.keepsCreditors,
            let (move, refund) = eventShards[shardNumber].originalRequest(behind: index),
            let order = move.successor?.id, let other = self.shardNumber(order.shard)
        else { return nil }
        var step = MoveStep(
            order: order, hold: move.hold.id, .refund(number: refund.number, amount: 0))
        step.hasBounced = true
        let isInMemory = queries(for: order).isEmpty
        return isInMemory && eventShards[other].decideMoveStep(step).answer != nil
            ? nil : step.command
    }

    /// Whether another event has passed a refund on to this event, and has yet to learn the result.
    /// This event must not be purged until then. The other event would take a refund that has
    /// succeeded for a failed one, and owe the money again.
    func isAskedForRefund(event: EventIndex, in shardNumber: Int) -> Bool {
        shards.dropLast().contains { id in
            read(id) { shard in
                shard.refundsToPassOn.numbers.contains { index in
                    let payingOrder = shard.orderIndex(
                        ofPayment: shard.refunds[index].row.paymentIndex)
                    let source = shard.moveSource(ofHold: shard.orders[payingOrder].row.holdNumber)?
                        .order
                    guard let source, source.id.shard == eventShards[shardNumber].id else {
                        return false
                    }
                    // If the old order is cold, it may belong to this event, so the purge waits.
                    // The wait is short, because `isAtRest` only lets an order become cold if none
                    // of its refunds is due.
                    guard let order = eventShards[shardNumber].rawIndex(of: source.id) else {
                        return true
                    }
                    return eventShards[shardNumber].orders[order].row.eventIndex == event
                }
            } == true
        }
    }

    /// The step to propose once the cold order that `command` needed has been loaded. The next
    /// regular search would be too late, because the order may have left memory again by then.
    package func moveStep(afterLoadingFor command: Command) -> Command? {
        guard case .shard(_, .moveStep(let waiting)) = command,
            waiting.hasBounced == nil, case .refund(let number, _) = waiting.action,
            let shardNumber = shardNumber(waiting.hold.shard),
            eventShards[shardNumber].refundsToPassOn.numbers.contains(RefundIndex(number: number))
        else { return nil }
        return step(forRefund: RefundIndex(number: number), in: shardNumber)
    }

    /// The next step that must be applied before a client gets its answer, after it has booked or
    /// cancelled the order. Nil if there is none.
    package func moveStep(after order: OrderView) -> Command? {
        if let source = order.terms?.move, let step = settlement(ofPledgeOf: source.order) {
            return step
        }
        guard let shardNumber = shardNumber(order.id.shard),
            !eventShards[shardNumber].refundsToPassOn.numbers.isEmpty,
            let index = eventShards[shardNumber].orderIndex(order.id),
            let first = eventShards[shardNumber].lineage(ofOrder: index).last
        else { return nil }
        return eventShards[shardNumber].orders[first].payments
            .flatMap { eventShards[shardNumber].payments[$0].refunds }
            .filter {
                let refund = eventShards[shardNumber].refunds[$0].row
                return refund.status == .due && eventShards[shardNumber].needsPassingOn(refund)
            }
            .lazy.compactMap { step(forRefund: $0, in: shardNumber) }.first
    }

    /// Steps for the next pledges, refunds to pass on, and bounced refunds. Checks at most `count`
    /// of each.
    package func moveSteps(_ search: inout MoveSearch, lookingAt count: Int) -> [Command] {
        var steps: [Command] = []
        for _ in 0..<count {
            let next = search.pledges.next(of: shardCount) {
                eventShards[$0].pledgedOrders.next(after: $1)
            }
            guard let (shardNumber, index) = next else { break }
            let order = eventShards[shardNumber].orders[index].row.id
            if let step = settlement(ofPledgeOf: order) { steps.append(step) }
        }
        for _ in 0..<count {
            let next = search.refunds.next(of: shardCount) {
                eventShards[$0].refundsToPassOn.next(after: $1)
            }
            guard let (shardNumber, index) = next else { break }
            if let step = step(forRefund: index, in: shardNumber)
                ?? step(forBounced: index, in: shardNumber)
            {
                steps.append(step)
            }
        }
        for _ in 0..<count {
            let next = search.due.next(of: shardCount) {
                eventShards[$0].dueRefunds.next(after: $1)
            }
            guard let (shardNumber, index) = next else { break }
            if let step = step(forBounced: index, in: shardNumber) { steps.append(step) }
        }
        if search.due.isOver { search.due = ShardWalk() }
        if search.pledges.isOver { search.pledges = ShardWalk() }
        if search.refunds.isOver { search.refunds = ShardWalk() }
        return steps
    }
}

/// Where the search for steps of moves continues.
package struct MoveSearch: Sendable {
    fileprivate var pledges = ShardWalk()
    fileprivate var refunds = ShardWalk()
    fileprivate var due = ShardWalk()
    package init() {}
}

extension MoveStep {
    package var command: Command { .shard(order.shard, .moveStep(self)) }
}

extension EventShard {
    fileprivate func pledge(for hold: HoldRow) -> MoveStep? {
        moveSource(ofHold: hold.number).map { source in
            MoveStep(
                order: source.order.id, hold: hold.id,
                .pledge(
                    seats: source.seats, holder: source.holder,
                    taker: KeyDigest.of(.holder, hold.user)))
        }
    }

    /// The report that books the payment, or makes it due back. Nil once either has happened, or
    /// once the money is going back in another way.
    fileprivate func report(of late: LatePayment) -> ObservePayment? {
        guard let index = paymentIndex(late.payment.id), payments[index].row.status != .succeeded,
            payments[index].refunds.isEmpty,
            !isGoingBack(late.reference, of: index)
        else { return nil }
        var report = ObservePayment(
            payment: late.payment.id, status: .succeeded, amount: payments[index].row.amount,
            currency: currency(ofPayment: index), reference: late.reference,
            refund: freeRefundID(of: late.payment.id.refund))
        report.isPledged = true
        report.method = late.method
        plant(.lateMethodLost) { report.method = nil }
        return report
    }

    /// How the move to this hold has ended. Nil if the hold can still be paid for.
    fileprivate func end(ofMoveTo id: HoldID) -> MoveStep.Action? {
        let hold = holds.slot(ofID: id).map { holds.row(at: $0) }
        let order = hold?.orderIndex ?? self.order(ofArchivedHold: id)
        // Unless the hold was booked, the pledge lasts while the hold is live, and is then
        // released.
        guard let order, orders[order].row.confirmedAt != nil else {
            return hold?.status.isLive == true ? nil : .release
        }
        // The new order's stand-in payment says how much of the old seats' money it uses.
        let credit = orders[order].payments.lazy.map { payments[$0].row }.first(where: \.isMoved)
        return .finish(successor: orders[order].row.id, credit: credit?.amount ?? 0)
    }
}
