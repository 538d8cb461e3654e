package import Primitives

// Pages of an event's orders and holds, for staff and exports. A page ends early once it has taken
// enough work, because the sale runs on the same thread.

/// An order with its refunds and movements of money, for accountants, and its seats, for guest
/// lists.
package struct OrderMoney: Sendable {
    package var order: OrderView
    package var refunds: [RefundView]
    package var seats: [OrderedSeat]
    package var movements: [LedgerEntry] = []
    package init(order: OrderView, refunds: [RefundView], seats: [OrderedSeat]) {
        self.order = order
        self.refunds = refunds
        self.seats = seats
    }
}

/// A seat that an order has, or had.
package struct OrderedSeat: Hashable, Sendable {
    package var index: SeatIndex
    /// Nil if a seller had set the price, and that price is no longer stored.
    package var price: Int64?
    package var isCancelled: Bool
    /// How much of the price was refunded. Nil if the seat is cancelled and its price is unknown.
    package var refunded: Int64?
    package init(index: SeatIndex, price: Int64?, isCancelled: Bool, refunded: Int64?) {
        self.refunded = refunded
        self.index = index
        self.price = price
        self.isCancelled = isCancelled
    }
}

/// Narrows an event's orders to a few, without going through the others.
package struct OrderFilter: Sendable {
    package var order: OrderID?
    /// The name of a seat that the order has. At an archived event, cancelled orders count too.
    package var seat: String?
    package init(order: OrderID? = nil, seat: String? = nil) {
        self.order = order
        self.seat = seat
    }

    package var isEmpty: Bool { order == nil && seat == nil }
}

extension Inventory {
    /// The most seats and prices in one response, because encoding them takes time.
    static let responseItemsMax = 10_000

    /// Makes the event's live holds searchable by user, as long as this node runs.
    package mutating func indexHoldsByUser(ofEvent id: EventID) {
        guard let (shard, event) = locate(id) else { return }
        if !eventShards[shard].events[event].indexesHoldsByUser {
            eventShards[shard].indexHoldsByUser(ofEvent: event)
        }
    }

    /// A user's holds that may still be paid for, oldest first. Nil if the event isn't known. Call
    /// `indexHoldsByUser` before.
    package func holds(ofUser user: String, at id: EventID) -> [HoldView]? {
        guard let (shardNumber, event) = locate(id) else { return nil }
        return eventShards[shardNumber].holds(ofUser: user, event: event)
    }

    /// The holds that keep seats from being sold, oldest first, and the number after which the list
    /// continues. Nil if the event isn't known.
    package func liveHolds(at id: EventID, after last: UInt64, limit: Int)
        -> ([HoldView], next: UInt64?)?
    {
        guard let (shardNumber, event) = locate(id) else { return nil }
        return eventShards[shardNumber].liveHolds(of: event, after: last, limit: limit)
    }

    /// The event's orders, oldest first: after the first `skipped`, at most `limit` with this
    /// status, and how many were looked at so far. Nil if the event isn't known.
    /// - Parameter hasSeats: whether the caller needs each seat with its price, for example for a
    ///   table.
    package func orders(
        ofEvent id: EventID, skipping skipped: Int, status: OrderStatus?, limit: Int,
        hasSeats: Bool = true, hasMovements: Bool = false, matching search: OrderSearch? = nil,
        filter: OrderFilter = OrderFilter()
    ) -> (orders: [OrderMoney], next: Int?)? {
        guard let (shardNumber, event) = locate(id) else { return nil }
        var page = eventShards[shardNumber].orders(
            ofEvent: event, skipping: skipped, status: status, limit: limit, hasSeats: hasSeats,
            matching: search, filter: filter)
        for row in page.orders.indices {
            page.orders[row].order = withLinks(page.orders[row].order)
            guard hasMovements else { continue }
            let order = OrderIndex(number: page.orders[row].order.number)
            page.orders[row].movements =
                read(id.shard) { shard in
                    shard.orders[order].payments.flatMap { shard.entries(ofPayment: $0) }
                } ?? []
        }
        return page
    }
}

extension EventShard {
    /// See `Inventory.holds`.
    fileprivate func holds(ofUser user: String, event: EventIndex) -> [HoldView] {
        let now = clock
        let slots = events[event].claimsByUser[KeyHash.of(.user, user)]?.holds ?? []
        return slots.map { HoldSlot(packed: $0) }
            .filter { [.held, .paymentPending].contains(status(ofHold: $0, at: now)) }
            .sorted { holds[$0].row.number < holds[$1].row.number }
            .map { view(ofHold: $0, at: now) }
    }

    /// See `Inventory.liveHolds`. Finds the holds through the event's seats, because the shard may
    /// have a million other holds.
    fileprivate func liveHolds(of index: EventIndex, after last: UInt64, limit: Int)
        -> ([HoldView], next: UInt64?)
    {
        let event = events[index]
        var slots: [UInt64: HoldSlot] = [:]
        for (seat, state) in event.states.enumerated()
        where state == .held || state == .paymentPending {
            guard let slot = event.claim(of: SeatIndex(UInt32(seat))), holds[slot].row.number > last
            else { continue }
            let status = status(ofHold: slot, at: clock)
            if status == .held || status == .paymentPending { slots[holds[slot].row.number] = slot }
        }
        var itemsLeft = Inventory.responseItemsMax
        let page = slots.sorted { $0.key < $1.key }.prefix(limit).prefix { _, slot in
            defer { itemsLeft -= holds[slot].row.seats.count }
            return itemsLeft > 0
        }
        let next = page.count < slots.count ? page.last?.key : nil
        return (page.map { view(ofHold: $0.value, at: clock) }, next)
    }

