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

    private let span: Milliseconds
    /// For the last span and a little more, by rising time.
    private var moments = Ring<Moment>(capacity: momentsPerSpan + 2)
    private var safeIndex = LogIndex.zero

    /// - Parameter span: how long entries are kept after they were applied.
    package init(keepingFor span: Milliseconds) { self.span = span }

    /// Records, from time to time, how far the log is applied.
    package mutating func note(_ appliedIndex: LogIndex, at now: MonotonicTime) {
        let interval = Milliseconds(span.rawValue / Int64(Self.momentsPerSpan))
        if let last = moments.last, now.milliseconds(since: last.time) < interval { return }
        if moments.isFull { _ = moments.popFirst() }
        _ = moments.offer(Moment(time: now, appliedIndex: appliedIndex))
    }

    /// Called when everything up to `index` is durable in every shard's file.
    /// - Parameter snapshot: the index of a snapshot that a member may be taking. That member needs
    ///   the log from there on.
    /// - Returns: nil if nothing more may be removed.
    package mutating func cut(
        safeThrough index: LogIndex, snapshot: LogIndex?, at now: MonotonicTime
    ) -> LogCut? {
        let mayGo = min(index, snapshot ?? index)
        guard mayGo > safeIndex else { return nil }
        safeIndex = mayGo
        let old = moments.last { now.milliseconds(since: $0.time) >= span }
        return LogCut(mayGo: mayGo, shouldGo: min(mayGo, old?.appliedIndex ?? .zero))
    }
}

/// A request to remove entries from the front of the log. The log only removes whole files.
package struct LogCut: Hashable, Sendable {
    /// Entries up to here may be removed. The log removes them if it is larger than it should be.
    package var mayGo: LogIndex
    /// Entries up to here have been kept long enough.
    package var shouldGo: LogIndex
    package init(mayGo: LogIndex, shouldGo: LogIndex) {
        self.mayGo = mayGo
        self.shouldGo = shouldGo
    }
}
