import Inventory
import Primitives

/// The events of the door keys that have one.
enum KeyEventTable: TableGroup {
    static let format = 18
    static let schema = events.schema

    private static let events = Table(
        """
        CREATE TABLE api_key_events (
            key_id   TEXT PRIMARY KEY NOT NULL,
            event_id TEXT NOT NULL
        ) STRICT;
        """,
        order: "", blank: (key: KeyID.blank, event: EventID.blank)
    ) { row, column throws(StoreError) in
        try column("key_id", &row.key, .key)
        try column("event_id", &row.event)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.features.keys.rows.contains { $0.content.event != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.keys.rows {
            if let event = row.content.event {
                try transaction.save((row.content.id, event), in: events)
            }
        }
        for id in changes.features.keys.revoked { try transaction.delete(from: events, id) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let byKey = Dictionary(try events.load(connection)) { $1 }
        for place in image.features.keys.indices {
            image.features.keys[place].content.event = byKey[image.features.keys[place].content.id]
        }
    }
}
