import NodeDirectory
import NodeCore
import Primitives
import Raft
import SeatStore
import SystemIO
import Wire

// The thread that creates snapshots, serves them to other members, and downloads them. A snapshot
// is a copy of all shards at one log index. A member needs one if the leader's log no longer has
// the entries that it lacks. It is sent in parts: first the manifest, which lists the files, and
// then pieces of each file.

/// A task for the snapshot thread.
enum SnapshotTask: Sendable {
    /// Copy every shard as it is at this position.
    case make(LogPosition, HandOver<[ShardCopy]>)
    /// A peer asks for a part.
    case serve(SnapshotPart, to: NodeID)
    /// This node needs a snapshot beyond this index, from this peer. The core repeats this task
    /// until the snapshot has arrived, which is how a stalled download resumes.
    case download(LogIndex, from: NodeID)
    /// A peer's answer.
    case store(SnapshotPiece)
    /// Discard the download, because this node caught up from the log before the snapshot arrived.
    case discard(LogPosition)
    /// A client wants a backup.
    case backUp(WaitingBackups.Request)
    /// The shards couldn't be opened for the requested snapshot.
    case copyFailed(StoreError)
}

/// A message from the snapshot thread to the node.
enum SnapshotReport: Sendable {
    /// The node should start a snapshot, because no existing one will do.
    case snapshotNeeded
    /// Existing snapshots need the log from this index on. Nil if there is none.
    case logNeeded(LogIndex?)
    case made(LogPosition, bytes: Int)
    /// Send this request for a part to a peer.
    case ask(SnapshotPart, of: NodeID)
    /// Send this piece to the peer that has asked for it.
    case answer(SnapshotPiece, to: NodeID)
    case received(bytes: Int)
    /// A complete, checked snapshot is on this node's disk.
    case arrived(LogPosition)
    case failed(SnapshotError)
    case backupEnded(RequestID, BackupResult)
}

/// The thread that copies shards, and sends and receives snapshots. It runs at low priority and at
/// a limited rate, because other threads are selling seats meanwhile.
enum SnapshotThread {
    static func start(
        _ directory: DataDirectory, _ identity: DirectoryIdentity,
        inbox: Mailbox<SnapshotTask>, outbox: Mailbox<NodeMessage>, memory: MemoryBudget
    ) throws(SystemError) -> Thread {
        try Thread.start(name: "holdfast-snap", priority: .low) {
            repeat {
                do throws(DiskError) {
                    var worker = try SnapshotWorker(
                        directory, identity, inbox: inbox, outbox: outbox, memory: memory)
                    worker.run()
                } catch {
                    _ = outbox.offer(.snapshot(.failed(.disk(error))))
                    refuseBackups(because: .disk(error), inbox, outbox)
                }
            } while !inbox.isClosed
        }
    }

    /// Refuses all backups and snapshots for a few seconds after a failure. Other tasks are
    /// dropped. The mailbox must be emptied even so, because each `ShardCopy` in it is an open read
    /// transaction, which keeps SQLite from emptying that shard's WAL.
    private static func refuseBackups(
        because error: SnapshotError, _ inbox: Mailbox<SnapshotTask>,
        _ outbox: Mailbox<NodeMessage>
    ) {
        let end = SystemClock.monotonicNow() + SnapshotWorker.pauseAfterFailure
        var tasks: [SnapshotTask] = []
        while true {
            let left = end.milliseconds(since: SystemClock.monotonicNow())
            guard left > .zero, case .messages = inbox.wait(into: &tasks, atMost: left) else {
                return
            }
            for task in tasks {
                switch task {
                case .backUp(let request):
                    let ending = request.refuse(because: error)
                    _ = outbox.offer(.snapshot(.backupEnded(request.backup.id, ending)))
                case .make, .copyFailed: _ = outbox.offer(.snapshot(.failed(error)))
                case .serve, .download, .store, .discard: break
                }
            }
        }
    }
}

/// The thread's state.
private struct SnapshotWorker {
    var store: SnapshotStore
    var download: SnapshotDownload<PosixDisk>
    var pace: Pacer
    /// The directory for snapshots, and the space that must stay free there.
    let directory: String
    let freeBytesMin: Int
    let inbox: Mailbox<SnapshotTask>
    let outbox: Mailbox<NodeMessage>
    let memory: MemoryBudget

    /// The peer that this node downloads a snapshot from, if known.
    private var source: NodeID?
    private var requests = PieceRequests()
    /// The index that was last reported with `logNeeded`.
    private var reportedOldestIndex: LogIndex?
    /// Whether a member waits for the next snapshot.
    private var isAwaited = false
    /// The earliest time at which members' requests may start another snapshot.
    private var nextSnapshotAllowedAt = MonotonicTime.zero
    /// After a failure, nothing is requested until this time.
    private var pausedUntil = MonotonicTime.zero
    private var backups: WaitingBackups

