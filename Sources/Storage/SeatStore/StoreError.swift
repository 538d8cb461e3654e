/// Why a shard's SQLite file couldn't be opened, read, written or copied.
package enum StoreError: Error, Hashable, Sendable, CustomStringConvertible {
    case sqlite(SQLiteError)
    /// The file is another node's or shard's, or a newer version wrote it.
    case wrongFile(WrongFile)
    /// The file holds something that this program never writes.
    case damaged(DamagedFile)
    /// The rows are not what the state machine has. Nothing of the batch was written.
    case disagreement(Disagreement)
    /// A copy was stopped before it was complete.
    case interrupted

    /// Whether the file has lost what was written. False for a file that the disk can't read, and
    /// for another node's or version's.
    package var isDamage: Bool {
        switch self {
        case .damaged: true
        case .sqlite(let error): error.kind == .corruption
        case .wrongFile, .disagreement, .interrupted: false
        }
    }

    package var description: String {
        switch self {
        case .sqlite(let error): error.description
        case .wrongFile(let error): error.description
        case .damaged(let error): error.description
        case .disagreement(let error): error.description
        case .interrupted: "the copy was interrupted"
        }
    }
}

/// The first difference between a file and the one that was expected.
package struct WrongFile: Hashable, Sendable, CustomStringConvertible {
    package var file: String
    /// A column of `meta`, or the pragma `application_id` or `user_version` (the format).
    package var key: String
    package var found: String
    package var expected: String
    package init(file: String, key: String, found: String, expected: String) {
        self.file = file
        self.key = key
        self.found = found
        self.expected = expected
    }

    package var description: String {
        let advice =
            key == "user_version"
            ? "another version of holdfast wrote it; use that version"
            : "this is another node's file; put the right one back"
        return "\(file): \(key) is \(found), expected \(expected): \(advice)"
    }
}

/// A file whose contents break a rule of the schema or of this program.
package struct DamagedFile: Hashable, Sendable, CustomStringConvertible {
    package var file: String
    package var reason: String
    package init(file: String, reason: String) {
        self.file = file
        self.reason = reason
    }

    package var description: String { "\(file) is damaged: \(reason)" }
}
