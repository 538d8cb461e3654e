package import Primitives

/// A change's position in the feed of the whole cluster.
package struct FeedPosition: Hashable, Comparable, Sendable {
    package var index: LogIndex
    package var shard: ShardID
    package var step: UInt32
    package init(index: LogIndex, shard: ShardID, step: UInt32) {
        self.index = index
        self.shard = shard
        self.step = step
    }

    /// After all changes of this entry and earlier ones.
    package static func end(of index: LogIndex) -> FeedPosition {
        FeedPosition(index: index, shard: .system, step: .max)
    }

    package static func < (a: FeedPosition, b: FeedPosition) -> Bool {
        (a.index, a.shard.rawValue, a.step) < (b.index, b.shard.rawValue, b.step)
    }
}

/// A change as readers of the feed see it.
package struct FeedChange: Sendable {
    package var position: FeedPosition
    package var at: WallTime
    package var kind: FeedKind
    /// The order, with its status, seats and amounts at that time. Nil for a change to an event.
    package var order: OrderView?
    /// The event as it is now, if the change is about an event.
    package var event: EventView?
    /// The subject of the change, as it is now.
    package var refund: RefundView?
    package var payment: PaymentID?
    package var creditor: Creditor?
    /// The order whose seats the refund is for, if that isn't the order that was paid.
    package var refundedOrder: OrderID? { creditor?.order == order?.id ? nil : creditor?.order }
    /// The order that has replaced seats, if that is the change.
    package var movedTo: OrderID?
    /// Whether the order has lost seats without an exchange, or has another address.
    package var changesTickets = false
    /// Set if the change has moved the show.
    package var formerStart: WallTime?
    /// The seats that were blocked or put back on sale.
    package var seats: [SeatIndex] = []
    /// The name of the allotment concerned, until the event is archived.
    package var allotment: String?
    /// The offer that a wish has got, until the event is archived.
    package var offer: Offer?
    package init(
        position: FeedPosition, at: WallTime, kind: FeedKind, order: OrderView? = nil,
        refund: RefundView? = nil, payment: PaymentID? = nil, event: EventView? = nil
    ) {
        self.event = event
        self.position = position
        self.at = at
        self.kind = kind
        self.order = order
        self.refund = refund
        self.payment = payment
    }
}

extension Inventory {
    /// At most `limit` changes after `position`, and the position of the last one looked at. Nil if
    /// some of them are forgotten.
    /// - Parameter organization: if given, other organizations' changes are skipped. `isCut` says
    ///   that there were too many of those for one call.
    package func changes(
        after position: FeedPosition?, limit: Int, in organization: String? = nil
    ) -> (changes: [FeedChange], last: FeedPosition?, isCut: Bool)? {
        var changes: [FeedChange] = []
        let end = walkFeed(after: position, limit: limit, in: organization) { place, kept, at in
            // The feed no longer shows orders that were purged.
            guard var change = eventShards[place].view(of: kept.row, at: at) else { return 0 }
            change.event = change.event.map(withPlace)
            change.order = change.order.map(withLinks)
            if change.refund != nil {
                let refund = RefundIndex(number: kept.row.subjectNumber)
                change.creditor = creditor(ofRefund: refund, in: at.shard)
            }
            changes.append(change)
            return kept.row.seats.count + (change.event?.content.event.prices.count ?? 0)
        }
        return end.map { (changes, $0.last, $0.isCut) }
    }

