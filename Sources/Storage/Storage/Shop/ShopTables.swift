import Inventory
import Primitives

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
        for place in image.venues.indices {
            image.venues[place].content.address = byVenue[image.venues[place].content.venue]
        }
    }
}
