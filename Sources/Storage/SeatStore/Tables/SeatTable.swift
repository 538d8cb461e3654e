import Inventory
import Primitives

/// The SQLite table for the states of seats, which stores them in blocks of 64 (`SeatBlock`). A
/// block exists once one of its seats was held or blocked. Any other seat is available at version
/// 0, and takes no space.
///
/// A seat changes only by compare-and-set: its stored *image* (state, version and hold) must be the
/// one that the change started from.
enum SeatTable: OriginalTableGroup {
    static let schema = blocks.schema

    private static let blocks = Table(
        """
        CREATE TABLE seat_blocks (
            -- Seats, \(SeatBlock.seatCount) neighbours a row, once one of them was held or blocked.
            -- The view `seats` has them one by one.
            first_seat_key INTEGER PRIMARY KEY, -- event_no << 32 | seat_no
            images         BLOB NOT NULL
                CHECK (length(images) = \(SeatBlock.seatCount * SeatBlock.imageSize))
        ) STRICT;
        """,
        selectsByName: true, blank: (key: 0 as UInt64, block: SeatBlock.untouched)
    ) { row, column throws(StoreError) in
        try column("first_seat_key", &row.key, .key)
        let first = SeatAddress(key: row.key)
        try column.require(first.slotInBlock == 0, "\(first)")
        try column("images", &row.block)
    }

    static let views = """
        CREATE VIEW seats AS
            -- Seats that were ever held or blocked. All others of an event are available.
            WITH \(slotsCTE)
            SELECT first_seat_key + place AS seat_key, first_seat_key >> 32 AS event_no,
                -- position in the venue's layout order, from 0
                (first_seat_key & 4294967295) + place AS seat_no,
                \(SeatState.name(ofLetter: "CAST(\(part(SeatBlock.letter)) AS TEXT)")) AS status,
                -- rises by one with every change
                \(number(SeatBlock.version)) AS version,
                -- the hold that claims it; NULL: none
                nullif(\(number(SeatBlock.hold)), 0) AS hold_no
            FROM seat_blocks CROSS JOIN places
            WHERE \(part(SeatBlock.version)) <> CAST('000000' AS BLOB);

        CREATE VIEW seat_status AS
            -- What `seats` has, with the names of event, hold and order.
            SELECT e.event_id, e.name AS event, s.seat_no, s.status, s.version,
                \(ofHold("hold_id")) AS hold_id, \(ofHold("user_id")) AS user_id,
                \(rfc3339(ofHold("expires_at_ms"))) AS expires_at, o.order_id
            FROM seats s JOIN events e ON e.event_no = s.event_no
                LEFT JOIN hold_blocks h ON \(HoldTable.row(of: "s.hold_no", in: "h"))
                LEFT JOIN orders o ON o.order_no = \(ofHold("order_no"));
        """

    private static func ofHold(_ column: String) -> String {
        HoldTable.column(column, of: "s.hold_no", in: "h")
    }

    /// A common table expression with the slots 0…63 of a block, to be joined with `seat_blocks`.
    static var slotsCTE: String {
        let values = (0..<SeatBlock.seatCount).map { "(\($0))" }.joined(separator: ", ")
        return "places (place) AS (VALUES \(values))"
    }

    /// An SQL expression for the number of an event's seats in one of these states.
    static func count(_ states: SeatState..., of event: String) -> String {
        let letters = states.map { "x'\(Hex.encode($0.letter))'" }
        let isOne = letters.map { "\(part(SeatBlock.letter)) = \($0)" }
        return """
            (SELECT count(*) FROM seat_blocks CROSS JOIN places
                WHERE \(rowsOfEvent(event)) AND (\(isOne.joined(separator: " OR "))))
            """
    }

    /// An SQL expression for the number that these digits make.
    private static func number(_ range: Range<Int>) -> String {
        // Each byte is a base-64 digit, counted from `0`, which is 48 in ASCII.
        range.map { offset in
            let bits = SeatBlock.digitBits * (range.upperBound - 1 - offset)
            return "(unicode(\(part(offset..<offset + 1))) - 48 << \(bits))"
        }.joined(separator: " + ")
    }

    /// An SQL expression for some bytes of the image in the slot that the column `place` names.
    private static func part(_ range: Range<Int>) -> String {
        "substr(images, \(SeatBlock.imageSize) * place + \(range.lowerBound + 1), \(range.count))"
    }

