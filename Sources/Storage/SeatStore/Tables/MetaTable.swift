import Inventory
import Primitives

/// The table `meta` in each shard's SQLite file. Its only row says which cluster, node and shard
/// the file belongs to, and which log entry its rows have reached.
enum MetaTable {
    /// `PRAGMA application_id`, by which file(1) and this program recognise the file: "hfst".
    static let applicationID = 0x6866_7374

    static let schema = """
        CREATE TABLE meta (
            -- Whose rows this file holds, and how far they have come: exactly one row.
            meta_no        INTEGER PRIMARY KEY CHECK (meta_no = 1),
            format_version INTEGER NOT NULL,
            cluster_id     TEXT NOT NULL,
            group_no       INTEGER NOT NULL,
            node_id        INTEGER NOT NULL,
            incarnation    TEXT NOT NULL,    -- this life of the node's data directory
            shard          TEXT NOT NULL,
            shard_count    INTEGER NOT NULL, -- the system shard not counted
            applied_index  INTEGER NOT NULL, -- the last log entry whose changes are in the rows
            clock_ms       INTEGER NOT NULL, -- the log's time there, ms since 1970 UTC
            digest         TEXT NOT NULL,    -- of the rows' content, equal on all nodes there
            seal           TEXT NOT NULL     -- of the three above and of all other rows
        ) STRICT;
        """

    /// The log entry that the rows have reached, and their hashes at that entry.
    struct Progress {
        var appliedIndex: LogIndex
        var clock: WallTime
        var digest: UInt64
        /// Released files call this column `seal`.
        var checksum: UInt64
    }

    /// Records the log entry that a write has reached. Throws unless the row still names
    /// `previous`, because another process must then have written the file.
    static func savePosition(
        _ delta: ShardDelta, after previous: LogIndex, _ transaction: WriteTransaction
    ) throws(StoreError) {
        let updated = try transaction.run(
            """
            UPDATE meta SET applied_index = ?, clock_ms = ?, digest = ?, seal = ?
            WHERE applied_index = ?
            """, delta.appliedIndex.rawValue, delta.clock, Hex.encode(delta.digest),
            Hex.encode(delta.checksum), previous.rawValue)
        guard updated == 1 else { throw transaction.disagreement(.otherWriter) }
    }

    /// Inserts the only row of a new file.
    static func insert(
        _ identity: StoreIdentity, shard: ShardID, format: Int, into connection: Connection
    ) throws(StoreError) {
        let columns = identity.columns(shard: shard, format: format)
        let insert = try connection.prepare(
            """
            INSERT INTO meta (meta_no, \(columns.map(\.key).joined(separator: ", ")),
                applied_index, clock_ms, digest, seal)
            VALUES (1, \(columns.map { _ in "?" }.joined(separator: ", ")), 0, 0, ?, ?)
            """)
        for column in columns { insert.bind(text: column.value) }
        insert.bind(text: Hex.encode(0 as UInt64))
        insert.bind(text: Hex.encode(FileChecksum.ofEmptyShard))
        try insert.run()
    }

    /// Writes another node's identity over the present one.
    static func adopt(
        _ identity: StoreIdentity, in connection: Connection
    ) throws(StoreError) {
        // Each stored id names its *group*, one of the clusters that share an address. So a file
        // can't move to another group.
        let (found, expected) = (try owner(in: connection).group, identity.group)
        guard found == expected else {
            throw .wrongFile(
                WrongFile(
                    file: connection.path, key: "group_no", found: "\(found.rawValue)",
                    expected: "\(expected.rawValue)"))
        }
        let columns = identity.ownerColumns
        let update = try connection.prepare(
            "UPDATE meta SET \(columns.map { "\($0.key) = ?" }.joined(separator: ", "))")
        for column in columns { update.bind(text: column.value) }
        try update.run()
    }

    /// Throws `wrongFile` at the first column that differs.
    static func check(
        _ identity: StoreIdentity, shard: ShardID, format: Int, in connection: Connection
    ) throws(StoreError) {
        let columns = identity.columns(shard: shard, format: format)
        let row = try connection.prepare(
            "SELECT \(columns.map(\.key).joined(separator: ", ")) FROM meta")
        guard try row.step() else { throw connection.damaged("meta has no row") }
        for column in columns {
            let found = row.text()
            guard found == column.value else {
                throw .wrongFile(
                    WrongFile(
                        file: connection.path, key: column.key, found: found,
                        expected: column.value))
            }
        }
    }

    static func owner(in connection: Connection) throws(StoreError) -> StoreIdentity {
        let row = try connection.prepare(
            "SELECT cluster_id, group_no, node_id, incarnation, shard_count FROM meta")
        guard try row.step() else { throw connection.damaged("meta has no row") }
        guard let cluster = Base32.decodeUInt128(row.text().utf8) else {
            throw row.damaged("no cluster")
        }
        let (group, node) = (GroupID(try row.read()), NodeID(try row.read()))
        guard let incarnation = UInt64(row.text(), radix: 16) else {
            throw row.damaged("no incarnation")
        }
        let shardCount: Int = try row.read()
        guard 1...64 ~= shardCount else { throw row.damaged("\(shardCount) shards") }
        return StoreIdentity(
            cluster: ClusterID(cluster), group: group, node: node, incarnation: incarnation,
            shardCount: shardCount)
    }

    static func progress(_ connection: Connection) throws(StoreError) -> Progress {
        let row = try connection.prepare("SELECT applied_index, clock_ms, digest, seal FROM meta")
        guard try row.step() else { throw connection.damaged("meta has no row") }
        let appliedIndex = LogIndex(try row.read())
        let clock = WallTime(from: row)
        guard let digest = UInt64(row.text(), radix: 16) else { throw row.damaged("no digest") }
        guard let checksum = UInt64(row.text(), radix: 16) else { throw row.damaged("no seal") }
        return Progress(
            appliedIndex: appliedIndex, clock: clock, digest: digest, checksum: checksum)
    }
}

extension StoreIdentity {
    /// The identifying columns of `meta`, all as text. SQLite converts the digits for integer
    /// columns.
    fileprivate func columns(
        shard: ShardID, format: Int
    ) -> [(key: String, value: String)] {
        [("format_version", "\(format)")] + ownerColumns + [
            ("shard", shard.name), ("shard_count", "\(shardCount)"),
        ]
    }

    /// The columns that name the node.
    fileprivate var ownerColumns: [(key: String, value: String)] {
        [
            ("cluster_id", Base32.encode(cluster.rawValue)),
            ("group_no", "\(group.rawValue)"),
            ("node_id", "\(node.rawValue)"),
            ("incarnation", Hex.encode(incarnation)),
        ]
    }
}
