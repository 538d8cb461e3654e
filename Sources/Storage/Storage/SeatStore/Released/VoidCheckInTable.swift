import Inventory
import Primitives

/// Guests whom a scanner without a network let in with a cancelled ticket.
enum VoidCheckInTable: TableGroup {
    static let format = 18
    static let schema = checkIns.schema

    private static let checkIns = Table(
        """
        CREATE TABLE void_check_ins (
            event_no       INTEGER NOT NULL,
            seat_no        INTEGER NOT NULL,
            check_in_no    INTEGER NOT NULL, -- from 0, among the seat's latest ones
            admitted_at_ms INTEGER NOT NULL,
            gate           TEXT,
            scan_id        TEXT,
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
        try column("admitted_at_ms", &row.checkIn.at)
        try column("gate", &row.checkIn.gate)
        try column("scan_id", &row.checkIn.scanID)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.features.checkIns.contains { !$0.voids.isEmpty }
    }

    /// A seat never loses all of them before its event is archived.
    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.checkIns where !row.voids.isEmpty {
            try transaction.delete(from: checkIns, row.eventNumber, row.seat.rawValue)
            for (number, checkIn) in row.voids.enumerated() {
                try transaction.save((row, number, checkIn), in: checkIns)
            }
        }
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(from: checkIns, event)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        var rows = image.features.checkIns
        try checkIns.forEach(connection) { row, _ in
            let place = rows.makePlace(for: row.ticket)
            rows[place].voids.append(row.checkIn)
        }
        image.features.checkIns = rows
    }
}
