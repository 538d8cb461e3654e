package import Inventory
package import Primitives

/// One shard's SQLite file. Changes reach it some time after the state machine has made them, as
/// *deltas*. Each write checks that the stored rows are what the changes started from. Only one
/// thread may use it at a time.
package final class ShardStore {
    package let shard: ShardID
    /// The last log entry whose changes are in the rows; a crash of the machine may undo some.
    package private(set) var appliedIndex: LogIndex
    /// The last log entry whose changes survive a crash of the machine. The log may be compacted up
    /// to here. It is zero until the first checkpoint is complete.
    package private(set) var durableIndex = LogIndex.zero
    private var clock: WallTime

    let mode: StoreMode
    let connection: Connection
    private let statements: PreparedStatements
    private(set) var tables: ShardTables
    private let formats: FileFormat
    /// The file's format.
    package private(set) var format: Int
    private let begin: Statement
    private let commit: Statement

    /// Opens the shard's file, in a directory that exists. Throws `wrongFile` when the file is
    /// another node's or shard's.
    /// - Parameter formats: the formats that the file may have or be converted to.
    package init(
        path: String, shard: ShardID, identity: StoreIdentity, mode: StoreMode,
        formats: FileFormat = .present
    ) throws(StoreError) {
        let (connection, format) = try ShardFile.open(
            path: path, shard: shard, identity: identity, mode: mode, formats)
        let progress = try MetaTable.progress(connection)
        self.shard = shard
        self.mode = mode
        self.connection = connection
        appliedIndex = progress.appliedIndex
        clock = progress.clock
        statements = PreparedStatements(connection)
        tables = ShardTables(of: shard, format: format)
        self.formats = formats
        self.format = format
        begin = try connection.prepare("BEGIN IMMEDIATE")
        commit = try connection.prepare("COMMIT")
    }

    /// Writes deltas, in the order in which they were applied, in one transaction: all of them or,
    /// when it throws, none. Throws `disagreement` when the rows are not what the changes started
    /// from.
    /// - Parameter betweenRows: called every few rows; a large batch takes tens of milliseconds.
    package func write(
        _ deltas: [ShardDelta], betweenRows: @escaping () -> Void = {}
    ) throws(StoreError) {
        checkOrder(deltas)
        try writeRows(deltas, betweenRows)
    }

    /// Writes changes that have no log entry. This is used on a restored backup, before a cluster
    /// starts from it.
    package func amend(_ delta: ShardDelta) throws(StoreError) {
        invariant(
            delta.appliedIndex == appliedIndex && delta.clock <= clock,
            "\(shard.name) at \(appliedIndex) is amended at \(delta.appliedIndex)")
        try writeRows([delta]) {}
    }

    private func writeRows(
        _ deltas: [ShardDelta], _ betweenRows: @escaping () -> Void
    ) throws(StoreError) {
        guard let first = deltas.first, let last = deltas.last else { return }
        let transaction = WriteTransaction(
            statements: statements, shard: shard, indexes: first.appliedIndex...last.appliedIndex,
            betweenRows: betweenRows)
        try migrateIfNeeded(for: deltas, transaction)
        do throws(StoreError) {
            try begin.run()
            try tables.saveDeltas(deltas, transaction)
            try MetaTable.savePosition(last, after: appliedIndex, transaction)
            try commit.run()
        } catch {
            connection.rollBack()
            throw transaction.classified(error)
        }
        appliedIndex = last.appliedIndex
        clock = last.clock
    }

    /// Converts the file if it lacks a table for some of the rows.
    private func migrateIfNeeded(for deltas: [ShardDelta], _ transaction: WriteTransaction)
        throws(StoreError)
    {
        let needed = formats.number(for: deltas, from: format)
        guard needed > format else { return }
        try formats.convert(in: transaction, from: format, to: needed)
        tables = ShardTables(of: shard, format: needed)
        format = needed
    }

    private func checkOrder(_ deltas: [ShardDelta]) {
        var index = appliedIndex
        var time = clock
        for delta in deltas {
            invariant(
                delta.shard == shard, "a delta of shard \(delta.shard.name) for \(shard.name)")
            // Each node decides by itself when old orders leave its memory and become *cold*. That
            // takes no log entry, so such a delta may repeat the index.
            let addsColdOrders =
                delta.appliedIndex == index && delta.changes.coldOrders.addsColdOrders
            invariant(
                (delta.appliedIndex > index || addsColdOrders) && delta.clock >= time,
                "INV-80: \(shard.name) at \(index) \(time) got \(delta.appliedIndex) \(delta.clock)"
            )
            let misplacedRowCount =
                shard.isSystem
                ? delta.changes.count - delta.changes.systemRowCount : delta.changes.systemRowCount
            invariant(
                misplacedRowCount == 0,
                "\(misplacedRowCount) rows that \(shard.name) has no table for")
            index = delta.appliedIndex
            time = delta.clock
        }
    }

    /// Runs SQLite's own check of every page and index. In a read-only store, it also checks every
    /// row against the schema's constraints. Reads the whole file. Throws `damaged` with the first
    /// problems.
    package func checkIntegrity() throws(StoreError) {
        let rows = try connection.prepare("PRAGMA integrity_check(\(Self.problemsReportedMax))")
        var problems: [String] = []
        while try rows.step() { problems.append(rows.text()) }
        guard problems == ["ok"] else {
            throw connection.damaged("integrity_check says: \(problems.joined(separator: "; "))")
        }
    }

    private static let problemsReportedMax = 3

    /// A view of the rows as they are now, to be copied while this store keeps writing. While the
    /// copy exists, no checkpoint can go beyond that state, so the WAL grows and `durableIndex`
    /// stays behind.
    package func beginCopy() throws(StoreError) -> sending ShardCopy {
        try ShardCopy(of: connection.path, shard: shard)
    }

    /// Moves the WAL's pages into the database as far as readers allow, without waiting, and raises
    /// `durableIndex` when all of them are there.
    ///
    /// A PASSIVE checkpoint syncs the WAL before it copies, and syncs the database once every
    /// frame is copied (sqlite.org/c3ref/wal_checkpoint_v2.html, sqlite.org/wal.html §2.1). Then,
    /// and only then, is everything durable that was committed before the call.
    package func checkpoint() throws(StoreError) -> CheckpointReport {
        let committed = appliedIndex
        switch try connection.checkpoint() {
        case .frames(let total, let backfilled) where total == backfilled:
            durableIndex = committed
            return CheckpointReport(outcome: .complete, walFrames: total, framesLeft: 0)
        case .frames(let total, let backfilled):
            return CheckpointReport(
                outcome: .heldByReader, walFrames: total, framesLeft: total - backfilled)
        case .checkpointedByAnother:
            return CheckpointReport(
                outcome: .checkpointedByAnother, walFrames: nil, framesLeft: nil)
        }
    }

    /// Moves the WAL's pages into the database, and cuts the WAL to 0 bytes, without waiting.
    /// - Returns: false if a reader still needs the WAL.
    package func emptyWAL() throws(StoreError) -> Bool {
        try connection.execute("PRAGMA busy_timeout = 0")
        let usualTimeout = ShardFile.busyTimeoutMilliseconds
        defer { try? connection.execute("PRAGMA busy_timeout = \(usualTimeout)") }
        return try connection.value("PRAGMA wal_checkpoint(TRUNCATE)") == "0"
    }
}

/// The result of a checkpoint.
package struct CheckpointReport: Hashable, Sendable {
    /// Whether the checkpoint finished, and if not, why.
    package enum Outcome: Sendable {
        /// Every frame is in the database and synced.
        case complete
        /// Another connection reads an older state, so the WAL must stay. The next call continues.
        case heldByReader
        /// Another process is checkpointing this file. The next call continues.
        case checkpointedByAnother
    }
    /// Only `complete` raises the durable index.
    package var outcome: Outcome
    /// Pages in the WAL. Nil if the checkpoint didn't run.
    package var walFrames: Int?
    /// Pages that the database still lacks. Nil if the checkpoint didn't run.
    package var framesLeft: Int?
    /// Bytes in the WAL: its header, and a header for each page (sqlite.org/fileformat2.html §4.1).
    package var walBytes: Int? {
        walFrames.map { $0 == 0 ? 0 : 32 + $0 * (24 + ShardFile.pageBytes) }
    }
    package init(outcome: Outcome, walFrames: Int?, framesLeft: Int?) {
        self.outcome = outcome
        self.walFrames = walFrames
        self.framesLeft = framesLeft
    }
}
