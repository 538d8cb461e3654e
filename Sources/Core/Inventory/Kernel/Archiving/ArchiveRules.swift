import Primitives

/// How a past event is forgotten. Archiving removes its seats and holds, and a purge removes the
/// rest. Both take several steps, because a large event has tens of thousands of orders. A step's
/// effect depends only on the rows. Venues stay, because events in other shards may use them.
///
/// For example, an event has 2,500 orders, and a step's limit is 1,000. The first `archiveEvent`
/// removes all seats, and the holds of 1,000 orders. After two more steps, only the orders with
/// their payments and refunds are left. Much later, three `purgeEvent` steps remove those, and the
/// last of them also removes the event.
extension EventShard {
    /// Whether the event is old enough for the step. Its age counts from its end, its creation or
    /// the last change of its date, whichever is latest.
    func isDue(_ step: RetireEvent, _ index: EventIndex, at now: WallTime) -> Bool {
        let row = events[index].row
        return row.agedFrom(row.dateHistory)
            <= WallTime(now.rawValue - Int64(step.ageMinSeconds) * 1_000)
    }

    // MARK: archive

    func decideArchive(_ step: RetireEvent, at now: WallTime) -> Decision<EventIndex> {
        guard let index = eventIndex(step.event) else { return .refuse(.notFound(.event)) }
        guard isDue(step, index, at: now) else { return .answer(.done) }
        let hasWork =
            switch stage(ofEvent: index) {
            case .live:
                // Archiving waits for everything that is still in progress. `awaitedCount` counts
                // open payments, due refunds, and orders with seats that are locked for an
                // exchange. An event whose sale was paused beyond its date is also kept for a while
                // after that pause (`EndedPause`).
                events[index].counts.held == 0 && events[index].awaitedCount == 0
                    && events[index].row.scheduledCancellation == nil
                    && openExchanges(ofEvent: index).isEmpty
                    && events[index].row.endedPause?.keepsEvent(
                        archivedAfter: .seconds(Int64(step.ageMinSeconds)), at: now) != true
            case .archiving: true
            case .archived: false
            }
        return hasWork ? .perform(index) : .answer(.done)
    }

    /// Removes the holds of the next orders. The first step also removes all seats at once. The
    /// shard's `digest` is the sum of its rows' hashes, so subtracting `seatsHash` accounts for
    /// them without a loop.
    mutating func performArchive(
        _ step: RetireEvent, _ index: EventIndex, at now: WallTime
    ) -> Outcome {
        if !events[index].isArchived {
            digest &-= events[index].seatsHash
            forgetSale(ofEvent: index)
            compactFormerPrices(ofEvent: index)
            events[index].archive(at: now)
            digest &+= RowHash.archival(events[index].row)
            markEventDirty(index)
            eventCounts.live -= 1
            eventCounts.archived += 1
        }
        let first = events[index].archivedOrderCount
        let last = min(events[index].orders.count, first + Int(step.limit))
        for offset in first..<last {
            storeFormerPrices(inOrder: events[index].orders[offset])
            archiveHold(ofOrder: events[index].orders[offset], event: index)
        }
        events[index].archivedOrderCount = last
        if stage(ofEvent: index) == .archived {
            forgetPriceHistory(ofEvent: index)
            didArchive(event: index)
        }
        return .done
    }

    private mutating func archiveHold(ofOrder order: OrderIndex, event index: EventIndex) {
        let slot = holdSlot(ofOrder: order)
        let hold = holds[slot].row
        if !events[index].claimsByUser.isEmpty {
            events[index].claimsByUser[KeyHash.of(.user, hold.user)] = nil
            events[index].claimsByUser.shrinkIfSparse()
        }
        retire { $0.hold = max($0.hold, hold.number) }
        forgetHold(slot)
        orders[order].holdSlot = nil
        archivedHolds.insert(hold.id.bits, at: order)
    }

    private mutating func forgetHold(_ slot: HoldSlot) {
        // `journal` collects the changes for the next write to the file. A row that is still
        // unwritten (`isDirty`) is added before its deletion, so that every row reaches the file
        // once.
        if holds[slot].isDirty { journal.changes.holds.append(holds[slot].row) }
        journal.changes.forgottenHolds.append(holds[slot].row.number)
        subtractHash(ofHold: slot)
        holds.remove(slot)
    }

    /// Changes the highest numbers of the rows that were deleted. They are stored, so that a
    /// restarted node doesn't use a number again.
    mutating func retire(_ change: (inout RetiredNumbers) -> Void) {
        digest &-= RowHash.retired(retired)
        change(&retired)
        digest &+= RowHash.retired(retired)
        journal.changes.retired = retired
    }

    // MARK: purge

    func decidePurge(_ step: RetireEvent, at now: WallTime) -> Decision<EventIndex> {
        guard let index = eventIndex(step.event) else { return .refuse(.notFound(.event)) }
        let hasWork =
            stage(ofEvent: index) == .archived && isDue(step, index, at: now)
            && events[index].awaitedCount == 0
        return hasWork ? .perform(index) : .answer(.done)
    }

