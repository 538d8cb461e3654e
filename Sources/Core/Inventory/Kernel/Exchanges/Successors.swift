import Primitives

// Links an order to its *successors*, which are the orders that have replaced some of its seats in
// exchanges. For example, if A-1 of order 1 is exchanged for order 2, and later A-2 for order 3,
// both are successors of order 1, and its view names order 3.

/// The order that has replaced seats of another one.
package struct Successor: Hashable, Sendable {
    package var order: OrderID
    /// Whether the two orders belong to different people.
    package var changesHands: Bool
    var isReissue = false

    /// Whether the buyer who has the old order's link may learn the new order's id.
    package var isShownToBuyer: Bool { !changesHands && !isReissue }
}

extension EventShard {
    /// Records the order as a successor of the order whose seats it replaces. Called when the order
    /// is confirmed or loaded. The times of confirmation are compared, because orders are loaded in
    /// the order of their creation, which may be different.
    mutating func indexSuccessor(_ index: OrderIndex) {
        let row = orders[index].row
        guard let time = row.confirmedAt, let former = formerOrder(ofHold: row.holdNumber),
            orders.contains(former)
        else { return }
        // `successor` names only the latest one. The others are kept in `earlierSuccessors`.
        let known = orders[former].successor
        if orders.contains(known), known != index {
            // Equal times are ordered by the orders' indices.
            let isOlder = (orders[known].row.confirmedAt ?? .zero, known) > (time, index)
            earlierSuccessors[former, default: []].insert(isOlder ? index : known)
            if isOlder { return }
        }
        orders[former].successor = index
    }

    /// The order, and all orders of its event that its seats have gone to, by rising number.
    func withSuccessors(_ first: OrderIndex) -> [OrderIndex] {
        var unvisited = [first]
        var all = Set<OrderIndex>()
        while let next = unvisited.popLast() {
            guard orders.contains(next), all.insert(next).inserted else { continue }
            unvisited += [orders[next].successor] + (earlierSuccessors[next] ?? [])
        }
        return all.sorted()
    }

    /// A refusal that names the new order, if this order's last seats were exchanged or reissued.
    /// Otherwise nil.
    func refusal(ifReplaced index: OrderIndex) -> Refusal? {
        guard orders[index].row.seats.isEmpty else { return nil }
        return successor(ofOrder: index).map { .orderReplaced(by: $0.order) }
    }

    /// The order with the latest exchange. Nil if none of the order's seats were exchanged.
    func successor(ofOrder index: OrderIndex) -> Successor? {
        let local = orders[index].successor
        let exchangedAt = orders.contains(local) ? orders[local].row.confirmedAt : nil
        let moves = orders[index].row.moves
        // The last finished move to another event counts, unless an exchange within this event was
        // confirmed after it.
        if let moveIndex = moves.lastIndex(where: { !$0.isPledge }) {
            let movedAt = moves[moveIndex].movedAt ?? .zero
            let isExchangeLater = if let exchangedAt { exchangedAt > movedAt } else { false }
            if !isExchangeLater { return successor(.moved(moveIndex), ofOrder: index) }
        }
        return successor(.exchanged(orders[index].successor), ofOrder: index)
    }

    /// The order that one particular exchange or move has made.
    func successor(_ mark: ExchangeMark, ofOrder index: OrderIndex) -> Successor? {
        switch mark {
        case .exchanged(let order):
            guard orders.contains(order) else { return nil }
            let row = orders[order].row
            return Successor(
                order: row.id, changesHands: !row.holder.hasSameUTF8(as: orders[index].row.holder),
                isReissue: isReissue(order: order))
        case .moved(let moveIndex):
            let moves = orders[index].row.moves
            guard moveIndex < moves.count, let order = moves[moveIndex].successor else {
                return nil
            }
            return Successor(
                order: order.id,
                changesHands: moves[moveIndex].newHolder
                    != KeyDigest.of(.holder, orders[index].row.holder))
        }
    }
}
