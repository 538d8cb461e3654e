import API
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

// Serves pages of the Raft log to the backup program (`holdfast backup --follow`), and tracks how
// far that program is behind.

/// A request for a page of the log (`GET /cluster/log`), on its way to the log's thread.
struct LogRead: Sendable {
    let backup: BackupRequest
    let source: LogSource
    /// The page begins after the entry `after`, and ends at the entry `applied` at the latest.
    let after: LogIndex
    let applied: LogIndex
    /// What the backup program says about its folder: its last entries, and how far it can restore.
    /// The log's thread verifies this. Nil if there is no point in verifying it, because the folder
    /// is from before a restore, or is ahead of this node.
    let claim: LogQuery?

    /// Reading this much keeps the log's thread from its writes for less than a millisecond.
    static let bytesMax = 256 * 1_024

    /// Sends the page to the request handler.
    /// - Parameter base: the log begins after this entry. If the client needs older entries, the
    ///   page is empty and says where the log begins.
    func answer(with entries: [Entry], base: LogIndex) {
        let committed = entries.filter { $0.index <= applied }
        backup.send(
            log: LogFile.head(of: source, first: max(after, base).next)
                + LogFile.records(of: committed, from: source))
    }
}

/// Finds out up to which time the backup is complete, although the backup program reports only a
/// log index.
///
/// For example, at 12:00:00 the node has applied entry 100, which becomes the goal. When the
/// program later reports that it has saved entry 100, the backup is complete up to 12:00:00, and
/// the node's position at that moment becomes the next goal.
struct BackupLag {
    /// Everything that was acknowledged before this time is in the log up to this index.
    private var goal: (index: LogIndex, time: WallTime)?

    var hasBegun: Bool { goal != nil }

    /// Records the backup program's progress.
    /// - Parameter saved: the program's folder can restore the entries up to here.
    /// - Parameter present: the node's applied index, and the time at which that index was current.
    /// - Returns: the time up to which the folder is now known to be complete, if that has changed.
    mutating func record(_ saved: LogIndex, present: (index: LogIndex, time: WallTime)) -> WallTime?
    {
        // The first request has no goal yet, so it returns the present time whatever was saved. The
        // alert on old backups needs a time to start from, or it would never fire for a program
        // that never catches up.
        let hasCaughtUp = saved >= present.index
        let reached = hasCaughtUp ? present : goal ?? present
        guard goal == nil || saved >= reached.index else { return nil }
        goal = present
        return reached.time
    }
}

extension Node {
    /// Passes the request to the log's thread. Call this after the iteration's writes were posted.
    /// A follower may apply a new leader's entry before it is written, and until then the log on
    /// disk has the old leader's entry at that index.
    func readLog(_ query: LogQuery, for backup: BackupRequest) {
        // `staleness` is nil until a leader has confirmed this node's state. Until then, its
        // history (the id of the cluster's life since it was founded or restored) may still be that
        // of the backup it was restored from.
        guard core.staleness != nil else { return backup.refuse(.nothingYet) }
        let applied = core.appliedIndex
        let history = core.inventory.history
        let after = query.after ?? applied
        // Refuse a backup that is ahead of the leader's log. A leader has every committed entry, so
        // its disk must have been rolled back.
        if query.history == history.rawValue, core.isLeading, after > core.raft.lastPosition.index {
            return backup.refuse(.diverged)
        }
        let mayBeSameHistory = (query.history ?? history.rawValue) == history.rawValue
        let mayMatch = mayBeSameHistory && after <= applied && (query.saved ?? .zero) <= after
        let read = LogRead(
            backup: backup, source: LogSource(cluster: cluster, history: history), after: after,
            applied: applied, claim: mayMatch ? query : nil)
        guard isRunning, logInbox.offer(.read(read)) else { return backup.refuse(.unavailable) }
    }

    /// Updates the metrics and the health report after the backup program has shown that it can
    /// restore this log up to `saved`.
    func recordBackup(upTo saved: LogIndex) {
        guard let staleness = core.staleness else { return }
        let now = loop.instant
        let isFirstRequest = !backupLag.hasBegun
        let confirmedAt = now.wall + (.zero - staleness)
        let present = (core.appliedIndex, confirmedAt)
        guard let time = backupLag.record(saved, present: present) else { return }
        metrics.storage.backupCompleteAt.set(time.rawValue)
        // The first request only starts the measurement, and proves nothing about the backup.
        guard !isFirstRequest else { return }
        let age = max(.zero, now.wall - time)
        // Tell `GET /health` how old the backup is. The empty list means that there are no
        // incidents.
        let report = HealthReport(from: HealthBoard.matchedBackup, age: age, [])
        health.use { $0.post(report, isFirstHand: true, at: now) }
    }
}
