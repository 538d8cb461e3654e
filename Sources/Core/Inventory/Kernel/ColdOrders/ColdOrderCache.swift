package import Primitives

// Moves the orders of archived events out of memory. Such an order becomes *cold* once nothing
// about it is pending: its shard's file then indexes it, so the node can evict it, and load it
// again when it is needed. A cold order that changes becomes *hot*, which means ordinary, until it
// is made cold again. Each node does this by itself, and the replicated state doesn't change.
//
// For example, last month's show is archived, and its order 7 is made cold. Once the file is
// written, order 7 may be evicted. Later, a cancellation loads it and makes it hot. It stays hot
// while its refund is due, and then becomes cold again.

/// Which of a shard's orders are cold, and which of those are in memory.
struct ColdOrderCache: Sendable {
    /// A cold order that is in memory.
    struct Copy: Sendable {
        var order: OrderIndex
        /// Whether the file has indexed the order. Only then may it be evicted.
        var isWritten: Bool
    }

    /// Something in memory that the file can give back.
    enum Cached: Sendable {
        case order(OrderIndex)
        /// An event's complete list of orders.
        case list(event: EventIndex)
    }

    /// By event number.
    var events: [UInt32: ColdOrderTotals] = [:]
    /// By the number of the order's hold.
    var copies: [UInt64: Copy] = [:]
    /// Indices of orders that may be ready to become cold.
    var candidates = Ring<OrderIndex>()
    /// Holds' numbers of the orders that wait for `didWriteColdOrders`.
    var unwritten: [UInt64] = []
    /// Oldest first.
    private var cache = Ring<(cached: Cached, bytes: Int)>()
    private var bytesInCache = 0
    /// Searches whose orders are all in memory, and where the remaining orders begin.
    var completedSearches: [ColdOrderSearch: ColdOrderCursor?] = [:]
    /// For each archived order in memory, the orders that have replaced some of its seats.
    var laterOrders: [OrderIndex: [OrderIndex]] = [:]

    var cachedBytes: Int { bytesInCache + completedSearches.count * ColdOrder.bytesMin }

    mutating func addCached(_ cached: Cached, bytes: Int = ColdOrder.bytesMin) {
        cache.append((cached, bytes))
        bytesInCache += bytes
    }

    mutating func takeOldestCached() -> Cached? {
        guard let (cached, bytes) = cache.popFirst() else { return nil }
        bytesInCache -= bytes
        if cache.isEmpty { cache = Ring() }
        return cached
    }
}

extension Inventory {
    /// Makes some orders of the shard's archived events cold. Call `didWriteColdOrders` once the
    /// shard's next batch of changes is in the file. All shards must be at the same entry.
    /// - Returns: whether there is anything to write.
    package mutating func makeOrdersCold(in shard: ShardID, atMost limit: Int) -> Bool {
        let shardNumber = shardIndex(shard)
        // Only one write with new cold orders may be in flight, so that `didWriteColdOrders` knows
        // which orders were written. So either no order is `unwritten`, or those orders are still
        // in the journal, and these can join the same write.
        guard !eventShards[shardNumber].coldOrders.candidates.isEmpty,
            appliedLevel.allowsColdOrders,
            eventShards[shardNumber].coldOrders.unwritten.isEmpty
                || eventShards[shardNumber].journal.changes.coldOrders.addsColdOrders
        else { return false }
        let pledgedTo = holdsWithPledges
        let before = eventShards[shardNumber].journal.count
        eventShards[shardNumber].makeOrdersCold(atMost: limit, keeping: pledgedTo)
        let madeOrdersCold = eventShards[shardNumber].journal.count > before
        if madeOrdersCold { hasColdOrders = true }
        return madeOrdersCold
    }

    /// The holds for which seats of other events are still *pledged*, or locked for an exchange.
    /// Their orders must stay hot, because `settlement(ofPledgeOf:)` reads them to unlock those
    /// seats, and doesn't load cold orders.
    private var holdsWithPledges: Set<HoldID> {
        var holds: Set<HoldID> = []
        for shardNumber in eventShards.indices {
            for order in eventShards[shardNumber].pledgedOrders.numbers {
                let moves = eventShards[shardNumber].orders[order].row.moves
                holds.formUnion(moves.lazy.filter(\.isPledge).map(\.hold.id))
            }
        }
        return holds
    }

    /// Called when a write that `addsColdOrders` is in the file.
    package mutating func didWriteColdOrders(in shard: ShardID) {
        eventShards[shardIndex(shard)].didWriteColdOrders()
    }

    /// Orders that are cold in this node's files.
    package var coldOrderCount: Int {
        eventShards.indices.reduce(0) { count, shardNumber in
            eventShards[shardNumber].coldOrders.events.values.reduce(count) { $0 + $1.orderCount }
        }
    }

    /// Orders in memory, whether or not they are cold.
    package var orderCountInMemory: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].orders.presentCount }
    }
}

extension EventShard {
    /// Called when the event has lost its last hold, and when it is loaded in that state.
    mutating func didArchive(event index: EventIndex) {
        for order in events[index].orders {
            indexExchangeLink(ofOrder: order)
            coldOrders.candidates.append(order)
        }
    }

    mutating func indexExchangeLink(ofOrder index: OrderIndex) {
        guard let former = formerOrder(ofHold: orders[index].row.holdNumber) else { return }
        coldOrders.laterOrders[former, default: []].append(index)
    }

    /// Called before the rows of an archived event's order change.
    mutating func prepareChange(ofArchivedOrder index: OrderIndex) {
        makeOrderHot(hold: orders[index].row.holdNumber)
        if coldOrders.candidates.last != index { coldOrders.candidates.append(index) }
    }

