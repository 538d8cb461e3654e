// Decides how far the log may be compacted (Raft paper §7).
//
// Suppose that every shard's file has the entries up to 9,000, and that this node had applied 6,000
// ten minutes ago, which is the retention time. The log should then be compacted up to 6,000
// (`targetIndex`). If it is still too large, it may be compacted up to 9,000 (`safeIndex`).

package import Primitives

/// Which entries may be removed from the front of a node's log: those whose changes are durable in
/// every shard's file. Some of them are kept for a while, because a member that was away catches up
/// from them much faster than from a snapshot.
package struct LogRetention: Sendable {
    /// How far this node had applied the log at one time.
    private struct Moment {
        var time: MonotonicTime
        var appliedIndex: LogIndex
    }

    /// The age of entries is measured in sixteenths of the retention time.
    private static let momentsPerSpan = 16

    private let retentionTime: Milliseconds
    /// Oldest first. There are two more than the retention time needs, so that one is always old
    /// enough to give `targetIndex`.
    private var moments = Ring<Moment>(capacity: momentsPerSpan + 2)
    private var safeIndex = LogIndex.zero

    /// - Parameter retentionTime: how long entries are kept after they were applied.
    package init(keepingFor retentionTime: Milliseconds) { self.retentionTime = retentionTime }

    /// Records, from time to time, how far the log is applied.
    package mutating func record(_ appliedIndex: LogIndex, at now: MonotonicTime) {
        let interval = Milliseconds(retentionTime.rawValue / Int64(Self.momentsPerSpan))
        if let last = moments.last, now.milliseconds(since: last.time) < interval { return }
        if moments.isFull { _ = moments.popFirst() }
        _ = moments.offer(Moment(time: now, appliedIndex: appliedIndex))
    }

    /// Called when everything up to `index` is durable in every shard's file.
    /// - Parameter snapshot: the index of a snapshot that a member may be downloading. That member
    ///   needs the log from there on.
    /// - Returns: nil if nothing more may be removed.
    package mutating func compaction(
        safeThrough index: LogIndex, snapshot: LogIndex?, at now: MonotonicTime
    ) -> LogCompaction? {
        let safe = min(index, snapshot ?? index)
        guard safe > safeIndex else { return nil }
        safeIndex = safe
        let old = moments.last { now.milliseconds(since: $0.time) >= retentionTime }
        return LogCompaction(safeIndex: safe, targetIndex: min(safe, old?.appliedIndex ?? .zero))
    }
}

/// A request to compact the log, which removes entries from its front. The log only removes whole
/// files.
package struct LogCompaction: Hashable, Sendable {
    /// Entries up to here may be removed. The log removes them if it is larger than it should be.
    package var safeIndex: LogIndex
    /// Entries up to here have been kept long enough.
    package var targetIndex: LogIndex
    package init(safeIndex: LogIndex, targetIndex: LogIndex) {
        self.safeIndex = safeIndex
        self.targetIndex = targetIndex
    }
}
