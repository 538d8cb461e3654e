import CommandSupport
import Glibc
import Primitives
import SystemIO

/// The place off site, through rclone. Only `sizes(in:)` and `eraseHiddenVersions` list it. The
/// other calls name their files, and cost a few requests for each.
struct Remote {
    enum Folder: String, CaseIterable {
        case now, removed
    }

    enum Verdict {
        case same, different, missing
    }

    private struct Outcome {
        let code: Int32
        let lines: [String]
        let log: [String]

        var failure: CommandFailure {
            CommandFailure("rclone exited with \(code): \((log.last ?? "").suffix(350))")
        }
    }

    private let root: String
    private let program: String
    private let logFile: String
    /// Called every second while rclone runs.
    var whileWaiting: () -> Void = {}

    private static let timeout = Milliseconds.seconds(12 * 3_600)
    private static let outputBytesMax = 1 << 30
    /// rclone's exit code for a folder that doesn't exist.
    private static let noFolder: Int32 = 3
    /// How a `crypt` remote says that a file is damaged. Damage in its last block shows as an EOF.
    private static let signsOfDamage = [
        "decrypted block", "not an encrypted file", "too short to be encrypted", "truncated block",
        "unexpected EOF", "corrupted on transfer",
    ]

    init(_ name: String, logFile: String) throws(CommandFailure) {
        guard let program = ChildProcess.find("rclone") else {
            throw CommandFailure("rclone is not installed. Run `apt install rclone`")
        }
        root = name.hasSuffix(":") || name.hasSuffix("/") ? name : name + "/"
        (self.program, self.logFile) = (program, logFile)
        // rclone prints local times.
        setenv("TZ", "UTC", 1)
    }

    private func path(_ folder: Folder) -> String { root + folder.rawValue }

    /// The sizes of all files, or of those among `names` that exist.
    func sizes(of names: [String]? = nil, in folder: Folder) throws -> [String: Int] {
        try list("s", of: names, in: folder).compactMapValues { Int($0) }
    }

    /// On S3, each time costs a request.
    func times(of names: [String], in folder: Folder) throws -> [String: WallTime] {
        try list("t", of: names, in: folder).mapValues {
            WallTime(rfc3339: "\($0.prefix(10))T\($0.dropFirst(11).prefix(8))Z".utf8) ?? .zero
        }
    }

    /// Skips a file that is there with its full size, because a run that was killed has sent it.
    func send(_ names: [String], from source: String, isOrdered: Bool) throws {
        let order = isOrdered ? ["--transfers=1", "--check-first", "--order-by=name"] : []
        try require(
            ["copy", source, path(.now), "--size-only", "--multi-thread-streams=0"] + order, names)
    }

    /// Downloads the files, because a `crypt` remote has no checksums.
    func compare(_ names: [String], with source: String) throws -> [String: Verdict] {
        let outcome = try run(["check", source, path(.now), "--download", "--combined=-"], names)
        var verdicts: [String: Verdict] = [:]
        for line in outcome.lines {
            let name = String(line.dropFirst(2))
            let isDamaged = outcome.log.contains { entry in
                entry.contains(name) && Self.signsOfDamage.contains { entry.contains($0) }
            }
            if line.hasPrefix("=") { verdicts[name] = .same }
            if line.hasPrefix("+") { verdicts[name] = .missing }
            if line.hasPrefix("*") || isDamaged { verdicts[name] = .different }
        }
        guard names.allSatisfy({ verdicts[$0] != nil }) else { throw outcome.failure }
        return verdicts
    }

    func setAside(_ names: [String], under history: String) throws {
        try require(["move", path(.now), "\(path(.removed))/\(history)", "--ignore-times"], names)
    }

    func delete(_ names: [String], in folder: Folder) throws {
        try require(["delete", path(folder)], names)
    }

