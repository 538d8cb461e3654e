import Inventory

/// The SQLite tables for wishes, which are buyers' standing requests for seats: each event's list,
/// its wishes, and the seats that its ballot gives out (the *hall*). Each record is stored as one
/// JSON text. The rows are deleted when the event is archived.
enum WishTables: TableGroup {
    static let format = 15
    static let schema = lists.schema + wishes.schema + halls.schema

    private static let lists = table(
        """
        CREATE TABLE wish_lists (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- always 0
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;
        """)

    private static let wishes = table(
        """
        CREATE TABLE wishes (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- in order of arrival
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;
        """)

    private static let halls = table(
        """
        CREATE TABLE ballot_halls (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- always 0
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;
        """)

    private typealias Row = (event: UInt32, place: UInt32, fields: TextBytes)

    private static func table(_ schema: String) -> Table<Row> {
        Table(schema, blank: (0, 0, TextBytes([]))) { row, column throws(StoreError) in
            try column("event_no", &row.event, .key)
            try column("place", &row.place, .key)
            try column("fields", &row.fields)
        }
    }

    static func isNeeded(for changes: RowChanges) -> Bool { changes.features.wishes.count > 0 }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        func save(_ records: [some WishesRecord], in table: Table<Row>) throws(StoreError) {
            for record in records {
                let fields = TextBytes(FieldObject.text(of: record))
                try transaction.save((record.eventNumber, record.place, fields), in: table)
            }
        }
        try save(changes.features.wishes.lists, in: lists)
        try save(changes.features.wishes.wishes, in: wishes)
        try save(changes.features.wishes.halls, in: halls)
    }

    static func archive(_ event: UInt32, _ transaction: WriteTransaction) throws(StoreError) {
        for table in [lists, wishes, halls] { try transaction.delete(from: table, event) }
    }

    static func load(into image: inout ShardImage, _ connection: Connection) throws(StoreError) {
        func records<Record: WishesRecord>(in table: Table<Row>) throws(StoreError) -> [Record] {
            var records: [Record] = []
            try table.forEach(connection) { row, found throws(StoreError) in
                let key = (row.event, row.place)
                guard let record: Record = FieldObject.record(in: row.fields.bytes),
                    (record.eventNumber, record.place) == key
                else { throw found.damaged("row \(key) in \(table.sql.name)") }
                records.append(record)
            }
            return records
        }
        image.features.wishes.lists = try records(in: lists)
        image.features.wishes.wishes = try records(in: wishes)
        image.features.wishes.halls = try records(in: halls)
    }
}