    /// An SQL condition for the blocks of the event with the number `event`.
    static func rowsOfEvent(_ event: String) -> String {
        "first_seat_key BETWEEN \(event) << 32 AND (\(event) << 32) + 4294967295"
    }

    /// A *step* is all of a batch's changes to one seat. This compares each stored seat with the
    /// image before its step, and writes the image after it. Throws a disagreement if they differ.
    static func saveSeats(_ steps: [SeatStep], _ transaction: WriteTransaction) throws(StoreError) {
        guard !steps.isEmpty else { return }
        let find = try transaction.statements.prepared(
            "SELECT images FROM seat_blocks WHERE first_seat_key = ?")
        try steps.forEachRun(of: \.address.blockKey) { key, steps throws(StoreError) in
            var block = try find.firstValue(for: key) ?? SeatBlock.untouched
            for step in steps {
                guard let found = block.image(at: step.address.slotInBlock) else {
                    throw transaction.disagreement(
                        .otherRow(table: "seat_blocks", number: key),
                        event: try eventID(of: step.address, transaction))
                }
                guard found == step.before else {
                    throw transaction.disagreement(
                        .seat(step.address, expected: step.before, found: found),
                        event: try eventID(of: step.address, transaction))
                }
                block.put(step.after, at: step.address.slotInBlock)
            }
            try transaction.save((key, block), in: blocks)
            transaction.betweenRows()
        }
    }

    /// The id of a seat's event, for an error. Nil if the event has no row.
    private static func eventID(
        of seat: SeatAddress, _ transaction: WriteTransaction
    ) throws(StoreError) -> EventID? {
        try transaction.statements.prepared("SELECT event_id FROM events WHERE event_no = ?")
            .firstValue(for: seat.eventNumber)
    }

    /// Loads all seats of the events, including those without a block. An archived event has none.
    static func load(_ piece: Piece, into image: inout ShardImage) throws(StoreError) {
        guard piece.table == .seats else { return }
        let events = image.events
        let range = piece.range
        let start = events.partitionIndex { $0.number >= range.first }
        var seats = events[start...].prefix { $0.number <= range.last }.map { event in
            let count = event.archivedAt == nil ? Int(event.seatCount) : 0
            return (
                eventNumber: event.number, images: [SeatImage](repeating: .initial, count: count)
            )
        }
        // The piece's range has event numbers, which are the upper 32 bits of a seat's key.
        let keys = KeyRange(
            first: range.first == .min ? .min : range.first << 32,
            last: range.last == .max ? .max : range.last << 32 | 0xFFFF_FFFF)
        var event = 0
        try blocks.forEach(piece.connection, in: keys) { row, found throws(StoreError) in
            let first = SeatAddress(key: row.key)
            while event < seats.count, seats[event].eventNumber < first.eventNumber { event += 1 }
            let isKnown = event < seats.count && seats[event].eventNumber == first.eventNumber
            for slot in 0..<SeatBlock.seatCount {
                let seat = Int(first.seat.rawValue) + slot
                guard let image = row.block.image(at: slot) else {
                    throw found.damaged("seat \(seat) of event number \(first.eventNumber)")
                }
                guard image != .initial else { continue }
                guard isKnown, seat < seats[event].images.count else {
                    throw piece.connection.damaged(
                        "seat \(seat) of event number \(first.eventNumber) belongs to no event")
                }
                seats[event].images[seat] = image
            }
        }
        image.seats = seats
    }
}

extension SeatBlock: ColumnValue {
    func bind(to statement: Statement) { statement.bind(blob: bytes) }
    init(from row: Statement) throws(StoreError) {
        let bytes = row.blob()
        guard let block = SeatBlock(bytes) else { throw row.damaged("\(bytes.count) bytes") }
        self = block
    }
}

extension SeatAddress {
    /// The event's number and the seat's in one integer. Blocks are sorted by it.
    var key: UInt64 { UInt64(eventNumber) << 32 | UInt64(seat.rawValue) }

    fileprivate init(key: UInt64) {
        self.init(
            eventNumber: UInt32(truncatingIfNeeded: key >> 32),
            seat: SeatIndex(UInt32(truncatingIfNeeded: key)))
    }

    /// The key of the first seat in this one's block.
    fileprivate var blockKey: UInt64 { key & ~UInt64(SeatBlock.seatCount - 1) }
    fileprivate var slotInBlock: Int { Int(seat.rawValue) & (SeatBlock.seatCount - 1) }
}
