package import Primitives

/// Applied state as clients see it. The functions accept ids as clients sent them. If an id names a
/// shard that this cluster doesn't have, nothing is found.
extension Inventory {
    /// The index in `eventShards` of the shard that a client's id names. Nil if there is no such
    /// shard.
    func shardNumber(_ id: ShardID) -> Int? {
        id.rawValue < shardCount ? Int(id.rawValue) : nil
    }

    /// Where the event is. Nil if it isn't known.
    @inline(__always) func locate(_ id: EventID) -> (shard: Int, event: EventIndex)? {
        shardNumber(id.shard).flatMap { shard in
            eventShards[shard].eventIndex(id).map { (shard, $0) }
        }
    }

    func locate(_ id: OrderID) -> (shard: Int, order: OrderIndex)? {
        shardNumber(id.shard).flatMap { shard in
            eventShards[shard].orderIndex(id).map { (shard, $0) }
        }
    }

    /// Reads the shard that a client's id names, if there is one. Swift copies an element of an
    /// array to call its methods, which is expensive for a shard. It doesn't copy what is passed
    /// `inout`, and `body` still can't change the shard.
    func read<Result>(_ id: ShardID, _ body: (EventShard) -> Result?) -> Result? {
        guard let shardNumber = shardNumber(id) else { return nil }
        func lend(_ shard: inout EventShard) -> Result? { body(shard) }
        return eventShards.withUnsafeBufferPointer {
            lend(&UnsafeMutableBufferPointer(mutating: $0)[shardNumber])
        }
    }

    /// The same for an event. Nil unless the event is live.
    func read<Result>(
        live id: EventID, _ body: (EventShard, EventIndex, Layout) -> Result?
    ) -> Result? {
        read(id.shard) { shard in
            guard let index = shard.eventIndex(id), !shard.events[index].isArchived,
                let layout = shard.events[index].content?.layout
            else { return nil }
            return body(shard, index, layout)
        }
    }

    /// The event, once its venue is known here.
    package func event(_ id: EventID) -> EventView? {
        read(id.shard) { shard in shard.eventIndex(id).flatMap { shard.view(ofEvent: $0) } }
            .map(withVenueLocation)
    }

    /// The event's layout, once it is known here. Every hold needs it. Only `mutating` because
    /// Swift copies the whole shard for calls that can't change it.
    package mutating func layout(ofEvent id: EventID) -> Layout? {
        guard let shardNumber = shardNumber(id.shard) else { return nil }
        return eventShards[shardNumber].layout(ofEvent: id)
    }

    /// The venue, once it is published.
    package func venue(_ id: VenueID) -> VenueView? { system.venues[id]?.view }

    /// The layout with this content hash, if a published venue has it.
    package func layout(_ hash: UInt128) -> Layout? { system.layouts[hash] }

    /// The hold at `now`, or at the log's clock if that is later. A hold that has lapsed by then is
    /// shown as expired.
    package func hold(_ id: HoldID, at now: WallTime = .zero) -> HoldView? {
        read(id.shard) { shard in
            let time = max(now, shard.clock)
            guard let slot = shard.findHold(id) else { return nil }
            var hold = shard.view(ofHold: slot, at: time)
            if hold.terms != nil {
                let row = shard.holds.row(at: slot)
                hideFormerOrder(
                    in: &hold.terms,
                    from: shard.holder(
                        ofHold: row.number,
                        user: row.orderIndex.map { shard.orders[$0].row.holder } ?? row.user))
            }
            return hold
        }
    }

    /// The order with its payments.
    package func order(_ id: OrderID) -> OrderView? {
        let found = read(id.shard) { shard in
            shard.orderIndex(id).map { shard.view(ofOrder: $0) }
        }
        // `map(withLinks)` would copy the inventory.
        guard let found else { return nil }
        return withLinks(found)
    }

    /// At most `limit` of the user's orders after `after`, by creation and then id.
    package func orders(
        ofUser user: String, in organization: String? = nil, after: OrderPosition? = nil,
        limit: Int = .max
    ) -> [OrderView] {
        var found: [(position: OrderPosition, shardNumber: Int, index: OrderIndex)] = []
        for shardNumber in eventShards.indices {
            let orders = eventShards[shardNumber].orders(
                ofUser: user, in: organization, after: after, limit: limit)
            found += orders.map { ($0.position, shardNumber, $0.index) }
        }
        return found.sorted { $0.position < $1.position }.prefix(limit).map {
            withLinks(eventShards[$0.shardNumber].view(ofOrder: $0.index))
        }
    }

    /// The payment, open or settled.
    package func payment(_ id: PaymentID) -> PaymentDetails? {
        read(id.shard) { shard in shard.paymentIndex(id).map { shard.view(ofPayment: $0) } }
    }

