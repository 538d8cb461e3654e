// Decides when changed rows go to the storage thread, which writes them to SQLite.
//
// No buyer waits for this, because the log has already made their change durable. The rows are
// written so that the log can be compacted, and so that a restart has little to replay. Waiting
// even saves work, because a row that changes twice in the meantime is written only once.
//
// Shards are written one at a time, so that no step takes long. The one furthest behind comes
// first, even if it hasn't changed, because the log can only be compacted up to the oldest file's
// index.
//
// A file must never be ahead of this node's log, or a restart after a power failure would find rows
// without their entries. Yet a node can apply an entry before its own disk has it, because other
// members may form the majority. So rows are taken from the inventory when they are due, and handed
// over later, once their entries are on this node's disk. Taking rows only when the disk has every
// applied entry wouldn't work. On a busy leader whose disk is slower than its followers', that
// moment never comes.

package import Inventory
package import Primitives

/// The rows on their way to the files, and the requests that wait until they are there.
package struct WriteBehindSchedule: Sendable {
    /// The changed rows that were taken from the inventory at one applied index.
    private struct Batch {
        var appliedIndex: LogIndex
        var deltas: [ShardDelta]
        var rows: Int
        /// Requests that are answered once this batch is in the files.
        var flushes: [RequestID]
        var snapshot: Snapshot
    }

    /// Whether a snapshot begins once this batch has brought all files to the same index.
    private enum Snapshot {
        case none
        case begins
    }

    private struct Pace {
        /// The time between the writes of two shards.
        var interval: Milliseconds
        /// With this many changed rows, the next shard is written without waiting.
        var rowsEarly: Int
    }

    /// Rows handed over and not yet written, as reported by the storage thread.
    package var rowsBeingWritten = 0
    private var flushes: [RequestID] = []
    private var snapshot = Snapshot.none
    /// The position of a shard whose rows are taken ahead of the others'.
    private var hurried: Int?
    /// Batches that were taken from the inventory, and wait for their entries to be on disk.
    private var staged = Ring<Batch>()
    private var rowsStaged = 0
    /// The log index up to which each shard's rows were taken, in the order of `Inventory.shards`.
    private var takenIndexes: [LogIndex]
    private var takenAt: MonotonicTime
    private let pace: Pace
    /// The number of rows waiting in the inventory, and the applied index at which they were
    /// counted. Only new entries add rows.
    private var changedRows: (rows: Int, index: LogIndex)?

    /// Begins with the inventory as it is after startup. Each shard starts at the log index of its
    /// own file. If that file was behind the others, the shard has replayed entries since, and may
    /// already have changed rows.
    package init(
        _ inventory: Inventory, _ configuration: NodeCoreConfiguration, at now: MonotonicTime
    ) {
        takenIndexes = inventory.shards.map { inventory.restoredIndex(of: $0) }
        pace = Pace(
            interval: Milliseconds(
                configuration.writeBehindInterval.rawValue / Int64(takenIndexes.count)),
            rowsEarly: configuration.writeBehindRowsEarly)
        takenAt = now
    }

    /// Rows taken from the inventory that are not yet in the files.
    package var backlogRows: Int { rowsBeingWritten + rowsStaged }

    /// Answers the request once everything applied so far is in the files.
    package mutating func flush(_ request: RequestID) { flushes.append(request) }

    /// A snapshot begins with the next batch, which brings all shards' files to the same index.
    package mutating func beginSnapshot() { snapshot = .begins }

    /// Takes the shard's rows next, even if no entry has been applied since they were last taken.
    mutating func hurry(shardAt shardIndex: Int) { hurried = shardIndex }

    /// Makes the next iteration take all rows there are.
    package mutating func scheduleImmediately() { takenAt = .zero }

    /// Takes the rows that are due.
    package mutating func take(
        from inventory: inout Inventory, appliedIndex: LogIndex, at now: MonotonicTime
    ) {
        if changedRows?.index != appliedIndex {
            changedRows = (inventory.pendingChangeCount, appliedIndex)
        }
        guard let due = due(appliedIndex, now) else { return }
        changedRows = nil
        // A hurried shard doesn't restart the interval, or the other shards would never be written.
        if hurried.take() == nil { takenAt = now }
        var batch = Batch(
            appliedIndex: appliedIndex, deltas: [], rows: 0, flushes: flushes, snapshot: snapshot)
        flushes = []
        snapshot = .none
        for shardIndex in due {
            // A shard without changes still writes its applied index, if that has advanced.
            guard
                let delta = inventory.takeDelta(
                    of: inventory.shards[shardIndex], idle: .writePosition),
                delta.changes.count > 0 || delta.appliedIndex > takenIndexes[shardIndex]
            else { continue }
            takenIndexes[shardIndex] = delta.appliedIndex
            batch.rows += delta.changes.count
            batch.deltas.append(delta)
        }
        rowsStaged += batch.rows
        staged.append(batch)
    }

    /// The positions of the shards whose rows are due now, or nil. A flush or a snapshot needs all
    /// shards. Otherwise it is a hurried shard, or the one furthest behind once the interval has
    /// passed or enough rows have changed.
    private func due(_ appliedIndex: LogIndex, _ now: MonotonicTime) -> Range<Int>? {
        if !flushes.isEmpty || snapshot == .begins { return takenIndexes.indices }
        if let hurried { return hurried..<hurried + 1 }
        if now.milliseconds(since: takenAt) < pace.interval {
            guard let changedRows, changedRows.rows >= pace.rowsEarly else { return nil }
        }
        guard
            let furthestBehind = takenIndexes.indices.min(by: {
                takenIndexes[$0] < takenIndexes[$1]
            }),
            takenIndexes[furthestBehind] < appliedIndex
        else { return nil }
        return furthestBehind..<furthestBehind + 1
    }

    /// Whether `take` would take anything now, according to the last count of rows.
    func isDue(appliedIndex: LogIndex, at now: MonotonicTime) -> Bool {
        due(appliedIndex, now) != nil
    }

    /// Whether `handOver` would hand over anything.
    func mayHandOver(durableIndex: @autoclosure () -> LogIndex) -> Bool {
        guard !staged.isEmpty, let oldest = staged.first else { return false }
        return oldest.appliedIndex <= durableIndex()
    }

    /// Hands over the rows whose entries are now on this node's disk.
    /// - Returns: the index at which a snapshot begins, if one does.
    package mutating func handOver(
        durableIndex: LogIndex, _ effects: inout Effects
    ) -> LogIndex? {
        while let first = staged.first {
            var isInLog = first.appliedIndex <= durableIndex
            // A planted bug, which only the simulator can switch on.
            plant(.rowsBeforeLog) { isInLog = true }
            guard isInLog else { break }
            _ = staged.popFirst()
            rowsStaged -= first.rows
            rowsBeingWritten += first.rows
            effects.deltas += first.deltas
            effects.flushMarks += first.flushes
            // Later batches would take the files past the snapshot's index.
            if first.snapshot == .begins { return first.appliedIndex }
        }
        return nil
    }
}
