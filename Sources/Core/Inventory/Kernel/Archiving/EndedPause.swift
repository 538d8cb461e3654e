package import Primitives

/// The end of a pause or a scheduled cancellation that has outlasted its show's date. Both keep a
/// show from being archived. Without this record, the step that ends them would archive the show at
/// once, before its organizer could exchange the tickets or correct a slip.
///
/// For example, events are archived after 7 days, and a show on 1 March was paused before it began.
/// On 20 April, its organizer ends the sale. The show is long overdue by then, but it is kept for
/// 30 more days.
package struct EndedPause: Hashable, Sendable {
    package var at: WallTime
    /// The time from which the show's age counted. A new date may come with the pause's end.
    package var agedFrom: WallTime
    package init(at: WallTime, agedFrom: WallTime) { (self.at, self.agedFrom) = (at, agedFrom) }

    /// How long a show is kept after it has waited for a new date.
    static let grace = Milliseconds.seconds(30 * 86_400)

    /// Whether the show would have been archived without the pause.
    func hasKeptShow(archivedAfter age: Milliseconds) -> Bool { agedFrom + age <= at }

    func keepsShow(archivedAfter age: Milliseconds, at now: WallTime) -> Bool {
        var isKept = hasKeptShow(archivedAfter: age) && now < at + Self.grace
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
    /// The event's `endedPause` after it is changed to `row`. It is new if the change ends an early
    /// pause or a scheduled cancellation of an event that has orders, and whose date has passed.
    func endedPause(ofEvent index: EventIndex, becoming row: EventRow, at now: WallTime)
        -> EndedPause?
    {
        let (before, history) = (events[index].row, dateHistory(ofEvent: index))
        let hasEnded =
            history.isPausedEarly && row.dateHistory?.isPausedEarly == false
            || before.scheduledCancellation != nil && row.scheduledCancellation == nil
        let agedFrom = before.agedFrom(history)
        guard hasEnded, agedFrom <= now, events[index].orderCount > 0 else { return row.endedPause }
        return EndedPause(at: now, agedFrom: agedFrom)
    }
}