    /// The same with the shop's reference and the holder's address, which only providers need.
    package func annotatedPayment(_ id: PaymentID) -> PaymentDetails? {
        read(id.shard) { shard in shard.paymentIndex(id).map { shard.annotatedView(ofPayment: $0) }
        }
    }

    /// The open payment that was started by a purchase with this key.
    package func openPayment(ofHold id: HoldID, key: String) -> PaymentID? {
        read(id.shard) { shard in
            guard let hold = shard.findHold(id) else { return nil }
            let row = shard.holds.row(at: hold)
            guard row.status == .paymentPending,
                let index = shard.paymentIndex(
                    ofPurchase: KeyHash.of(.purchase, eventNumber: row.eventNumber, row.user, key)),
                shard.payments[index].row.status.isOpen
            else { return nil }
            return shard.payments[index].row.id
        }
    }

    /// The number of payments that were started for the hold.
    package func paymentCount(ofHold id: HoldID) -> Int {
        read(id.shard) { shard -> Int? in
            guard let hold = shard.findHold(id), let order = shard.holds.row(at: hold).orderIndex
            else { return nil }
            return shard.orders[order].payments.count
        } ?? 0
    }

    /// The answer to the purchase that started this payment. Nil if there is no such payment.
    package func outcome(ofPurchase id: PaymentID, _ replay: Replay) -> Outcome? {
        read(id.shard) { shard in
            shard.paymentIndex(id).flatMap { shard.outcome(ofPayment: $0, replay) }
        }
    }

    /// The refund, due or confirmed.
    package func refund(_ id: RefundID) -> RefundView? {
        read(id.shard) { shard in shard.refundIndex(id).map { shard.view(ofRefund: $0) } }
    }

    /// The payment's refunds, oldest first.
    package func refunds(ofPayment id: PaymentID) -> [RefundView] {
        read(id.shard) { shard in
            shard.paymentIndex(id).map { index in
                shard.payments[index].refunds.map { shard.view(ofRefund: $0) }
            }
        } ?? []
    }

    /// Payments whose outcome the provider has not reported yet, by shard and age.
    package func openPayments() -> [PaymentDetails] {
        eventShards.indices.flatMap { shardNumber in
            eventShards[shardNumber].openPayments.numbers.map {
                eventShards[shardNumber].view(ofPayment: $0)
            }
        }
    }

    /// Refunds that the provider has not confirmed yet, by shard and age.
    package func dueRefunds() -> [RefundView] {
        eventShards.indices.flatMap { shardNumber in
            eventShards[shardNumber].dueRefunds.numbers.map {
                eventShards[shardNumber].view(ofRefund: $0)
            }
        }
    }

    /// The next payment whose outcome a provider has not reported yet. Nil at the end of the walk,
    /// and after many payments that have no provider to ask.
    package func nextOpenPayment(_ walk: inout ShardWalk) -> PaymentDetails? {
        for _ in 0..<Self.rowsScannedMax {
            let next = walk.next(of: shardCount) { eventShards[$0].openPayments.next(after: $1) }
            guard let (shardNumber, index) = next else { return nil }
            let payment = eventShards[shardNumber].view(ofPayment: index)
            if payment.provider != PaymentRow.external { return payment }
        }
        return nil
    }

    /// The same for refunds that a provider has not confirmed yet.
    package func nextDueRefund(_ walk: inout ShardWalk) -> RefundID? {
        for _ in 0..<Self.rowsScannedMax {
            let next = walk.next(of: shardCount) { eventShards[$0].dueRefunds.next(after: $1) }
            guard let (shardNumber, index) = next else { return nil }
            let refund = eventShards[shardNumber].view(ofRefund: index)
            if !refund.isByHand { return refund.id }
        }
        return nil
    }

    /// The most payments or refunds that one call skips.
    private static let rowsScannedMax = 256

    /// The refunds that became due since the last call, and whose ids a rule has derived. The
    /// caller already knows those that a command names.
    package mutating func takeDerivedRefunds(of shard: ShardID) -> [RefundID] {
        let shardNumber = shardIndex(shard)
        guard !eventShards[shardNumber].derivedRefunds.isEmpty else { return [] }
        defer { eventShards[shardNumber].derivedRefunds = [] }
        return eventShards[shardNumber].derivedRefunds
    }

