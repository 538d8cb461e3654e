import Primitives

/// An event may be forgotten before readers of the feed have seen all of its changes. It can then
/// no longer be found otherwise, and its rows are deleted once the feed has forgotten the last of
/// these changes.
extension EventShard {
    mutating func forget(event index: Int) {
        removeFromLists(event: index)
        events[index].row.isForgotten = true
        digest &+= RowHash.forgetting(events[index].row)
        _ = forgottenEvents.insert(UInt64(events[index].row.number))
        markEvent(index)
    }

    /// From now on, another event may have its id.
    mutating func removeFromLists(event index: Int) {
        eventsByID.remove(events[index].row.content.event.bits, at: index)
        eventCounts.archived -= 1
    }

    /// A forgotten event that the feed no longer mentions.
    var unreferencedEvent: Int? {
        forgottenEvents.numbers.lazy.map { Int($0) - 1 }.first {
            events[$0].feedReferenceCount == 0 && events[$0].awaitedCount == 0
        }
    }

    /// Adds a change to the counts of how often the feed mentions its order and event, or subtracts
    /// it.
    mutating func countFeedReferences(_ row: FeedRow, _ difference: Int) {
        var event = Int(row.subjectNumber) - 1
        if !row.kind.isOfEvent {
            let order = Int(row.orderNumber) - 1
            guard orders.contains(order) else { return }
            orders[order].feedReferenceCount += difference
            event = Int(orders[order].row.eventNumber) - 1
        }
        if events.contains(event) { events[event].feedReferenceCount += difference }
    }
}
