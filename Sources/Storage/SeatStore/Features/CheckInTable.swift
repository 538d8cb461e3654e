import Inventory
import Primitives

/// The SQLite table for check-ins, the ticket scans that have let a guest in. In memory, one
/// `CheckInRow` has all of a seat's check-ins. The table has a row for each check-in, so saving
/// replaces all rows of the seat. They are deleted when the event is archived.
enum CheckInTable: TableGroup {
    static let format = 14
    static let schema = checkIns.schema

    private static let checkIns = Table(
        """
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
        """,
        onConflict: .fail,
        blank: (
            ticket: CheckInRow(eventNumber: 0, seat: SeatIndex(0), orderNumber: 0), number: 0,
            checkIn: CheckIn(at: .zero, gate: nil, scanID: nil)
        )
    ) { row, column throws(StoreError) in
        try column("event_no", &row.ticket.eventNumber, .key)
        try column("seat_no", &row.ticket.seat.rawValue, .key)
        try column("check_in_no", &row.number, .key)
        try column("order_no", &row.ticket.orderNumber)
        try column("admitted_at_ms", &row.checkIn.at)
        try column("gate", &row.checkIn.gate)
        try column("scan_id", &row.checkIn.scanID)
        try column("left_at_ms", &row.checkIn.leftAt)
        try column("is_duplicate", &row.checkIn.isDuplicate)
    }

    static func isNeeded(for changes: RowChanges) -> Bool { !changes.features.checkIns.isEmpty }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.checkIns {
            try transaction.delete(from: checkIns, row.eventNumber, row.seat.rawValue)
            for (number, checkIn) in row.checkIns.enumerated() {
                try transaction.save((row, number, checkIn), in: checkIns)
            }
        }
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(from: checkIns, event)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        var tickets: [CheckInRow] = []
        try checkIns.forEach(connection) { row, _ in
            // The table is sorted by seat, so a seat's check-ins follow each other.
            let isSameSeat =
                tickets.last?.eventNumber == row.ticket.eventNumber
                && tickets.last?.seat == row.ticket.seat
            if !isSameSeat { tickets.append(row.ticket) }
            tickets[tickets.count - 1].checkIns.append(row.checkIn)
        }
        image.features.checkIns = tickets
    }
}
