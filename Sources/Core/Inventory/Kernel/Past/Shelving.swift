package import Primitives

/// Which of a shard's orders are shelved, and which of those are in memory.
struct Shelf: Sendable {
    /// A shelved order that is in memory.
    struct Copy: Sendable {
        var order: OrderIndex
        /// Until the file has the order's keys, it can't give the order back.
        var isWritten: Bool
    }

    /// Something in memory that the file can give back.
    enum Cached: Sendable {
        case order(OrderIndex)
        /// An event's complete list of orders.
        case list(event: EventIndex)
    }

    /// By event number.
    var events: [UInt32: PastEvent] = [:]
    /// By the number of the order's hold.
    var copies: [UInt64: Copy] = [:]
    /// Indices of orders that may be ready to be shelved.
    var candidates = Ring<OrderIndex>()
    /// Holds' numbers of the orders that wait for `noteShelved`.
    var unwritten: [UInt64] = []
    /// Oldest first.
    private var cache = Ring<(cached: Cached, bytes: Int)>()
    private var bytesInCache = 0
    /// Searches whose orders are all in memory, and where the remaining orders begin.
    var answered: [PastSearch: PastCursor?] = [:]
    /// For archived orders in memory, the orders that have replaced some of their seats.
    var laterOrders: [OrderIndex: [OrderIndex]] = [:]

    var cachedBytes: Int { bytesInCache + answered.count * PastOrder.bytesMin }

    mutating func addCached(_ cached: Cached, bytes: Int = PastOrder.bytesMin) {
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
    /// Shelves some orders of the shard's archived events. Call `noteShelved` once the next delta
    /// is in the file. All shards must be at the same entry.
    /// - Returns: whether there is anything to write.
    package mutating func shelve(in shard: ShardID, atMost limit: Int) -> Bool {
        let place = shardIndex(shard)
        // Only one delta that shelves is under way, so that `noteShelved` knows what it was.
        guard !eventShards[place].shelf.candidates.isEmpty, appliedLevel.shelvesOrders,
            eventShards[place].shelf.unwritten.isEmpty
                || eventShards[place].journal.changes.past.shelves
        else { return false }
        let (pledgedTo, before) = (holdsWithPledges, eventShards[place].journal.count)
        eventShards[place].shelve(atMost: limit, keeping: pledgedTo)
        let hasShelved = eventShards[place].journal.count > before
        if hasShelved { hasPast = true }
        return hasShelved
    }

    /// The leader ends a pledge by looking at the hold's order, without asking a file.
    private var holdsWithPledges: Set<HoldID> {
        var holds: Set<HoldID> = []
        for place in eventShards.indices {
            for order in eventShards[place].pledgedOrders.numbers {
                let moves = eventShards[place].orders[order].row.moves
                holds.formUnion(moves.lazy.filter(\.isPledge).map(\.hold.id))
            }
        }
        return holds
    }

    /// Called when a delta that `shelves` is in the file.
    package mutating func noteShelved(in shard: ShardID) {
        eventShards[shardIndex(shard)].noteShelved()
    }

    /// Orders that are shelved in this node's files.
    package var shelvedOrderCount: Int {
        eventShards.indices.reduce(0) { count, place in
            eventShards[place].shelf.events.values.reduce(count) { $0 + $1.orderCount }
        }
    }

    /// Orders in memory, whether or not they are shelved.
    package var orderCountInMemory: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].orders.presentCount }
    }
}

extension EventShard {
    /// Called when the event has lost its last hold, and when it is loaded in that state.
    mutating func noteArchived(event index: EventIndex) {
        for order in events[index].orders {
            noteLink(ofOrder: order)
            shelf.candidates.append(order)
        }
    }

    mutating func noteLink(ofOrder index: OrderIndex) {
        guard let former = formerOrder(ofHold: orders[index].row.holdNumber) else { return }
        shelf.laterOrders[former, default: []].append(index)
    }

    /// Called before the rows of an archived event's order change.
    mutating func prepareChange(ofArchivedOrder index: OrderIndex) {
        unshelve(hold: orders[index].row.holdNumber)
        if shelf.candidates.last != index { shelf.candidates.append(index) }
    }

