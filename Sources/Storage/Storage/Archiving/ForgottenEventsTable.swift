import Inventory
import Primitives

/// Events that are forgotten while the feed still mentions them.
struct ForgottenEventsTable {
    static let schema = """
        CREATE TABLE forgotten_events (
            -- Only the feed speaks of them. Another event may have the id, so events has another.
            event_no INTEGER PRIMARY KEY REFERENCES events,
            event_id TEXT NOT NULL
        ) STRICT;
        """

    private let insert: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        insert = try connection.prepare("INSERT OR IGNORE INTO forgotten_events VALUES (?, ?)")
        delete = try connection.prepare("DELETE FROM forgotten_events WHERE event_no = ?")
    }

    func saveForgottenEvent(_ row: EventRow) throws(StoreError) {
        guard row.isForgotten else { return }
        insert.bind(row.number)
        insert.bind(row.content.event)
        try insert.run()
    }

    func forget(_ number: UInt32) throws(StoreError) {
        delete.bind(number)
        try delete.run()
    }

    /// The ids that these events had, by event number.
    static func load(_ connection: Connection) throws(StoreError) -> [UInt32: EventID] {
        let rows = try connection.prepare("SELECT event_no, event_id FROM forgotten_events")
        var events: [UInt32: EventID] = [:]
        while try rows.step() { events[try rows.number()] = try rows.id() }
        return events
    }
}
