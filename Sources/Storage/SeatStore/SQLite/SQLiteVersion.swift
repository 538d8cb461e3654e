import CSQLite

/// A version of the SQLite library. Holdfast uses the system's library, so it checks that the
/// version is new enough.
package struct SQLiteVersion: Sendable, CustomStringConvertible {
    /// The value of `sqlite3_libversion_number`: 3037002 is 3.37.2.
    let number: Int32

    /// The first release with `STRICT` tables (sqlite.org/stricttables.html).
    private static let oldest = SQLiteVersion(number: 3_037_000)
    /// The library that this process runs with, which need not be the one it was built with.
    package static var running: SQLiteVersion {
        SQLiteVersion(number: sqlite3_libversion_number())
    }

    package var description: String {
        "\(number / 1_000_000).\(number / 1_000 % 1_000).\(number % 1_000)"
    }

    /// Says which release is needed if this one can't read the shards' files. Otherwise nil.
    package var tooOldMessage: String? {
        number >= Self.oldest.number
            ? nil : "SQLite \(Self.oldest) or later is required, but libsqlite3 is \(self)"
    }
}