    /// The number of due refunds.
    package var dueRefundCount: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].dueRefunds.numbers.count }
    }

    /// Events by (`starts_at`, id) that run within `from`…`to`, and whose name has a word
    /// beginning with each of `words` (in lower case): at most `limit`, after `after`.
    /// - Parameters:
    ///   - countMax: how many events to look at.
    ///   - rest: called with the last event that was looked at, if there are more.
    package func events(
        from: WallTime?, to: WallTime?, words: [String], in organization: String? = nil,
        withUnlisted: Bool = false, after: (startsAt: WallTime, event: EventID)?, limit: Int,
        lookingAt countMax: Int = .max,
        rest: ((startsAt: WallTime, event: EventID)) -> Void = { _ in }
    ) -> [EventView] {
        var page: [EventView] = []
        let last = catalog.forEach(
            from: from, to: to, words: words, after: after, lookingAt: countMax
        ) { id in
            if page.count >= limit { return .stop }
            if let view = event(id), view.content.isListed || withUnlisted,
                Owner.isVisible(view.content.event.owner, to: organization)
            {
                page.append(view)
            }
            return .proceed
        }
        if let last { rest(last) }
        return page
    }

    /// A query's words, in the form that `events` takes. A query without letters and digits matches
    /// no name.
    package static func words(of query: String) -> [String] {
        let words = Catalog.words(of: query)
        return words.isEmpty && !query.allSatisfy(\.isWhitespace) ? [query] : words
    }

    /// The event's seat map. It shares the array of seat states with the event, so the event's next
    /// change has to copy that array.
    package func seatMap(_ id: EventID) -> SeatMapView? {
        guard let (shardNumber, index) = locate(id),
            let view = eventShards[shardNumber].view(ofEvent: index)
        else { return nil }
        var map = SeatMapView(
            event: withVenueLocation(view), asOf: eventShards[shardNumber].clock,
            states: eventShards[shardNumber].events[index].states)
        eventShards[shardNumber].describe(event: index, in: &map.features)
        return map
    }

    /// The seat map with each seat's version, for subscribers to the event's stream. The next
    /// change then has to copy the versions, too, so don't use this for other readers.
    package func followedSeatMap(_ id: EventID) -> SeatMapView? {
        guard var map = seatMap(id), let (shardNumber, index) = locate(id) else { return nil }
        map.versions = eventShards[shardNumber].events[index].versions
        return map
    }

    /// How many of the event's seats are in each state.
    package func counts(of id: EventID) -> SeatCounts? {
        guard let (shardNumber, index) = locate(id) else { return nil }
        return eventShards[shardNumber].events[index].counts
    }

    /// Nil if the event isn't known or was purged.
    package func stage(of id: EventID) -> EventStage? {
        guard let (shardNumber, index) = locate(id) else { return nil }
        return eventShards[shardNumber].stage(ofEvent: index)
    }

    /// Why `hold` doesn't find this hold: its event is archived, or there is no such hold.
    package func refusal(ofMissing id: HoldID) -> Refusal {
        shardNumber(id.shard).map { eventShards[$0].refusal(ofMissing: id) } ?? .notFound(.hold)
    }

    /// The events of all shards.
    package var eventCounts: EventCounts {
        eventShards.indices.reduce(into: EventCounts()) { counts, shardNumber in
            counts.live += eventShards[shardNumber].eventCounts.live
            counts.archived += eventShards[shardNumber].eventCounts.archived
        }
    }

    /// Holds that are held or being paid for. Lapsed holds count until their end is recorded.
    package var activeHolds: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].holds.openCount }
    }

    /// Memory used by holds that have ended without an order. A hold usually takes 84 bytes. The
    /// tables that find them take up to a third more.
    package var endedHoldBytes: Int {
        eventShards.indices.reduce(0) { $0 + eventShards[$1].holds.endedBytes }
    }

    /// Memory that isn't in use yet, but will be needed: for an order for each open hold, and for
    /// the rows that a node reads at once at startup, which are those of one shard.
    package var reservedBytes: Int {
        let startupBytes = shards.reduce(0) { most, id in
            max(most, read(id) { $0.holds.endedBytes + $0.loadingBytesOfFeatures } ?? 0)
        }
        return activeHolds * Self.orderBytes + startupBytes
    }

    /// The memory for an order with its payment and holder, its change in the feed, and their
    /// entries in the indexes.
    private static let orderBytes = 2_048

    /// Webhooks that were kept because they match no payment.
    package var unmatchedWebhooks: Int { system.webhooks.count }
}

/// The number of events that a node has in memory.
package struct EventCounts: Hashable, Sendable {
    /// Not archived.
    package var live: Int
    package var archived: Int
    package init(live: Int = 0, archived: Int = 0) {
        self.live = live
        self.archived = archived
    }
}

/// How far an event has been forgotten.
package enum EventStage: Hashable, Sendable {
    /// → archiving
    case live
    /// None of its seats can be sold, and some of its holds are still to be forgotten. → archived
    case archiving
    /// Only its orders are left. The purge comes next, and then the event is unknown.
    case archived
}