    /// Deletes the next orders. If the change feed still mentions the event, the event is only
    /// *forgotten*: clients no longer find it, but its rows stay until the feed has dropped those
    /// changes.
    mutating func performPurge(_ step: RetireEvent, _ index: EventIndex) -> Outcome {
        if level.retainsFeedReferences, events[index].feedReferenceCount > 0 {
            forget(event: index)
        } else {
            purgeOrders(ofEvent: index, atMost: step.limit)
        }
        return .done
    }

    /// The newest orders are removed first, and the event together with its last order.
    mutating func purgeOrders(ofEvent index: EventIndex, atMost limit: UInt32) {
        preparePurge(ofEvent: index)
        invariant(events[index].unlistedOrderCount == 0, "event \(index.number) is purged unlisted")
        let newest = events[index].orders.suffix(Int(limit))
        events[index].orders.removeLast(newest.count)
        events[index].archivedOrderCount -= newest.count
        for order in newest.reversed() { purgeOrder(order, ofEvent: index) }
        if events[index].orders.isEmpty { return purgeEvent(index) }
        recountFeedReferences(ofEvent: index)
    }

    private mutating func purgeOrder(_ index: OrderIndex, ofEvent event: EventIndex) {
        let order = orders[index]
        makeOrderHot(hold: order.row.holdNumber)
        events[event].money -= money(ofOrder: index)
        events[event].firstPurgedOrder = order.row.number
        for payment in order.payments { purge(payments[payment]) }
        if order.isDirty { journal.changes.orders.append(order.row) }
        journal.changes.forgottenOrders.append(order.row.number)
        retire { $0.order = max($0.order, order.row.number) }
        digest &-= RowHash.order(order.row)
        forgetTermsAndPrices(ofHold: order.row.holdNumber)
        unload(order: index)
    }

    private mutating func purge(_ payment: PaymentRecord) {
        for refund in payment.refunds { purge(refunds[refund]) }
        if payment.isDirty { journal.changes.payments.append(payment.row) }
        journal.changes.forgottenPayments.append(payment.row.number)
        retire { $0.payment = max($0.payment, payment.row.number) }
        digest &-= RowHash.payment(payment.row)
    }

    private mutating func purge(_ refund: RefundRecord) {
        if refund.isDirty { journal.changes.refunds.append(refund.row) }
        journal.changes.forgottenRefunds.append(refund.row.number)
        retire { $0.refund = max($0.refund, refund.row.number) }
        digest &-= RowHash.refund(refund.row)
    }

    private mutating func purgeEvent(_ index: EventIndex) {
        let event = events[index]
        if event.isDirty { journal.changes.events.append(event.row) }
        journal.changes.forgottenEvents.append(event.row.number)
        retire { $0.event = max($0.event, event.row.number) }
        digest &-= event.contentHash
        digest &-= RowHash.revision(eventNumber: event.row.number, event.row.revision)
        digest &-= RowHash.archival(event.row)
        digest &-= RowHash.forgetting(event.row)
        if !event.row.isForgotten { removeFromLists(event: index) }
        _ = forgottenEvents.remove(index)
        _ = unreferencedEvents.remove(index)
        coldOrders.events[event.row.number] = nil
        forgetCancellation(ofEvent: index)
        forgetPurged(event: index)
        events.remove(at: index)
    }
}

/// A *forgotten* event is one that was due to be purged while the change feed still mentioned it.
/// Only the feed still shows it. Its rows are deleted once the feed has dropped the last of its
/// changes.
extension EventShard {
    mutating func forget(event index: EventIndex) {
        removeFromLists(event: index)
        events[index].row.isForgotten = true
        digest &+= RowHash.forgetting(events[index].row)
        _ = forgottenEvents.insert(index)
        markEventDirty(index)
    }

    /// Removes the event from the index by id and from the counts. From now on, another event may
    /// have its id.
    mutating func removeFromLists(event index: EventIndex) {
        eventsByID.remove(events[index].row.content.event.bits, at: index)
        eventCounts.archived -= 1
    }

    /// A forgotten event that the feed no longer mentions.
    var unreferencedEvent: EventIndex? {
        unreferencedEvents.numbers.first { events[$0].awaitedCount == 0 }
    }

    /// Adds a change to the count of how often the feed mentions its event, or subtracts it.
    mutating func countFeedReferences(_ change: KeptChange, _ difference: Int) {
        guard let event = event(of: change) else { return }
        events[event].feedReferenceCount += difference
        guard events[event].row.isForgotten else { return }
        _ =
            events[event].feedReferenceCount == 0
            ? unreferencedEvents.insert(event) : unreferencedEvents.remove(event)
    }

    /// The index of the event that the change concerns. Nil if its order or event was purged.
    func event(of change: KeptChange) -> EventIndex? {
        let index = EventIndex(number: change.event)
        return events.contains(index) && change.row.orderNumber < events[index].firstPurgedOrder
            ? index : nil
    }

    /// Counts the event's changes in the feed again, because lower feature levels purge orders that
    /// the feed still mentions.
    mutating func recountFeedReferences(ofEvent index: EventIndex) {
        guard events[index].feedReferenceCount > 0 else { return }
        events[index].feedReferenceCount = feed.changes.offsets.count {
            event(of: feed.changes[$0]) == index
        }
    }
}
