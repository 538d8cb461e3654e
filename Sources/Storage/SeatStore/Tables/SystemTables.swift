// Small SQLite tables in the system shard's file: the cluster's members, its feature level, the
// backups that it was restored from, and webhooks that match no payment.

import Inventory
import Primitives

/// The cluster's members. They are stored here so that a node knows them after its log is
/// compacted.
enum MembersTable: OriginalTableGroup {
    static let schema = members.schema

    private static let members = Table(
        """
        CREATE TABLE members (
            -- The members by the log's last word on them: one row, once there is one.
            members_no INTEGER PRIMARY KEY CHECK (members_no = 1),
            roster     BLOB NOT NULL -- as the log has it
        ) STRICT;
        """,
        blank: [UInt8]()
    ) { row, column throws(StoreError) in
        try column("roster", &row)
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        if let roster = changes.members.last { try transaction.save(roster, in: members) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.members = try members.load(connection).first
    }
}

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
        image.level = try level(in: connection)
    }

    static func level(in connection: Connection) throws(StoreError) -> FeatureLevel? {
        try agreement.load(connection).first
    }
}

/// The backups that the cluster was restored from, in the system shard. Each restore ends one
/// *history* of the log and begins another.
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

/// Webhooks that match no payment, in the system shard. Duplicates are stored once.
enum WebhookTable: OriginalTableGroup {
    static let schema = webhooks.schema

    private static let webhooks = Table(
        """
        CREATE TABLE webhooks (
            provider       TEXT NOT NULL,
            body_hash      BLOB NOT NULL UNIQUE CHECK (length(body_hash) = 16),
            body           BLOB NOT NULL, -- as it came
            received_at_ms INTEGER NOT NULL
        ) STRICT;
        """,
        order: "rowid", blank: WebhookRow(content: .blank, receivedAt: .zero)
    ) { row, column throws(StoreError) in
        try column("provider", &row.content.provider)
        try column("body_hash", &row.content.bodyHash, .key)
        try column("body", &row.content.body)
        try column("received_at_ms", &row.receivedAt)
    }

    static let views = """
        CREATE VIEW webhook_status AS
            -- Webhooks with their bodies as text.
            SELECT provider, \(rfc3339("received_at_ms")) AS received_at,
                CAST(body AS TEXT) AS body
            FROM webhooks;
        """

    /// Deletions come first, because a delta may delete a webhook and add it again.
    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for hash in changes.forgottenWebhooks { try transaction.delete(from: webhooks, hash) }
        for row in changes.webhooks { try transaction.save(row, in: webhooks) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.webhooks = try webhooks.load(connection)
    }
}
