import Inventory
import Primitives

/// A hold that an entry has made or changed, and what it was before.
struct HoldChange {
    var row: HoldRow
    var former: HoldRow?
}

/// When an event's terms were last changed, and whether it was closed before that.
typealias TermsChange = (at: WallTime, wasClosed: Bool)

/// A shard's rows as an entry leaves them, by their numbers. Seats are by their event's number.
struct RowsAfterEntry {
    var events: [UInt32: EventRow]
    var seats: [UInt32: [SeatImage]]
    var holds: [UInt64: HoldRow]
}

/// Judges what features add to a shard. Allotments are judged with the terms of holds.
struct FeatureAudits {
    private var queues = QueueAudit()
    private var doors = DoorAudit()
    private var wishes = WishAudit()

    mutating func take(
        _ delta: ShardDelta, _ rows: RowsAfterEntry, _ changed: [UInt32: TermsChange],
        _ holds: [HoldChange], _ words: EntryWords, _ terms: TermsAudit
    ) -> [Violation] {
        [
            queues.take(delta, rows.events, changed, holds, words, terms),
            doors.take(delta.changes),
            wishes.take(delta, rows, holds, words),
        ].flatMap { (found: [Violation]) in found }
    }

    /// Work that needs no request, could be done at this time, and isn't done yet.
    func unfinished(at clock: WallTime) -> [Violation] { wishes.unfinished(at: clock) }
}
