import Inventory
import Primitives

/// The SQLite tables for waiting rooms: their settings, each buyer's *place*, and the groups of
/// people who are admitted now.
///
/// A million people may join in a minute, so consecutive places share a row. No place is written
/// twice, because whether its buyer still waits follows from `serving` in the room's own row.
/// Tickets and user digests are stored big-endian, so they are byte-swapped for `ByteWriter`, which
/// writes little-endian.
enum QueueTables: TableGroup {
    static let format = 10
    static let schema = queues.schema + blocks.schema + admissions.schema
    private static let placesPerRow = 64
    private static let placeBytes = 32

    private static let queues = Table(
        """
        CREATE TABLE queues (
            event_no        INTEGER PRIMARY KEY REFERENCES events,
            state           TEXT NOT NULL,
            rate_per_second INTEGER NOT NULL,
            active_max      INTEGER NOT NULL, -- 0: any number
            session_seconds INTEGER NOT NULL,
            secret          BLOB,             -- what decides the draw; NULL: there is none
            lobby_count     INTEGER NOT NULL, -- the first so many places take part in the draw
            drawn_at_ms     INTEGER,          -- NULL: they have no numbers yet
            serving         INTEGER NOT NULL, -- everybody up to this number was admitted
            credit          INTEGER NOT NULL, -- thousandths of an admission that the rate has left
            credit_at_ms    INTEGER NOT NULL
        ) STRICT;
        """,
        blank: QueueRow(
            eventNumber: 0, state: .off, ratePerSecond: 0, activeMax: 0, sessionSeconds: 0,
            secret: nil, lobbyCount: 0, drawnAt: nil, serving: 0, credit: 0, creditAt: .zero)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.eventNumber, .key)
        try column("state", &row.state)
        try column("rate_per_second", &row.ratePerSecond)
        try column("active_max", &row.activeMax)
        try column("session_seconds", &row.sessionSeconds)
        try column("secret", &row.secret)
        try column("lobby_count", &row.lobbyCount)
        try column("drawn_at_ms", &row.drawnAt)
        try column("serving", &row.serving)
        try column("credit", &row.credit)
        try column("credit_at_ms", &row.creditAt)
    }

    private static let blocks = Table(
        """
        CREATE TABLE queue_places (
            -- Places by arrival, up to \(placesPerRow) neighbours a row, each with 32 bytes: the
            -- ticket's own bits, then the first half of a SHA-256 that stands for the user.
            first_place_key INTEGER PRIMARY KEY, -- event_no << 32 | place_no, from 0
            places          BLOB NOT NULL
        ) STRICT;
        """,
        onConflict: .fail, blank: (first: 0 as UInt64, bytes: [UInt8]())
    ) { row, column throws(StoreError) in
        try column("first_place_key", &row.first, .key)
        try column("places", &row.bytes)
        try column.require(row.bytes.count % placeBytes == 0, "places of \(row.bytes.count) bytes")
    }

    private static let admissions = Table(
        """
        CREATE TABLE admissions (
            -- Who was admitted together and has not had his time.
            event_no INTEGER NOT NULL,
            last_no  INTEGER NOT NULL, -- the highest of their numbers
            first_no INTEGER NOT NULL,
            until_ms INTEGER NOT NULL,
            ordered  TEXT NOT NULL,    -- JSON list: numbers of those who have their order
            PRIMARY KEY (event_no, last_no)
        ) STRICT, WITHOUT ROWID;
        """,
        selectsByName: true,
        blank: AdmissionRow(eventNumber: 0, first: 0, last: 0, until: .zero, ordered: [])
    ) { row, column throws(StoreError) in
        var ordered = row.ordered.map { Int64($0) }
        try column("event_no", &row.eventNumber, .key)
        try column("first_no", &row.first)
        try column("last_no", &row.last, .key)
        try column("until_ms", &row.until)
        try column("ordered", &ordered)
        row.ordered = ordered.map { UInt32(clamping: $0) }
    }

    static let views = """
        CREATE VIEW queue_status AS
            -- Waiting rooms with the names of their events, and how many have joined.
            SELECT e.event_id, e.name AS event, q.state, q.serving,
                (SELECT coalesce(sum(length(places)), 0) / \(placeBytes) FROM queue_places
                    WHERE first_place_key BETWEEN q.event_no << 32
                        AND (q.event_no << 32) + 4294967295) AS joined,
                q.rate_per_second, nullif(q.active_max, 0) AS active_max, q.session_seconds,
                \(rfc3339("q.drawn_at_ms")) AS drawn_at
            FROM queues q JOIN events e ON e.event_no = q.event_no;
        """

    static func isNeeded(for changes: RowChanges) -> Bool { changes.features.queues.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.queues.rows { try transaction.save(row, in: queues) }
        try savePlaces(changes.features.queues.places, transaction)
        for row in changes.features.queues.admissions { try transaction.save(row, in: admissions) }
        for (event, last) in changes.features.queues.endedAdmissions {
            try transaction.delete(from: admissions, event, through: last)
        }
    }

    private static func savePlaces(
        _ places: [QueuePlaceRow], _ transaction: WriteTransaction
    ) throws(StoreError) {
        guard !places.isEmpty else { return }
        // Group the places by event. Different events' places may be interleaved, but each event's
        // places are in ascending order.
        let order = places.indices.sorted { (places[$0].key, $0) < (places[$1].key, $1) }
        var writer = ByteWriter(capacity: Self.placesPerRow * Self.placeBytes)
        var first: UInt64 = 0
        for (position, index) in order.enumerated() {
            let row = places[index]
            if writer.bytes.isEmpty { first = row.key }
            writer.u128(row.ticketBits.byteSwapped)
            writer.u128(row.user.byteSwapped)
            // A row ends when it is full, or when no place follows directly.
            let endsRow =
                writer.bytes.count == Self.placesPerRow * Self.placeBytes
                || position + 1 == order.count || places[order[position + 1]].key != row.key + 1
            guard endsRow else { continue }
            try transaction.save((first, writer.bytes), in: blocks)
            transaction.betweenRows()
            writer = ByteWriter(capacity: Self.placesPerRow * Self.placeBytes)
        }
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(from: queues, event)
        try transaction.delete(from: admissions, event)
        try transaction.run(
            """
            DELETE FROM queue_places
            WHERE first_place_key BETWEEN ?1 << 32 AND (?1 << 32) + 4294967295
            """, event)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        image.features.queues.rows = try queues.load(connection)
        try blocks.forEach(connection) { row, _ in
            var key = row.first
            var reader = ByteReader(row.bytes)
            while let ticketBits = try? reader.u128(), let user = try? reader.u128() {
                image.features.queues.places.append(
                    QueuePlaceRow(
                        eventNumber: UInt32(truncatingIfNeeded: key >> 32),
                        place: UInt32(truncatingIfNeeded: key), ticketBits: ticketBits.byteSwapped,
                        user: user.byteSwapped))
                key += 1
            }
        }
        image.features.queues.admissions = try admissions.load(connection)
    }
}

extension QueuePlaceRow {
    fileprivate var key: UInt64 { UInt64(eventNumber) << 32 | UInt64(place) }
}

extension QueueState: NamedStatus, ColumnValue {
    package var name: StaticString {
        switch self {
        case .off: "off"
        case .open: "open"
        case .paused: "paused"
        }
    }
}
