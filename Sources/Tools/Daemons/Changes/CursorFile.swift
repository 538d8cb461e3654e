import CommandSupport
import Glibc
import Primitives
import SystemIO

/// How far the mail or webhook daemon has got in the feed of changes (`GET /changes`).
enum ChangeCursor: Equatable {
    case oldest
    case latest
    /// The feed began with the message that has this id, and the receiver hasn't accepted it yet.
    /// No cursor precedes it, so only the id can show whether the cluster has since dropped it.
    case first(String)
    case after(String)
    /// The range that a standby (one of several webhook senders) has delivered. It began at the
    /// first cursor because of `--from latest`, and continues after the second. Another standby may
    /// still have earlier changes to deliver.
    case between(String, String)

    var start: String? { if case .between(let start, _) = self { start } else { nil } }

    /// The cursor of `GET /changes` at which to continue.
    var end: String? {
        switch self {
        case .oldest, .latest, .first: nil
        case .after(let end), .between(_, let end): end
        }
    }

    /// The file's contents. A cursor with a wrong digit could be valid and skip changes, so the
    /// line ends with a checksum.
    var line: String {
        let content =
            switch self {
            case .oldest: "from oldest"
            case .latest: "from latest"
            case .first(let id): "first \(id)"
            case .after(let cursor): "after \(cursor)"
            case .between(let start, let end): "after \(end) since \(start)"
            }
        return "\(content) \(Hex.encode(CRC32C.checksum(Array(content.utf8))))\n"
    }

    /// Nil if the line is damaged.
    init?(line: String) {
        let fields = line.split(separator: " ").map(String.init)
        guard fields.count >= 3 else { return nil }
        // The line is `first ID`, `after END` or `after END since START`, and then a checksum.
        let value = fields[1]
        let start = fields[fields.count - 2]
        // Encode each possible cursor and compare it with the line, which also verifies the
        // checksum.
        let forms = [Self.first(value), .after(value), .between(start, value)]
        guard let cursor = forms.first(where: { $0.line == line }) else { return nil }
        self = cursor
    }
}

/// Keeps the cursor in a file that only this process uses.
final class CursorFile {
    let path: String
    private(set) var cursor: ChangeCursor
    /// Locks a separate file, because saving replaces the cursor's file.
    private let lock: DirectoryLock

    /// What the operator can do if the cursor is unusable.
    private let advice: String

    /// The error if the cluster no longer has the changes after the cursor.
    var gap: CommandError {
        CommandError(
            "the cluster can't continue from the cursor. It has forgotten changes that were not "
                + "delivered, was restored from an older backup, or is a different cluster. "
                + advice)
    }

    /// A path that is unique to the receiver and independent of the working directory.
    static func defaultPath(for receiver: String) throws -> String {
        let variable = { (name: String) in
            getenv(name).map { String(cString: $0) }.flatMap { $0.hasPrefix("/") ? $0 : nil }
        }
        guard
            let state = variable("XDG_STATE_HOME") ?? variable("HOME").map({ "\($0)/.local/state" })
        else { throw UsageError("--cursor-file: missing, and there is no home directory") }
        var disk = PosixDisk()
        try disk.makeDirectory("\(state)/holdfast")
        let name = Hex.encode(Array(SHA256.digest(Array(receiver.utf8)).bytes.prefix(8)))
        return "\(state)/holdfast/webhooks-\(name).cursor"
    }

    /// - Parameter start: the cursor if there is no file yet.
    init(_ name: String, else start: ChangeCursor, advice: (_ path: String) -> String) throws {
        // A link to the file must lead to the same lock.
        let resolved = realpath(name, nil)
        defer { free(resolved) }
        let path = resolved.map { String(cString: $0) } ?? (name.contains("/") ? name : "./\(name)")
        let lock = try Self.lock(path)
        var cursor: ChangeCursor? = start
        if FileSystem.exists(path) {
            cursor = ChangeCursor(line: String(decoding: try readFile(path), as: UTF8.self))
        }
        guard let cursor else {
            throw CommandError(
                "\(path) is damaged, or is not a cursor file. \(advice(path))")
        }
        self.path = path
        self.cursor = cursor
        self.lock = lock
        self.advice = advice(path)
    }

    private static func lock(_ path: String) throws(CommandError) -> DirectoryLock {
        do throws(DirectoryLockError) {
            return try DirectoryLock(file: "\(path).lock")
        } catch {
            guard case .held(_, let holder) = error else { throw CommandError("\(error)") }
            let user = holder.map { "process \($0)" } ?? "another process"
            throw CommandError(
                "\(user) already uses \(path); each copy needs its own cursor file")
        }
    }

    /// After a crash, the file has either the old cursor or the new one.
    func save(_ new: ChangeCursor) throws(DiskError) {
        guard new != cursor, let slash = path.lastIndex(of: "/") else { return }
        var disk = PosixDisk()
        try disk.writeFile(
            String(path[slash...].dropFirst()), in: String(path[...slash]), Array(new.line.utf8))
        cursor = new
    }
}
