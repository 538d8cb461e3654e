// The thread that owns the write-ahead log. A sync blocks, and the node's thread must keep
// answering peers and clients meanwhile. So the node posts tasks here, and gets the results in its
// mailbox.
//
// The thread uses group commit. It takes all writes that have gathered while the disk was busy,
// syncs once, and sends one report. A sync costs about as much for one hold as for fifty, so under
// load the thread also pauses for up to 1 ms to let more gather. It doesn't pause after a small
// batch, so a quiet node pays nothing for this.
//
// Writes come first in each batch, because clients are waiting for them. Reads for lagging members
// and backups follow, and then compaction. The next segment, the *spare*, is preallocated only
// while the log is idle.
//
// If the disk is full, the thread keeps retrying the write. If a write fails in any other way, the
// thread reports that and ends, and so does the node.

import API
import NodeDirectory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry
import WriteAheadLog

/// A task for the log's thread.
enum LogTask: Sendable {
    case write(LogWrite)
    case fetch(LogFetch)
    case compact(LogCompaction)
    case read(LogRead)
    /// Personal data was erased by this entry or an earlier one.
    case erased(LogIndex)
}

/// How much disk space the log may use.
struct LogSpace: Sendable {
    /// The node's directory.
    let path: String
    /// Above this size, the log drops what it doesn't need.
    let bytesMax: Int
    /// The space that must stay free, despite preallocation.
    let freeBytesMin: Int
    /// How long the log keeps entries that it doesn't need.
    let retention: Milliseconds

    func hasSpace(_ bytes: Int) -> Bool {
        guard let free = try? FileSystem.freeBytes(at: path) else { return true }
        return free - bytes >= freeBytesMin
    }
}

struct LogThread {
    private var log: WriteAheadLog<PosixDisk>
    private let space: LogSpace
    private let inbox: Mailbox<LogTask>
    private let outbox: Mailbox<NodeMessage>
    private let metrics: StorageMetrics
    private var fullDisk: FullDiskWatch
    /// Reports a full disk separately for the preallocated segment.
    private var fullDiskForSpare: FullDiskWatch
    private var sweep: ErasureSweep
    /// Entries up to here may be removed from the front of the log.
    private var removableIndex = LogIndex.zero
    /// The segment that was last found unreadable.
    private var unreadableSegment: SegmentNumber?
    private var filesCheckedAt = MonotonicTime.zero
    private var fileLoss: FileLoss?
    private var wereFilesDeleted = false

    /// How long the log must be idle before it does background work.
    private static let idleAfter = Milliseconds(20)
    private static let fileCheckInterval = Milliseconds.seconds(1)
    /// The delay before a background write is retried.
    private static let sparePause = Milliseconds.seconds(1)
    /// The delay before an urgent write is retried.
    private static let fullDiskPause = Milliseconds(100)
    /// A batch of this many bytes (about four holds) counts as load.
    private static let busyBatchBytes = 512
    /// No sync is delayed for longer than this after the last one began.
    private static let syncIntervalMax = Milliseconds(1)

    static func start(
        _ log: consuming WriteAheadLog<PosixDisk>, space: LogSpace, inbox: Mailbox<LogTask>,
        outbox: Mailbox<NodeMessage>, metrics: StorageMetrics
    ) throws(SystemError) -> Thread {
        let handedOver = HandOver(log)
        return try Thread.start(name: "holdfast-log") {
            guard let log = handedOver.take() else { return }
            var thread = LogThread(
                log: log, space: space, inbox: inbox, outbox: outbox, metrics: metrics,
                fullDisk: FullDiskWatch(.log, outbox, metrics),
                fullDiskForSpare: FullDiskWatch(.nextLogFile, outbox, metrics),
                sweep: ErasureSweep(
                    keepingFor: space.retention, last: log.last.index,
                    at: SystemClock.monotonicNow()))
            do throws(WALError) {
                try thread.run()
            } catch {
                _ = outbox.offer(.logFailed(error))
            }
        }
    }

