import Inventory
import Primitives

/// The time zones of the venues that have one.
struct VenueZoneTable {
    static let schema = """
        CREATE TABLE venue_zones (
            venue_id  TEXT PRIMARY KEY NOT NULL,
            time_zone TEXT NOT NULL -- a name from the IANA database
        ) STRICT;
        """

    private let put: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        put = try connection.prepare("INSERT OR REPLACE INTO venue_zones VALUES (?, ?)")
        delete = try connection.prepare("DELETE FROM venue_zones WHERE venue_id = ?")
    }

    func saveZone(_ row: VenueRow) throws(StoreError) {
        guard let zone = row.content.timeZone else {
            delete.bind(row.content.venue)
            try delete.run()
            return
        }
        put.bind(row.content.venue)
        put.bind(text: zone)
        try put.run()
    }

    static func load(into venues: inout [VenueRow], _ connection: Connection) throws(StoreError) {
        let rows = try connection.prepare("SELECT * FROM venue_zones")
        var zones: [VenueID: String] = [:]
        while try rows.step() {
            let venue: VenueID = try rows.id()
            zones[venue] = rows.text()
        }
        for place in venues.indices {
            venues[place].content.timeZone = zones[venues[place].content.venue]
        }
    }
}
