import Inventory
import Primitives

/// Events that are forgotten while the feed still mentions them.
enum ForgottenEventsTable: TableGroup {
    static let format = 13
    static let schema = forgotten.schema

    private static let forgotten = Table(
        """
        CREATE TABLE forgotten_events (
            -- Only the feed speaks of them. Another event may have the id, so events has another.
            event_no INTEGER PRIMARY KEY REFERENCES events,
            event_id TEXT NOT NULL
        ) STRICT;
        """,
        onConflict: .ignore, order: "", selectsByName: true,
        blank: (number: 0 as UInt32, id: EventID.blank)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.number, .key)
        try column("event_id", &row.id)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains(where: \.isForgotten)
    }

    static func saveEvent(_ row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        if row.isForgotten { try transaction.save((row.number, row.content.event), in: forgotten) }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenEvents { try transaction.delete(from: forgotten, number) }
    }

    /// The ids that these events had, by event number.
    static func ids(_ connection: Connection) throws(StoreError) -> [UInt32: EventID] {
        Dictionary(try forgotten.load(connection)) { $1 }
    }
}
