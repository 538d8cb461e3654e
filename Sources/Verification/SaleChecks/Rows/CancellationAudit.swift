import Inventory
import Primitives

extension EventRow {
    /// Checks that an event is cancelled neither earlier nor less surely than its organizer said.
    /// - Parameters:
    ///   - before: the row before the entry.
    ///   - clock: the entry's time.
    func cancellationFlaws(
        after before: EventRow?, at clock: WallTime, _ words: EntryFacts
    ) -> [Violation] {
        let (status, time) = (terms?.status ?? .onSale, scheduledCancellation?.at)
        let formerTime = before?.scheduledCancellation?.at
        let wasDue = formerTime.map { $0 <= clock } ?? false
        var flaws: [String] = []
        if time != nil, status == .onSale || status == .cancelled || archivedAt != nil {
            flaws.append("is \(status) or archived, and still to be cancelled")
        }
        if wasDue, status != .cancelled, time != formerTime {
            flaws.append("was to be cancelled by \(clock)")
        }
        if status == .cancelled, before?.terms?.status != .cancelled, !wasDue,
            !words.cancelled.contains(content.event)
        {
            flaws.append("is cancelled at \(clock), and nobody asked for that")
        }
        return flaws.map { Violation(.termsOfSale, "event \(number) \($0)") }
    }
}
