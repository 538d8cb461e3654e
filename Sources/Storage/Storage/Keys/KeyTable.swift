import Inventory
import Primitives

/// The keys that the cluster has issued, in the system shard.
enum KeyTable: TableGroup {
    static let format = 13
    static let schema = keys.schema

    private static let keys = Table(
        """
        CREATE TABLE api_keys (
            key_id        TEXT PRIMARY KEY,
            sha256        BLOB NOT NULL, -- of the key's text, which isn't stored
            name          TEXT NOT NULL,
            role          TEXT NOT NULL,
            organization  TEXT,
            expires_at_ms INTEGER,
            created_by    TEXT NOT NULL, -- the name of another key
            created_at_ms INTEGER NOT NULL
        ) STRICT, WITHOUT ROWID;
        """,
        order: "created_at_ms, key_id", blank: KeyRow(content: .blank, createdAt: .zero)
    ) { row, column throws(StoreError) in
        var (id, digest) = (row.content.id, Optional(row.content.digest))
        try column("key_id", &id, .key)
        try column("sha256", &digest)
        row.content.digest = digest ?? .zero
        try column("name", &row.content.name)
        try column("role", &row.content.role)
        try column("organization", &row.content.organization)
        try column("expires_at_ms", &row.content.expiresAt)
        try column("created_by", &row.content.issuer)
        // Otherwise the row would outlive the key's revocation.
        try column.require(row.content.id == id, "\(id.text) has another digest")
        try column("created_at_ms", &row.createdAt)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.features.keys.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.keys.rows { try transaction.save(row, in: keys) }
        for id in changes.features.keys.revoked { try transaction.delete(from: keys, id) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.keys = try keys.load(connection)
    }
}
