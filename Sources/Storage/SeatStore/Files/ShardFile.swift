import Primitives

/// Opens or creates a shard's SQLite file, checks that it has the expected owner, format and
/// schema, and applies the connection's settings.
enum ShardFile {
    /// Throws `wrongFile` for the file of another cluster, node or shard, or of a newer version.
    /// - Returns: the file, and its format.
    static func open(
        path: String, shard: ShardID, identity: StoreIdentity, mode: StoreMode,
        _ formats: FileFormat
    ) throws(StoreError) -> (connection: Connection, format: Int) {
        let connection = try Connection(path: path, mode: mode)
        // An operator's `sqlite3` shell may hold the write lock for a moment.
        try connection.execute("PRAGMA busy_timeout = \(busyTimeoutMilliseconds)")
        let format: Int
        switch mode {
        case .create where try isEmpty(connection):
            format = FileFormat.released
            try create(connection, shard: shard, identity: identity, formats)
        case .create, .existing, .readOnly:
            format = try checkFormat(connection, formats)
            try checkSchema(connection, of: shard, formats, format)
            try MetaTable.check(identity, shard: shard, format: format, in: connection)
        }
        switch mode {
        case .create, .existing: try configure(connection)
        case .readOnly: break
        }
        return (connection, format)
    }

    /// Throws `wrongFile` for a file that is not a shard or has a newer format. Throws `damaged`
    /// for an empty file, which some file systems leave after a power cut.
    /// - Returns: the file's format.
    @discardableResult
    static func checkFormat(
        _ connection: Connection, _ formats: FileFormat = .present
    ) throws(StoreError) -> Int {
        guard try !isEmpty(connection) else { throw connection.damaged("there is nothing in it") }
        // `Connection.init` has already refused a file without write permission. So if SQLite now
        // refuses to write, the reason is in the file's header.
        guard !connection.isReadOnly else {
            throw connection.damaged("its header names a format that SQLite can't write")
        }
        let name = try connection.value("PRAGMA application_id") ?? "nothing"
        guard name == "\(MetaTable.applicationID)" else {
            throw wrongFile(connection, "application_id", name, "\(MetaTable.applicationID)")
        }
        let found = try connection.value("PRAGMA user_version") ?? "nothing"
        guard let number = Int(found), formats.numbers.contains(number) else {
            throw wrongFile(connection, "user_version", found, "\(formats.number)")
        }
        return number
    }

    /// Compares the file's `CREATE` statements with those of a new file of the same format. A
    /// changed bit in one of them would otherwise show much later, as an error that doesn't look
    /// like damage. Tables and indexes that people have added are left alone.
    private static func checkSchema(
        _ connection: Connection, of shard: ShardID, _ formats: FileFormat, _ format: Int
    ) throws(StoreError) {
        let model = try Connection(path: ":memory:", mode: .create)
        for definition in formats.definitions(of: shard, in: format) {
            try model.execute(definition)
        }
        guard try definitions(in: model).isSubset(of: definitions(in: connection)) else {
            throw connection.damaged("its schema is not the one that it was made with")
        }
    }

    private static func definitions(in connection: Connection) throws(StoreError) -> Set<String> {
        let rows = try connection.prepare("SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL")
        var definitions: Set<String> = []
        while try rows.step() { definitions.insert(rows.text()) }
        return definitions
    }

    /// Writes another node's identity into a file of the same shard.
    static func adopt(
        path: String, shard: ShardID, identity: StoreIdentity
    ) throws(StoreError) {
        let connection = try Connection(path: path, mode: .existing)
        let format = try checkFormat(connection)
        try MetaTable.adopt(identity, in: connection)
        try MetaTable.check(identity, shard: shard, format: format, in: connection)
        // The caller moves the file without its WAL, so all frames of the WAL must be copied into
        // it first. Closing the connection would do that too, but wouldn't report a failure.
        guard case .frames(let total, let backfilled) = try connection.checkpoint(),
            total == backfilled
        else { throw .interrupted }
    }

    static let busyTimeoutMilliseconds = 5_000
    private static let cacheKiB = 4_096
    /// Larger than SQLite's 4,096, because neighbouring rows change together, and each page takes
    /// three write calls, two for the WAL and one for the file.
    static let pageBytes = 16_384
    /// A WAL that grew because of a long read shrinks to this when SQLite reuses it.
    private static let walBytesMax = 64 << 20

    private static func isEmpty(_ connection: Connection) throws(StoreError) -> Bool {
        try connection.value("SELECT count(*) FROM sqlite_schema") == "0"
    }

    private static func wrongFile(
        _ connection: Connection, _ key: String, _ found: String, _ expected: String
    ) -> StoreError {
        .wrongFile(WrongFile(file: connection.path, key: key, found: found, expected: expected))
    }

    /// Uses one transaction, so that a file has its whole schema and its identity, or nothing.
    private static func create(
        _ connection: Connection, shard: ShardID, identity: StoreIdentity, _ formats: FileFormat
    ) throws(StoreError) {
        let format = FileFormat.released
        try connection.execute(
            "PRAGMA page_size = \(pageBytes); PRAGMA auto_vacuum = NONE; BEGIN IMMEDIATE")
        do throws(StoreError) {
            for definition in formats.definitions(of: shard, in: format) {
                try connection.execute(definition)
            }
            try MetaTable.insert(identity, shard: shard, format: format, into: connection)
            try connection.execute(
                """
                PRAGMA application_id = \(MetaTable.applicationID);
                PRAGMA user_version = \(format);
                COMMIT
                """)
        } catch {
            connection.rollBack()
            throw error
        }
    }

    /// Applies the settings for writing:
    ///
    /// - `synchronous = NORMAL`: a commit is not synced. A power cut may undo the last transactions
    ///   as a whole (sqlite.org/pragma.html#pragma_synchronous), and the Raft log has them.
    /// - `wal_autocheckpoint = 0`: only `ShardStore.checkpoint` checkpoints, so that its end is
    ///   known.
    /// - `secure_delete = OFF`: Debian's library turns it on, and overwrites freed cells for
    ///   nothing. Only `AddedFieldsTable` needs it.
    /// - `ignore_check_constraints = ON`: this program writes only names of enumerations and JSON
    ///   into these columns. The constraints are for other writers, and for SQLite's check of a
    ///   file.
    private static func configure(_ connection: Connection) throws(StoreError) {
        let journal = try connection.value("PRAGMA journal_mode = WAL")
        guard journal == "wal" else {
            throw connection.damaged("journal_mode is \(journal ?? "nothing"), not wal")
        }
        try connection.execute(
            """
            PRAGMA synchronous = NORMAL;
            PRAGMA wal_autocheckpoint = 0;
            PRAGMA journal_size_limit = \(walBytesMax);
            PRAGMA cache_size = -\(cacheKiB);
            PRAGMA secure_delete = OFF;
            PRAGMA ignore_check_constraints = ON;
            """)
        // A first read makes SQLite open the WAL, which `syncIncrementally` needs.
        _ = try isEmpty(connection)
        try connection.syncIncrementally()
    }
}
