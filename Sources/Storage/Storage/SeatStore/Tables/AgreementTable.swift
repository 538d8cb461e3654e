import Inventory

/// The feature level that all members have agreed on, in the system shard.
enum AgreementTable: TableGroup {
    static let format = 13
    static let schema = agreement.schema

    private static let agreement = Table(
        """
        CREATE TABLE agreement (
            -- The highest feature level of an entry so far: one row, once there is one. Whoever
            -- can't do as much can't be a member again.
            agreement_no  INTEGER PRIMARY KEY CHECK (agreement_no = 1),
            feature_level INTEGER NOT NULL
        ) STRICT;
        """,
        blank: FeatureLevel(rawValue: 0)
    ) { row, column throws(StoreError) in
        try column("feature_level", &row.rawValue)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.level != nil }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        if let level = changes.level { try transaction.save(level, in: agreement) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.level = try agreement.load(connection).first
    }
}