    /// Makes the hold's order an ordinary one again, if it is cold.
    mutating func makeOrderHot(hold number: UInt64) {
        guard !coldOrders.copies.isEmpty, let copy = coldOrders.copies[number] else { return }
        // A planted bug, which only the simulator can switch on.
        if Mutant.changedOrderEvicted.isPlanted { return }
        for index in withLinked(copy.order) {
            coldOrders.copies[orders[index].row.holdNumber] = nil
            coldOrders.candidates.append(index)
            record(.makeHot(coldOrder(index)), ofOrder: index)
        }
    }

    fileprivate mutating func makeOrdersCold(atMost limit: Int, keeping pledgedTo: Set<HoldID>) {
        var left = limit
        while left > 0, let candidate = coldOrders.candidates.popFirst() {
            left -= 1
            guard orders.contains(candidate),
                coldOrders.copies[orders[candidate].row.holdNumber] == nil
            else { continue }
            // Orders that exchanges connect become cold together, or not at all.
            let all = withLinked(candidate)
            left -= all.count - 1
            guard all.allSatisfy({ isAtRest($0) && !pledgedTo.contains(orders[$0].row.hold) })
            else { continue }
            for index in all {
                let hold = orders[index].row.holdNumber
                coldOrders.copies[hold] = ColdOrderCache.Copy(order: index, isWritten: false)
                coldOrders.unwritten.append(hold)
                record(.makeCold(coldOrder(index)), ofOrder: index)
                journal.changes.coldOrders.addsColdOrders = true
            }
        }
        if coldOrders.candidates.isEmpty { coldOrders.candidates = Ring() }
    }

    /// Whether nothing about the order is pending, so that only a command that names the order, its
    /// user or its event can concern it. An order that isn't at rest will change again, which makes
    /// it a candidate again.
    private func isAtRest(_ index: OrderIndex) -> Bool {
        let event = orders[index].row.eventIndex
        guard stage(ofEvent: event) == .archived, !events[event].row.isForgotten,
            !orders[index].row.hasPledge,
            !events[event].isCancelled || orders[index].row.status != .confirmed
        else { return false }
        return orders[index].payments.allSatisfy { payment in
            !payments[payment].row.status.isOpen && payments[payment].row.token.isEmpty
                && !payments[payment].row.isDisputed
                && payments[payment].refunds.allSatisfy { refunds[$0].row.status != .due }
        }
    }

    /// The order, and all orders that a chain of exchanges connects with it.
    func withLinked(_ first: OrderIndex) -> [OrderIndex] {
        var all = [first]
        var next = 0
        guard !coldOrders.laterOrders.isEmpty else { return all }
        var seen: Set = [first]
        while next < all.count {
            all += linked(to: all[next]).filter { seen.insert($0).inserted }
            next += 1
        }
        return all
    }

    private func linked(to index: OrderIndex) -> [OrderIndex] {
        let former = formerOrder(ofHold: orders[index].row.holdNumber).map { [$0] } ?? []
        return (former + (coldOrders.laterOrders[index] ?? [])).filter { orders.contains($0) }
    }

    func coldOrder(_ index: OrderIndex) -> ColdOrder {
        var cold = ColdOrder(orders[index].row)
        for payment in orders[index].payments {
            cold.payments.append(payments[payment].row)
            cold.refunds += payments[payment].refunds.map { refunds[$0].row }
        }
        cold.terms = holdTerms[cold.order.holdNumber]
        cold.prices = holdPrices[cold.order.holdNumber]
        cold.linked = linked(to: index).map(\.number)
        return cold
    }

    /// Updates the sums of the order's event, and the journal.
    private mutating func record(_ change: ColdOrderChanges.Change, ofOrder index: OrderIndex) {
        let number = orders[index].row.eventNumber
        var totals = coldOrders.events[number] ?? ColdOrderTotals(number: number)
        switch change {
        case .makeCold(let cold):
            totals.orderCount += 1
            totals.digest &+= cold.digest
            totals.money += money(ofOrder: index)
            totals.lastOrder = max(totals.lastOrder, cold.order.number)
            for row in cold.payments { totals.lastPayment = max(totals.lastPayment, row.number) }
            for row in cold.refunds { totals.lastRefund = max(totals.lastRefund, row.number) }
        case .makeHot(let cold):
            totals.orderCount -= 1
            totals.digest &-= cold.digest
            totals.money -= money(ofOrder: index)
        }
        coldOrders.events[number] = totals
        // Only the latest totals need to be written.
        if journal.changes.coldOrders.events.last?.number == number {
            journal.changes.coldOrders.events.removeLast()
        }
        journal.changes.coldOrders.events.append(totals)
        journal.changes.coldOrders.orders.append(change)
    }

    /// Makes the written orders evictable. Orders that have changed since are hot again, so they
    /// are no longer among the `copies`.
    fileprivate mutating func didWriteColdOrders() {
        let written = coldOrders.unwritten.compactMap { hold in
            coldOrders.copies[hold]?.isWritten = true
            return coldOrders.copies[hold]?.order
        }
        coldOrders.unwritten = []
        cache(written)
    }

    /// Adds the totals of the events' cold orders at startup.
    mutating func loadColdOrderTotals(_ rows: [ColdOrderTotals]) throws(InventoryRestoreError) {
        for row in rows {
            let index = EventIndex(number: row.number)
            guard events.contains(index), stage(ofEvent: index) == .archived else {
                throw .inconsistent("shelved orders of event \(row.number)")
            }
            coldOrders.events[row.number] = row
            events[index].money += row.money
            events[index].unlistedOrderCount = row.orderCount
        }
        for index in events.presentIndices where stage(ofEvent: index) == .archived {
            didArchive(event: index)
        }
    }
}
