import NodeCore
import Primitives
import SystemIO

/// Tracks the backups that a node is sending to clients. The limit is two, because each uses disk
/// and network bandwidth. A client that reads slowly uses hardly any, but could block other backups
/// for hours, so it keeps its slot only while no other client wants it.
struct ActiveBackups {
    private struct Backup {
        let id: RequestID
        let pipe: BytePipe
        /// At the last check, the bytes that waited in the pipe, and those that the client had
        /// read.
        var progress = (waiting: 0, taken: 0)
        var isSlow = false
    }

    private static let countMax = 2
    /// The time between two checks of progress.
    static let interval = Milliseconds.seconds(5)
    /// A client is slow if it reads less than this per interval, although more is waiting.
    static let bytesMin = 5 << 20

    private var backups: [Backup] = []
    /// Backups that have lost their slot to another client, but whose threads haven't ended yet.
    private var displaced: Set<RequestID> = []

    /// Whether a timer calls `checkProgress`.
    var isWatched = false
    var isEmpty: Bool { backups.isEmpty }

    /// Whether another backup may begin.
    var hasSpace: Bool { backups.count < Self.countMax || backups.contains(where: \.isSlow) }

    /// Records a new backup. If no slot is free, aborts a slow client's backup.
    mutating func begin(_ id: RequestID, into pipe: BytePipe) {
        if backups.count >= Self.countMax, let slow = backups.firstIndex(where: \.isSlow) {
            let backup = backups.remove(at: slow)
            displaced.insert(backup.id)
            backup.pipe.abandon()
        }
        backups.append(Backup(id: id, pipe: pipe))
    }

    /// - Returns: whether the backup had been displaced.
    mutating func end(_ id: RequestID) -> Bool {
        backups.removeAll { $0.id == id }
        return displaced.remove(id) != nil
    }

    /// Finds out which clients are slow. Call this once per `interval`.
    mutating func checkProgress() {
        for index in backups.indices {
            let (before, now) = (backups[index].progress, backups[index].pipe.progress)
            backups[index].isSlow =
                before.waiting > 0 && now.waiting > 0 && now.taken - before.taken < Self.bytesMin
            backups[index].progress = now
        }
    }
}
