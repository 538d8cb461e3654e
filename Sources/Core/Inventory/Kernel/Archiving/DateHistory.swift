package import Primitives

/// Tells a show that has taken place from one whose date is mistyped or no longer holds.
package struct DateHistory: Hashable, Sendable {
    /// When the start or the end was last changed.
    package var changedAt: WallTime?
    /// When a show that was yet to come got a date that had passed. Nil once that is corrected.
    package var movedIntoPastAt: WallTime?
    /// Whether the sale is paused, and has been since before the show's start.
    package var isPausedEarly = false
    package init() {}

    /// A smaller move corrects the hour of a show that is taking place.
    private static let moveMin = Milliseconds.seconds(3_600)
    /// A show may be broken off and postponed. A move back by more than this corrects nothing.
    private static let evening = Milliseconds.seconds(2 * 86_400)

    /// The history after a change of the event.
    func noting(_ row: EventRow, after before: EventRow, at now: WallTime) -> DateHistory {
        var next = self
        let (old, new) = (before.content, row.content)
        next.isPausedEarly =
            row.isPaused && (isPausedEarly || now < max(old.startsAt, new.startsAt))
        guard new.startsAt != old.startsAt || new.endsAt != old.endsAt else { return next }
        next.changedAt = now
        let step = Int128(new.startsAt.rawValue) - Int128(old.startsAt.rawValue)
        if let movedIntoPastAt {
            // The right date may have passed, too, by the time that somebody enters it.
            let isRecent = new.startsAt > movedIntoPastAt + (.zero - Self.evening)
            let endsLater = old.lastsUntil <= movedIntoPastAt && new.lastsUntil > movedIntoPastAt
            if step > 0 && isRecent || endsLater { next.movedIntoPastAt = nil }
        } else if new.startsAt <= now {
            let wasComing = old.lastsUntil > now || isPausedEarly
            let wasRecent = old.startsAt > now + (.zero - Self.evening)
            if wasComing && new.lastsUntil <= now && abs(step) >= Self.moveMin.rawValue
                || wasRecent && new.startsAt < min(old.startsAt, now) + (.zero - Self.evening)
            {
                next.movedIntoPastAt = now
            }
        }
        return next
    }
}

extension DateHistory: FieldValue {
    package static var blank: Self { DateHistory() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Fault) {
        try visitor.field("changed_at", &changedAt)
        try visitor.field("moved_into_past_at", &movedIntoPastAt)
        try visitor.field("paused_early", &isPausedEarly)
    }
}

extension EventRow {
    fileprivate var isPaused: Bool { terms?.status == .paused }
}

extension EventShard {
    /// Below level 11, changes left no history in the row, so they are replayed from the event's
    /// log. The log may lack its beginning, and never has a restore's pause. A pause at an unknown
    /// time counts as early, because that destroys nothing.
    func dateHistory(ofEvent index: EventIndex) -> DateHistory {
        let present = events[index].row
        if let stored = present.dateHistory { return stored }
        guard present.terms?.revision ?? .zero > .zero else { return DateHistory() }
        var (history, row, hasBeginning) = (DateHistory(), present, false)
        (row.content.startsAt, row.content.endsAt) = (.zero, nil)
        (row.terms, row.scheduledCancellation) = (nil, nil)
        for (command, time) in recordedChanges(ofEvent: index) {
            if case .createEvent(let content) = command {
                (row.content, hasBeginning) = (content, true)
            } else if case .amendEvent(let change) = command {
                let before = row
                change.apply(to: &row, lastHold: 0)
                history = history.noting(row, after: before, at: time)
            }
        }
        let isPauseKnown = hasBeginning && row.isPaused
        history.isPausedEarly = present.isPaused && (history.isPausedEarly || !isPauseKnown)
        return history
    }

    /// Called when the log's clock is set back, because shows may only have seemed to have begun.
    mutating func countPausesAsEarly() {
        for index in events.places where !events[index].isArchived && events[index].row.isPaused {
            updateEvent(index) { $0.dateHistory?.isPausedEarly = true }
        }
    }

    fileprivate func timeOfMoveIntoPast(ofEvent index: EventIndex) -> WallTime? {
        guard events[index].counts.booked > 0, events[index].row.terms?.status.isFinal == false,
            events[index].row.content.startsAt <= clock
        else { return nil }
        return dateHistory(ofEvent: index).movedIntoPastAt
    }
}

extension Inventory {
    /// Sold shows that were moved into the past before they took place, and aren't ended, cancelled
    /// or archived. Their dates are probably mistyped.
    package func showsMovedIntoPast() -> [(
        id: EventID, name: String, owner: String, since: WallTime
    )] {
        eventShards.indices.flatMap { shard in
            eventShards[shard].events.places.compactMap { index in
                eventShards[shard].timeOfMoveIntoPast(ofEvent: index).map { since in
                    let show = eventShards[shard].events[index].row.content
                    return (show.event, show.name, show.owner, since)
                }
            }
        }
    }
}
