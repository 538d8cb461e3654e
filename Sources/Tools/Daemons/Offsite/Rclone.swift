import CommandSupport
import Glibc
import Primitives
import SystemIO

/// Runs rclone, the program with which `holdfast offsite` reaches remote storage. If rclone fails,
/// this finds the cause in its log.
final class Rclone {
    struct Outcome {
        let command: String
        let code: Int32
        let lines: [String]
        /// One line for each entry.
        let log: [String]

        /// The longest cause in an error, because `/health` truncates a report at 600 bytes.
        private static let causeCharactersMax = 400

        /// Takes the first error, because the later ones often only count the failures.
        var failure: CommandError {
            // At the level DEBUG, rclone logs secrets.
            let entries = log.filter { !$0.contains("DEBUG :") }
            var cause = entries.first { $0.contains("ERROR :") } ?? entries.last ?? "see its output"
            if cause.count > Self.causeCharactersMax {
                // Keep both ends, because versions of rclone differ in where they put the storage's
                // own message.
                let half = Self.causeCharactersMax / 2
                cause = "\(cause.prefix(half)) ... \(cause.suffix(half))"
            }
            return CommandError("`rclone \(command)` exited with \(code): \(cause)")
        }

        func mentions(_ phrase: String) -> Bool { log.contains { $0.contains(phrase) } }
    }

    private let program: String
    private let stateFolder: String
    private let configuration = getenv("RCLONE_CONFIG").map { String(cString: $0) }
    /// Called every second while rclone runs.
    var whileWaiting: () -> Void = {}

    private static let timeout = Milliseconds.seconds(12 * 3_600)
    private static let outputBytesMax = 1 << 30
    /// Few retries and short timeouts, because the next run tries again, and `/health` should hear
    /// of a failure soon.
    private static let retryOptions = [
        "--retries=1", "--low-level-retries=3", "--contimeout=20s", "--timeout=2m",
    ]
    /// Before an upload, rclone would try to create the bucket, which a key for one bucket may not
    /// do (rclone.org/s3, "S3 Permissions"). After it, 1.60 would send a HEAD with the version's
    /// id. That needs another permission, and R2 is reported to answer it with 501. The storage
    /// still checks each upload's MD5.
    private static let s3Options = ["--s3-no-check-bucket", "--s3-no-head"]

    init(stateFolder: String) throws(CommandError) {
        guard let program = ChildProcess.find("rclone") else {
            throw CommandError("rclone is not installed. Run `apt install rclone`")
        }
        self.program = program
        self.stateFolder = stateFolder
        // rclone prints local times.
        setenv("TZ", "UTC", 1)
    }

    /// rclone saves renewed OAuth tokens by replacing its configuration (rclone.org/docs), but the
    /// service may not write in /etc. So rclone gets a copy, until the original changes.
    func makeTokensWritable() throws {
        guard let configuration else { return }
        setenv("RCLONE_CONFIG", configuration, 1)
        let folder = configuration.lastIndex(of: "/").map { String(configuration[...$0]) } ?? "."
        guard access(folder, W_OK) != 0, let original = try? readFile(configuration),
            Self.lines(original).contains(where: { $0.hasPrefix("token") })
        else { return }
        let (copy, stamp) = ("rclone.conf", "rclone.conf.origin")
        let digest = Array(Hex.encode(SHA256.first128(original)).utf8)
        if (try? readFile("\(stateFolder)/\(stamp)")) != digest
            || !FileSystem.exists("\(stateFolder)/\(copy)")
        {
            var disk = PosixDisk()
            try disk.writeFile(copy, in: stateFolder, original)
            try disk.writeFile(stamp, in: stateFolder, digest)
        }
        setenv("RCLONE_CONFIG", "\(stateFolder)/\(copy)", 1)
    }

    @discardableResult
    func require(_ arguments: [String], _ names: [String]? = nil) throws -> Outcome {
        let outcome = try run(arguments, names)
        guard outcome.code == 0 else { throw outcome.failure }
        return outcome
    }

    /// - Parameter names: limits the command to these files, without a listing.
    func run(
        _ arguments: [String], _ names: [String]? = nil,
        keeping stream: ChildProcess.Stream = .output
    ) throws -> Outcome {
        let command = arguments.prefix(arguments.first == "backend" ? 2 : 1).joined(separator: " ")
        let options = Self.retryOptions + (command == "mkdir" ? [] : Self.s3Options)
        let selection = names == nil ? [] : ["--files-from-raw=-", "--no-traverse"]
        let logFile = "\(stateFolder)/rclone.log"
        unlink(logFile)
        defer { unlink(logFile) }
        let child = try ChildProcess(
            program, arguments + options + selection + ["--log-file=\(logFile)"],
            input: Array((names ?? []).joined(separator: "\n").utf8), keeping: stream,
            timeout: Self.timeout, hasOwnGroup: false)
        while true {
            switch child.end(within: .seconds(1), keeping: Self.outputBytesMax) {
            case nil: whileWaiting()
            case .killed: throw CommandError("rclone hung or was killed")
            case .exited(let code, let output):
                let log = Self.entries(Self.lines((try? readFile(logFile)) ?? []))
                return Outcome(command: command, code: code, lines: Self.lines(output), log: log)
            }
        }
    }

    private static func lines(_ bytes: [UInt8]) -> [String] {
        bytes.split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
    }

    /// Joins the log's lines into entries. In rclone 1.60, an error of S3 continues on further
    /// lines.
    private static func entries(_ lines: [String]) -> [String] {
        lines.reduce(into: []) { entries, line in
            let isContinued = line.first?.isWhitespace == true || line.hasPrefix("caused by")
            if isContinued, let last = entries.indices.last {
                entries[last] += " " + line.drop(while: \.isWhitespace)
            } else {
                entries.append(line)
            }
        }
    }
}
