import Inventory
import Primitives

/// Who was admitted, until the event is archived. Added in format 14.
struct CheckInTable {
    static let schema = """
        CREATE TABLE check_ins (
            event_no       INTEGER NOT NULL,
            seat_no        INTEGER NOT NULL,
            check_in_no    INTEGER NOT NULL, -- from 0, among the seat's latest ones
            order_no       INTEGER NOT NULL,
            admitted_at_ms INTEGER NOT NULL,
            gate           TEXT,
            scan_id        TEXT,
            left_at_ms     INTEGER,
            is_duplicate   INTEGER NOT NULL, -- 1 if the ticket was in use
            PRIMARY KEY (event_no, seat_no, check_in_no)
        ) STRICT, WITHOUT ROWID;

        """

    private let insert: Statement
    private let deleteSeat: Statement
    private let deleteEvent: Statement

    init(_ connection: Connection) throws(StoreError) {
        insert = try connection.prepare("INSERT INTO check_ins VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)")
        deleteSeat = try connection.prepare(
            "DELETE FROM check_ins WHERE event_no = ? AND seat_no = ?")
        deleteEvent = try connection.prepare("DELETE FROM check_ins WHERE event_no = ?")
    }

    func saveCheckIns(_ rows: [CheckInRow]) throws(StoreError) {
        for row in rows {
            deleteSeat.bind(row.eventNumber)
            deleteSeat.bind(row.seat.rawValue)
            try deleteSeat.run()
            for (number, checkIn) in row.checkIns.enumerated() {
                insert.bind(row.eventNumber)
                insert.bind(row.seat.rawValue)
                insert.bind(Int64(number))
                insert.bind(row.orderNumber)
                insert.bind(checkIn.at)
                insert.bind(optionalText: checkIn.gate)
                insert.bind(optionalText: checkIn.scanID)
                insert.bind(checkIn.leftAt)
                insert.bind(Int64(checkIn.isDuplicate ? 1 : 0))
                try insert.run()
            }
        }
    }

    func archive(_ event: EventRow) throws(StoreError) {
        guard event.archivedAt != nil else { return }
        deleteEvent.bind(event.number)
        try deleteEvent.run()
    }

    static func load(_ connection: Connection) throws(StoreError) -> [CheckInRow] {
        let rows = try connection.prepare(
            "SELECT * FROM check_ins ORDER BY event_no, seat_no, check_in_no")
        var seats: [CheckInRow] = []
        while try rows.step() {
            let (event, seat): (UInt32, UInt32) = (try rows.number(), try rows.number())
            rows.skip()
            let row = CheckInRow(
                eventNumber: event, seat: SeatIndex(seat), orderNumber: try rows.number())
            if seats.last?.eventNumber != event || seats.last?.seat != row.seat {
                seats.append(row)
            }
            var checkIn = CheckIn(
                at: rows.time(), gate: rows.optionalText(), scanID: rows.optionalText())
            checkIn.leftAt = rows.optionalTime()
            checkIn.isDuplicate = rows.int64() != 0
            seats[seats.count - 1].checkIns.append(checkIn)
        }
        return seats
    }
}
