// Small tables that each store one field of a row from another table, such as a venue's time zone.
// They were released in this form, so they stay. A new field goes into `AddedFieldsTable` instead.

import Inventory
import Primitives

/// The ids of purged events that the feed still mentions. Another event may reuse the id, so their
/// rows in `events` have a placeholder.
enum ForgottenEventsTable: TableGroup {
    static let format = 13
    static let schema = forgotten.schema

    private static let forgotten = Table(
        """
        CREATE TABLE forgotten_events (
            -- Only the feed speaks of them. Another event may have the id, so events has another.
            event_no INTEGER PRIMARY KEY REFERENCES events,
            event_id TEXT NOT NULL
        ) STRICT;
        """,
        onConflict: .ignore, order: "", selectsByName: true,
        blank: (number: 0 as UInt32, id: EventID.blank)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.number, .key)
        try column("event_id", &row.id)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains(where: \.isForgotten)
    }

    static func saveEvent(_ row: EventRow, _ transaction: WriteTransaction) throws(StoreError) {
        if row.isForgotten { try transaction.save((row.number, row.content.event), in: forgotten) }
    }

    static func forget(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for number in changes.forgottenEvents { try transaction.delete(from: forgotten, number) }
    }

    /// The ids that these events had, by event number.
    static func ids(_ connection: Connection) throws(StoreError) -> [UInt32: EventID] {
        Dictionary(try forgotten.load(connection)) { $1 }
    }
}

/// The time zones of the venues that have one.
enum VenueZoneTable: TableGroup {
    static let format = 13
    static let schema = zones.schema

    private static let zones = Table(
        """
        CREATE TABLE venue_zones (
            venue_id  TEXT PRIMARY KEY NOT NULL,
            time_zone TEXT NOT NULL -- a name from the IANA database
        ) STRICT;
        """,
        order: "", blank: (venue: VenueID.blank, zone: "")
    ) { row, column throws(StoreError) in
        try column("venue_id", &row.venue, .key)
        try column("time_zone", &row.zone)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.venues.contains { $0.content.timeZone != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.venues {
            if let zone = row.content.timeZone {
                try transaction.save((row.content.venue, zone), in: zones)
            } else {
                try transaction.delete(from: zones, row.content.venue)
            }
        }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let byVenue = Dictionary(try zones.load(connection)) { $1 }
        for index in image.venues.indices {
            image.venues[index].content.timeZone = byVenue[image.venues[index].content.venue]
        }
    }
}

/// A file format without tables. An older program would report an event's `scheduledCancellation`
/// as damage, because it doesn't know the field. If the file has this format, that program says
/// instead that the file is newer, and leaves it alone.
enum ScheduledCancellationFormat: TableGroup {
    static let format = 16
    static let schema = ""

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.events.contains { $0.scheduledCancellation != nil }
    }
}

/// The event that an API key is restricted to, for the keys that have one.
enum KeyEventTable: TableGroup {
    static let format = 18
    static let schema = events.schema

    private static let events = Table(
        """
        CREATE TABLE api_key_events (
            key_id   TEXT PRIMARY KEY NOT NULL,
            event_id TEXT NOT NULL
        ) STRICT;
        """,
        order: "", blank: (key: KeyID.blank, event: EventID.blank)
    ) { row, column throws(StoreError) in
        try column("key_id", &row.key, .key)
        try column("event_id", &row.event)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.features.keys.rows.contains { $0.content.event != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.keys.rows {
            if let event = row.content.event {
                try transaction.save((row.content.id, event), in: events)
            }
        }
        for id in changes.features.keys.revoked { try transaction.delete(from: events, id) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let byKey = Dictionary(try events.load(connection)) { $1 }
        for index in image.features.keys.indices {
            image.features.keys[index].content.event = byKey[image.features.keys[index].content.id]
        }
    }
}

/// The allotments whose seats go on general sale when they close. An event's description and
/// picture need this format, too, because an older program would take these fields for damage.
enum PublicAllotmentTable: TableGroup {
    static let format = 18
    static let schema = table.schema

    private static let table = Table(
        """
        CREATE TABLE public_allotments (
            event_no     INTEGER NOT NULL,
            allotment_no INTEGER NOT NULL,
            PRIMARY KEY (event_no, allotment_no)
        ) STRICT, WITHOUT ROWID;
        """,
        onConflict: .ignore, blank: (event: 0 as UInt32, number: 0 as UInt8)
    ) { row, column throws(StoreError) in
        try column("event_no", &row.event, .key)
        try column("allotment_no", &row.number, .key)
    }

    static func isNeeded(for changes: RowChanges) -> Bool {
        changes.features.allotments.rows.contains { $0.afterClosing != nil }
            || changes.events.contains {
                $0.content.description != nil || $0.content.imageURL != nil
            }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.allotments.rows {
            switch row.afterClosing {
            case .public: try transaction.save((row.eventNumber, row.number), in: table)
            case nil: try transaction.delete(from: table, row.eventNumber, row.number)
            }
        }
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        try transaction.delete(from: table, event)
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        let keys = Set(try table.load(connection).map { [$0.event, UInt32($0.number)] })
        for (index, row) in image.features.allotments.rows.enumerated()
        where keys.contains([row.eventNumber, UInt32(row.number)]) {
            image.features.allotments.rows[index].afterClosing = .public
        }
    }
}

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

    /// Such check-ins are a seat's `voids`. A seat without any has nothing to delete here, because
    /// it never loses all its voids before its event is archived.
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
            let index = rows.findOrInsert(for: row.ticket)
            rows[index].voids.append(row.checkIn)
        }
        image.features.checkIns = rows
    }
}
