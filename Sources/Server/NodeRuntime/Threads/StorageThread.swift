import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SeatStore
import SystemIO
import Telemetry

/// A task for the storage thread.
enum StorageTask: Sendable {
    case write(ShardDelta)
    /// A flush request, which is answered once everything before it is in the files.
    case flush(RequestID)
    /// Begins a snapshot. The core has sent the rows that bring every shard to this position in
    /// earlier tasks.
    case copy(LogPosition)
    /// The current voters, and whether they come from the log of a cluster that has begun.
    case voters([NodeID], isFromLog: Bool)
    /// Personal data was erased by this entry or an earlier one.
    case erased(LogIndex)
}

/// The thread that writes changed rows to the shards' SQLite files, some time after they changed in
/// memory (write-behind). It writes everything that has accumulated in one transaction per shard.
/// It runs at low priority, because nothing waits for it. It also measures the free disk space,
/// because it can afford to block on a hanging disk.
struct StorageThread {
    private let store: SeatStore
    private let directory: DataDirectory
    private let mailboxes: NodeMailboxes
    private let metrics: StorageMetrics
    /// The indexes of the shards that need a checkpoint. The one that has waited longest comes
    /// first. A checkpoint syncs the shard's WAL, which is quick if the kernel has had time to
    /// write most of it.
    private var shardsToCheckpoint: [Int]
    /// The current voters, until they are recorded in the directory.
    private var voters: [NodeID]?
    /// Whether this node knows no members yet, and so may be told to found a cluster.
    private var waitsForCluster = true
    /// Whether a venue has been imported since freed memory was last returned to the system.
    /// Importing a large venue takes many times the memory that it keeps.
    private var hasImportedVenue = false
    /// Rows that haven't been written to the files yet, in order.
    private var unwritten: [ShardDelta] = []
    private var fullDisk: FullDiskWatch
    /// An erasure whose former pages may still be in the WALs. A start assumes one.
    private var erasedAt: LogIndex? = .zero
    /// Why `unwritten` couldn't be written.
    private var writeError: StoreError?

    /// How often a shard is checkpointed.
    private static let checkpointInterval = Milliseconds(500)
    /// While it writes rows, the thread pauses for `pauseTime` after each `stepTime` of work.
    private static let stepTime = Milliseconds(1)
    private static let pauseTime = Milliseconds(2)

    static func start(
        _ store: HandOver<SeatStore>, in directory: DataDirectory, _ mailboxes: NodeMailboxes,
        metrics: StorageMetrics
    ) throws(SystemError) -> Thread {
        return try Thread.start(name: "holdfast-store", priority: .low) {
            guard let store = store.take() else { return }
            var thread = StorageThread(
                store: store, directory: directory, mailboxes: mailboxes, metrics: metrics,
                shardsToCheckpoint: Array(store.shards.indices),
                fullDisk: FullDiskWatch(.shards, mailboxes.node, metrics))
            do throws(StoreError) {
                try thread.run()
            } catch {
                _ = mailboxes.node.offer(.storeFailed(error))
            }
        }
    }

    private mutating func run() throws(StoreError) {
        var tasks: [StorageTask] = []
        var durableIndex = LogIndex.zero
        var checkpointAt = SystemClock.monotonicNow() + Self.checkpointInterval
        measureSpace()
        while true {
            switch mailboxes.storage.wait(into: &tasks, atMost: Self.checkpointInterval) {
            case .messages:
                try carryOut(tasks)
                tasks.removeAll(keepingCapacity: true)
            case .timedOut: break
            case .closed: return recordVoters()
            }
            let now = SystemClock.monotonicNow()
            guard now >= checkpointAt else { continue }
            checkpointAt = now + Self.checkpointInterval
            measureSpace()
            recordVoters()
            if waitsForCluster, directory.isFoundingRequested {
                _ = mailboxes.node.offer(.foundingRequested)
            }
            try writeDeltas()
            try checkpoint()
            try emptyWALsAfterErasure()
            if hasImportedVenue { trimMalloc() }
            hasImportedVenue = false
            if store.durableIndex > durableIndex {
                durableIndex = store.durableIndex
                _ = mailboxes.node.offer(.checkpointed(durableIndex))
            }
        }
    }

    /// Checkpoints the shard that has waited longest. Data that doesn't fit on a full disk stays in
    /// the WAL.
    private mutating func checkpoint() throws(StoreError) {
        guard let shard = shardsToCheckpoint.first else { return }
        shardsToCheckpoint.removeFirst()
        do throws(StoreError) {
            let report = try store.shards[shard].checkpoint()
            metrics.show(report, of: shard)
            if report.outcome != .complete { shardsToCheckpoint.append(shard) }
            if unwritten.isEmpty { fullDisk.writeSucceeded() }
        } catch {
            shardsToCheckpoint.append(shard)
            try reportIfTransient(after: error)
        }
    }

    /// SQLite reuses a WAL from its start, so old pages can stay at its end for good.
    private mutating func emptyWALsAfterErasure() throws(StoreError) {
        guard let index = erasedAt, store.durableIndex >= index else { return }
        do throws(StoreError) {
            var areEmpty = true
            for shard in store.shards where try !shard.emptyWAL() { areEmpty = false }
            if areEmpty { erasedAt = nil }
        } catch {
            try reportIfTransient(after: error)
        }
    }

