import Inventory
import Primitives

/// The time zones of the venues that have one.
enum VenueZoneTable: TableGroup {
    static let format = 13
    static let schema = zones.schema

    private static let zones = Table(
        """
        CREATE TABLE venue_zones (
            venue_id  TEXT PRIMARY KEY NOT NULL,
            time_zone TEXT NOT NULL -- a name from the IANA database
        ) STRICT;
        """,
        order: "", blank: (venue: VenueID.blank, zone: "")
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.venue, .key)
        try column("time_zone", &row.zone)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.venues.contains { $0.content.timeZone != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.venues {
            if let zone = row.content.timeZone {
                try transaction.save((row.content.venue, zone), in: zones)
            } else {
                try transaction.delete(from: zones, row.content.venue)
            }
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let byVenue = Dictionary(try zones.load(connection)) { $1 }
        for place in image.venues.indices {
            image.venues[place].content.timeZone = byVenue[image.venues[place].content.venue]
        }
    }
}