    /// Makes the hold's order an ordinary one again, if it is shelved.
    mutating func unshelve(hold number: UInt64) {
        guard !shelf.copies.isEmpty, let copy = shelf.copies[number],
            !Mutant.changedOrderEvicted.isPlanted
        else { return }
        for index in withLinked(copy.order) {
            shelf.copies[orders[index].row.holdNumber] = nil
            shelf.candidates.append(index)
            record(.unshelve(pastOrder(index)), ofOrder: index)
        }
    }

    fileprivate mutating func shelve(atMost limit: Int, keeping pledgedTo: Set<HoldID>) {
        var left = limit
        while left > 0, let candidate = shelf.candidates.popFirst() {
            left -= 1
            guard orders.contains(candidate),
                shelf.copies[orders[candidate].row.holdNumber] == nil
            else { continue }
            let all = withLinked(candidate)
            left -= all.count - 1
            guard all.allSatisfy({ isAtRest($0) && !pledgedTo.contains(orders[$0].row.hold) })
            else { continue }
            for index in all {
                let hold = orders[index].row.holdNumber
                shelf.copies[hold] = Shelf.Copy(order: index, isWritten: false)
                shelf.unwritten.append(hold)
                record(.shelve(pastOrder(index)), ofOrder: index)
                journal.changes.past.shelves = true
            }
        }
        if shelf.candidates.isEmpty { shelf.candidates = Ring() }
    }

    /// Whether only a command that names the order, its user or its event can concern it. If not,
    /// the order will change, and then becomes a candidate again.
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
        var (all, next) = ([first], 0)
        guard !shelf.laterOrders.isEmpty else { return all }
        var seen: Set = [first]
        while next < all.count {
            all += linked(to: all[next]).filter { seen.insert($0).inserted }
            next += 1
        }
        return all
    }

    private func linked(to index: OrderIndex) -> [OrderIndex] {
        let former = formerOrder(ofHold: orders[index].row.holdNumber).map { [$0] } ?? []
        return (former + (shelf.laterOrders[index] ?? [])).filter { orders.contains($0) }
    }

    private func pastOrder(_ index: OrderIndex) -> PastOrder {
        var past = PastOrder(orders[index].row)
        for payment in orders[index].payments {
            past.payments.append(payments[payment].row)
            past.refunds += payments[payment].refunds.map { refunds[$0].row }
        }
        past.terms = holdTerms[past.order.holdNumber]
        past.prices = holdPrices[past.order.holdNumber]
        past.linked = linked(to: index).map(\.number)
        return past
    }

    /// Updates the sums of the order's event, and the journal.
    private mutating func record(_ change: PastChanges.Change, ofOrder index: OrderIndex) {
        let number = orders[index].row.eventNumber
        var sums = shelf.events[number] ?? PastEvent(number: number)
        switch change {
        case .shelve(let past):
            sums.orderCount += 1
            sums.digest &+= past.digest
            sums.money += money(ofOrder: index)
            sums.lastOrder = max(sums.lastOrder, past.order.number)
            for row in past.payments { sums.lastPayment = max(sums.lastPayment, row.number) }
            for row in past.refunds { sums.lastRefund = max(sums.lastRefund, row.number) }
        case .unshelve(let past):
            sums.orderCount -= 1
            sums.digest &-= past.digest
            sums.money -= money(ofOrder: index)
        }
        shelf.events[number] = sums
        if journal.changes.past.events.last?.number == number {
            journal.changes.past.events.removeLast()
        }
        journal.changes.past.events.append(sums)
        journal.changes.past.orders.append(change)
    }

    /// Orders that have changed meanwhile are no longer among the copies.
    fileprivate mutating func noteShelved() {
        let written = shelf.unwritten.compactMap { hold in
            shelf.copies[hold]?.isWritten = true
            return shelf.copies[hold]?.order
        }
        shelf.unwritten = []
        cache(written)
    }

    /// Takes the events' sums at a start.
    mutating func loadPast(_ rows: [PastEvent]) throws(InventoryRestoreError) {
        for row in rows {
            let index = EventIndex(number: row.number)
            guard events.contains(index), stage(ofEvent: index) == .archived else {
                throw .inconsistent("shelved orders of event \(row.number)")
            }
            shelf.events[row.number] = row
            events[index].money += row.money
            events[index].unlistedOrderCount = row.orderCount
        }
        for index in events.places where stage(ofEvent: index) == .archived {
            noteArchived(event: index)
        }
    }
}
