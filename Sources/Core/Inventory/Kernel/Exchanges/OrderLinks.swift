import Primitives

/// Completes an order's view with facts from the orders that exchanges connect it with: its open
/// refunds, disputes over its money, and whether its buyer may see those orders. A command's
/// outcome comes from one shard, and these orders may be in others, so they are looked up when the
/// order is shown.
///
/// For example, Ann exchanges order 1 for order 2, so order 1 shows her the id of order 2. Once she
/// has given order 2 to Ben, it no longer does, because anyone who knows an order's id can read its
/// tickets.
extension Inventory {
    package func withLinks(_ order: OrderView) -> OrderView {
        let hasLinks =
            order.successor != nil || order.terms?.exchange != nil || order.terms?.move != nil
        guard hasLinks || order.refunded > 0 || order.payments.contains(where: \.isSurplus) else {
            return order
        }
        var order = order
        order.openRefunds = openRefunds(of: order)
        let own = holder(of: order.id)
        if let next = order.successor {
            // If an erasure has removed the holder's identity, the two count as different people.
            order.successor?.changesHands = own == nil || own != holder(of: next.order)
        }
        hideFormerOrder(in: &order.terms, from: own)
        let disputes = disputes(
            ofCreditsOf: order.id, isCancelled: order.status == .cancelled && !order.seats.isEmpty)
        if disputes.contains(.open) { order.isDisputed = true }
        if disputes.contains(.lost) { order.hasLostDispute = true }
        return order
    }

    /// Marks the old order of an exchange as somebody else's, so that buyers don't see its id. That
    /// is done if its holder isn't `own`, and always after a reissue, whose purpose is to separate
    /// the two orders.
    func hideFormerOrder(
        in terms: inout HoldTermsView?, from own: @autoclosure () -> HolderIdentity?
    ) {
        guard let former = terms?.exchange?.order ?? terms?.move?.order else { return }
        var isHidden = true
        if terms?.isReissue != true, let identity = own() {
            isHidden = identity != holder(of: former)
        }
        terms?.exchange?.changesHands = isHidden
        terms?.move?.changesHands = isHidden
    }

    private func holder(of id: OrderID) -> HolderIdentity? {
        read(id.shard) { shard in
            shard.orderIndex(id).flatMap { index in
                let row = shard.orders[index].row
                return shard.holder(ofHold: row.holdNumber, user: row.holder)
            }
        }
    }

    /// The disputes of other orders' payments that hold money for this one.
    private func disputes(ofCreditsOf id: OrderID, isCancelled: Bool) -> [Dispute.Status] {
        var found: [Dispute.Status] = []
        // Follows the money back from event to event. `hold` is nil for the order itself, whose
        // `credits` name the payments. For an earlier order, it is the hold that its seats moved
        // to, and that move's `funds` name the payments.
        var order = id
        var hold = HoldID?.none
        while let (shardNumber, index) = locate(order) {
            let terms = eventShards[shardNumber].orders[index].row.terms
            let funds =
                hold == nil ? terms?.credits : terms?.moves.first { $0.hold.id == hold }?.funds
            // A cancellation has spent the credits, so any earlier payment may have held them.
            let paymentIndices =
                isCancelled
                ? eventShards[shardNumber].payers(ofOrder: index)
                    .flatMap { eventShards[shardNumber].orders[$0].payments }
                : (funds ?? []).map(\.paymentIndex)
            let payments = paymentIndices.map { eventShards[shardNumber].payments[$0].row }
            found += eventShards[shardNumber].disputes(markingOrdersOf: paymentIndices)
            // Money from another event is represented by a stand-in payment (`isMoved`). Only the
            // first order of a chain of exchanges within this event can have one.
            guard let moved = payments.first(where: \.isMoved) else { break }
            let payer = eventShards[shardNumber].orders[moved.orderIndex].row
            guard let source = eventShards[shardNumber].moveSource(ofHold: payer.holdNumber) else {
                break
            }
            order = source.order.id
            hold = payer.hold
        }
        return found
    }
}

/// The person who has an order: the user's id, the name and the email address, in a form that can
/// be compared. A buyer's link only leads to orders with the same identity. The user alone isn't
/// enough, because staff also hand tickets on by changing only a name or an address.
typealias HolderIdentity = [[UInt8]]

extension EventShard {
    /// The identity of the person who has the hold or its order. Nil if an erasure has made it
    /// impossible to tell.
    func holder(ofHold number: UInt64, user: String) -> HolderIdentity? {
        let named = annotations(ofHold: number).holder
        if named?.namesSomebody != true, holdTerms[forRules: number]?.isHolderErased == true {
            return nil
        }
        return [user, named?.name?.lowercased(), named?.email.map(EmailAddress.key)]
            .map { Array(($0 ?? "").utf8) }
    }

    /// The order, and the orders of its event whose seats it has replaced, newest first.
    func lineage(ofOrder index: OrderIndex) -> [OrderIndex] {
        var all = [index]
        while let former = formerOrder(ofHold: orders[all[all.count - 1]].row.holdNumber),
            orders.contains(former)
        {
            all.append(former)
        }
        return all
    }

    /// The part of `lineage` that may have money. Reissues between the first issue and this order
    /// have none, and there may be thousands.
    func payers(ofOrder index: OrderIndex) -> [OrderIndex] {
        var all = [index]
        while case let hold = orders[all[all.count - 1]].row.holdNumber,
            let former = holdTerms[forRules: hold]?.firstIssue.map(OrderIndex.init(number:))
                ?? formerOrder(ofHold: hold),
            orders.contains(former)
        {
            all.append(former)
        }
        return all
    }

    /// The order of another event from which the order's seats, or those before them, have moved.
    func moveSource(behind id: OrderID) -> OrderID? {
        rawIndex(of: id).flatMap { payers(ofOrder: $0).last }
            .flatMap { moveSource(ofHold: orders[$0].row.holdNumber)?.order.id }
    }
}
