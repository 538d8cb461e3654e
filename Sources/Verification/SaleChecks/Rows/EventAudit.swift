import Inventory
import Primitives

// Checks an event's row against its previous version: cancellations, and changes of its date.
// `ShardAudit` calls these functions for each event that a log entry changes.

extension EventRow {
    /// Checks that an event is cancelled only when its organizer has asked for that, and that a
    /// scheduled cancellation isn't dropped once it is due.
    /// - Parameters:
    ///   - before: the row before the entry.
    ///   - clock: the entry's time.
    func cancellationFlaws(
        after before: EventRow?, at clock: WallTime, _ facts: EntryFacts
    ) -> [Violation] {
        let status = terms?.status ?? .onSale
        let cancelAt = scheduledCancellation?.at
        let formerCancelAt = before?.scheduledCancellation?.at
        let wasDue = formerCancelAt.map { $0 <= clock } ?? false
        var flaws: [String] = []
        if cancelAt != nil, status == .onSale || status == .cancelled || archivedAt != nil {
            flaws.append("is \(status) or archived, and still to be cancelled")
        }
        if wasDue, status != .cancelled, cancelAt != formerCancelAt {
            flaws.append("was to be cancelled by \(clock)")
        }
        if status == .cancelled, before?.terms?.status != .cancelled, !wasDue,
            !facts.cancelled.contains(content.event)
        {
            flaws.append("is cancelled at \(clock), and nobody asked for that")
        }
        return flaws.map { Violation(.termsOfSale, "event \(number) \($0)") }
    }
}

extension EventRow {
    /// Checks that a change of the event's date is recorded, and that the age at which the event is
    /// archived counts from that change.
    /// - Parameter before: the row before the entry.
    func dateFlaws(after before: EventRow?, at clock: WallTime, _ facts: EntryFacts) -> [Violation]
    {
        guard let before else { return [] }
        let changedAt = dateHistory?.changedAt
        var flaws: [String] = []
        if content.startsAt != before.content.startsAt || content.endsAt != before.content.endsAt,
            changedAt != clock
        {
            flaws.append("doesn't remember that it was moved at \(clock)")
        }
        if facts.level >= .v16, content.startsAt != before.content.startsAt,
            before.terms?.offSaleAt != nil, !facts.namesSaleEnd.contains(content.event)
        {
            flaws.append("has moved, and nobody has said when its sale ends")
        }
        if before.archivedAt == nil, archivedAt != nil, let changedAt,
            clock - changedAt < facts.archiveAges[content.event] ?? .zero
        {
            flaws.append("was moved at \(changedAt), and already archived at \(clock)")
        }
        return flaws.map { Violation(.termsOfSale, "event \(number) \($0)") }
    }
}
