import CSQLite
import Primitives

/// A failed SQLite call, with everything that a log line needs (sqlite.org/rescode.html).
package struct SQLiteError: Hashable, Sendable, CustomStringConvertible {
    /// The meaning of the failure for the node.
    package enum Kind: Sendable {
        /// No space is left. The same batch may succeed once there is some.
        case diskFull
        /// The disk failed. After a failed sync the file's contents are unknown, so the process
        /// must end.
        case inputOutput
        /// The file is damaged or is not a database. The node must be rebuilt from a peer.
        case corruption
        /// Another process held its lock beyond the timeout. The same batch may succeed later.
        case busy
        /// The schema forbids the row.
        case constraint
        /// Anything else is a bug in the program or the schema.
        case other

        /// Whether the same batch may succeed later without any action by this node.
        package var isTransient: Bool { self == .diskFull || self == .busy }
    }
    /// Follows from the primary code.
    package var kind: Kind
    /// The database's path.
    package var file: String
    /// The primary result code.
    package var code: Int32
    /// The extended result code, which distinguishes a failed sync from a failed read.
    package var extendedCode: Int32
    package var message: String
    package var sql: String

    /// - Parameter cause: errno(3), as the system reported it to SQLite.
    init(
        file: String, extendedCode: Int32, cause: Int32 = 0, message: String, sql: String
    ) {
        // The primary code is the lowest byte of the extended code.
        code = extendedCode & 0xFF
        // SQLite has no code for a header that names an unknown schema format.
        kind =
            message == "unsupported file format"
            ? .corruption : Kind(extendedCode: extendedCode, cause: cause)
        self.file = file
        self.extendedCode = extendedCode
        self.message = message
        self.sql = sql
    }

    package var description: String {
        "\(file): \(kind.message) (SQLite: \(message), code \(extendedCode)) in: \(sql)"
    }
}

extension SQLiteError.Kind {
    /// Says what happened and what an operator can do.
    fileprivate var message: String {
        switch self {
        case .diskFull: "the disk is full; free some space"
        case .inputOutput: "the disk is failing, or the node's user can't access the file"
        case .corruption: "the file is damaged"
        case .busy: "another process has locked the file; stop it"
        case .constraint: "a row violates the schema; keep a copy of the file"
        case .other: "a bug in this program or a defect in the file; keep a copy of the file"
        }
    }

    /// SQLITE_IOERR_SHMSIZE, a macro that Swift can't read: no space for the `-shm` file.
    private static let sharedMemoryTooSmall = SQLITE_IOERR | 19 << 8
    /// The codes of calls that may be repeated once a full disk has space again: SQLITE_CANTOPEN,
    /// SQLITE_IOERR_WRITE, _TRUNCATE and _SHMOPEN. A failed sync is never repeated.
    private static let repeatable = [
        SQLITE_CANTOPEN, SQLITE_IOERR | 3 << 8, SQLITE_IOERR | 6 << 8, SQLITE_IOERR | 18 << 8,
    ]

    init(extendedCode: Int32, cause: Int32 = 0) {
        if extendedCode == Self.sharedMemoryTooSmall
            || Self.repeatable.contains(extendedCode) && DiskError.isOutOfSpace(cause)
        {
            self = .diskFull
            return
        }
        switch extendedCode & 0xFF {
        case SQLITE_FULL: self = .diskFull
        case SQLITE_IOERR, SQLITE_CANTOPEN, SQLITE_READONLY, SQLITE_PERM: self = .inputOutput
        case SQLITE_CORRUPT, SQLITE_NOTADB: self = .corruption
        case SQLITE_BUSY, SQLITE_LOCKED, SQLITE_PROTOCOL: self = .busy
        case SQLITE_CONSTRAINT: self = .constraint
        default: self = .other
        }
    }
}
