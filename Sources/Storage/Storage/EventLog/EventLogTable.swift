import Inventory
import Primitives

/// Who changed what in each event. Added in format 13.
struct EventLogTable {
    static let schema = """
        CREATE TABLE event_log (
            event_no INTEGER NOT NULL,
            entry_no INTEGER NOT NULL,
            at_ms    INTEGER NOT NULL,
            owner    TEXT,          -- the API key, as in events
            type     TEXT NOT NULL,
            command  BLOB NOT NULL, -- a change of the event, encoded as in the Raft log
            order_id TEXT,
            seats    TEXT NOT NULL, -- JSON list of seat_no
            subject  TEXT,          -- the id of a user, of another order or of a refund
            PRIMARY KEY (event_no, entry_no)
        ) STRICT;

        """

    private let insert: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        insert = try connection.prepare(
            "INSERT INTO event_log VALUES (?, ?, ?, ?, ?, coalesce(?, x''), ?, ?, ?)")
        delete = try connection.prepare(
            "DELETE FROM event_log WHERE event_no = ? AND entry_no <= ?")
    }

    func saveEventLogs(_ changes: EventLogChanges) throws(StoreError) {
        for row in changes.rows {
            insert.bind(row.eventNumber)
            insert.bind(row.number)
            insert.bind(row.at)
            insert.bind(optionalText: row.owner)
            insert.bind(text: row.action.rawValue)
            insert.bind(blob: row.command)
            insert.bind(optionalText: row.order?.text)
            insert.bind(row.seats)
            insert.bind(optionalText: row.subject)
            try insert.run()
        }
        for (event, last) in changes.forgotten {
            delete.bind(event)
            delete.bind(last)
            try delete.run()
        }
    }

    static func load(_ connection: Connection) throws(StoreError) -> [EventLogRow] {
        let rows = try connection.prepare("SELECT * FROM event_log ORDER BY event_no, entry_no")
        var log: [EventLogRow] = []
        while try rows.step() {
            let (event, number): (UInt32, UInt64) = (try rows.number(), try rows.number())
            let (time, owner) = (rows.time(), rows.optionalText())
            guard let action = LoggedAction(rawValue: rows.text()) else {
                throw rows.damaged("unknown word")
            }
            var row = EventLogRow(eventNumber: event, at: time, owner: owner, action: action)
            row.number = number
            row.command = rows.blob()
            row.order = rows.optionalText().flatMap { OrderID($0) }
            row.seats = try rows.seats()
            row.subject = rows.optionalText()
            log.append(row)
        }
        return log
    }
}
