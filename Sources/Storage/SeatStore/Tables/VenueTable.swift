import Inventory
import Primitives

/// Published venues, and the parts of layouts, in the system shard. Released files call a published
/// venue sealed.
enum VenueTable: OriginalTableGroup {
    static let schema = venues.schema + parts.schema

    private static let venues = Table(
        """
        CREATE TABLE venues (
            -- A venue is here once it is sealed.
            venue_id      TEXT PRIMARY KEY NOT NULL,
            owner         TEXT NOT NULL,    -- the API key that created it
            name          TEXT NOT NULL,
            part_count    INTEGER NOT NULL,
            layout_hash   BLOB NOT NULL CHECK (length(layout_hash) = 16), -- of all its parts
            body_hash     BLOB NOT NULL CHECK (length(body_hash) = 16),   -- of the request
            created_at_ms INTEGER NOT NULL,
            sealed_index  INTEGER NOT NULL  -- the log entry that sealed it
        ) STRICT;
        """,
        blank: VenueRow(content: .blank, createdAt: .zero)
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.content.venue, .key)
        try column("owner", &row.content.owner)
        try column("name", &row.content.name)
        try column("part_count", &row.content.partCount)
        try column("layout_hash", &row.content.layoutHash)
        try column("body_hash", &row.content.bodyHash)
        try column("created_at_ms", &row.createdAt)
        try column("sealed_index", &row.publishedIndex.rawValue)
    }

    private static let parts = Table(
        """
        CREATE TABLE venue_parts (
            venue_id       TEXT NOT NULL,    -- sealed or not yet
            part           INTEGER NOT NULL, -- from 0
            part_count     INTEGER NOT NULL,
            bytes          BLOB NOT NULL,    -- a piece of the encoded layout
            received_at_ms INTEGER NOT NULL, -- of the import's first part
            UNIQUE (venue_id, part)
        ) STRICT;
        """,
        blank: ImportVenuePart.blank
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.venue, .key)
        try column("part", &row.part, .key)
        try column("part_count", &row.count)
        try column("bytes", &row.bytes)
        try column("received_at_ms", &row.receivedAt)
    }

    /// Deletions come first, because a delta may abandon an import and begin it again.
    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for venue in changes.forgottenVenueParts { try transaction.delete(from: parts, venue) }
        for row in changes.venueParts { try transaction.save(row, in: parts) }
        for row in changes.venues { try transaction.save(row, in: venues) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.venues = try venues.load(connection)
        image.venueParts = try parts.load(connection)
    }
}
