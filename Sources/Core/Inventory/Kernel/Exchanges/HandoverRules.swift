import Primitives

// A *handover* gives an order to another user. The order's buyer stays the same, and its *holder*
// is the user who has it now. The same command changes the order's *annotations*: the shop's
// reference, its metadata, and the name and address on the tickets.
//
// For example, Ann gives her order to Ben. It leaves Ann's list of orders and appears in Ben's,
// without her name and address. If a refund was due to Ann, she remains its *creditor*, the person
// who gets the money.

/// Gives a confirmed order to another user, changes an order's annotations, or both.
package struct GiveOrder: Hashable, Sendable {
    package var order: OrderID
    package var user: String?
    package var annotations: Annotations?
    /// False if `user` must be the present one, because the request hasn't accepted that a former
    /// user keeps the link and the tickets. Only the leader sees this, because it isn't logged.
    package var mayKeepTickets = true
    package init(order: OrderID, user: String?, annotations: Annotations? = nil) {
        self.annotations = annotations
        self.order = order
        self.user = user
    }
}

extension EventShard {
    func decideHandover(_ command: GiveOrder) -> Decision<OrderIndex> {
        guard let index = orderIndex(command.order) else { return .refuse(.notFound(.order)) }
        let row = orders[index].row
        let keepsHolder = command.user.map { row.holder.hasSameUTF8(as: $0) } ?? true
        if keepsHolder { return decideAnnotationChange(command, ofOrder: index) }
        switch row.status {
        // Pledged seats are locked for an exchange with another event that is being paid for.
        case .confirmed where row.hasPledge: return .refuse(.optionRefused(.seatsPledged))
        case .confirmed: return .perform(index)
        case .pending: return .refuse(.paymentPending)
        case .failed, .cancelled: return .refuse(refusal(ifReplaced: index) ?? .holdReleased)
        }
    }

    /// Decides about a command that leaves the order with its holder.
    private func decideAnnotationChange(
        _ command: GiveOrder, ofOrder index: OrderIndex
    ) -> Decision<OrderIndex> {
        let row = orders[index].row
        let changesOrder =
            alters(command.annotations, hold: row.holdNumber) || erasesCreditors(command, of: row)
        guard changesOrder else { return .answer(.order(view(ofOrder: index), .replayed)) }
        if level.managesPayLaterOrders, payLaterPayment(ofOrder: index) != nil {
            return .perform(index)
        }
        // While a payment is open, its request to the provider may be repeated. That request
        // includes the annotations, and must be the same in every attempt.
        return row.status == .pending ? .refuse(.paymentPending) : .perform(index)
    }

    mutating func performHandover(
        _ command: GiveOrder, _ index: OrderIndex, at now: WallTime
    ) -> Outcome {
        var change = command.annotations
        let row = orders[index].row
        keepCreditor(ofOrder: index, before: command, at: now)
        if erasesCreditors(command, of: row) {
            // Nil erases all former holders.
            var only: UInt128?
            // A planted bug, which only the simulator can switch on.
            plant(.creditorNotErased) { only = KeyDigest.of(.holder, row.holder) }
            updateTerms(ofHold: row.holdNumber) { $0.eraseFormerHolders(only) }
        }
        if let user = command.user, !row.holder.hasSameUTF8(as: user) {
            handOver(index, to: user, at: now)
            // The former user's name and address don't go with the order. In a change, an empty
            // `TicketHolder` removes them.
            if annotations(ofHold: row.holdNumber).arePersonal, change?.holder == nil {
                change = change ?? Annotations()
                change?.holder = TicketHolder()
            }
        } else if level.marksErasedHolders, change?.holder?.namesSomebody == false,
            annotations(ofHold: row.holdNumber).holder?.namesSomebody == true
        {
            // The command removes the name and address. The mark tells this order from one that
            // never named anybody.
            updateTerms(ofHold: row.holdNumber) { $0.isHolderErased = true }
        }
        let email = annotations(ofHold: row.holdNumber).holder?.email
        annotate(
            hold: row.holdNumber, of: orders[index].row.holder, eventNumber: row.eventNumber,
            with: change)
        lookupIndex.didChange(index)
        if row.status == .pending {
            // Only a pay-later order can be changed while it is pending.
            appendToFeed(.orderReserved, ofOrder: index, at: now)
        } else if let new = change?.holder?.email, email?.hasSameUTF8(as: new) != true {
            didChangeAddress(ofOrder: index)
            appendTicketChangeToFeed(ofOrder: index, at: now)
        } else {
            appendToFeed(.orderChanged, ofOrder: index, at: now)
        }
        advanceRevisions()
        return .order(view(ofOrder: index), .first)
    }

    /// Whether the command erases the names of the order's former holders. It does if it removes
    /// the holder's name and address without naming a user. A till's buyers may share one user id,
    /// so this is the only way to erase just one of them. A repeated handover names a user, so it
    /// erases nobody.
    private func erasesCreditors(_ command: GiveOrder, of row: OrderRow) -> Bool {
        guard command.user == nil, command.annotations?.holder?.namesSomebody == false else {
            return false
        }
        return holdTerms[row.holdNumber]?.formerHolders.contains { $0.holder != nil } == true
    }

    private mutating func handOver(_ index: OrderIndex, to holder: String, at now: WallTime) {
        ordersByUser.remove(index, for: KeyHash.of(.user, orders[index].row.holder))
        let entry = OrderHistoryEntry(.handedOver(orders[index].row.holder), at: now)
        let history = level.retainsOrderHistory ? [entry] : []
        let dropped = level.limitsHandoverHistory ? handoversToDrop(ofOrder: index) : RangeSet()
        updateOrder(index) { row in
            let isBuyer = row.user.hasSameUTF8(as: holder)
            row.changeTerms { terms in
                // Nil means that the buyer has the order.
                terms.holder = isBuyer ? nil : holder
                terms.history.removeSubranges(dropped)
                terms.history += history
            }
        }
        indexByHolder(order: index)
        didHandOver(of: orders[index].row)
        endImpossibleExchanges(ofOrder: index, at: now)
    }

    /// The most handovers in an order's history, because each change of the order hashes and writes
    /// all of them.
    private static let handoversMax = 100

    /// The positions of the oldest handovers, which make space for a new one. Those from before the
    /// first `FormerHolder` stay, because below level 12 only they named a refund's creditor.
    private func handoversToDrop(ofOrder index: OrderIndex) -> RangeSet<Int> {
        let history = orders[index].row.terms?.history ?? []
        let since = holdTerms[forRules: orders[index].row.holdNumber]?.formerHolders.first?.until
        let handovers = history.indices.filter {
            guard case .handedOver = history[$0].change else { return false }
            return history[$0].at >= since ?? WallTime(.min)
        }
        return RangeSet(handovers.dropLast(Self.handoversMax - 1), within: history)
    }
}
