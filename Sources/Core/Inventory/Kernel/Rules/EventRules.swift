import Primitives

/// Creating an event.
extension EventShard {
    /// A repeated request gets the event that it created before.
    func decideCreation(_ command: CreateEvent, _ scope: EntryScope) -> Decision<
        (row: EventRow, layout: Layout)
    > {
        if let index = rawIndex(of: command.event) {
            let hash = events[index].row.content.bodyHash
            guard hash == command.bodyHash || hash == command.storedHash else {
                return .refuse(.idempotencyKeyReused)
            }
            guard let view = view(ofEvent: index) else { return .refuse(.notFound(.venue)) }
            return .answer(.event(view, .replayed))
        }
        guard let venue = scope.venue(command.venue) else { return .refuse(.notFound(.venue)) }
        if let reason = command.prices.firstError(in: venue.layout, by: level) {
            return .refuse(.pricesInvalid(reason))
        }
        if let reason = command.termsError(in: venue.layout, level) {
            return .refuse(.eventInvalid(reason))
        }
        var row = EventRow(
            number: events.endIndex.number, content: command,
            seatCount: UInt32(venue.layout.seatCount), createdAt: .zero, revision: .zero)
        do throws(Refusal) {
            if let list = command.categories {
                try row.setCategories(list, in: venue.layout, level)
                try row.check(pricesOf: list, before: nil, in: venue.layout)
            }
        } catch {
            return .refuse(error)
        }
        return .perform((row, venue.layout))
    }

    mutating func performCreation(
        _ command: CreateEvent, _ plan: (row: EventRow, layout: Layout), at now: WallTime
    ) -> Outcome {
        let layout = plan.layout
        var row = plan.row
        row.createdAt = now
        // An event normally gets `terms` at its first change. One with prices for single rows of
        // seats has them from the start, and stored digests depend on that.
        if command.prices.haveRows(of: layout) { row.terms = EventTerms(revision: .zero) }
        row.takeInitialTerms()
        prepareCreation(of: &row, at: now)
        let index = events.endIndex
        eventsByID.insert(command.event.bits, at: index)
        let event = EventState(row: row, layout: layout)
        digest &+= event.contentHash &+ RowHash.revision(eventNumber: row.number, .zero)
        events.append(event)
        eventCounts.live += 1
        markEventDirty(index)
        return event.content.map { content in
            .event(EventView(content: content, revision: .zero), .first)
        } ?? .refused(.notFound(.event))
    }
}