    /// A source that is silent for this long, or has no snapshot yet, is asked again.
    private static let timeout = Milliseconds(1_000)
    static let pauseAfterFailure = Milliseconds.seconds(10)
    /// How often to check for old snapshots.
    private static let cleanupInterval = Milliseconds.seconds(10)

    init(
        _ directory: DataDirectory, _ identity: DirectoryIdentity, inbox: Mailbox<SnapshotTask>,
        outbox: Mailbox<NodeMessage>, memory: MemoryBudget
    ) throws(DiskError) {
        store = try SnapshotStore(directory: directory.snapshotDirectory, owner: identity.store)
        download = try SnapshotDownload(
            disk: PosixDisk(), folder: directory.incomingDirectory,
            cluster: identity.node.cluster, shardCount: identity.shardCount)
        pace = Pacer(bytesPerSecond: directory.configuration.snapshotBytesPerSecondMax)
        self.directory = directory.path
        freeBytesMin = directory.configuration.diskFreeBytesMin
        self.inbox = inbox
        self.outbox = outbox
        self.memory = memory
        backups = WaitingBackups(at: pace) { id, ending in
            _ = outbox.offer(.snapshot(.backupEnded(id, ending)))
        }
    }

    /// Runs until the inbox is closed.
    mutating func run() {
        var tasks: [SnapshotTask] = []
        while true {
            switch inbox.wait(into: &tasks, atMost: waitTime) {
            case .messages, .timedOut: break
            case .closed: return
            }
            for task in tasks {
                attempt { (worker) throws(SnapshotError) in try worker.carryOut(task) }
            }
            attempt { (worker) throws(SnapshotError) in
                try worker.store.removeIdle(at: SystemClock.monotonicNow())
            }
            requestDueParts()
            if store.oldest != reportedOldestIndex {
                reportedOldestIndex = store.oldest
                report(.logNeeded(reportedOldestIndex))
            }
        }
    }

    /// Reports a failure without affecting the next task.
    private mutating func attempt(_ work: (inout Self) throws(SnapshotError) -> Void) {
        do throws(SnapshotError) {
            try work(&self)
        } catch {
            pausedUntil = SystemClock.monotonicNow() + Self.pauseAfterFailure
            leaveSource()
            // Discard an incomplete download, because it would keep a full disk full.
            if error.isFullDisk, download.whole == nil { try? download.discard() }
            report(.failed(error))
        }
    }

    /// Throws if these bytes would leave too little disk space, because a snapshot must not take
    /// space that the sale needs.
    private func requireSpace(for bytes: Int) throws(SnapshotError) {
        // If the free space is unknown, a full disk will show up as a write error.
        guard let free = try? FileSystem.freeBytes(at: directory),
            free - bytes < freeBytesMin
        else { return }
        throw .noSpace(needed: bytes, free: free, keeping: freeBytesMin)
    }

    private func requireMemory(_ bytes: Int) throws(SnapshotError) {
        guard memory.hasSpace(for: bytes) else { throw .noMemory(needed: bytes) }
    }

    /// How long to wait for tasks before there is other work.
    private var waitTime: Milliseconds {
        guard source != nil, !requestableParts.isEmpty else { return Self.cleanupInterval }
        return max(.zero, pace.dueAt.milliseconds(since: SystemClock.monotonicNow()))
            + Milliseconds(1)
    }

    private mutating func carryOut(_ task: SnapshotTask) throws(SnapshotError) {
        switch task {
        case .make(let position, let copies):
            guard let copies = copies.take() else { return }
            try make(position, copies)
            // Ask for another snapshot if backups are left. They were requested after this one
            // began.
            if !backups.isEmpty { report(.snapshotNeeded) }
        case .serve(let part, let peer):
            let content = try store.content(of: part, at: SystemClock.monotonicNow())
            if content == .notReady { requestSnapshot() }
            report(.answer(SnapshotPiece(part: part, content: content), to: peer))
        case .download(let index, let peer): try beginDownload(index, from: peer)
        case .store(let piece): try take(piece)
        case .discard(let position):
            guard download.whole == position else { return }
            do { try download.discard() } catch { throw .disk(error) }
        case .backUp(let request):
            backups.append(request)
            report(.snapshotNeeded)
        case .copyFailed(let error):
            let error = SnapshotError(error)
            backups.refuseAll(because: error)
            throw error
        }
    }

