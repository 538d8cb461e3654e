import Inventory
import Primitives

/// The backups that the cluster was restored from, in the system shard.
enum FormerHistoryTable: TableGroup {
    static let format = 13
    static let schema = histories.schema

    private static let histories = Table(
        """
        CREATE TABLE former_histories (
            -- The cluster began with a backup, perhaps of a cluster that had begun with another.
            history        INTEGER NOT NULL,   -- names it, as cursors and tags do
            last_log_index INTEGER PRIMARY KEY -- up to this entry it is this cluster's, too
        ) STRICT;
        """,
        selectsByName: true, blank: FormerHistory(HistoryID(0), lastIndex: .zero)
    ) { row, column throws(StoreError) in
        try column("history", &row.id.rawValue)
        try column("last_log_index", &row.lastIndex.rawValue, .key)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { !changes.formerHistories.isEmpty }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.formerHistories { try transaction.save(row, in: histories) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.formerHistories = try histories.load(connection)
    }
}
