/// Builds a table's `INSERT`, `SELECT` and `DELETE` statements from its list of columns.
struct TableSQL {
    /// How `insert` behaves if the table already has a row with the key.
    enum Conflict {
        case fail
        case replace
        case ignore
        /// Overwrites the `updated` columns, if the `identity` columns are equal.
        case update
    }

    /// A connection finds its prepared statement by this object's address, which is cheaper than
    /// hashing the text for each row.
    final class Query: Sendable {
        let text: String
        init(_ text: String) { self.text = text }
    }

    let name: String
    let insert: Query
    /// `deletes[0]` deletes by the first column of the primary key, `deletes[1]` by the first two,
    /// and so on.
    let deletes: [Query]
    /// Like `deletes`, but also deletes rows with a lower value in the last of those columns.
    let deletesThrough: [Query]
    let select: String
    private let range: (from: String, key: String, order: String)

    init(
        _ schema: String, _ columns: [(name: String, role: Columns.Role)], _ conflict: Conflict,
        order: String?, selectsByName: Bool
    ) {
        func names(_ roles: Columns.Role...) -> [String] {
            columns.filter { roles.contains($0.role) }.map(\.name)
        }
        func list(_ items: [String]) -> String { items.joined(separator: ", ") }
        let name = String(schema.dropFirst("CREATE TABLE ".count).prefix { $0 != " " })
        let key = names(.key, .position)

        // A table without a key has only one row, whose `rowid` is 1.
        let targets = (key.isEmpty ? ["rowid"] : []) + columns.map(\.name)
        let values = (key.isEmpty ? ["1"] : []) + columns.map { _ in "?" }
        let into = "INTO \(name) (\(list(targets))) VALUES (\(list(values)))"
        // In SQLite's upsert, `excluded` is the row that was to be inserted.
        let updates = names(.updated).map { "\($0) = excluded.\($0)" }
        let checks = names(.identity).map { "\($0) = excluded.\($0)" }
        switch conflict {
        case .fail: insert = Query("INSERT \(into)")
        case .replace: insert = Query("INSERT OR REPLACE \(into)")
        case .ignore: insert = Query("INSERT \(into) ON CONFLICT DO NOTHING")
        case .update:
            insert = Query(
                "INSERT \(into) ON CONFLICT (\(list(key))) DO UPDATE SET \(list(updates)) "
                    + "WHERE \(checks.joined(separator: " AND "))")
        }

        func deletions(_ comparison: String) -> [Query] {
            key.indices.map { last in
                let equal = key[..<last].map { "\($0) = ? AND " }.joined()
                return Query("DELETE FROM \(name) WHERE \(equal)\(key[last]) \(comparison) ?")
            }
        }
        (deletes, deletesThrough) = (deletions("="), deletions("<="))

        let loaded = names(.plain, .key, .identity, .updated)
        // `*` is right only if every column that is written is also loaded.
        let from = "SELECT \(selectsByName || loaded != targets ? list(loaded) : "*") FROM \(name)"
        let order = order ?? list(key)
        select = order.isEmpty ? from : "\(from) ORDER BY \(order)"
        range = (from, key.first ?? "rowid", order)
        self.name = name
    }

    /// Selects a range of the key's first column.
    func select(_ keys: KeyRange) -> String {
        "\(range.from) WHERE \(keys.condition(on: range.key)) ORDER BY \(range.order)"
    }
}
