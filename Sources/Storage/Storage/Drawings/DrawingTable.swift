import Inventory

/// The venues' drawings, in the system shard.
enum DrawingTable: TableGroup {
    static let format = 14
    static let schema = parts.schema

    private static let parts = Table(
        """
        CREATE TABLE drawing_parts (
            venue_id TEXT NOT NULL,
            hash     BLOB NOT NULL,    -- of the whole drawing
            part     INTEGER NOT NULL, -- from 0
            parts    INTEGER NOT NULL, -- a drawing that lacks some of them isn't in use
            bytes    BLOB NOT NULL,    -- a piece of the drawing's JSON
            PRIMARY KEY (venue_id, hash, part)
        ) STRICT;
        """,
        onConflict: .fail, blank: DrawingPart.blank
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.venue, .key)
        try column("hash", &row.hash, .key)
        try column("part", &row.number, .key)
        try column("parts", &row.count)
        try column("bytes", &row.bytes)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { !changes.features.drawings.isEmpty }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for change in changes.features.drawings {
            switch change {
            case .add(let part): try transaction.save(part, in: parts)
            case .remove(let venue, let hash): try transaction.delete(from: parts, venue, hash)
            }
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.drawings = try parts.load(connection)
    }
}