    static let ordersScannedMax = 10_000
    /// The orders that a page of an archived event goes through must be in memory together, so the
    /// page ends once they take this much.
    static let coldBytesScannedMax = 4 << 20

    /// See `Inventory.orders`.
    fileprivate func orders(
        ofEvent event: EventIndex, skipping skipped: Int, status: OrderStatus?, limit: Int,
        hasSeats: Bool, matching search: OrderSearch?, filter: OrderFilter
    ) -> (orders: [OrderMoney], next: Int?) {
        let all = filter.isEmpty ? events[event].orders : orders(ofEvent: event, with: filter)
        var found: [OrderMoney] = []
        // An event is only archived once nothing is pending, and its list may then be incomplete.
        if status == .pending, events[event].isArchived { return ([], nil) }
        var offsets = offsets(in: all, from: min(skipped, all.count), status: status)
        // If a status is rare, a single read must not go through a whole stadium's orders.
        var ordersLeft = max(limit, Self.ordersScannedMax)
        // A seat with its price takes as long to encode as ten seats that are only named.
        var itemsLeft = hasSeats ? Inventory.responseItemsMax / 10 : Inventory.responseItemsMax
        // Nil without a search. A search has its own limit of work for one page.
        var pass = search?.pass(overEvent: event, in: self)
        var bytesLeft = Self.coldBytesScannedMax
        while ordersLeft > 0, found.count < limit, itemsLeft > 0, bytesLeft > 0,
            pass?.effortLeft ?? 1 > 0, let offset = offsets.popFirst()
        {
            let index = all[offset]
            ordersLeft -= 1
            if events[event].isArchived { bytesLeft -= bytes(ofOrder: index) }
            if let status, orders[index].row.status != status { continue }
            if pass?.finds(order: index, in: self) == false { continue }
            let order = money(withViewOfOrder: index, hasSeats: hasSeats)
            itemsLeft -= order.order.seats.count + order.order.payments.count
            found.append(order)
        }
        return (found, offsets.first)
    }

    /// The offsets of the orders that may have the status. A pending order has an open payment.
    private func offsets(in all: [OrderIndex], from first: Int, status: OrderStatus?)
        -> AnyRandomAccessCollection<Int>
    {
        guard status == .pending, openPayments.numbers.count <= Self.ordersScannedMax else {
            return AnyRandomAccessCollection(first..<all.count)
        }
        let offsets = openPayments.numbers.compactMap { payment -> Int? in
            let order = orderIndex(ofPayment: payment)
            let offset = all.partitionIndex { $0 >= order }
            return (first..<all.count).contains(offset) && all[offset] == order ? offset : nil
        }
        return AnyRandomAccessCollection(Set(offsets).sorted())
    }

    private func orders(ofEvent event: EventIndex, with filter: OrderFilter) -> [OrderIndex] {
        let seat = filter.seat.flatMap { events[event].content?.layout.index(ofSeat: $0) }
        guard seat != nil || filter.seat == nil else { return [] }
        var all = events[event].orders
        if let id = filter.order {
            all = rawIndex(of: id).map { [$0] } ?? []
        } else if let seat, !events[event].isArchived {
            let hold = events[event].claim(of: seat)
            all = hold.flatMap { holds.row(at: $0).orderIndex }.map { [$0] } ?? []
        }
        return all.filter { index in
            orders.contains(index) && orders[index].row.eventIndex == event
                && seat.map(orders[index].row.seats.contains) != false
        }
    }

    private func money(withViewOfOrder index: OrderIndex, hasSeats: Bool) -> OrderMoney {
        let refunds = orders[index].payments.flatMap { payments[$0].refunds }
        return OrderMoney(
            order: view(ofOrder: index), refunds: refunds.map { view(ofRefund: $0) },
            seats: hasSeats ? seats(ofOrder: orders[index].row) : [])
    }

    private func seats(ofOrder row: OrderRow) -> [OrderedSeat] {
        func price(_ seats: [SeatIndex]) -> Int64 {
            self.price(of: seats, ofHold: row.holdNumber, event: row.eventIndex)
        }
        // If the prices don't add up to the order's amount, a seller's prices are no longer stored.
        let arePricesKnown = price(row.seats) == row.amount
        // A cancelled seat's price was refunded, less a fee. Fees that were later returned as
        // goodwill count for the first seats. A rebate is goodwill on a seat's price, and counts as
        // refunded, too.
        var feesReturned = row.terms?.feesReturned ?? 0
        return (row.seats + row.cancelledSeats).map { seat in
            let isCancelled = row.status == .cancelled || !row.seats.contains(seat)
            let worth = price([seat])
            let rebate = rebate(on: [seat], ofHold: row.holdNumber)
            let fee = row.terms?.fees.price(of: [seat]) ?? 0
            let kept = isCancelled ? max(0, fee - feesReturned) : worth
            feesReturned = max(0, feesReturned - fee)
            return OrderedSeat(
                index: seat, price: arePricesKnown ? worth + rebate : nil, isCancelled: isCancelled,
                refunded: arePricesKnown || !isCancelled ? worth + rebate - kept : nil)
        }
    }
}