    /// Passes `take` each change of a page, with the place of its shard.
    /// - Parameter take: returns how many parts the change adds to the answer.
    func walkFeed(
        after position: FeedPosition?, limit: Int, in organization: String?,
        _ take: (Int, KeptChange, FeedPosition) -> Int
    ) -> (last: FeedPosition?, isCut: Bool)? {
        let forgotten = eventShards.indices.reduce(LogIndex.zero) {
            max($0, eventShards[$1].retired.feed)
        }
        // Entries are forgotten as a whole, and a reader may have seen only part of the last one.
        if let position, forgotten > .zero, position < .end(of: forgotten) { return nil }
        // The index of each shard's next change.
        var next = eventShards.indices.map { place in
            let (index, step) = position.map { $0.next(in: eventShards[place].id) } ?? (.zero, 0)
            return eventShards[place].feed.place(of: index, step)
        }
        var heads = eventShards.indices.map { eventShards[$0].feed.position(next[$0], in: $0) }
        var last: FeedPosition?
        var (count, weight) = (0, 0)
        while count < limit, weight < Self.partsShownMax,
            let position = heads.lazy.compactMap(\.self).min()
        {
            let place = Int(position.shard.rawValue)
            let change = eventShards[place].feed.changes[next[place]]
            next[place] += 1
            heads[place] = eventShards[place].feed.position(next[place], in: place)
            last = position
            if organization != nil,
                !Owner.isVisible(eventShards[place].owner(of: change), to: organization)
            {
                weight += Self.skippedChangeWeight
                continue
            }
            count += 1
            weight += take(place, change, position)
        }
        if let entry = last?.index, !heads.contains(where: { $0?.index == entry }) {
            last = .end(of: entry)
        }
        return (last, weight >= Self.partsShownMax)
    }

    /// Skipping a change takes about as long as writing this many seats.
    private static let skippedChangeWeight = 4

    /// How many changes the feed has.
    package var feedCount: Int { eventShards.indices.reduce(0) { $0 + eventShards[$1].feed.count } }
}

extension FeedPosition {
    /// Where another shard's changes after this position begin.
    fileprivate func next(in other: ShardID) -> (LogIndex, UInt32) {
        if other.rawValue < shard.rawValue { return (index.next, 0) }
        if other.rawValue > shard.rawValue { return (index, 0) }
        return step == .max ? (index.next, 0) : (index, step + 1)
    }
}

extension EventShard {
    func view(of row: FeedRow, at position: FeedPosition) -> FeedChange? {
        if row.kind.isOfEvent {
            let event = EventIndex(number: UInt32(clamping: row.subjectNumber))
            guard events.contains(event), let view = view(ofEvent: event) else { return nil }
            var change = FeedChange(position: position, at: row.at, kind: row.kind, event: view)
            if row.kind == .wishOffered {
                change.offer = offer(in: row)
                return change
            }
            change.seats = row.seats
            change.formerStart = row.formerStart
            if !events[event].isArchived {
                change.allotment = allotmentName(UInt8(clamping: row.amount), ofEvent: event)
            }
            return change
        }
        let index = OrderIndex(number: row.orderNumber)
        guard orders.contains(index),
            events[orders[index].row.eventIndex].content != nil
        else { return nil }
        var order = view(ofOrder: index)
        // Once an order is cancelled, its seats and amount don't change any more.
        if row.status != .cancelled { (order.seats, order.amount) = (row.seats, row.amount) }
        order.status = row.status
        order.refunded = row.refunded
        var change = FeedChange(position: position, at: row.at, kind: row.kind, order: order)
        switch row.kind {
        case .orderConfirmed, .ticketsRequested, .eventChanged, .eventCreated,
            .seatsBlocked, .seatsUnblocked, .allotmentChanged, .queueChanged, .wishOffered,
            .orderReserved, .orderReleased:
            break
        case .orderCancelled, .orderChanged:
            change.changesTickets = row.changesTickets
            change.movedTo = row.exchange.flatMap { successor($0, ofOrder: index) }?.order
        case .paymentOverdue, .paymentDisputed, .disputeWon, .disputeLost:
            change.payment = payments[PaymentIndex(number: row.subjectNumber)].row.id
        case .refundDue, .refundSucceeded, .refundFailed:
            change.refund = view(ofRefund: RefundIndex(number: row.subjectNumber))
        }
        return change
    }
}
