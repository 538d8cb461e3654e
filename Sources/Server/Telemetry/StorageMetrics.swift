/// Metrics of the write-ahead log, snapshots, backups and SQLite files.
package struct StorageMetrics: Sendable {
    package let logFsync: Histogram
    package let logBytes: Gauge
    package let logSegments: Gauge
    package let freeBytes: Gauge
    package let diskBytes: Gauge
    package let diskRefusals: Labeled<StoredFile, Counter>
    package let logFirstIndex: Gauge
    package let snapshotsMade: Counter
    package let snapshotBytesReceived: Counter
    /// 1 once a copy of the node's own files was found damaged.
    package let filesDamaged: Gauge
    /// The number of cold orders: those of archived events, which are kept only on disk.
    package let coldOrders: Gauge
    package let backups: Labeled<BackupOutcome, Counter>
    /// In milliseconds since 1970. Zero until a backup program has asked this node.
    package let backupCompleteAt: Gauge
    /// By shard, in the order given at creation. So are the arrays below.
    package let shardRowsWritten: [Counter]
    /// At the shard's last checkpoint.
    package let sqliteWALBytes: [Gauge]
    /// 1 while a reader in another process keeps a shard's WAL from being emptied.
    package let sqliteWALHeld: [Gauge]

    init(shards: [String], in registry: inout MetricsRegistry) {
        let labels = shards.map { [MetricLabelPair("shard", $0)] }
        logFsync = registry.histogram(
            "wal_fsync_duration_seconds", "Time to make a batch of log records durable.")
        logBytes = registry.gauge("wal_bytes", "Bytes written to the log's segments.")
        logSegments = registry.gauge("wal_segments", "Number of log segments.")
        freeBytes = registry.gauge(
            "disk_free_bytes", "Free space on the file system of the node's data directory.")
        diskBytes = registry.gauge(
            "disk_size_bytes", "Size of the file system of the node's data directory.")
        diskRefusals = registry.counters(
            "disk_refusals_total", "Writes that the disk rejected and the node retries.",
            by: StoredFile.self)
        logFirstIndex = registry.gauge(
            "wal_first_index",
            "The oldest entry in the log. Members that need older entries get a snapshot.")
        snapshotsMade = registry.counter(
            "snapshots_made_total",
            "Snapshots made for members that need entries no longer in the log.")
        snapshotBytesReceived = registry.counter(
            "snapshot_received_bytes_total", "Bytes of snapshots received from other members.")
        filesDamaged = registry.gauge(
            "files_damaged",
            "1 if a copy of this node's files was damaged. Restart the node as the runbook says.")
        coldOrders = registry.gauge(
            "orders_shelved", "Orders of archived events that need no memory until they are used.")
        backups = registry.counters(
            "backups_total", "Backups requested from this node, by outcome.", by: BackupOutcome.self
        )
        backupCompleteAt = registry.milliseconds(
            "backup_complete_timestamp_seconds",
            "The folder of `holdfast backup --follow` has everything up to this time. 0 if unknown."
        )
        shardRowsWritten = registry.counters(
            "shard_rows_written_total",
            "Rows written to a shard's file, which shows how busy the shard is.",
            labels: labels)
        sqliteWALBytes = registry.gauges(
            "sqlite_wal_bytes", "Bytes in a shard's SQLite WAL at its last checkpoint.",
            labels: labels)
        sqliteWALHeld = registry.gauges(
            "sqlite_wal_held",
            "1 while another process reads the file and so prevents its WAL from being reset.",
            labels: labels)
    }
}

/// Which of a node's files is written.
package enum StoredFile: Int, MetricLabel {
    case log
    /// The preallocated next segment, which the log can do without for a while.
    case nextLogFile
    case shards

    package static var name: String { "file" }
}

/// How a backup ended.
package enum BackupOutcome: Int, MetricLabel {
    /// The client was sent all of it.
    case given
    case failed

    package static var name: String { "outcome" }
}
