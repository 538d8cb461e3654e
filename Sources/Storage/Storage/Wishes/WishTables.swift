import Inventory

/// Waiting lists and ballots, until their event is archived. Added in format 15.
struct WishTables {
    static let schema = """
        CREATE TABLE wish_lists (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- always 0
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE wishes (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- in order of arrival
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE ballot_halls (
            event_no INTEGER NOT NULL,
            place    INTEGER NOT NULL, -- always 0
            fields   TEXT NOT NULL,    -- JSON; times are in ms
            PRIMARY KEY (event_no, place)
        ) STRICT, WITHOUT ROWID;

        """

    private let lists: Table
    private let wishes: Table
    private let halls: Table

    init(_ connection: Connection) throws(StoreError) {
        lists = try Table("wish_lists", connection)
        wishes = try Table("wishes", connection)
        halls = try Table("ballot_halls", connection)
    }

    func saveWishes(_ changes: WishRows) throws(StoreError) {
        try lists.save(changes.lists)
        try wishes.save(changes.wishes)
        try halls.save(changes.halls)
    }

    func archive(_ event: EventRow) throws(StoreError) {
        guard event.archivedAt != nil else { return }
        for table in [lists, wishes, halls] {
            table.delete.bind(event.number)
            try table.delete.run()
        }
    }

    static func load(_ connection: Connection) throws(StoreError) -> WishRows {
        var rows = WishRows()
        rows.lists = try Table.load("wish_lists", connection)
        rows.wishes = try Table.load("wishes", connection)
        rows.halls = try Table.load("ballot_halls", connection)
        return rows
    }

    private struct Table {
        let put: Statement
        let delete: Statement

        init(_ name: String, _ connection: Connection) throws(StoreError) {
            put = try connection.prepare("INSERT OR REPLACE INTO \(name) VALUES (?, ?, ?)")
            delete = try connection.prepare("DELETE FROM \(name) WHERE event_no = ?")
        }

        func save(_ rows: [some WishesRecord]) throws(StoreError) {
            for row in rows {
                put.bind(row.eventNumber)
                put.bind(row.place)
                FieldObject.text(of: row).withUnsafeBytes { put.bind(text: $0) }
                try put.run()
            }
        }

        static func load<Row: WishesRecord>(
            _ name: String, _ connection: Connection
        ) throws(StoreError) -> [Row] {
            let found = try connection.prepare("SELECT * FROM \(name) ORDER BY event_no, place")
            var rows: [Row] = []
            while try found.step() {
                let key: (UInt32, UInt32) = (try found.number(), try found.number())
                guard let row: Row = FieldObject.record(in: found.withText { Array($0) }),
                    (row.eventNumber, row.place) == key
                else { throw found.damaged("row \(key) in \(name)") }
                rows.append(row)
            }
            return rows
        }
    }
}
