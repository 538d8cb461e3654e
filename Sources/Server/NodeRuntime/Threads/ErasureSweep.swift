import Primitives
import Raft

/// Plans how an erased name leaves the log within the log's retention time.
///
/// The log removes only whole segments, and a theatre may take years to fill one. So the sweep has
/// two steps: the first ends the current segment, and the second removes it. Each waits for almost
/// half of the retention time, so that many erasures share one segment, and a member that is away
/// for a moment needs no snapshot.
struct ErasureSweep {
    private let interval: Milliseconds
    private var stepAt: MonotonicTime
    /// Entries up to here may have erased names.
    var erasedThrough: LogIndex
    /// The log's last entry at the previous step.
    private var endedAt = LogIndex.zero

    /// - Parameter last: the log's last entry. A start doesn't look for erasures, but assumes one.
    init(keepingFor retention: Milliseconds, last: LogIndex, at now: MonotonicTime) {
        interval = Milliseconds(retention.rawValue * 9 / 20)
        stepAt = now + interval
        erasedThrough = last
    }

    /// Whether a log that begins after `base` may have erased names.
    func isPending(after base: LogIndex) -> Bool { base < erasedThrough }

    /// Returns the last entry to remove if a step is due. The caller then ends the segment.
    mutating func step(base: LogIndex, last: LogIndex, at now: MonotonicTime) -> LogIndex? {
        guard now >= stepAt else { return nil }
        stepAt = now + interval
        guard isPending(after: base) else { return nil }
        defer { endedAt = last }
        return endedAt
    }
}
