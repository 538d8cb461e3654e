import API
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire

extension Node {
    /// Handles a report from the snapshot thread. Most reports are for peers.
    func take(_ report: SnapshotReport) {
        switch report {
        case .wanted: administer(.snapshot)
        case .keeps(let index): oldestSnapshot = index
        case .made(let position, let bytes):
            isMakingSnapshot = false
            metrics.storage.snapshotsMade.add()
            // Creating the snapshot has read and checked all files.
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
        case .arrived(let position) where core.needsFiles(of: position):
            logger.info("restarting to replace damaged files with another member's")
            leave(.repair, within: Self.handOverTimeout)
        case .arrived(let position):
            handle(.snapshotArrived(position))
            // The node either halts to restart from the snapshot, or no longer needs it.
            if !hasHalted { _ = snapshotInbox.offer(.forget(position)) }
        case .failed(let error):
            isMakingSnapshot = false
            if case .damaged(let reason) = error { return noteDamage(reason) }
            logger.warn("snapshot failed", ["reason": "\(error)"])
        case .backupEnded(let id, let ending): take(ending, of: id)
        }
    }

    /// This node's memory is correct, so others can follow it. But members that need its files
    /// would wait for ever, so a node with intact files should lead.
    private func noteDamage(_ reason: String) {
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

    /// The backup contains everything acknowledged so far, if a leader confirms that this node has
    /// it. Without a leader, it contains everything in this node's log.
    func backUp(_ order: BackupOrder) {
        if let query = order.query { return logOrders.append((query, order)) }
        backUp(order, askedAt: loop.now)
    }

    private func backUp(_ order: BackupOrder, askedAt: MonotonicTime) {
        guard backups.hasSpace else { return order.refuse(.busy) }
        let isConfirmed = core.freshAsOf.map { $0 >= askedAt } ?? false
        // A leader that has just died still counts as the leader for a moment.
        if isRunning, !isConfirmed, core.raft.leader != nil,
            loop.now < askedAt + Self.confirmationTimeout
        {
            loop.schedule(after: Milliseconds(20)) { [weak self] in
                self?.backUp(order, askedAt: askedAt)
            }
            return
        }
        let (applied, last) = (core.appliedIndex, core.raft.lastPosition.index)
        guard applied > .zero || !isConfirmed && last > .zero else {
            return order.refuse(.nothingYet)
        }
        let request = WaitingBackups.Request(
            order: order, appliedIndex: applied,
            tail: isConfirmed ? nil : Array(core.raft.entries(from: applied.next, through: last)),
            staleness: core.staleness)
        guard isRunning, snapshotInbox.offer(.backUp(request)) else {
            return order.refuse(.unavailable)
        }
        backups.begin(order.id, into: order.pipe)
        if !backups.isWatched { watchBackups() }
    }

    private func watchBackups() {
        backups.isWatched = !backups.isEmpty
        guard backups.isWatched else { return }
        loop.schedule(after: ActiveBackups.interval) { [weak self] in
            self?.backups.watch()
            self?.watchBackups()
        }
    }

    private func take(_ ending: BackupEnding, of id: RequestID) {
        let hasGivenWay = backups.end(id)
        switch ending {
        case .given(let position, let bytes, let span):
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
                hasGivenWay ? "the client read too slowly while another client was waiting" : reason
            logger.warn("backup failed", ["reason": "\(cause)"])
        }
    }
}
