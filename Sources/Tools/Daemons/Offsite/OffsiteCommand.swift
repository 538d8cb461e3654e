import API
package import CommandSupport
import Glibc
import Primitives
import SystemIO

/// `holdfast offsite`: keeps a copy of a backup folder on remote storage, with rclone. It takes the
/// arguments of `holdfast backup --follow`, so that both services can read one file of settings.
/// `OffsitePlanner` decides what to copy, and `OffsiteCopier` does it.
package enum OffsiteCommand {
    private static let description = """
        Keeps a copy of a backup folder in REMOTE's folder `now`, with rclone. Files that leave the
        backup folder early, as after a restore, go to `removed`. The command runs until you stop
        it, and tells the nodes at the URLs how the copy is, for `GET /health`. You can kill it at
        any time.
        """

    private static let pauseAfterFailureSeconds: Int64 = 10

    package static var command: Subcommand {
        Subcommand(
            "offsite", "keep a copy of a backup folder off site", description: description,
            parameters: [
                .positionalURL("the nodes' addresses, separated by commas"),
                .option(
                    "--follow DIR", "the folder of `holdfast backup --follow`, which is only read"
                ).required,
                .option(
                    "--to REMOTE", "a remote of rclone, such as `offsite:`. Use the type `crypt`"
                ).required,
                .option(
                    "--state DIR",
                    "where the command keeps its lock, and remembers what it has sent"
                ).required,
                .option(
                    "--machine NAME",
                    "if several machines copy to REMOTE, each needs its own name. The two folders",
                    "are then in `machines/NAME`, and the command also deletes the expired files",
                    "of machines that have stopped copying"),
                .option(
                    "--keep-days DAYS",
                    "the age at which files in `removed` are deleted, 30 by default"),
                .operatorKey,
                .option("--every SECONDS", "the pause between two runs, 10 by default"),
                .option(
                    "--once", "do one run without telling the nodes, and exit with 1 if it fails"),
                .option("--rate BYTES", "has no effect here. To limit uploads, set RCLONE_BWLIMIT")
                    .repeatable,
            ],
            examples: [
                "holdfast offsite http://10.0.0.1:8101 --follow backup --to offsite: "
                    + "--state state --key-file admin-key"
            ]
        ) { arguments in
            let urls = try BackupCommand.nodes(in: arguments)
            let folder = try arguments.required("--follow")
            let remote = try arguments.required("--to")
            guard remote.contains(":") || remote.hasPrefix("/") else {
                throw CommandError.misused("--to needs a remote with its colon, as in offsite:")
            }
            let state = try arguments.required("--state")
            let days = try BackupCommand.keepDays(in: arguments)
            let seconds: Int64 = try arguments.integer("--every", in: 1...300) ?? 10
            let machine = try BackupCommand.machine(in: arguments)
            try lock(state)
            let copier = try OffsiteCopier(
                // rclone would take a relative path with a colon for a remote.
                from: folder.hasPrefix("/") ? folder : "./\(folder)", to: remote,
                machine: machine, stateFolder: state, keepDays: days)
            if arguments.has("--once") {
                try copier.run { _ in }
            } else {
                try Tunnel.requireLibrary(for: urls)
                exitOnStopSignals()
                let health = MachineReporter(
                    .offsite, state, on: machine, to: urls, keyFile: arguments.keyFile)
                try health.reportWhileRunning {
                    keepCopying(copier, every: seconds, telling: health)
                }
            }
            return ExitCode.success
        }
    }

    /// Locks the state folder. Unlike `DirectoryLock`, this lock is inherited by rclone, which may
    /// outlive this process.
    private static func lock(_ folder: String) throws {
        FileSystem.makeNewFilesOwnerOnly()
        var disk = PosixDisk()
        try disk.makeDirectory(folder)
        let file = open("\(folder)/lock", O_RDWR | O_CREAT, 0o600)
        // The file is never closed, so the lock lasts as long as the process.
        if file >= 0, flock(file, LOCK_EX | LOCK_NB) == 0 { return }
        let cause = errno == EWOULDBLOCK ? "another run has it" : String(cString: strerror(errno))
        throw CommandError("can't lock \(folder): \(cause)")
    }

    private static func keepCopying(
        _ copier: OffsiteCopier, every seconds: Int64, telling health: MachineReporter
    ) {
        var verdict = OffsiteVerdict(startedAt: SystemClock.monotonicNow())
        func reportHealth() {
            let now = Instant(monotonic: SystemClock.monotonicNow(), wall: SystemClock.wallNow())
            verdict.reportState(at: now, health.record)
        }
        while true {
            var pause = seconds
            do {
                try copier.run {
                    verdict.completeAt = $0
                    reportHealth()
                }
                verdict.runEnded(failure: nil)
            } catch {
                report("\(error)", as: .error)
                verdict.runEnded(failure: "\(error)")
                if !verdict.isFailing { pause = min(seconds, pauseAfterFailureSeconds) }
            }
            for _ in 0..<pause {
                reportHealth()
                SystemClock.sleep(until: SystemClock.monotonicNow() + .seconds(1))
            }
        }
    }
}

/// Decides what `holdfast offsite` reports to `/health`: that all is well, that its runs fail, or
/// that the copy lags behind.
struct OffsiteVerdict {
    /// The remote has every file that was closed before this time.
    var completeAt = WallTime.zero
    private let startedAt: MonotonicTime
    private var failures = 0
    private var lastFailure: String?

    /// How many runs in a row may fail without a report. An operator can't repair a single failed
    /// request.
    private static let failuresMax = 2
    /// How far the copy may lag. This leaves time for the upload of a snapshot.
    private static let lagMax = Milliseconds.seconds(600)
    /// How long after startup a lag isn't reported. It is less than the silence that the nodes
    /// allow.
    private static let startupGrace = Milliseconds.seconds(30)
    private static let advice = "See `journalctl -u holdfast-offsite`"

    init(startedAt: MonotonicTime) { self.startedAt = startedAt }

    var isFailing: Bool { failures > Self.failuresMax }

    /// - Parameter failure: nil if the run has succeeded.
    mutating func runEnded(failure: String?) {
        failures = failure == nil ? 0 : failures + 1
        lastFailure = failure
    }

    /// Calls `report` with the problem, or with nil if there is evidence that all is well.
    func reportState(at now: Instant, _ report: (String?) -> Void) {
        if isFailing, let lastFailure {
            report("The copy off site fails. \(Self.advice): \(lastFailure)")
        } else if abs((now.wall - completeAt).rawValue) <= Self.lagMax.rawValue {
            report(nil)
        } else if now.monotonic > startedAt + Self.startupGrace {
            report("The copy off site lacks files that are over ten minutes old. \(Self.advice).")
        }
    }
}