    /// Asks the node for a snapshot on behalf of a member. One snapshot serves all requests, so
    /// this asks only every few seconds.
    private mutating func requestSnapshot() {
        isAwaited = true
        let now = SystemClock.monotonicNow()
        guard now >= nextSnapshotAllowedAt else { return }
        nextSnapshotAllowedAt = now + Self.pauseAfterFailure
        report(.snapshotNeeded)
    }

    private mutating func make(
        _ position: LogPosition, _ copies: [ShardCopy]
    ) throws(SnapshotError) {
        let inbox = inbox
        var pace = pace
        do throws(SnapshotError) {
            try requireSpace(for: copies.reduce(0) { $0 + $1.bytes })
            try requireMemory(copies.map(\.checkingBytes).max() ?? 0)
            let made = try store.make(
                at: position, copies, now: { SystemClock.monotonicNow() }
            ) {
                pace.record(ShardCopy.bytesAtOnce, at: SystemClock.monotonicNow())
                Self.sleep(until: pace.dueAt, whileOpen: inbox)
                return inbox.isClosed ? .end : .proceed
            }
            report(.made(position, bytes: made.manifest.bytes))
            if let tail = backups.tail(behind: position) {
                // No leader has confirmed this node's state, so the backup also gets the log's
                // entries after the snapshot. They are applied to a second copy of the state. That
                // is read in pieces, and so is assumed to need half of `loadingBytes`.
                try requireMemory(copies.reduce(0) { $0 + $1.loadingBytes } / 2)
                defer { store.clear(made.folder) }
                if let (manifest, reach) = try store.applyUnconfirmed(tail, from: made.folder) {
                    backups.begin(manifest, in: made.folder, reaching: reach)
                }
            } else {
                let isOnlyForBackups = !backups.isEmpty && !isAwaited
                isAwaited = false
                backups.begin(made.manifest, in: made.folder)
                // If no member wants the snapshot, remove it, because it would keep the log from
                // being compacted. The backups have its files open, and so can still read them.
                if isOnlyForBackups {
                    store.withdrawNewest()
                    store.clear(made.folder)
                }
            }
        } catch {
            backups.refuseAll(because: error)
            throw error
        }
    }

    /// Sleeps in short steps, so that a slow copy doesn't delay the node's shutdown.
    private static func sleep(until time: MonotonicTime, whileOpen inbox: Mailbox<SnapshotTask>) {
        while !inbox.isClosed {
            let now = SystemClock.monotonicNow()
            guard now < time else { return }
            SystemClock.sleep(until: min(time, now + Milliseconds(100)))
        }
    }

    private mutating func beginDownload(_ index: LogIndex, from peer: NodeID) throws(SnapshotError)
    {
        if let completed = download.whole {
            if completed.index > index { return report(.arrived(completed)) }
            // The snapshot arrived too late, because the node now needs a newer one.
            do { try download.discard() } catch { throw .disk(error) }
        }
        let now = SystemClock.monotonicNow()
        if requests.silence(at: now) >= Self.timeout { leaveSource() }
        guard source == nil, now >= pausedUntil else { return }
        source = peer
    }

    /// Stops waiting for the outstanding requests.
    private mutating func leaveSource() {
        source = nil
        requests.removeAll()
    }

    /// The parts that may be requested, besides those already in flight.
    private var requestableParts: ArraySlice<(part: SnapshotPart, bytes: Int)> {
        download.next(requests.countMax).dropFirst(requests.count)
    }

    private mutating func take(_ piece: SnapshotPiece) throws(SnapshotError) {
        // Before a download begins, check that the whole snapshot fits on the disk.
        if piece.part == .manifest, download.nextPart == .manifest,
            case .bytes(let bytes) = piece.content
        {
            guard let manifest = SnapshotManifest(bytes) else { throw .otherFormat }
            try requireSpace(for: manifest.bytes)
        }
        let progress: SnapshotDownload<PosixDisk>.Progress
        do { progress = try download.store(piece) } catch { throw .disk(error) }
        if case .bytes(let bytes) = piece.content, progress != .ignored {
            report(.received(bytes: bytes.count))
        }
        switch progress {
        case .more:
            requests.finishFirst(at: SystemClock.monotonicNow(), next: download.nextPart)
        case .later, .ignored: break
        case .arrived(let position):
            leaveSource()
            report(.arrived(position))
        }
    }

    private mutating func requestDueParts() {
        guard let source else { return }
        for (part, bytes) in requestableParts {
            let now = SystemClock.monotonicNow()
            guard pace.dueAt <= now else { return }
            pace.record(bytes, at: now)
            requests.add(part, at: now)
            report(.ask(part, of: source))
        }
    }

    /// Sends a report to the node. If its mailbox is full, the node is about to end anyway.
    private func report(_ report: SnapshotReport) { _ = outbox.offer(.snapshot(report)) }
}
