import API
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

/// A request for a page of the log, on its way to the log's thread.
struct LogRead: Sendable {
    let order: BackupOrder
    let source: LogSource
    /// The page has entries after the first index, up to the second at most.
    let after: LogIndex
    let applied: LogIndex
    /// The caller's claim about its backup. Nil if it can't be true of this log, or not yet.
    let claim: LogQuery?

    /// Reading this much keeps the log's thread from its writes for less than a millisecond.
    static let bytesMax = 256 * 1_024

    /// - Parameter base: the log begins after this entry. If the client needs older ones, the page
    ///   is empty and says where the log begins.
    func answer(with entries: [Entry], base: LogIndex) {
        let committed = entries.filter { $0.index <= applied }
        order.send(
            log: LogFile.head(of: source, first: max(after, base).next)
                + LogFile.records(of: committed, from: source))
    }
}

/// Finds out when the backup program last had everything.
struct BackupLag {
    /// Everything that was acknowledged before this time is in the log up to this index.
    private var goal: (index: LogIndex, time: WallTime)?

    var hasBegun: Bool { goal != nil }

    /// - Parameters:
    ///   - saved: the program's folder can restore the entries up to here.
    ///   - present: the goal as of now.
    /// - Returns: the time up to which the folder is now known to be complete, if that is news.
    mutating func note(_ saved: LogIndex, present: (index: LogIndex, time: WallTime)) -> WallTime? {
        // The first request counts too, or a program that never catches up would raise no alert.
        let reached = saved >= present.index ? present : goal ?? present
        guard goal == nil || saved >= reached.index else { return nil }
        goal = present
        return reached.time
    }
}

extension Node {
    /// Passes the request to the log's thread. Call it after the iteration's writes, because until
    /// then the log on disk may have another leader's entry at an index that has just been applied.
    func readLog(_ query: LogQuery, for order: BackupOrder) {
        // Until a leader has confirmed this node's state, the history may be a backup's.
        guard core.staleness != nil else { return order.refuse(.nothingYet) }
        let (applied, history) = (core.appliedIndex, core.inventory.history)
        let after = query.after ?? applied
        // A leader has every committed entry, unless its disk was rolled back.
        if query.history == history.rawValue, core.isLeading, after > core.raft.lastPosition.index {
            return order.refuse(.diverged)
        }
        let mayMatch =
            query.history ?? history.rawValue == history.rawValue && after <= applied
            && query.saved ?? .zero <= after
        let read = LogRead(
            order: order, source: LogSource(cluster: cluster, history: history), after: after,
            applied: applied, claim: mayMatch ? query : nil)
        guard isRunning, logInbox.offer(.read(read)) else { return order.refuse(.unavailable) }
    }

    func noteBackup(upTo saved: LogIndex) {
        guard let staleness = core.staleness else { return }
        let (now, isEvidence) = (loop.instant, backupLag.hasBegun)
        let present = (core.appliedIndex, now.wall + (.zero - staleness))
        guard let time = backupLag.note(saved, present: present) else { return }
        metrics.storage.backupCompleteAt.set(time.rawValue)
        guard isEvidence else { return }
        let age = max(.zero, now.wall - time)
        let report = HealthReport(from: HealthBoard.matchedBackup, age: age, [])
        health.use { $0.post(report, isFirstHand: true, at: now) }
    }
}
