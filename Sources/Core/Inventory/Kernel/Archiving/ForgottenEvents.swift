import Primitives

/// An event may be forgotten before readers of the feed have seen all of its changes. It can then
/// no longer be found otherwise, and its rows are deleted once the feed has forgotten the last of
/// these changes.
extension EventShard {
    mutating func forget(event index: EventIndex) {
        removeFromLists(event: index)
        events[index].row.isForgotten = true
        digest &+= RowHash.forgetting(events[index].row)
        _ = forgottenEvents.insert(index)
        markEvent(index)
    }

    /// From now on, another event may have its id.
    mutating func removeFromLists(event index: EventIndex) {
        eventsByID.remove(events[index].row.content.event.bits, at: index)
        eventCounts.archived -= 1
    }

    /// A forgotten event that the feed no longer mentions.
    var unreferencedEvent: EventIndex? {
        forgottenEvents.numbers.first {
            events[$0].feedReferenceCount == 0 && events[$0].awaitedCount == 0
        }
    }

    /// Adds a change to the count of how often the feed mentions its event, or subtracts it.
    mutating func countFeedReferences(_ change: KeptChange, _ difference: Int) {
        if let event = event(of: change) { events[event].feedReferenceCount += difference }
    }

    /// The index of the event that the change concerns. Nil if its order or event was purged.
    func event(of change: KeptChange) -> EventIndex? {
        let index = EventIndex(number: change.event)
        return events.contains(index) && change.row.orderNumber < events[index].firstPurgedOrder
            ? index : nil
    }

    /// Earlier rules purged orders that the feed still mentioned.
    mutating func recountFeedReferences(ofEvent index: EventIndex) {
        guard events[index].feedReferenceCount > 0 else { return }
        events[index].feedReferenceCount = feed.changes.places.count {
            event(of: feed.changes[$0]) == index
        }
    }
}
