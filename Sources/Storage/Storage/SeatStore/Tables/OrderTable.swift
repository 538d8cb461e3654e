import Inventory
import Primitives

/// Orders, and `booked_seats`: the seats that confirmed orders own. This table guards against an
/// oversell independently of the seats' rows, because it is written from the orders' own lists.
struct OrderTable {
    static let schema = """
        CREATE TABLE orders (
            order_no        INTEGER PRIMARY KEY,
            order_id        TEXT NOT NULL UNIQUE,
            hold_no         INTEGER NOT NULL UNIQUE, -- a hold has one order, which outlives it
            hold_id         TEXT NOT NULL,
            event_no        INTEGER NOT NULL REFERENCES events,
            user_id         TEXT NOT NULL,
            seats           TEXT NOT NULL,    -- JSON list of seat_no
            status          TEXT NOT NULL CHECK (\(OrderStatus.check("status"))),
            amount          INTEGER NOT NULL, -- minor units of the event's currency
            created_at_ms   INTEGER NOT NULL,
            confirmed_at_ms INTEGER,
            cancelled_at_ms INTEGER
        ) STRICT;

        CREATE TABLE booked_seats (
            -- The seats of confirmed orders. The primary key is the promise: no seat twice.
            event_no INTEGER NOT NULL REFERENCES events,
            seat_no  INTEGER NOT NULL,
            order_no INTEGER NOT NULL REFERENCES orders,
            PRIMARY KEY (event_no, seat_no)
        ) STRICT, WITHOUT ROWID;
        """

    static let views = """
        CREATE VIEW order_status AS
            -- Orders with the names of their event and hold, and times to read.
            SELECT o.order_id, o.hold_id, e.event_id, e.name AS event, o.user_id, o.seats,
                o.status, o.amount, e.currency, \(rfc3339("o.created_at_ms")) AS created_at,
                \(rfc3339("o.confirmed_at_ms")) AS confirmed_at,
                \(rfc3339("o.cancelled_at_ms")) AS cancelled_at
            FROM orders o JOIN events e ON e.event_no = o.event_no;
        """

