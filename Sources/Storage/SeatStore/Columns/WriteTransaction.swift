import Inventory
import Primitives

/// The open transaction that writes a batch of changes to a shard's SQLite file. Tables change
/// their rows through it. If a stored row contradicts the state in memory, it throws a
/// `Disagreement`.
struct WriteTransaction {
    let statements: PreparedStatements
    let shard: ShardID
    /// The log entries that the batch covers, for error messages.
    let indexes: ClosedRange<LogIndex>
    /// Called every few rows, so that the writing thread can do other work during a long batch.
    let betweenRows: () -> Void

    /// - Returns: false if the table already had a row with this key, and its `Conflict` rule kept
    ///   that row.
    @discardableResult
    func save<Row>(_ row: Row, in table: Table<Row>) throws(StoreError) -> Bool {
        let insert = try statements.prepared(table.sql.insert)
        var row = row
        try table.columns(&row, .binding(insert))
        return try insert.run() == 1
    }

    /// Inserts or updates a row. A stored row with the same number but another id is a
    /// disagreement.
    func upsert<Row>(_ row: Row, number: UInt64, in table: Table<Row>) throws(StoreError) {
        guard try save(row, in: table) else {
            throw disagreement(.otherRow(table: table.sql.name, number: number))
        }
    }

    /// Deletes the rows whose key begins with these values.
    /// - Returns: the number of deleted rows.
    @discardableResult
    func delete<Row, each Key: Parameter>(
        from table: Table<Row>, _ key: repeat each Key
    ) throws(StoreError) -> Int {
        var count = 0
        for _ in repeat each key { count += 1 }
        return try statements.prepared(table.sql.deletes[count - 1]).run(with: repeat each key)
    }

    /// Deletes the rows whose key begins with these values, followed by a value up to `last`.
    func delete<Row, each Key: Parameter>(
        from table: Table<Row>, _ key: repeat each Key, through last: some Parameter
    ) throws(StoreError) {
        var count = 0
        for _ in repeat each key { count += 1 }
        try statements.prepared(table.sql.deletesThrough[count]).run(with: repeat each key, last)
    }

    /// Deletes the row with this number. A missing row is a disagreement.
    func purge<Row>(_ number: UInt64, from table: Table<Row>) throws(StoreError) {
        guard try delete(from: table, number) == 1 else {
            throw disagreement(.missingRow(table: table.sql.name, number: number))
        }
    }

    /// Runs a statement that doesn't follow from a list of columns.
    /// - Returns: the number of changed rows.
    @discardableResult
    func run<each Value: Parameter>(
        _ sql: String, _ values: repeat each Value
    ) throws(StoreError) -> Int {
        try statements.prepared(sql).run(with: repeat each values)
    }

    func disagreement(_ fact: Disagreement.Fact, event: EventID? = nil) -> StoreError {
        .disagreement(Disagreement(fact: fact, shard: shard, event: event, indexes: indexes))
    }

    /// Turns a violated constraint into a disagreement. Other errors stay as they are.
    func classified(_ error: StoreError) -> StoreError {
        switch error {
        case .sqlite(let failure) where failure.kind == .constraint:
            disagreement(.constraint(failure))
        case .sqlite, .wrongFile, .damaged, .disagreement, .interrupted:
            error
        }
    }
}

/// Prepares each of a connection's statements at its first use, and keeps it.
final class PreparedStatements {
    let connection: Connection
    private var byQuery: [ObjectIdentifier: Statement] = [:]
    private var byText: [String: Statement] = [:]

    init(_ connection: Connection) { self.connection = connection }

    /// Statements are found by the query's address. So the query must never be freed, or another
    /// one could get that address. Queries belong to `Table`s, which are static.
    func prepared(_ query: TableSQL.Query) throws(StoreError) -> Statement {
        if let statement = byQuery[ObjectIdentifier(query)] { return statement }
        let statement = try prepared(query.text)
        byQuery[ObjectIdentifier(query)] = statement
        return statement
    }

    /// This hashes the text, so call it outside of loops over rows.
    func prepared(_ sql: String) throws(StoreError) -> Statement {
        if let statement = byText[sql] { return statement }
        let statement = try connection.prepare(sql)
        byText[sql] = statement
        return statement
    }
}
