import CSQLite
import Testing

/// Stands in for the `sqlite3` shell: another connection that runs plain SQL and returns text.
final class SQLShell {
    private let handle: OpaquePointer

    init(_ path: String) throws {
        var opened: OpaquePointer?
        try #require(sqlite3_open_v2(path, &opened, SQLITE_OPEN_READWRITE, nil) == SQLITE_OK)
        handle = try #require(opened)
    }

    deinit { sqlite3_close_v2(handle) }

    /// Returns the extended result code.
    @discardableResult
    func run(_ sql: String) -> Int32 {
        sqlite3_exec(handle, sql, nil, nil, nil)
        return sqlite3_extended_errcode(handle)
    }

    /// Every row, columns joined by a bar as the shell prints them.
    func rows(_ sql: String) throws -> [String] {
        var prepared: OpaquePointer?
        let code = sqlite3_prepare_v2(handle, sql, -1, &prepared, nil)
        try #require(code == SQLITE_OK, "\(String(cString: sqlite3_errmsg(handle)))")
        let statement = try #require(prepared)
        defer { sqlite3_finalize(statement) }
        var rows: [String] = []
        while sqlite3_step(statement) == SQLITE_ROW {
            let columns = (0..<sqlite3_column_count(statement)).map { column in
                sqlite3_column_text(statement, column).map { String(cString: $0) } ?? ""
            }
            rows.append(columns.joined(separator: "|"))
        }
        return rows
    }
}

/// Replaces a seat's image: a letter, six digits and eight.
func edit(seat: Int, to image: String) -> String {
    """
    UPDATE seat_blocks SET images = CAST(
        substr(images, 1, \(15 * seat)) || '\(image)' || substr(images, \(15 * seat + 16))
        AS BLOB)
    """
}

/// Changes a hold's line; `'` stands for JSON's quotes.
func edit(_ text: String, to other: String) -> String {
    let other = other.replacing("'", with: "\"")
    return "UPDATE hold_blocks SET holds = replace(holds, '\(text)', '\(other)')"
}