    /// B2, and S3 with versioning, only hide what is deleted, moved or overwritten. Both also keep
    /// the parts of unfinished uploads (rclone.org/b2, rclone.org/s3). `--b2-hard-delete` isn't
    /// enough, because it deletes only the newest version. Other storage is left alone, because
    /// `cleanup` may empty the trash of a whole account there.
    func eraseHiddenVersions() throws {
        for folder in Folder.allCases {
            let storage = try storage(of: folder)
            let features = try require(["backend", "features", storage]).lines
            func isKind(_ kind: String) -> Bool {
                features.contains { $0.contains("\"String\": \"\(kind) bucket ") }
            }
            if isKind("S3") {
                let versioning = try run(["backend", "versioning", storage])
                if versioning.code != 0 {
                    let hasNone = versioning.log.contains { $0.contains("NotImplemented") }
                    guard hasNone else { throw versioning.failure }
                } else if !versioning.lines.contains(where: { $0.contains("Unversioned") }) {
                    try require(["backend", "cleanup-hidden", storage])
                }
            }
            if isKind("S3") || isKind("B2") { try require(["cleanup", storage]) }
        }
    }

    /// The folder's path on the storage itself, because `crypt` doesn't pass on backend commands.
    /// Only rclone's log names it, whether a file, the environment or the name defines the remote.
    private func storage(of folder: Folder) throws -> String {
        let marker = "Creating backend with remote \""
        // At this level, rclone prints secrets from the environment before it opens its log.
        let outcome = try run(["lsf", path(folder), "--log-level=DEBUG"], ["-"], keeping: .errors)
        guard [0, Self.noFolder].contains(outcome.code) else {
            throw CommandFailure("rclone exited with \(outcome.code) at \(path(folder))")
        }
        guard let line = outcome.log.last(where: { $0.contains(marker) }),
            let start = line.firstRange(of: marker)?.upperBound
        else { throw CommandFailure("rclone doesn't say which storage is behind \(root)") }
        return String(line[start...].dropLast()).replacing("\\\"", with: "\"")
    }

    private func list(_ field: String, of names: [String]?, in folder: Folder) throws
        -> [String: String]
    {
        let depth = folder == .removed ? ["--recursive"] : []
        let outcome = try run(
            ["lsf", path(folder), "--files-only", "--format=\(field)p"] + depth, names)
        guard [0, Self.noFolder].contains(outcome.code) else { throw outcome.failure }
        let rows = outcome.lines.map { $0.split(separator: ";", maxSplits: 1).map(String.init) }
        return Dictionary(rows.filter { $0.count == 2 }.map { ($0[1], $0[0]) }) { $1 }
    }

    @discardableResult
    private func require(_ words: [String], _ names: [String]? = nil) throws -> Outcome {
        let outcome = try run(words, names)
        guard outcome.code == 0 else { throw outcome.failure }
        return outcome
    }

    private func run(
        _ words: [String], _ names: [String]? = nil, keeping stream: ChildProcess.Stream = .output
    ) throws -> Outcome {
        func lines(_ bytes: [UInt8]) -> [String] {
            bytes.split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
        }
        // The next run tries again, and `/health` should hear of a failure soon.
        let options = ["--retries=1", "--low-level-retries=3", "--contimeout=20s", "--timeout=2m"]
        let selection = names == nil ? [] : ["--files-from-raw=-", "--no-traverse"]
        unlink(logFile)
        defer { unlink(logFile) }
        let child = try ChildProcess(
            program, words + options + selection + ["--log-file=\(logFile)"],
            input: Array((names ?? []).joined(separator: "\n").utf8), keeping: stream,
            timeout: Self.timeout, hasOwnGroup: false)
        while true {
            switch child.end(within: .seconds(1), keeping: Self.outputBytesMax) {
            case nil: whileWaiting()
            case .killed: throw CommandFailure("rclone hung or was killed")
            case .exited(let code, let output):
                let log = (try? readFile(logFile)) ?? []
                return Outcome(code: code, lines: lines(output), log: lines(log))
            }
        }
    }
}
