package import Primitives

// Events are archived some time after their date. But a date in the past doesn't prove that the
// event took place, so an event also records how its date has changed, and when it was paused.
//
// For example, an event on 5 March 2027 is changed to 5 March 2026 by mistake. `changedAt` keeps it
// from being archived at once, and `movedIntoPastAt` gets it reported to the operators. If the sale
// is instead paused on 1 March to postpone the event, `isPausedEarly` keeps the event and its
// tickets while it waits for a new date.

/// Tells an event that has taken place from one whose date is mistyped or no longer holds.
package struct DateHistory: Hashable, Sendable {
    /// When the start or the end was last changed.
    package var changedAt: WallTime?
    /// When an event that was yet to come got a date that had passed. Nil once that is corrected.
    package var movedIntoPastAt: WallTime?
    /// Whether the sale is paused, and has been since before the event's start.
    package var isPausedEarly = false
    package init() {}

    /// The smallest change of the start that counts as a move into the past. A smaller one only
    /// corrects the hour of an event that is taking place.
    private static let moveMin = Milliseconds.seconds(3_600)
    /// An event that began this recently may have been broken off, and may still be postponed.
    /// Moving its start back by more than this can't be a correction.
    private static let recentSpan = Milliseconds.seconds(2 * 86_400)

    /// The history after a change of the event.
    func recording(_ row: EventRow, after before: EventRow, at now: WallTime) -> DateHistory {
        var next = self
        let (old, new) = (before.content, row.content)
        next.isPausedEarly =
            row.isPaused && (isPausedEarly || now < max(old.startsAt, new.startsAt))
        guard new.startsAt != old.startsAt || new.endsAt != old.endsAt else { return next }
        next.changedAt = now
        // The date has changed. An event that is marked as moved into the past loses the mark if
        // this change corrects the date. Any other event gets the mark if the change looks like a
        // typo.
        let shift = Int128(new.startsAt.rawValue) - Int128(old.startsAt.rawValue)
        if let movedIntoPastAt {
            // A correction moves the start forward, to no more than `recentSpan` before the typo
            // was made, or it moves the end beyond that moment. It needn't be a future date,
            // because the right date may have passed by now.
            let isRecent = new.startsAt > movedIntoPastAt + (.zero - Self.recentSpan)
            let endsLater = old.lastsUntil <= movedIntoPastAt && new.lastsUntil > movedIntoPastAt
            if shift > 0 && isRecent || endsLater { next.movedIntoPastAt = nil }
        } else if new.startsAt <= now {
            let wasComing = old.lastsUntil > now || isPausedEarly
            let wasRecent = old.startsAt > now + (.zero - Self.recentSpan)
            let isSuddenlyOver =
                wasComing && new.lastsUntil <= now && abs(shift) >= Self.moveMin.rawValue
            let isMovedFarBack =
                wasRecent && new.startsAt < min(old.startsAt, now) + (.zero - Self.recentSpan)
            if isSuddenlyOver || isMovedFarBack { next.movedIntoPastAt = now }
        }
        return next
    }
}

extension DateHistory: FieldValue {
    package static var blank: Self { DateHistory() }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("changed_at", &changedAt)
        try visitor.field("moved_into_past_at", &movedIntoPastAt)
        try visitor.field("paused_early", &isPausedEarly)
    }
}

extension EventRow {
    fileprivate var isPaused: Bool { terms?.status == .paused }
}

extension EventShard {
    /// The event's date history. Below feature level 11, the row doesn't store it, so it is rebuilt
    /// from the organizer's recorded changes. Those may lack the event's creation, and never
    /// include the pause with which a restore from a backup stops all sales. A pause at an unknown
    /// time counts as early, because that only keeps the event longer.
    func dateHistory(ofEvent index: EventIndex) -> DateHistory {
        let present = events[index].row
        if let stored = present.dateHistory { return stored }
        guard present.terms?.revision ?? .zero > .zero else { return DateHistory() }
        // Replays the recorded changes on a copy of the row whose dates and terms are cleared.
        var history = DateHistory()
        var row = present
        var hasBeginning = false
        row.content.startsAt = .zero
        row.content.endsAt = nil
        row.terms = nil
        row.scheduledCancellation = nil
        for (command, time) in recordedChanges(ofEvent: index) {
            if case .createEvent(let content) = command {
                row.content = content
                hasBeginning = true
            } else if case .amendEvent(let change) = command {
                let before = row
                change.apply(to: &row, lastHold: 0)
                history = history.recording(row, after: before, at: time)
            }
        }
        let isPauseKnown = hasBeginning && row.isPaused
        history.isPausedEarly = present.isPaused && (history.isPausedEarly || !isPauseKnown)
        return history
    }

    /// Treats every paused event as paused before its start. Called when the log's clock is set
    /// back, because the wrong clock may have made events seem to have begun.
    mutating func countPausesAsEarly() {
        for index in events.presentIndices
        where !events[index].isArchived && events[index].row.isPaused {
            updateEvent(index) { $0.dateHistory?.isPausedEarly = true }
        }
    }

    /// When a sold event was moved into the past. Nil if it has been corrected, ended or cancelled.
    func timeOfMoveIntoPast(ofEvent index: EventIndex) -> WallTime? {
        guard events[index].counts.booked > 0, events[index].row.terms?.status.isFinal == false,
            events[index].row.content.startsAt <= clock
        else { return nil }
        return dateHistory(ofEvent: index).movedIntoPastAt
    }
}
