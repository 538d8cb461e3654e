import Primitives

// Reads the *feed* of changes to orders and events, which `GET /changes` serves. Each shard keeps
// its own changes, so a page merges them by log index, shard, and order within the entry. It also
// merges in the changes that follow from amended venues, which no shard stores.

extension Inventory {
    /// At most `limit` changes after `position`, and the position of the last one that was
    /// examined. Nil if the feed has already dropped some of them.
    /// - Parameter organization: if given, other organizations' changes are skipped. `isCut` says
    ///   that the page has ended early because it reached its limit of work.
    package func changes(
        after position: FeedPosition?, limit: Int, in organization: String? = nil
    ) -> (changes: [FeedChange], last: FeedPosition?, isCut: Bool)? {
        var changes: [FeedChange] = []
        let end = walkFeed(after: position, limit: limit, in: organization) {
            shardNumber, kept, at in
            // The feed no longer shows orders that were purged.
            guard var change = eventShards[shardNumber].view(of: kept.row, at: at) else { return 0 }
            change.event = change.event.map(withVenueLocation)
            change.order = change.order.map(withLinks)
            if change.refund != nil {
                let refund = RefundIndex(number: kept.row.subjectNumber)
                change.creditor = creditor(ofRefund: refund, in: at.shard)
            }
            changes.append(change)
            return kept.row.seats.count + (change.event?.content.partCount ?? 0)
        }
        return end.map { (changes, $0.last, $0.isCut) }
    }

    /// Calls `take` with each change of a page, its shard's number and its position.
    /// - Parameter take: returns how many seats and prices the change adds to the answer.
    func walkFeed(
        after position: FeedPosition?, limit: Int, in organization: String?,
        _ take: (Int, KeptChange, FeedPosition) -> Int
    ) -> (last: FeedPosition?, isCut: Bool)? {
        let forgotten = eventShards.indices.reduce(LogIndex.zero) {
            max($0, eventShards[$1].retired.feed)
        }
        // `forgotten` is the latest log entry whose changes were dropped. A reader who hasn't
        // reached that entry's end may have missed some.
        if let position, forgotten > .zero, position < .end(of: forgotten) { return nil }
        // The index of each shard's next change.
        var next = eventShards.indices.map { shardNumber in
            let (index, step) =
                position.map { $0.next(in: eventShards[shardNumber].id) } ?? (.zero, 0)
            return eventShards[shardNumber].feed.firstOffset(of: index, step)
        }
        // The position of each shard's next change. The walk always takes the lowest.
        var heads = eventShards.indices.map { eventShards[$0].feed.position(next[$0], in: $0) }
        let start = position ?? heads.lazy.compactMap(\.self).min()
        var ofVenues = (start.map { venueChanges(after: $0) } ?? [])[...]
        func nextPosition() -> FeedPosition? {
            let stored = heads.lazy.compactMap(\.self).min()
            guard let first = ofVenues.first?.position else { return stored }
            return min(stored ?? first, first)
        }
        var last: FeedPosition?
        // `weight` is the page's work so far, counted in seats and prices.
        var count = 0
        var weight = 0
        while count < limit, weight < Self.responseItemsMax, let position = nextPosition() {
            let shardNumber = Int(position.shard.rawValue)
            let change: KeptChange
            if ofVenues.first?.position == position {
                change = ofVenues.removeFirst().change
            } else {
                change = eventShards[shardNumber].feed.changes[next[shardNumber]]
                next[shardNumber] += 1
                heads[shardNumber] = eventShards[shardNumber].feed.position(
                    next[shardNumber], in: shardNumber)
            }
            last = position
            if organization != nil,
                !Owner.isVisible(eventShards[shardNumber].owner(of: change), to: organization)
            {
                weight += Self.skippedChangeWeight
                continue
            }
            count += 1
            weight += take(shardNumber, change, position)
        }
        let following = nextPosition()
        // If the page has all of its last entry's changes, the position is that entry's end.
        if let entry = last?.index, following?.index != entry { last = .end(of: entry) }
        // At the end, the position moves past the latest change of a venue, even if that affects no
        // event. Otherwise each poll would search for that venue's events again.
        let amended = FeedPosition.end(of: system.lastAmendedIndex)
        if following == nil, let reached = last ?? position, reached < amended { last = amended }
        return (last, weight >= Self.responseItemsMax)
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
            change.seats = row.seats
            if case .change(let mark, let formerStart) = row.eventDetails {
                change.formerStart = formerStart
                change.changesEnd = mark == .endChanged
                change.changesVenue = mark == .venueChanged
            } else {
                describe(row, ofEvent: event, in: &change)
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
        if row.kind == .orderConfirmed { change.seller = seller(ofOrder: index) }
        switch row.kind.subject {
        case .none, .event: break
        case .exchange:
            change.changesTickets = row.changesTickets
            change.movedTo = row.exchange.flatMap { successor($0, ofOrder: index) }?.order
        case .payment: change.payment = payments[PaymentIndex(number: row.subjectNumber)].row.id
        case .refund: change.refund = view(ofRefund: RefundIndex(number: row.subjectNumber))
        }
        return change
    }
}
