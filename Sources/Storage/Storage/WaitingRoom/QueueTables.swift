import Inventory
import Primitives

/// The waiting room tables, added in format 10. A million people may join in a minute, so
/// consecutive places share a row. No place is written twice, because its state follows from its
/// number. Tickets and user digests are stored big-endian, whereas `ByteWriter` writes
/// little-endian.
struct QueueTables {
    static let schema = """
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

        CREATE TABLE queue_places (
            -- Places by arrival, up to \(placesPerRow) neighbours a row, each with 32 bytes: the
            -- ticket's own bits, then the first half of a SHA-256 that stands for the user.
            first_place_key INTEGER PRIMARY KEY, -- event_no << 32 | place_no, from 0
            places          BLOB NOT NULL
        ) STRICT;

        CREATE TABLE admissions (
            -- Who was admitted together and has not had his time.
            event_no INTEGER NOT NULL,
            last_no  INTEGER NOT NULL, -- the highest of their numbers
            first_no INTEGER NOT NULL,
            until_ms INTEGER NOT NULL,
            ordered  TEXT NOT NULL,    -- JSON list: numbers of those who have their order
            PRIMARY KEY (event_no, last_no)
        ) STRICT, WITHOUT ROWID;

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

    private static let placesPerRow = 64
    private static let placeBytes = 32

    private let setQueue: Statement
    private let addPlaces: Statement
    private let admit: Statement
    private let endAdmissions: Statement
    private let deletions: [Statement]

    init(_ connection: Connection) throws(StoreError) {
        setQueue = try connection.prepare(
            "INSERT OR REPLACE INTO queues VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
        addPlaces = try connection.prepare("INSERT INTO queue_places VALUES (?, ?)")
        admit = try connection.prepare("INSERT OR REPLACE INTO admissions VALUES (?, ?, ?, ?, ?)")
        endAdmissions = try connection.prepare(
            "DELETE FROM admissions WHERE event_no = ? AND last_no <= ?")
        deletions = [
            try connection.prepare("DELETE FROM queues WHERE event_no = ?"),
            try connection.prepare("DELETE FROM admissions WHERE event_no = ?"),
            try connection.prepare(
                """
                DELETE FROM queue_places
                WHERE first_place_key BETWEEN ?1 << 32 AND (?1 << 32) + 4294967295
                """),
        ]
    }

    func saveQueues(
        _ changes: QueueChanges, _ transaction: WriteTransaction
    ) throws(StoreError) {
        for row in changes.rows { try saveQueue(row) }
        try savePlaces(changes.places, transaction)
        for row in changes.admissions {
            admit.bind(row.eventNumber)
            admit.bind(row.last)
            admit.bind(row.first)
            admit.bind(row.until)
            admit.bind(row.ordered.map { Int64($0) })
            try admit.run()
        }
        for ended in changes.endedAdmissions {
            endAdmissions.bind(ended.eventNumber)
            endAdmissions.bind(ended.last)
            try endAdmissions.run()
        }
    }

    private func saveQueue(_ row: QueueRow) throws(StoreError) {
        setQueue.bind(row.eventNumber)
        setQueue.bind(row.state)
        setQueue.bind(row.ratePerSecond)
        setQueue.bind(row.activeMax)
        setQueue.bind(row.sessionSeconds)
        setQueue.bind(row.secret)
        setQueue.bind(row.lobbyCount)
        setQueue.bind(row.drawnAt)
        setQueue.bind(row.serving)
        setQueue.bind(row.credit)
        setQueue.bind(row.creditAt)
        try setQueue.run()
    }

    private func savePlaces(
        _ places: [QueuePlaceRow], _ transaction: WriteTransaction
    ) throws(StoreError) {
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
            let isLast =
                writer.bytes.count == Self.placesPerRow * Self.placeBytes
                || position + 1 == order.count || places[order[position + 1]].key != row.key + 1
            guard isLast else { continue }
            addPlaces.bind(first)
            addPlaces.bind(blob: writer.bytes)
            try addPlaces.run()
            transaction.betweenRows()
            writer = ByteWriter(capacity: Self.placesPerRow * Self.placeBytes)
        }
    }

    /// Deletes an archived event's rows. Call this after saving the batch's other changes.
    func archive(_ event: EventRow) throws(StoreError) {
        guard event.archivedAt != nil else { return }
        for deletion in deletions {
            deletion.bind(event.number)
            try deletion.run()
        }
    }

    // MARK: loading

    static func load(_ connection: Connection) throws(StoreError) -> QueueImage {
        var image = QueueImage()
        let rows = try connection.prepare("SELECT * FROM queues ORDER BY event_no")
        while try rows.step() {
            image.rows.append(
                QueueRow(
                    eventNumber: try rows.number(), state: try rows.status(),
                    ratePerSecond: try rows.number(), activeMax: try rows.number(),
                    sessionSeconds: try rows.number(), secret: try rows.optionalDigest(),
                    lobbyCount: try rows.number(), drawnAt: rows.optionalTime(),
                    serving: try rows.number(), credit: try rows.number(), creditAt: rows.time()))
        }
        image.places = try loadPlaces(connection)
        let admissions = try connection.prepare(
            """
            SELECT event_no, first_no, last_no, until_ms, ordered FROM admissions
            ORDER BY event_no, last_no
            """)
        while try admissions.step() {
            image.admissions.append(
                AdmissionRow(
                    eventNumber: try admissions.number(), first: try admissions.number(),
                    last: try admissions.number(), until: admissions.time(),
                    ordered: try admissions.amounts().map { UInt32(clamping: $0) }))
        }
        return image
    }

    private static func loadPlaces(_ connection: Connection) throws(StoreError) -> [QueuePlaceRow] {
        let rows = try connection.prepare("SELECT * FROM queue_places ORDER BY first_place_key")
        var places: [QueuePlaceRow] = []
        while try rows.step() {
            var key: UInt64 = try rows.number()
            var reader = ByteReader(rows.blob())
            guard reader.remaining % placeBytes == 0 else {
                throw rows.damaged("places of \(reader.remaining) bytes")
            }
            while let ticketBits = try? reader.u128(), let user = try? reader.u128() {
                places.append(
                    QueuePlaceRow(
                        eventNumber: UInt32(truncatingIfNeeded: key >> 32),
                        place: UInt32(truncatingIfNeeded: key), ticketBits: ticketBits.byteSwapped,
                        user: user.byteSwapped))
                key += 1
            }
        }
        return places
    }
}

extension QueuePlaceRow {
    fileprivate var key: UInt64 { UInt64(eventNumber) << 32 | UInt64(place) }
}

extension QueueState: StatusWord {
    package var word: StaticString {
        switch self {
        case .off: "off"
        case .open: "open"
        case .paused: "paused"
        }
    }
}
