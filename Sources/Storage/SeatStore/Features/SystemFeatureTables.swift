// The SQLite tables of the features that belong to no event: API keys, drawings of venues, and
// shops. They are in the system shard's file.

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
        var id = row.content.id
        var digest = Optional(row.content.digest)
        try column("key_id", &id, .key)
        try column("sha256", &digest)
        row.content.digest = digest ?? .zero
        try column("name", &row.content.name)
        try column("role", &row.content.role)
        try column("organization", &row.content.organization)
        try column("expires_at_ms", &row.content.expiresAt)
        try column("created_by", &row.content.issuer)
        // An API key's id is derived from its digest, and revoking the key deletes the row with
        // that id. A row with any other id could never be revoked, so it counts as damage.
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

/// The organizations' shops, and the addresses of the venues that have one.
enum ShopTables: TableGroup {
    static let format = 18
    static let schema = shops.schema + addresses.schema

    private static let shops = Table(
        """
        CREATE TABLE shops (
            organization   TEXT PRIMARY KEY NOT NULL, -- empty: the cluster's own shop
            name           TEXT,
            contact        TEXT,
            terms_url      TEXT,
            privacy_url    TEXT,
            price_note     TEXT,
            logo_url       TEXT,
            color          TEXT,
            email_required INTEGER NOT NULL
        ) STRICT;
        """,
        blank: Shop.blank
    ) { row, column throws(StoreError) in
        try column("organization", &row.organization, .key)
        try column("name", &row.name)
        try column("contact", &row.contact)
        try column("terms_url", &row.termsURL)
        try column("privacy_url", &row.privacyURL)
        try column("price_note", &row.priceNote)
        try column("logo_url", &row.logoURL)
        try column("color", &row.color)
        try column("email_required", &row.requiresEmail)
    }

    private static let addresses = Table(
        """
        CREATE TABLE venue_addresses (
            venue_id TEXT PRIMARY KEY NOT NULL,
            address  TEXT NOT NULL
        ) STRICT;
        """,
        order: "", blank: (venue: VenueID.blank, address: "")
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.venue, .key)
        try column("address", &row.address)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        !changes.features.shops.isEmpty || changes.venues.contains { $0.content.address != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.shops { try transaction.save(row, in: shops) }
        for row in changes.venues {
            if let address = row.content.address {
                try transaction.save((row.content.venue, address), in: addresses)
            } else {
                try transaction.delete(from: addresses, row.content.venue)
            }
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.shops = try shops.load(connection)
        let byVenue = Dictionary(try addresses.load(connection)) { $1 }
        for index in image.venues.indices {
            image.venues[index].content.address = byVenue[image.venues[index].content.venue]
        }
    }
}
