import Glibc

/// The descriptor that a process's log lines go to. Writing never blocks, because one hanging log
/// collector would otherwise stop every node that it reads. A line that can't be written at once is
/// dropped.
package struct LogOutput: Sendable {
    private enum Kind {
        /// A pipe that this value has reopened, or a target that is never full for long.
        case file
        case socket
    }

    private let descriptor: Int32
    private let kind: Kind

    /// - Parameter descriptor: must stay open for as long as the process runs.
    package init(to descriptor: Int32 = STDERR_FILENO) {
        var status = stat()
        let type = fstat(descriptor, &status) == 0 ? status.st_mode & S_IFMT : 0
        kind = type == S_IFSOCK ? .socket : .file
        if type != S_IFIFO {
            self.descriptor = descriptor
            return
        }
        // Other processes may share this end of the pipe, and O_NONBLOCK would affect them too, so
        // it is reopened.
        let own = open("/proc/self/fd/\(descriptor)", O_WRONLY | O_NONBLOCK | O_CLOEXEC)
        self.descriptor = own < 0 ? descriptor : own
    }

    /// Writes a line. Up to 4 KiB are written whole or not at all (pipe(7)).
    package func writeLine(_ line: [UInt8]) {
        let line = descriptor == STDERR_FILENO ? JournalPriority.marked(json: line) : line
        _ = uninterrupted {
            line.withUnsafeBytes { bytes in
                switch kind {
                case .file: Glibc.write(descriptor, bytes.baseAddress, bytes.count)
                case .socket:
                    send(
                        descriptor, bytes.baseAddress, bytes.count,
                        Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
                }
            }
        }
    }
}

/// The priorities of syslog(3), by which `journalctl -p` selects lines.
package enum JournalPriority: Int, Sendable {
    case error = 3
    case warning = 4
    case info = 6

    /// The prefix that gives a line on standard error this priority (sd-daemon(3)). Empty unless
    /// standard error goes to systemd's journal.
    package var prefix: String { Self.isJournal ? "<\(rawValue)>" : "" }

    /// Whether standard error goes to the journal. Children inherit `JOURNAL_STREAM` even if their
    /// output is redirected, so systemd.exec(5) says to compare it with the stream.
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
