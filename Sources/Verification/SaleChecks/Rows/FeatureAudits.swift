import Inventory
import Primitives

/// A hold that an entry created or changed, with its previous row.
struct HoldChange {
    var row: HoldRow
    var former: HoldRow?
}

/// When an event's terms were last changed, and whether it was closed before that.
typealias TermsChange = (at: WallTime, wasClosed: Bool)

/// A shard's rows after an entry, by number. Seats are keyed by their event's number.
struct RowsAfterEntry {
    var events: [UInt32: EventRow]
    var seats: [UInt32: [SeatImage]]
    var holds: [UInt64: HoldRow]
}

/// Audits the rows that features add to a shard. `TermsAudit` covers allotments.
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

    /// Reports background work that is due at this time, but isn't done.
    func unfinished(at clock: WallTime) -> [Violation] { wishes.unfinished(at: clock) }
}
