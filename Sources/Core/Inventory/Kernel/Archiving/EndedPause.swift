package import Primitives

/// The end of a pause or a scheduled cancellation that has outlasted its event's date. Both keep an
/// event from being archived. Without this record, the step that ends them would archive the event
/// at once, before its organizer could exchange the tickets or correct a mistake.
///
/// For example, events are archived after 7 days, and an event on 1 March was paused before it
/// began. On 20 April, its organizer ends the sale. The event is long overdue by then, but it is
/// kept for 30 more days.
package struct EndedPause: Hashable, Sendable {
    package var at: WallTime
    /// The time from which the event's age counted. It is stored because the change that ends the
    /// pause may also set a new date.
    package var agedFrom: WallTime
    package init(at: WallTime, agedFrom: WallTime) {
        self.at = at
        self.agedFrom = agedFrom
    }

    /// How long an event is kept after it has waited for a new date.
    static let grace = Milliseconds.seconds(30 * 86_400)

    /// Whether the event would have been archived without the pause.
    func hasKeptEvent(archivedAfter age: Milliseconds) -> Bool { agedFrom + age <= at }

    func keepsEvent(archivedAfter age: Milliseconds, at now: WallTime) -> Bool {
        var isKept = hasKeptEvent(archivedAfter: age) && now < at + Self.grace
        // A planted bug, which only the simulator can switch on.
        plant(.endedPauseIgnored) { isKept = false }
        return isKept
    }
}

extension EndedPause: FieldValue {
    package static var blank: Self { EndedPause(at: .zero, agedFrom: .zero) }
    package mutating func visit<Visitor: FieldVisitor>(
        _: StaticString, _ visitor: inout Visitor
    ) throws(Visitor.Failure) {
        try visitor.field("at", &at)
        try visitor.field("aged_from", &agedFrom)
    }
}

extension EventRow {
    /// The event's end, its creation or the last change of its date, whichever is latest.
    func agedFrom(_ history: DateHistory?) -> WallTime {
        max(content.lastsUntil, createdAt, history?.changedAt ?? createdAt)
    }
}

extension EventShard {
    /// The event's `endedPause` after it is changed to `row`. It is new if the event has orders,
    /// its date has passed, and the change ends a scheduled cancellation or a pause that began
    /// before that date (`isPausedEarly`).
    func endedPause(ofEvent index: EventIndex, becoming row: EventRow, at now: WallTime)
        -> EndedPause?
    {
        let before = events[index].row
        let history = dateHistory(ofEvent: index)
        let hasEnded =
            history.isPausedEarly && row.dateHistory?.isPausedEarly == false
            || before.scheduledCancellation != nil && row.scheduledCancellation == nil
        let agedFrom = before.agedFrom(history)
        guard hasEnded, agedFrom <= now, events[index].orderCount > 0 else { return row.endedPause }
        // The event may have got a new date during the grace of an earlier pause. It then counts as
        // no less overdue than it was, or this pause would cut that grace short.
        if level.keepsGraceOfPauses, let earlier = row.endedPause,
            now < earlier.at + EndedPause.grace
        {
            return EndedPause(
                at: now, agedFrom: min(agedFrom, earlier.agedFrom + (now - earlier.at)))
        }
        return EndedPause(at: now, agedFrom: agedFrom)
    }
}
