import Glibc

/// The priorities of syslog(3), by which `journalctl -p` selects lines.
package enum JournalPriority: Int, Sendable {
    case error = 3
    case warning = 4
    case info = 6

    /// What a line on standard error begins with (sd-daemon(3)). Empty outside the journal.
    package var prefix: String { Self.isJournal ? "<\(rawValue)>" : "" }

    /// Children inherit the variable even if their output is redirected, so systemd.exec(5) says
    /// to compare it with the stream.
    private static let isJournal: Bool = {
        var status = stat()
        guard let stream = getenv("JOURNAL_STREAM"), fstat(STDERR_FILENO, &status) == 0 else {
            return false
        }
        return String(cString: stream) == "\(status.st_dev):\(status.st_ino)"
    }()

    /// Puts the prefix before a logger's line, whose second field is its `level`.
    static func marked(json line: [UInt8]) -> [UInt8] {
        guard isJournal else { return line }
        let field = line.split(separator: UInt8(ascii: ","), maxSplits: 2).dropFirst().first ?? []
        let priorities: [String: Self] = [
            #""level":"error""#: .error, #""level":"warn""#: .warning,
        ]
        return (priorities[String(decoding: field, as: UTF8.self)] ?? .info).prefix.utf8 + line
    }
}
