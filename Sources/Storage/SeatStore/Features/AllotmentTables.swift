import Inventory
import Primitives

/// The SQLite tables for allotments, which are sets of seats that are kept for some buyers. Their
/// rows are deleted when the event is archived.
enum AllotmentTables: TableGroup {
    static let format = 12
    static let schema = allotments.schema + seats.schema

    private static let allotments = Table(
        """
        CREATE TABLE allotments (
            event_no     INTEGER NOT NULL,
            allotment_no INTEGER NOT NULL,
            name         TEXT NOT NULL,
            code         TEXT,
            opens_at_ms  INTEGER, -- null: with the event
            closes_at_ms INTEGER,
            PRIMARY KEY (event_no, allotment_no)
        ) STRICT, WITHOUT ROWID;
        """,
        blank: AllotmentRow(eventNumber: 0, number: 0, name: "")
    ) { row, column throws(StoreError) in
        try column("event_no", &row.eventNumber, .key)
        try column("allotment_no", &row.number, .key)
        try column("name", &row.name)
        try column("code", &row.code)
        try column("opens_at_ms", &row.opensAt)
        try column("closes_at_ms", &row.closesAt)
    }

    private static let seats = Table(
        """
        CREATE TABLE allotted_seats (
            event_no     INTEGER NOT NULL,
            seat_no      INTEGER NOT NULL,
            allotment_no INTEGER NOT NULL,
            PRIMARY KEY (event_no, seat_no)
        ) STRICT, WITHOUT ROWID;
        """,
        blank: AllottedSeatRow(eventNumber: 0, seat: SeatIndex(0), allotment: 0)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.eventNumber, .key)
        try column("seat_no", &row.seat.rawValue, .key)
        try column("allotment_no", &row.storedNumber)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.features.allotments.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.allotments.rows { try transaction.save(row, in: allotments) }
        for row in changes.features.allotments.seats {
            if row.isPublic {
                try transaction.delete(from: seats, row.eventNumber, row.seat.rawValue)
            } else {
                try transaction.save(row, in: seats)
            }
        }
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(from: allotments, event)
        try transaction.delete(from: seats, event)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.allotments.rows = try allotments.load(connection)
        image.features.allotments.seats = try seats.load(connection)
    }
}
