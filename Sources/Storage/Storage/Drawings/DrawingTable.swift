import Inventory

/// The venues' drawings, in the system shard. Added in format 14.
struct DrawingTable {
    static let schema = """
        CREATE TABLE drawing_parts (
            venue_id TEXT NOT NULL,
            hash     BLOB NOT NULL,    -- of the whole drawing
            part     INTEGER NOT NULL, -- from 0
            parts    INTEGER NOT NULL, -- a drawing that lacks some of them isn't in use
            bytes    BLOB NOT NULL,    -- a piece of the drawing's JSON
            PRIMARY KEY (venue_id, hash, part)
        ) STRICT;

        """

    private let insert: Statement
    private let delete: Statement

    init(_ connection: Connection) throws(StoreError) {
        insert = try connection.prepare(
            "INSERT INTO drawing_parts VALUES (?, ?, ?, ?, coalesce(?, x''))")
        delete = try connection.prepare("DELETE FROM drawing_parts WHERE venue_id = ? AND hash = ?")
    }

    func saveDrawings(_ changes: [DrawingChange]) throws(StoreError) {
        for change in changes {
            switch change {
            case .add(let part):
                insert.bind(part.venue)
                insert.bind(part.hash)
                insert.bind(part.number)
                insert.bind(part.count)
                insert.bind(blob: part.bytes)
                try insert.run()
            case .remove(let venue, let hash):
                delete.bind(venue)
                delete.bind(hash)
                try delete.run()
            }
        }
    }

    static func load(_ connection: Connection) throws(StoreError) -> [DrawingPart] {
        let rows = try connection.prepare(
            "SELECT * FROM drawing_parts ORDER BY venue_id, hash, part")
        var parts: [DrawingPart] = []
        while try rows.step() {
            parts.append(
                DrawingPart(
                    venue: try rows.id(), hash: try rows.hash(), number: try rows.number(),
                    count: try rows.number(), bytes: rows.blob()))
        }
        return parts
    }
}
