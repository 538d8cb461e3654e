import Inventory
import Primitives

/// The allotment tables, added in format 12.
struct AllotmentTables {
    static let schema = """
        CREATE TABLE allotments (
            event_no     INTEGER NOT NULL,
            allotment_no INTEGER NOT NULL,
            name         TEXT NOT NULL,
            code         TEXT,
            opens_at_ms  INTEGER, -- null: with the event
            closes_at_ms INTEGER,
            PRIMARY KEY (event_no, allotment_no)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE allotted_seats (
            event_no     INTEGER NOT NULL,
            seat_no      INTEGER NOT NULL,
            allotment_no INTEGER NOT NULL,
            PRIMARY KEY (event_no, seat_no)
        ) STRICT, WITHOUT ROWID;
        """

    private let setAllotment: Statement
    private let allot: Statement
    private let release: Statement
    private let deletions: [Statement]

    init(_ connection: Connection) throws(StoreError) {
        setAllotment = try connection.prepare(
            "INSERT OR REPLACE INTO allotments VALUES (?, ?, ?, ?, ?, ?)")
        allot = try connection.prepare("INSERT OR REPLACE INTO allotted_seats VALUES (?, ?, ?)")
        release = try connection.prepare(
            "DELETE FROM allotted_seats WHERE event_no = ? AND seat_no = ?")
        deletions = [
            try connection.prepare("DELETE FROM allotments WHERE event_no = ?"),
            try connection.prepare("DELETE FROM allotted_seats WHERE event_no = ?"),
        ]
    }

    func saveAllotments(_ changes: AllotmentChanges) throws(StoreError) {
        for row in changes.rows {
            setAllotment.bind(row.eventNumber)
            setAllotment.bind(UInt32(row.number))
            setAllotment.bind(text: row.name)
            setAllotment.bind(optionalText: row.code)
            setAllotment.bind(row.opensAt)
            setAllotment.bind(row.closesAt)
            try setAllotment.run()
        }
        for row in changes.seats {
            let statement = row.allotment == 0 ? release : allot
            statement.bind(row.eventNumber)
            statement.bind(row.seat.rawValue)
            if row.allotment > 0 { statement.bind(UInt32(row.allotment)) }
            try statement.run()
        }
    }

    /// If the event is archived, deletes its allotments, because its seats are removed.
    func archive(_ row: EventRow) throws(StoreError) {
        guard row.archivedAt != nil else { return }
        for statement in deletions {
            statement.bind(row.number)
            try statement.run()
        }
    }

    static func load(_ connection: Connection) throws(StoreError) -> AllotmentImage {
        var image = AllotmentImage()
        let rows = try connection.prepare(
            "SELECT * FROM allotments ORDER BY event_no, allotment_no")
        while try rows.step() {
            image.rows.append(
                AllotmentRow(
                    eventNumber: try rows.number(), number: try rows.number(), name: rows.text(),
                    code: rows.optionalText(), opensAt: rows.optionalTime(),
                    closesAt: rows.optionalTime()))
        }
        let seats = try connection.prepare(
            "SELECT * FROM allotted_seats ORDER BY event_no, seat_no")
        while try seats.step() {
            image.seats.append(
                AllottedSeatRow(
                    eventNumber: try seats.number(), seat: SeatIndex(try seats.number()),
                    allotment: try seats.number()))
        }
        return image
    }
}
