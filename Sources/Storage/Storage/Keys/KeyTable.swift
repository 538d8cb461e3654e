import Inventory
import Primitives

/// The keys that the cluster has issued, in the system shard. Added in format 13.
struct KeyTable {
    static let schema = """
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

        """

    private let insert: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        insert = try connection.prepare(
            "INSERT OR REPLACE INTO api_keys VALUES (?, ?, ?, ?, ?, ?, ?, ?)")
        delete = try connection.prepare("DELETE FROM api_keys WHERE key_id = ?")
    }

    func saveKeys(_ changes: KeyChanges) throws(StoreError) {
        for row in changes.rows {
            insert.bind(row.content.id)
            insert.bind(row.content.digest)
            insert.bind(text: row.content.name)
            insert.bind(text: row.content.role)
            insert.bind(optionalText: row.content.organization)
            insert.bind(row.content.expiresAt)
            insert.bind(text: row.content.issuer)
            insert.bind(row.createdAt)
            try insert.run()
        }
        for id in changes.revoked {
            delete.bind(id)
            try delete.run()
        }
    }

    static func load(_ connection: Connection) throws(StoreError) -> [KeyRow] {
        let rows = try connection.prepare("SELECT * FROM api_keys ORDER BY created_at_ms, key_id")
        var keys: [KeyRow] = []
        while try rows.step() {
            let id: KeyID = try rows.id()
            let key = IssueKey(
                digest: try rows.optionalDigest() ?? .zero, name: rows.text(), role: rows.text(),
                organization: rows.optionalText(), expiresAt: rows.optionalTime(),
                issuer: rows.text())
            // Otherwise the row would outlive the key's revocation.
            guard key.id == id else { throw rows.damaged("\(id.text) has another digest") }
            keys.append(KeyRow(content: key, createdAt: rows.time()))
        }
        return keys
    }
}
