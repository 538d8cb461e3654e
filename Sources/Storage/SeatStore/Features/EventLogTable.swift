import Inventory
import Primitives

/// The SQLite table for each event's log, the audit trail that says who changed what.
enum EventLogTable: TableGroup {
    static let format = 13
    static let schema = log.schema

    private static let log = Table(
        """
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
        """,
        onConflict: .fail,
        blank: EventLogRow(eventNumber: 0, at: .zero, owner: nil, action: .eventCreated)
    ) { row, column throws(StoreError) in
        var action = row.action.rawValue
        var order = row.order?.text
        try column("event_no", &row.eventNumber, .key)
        try column("entry_no", &row.number, .key)
        try column("at_ms", &row.at)
        try column("owner", &row.owner)
        try column("type", &action)
        let known = LoggedAction(rawValue: action)
        try column.require(known != nil, "unknown word")
        try column("command", &row.command)
        try column("order_id", &order)
        try column("seats", &row.seats)
        try column("subject", &row.subject)
        row.action = known ?? row.action
        row.order = order.flatMap { OrderID($0) }
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.features.eventLogs.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.eventLogs.rows { try transaction.save(row, in: log) }
        for (event, number) in changes.features.eventLogs.dropped {
            try transaction.delete(from: log, event, number)
        }
        for (event, last) in changes.features.eventLogs.forgotten {
            try transaction.delete(from: log, event, through: last)
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.eventLogs = try log.load(connection)
    }
}
