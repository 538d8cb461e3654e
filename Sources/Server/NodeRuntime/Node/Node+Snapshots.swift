import API
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

/// The node's part in snapshots and backups. A snapshot is a copy of all shards at one log index,
/// for a member that is too far behind. A backup is a snapshot that is sent to a client. The
/// snapshot thread does the work, and reports here.
extension Node {
    /// Tells the core which entries neither the shards nor a snapshot need.
    func offerCompaction() {
        handle(.checkpointed(checkpointedIndex, snapshot: oldestSnapshotIndex))
    }

    /// Handles a report from the snapshot thread. Most reports are for peers.
    func take(_ report: SnapshotReport) {
        switch report {
        case .snapshotNeeded: administer(.snapshot)
        case .logNeeded(let index):
            oldestSnapshotIndex = index
            offerCompaction()
        case .made(let position, let bytes):
            isMakingSnapshot = false
            metrics.storage.snapshotsMade.add()
            // Clear any report of damage, because making a snapshot checks a copy of every file.
            metrics.storage.filesDamaged.set(0)
            reportImpairments()
            logger.info(
                "snapshot made",
                [
                    "index": .integer(Int64(position.index.rawValue)),
                    "bytes": .integer(Int64(bytes)),
                ])
        case .ask(let part, let peer):
            if part == .manifest { logger.info("receiving a snapshot", ["from": "\(peer)"]) }
            send(.snapshotRequest(part), to: peer)
        case .answer(let piece, let peer): send(.snapshotPiece(piece), to: peer)
        case .received(let bytes): metrics.storage.snapshotBytesReceived.add(UInt64(bytes))
        // This node isn't behind. It has downloaded the snapshot because its own files are damaged.
        case .arrived(let position) where core.needsFiles(of: position):
            logger.info("restarting to replace damaged files with another member's")
            leave(.replaceShards, within: Self.handOverTimeout)
        case .arrived(let position):
            handle(.snapshotArrived(position))
            // If the core still needs the snapshot, it has just halted, and the node restarts from
            // it. Otherwise the node has caught up from the log meanwhile.
            if !hasHalted { _ = snapshotInbox.offer(.discard(position)) }
        case .failed(let error):
            isMakingSnapshot = false
            if case .damaged(let reason) = error { return reportDamagedFiles(reason) }
            logger.warn("snapshot failed", ["reason": "\(error)"])
        case .backupEnded(let id, let ending): take(ending, of: id)
        }
    }

    /// Reports that a shard's file is damaged. The state in memory is still correct, so the node
    /// could go on leading. But its snapshots would all fail, and a member that needs one would
    /// wait for ever. So it hands the leadership to another node.
    private func reportDamagedFiles(_ reason: String) {
        metrics.storage.filesDamaged.set(1)
        reportImpairments()
        logger.error(
            "a shard's file is damaged; read the runbook before you restart this node",
            ["reason": "\(reason)"])
        if core.isLeading { administer(.transferLeadership(to: nil)) }
    }

    // MARK: backups

    /// How long a leader may take to confirm this node's state.
    private static let confirmationTimeout = Milliseconds.seconds(5)

    /// Starts a backup, or queues a read of the log. The backup contains everything acknowledged so
    /// far, if a leader confirms that this node has it. Without a leader, it contains everything in
    /// this node's log.
    func backUp(_ backup: BackupRequest) {
        if let query = backup.query { return logReadRequests.append((query, backup)) }
        backUp(backup, askedAt: loop.now)
    }

    private func backUp(_ backup: BackupRequest, askedAt: MonotonicTime) {
        guard backups.hasSpace else { return backup.refuse(.busy) }
        // A leader has confirmed that this node has everything that was acknowledged before
        // `freshAsOf`. The backup needs that to hold for the time of its request.
        let isConfirmed = core.freshAsOf.map { $0 >= askedAt } ?? false
        // Wait for a leader's confirmation, but not for long, because a leader that has just died
        // still counts as the leader for a moment. A node that has just returned also waits,
        // because the caller's key may have been revoked while it was away.
        let expectsLeader = core.raft.leader != nil || core.freshAsOf == nil
        let expectsNews = !isConfirmed && expectsLeader || core.keyStanding == .unknown
        if isRunning, expectsNews, loop.now < askedAt + Self.confirmationTimeout {
            loop.schedule(after: Milliseconds(20)) { [weak self] in
                self?.backUp(backup, askedAt: askedAt)
            }
            return
        }
        let applied = core.appliedIndex
        let last = core.raft.lastPosition.index
        // Without a leader's confirmation, the backup also takes the entries that aren't applied
        // yet.
        let hasContent = applied > .zero || (!isConfirmed && last > .zero)
        guard hasContent else { return backup.refuse(.nothingYet) }
        let request = WaitingBackups.Request(
            backup: backup, appliedIndex: applied,
            tail: isConfirmed ? nil : Array(core.raft.entries(from: applied.next, through: last)),
            staleness: core.staleness)
        guard isRunning, snapshotInbox.offer(.backUp(request)) else {
            return backup.refuse(.unavailable)
        }
        backups.begin(backup.id, into: backup.pipe)
        if !backups.isWatched { watchBackups() }
    }

    private func watchBackups() {
        backups.isWatched = !backups.isEmpty
        guard backups.isWatched else { return }
        loop.schedule(after: ActiveBackups.interval) { [weak self] in
            self?.backups.checkProgress()
            self?.watchBackups()
        }
    }

    private func take(_ ending: BackupResult, of id: RequestID) {
        let wasDisplaced = backups.end(id)
        switch ending {
        case .sent(let position, let bytes, let span):
            metrics.storage.backups[.given].add()
            logger.info(
                "backup sent",
                [
                    "index": .integer(Int64(position.index.rawValue)),
                    "bytes": .integer(Int64(bytes)), "duration_ms": .integer(span.rawValue),
                ])
        case .failed(let reason):
            metrics.storage.backups[.failed].add()
            let cause =
                wasDisplaced
                ? "the client read too slowly while another client was waiting" : reason
            logger.warn("backup failed", ["reason": "\(cause)"])
        }
    }
}
