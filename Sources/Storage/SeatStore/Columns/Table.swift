import Primitives

/// A table: its `CREATE` statement, and the field of `Row` that each column holds. The statements
/// that insert, select and delete its rows follow from that list, and so do binding and loading.
///
/// For example, `try column("user_id", &row.user)` gives the column's name when the SQL is built,
/// binds `row.user` when a row is written, and assigns it when a row is read.
final class Table<Row: Sendable>: Sendable {
    /// Passes each field to `Columns`, in the order in which the `SELECT` returns them. When a
    /// row is loaded, this replaces the fields' values.
    typealias ColumnList = @Sendable (inout Row, Columns) throws(StoreError) -> Void

    /// Files store this text, so it never changes once it is released (see `FileFormat`).
    let schema: String
    let sql: TableSQL
    /// The value of a row before its columns are read.
    let blank: Row
    let columns: ColumnList

    /// - Parameters:
    ///   - order: how loaded rows are sorted. Nil sorts them by their key.
    ///   - selectsByName: whether the `SELECT` names its columns even if `*` would do. That only
    ///     changes the SQL that a report of damage quotes.
    init(
        _ schema: String, onConflict conflict: TableSQL.Conflict = .replace, order: String? = nil,
        selectsByName: Bool = false, blank: Row, columns: @escaping ColumnList
    ) {
        var row = blank
        let names = Columns.Names()
        try? columns(&row, .naming(names))
        self.schema = schema
        self.blank = blank
        self.columns = columns
        sql = TableSQL(schema, names.all, conflict, order: order, selectsByName: selectsByName)
    }
}

/// Does the same thing with each column in a table's list. This is a concrete type and not a
/// protocol, so that a list is compiled once for all three uses.
enum Columns {
    case naming(Names)
    case binding(Statement)
    /// Only reading throws.
    case reading(Statement)

    final class Names {
        var all: [(name: String, role: Role)] = []
    }

    enum Role {
        case plain
        /// A part of the primary key. A table without one has at most one row.
        case key
        /// A part of the key that only keeps the rows in order, and isn't loaded.
        case position
        /// With `Conflict.update`, a stored row is changed only if it has the same value here. For
        /// example, order 7 must still have the same id.
        case identity
        /// Is overwritten by `Conflict.update`.
        case updated
    }

    @inline(never)
    func callAsFunction<Value: ColumnValue>(
        _ name: StaticString, _ value: inout Value, _ role: Role = .plain
    ) throws(StoreError) {
        switch self {
        case .naming(let names): names.all.append(("\(name)", role))
        case .binding(let statement): value.bind(to: statement)
        case .reading(let statement): if role != .position { value = try statement.read() }
        }
    }

    /// While reading, reports the file as damaged unless the value that was just read is valid.
    func require(_ isValid: Bool, _ reason: @autoclosure () -> String) throws(StoreError) {
        if case .reading(let statement) = self, !isValid { throw statement.damaged(reason()) }
    }
}