    private mutating func run() throws(WALError) {
        var tasks: [LogTask] = []
        // The idle time before the next background work. Nil if there is none until the next write.
        var timeout: Milliseconds? = Self.idleAfter
        metrics.show(log)
        while true {
            if SystemClock.monotonicNow() >= filesCheckedAt + Self.fileCheckInterval {
                checkFiles()
                try sweepErasures()
            }
            switch inbox.wait(into: &tasks, atMost: timeout ?? Self.fileCheckInterval) {
            case .messages:
                timeout = Self.idleAfter
                let pauseEnd = try writeLogTasks(tasks)
                try fetch(tasks)
                try answerReads(tasks)
                for case .erased(let index) in tasks { beginSweep(through: index) }
                for case .compact(let compaction) in tasks { try compact(compaction) }
                SystemClock.sleep(until: pauseEnd)
            case .timedOut:
                if timeout != nil { timeout = try useIdleTime() }
            case .closed:
                checkFiles()
                // The mark says that everything before it was synced. Without it, the next startup
                // would take damage to the last batch for an unfinished write, and drop the batch.
                return try attemptBackgroundWrite { (log) throws(WALError) in
                    try log.appendIdleMark()
                }
            }
        }
    }

    /// Checks that the node's files still exist, and rewrites log files that were deleted. If the
    /// identity is missing, the whole directory may be gone on purpose, so nothing is rewritten.
    private mutating func checkFiles() {
        filesCheckedAt = SystemClock.monotonicNow()
        let layout = DirectoryLayout(space.path)
        var loss: FileLoss? = wereFilesDeleted ? .backInPlace : nil
        // `exists` is also false if the folder can't be accessed. So the identity counts as deleted
        // only if it is missing both before and after the check of access.
        let hasIdentity = FileSystem.exists(layout.identityFile)
        if let refusal = FileLoss.ofAccess(to: layout) {
            loss = refusal
        } else if !hasIdentity, !FileSystem.exists(layout.identityFile) {
            loss = .identity
            wereFilesDeleted = true
        } else if log.lacksFiles() {
            loss = (try? log.rewriteMissingFiles()) == nil ? .log : .backInPlace
            wereFilesDeleted = true
        }
        if loss != fileLoss { _ = outbox.offer(.filesLost(loss)) }
        fileLoss = loss
    }

    /// Appends all writes among the tasks, syncs once, and reports them as durable.
    /// - Returns: the time until which the thread should pause. After a large batch, the pause is
    ///   three times as long as the sync took, but ends at most `syncIntervalMax` after the sync
    ///   began. After a small one, the time is in the past.
    private mutating func writeLogTasks(_ tasks: [LogTask]) throws(WALError) -> MonotonicTime {
        // This stays nil if there is no write. A write without entries still needs a sync.
        var bytes: Int?
        for case .write(let write) in tasks {
            log.append(write)
            bytes = write.entries.reduce(bytes ?? 0) { $0 + $1.data.count }
        }
        guard let bytes else { return .zero }
        let start = SystemClock.monotonicNow()
        let report = try sync()
        let duration = SystemClock.monotonicNow().nanoseconds - start.nanoseconds
        metrics.logFsync.observe(nanoseconds: duration)
        post(.durable(report))
        metrics.show(log)
        guard bytes >= Self.busyBatchBytes else { return .zero }
        let pauseEnd = MonotonicTime(nanoseconds: start.nanoseconds + 4 * duration)
        return min(pauseEnd, start + Self.syncIntervalMax)
    }

    /// Blocks while the disk is full. That is safe, because the core acknowledges nothing without
    /// the report, and stops leading if none arrives for too long.
    private mutating func sync() throws(WALError) -> DurabilityReport {
        while true {
            do throws(WALError) {
                let report = try log.sync()
                fullDisk.writeSucceeded()
                reportPreallocation()
                return report
            } catch {
                guard case .refused(let cause) = error, !inbox.isClosed else { throw error }
                fullDisk.writeFailed(because: "\(cause)", isOutOfSpace: cause.isOutOfSpace)
            }
            SystemClock.sleep(until: SystemClock.monotonicNow() + Self.fullDiskPause)
        }
    }

    private mutating func reportPreallocation() {
        guard let error = log.spareRefusal else { return fullDiskForSpare.writeSucceeded() }
        fullDiskForSpare.writeFailed(because: "\(error)")
    }

    /// Runs background work. If the disk is full, the work is done later.
    private mutating func attemptBackgroundWrite(
        _ work: (inout WriteAheadLog<PosixDisk>) throws(WALError) -> Void
    ) throws(WALError) {
        do throws(WALError) {
            try work(&log)
        } catch {
            guard case .refused = error else { throw error }
        }
    }

    private mutating func fetch(_ tasks: [LogTask]) throws(WALError) {
        for case .fetch(let fetch) in tasks {
            // Entries that were compacted meanwhile can't be sent, so the member will get a
            // snapshot.
            let isKept = fetch.from > log.base.index
            post(
                .fetched(fetch, isKept ? try read(from: fetch.from, bytesMax: fetch.bytesMax) : []))
        }
    }

