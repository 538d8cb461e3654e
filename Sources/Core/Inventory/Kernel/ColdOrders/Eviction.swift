import Primitives

// Loads cold orders into memory, and evicts them again. A *cold order* is an order of an archived
// event that the shard's file can give back. Neither loading nor evicting changes the replicated
// state. `ColdOrderCache.swift` has an example.
//
// An event's *list* has the numbers of its orders. It is loaded and evicted separately from the
// orders, because a page of orders needs the whole list but only a few orders.
extension Inventory {
    /// Adds the orders in a file's answer to memory. Nothing may have been evicted since the query
    /// was made, or the answer could be older than what was evicted.
    package mutating func load(_ answer: ColdOrderAnswer) {
        eventShards[shardIndex(answer.query.shard)].load(answer)
    }

    /// About how much memory `evict` could free.
    package var evictableBytes: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].coldOrders.cachedBytes }
    }

    /// Evicts the cold orders that have been in memory longest, from the shard whose cache is
    /// largest.
    package mutating func evict(atMost limit: Int) {
        let sizes = eventShards.indices.map { eventShards[$0].coldOrders.cachedBytes }
        guard let shardNumber = sizes.indices.max(by: { sizes[$0] < sizes[$1] }) else { return }
        eventShards[shardNumber].evict(atMost: limit)
    }
}

extension EventShard {
    /// Adds only the orders that are missing. The file lags behind memory, so it may still have an
    /// order that was purged, or an older version of an order that is in memory.
    fileprivate mutating func load(_ answer: ColdOrderAnswer) {
        var loaded: [OrderIndex] = []
        for cold in answer.orders where isAbsent(cold.order.number, of: cold.order.eventNumber) {
            load(cold)
            loaded.append(OrderIndex(number: cold.order.number))
        }
        cache(loaded)
        switch answer.query.subject {
        // `.some` stores even a nil `next`, which means that the search has found all orders.
        case .search(let search): coldOrders.completedSearches[search] = .some(answer.next)
        case .list(let event): list(answer.numbers.filter { isAbsent($0, of: event) }, in: event)
        case .orders: break
        }
    }

    /// Whether an order that the event has had is only in the file.
    func isAbsent(_ order: UInt64, of event: UInt32) -> Bool {
        let event = EventIndex(number: event)
        return events.contains(event) && order < events[event].firstPurgedOrder
            && !orders.contains(OrderIndex(number: order))
    }

    private mutating func load(_ cold: ColdOrder) {
        let index = OrderIndex(number: cold.order.number)
        let hold = cold.order.holdNumber
        insert(cold.order, holdSlot: nil)
        for row in cold.payments { insert(row, keyHash: purchaseKey(cold.order, row)) }
        for row in cold.refunds { insert(row) }
        for payment in orders[index].payments {
            updateTimelines(ofPayment: payment) { $0.insert($1) }
        }
        if let row = cold.terms { insertTerms(row, nil) }
        if let row = cold.prices { holdPrices[hold] = row }
        indexSuccessor(index)
        lookupIndex.add(cold)
        indexExchangeLink(ofOrder: index)
        coldOrders.copies[hold] = ColdOrderCache.Copy(order: index, isWritten: true)
        changeList(ofEvent: cold.order.eventIndex) { list in
            let offset = list.partitionIndex { $0 >= index }
            if offset == list.count || list[offset] != index { list.insert(index, at: offset) }
        }
    }

    /// Completes the event's list of orders.
    private mutating func list(_ absent: [UInt64], in event: UInt32) {
        let index = EventIndex(number: event)
        guard events.contains(index), events[index].unlistedOrderCount > 0 else { return }
        let present = events[index].orders.filter { orders.contains($0) }
        changeList(ofEvent: index) {
            $0 = (present + absent.map(OrderIndex.init(number:))).sorted()
        }
        invariant(
            events[index].unlistedOrderCount == 0,
            "the file lacks \(events[index].unlistedOrderCount) orders of event \(event)")
        coldOrders.addCached(.list(event: index))
    }

    private mutating func changeList(
        ofEvent index: EventIndex, _ change: (inout [OrderIndex]) -> Void
    ) {
        let count = events[index].orderCount
        change(&events[index].orders)
        events[index].archivedOrderCount = events[index].orders.count
        events[index].unlistedOrderCount = count - events[index].orders.count
        // A cancelled event's search for orders to refund remembers a position in this list. The
        // positions have shifted, so the search begins again.
        if let cancellation = cancellations.firstIndex(where: { $0.event == index }) {
            cancellations[cancellation].orders.goBack(to: 0)
        }
    }

    /// About the memory that the order takes.
    func bytes(ofOrder index: OrderIndex) -> Int {
        let paymentBytes =
            MemoryLayout<PaymentRecord>.size * max(0, orders[index].payments.count - 1)
        return ColdOrder.bytesMin + paymentBytes
            + holdTerms.bytes(ofHold: orders[index].row.holdNumber)
    }

    /// Makes the orders evictable. Their events' lists are added after them, because a number can
    /// only leave a list once its order has left memory.
    mutating func cache(_ indices: [OrderIndex]) {
        for index in indices { coldOrders.addCached(.order(index), bytes: bytes(ofOrder: index)) }
        for event in Set(indices.map { orders[$0].row.eventIndex }).sorted() {
            coldOrders.addCached(.list(event: event))
        }
    }

    fileprivate mutating func evict(atMost limit: Int) {
        forgetCompletedSearches()
        var left = limit
        while left > 0, let cached = coldOrders.takeOldestCached() {
            left -= 1
            switch cached {
            case .order(let first):
                guard orders.contains(first), mayEvict(orders[first].row.eventIndex),
                    coldOrders.copies[orders[first].row.holdNumber]?.isWritten == true
                else { continue }
                for index in withLinked(first) { unload(order: index) }
            case .list(let event):
                guard mayEvict(event) else { continue }
                let present = events[event].orders.filter { orders.contains($0) }
                left -= events[event].orders.count / Self.numbersPerOrder
                changeList(ofEvent: event) { $0 = present }
            }
        }
        coldOrders.copies.shrinkIfSparse()
    }

    /// A search only counts as complete while all of its orders are in memory.
    private mutating func forgetCompletedSearches() {
        // A planted bug, which only the simulator can switch on.
        if Mutant.evictedOrderUnknown.isPlanted { return }
        coldOrders.completedSearches = [:]
    }

    /// Going through this many numbers takes as long as evicting an order.
    private static let numbersPerOrder = 256

    /// Whether the event's orders may leave memory. Those of a forgotten event stay, because any
    /// `ExpireDue` step may purge them, and would have to load them again.
    private func mayEvict(_ event: EventIndex) -> Bool {
        events.contains(event) && !events[event].row.isForgotten
    }
}
