import Inventory
import Primitives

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