    /// Reports a transient error, such as a full disk, and throws any other. A failed transaction
    /// has changed nothing, so it can be repeated later.
    private mutating func reportIfTransient(after error: StoreError) throws(StoreError) {
        guard case .sqlite(let cause) = error, cause.kind.isTransient else { throw error }
        writeError = error
        fullDisk.writeFailed(because: "\(error)")
    }

    /// Records the voters in the directory. If that fails, as on a full disk, a later call retries.
    private mutating func recordVoters() {
        guard let voters else { return }
        do throws(DiskError) {
            try directory.record(voters: voters)
            self.voters = nil
        } catch {}
    }

    /// If the measurement fails, the last value stands.
    private func measureSpace() {
        guard let bytes = try? FileSystem.freeBytes(at: directory.path) else { return }
        metrics.freeBytes.set(Int64(bytes))
        if let size = try? FileSystem.sizeBytes(at: directory.path) {
            metrics.diskBytes.set(Int64(size))
        }
        _ = mailboxes.node.offer(.freeSpace(bytes: bytes))
    }

    private mutating func carryOut(_ tasks: [StorageTask]) throws(StoreError) {
        var flushRequests: [RequestID] = []
        for task in tasks {
            switch task {
            case .write(let delta): take(delta)
            case .erased(let index): erasedAt = index
            case .flush(let request): flushRequests.append(request)
            case .copy(let position):
                try writeDeltas()
                beginCopies(position)
            case .voters(let voters, let isFromLog):
                self.voters = voters
                waitsForCluster = false
                if isFromLog { directory.recordFounding() }
            }
        }
        try writeDeltas()
        // If rows are left, the disk is full. The node refuses its waiting flush requests when it
        // gets that report (`Node.diskDidRejectWrites`).
        guard unwritten.isEmpty else { return }
        for request in flushRequests { _ = mailboxes.node.offer(.flushed(request)) }
    }

    private mutating func take(_ delta: ShardDelta) {
        let index = store.position(of: delta.shard)
        if !delta.changes.venueParts.isEmpty { hasImportedVenue = true }
        metrics.shardRowsWritten[index].add(UInt64(delta.changes.count))
        unwritten.append(delta)
    }

    /// Writes the waiting rows. If the disk is full, they keep waiting. The log has all of them,
    /// and the node accepts no more entries than it has space for.
    private mutating func writeDeltas() throws(StoreError) {
        guard !unwritten.isEmpty else { return }
        let before = unwrittenRows
        do throws(StoreError) {
            let betweenRows = makePacer()
            while let shard = unwritten.first?.shard {
                let deltas = unwritten.filter { $0.shard == shard }
                try store[shard].write(deltas, betweenRows: betweenRows)
                unwritten.removeAll { $0.shard == shard }
                let index = store.position(of: shard)
                if !shardsToCheckpoint.contains(index) { shardsToCheckpoint.append(index) }
                if deltas.contains(where: \.changes.coldOrders.addsColdOrders) {
                    _ = mailboxes.node.offer(.coldOrdersWritten(shard))
                }
            }
        } catch {
            try reportIfTransient(after: error)
        }
        // If the node's mailbox is full, the node is about to end, and this isn't needed.
        _ = mailboxes.node.offer(.stored(rows: before - unwrittenRows))
    }

    private var unwrittenRows: Int { unwritten.reduce(0) { $0 + $1.changes.count } }

    /// Returns the function to call between rows, which pauses now and then. On a small machine,
    /// writing a second's rows at once would occupy a processor long enough to delay holds. There
    /// are no pauses while another task is waiting.
    private func makePacer() -> () -> Void {
        var workingSince = SystemClock.monotonicNow()
        return {
            let now = SystemClock.monotonicNow()
            guard now.milliseconds(since: workingSince) >= Self.stepTime,
                mailboxes.storage.count == 0, !mailboxes.storage.isClosed
            else { return }
            SystemClock.sleep(until: now + Self.pauseTime)
            workingSince = SystemClock.monotonicNow()
        }
    }

    /// Opens a read transaction on each shard's file, and passes these to the snapshot thread. A
    /// failure doesn't stop the node.
    private func beginCopies(_ position: LogPosition) {
        var copies: [ShardCopy] = []
        do throws(StoreError) {
            // If rows couldn't be written, the files haven't reached `position`.
            if !unwritten.isEmpty, let writeError { throw writeError }
            for shard in store.shards { copies.append(try shard.beginCopy()) }
        } catch {
            _ = mailboxes.snapshots.offer(.copyFailed(error))
            return
        }
        invariant(
            copies.allSatisfy { $0.appliedIndex == position.index },
            "INV-76: copies at \(copies.map(\.appliedIndex)) for a snapshot of \(position)")
        _ = mailboxes.snapshots.offer(.make(position, HandOver(copies)))
    }
}

extension StorageMetrics {
    /// A checkpoint that didn't run has no figures.
    fileprivate func show(_ report: CheckpointReport, of shard: Int) {
        if let bytes = report.walBytes { sqliteWALBytes[shard].set(Int64(bytes)) }
        switch report.outcome {
        case .complete: sqliteWALHeld[shard].set(0)
        case .heldByReader: sqliteWALHeld[shard].set(1)
        case .checkpointedByAnother: break
        }
    }
}