    /// Answers the backup program's reads. Only one is answered between two syncs, and the others
    /// are refused, so that readers can't hold up the sale.
    private mutating func answerReads(_ tasks: [LogTask]) throws(WALError) {
        var hasServedRead = false
        for case .read(let request) in tasks {
            if hasServedRead {
                request.backup.refuse(.unavailable)
                continue
            }
            hasServedRead = true
            // The backup program has said what its last entries are. Check that they are this
            // log's.
            if let claim = request.claim {
                guard try logMatchesBackup(claim, upTo: request.after) else {
                    request.backup.refuse(.diverged)
                    continue
                }
                if let saved = claim.saved { post(.backupMatched(saved)) }
            }
            let hasNewEntries = request.after >= log.base.index && request.after < request.applied
            let entries =
                hasNewEntries ? try read(from: request.after.next, bytesMax: LogRead.bytesMax) : []
            request.answer(with: entries, base: log.base.index)
        }
    }

    /// Whether a backup's last entries are this log's, as far as the log still has them.
    private mutating func logMatchesBackup(_ claim: LogQuery, upTo last: LogIndex) throws(WALError)
        -> Bool
    {
        guard let tail = claim.tail else { return true }
        var own: [Entry] = []
        while case let next = tail.first.advanced(by: own.count), next <= last {
            guard next > log.base.index, let entry = try read(from: next, bytesMax: 1).first
            else { return true }
            own.append(entry)
        }
        return LogFile.checksum(of: own) == tail.checksum
    }

    /// Reads entries, or returns none if their segment is damaged. That doesn't harm this node,
    /// which has applied them. Once their rows are durable, the log drops them, and a member that
    /// needs them takes a snapshot.
    private mutating func read(from index: LogIndex, bytesMax: Int) throws(WALError) -> [Entry] {
        do throws(WALError) {
            return try log.read(from: index, bytesMax: bytesMax)
        } catch {
            guard let segment = error.segment else { throw error }
            if segment != unreadableSegment { post(.logUnreadable(error)) }
            unreadableSegment = segment
            try compact(LogCompaction(safeIndex: removableIndex, targetIndex: removableIndex))
            return []
        }
    }

    private mutating func compact(_ compaction: LogCompaction) throws(WALError) {
        removableIndex = compaction.safeIndex
        let base = log.base
        let bytesMax = space.bytesMax
        try attemptBackgroundWrite { (log) throws(WALError) in
            try log.compact(
                targetIndex: compaction.targetIndex, safeIndex: compaction.safeIndex,
                bytesMax: bytesMax)
        }
        if log.base != base {
            post(.logCompacted(log.base))
            if sweep.isPending(after: base.index) { log.dropSpare() }
        }
        metrics.show(log)
    }

    /// A spare that was recycled from an old segment still has that segment's records. So the log
    /// keeps no spare from before an erasure.
    private mutating func beginSweep(through index: LogIndex) {
        if !sweep.isPending(after: log.base.index) { log.dropSpare() }
        sweep.erasedThrough = index
    }

    private mutating func sweepErasures() throws(WALError) {
        guard let last = sweep.step(base: log.base.index, last: log.last.index, at: filesCheckedAt)
        else { return }
        let target = min(last, removableIndex)
        try compact(LogCompaction(safeIndex: removableIndex, targetIndex: target))
        guard sweep.isPending(after: log.base.index) else { return }
        try attemptBackgroundWrite { (log) throws(WALError) in try log.endSegment() }
    }

    /// Does a step of background work.
    /// - Returns: the delay until there is more to do. Nil means after the next write.
    private mutating func useIdleTime() throws(WALError) -> Milliseconds? {
        try attemptBackgroundWrite { (log) throws(WALError) in try log.appendIdleMark() }
        // Preallocation must not fill the disk.
        guard space.hasSpace(log.spareBytesMissing) else {
            log.dropSpare()
            return nil
        }
        let progress = try log.prepareSpare()
        reportPreallocation()
        switch progress {
        case .more: return Self.idleAfter
        case .refused: return Self.sparePause
        case .ready: return nil
        }
    }

    /// The node's mailbox is larger than the number of possible requests and answers.
    private func post(_ message: NodeMessage) {
        let taken = outbox.offer(message)
        invariant(taken, "INV-70: the node's mailbox is full: \(outbox.capacity)")
    }
}

extension StorageMetrics {
    fileprivate func show(_ log: borrowing WriteAheadLog<PosixDisk>) {
        logBytes.set(Int64(log.bytes))
        logSegments.set(Int64(log.segmentCount))
        logFirstIndex.set(Int64(log.base.index.next.rawValue))
    }
}
