import API
package import CommandSupport
import Glibc
import HTTPProtocol
import NodeDirectory
import Primitives
import Synchronization
package import SystemIO

/// `holdfast backup URL --follow DIR` and `holdfast backup URL --to FILE`.
///
/// The first form keeps a backup folder up to date with a running cluster (see `BackupDaemon`). The
/// second saves one snapshot to a file (see `BackupDownload`).
package enum BackupCommand {
    private static let description = """
        With --follow, the command runs until you stop it, and keeps DIR within a second of the
        cluster: a snapshot for each day, and every change since. Name every node, so that it goes
        on when one fails. You can kill it at any time. It continues where it was.

        With --to, it saves one file, which has everything sold before you ran the command. Prefer a
        node that isn't the leader. A node without a leader sends all that its log has, and the
        command reports how far that goes.

        `holdfast restore` makes a new cluster from DIR or FILE, and `holdfast verify` checks them.
        Both have all of the cluster's data, such as holds, orders, user ids and allotment codes, so
        keep them as safe as an administrator's key.
        """

    /// The lowest `--rate`. A node closes the connection of a client that reads more slowly.
    private static let bytesPerSecondMin = 65_536

    private static let isStopped = Atomic(false)

    package static var command: Subcommand {
        Subcommand(
            "backup", "back up a running cluster, continuously or to one file",
            forms: [
                "URL,URL,… --follow DIR [--keep-days DAYS] [OPTIONS]",
                "URL --to FILE [--replace] [OPTIONS]",
            ], description: description,
            parameters: [
                .positionalURL("a node's address, or with --follow several"),
                .option("--follow DIR", "the backup folder, which is created if necessary"),
                .option(
                    "--keep-days DAYS",
                    "how far back DIR can be restored, 30 by default. Older files go"),
                .option(
                    "--machine NAME",
                    "this machine's name in `GET /health`, if several keep a backup"),
                .option(
                    "--to FILE",
                    "the backup file. It appears once the backup is complete, checked and on",
                    "disk. Until then its name ends in .part. You can delete a .part file that a",
                    "killed command has left behind"
                ).repeatable,
                .option("--replace", "replace FILE if it exists, once the new backup is complete"),
                .operatorKey,
                .option(
                    "--rate BYTES",
                    "download snapshots at no more than this many bytes per second. The node also",
                    "has its own limit, `snapshot_bytes_per_second_max`"
                ).repeatable,
            ],
            examples: [
                "holdfast backup http://10.0.0.1:8101,http://10.0.0.2:8101 --follow backup "
                    + "--key-file admin-key",
                "holdfast backup http://10.0.0.2:8101 --to today.backup --key-file "
                    + "admin-key",
            ]
        ) { arguments in
            let rate = try rate(in: arguments)
            if let folder = arguments.value("--follow") {
                try follow(into: folder.withoutTrailingSlashes, arguments, rate)
            } else {
                try save(arguments, rate)
            }
            return ExitCode.success
        }
    }

    /// Throws if the command would refuse one of these values for a backup folder.
    package static func check(_ arguments: ParsedArguments) throws {
        _ = try nodes(in: arguments)
        _ = try keepDays(in: arguments)
        _ = try rate(in: arguments)
    }

    private static func rate(in arguments: ParsedArguments) throws -> Int? {
        try arguments.integer("--rate", in: bytesPerSecondMin...(.max))
    }

    private static func url(_ text: String) throws(CommandError) -> String {
        guard HTTPURL(text.withoutTrailingSlashes) != nil else {
            throw .misused("\(text) is not a node's URL such as http://host:port")
        }
        return text.withoutTrailingSlashes
    }

    static func nodes(in arguments: ParsedArguments) throws -> [String] {
        try arguments.positionals[0].split(separator: ",", omittingEmptySubsequences: false)
            .map { try url($0.filter { !$0.isWhitespace }) }
    }

    package static func keepDays(in arguments: ParsedArguments) throws -> Int {
        try arguments.integer("--keep-days", in: 0...36_500) ?? 30
    }

    /// The value of `--machine`. Its characters are limited, because `holdfast offsite` uses it as
    /// a folder's name.
    static func machine(in arguments: ParsedArguments) throws -> String? {
        guard let name = arguments.value("--machine") else { return nil }
        let isPlain = name.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0))
        }
        guard isPlain, 1...64 ~= name.count else {
            throw CommandError.misused("--machine needs 1 to 64 letters, digits, - or _")
        }
        return name
    }

    private static func follow(
        into folder: String, _ arguments: ParsedArguments, _ rate: Int?
    ) throws {
        guard !arguments.hasAny(["--to"]), !arguments.has("--replace") else {
            throw CommandError.misused("--follow can't be combined with --to or --replace")
        }
        let urls = try nodes(in: arguments)
        let days = try keepDays(in: arguments)
        try Tunnel.requireLibrary(for: urls)
        for stop in [SIGTERM, SIGINT] {
            signal(stop) { _ in BackupCommand.isStopped.store(true, ordering: .relaxed) }
        }
        let health = MachineReporter(
            .backup, folder, on: try machine(in: arguments), to: urls, keyFile: arguments.keyFile)
        try health.reportWhileRunning {
            var daemon = try BackupDaemon(
                urls, into: folder, keyFile: arguments.keyFile, keepDays: days, bytesPerSecond: rate
            )
            try daemon.run(telling: health) { isStopped.load(ordering: .relaxed) }
        }
    }

    private static func save(_ arguments: ParsedArguments, _ rate: Int?) throws {
        let url = try url(arguments.positionals[0])
        guard let file = arguments.value("--to") else {
            throw CommandError.misused("--to FILE is missing, or else --follow DIR")
        }
        for option in ["--keep-days", "--machine"] where arguments.hasAny([option]) {
            throw CommandError.misused("\(option) needs --follow")
        }
        let download = try BackupDownload(
            from: url, to: file, mayReplace: arguments.has("--replace"), bytesPerSecond: rate)
        let manifest = try download.run(ClusterClient(keyFile: arguments.keyFile))
        if let committed = download.committed {
            writeToStandardError("holdfast backup: \(manifest.caveat(committed: committed))\n")
        }
        writeToStandardOutput("\(file): \(manifest.summary), \(download.received) bytes\n")
    }
}
