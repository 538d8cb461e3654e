import Inventory
import NodeCore
import Primitives
import Raft
import WriteAheadLog

/// A copy of a node's shard files at one moment, for members that its log can't catch up.
struct NodeSnapshot: Sendable {
    var position: LogPosition
    var store: NodeStore
}

// Log compaction, and snapshots for nodes that need the removed entries.
extension NodeCluster {
    /// Tells the core how far its files are durable after a checkpoint, so that it can compact the
    /// log.
    mutating func reportCheckpoint(_ slot: Int) {
        guard timings.logBytesMax != nil else { return }
        // Sometimes the snapshot is discarded, because a real node doesn't keep it for ever.
        if happens(permille: timings.snapshotsLostPermille) { machines[slot].snapshot = nil }
        let store = machines[slot].store
        let snapshot = machines[slot].snapshot
        feed(.checkpointed(store.durableIndex, snapshot: snapshot?.position.index), slot)
    }

    /// Carries out what a core asks for: taking a snapshot, compacting its log, or fetching a
    /// peer's snapshot. Call it after the core's changed rows are queued, so that a snapshot has
    /// them.
    mutating func carryOutSnapshots(_ machine: NodeMachine) {
        let slot = slot(machine.id)
        if let position = effects.snapshot {
            var store = machine.store
            store.writePending()
            store.checkpointAll()
            machine.snapshot = NodeSnapshot(position: position, store: store)
        }
        if let cut = effects.logCompaction {
            schedule(
                .compaction(slot: slot, boot: machine.boot, cut),
                after: draw(timings.logSyncMicroseconds))
        }
        if let source = effects.snapshotSource, !machine.awaitsSnapshot {
            machine.awaitsSnapshot = true
            schedule(
                .snapshot(slot: slot, boot: machine.boot, from: source),
                after: draw(timings.snapshotMicroseconds))
        }
    }

    mutating func compactLog(_ slot: Int, _ cut: LogCompaction) {
        do throws(WALError) {
            let base = try machines[slot].log.compact(cut, bytesMax: timings.logBytesMax ?? .max)
            if let base { feed(.logCompacted(base), slot) }
        } catch {
            failLog(slot, error)
        }
    }

    /// Fetches a snapshot from `source`. It arrives whole or not at all. If the source has none, it
    /// is asked to create one.
    mutating func takeSnapshot(_ slot: Int, from source: NodeID) {
        let machine = machines[slot]
        machine.awaitsSnapshot = false
        let sender = self[source]
        guard sender.isUp, !sender.isPaused, network.carries(from: source, to: machine.id),
            network.carries(from: machine.id, to: source)
        else { return }
        guard let snapshot = sender.snapshot else {
            submit(.administer(.snapshot), to: source)
            return
        }
        machine.arrivedSnapshot = snapshot
        feed(.snapshotArrived(snapshot.position), slot)
    }

    /// The first step of a start after a snapshot has arrived. The snapshot replaces the log and
    /// the files, unless the log has caught up meanwhile. The next start finishes an interrupted
    /// install.
    func install(_ snapshot: NodeSnapshot, _ machine: NodeMachine) throws(WALError) {
        // `installation` is where the new log begins. It survives a crash, and stays nil if the log
        // already has everything in the snapshot.
        if machine.installation == nil {
            machine.installation = try machine.log.beginning(
                after: snapshot.position, committed: machine.store.largestIndex)
        }
        if let beginning = machine.installation {
            let history = safety.committed.prefix(Int(snapshot.position.index.rawValue))
            try machine.log.replace(by: beginning, Array(history))
            machine.store = snapshot.store
        }
        machine.arrivedSnapshot = nil
        machine.installation = nil
    }
}
