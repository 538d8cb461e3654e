import Inventory
import Primitives

/// A hold that an entry has made or changed, and what it was before.
struct HoldChange {
    var row: HoldRow
    var former: HoldRow?
}

/// When an event's terms were last changed, and whether it was closed before that.
typealias TermsChange = (at: WallTime, wasClosed: Bool)

/// Judges what features add to a shard. Allotments are judged with the terms of holds.
struct FeatureAudits {
    private var queues = QueueAudit()
    private var doors = DoorAudit()

    /// - Parameter events: as the entry leaves them.
    mutating func take(
        _ delta: ShardDelta, _ events: [UInt32: EventRow], _ changed: [UInt32: TermsChange],
        _ holds: [HoldChange], _ words: EntryWords, _ terms: TermsAudit
    ) -> [Violation] {
        [
            queues.take(delta, events, changed, holds, words, terms),
            doors.take(delta.changes),
        ].flatMap { (found: [Violation]) in found }
    }
}
