import Primitives

/// A command's outcome comes from one shard, but an order also depends on the orders that exchanges
/// connect it with. These may be in other shards, so they are looked up when the order is shown.
extension Inventory {
    package func withLinks(_ order: OrderView) -> OrderView {
        guard order.successor != nil || order.terms?.exchange != nil || order.terms?.move != nil
        else { return order }
        func isOfAnother(_ id: OrderID) -> Bool {
            let holder = read(id.shard) { shard in
                shard.orderIndex(id).map { shard.orders[$0].row.holder }
            }
            return holder?.hasSameUTF8(as: order.user) != true
        }
        var order = order
        if let next = order.successor {
            order.successor?.changesHands = isOfAnother(next.order)
        }
        if let source = order.terms?.move?.order {
            order.terms?.move?.changesHands = isOfAnother(source)
        }
        order.isDisputed = order.isDisputed || isCreditDisputed(of: order.id)
        return order
    }

    /// Whether a disputed payment of another order holds money for this one.
    private func isCreditDisputed(of id: OrderID) -> Bool {
        var (order, hold) = (id, HoldID?.none)
        while let (place, index) = locate(order) {
            let terms = eventShards[place].orders[index].row.terms
            let funds =
                hold == nil ? terms?.credits : terms?.moves.first { $0.hold.id == hold }?.funds
            let payments = (funds ?? []).map { eventShards[place].payments[$0.paymentIndex].row }
            if payments.contains(where: \.isDisputed) { return true }
            // Only the first order of a chain within an event can have money from another event.
            guard let moved = payments.first(where: \.isMoved) else { break }
            let payer = eventShards[place].orders[moved.orderIndex].row
            guard let source = eventShards[place].moveSource(ofHold: payer.holdNumber) else {
                break
            }
            (order, hold) = (source.order.id, payer.hold)
        }
        return false
    }
}

extension EventShard {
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

    /// The order of another event from which the order's seats, or those before them, have moved.
    func moveSource(behind id: OrderID) -> OrderID? {
        orderIndex(id).flatMap { lineage(ofOrder: $0).last }
            .flatMap { moveSource(ofHold: orders[$0].row.holdNumber)?.order.id }
    }
}
