import Inventory
import Primitives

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
        changes.features.allotments.rows.contains { $0.then != nil }
            || changes.events.contains { $0.content.description ?? $0.content.imageURL != nil }
    }

    static func save(_ changes: RowChanges, _ transaction: WriteTransaction) throws(StoreError) {
        for row in changes.features.allotments.rows {
            switch row.then {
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
        for (place, row) in image.features.allotments.rows.enumerated()
        where keys.contains([row.eventNumber, UInt32(row.number)]) {
            image.features.allotments.rows[place].then = .public
        }
    }
}
