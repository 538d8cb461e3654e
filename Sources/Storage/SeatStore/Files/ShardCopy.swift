package import Primitives

/// Whether a copy continues.
package enum CopyDecision: Hashable, Sendable {
    case proceed
    case end
}

/// Copies a shard's SQLite file for a snapshot or a backup, while the node keeps writing to it.
///
/// It holds a read transaction on a connection of its own, and so sees the rows as they were when
/// it began (sqlite.org/wal.html, "Concurrency"). It may be made on one thread and used on another.
package final class ShardCopy {
    package let shard: ShardID
    /// The last log entry whose changes it has.
    package let appliedIndex: LogIndex
    /// The log's time at that entry, and the digest of the rows' content.
    package let clock: WallTime
    package let digest: UInt64
    /// The file's format.
    package let format: Int
    /// Its size on the disk.
    package let bytes: Int
    /// At most this much memory is needed to build the shard from it.
    package let loadingBytes: Int
    private let source: Connection

    /// The memory that `ShardStore.findDamage` needs for the file: 24 MiB for the rows that it
    /// reads at once, and an estimate for the small tables, which it reads whole.
    package var checkingBytes: Int {
        shard.isSystem ? loadingBytes : (24 << 20) + loadingBytes / 32
    }

    /// The number of bytes that one step copies.
    package static let bytesAtOnce = 1 << 20
    private static let pagesAtOnce = Int32(bytesAtOnce / ShardFile.pageBytes)

    init(of path: String, shard: ShardID) throws(StoreError) {
        self.shard = shard
        source = try Connection(path: path, mode: .existing)
        // SQLite checkpoints when a file's last connection closes. After a failed sync, that could
        // destroy data (see `Connection.failure`), and this connection wouldn't know of the
        // writer's failure.
        source.skipCheckpointOnClose()
        // Closing another copy locks the file for a moment.
        try source.execute("PRAGMA busy_timeout = \(ShardFile.busyTimeoutMilliseconds)")
        // A transaction's snapshot is taken at its first read, which is the next line's.
        try source.execute("BEGIN")
        let progress = try MetaTable.progress(source)
        appliedIndex = progress.appliedIndex
        clock = progress.clock
        digest = progress.digest
        format = try source.value("PRAGMA user_version").flatMap { Int($0) } ?? 0
        let pages = try source.value("PRAGMA page_count").flatMap { Int($0) } ?? 0
        bytes = pages * ShardFile.pageBytes
        loadingBytes = try source.loadingBytes(of: shard)
    }

    deinit { source.rollBack() }

    /// Writes the rows into a new file, which is not yet synced. `betweenPieces` is called after
    /// each megabyte. If it ends the copy, `interrupted` is thrown.
    package func writeCopy(to path: String, betweenPieces: () -> CopyDecision) throws(StoreError) {
        let target = try Connection(path: path, mode: .create)
        // A half-written copy is thrown away, so it needs no journal.
        try target.execute("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF")
        try source.copyPages(
            into: target, atOnce: Self.pagesAtOnce, betweenPieces: betweenPieces)
    }
}
