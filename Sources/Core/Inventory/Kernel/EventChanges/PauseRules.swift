import Primitives

// A cluster that is restored from a backup doesn't know what was sold after the backup. Those seats
// must not be sold again before somebody has looked for the buyers who paid for them.

extension Inventory {
    /// Pauses every event that is on sale, by the same rules as an organizer's request but without
    /// a log entry. Readers of `/changes` who have read up to the last change are notified. Also
    /// releases the holds that are still `held`, because others may have paid for their seats
    /// since. Offers stay, and payments that have begun continue.
    ///
    /// Use this only on shards that are saved and reloaded before they answer any request.
    package mutating func pauseSales() -> [(id: EventID, name: String)] {
        var paused: [(id: EventID, name: String)] = []
        let level = max(appliedLevel, .seventh)
        for index in eventShards.indices {
            let scope = EntryScope(
                index: eventShards[index].appliedIndex, level: level, venues: system.venues)
            for place in eventShards[index].events.places {
                let event = eventShards[index].events[place]
                let status = event.row.terms?.status ?? .onSale
                guard status == .onSale, !event.isArchived, !event.row.isForgotten else { continue }
                var change = AmendEvent(event: event.row.content.event)
                change.status = .paused
                _ = eventShards[index].apply(
                    .amendEvent(change), at: eventShards[index].clock, scope)
                paused.append((change.event, event.row.content.name))
            }
            let kept = eventShards[index].prepareRestore()
            for slot in eventShards[index].holds.slots {
                let hold = eventShards[index].holds[slot].row
                guard hold.status == .held, !kept.contains(hold.id) else { continue }
                _ = eventShards[index].apply(
                    .releaseHold(hold.id), at: eventShards[index].clock, scope)
            }
        }
        return paused
    }
}
