package import Primitives

// Finds a refund's *creditor*, the person who is owed its money. That is whoever had the order when
// the refund became due, so it may no longer be the order's holder.
//
// For example, Ann cancels one of her two seats, and 50 EUR become due. Then she hands the order
// over to Ben. The order remembers Ann as a former holder, so the 50 EUR are still hers. If the
// other seat is cancelled later, that refund is Ben's.
//
// After an exchange between events, the new event *passes* its refunds *on* to the old event, whose
// payment has the money. The creditor then comes from the new event's order.

/// The person whom a refund became due to.
package struct Creditor: Hashable, Sendable {
    /// The only order that counts the refund as owed.
    package var order: OrderID
    package var user: String
    /// Nil if they gave no name and address, or if these are gone.
    package var holder: TicketHolder?
    /// Whether somebody else has got the order since.
    package var isFormerHolder = false
}

/// Somebody who has had an order, and whom some of its refunds belong to. A refund that has
/// succeeded can still bounce, so they are remembered as long as the order.
package struct FormerHolder: Hashable, Sendable {
    package var user = ""
    package var holder: TicketHolder?
    package var until = WallTime.zero
    /// The number of their last refund.
    package var lastRefund: UInt64 = 0
    /// The order's event, which an erasure of personal data needs to check the organization.
    var eventNumber: UInt32 = 0

    var digest: UInt128 { KeyDigest.of(.holder, user) }
}

extension FormerHolder: FieldValue {
    package static var blank: Self { Self() }
    package mutating func visit<V: FieldVisitor>(
        _: StaticString, _ visitor: inout V
    ) throws(V.Failure) {
        try visitor.field("user_id", &user)
        try visitor.field("holder", &holder)
        try visitor.field("until", &until)
        try visitor.field("last_refund_no", &lastRefund)
        try visitor.field("event_no", &eventNumber)
    }
}

extension Inventory {
    /// The refund's creditor. Everything that names a creditor calls this function. The orders that
    /// `queries(forCreditorOf:)` asks for must be in memory.
    func creditor(ofRefund index: RefundIndex, in id: ShardID) -> Creditor? {
        read(id) { shard in
            guard shard.refunds.contains(index) else { return nil }
            let request = shard.originalRequest(behind: index)
            if let (move, refund) = request,
                let found = creditor(ofRefund: refund, in: move.hold.id.shard)
            {
                return found
            }
            let order = shard.beneficiary(ofRefund: index)
            guard shard.isKnown(event: shard.orders[order].row.eventIndex) else { return nil }
            var own = shard.creditor(ofRefund: index, for: order)
            // If the refund was passed on, the new event is purged by now, because its creditor
            // wasn't found above. If its seats went to another user, that user's name is gone, and
            // this order's holder must not be named instead.
            if let request, request.move.newHolder != KeyDigest.of(.holder, own.user) {
                own.holder = nil
            }
            return own
        }
    }

    /// The order's own refunds, and those that it still owes for orders of purged events.
    func refunds(countedBy id: OrderID, settledToo: Bool = false) -> [RefundIndex] {
        read(id.shard) { shard in
            guard let index = shard.rawIndex(of: id) else { return nil }
            // A refund that was passed on counts here if its creditor's order is this one, which
            // means that the new event's order is gone. Below feature level 12, that order may
            // merely not be loaded, so the refund only counts if nothing is left to load.
            var ofForgottenEvents = shard.openRefunds(passedOnTo: index).filter {
                creditor(ofRefund: $0, in: id.shard)?.order == id
                    && (appliedLevel.keepsCreditors
                        || queries(forCreditorOf: $0, in: id.shard).isEmpty)
            }
            // A planted bug, which only the simulator can switch on.
            plant(.forgottenDebtUncounted) { ofForgottenEvents = [] }
            return shard.refunds(forOrder: index, settledToo: settledToo) + ofForgottenEvents
        } ?? []
    }

    func queries(forCreditorOf index: RefundIndex, in id: ShardID) -> [ColdOrderQuery] {
        guard let (move, refund) = read(id, { $0.originalRequest(behind: index) }),
            let order = move.successor?.id
        else { return [] }
        return queries(for: order) + queries(forCreditorOf: refund, in: order.shard)
    }
}

extension EventShard {
    /// If another event has passed this refund on, returns the move to that event, and that event's
    /// own refund. Otherwise nil.
    func originalRequest(behind index: RefundIndex) -> (move: Move, refund: RefundIndex)? {
        guard refunds.contains(index) else { return nil }
        let order = orders[beneficiary(ofRefund: index)].row
        guard
            let passed = order.terms?.passedRefunds.first(where: {
                $0.refunds.contains(index.number)
            }), let move = order.moves.first(where: { $0.hold == passed.hold })
        else { return nil }
        return (move, RefundIndex(number: passed.number))
    }

    fileprivate func creditor(ofRefund index: RefundIndex, for order: OrderIndex) -> Creditor {
        // A refund that is owed again after a won dispute has the creditor of its `original`.
        let refund = refunds[RefundIndex(number: refunds[index].row.original ?? index.number)].row
        let row = orders[order].row
        let former = holdTerms[forRules: row.holdNumber]?.formerHolders
            .first { $0.lastRefund >= refund.number }
        // Below feature level 12, a handover recorded no `FormerHolder`, but only the user's id in
        // the order's history. The first such handover after the refund names the creditor.
        for moment in row.terms?.history ?? []
        where refund.createdAt < moment.at && moment.at < former?.until ?? WallTime(.max) {
            guard case .handedOver(let user) = moment.change else { continue }
            return Creditor(order: row.id, user: user, isFormerHolder: true)
        }
        return Creditor(
            order: row.id, user: former?.user ?? row.holder,
            holder: former == nil ? annotations(ofHold: row.holdNumber).holder : former?.holder,
            isFormerHolder: former != nil)
    }

