import Inventory
import Primitives

extension EventRow {
    /// Checks that a change of the event's date is recorded, and delays its archiving.
    /// - Parameter before: the row before the entry.
    func dateFlaws(after before: EventRow?, at clock: WallTime, _ words: EntryFacts) -> [Violation]
    {
        guard words.storesDateHistory, let before else { return [] }
        let changedAt = dateHistory?.changedAt
        var flaws: [String] = []
        if content.startsAt != before.content.startsAt || content.endsAt != before.content.endsAt,
            changedAt != clock
        {
            flaws.append("doesn't remember that it was moved at \(clock)")
        }
        if before.archivedAt == nil, archivedAt != nil, let changedAt,
            clock - changedAt < words.archiveAges[content.event] ?? .zero
        {
            flaws.append("was moved at \(changedAt), and already archived at \(clock)")
        }
        return flaws.map { Violation(.termsOfSale, "event \(number) \($0)") }
    }
}
