import Inventory
import Primitives

/// Seats that were ever held or blocked, and their neighbours, changed by compare-and-set only. Any
/// other seat of an event is available at version 0, and takes no room.
struct SeatTable {
    static let schema = """
        CREATE TABLE seat_blocks (
            -- Seats, \(SeatBlock.seatCount) neighbours a row, once one of them was held or blocked.
            -- The view `seats` has them one by one.
            first_seat_key INTEGER PRIMARY KEY, -- event_no << 32 | seat_no
            images         BLOB NOT NULL
                CHECK (length(images) = \(SeatBlock.seatCount * SeatBlock.imageSize))
        ) STRICT;
        """

    static let views = """
        CREATE VIEW seats AS
            -- Seats that were ever held or blocked. All others of an event are available.
            WITH \(places)
            SELECT first_seat_key + place AS seat_key, first_seat_key >> 32 AS event_no,
                -- position in the venue's layout order, from 0
                (first_seat_key & 4294967295) + place AS seat_no,
                \(SeatState.word(ofLetter: "CAST(\(part(SeatBlock.letter)) AS TEXT)")) AS status,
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

    /// A common table expression with the places in a row, to be joined with `seat_blocks`.
    static var places: String {
        let values = (0..<SeatBlock.seatCount).map { "(\($0))" }.joined(separator: ", ")
        return "places (place) AS (VALUES \(values))"
    }

    /// An SQL expression for the number of an event's seats in one of these states.
    static func count(_ states: SeatState..., of event: String) -> String {
        let letters = states.map { "x'\(Hex.encode($0.letter))'" }
        let isOne = letters.map { "\(part(SeatBlock.letter)) = \($0)" }
        return """
            (SELECT count(*) FROM seat_blocks CROSS JOIN places
                WHERE \(areOf(event)) AND (\(isOne.joined(separator: " OR "))))
            """
    }

    /// An SQL expression for the number that these digits make.
    private static func number(_ range: Range<Int>) -> String {
        range.map { place in
            let bits = SeatBlock.digitBits * (range.upperBound - 1 - place)
            return "(unicode(\(part(place..<place + 1))) - 48 << \(bits))"
        }.joined(separator: " + ")
    }

    /// An SQL expression for a part of the image at `place`.
    private static func part(_ range: Range<Int>) -> String {
        "substr(images, \(SeatBlock.imageSize) * place + \(range.lowerBound + 1), \(range.count))"
    }

    /// An SQL condition for the rows of the event with the number `event`.
    static func areOf(_ event: String) -> String {
        "first_seat_key BETWEEN \(event) << 32 AND (\(event) << 32) + 4294967295"
    }

    private let find: Statement
    private let put: Statement
    private let findEvent: Statement

    init(_ connection: Connection) throws(StoreError) {
        find = try connection.prepare("SELECT images FROM seat_blocks WHERE first_seat_key = ?")
        put = try connection.prepare("REPLACE INTO seat_blocks VALUES (?, ?)")
        findEvent = try connection.prepare("SELECT event_id FROM events WHERE event_no = ?")
    }

    /// Compares each seat's row with the image before its step, and writes the one after. Throws
    /// what it found if they differ.
    func saveSeats(_ steps: [SeatStep], _ transaction: WriteTransaction) throws(StoreError) {
        try steps.forEachRun(of: \.address.blockKey) { key, steps throws(StoreError) in
            var block = try block(key) ?? .untouched
            for step in steps {
                guard let found = block.image(at: step.address.placeInBlock) else {
                    throw transaction.disagreement(
                        .otherRow(table: "seat_blocks", number: key),
                        event: try eventID(step.address.eventNumber))
                }
                guard found == step.before else {
                    throw transaction.disagreement(
                        .seat(step.address, expected: step.before, found: found),
                        event: try eventID(step.address.eventNumber))
                }
                block.put(step.after, at: step.address.placeInBlock)
            }
            put.bind(key)
            put.bind(blob: block.bytes)
            try put.run()
            transaction.betweenRows()
        }
    }

    /// Nil when none of its seats was ever held or blocked.
    private func block(_ key: UInt64) throws(StoreError) -> SeatBlock? {
        find.bind(key)
        return try find.firstRow(Self.block)
    }

    private static func block(_ row: Statement) throws(StoreError) -> SeatBlock {
        let bytes = row.blob()
        guard let block = SeatBlock(bytes) else { throw row.damaged("\(bytes.count) bytes") }
        return block
    }

    /// An event's id, for an error; nil when no row has the number.
    private func eventID(_ number: UInt32) throws(StoreError) -> EventID? {
        findEvent.bind(number)
        return try findEvent.firstRow { row throws(StoreError) in try row.id() }
    }

    /// Every event's seats, with those that have no row. An archived event has no seats.
    static func load(
        of events: [EventRow], in range: KeyRange, _ connection: Connection
    ) throws(StoreError) -> [(eventNumber: UInt32, images: [SeatImage])] {
        let start = events.partitionIndex { $0.number >= range.first }
        var seats = events[start...].prefix { $0.number <= range.last }.map { event in
            let count = event.archivedAt == nil ? Int(event.seatCount) : 0
            return (
                eventNumber: event.number, images: [SeatImage](repeating: .initial, count: count)
            )
        }
        let keys = KeyRange(
            first: range.first == .min ? .min : range.first << 32,
            last: range.last == .max ? .max : range.last << 32 | 0xFFFF_FFFF)
        let rows = try connection.rows(
            "first_seat_key, images", of: "seat_blocks", by: "first_seat_key", in: keys)
        var event = 0
        while try rows.step() {
            let first = SeatAddress(key: try rows.number())
            guard first.placeInBlock == 0 else { throw rows.damaged("\(first)") }
            let block = try block(rows)
            while event < seats.count, seats[event].eventNumber < first.eventNumber { event += 1 }
            let isKnown = event < seats.count && seats[event].eventNumber == first.eventNumber
            for place in 0..<SeatBlock.seatCount {
                let seat = Int(first.seat.rawValue) + place
                guard let image = block.image(at: place) else {
                    throw rows.damaged("seat \(seat) of event number \(first.eventNumber)")
                }
                guard image != .initial else { continue }
                guard isKnown, seat < seats[event].images.count else {
                    throw connection.damaged(
                        "seat \(seat) of event number \(first.eventNumber) belongs to no event")
                }
                seats[event].images[seat] = image
            }
        }
        return seats
    }
}

extension SeatAddress {
    /// The order of the rows on disk.
    var key: UInt64 { UInt64(eventNumber) << 32 | UInt64(seat.rawValue) }

    fileprivate init(key: UInt64) {
        self.init(
            eventNumber: UInt32(truncatingIfNeeded: key >> 32),
            seat: SeatIndex(UInt32(truncatingIfNeeded: key)))
    }

    /// The key of the first seat in this one's row.
    fileprivate var blockKey: UInt64 { key & ~UInt64(SeatBlock.seatCount - 1) }
    fileprivate var placeInBlock: Int { Int(seat.rawValue) & (SeatBlock.seatCount - 1) }
}