    /// Remembers the order's holder as a former holder, if the command gives the order to another
    /// person and refunds have become due to the present one.
    mutating func keepCreditor(
        ofOrder index: OrderIndex, before command: GiveOrder, at now: WallTime
    ) {
        guard level.keepsCreditors else { return }
        if Mutant.debtHandedOver.isPlanted { return }
        let row = orders[index].row
        let terms = holdTerms[row.holdNumber]
        let holder = terms?.annotations.holder
        let keepsUser = command.user?.hasSameUTF8(as: row.holder) != false
        if keepsUser {
            // The order still changes hands if the command names another person. Naming somebody
            // for the first time doesn't count, unless an earlier name was erased.
            guard let new = command.annotations?.holder, new.namesSomebody else { return }
            let isSameHolder =
                holder?.namesSomebody == true
                ? holder?.isSamePerson(as: new) == true : terms?.isHolderErased != true
            if isSameHolder { return }
        }
        guard let last = refunds(forOrder: index, settledToo: true).max()?.number,
            last > terms?.formerHolders.last?.lastRefund ?? 0
        else { return }
        let former = FormerHolder(
            user: row.holder, holder: holder, until: now, lastRefund: last,
            eventNumber: row.eventNumber)
        updateTerms(ofHold: row.holdNumber) { $0.formerHolders.append(former) }
    }

    /// The order whose seats the refund is for. Below level 11, refunds didn't record it. It is
    /// then guessed among the payment's order and the orders that have replaced its seats.
    func beneficiary(ofRefund index: RefundIndex) -> OrderIndex {
        let row = refunds[index].row
        let named = OrderIndex(number: row.beneficiary ?? 0)
        if orders.contains(named) { return named }
        let payer = orderIndex(ofPayment: row.paymentIndex)
        guard !row.isSurplus, orders[payer].successor.number > 0 else { return payer }
        return withSuccessors(payer)
            .max { evidence(that: $0, has: row) < evidence(that: $1, has: row) } ?? payer
    }

    /// How likely it is that the refund is for this order, from 0 (no sign of it) to 3 (certain).
    private func evidence(that index: OrderIndex, has refund: RefundRow) -> Int {
        let order = orders[index].row
        let next = orders[index].successor
        let terms = order.terms ?? OrderTerms()
        guard let bought = order.confirmedAt, bought <= refund.createdAt else { return 0 }
        if terms.passedRefunds.contains(where: { $0.refunds.contains(refund.number) }) { return 3 }
        if refund.reason == RefundReason.goodwill.rawValue {
            // A goodwill refund's record has its amount as `body`.
            return terms.corrections.contains { $0.body == refund.amount }
                ? 2 : min(1, terms.corrections.count)
        }
        // A cancellation's refund has an id that is derived from the cancelled seats.
        if refund.id == payments[refund.paymentIndex].row.id.refund(of: order.seats) { return 2 }
        // The weakest sign is that the order changed at the moment when the refund became due.
        var changes = terms.moves.map(\.movedAt) + [order.cancelledAt]
        changes += terms.history.map { $0.at }
        if orders.contains(next) { changes.append(orders[next].row.confirmedAt) }
        return changes.contains(refund.createdAt) ? 1 : 0
    }

    /// The refunds that the order makes for other events, as far as they may still be owed.
    func openRefunds(passedOnTo index: OrderIndex) -> [RefundIndex] {
        (orders[index].row.terms?.passedRefunds ?? []).flatMap(\.refunds)
            .map { RefundIndex(number: $0) }.filter { refunds.contains($0) && mayBeOwed($0) }
    }

    /// Whether the buyer may still lack the refund's money. That includes a confirmed refund that
    /// was passed on, because it may have bounced in the other event.
    private func mayBeOwed(_ index: RefundIndex) -> Bool {
        refunds[index].row.status == .due || needsPassingOn(refunds[index].row)
    }

    /// The refunds that are for the order, without those that it makes for other events.
    func refunds(forOrder index: OrderIndex, settledToo: Bool = false) -> [RefundIndex] {
        payers(ofOrder: index).flatMap { orders[$0].payments }.flatMap { payments[$0].refunds }
            .filter {
                (settledToo || mayBeOwed($0))
                    && beneficiary(ofRefund: $0) == index && originalRequest(behind: $0) == nil
            }
    }
}

extension TicketHolder {
    /// Whether both are the same person. If there is a name, only the names are compared, so that
    /// staff can correct a creditor's address. Case is ignored only for ASCII letters, because
    /// Unicode's tables differ between versions.
    package func isSamePerson(as new: TicketHolder) -> Bool {
        let (before, after) = name == nil ? (email, new.email) : (name, new.name)
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        let folded = [before, after].map { $0?.utf8.map { capitals ~= $0 ? $0 | 0x20 : $0 } }
        return folded[0] == folded[1]
    }
}