    private let find: Statement
    private let upsert: Statement
    private let book: Statement
    private let owner: Statement
    private let unbook: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        find = try connection.prepare(
            """
            SELECT e.archived_at_ms, o.status, o.seats
            FROM orders o JOIN events e ON e.event_no = o.event_no WHERE o.order_no = ?
            """)
        upsert = try connection.prepare(
            """
            INSERT INTO orders VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (order_no) DO UPDATE SET
                seats = excluded.seats, status = excluded.status, amount = excluded.amount,
                confirmed_at_ms = excluded.confirmed_at_ms,
                cancelled_at_ms = excluded.cancelled_at_ms
            WHERE order_id = excluded.order_id
            """)
        book = try connection.prepare(
            "INSERT INTO booked_seats VALUES (?, ?, ?) ON CONFLICT DO NOTHING")
        owner = try connection.prepare(
            """
            SELECT b.order_no, e.event_id
            FROM booked_seats b JOIN events e ON e.event_no = b.event_no
            WHERE b.event_no = ? AND b.seat_no = ?
            """)
        unbook = try connection.prepare(
            "DELETE FROM booked_seats WHERE event_no = ? AND seat_no = ? AND order_no = ?")
        delete = try connection.prepare("DELETE FROM orders WHERE order_no = ?")
    }

    /// Writes the last rows of a batch's orders. A seat may pass from one order to another in the
    /// batch, so all seats are given back before any is taken.
    func saveOrders(_ rows: [OrderRow], _ transaction: WriteTransaction) throws(StoreError) {
        var gains: [(row: OrderRow, seats: [SeatIndex])] = []
        for row in rows {
            // An archived event's orders own no seats, whatever becomes of them.
            guard let before = try bookedSeats(of: row.number) else { continue }
            let after = row.status == .confirmed ? row.seats : []
            guard before != after else { continue }
            for seat in before { try release(seat, of: row, transaction) }
            gains.append((row, after))
        }
        for gain in gains {
            for seat in gain.seats { try take(seat, for: gain.row, transaction) }
        }
        for row in rows { try saveOrder(row, transaction) }
    }

    private func saveOrder(_ row: OrderRow, _ transaction: WriteTransaction) throws(StoreError) {
        upsert.bind(row.number)
        upsert.bind(row.id)
        upsert.bind(row.holdNumber)
        upsert.bind(row.hold)
        upsert.bind(row.eventNumber)
        upsert.bind(text: row.user)
        upsert.bind(row.seats)
        upsert.bind(row.status)
        upsert.bind(row.amount)
        upsert.bind(row.createdAt)
        upsert.bind(row.confirmedAt)
        upsert.bind(row.cancelledAt)
        guard try upsert.run() == 1 else {
            throw transaction.disagreement(.otherRow(table: "orders", number: row.number))
        }
    }

    func forget(_ number: UInt64, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(number, from: "orders", delete)
    }

    /// The seats that the order owns by the rows; nil when its event is archived there.
    private func bookedSeats(of number: UInt64) throws(StoreError) -> [SeatIndex]? {
        find.bind(number)
        let found: [SeatIndex]?? = try find.firstRow { row throws(StoreError) in
            guard row.optionalTime() == nil else { return nil }
            let status: OrderStatus = try row.status()
            return status == .confirmed ? try row.seats() : []
        }
        return found ?? []
    }

    private func take(_ seat: SeatIndex, for row: OrderRow, _ transaction: WriteTransaction)
        throws(StoreError)
    {
        book.bind(row.eventNumber)
        book.bind(seat.rawValue)
        book.bind(row.number)
        guard try book.run() == 0 else { return }
        owner.bind(row.eventNumber)
        owner.bind(seat.rawValue)
        let isOwned = try owner.step()
        invariant(isOwned, "\(seat) of event \(row.eventNumber) is taken, but has no order")
        defer { owner.reset() }
        let address = SeatAddress(eventNumber: row.eventNumber, seat: seat)
        let order: UInt64 = try owner.number()
        let event: EventID = try owner.id()
        throw transaction.disagreement(
            .oversold(address, order: row.id, owner: order), event: event)
    }

    private func release(_ seat: SeatIndex, of row: OrderRow, _ transaction: WriteTransaction)
        throws(StoreError)
    {
        unbook.bind(row.eventNumber)
        unbook.bind(seat.rawValue)
        unbook.bind(row.number)
        guard try unbook.run() == 1 else {
            let address = SeatAddress(eventNumber: row.eventNumber, seat: seat)
            throw transaction.disagreement(.notBooked(address, order: row.id))
        }
    }

    /// All orders by rising number.
    static func load(_ range: KeyRange, _ connection: Connection) throws(StoreError) -> [OrderRow] {
        let rows = try connection.rows(of: "orders", by: "order_no", in: range)
        var orders: [OrderRow] = []
        while try rows.step() {
            orders.append(
                OrderRow(
                    number: try rows.number(), id: try rows.id(), holdNumber: try rows.number(),
                    hold: try rows.id(), eventNumber: try rows.number(), user: rows.text(),
                    seats: try rows.seats(), status: try rows.status(), amount: rows.int64(),
                    createdAt: rows.time(), confirmedAt: rows.optionalTime(),
                    cancelledAt: rows.optionalTime()))
        }
        return orders
    }

    /// Past events own none.
    static func deleteBookedSeats(
        of events: Set<UInt32>, _ connection: Connection
    ) throws(StoreError) {
        let delete = try connection.prepare("DELETE FROM booked_seats WHERE event_no = ?")
        for event in events {
            delete.bind(event)
            try delete.run()
        }
    }

    /// All seats of `booked_seats` by event and seat.
    static func loadBooked(_ connection: Connection) throws(StoreError) -> [BookedSeat] {
        let rows = try connection.prepare(
            "SELECT event_no, seat_no, order_no FROM booked_seats ORDER BY event_no, seat_no")
        var booked: [BookedSeat] = []
        let count = try connection.value("SELECT count(*) FROM booked_seats")
        booked.reserveCapacity(count.flatMap { Int($0) } ?? 0)
        while try rows.step() {
            let address = SeatAddress(
                eventNumber: try rows.number(), seat: SeatIndex(try rows.number()))
            booked.append(BookedSeat(address: address, orderNumber: try rows.number()))
        }
        return booked
    }
}

/// A row of `booked_seats`.
struct BookedSeat: Hashable {
    var address: SeatAddress
    var orderNumber: UInt64
}
