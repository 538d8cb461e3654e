import API
package import CommandSupport
import Inventory
import NodeCore
import NodeDirectory
import Primitives
import Raft
import SystemIO

/// `holdfast restore SOURCE --config CONFIG`, which creates a node of a new cluster from a backup.
/// This file reads the options and prints the result. `DataDirectory.restore` does the work.
package enum RestoreCommand {
    private static let description = """
        Creates a node of a new cluster. Use it instead of `holdfast init`. Run it with the same
        SOURCE and options for every member in CONFIG's `members`, then start them all. It changes
        nothing in SOURCE, and never overwrites data. If it is interrupted, run it again.

        SOURCE is a folder of `holdfast backup --follow`, a file of `holdfast backup --to`, or the
        `data_dir` of a stopped node of the old cluster. If SOURCE has several machines' copies, as
        SOURCE/MACHINE/now, the command takes the one that is sound up to the latest entry.

        CONFIG is the new cluster's configuration. It needs a `cluster_id` that was never used, its
        own members, and as many `shards` as before.

        STOP THE OLD CLUSTER'S NODES FOR GOOD BEFORE YOU START THE NEW ONES. Otherwise both clusters
        sell the same seats.

        Seats that were sold after the restored moment are free again. So the new cluster is locked
        and its sales are paused, until `holdfast order compare --apply` has restored those sales.
        That needs the repair's key. Several members must get the same one, with --repair.

        --until and --before list what they leave out, and write its changes to left-out.json in the
        `data_dir`. Keys that were revoked later stay revoked, and erased users stay erased. A
        node's directory goes back only as far as its SQLite files, which are a few seconds behind
        its log. A damaged source is restored up to the damage, and its events always start paused.

        A scheduled cancellation may have been taken back later. So `cancel_at` is cleared, unless
        you restore a folder or directory to its end, with --open.
        """

    private static let progressInterval = Milliseconds.seconds(2)

    package static var command: Subcommand {
        Subcommand(
            "restore", "create a new node's data directory from a backup or an old node",
            description: description,
            parameters: [
                .positional("SOURCE").file,
                .option("--config CONFIG", "the new node's configuration").file.required,
                .option("--until TIME", "stop at this time, such as 2027-01-16T14:59:30+01:00"),
                .option("--before INDEX", "stop before this entry of the log, instead of a time"),
                .option(
                    "--cluster ID",
                    "if a folder has files from before and after a restore, use these"),
                .option(
                    "--open",
                    "sell at once, without a lock. Use this if nothing was sold later, or only to",
                    "look at the data"),
                .option(
                    "--repair FILE",
                    "the repair's key, which is created if it is missing. For a single node, it is",
                    "repair-key beside CONFIG by default"),
            ],
            examples: [
                "holdfast restore backup --config node.json --repair repair-key",
                "holdfast restore backup --config node.json --until 2027-01-16T14:59:30Z",
            ]
        ) { arguments in
            try run(arguments)
            return ExitCode.success
        }
    }

    private static func run(_ arguments: ParsedArguments) throws {
        var path = arguments.positionals[0]
        let replay = replay(to: try point(arguments))
        let configuration = try arguments.configuration
        let directory = DataDirectory(of: configuration)
        let repairFile = try repairFile(arguments, configuration)
        let repairKey = try repairFile.map(repairKey(in:))
        var sales: SalesAfterRestoration = arguments.has("--open") ? .unchanged : .paused
        if let copy = try NewestCopy(in: path, of: arguments.value("--cluster"), to: replay.point) {
            path = copy.path
            if copy.mayMissLaterEntries { sales = .paused }
        }
        if BackupFolder.exists(path) {
            let folder = try BackupFolder(path, of: arguments.value("--cluster"))
            var restoration = try directory.restore(
                from: folder, sales: sales, repairKey: repairKey, replay)
            report(restoration, configuration, repairFile, to: replay.point)
            guard let state = restoration.stateBeforeLeftOutEntries.take() else { return }
            try LeftOut(after: state, in: configuration).list {
                try folder.forEachEntry(after: restoration.index, $0)
            }
        } else if FileSystem.isDirectory(path) {
            let node = try StoppedNode(directory: path)
            var restoration = try directory.restore(
                from: node, sales: sales, repairKey: repairKey, replay)
            report(restoration, configuration, repairFile, to: replay.point)
            guard let state = restoration.stateBeforeLeftOutEntries.take() else { return }
            try LeftOut(after: state, in: configuration).list {
                try node.forEachEntry(after: restoration.index, $0)
            }
        } else {
            let file = try BackupFile(path)
            guard replay.point == .end else {
                throw CommandError.misused("--until and --before need a folder, not a file")
            }
            report(
                try directory.restore(from: file, sales: sales, repairKey: repairKey),
                configuration, repairFile, to: .end)
        }
    }

    /// Nil if the new cluster gets no lock.
    private static func repairFile(_ arguments: ParsedArguments, _ configuration: NodeConfiguration)
        throws -> String?
    {
        let named = arguments.value("--repair")
        guard !arguments.has("--open") else { return named }
        guard configuration.core.featureLevel >= .v16 else {
            throw CommandError(
                "remove feature_level_max from CONFIG, because the repair needs level 16. If "
                    + "nothing was sold after the backup, add --open instead")
        }
        guard named != nil || configuration.members.count == 1 else {
            throw CommandError.misused(
                "add --repair FILE. The first member creates FILE, and the others need a copy. If "
                    + "nothing was sold after the backup, add --open instead")
        }
        return named ?? arguments.value("--config")?.replacing(/[^\/]+$/, with: "repair-key")
    }

    /// Returns the digest of the key in this file, after creating the file if it is missing.
    private static func repairKey(in path: String) throws -> Digest256 {
        if !FileSystem.exists(path) {
            var random = SecureRandom()
            let key = KnownKeys.newKey { random.nextUInt128() }
            FileSystem.makeNewFilesOwnerOnly()
            defer { FileSystem.makeNewFilesGroupReadable() }
            try SiteFolder.write(
                Array("\(key)\n".utf8), to: path.contains("/") ? path : "./\(path)")
            writeToStandardOutput(
                "created \(path), the repair's key. Any other members need a copy\n")
        }
        let key = try readFile(path).filter { $0 > UInt8(ascii: " ") }
        guard KnownKeys.mayHaveIssued(key[...]) else {
            throw CommandError(
                "\(path) has no repair's key. Name a new file, to have one created")
        }
        return SHA256.digest(key)
    }

    private static func point(_ arguments: ParsedArguments) throws -> RestorePoint {
        let index = try arguments.integer("--before", in: 1...UInt64(Int64.max))
        switch (index, arguments.value("--until")) {
        case (nil, nil): return .end
        case (let index?, nil): return .before(LogIndex(index))
        case (nil, let text?): return .until(try WallTime(typed: text, for: "--until"))
        case (_?, _?): throw CommandError.misused("use either --until or --before")
        }
    }

    /// A replay that reports its progress, and the entry at which it traps.
    private static func replay(to point: RestorePoint) -> LogReplay {
        var reportsAt = SystemClock.monotonicNow()
        let replay = LogReplay(to: point) { index, last in
            let now = SystemClock.monotonicNow()
            guard now >= reportsAt else { return }
            reportsAt = now + progressInterval
            writeToStandardError(
                "holdfast restore: applying entry \(index.rawValue) of \(last.rawValue)\n")
        }
        Trap.watch {
            guard let index = replay.currentIndex?.rawValue else { return }
            writeToStandardError(
                "holdfast restore: entry \(index) traps when it is applied. Restore with --before "
                    + "\(index); see \(TrappedEntry.runbook)\n")
            exitAtOnce(ExitCode.failure)
        }
        return replay
    }

    /// Prints what was restored, and what to do next.
    /// - Parameter restoration: nil if the node already existed.
    private static func report(
        _ restoration: Restoration?, _ configuration: NodeConfiguration, _ repairFile: String?,
        to point: RestorePoint
    ) {
        let nodeDescription = "node \(configuration.nodeID) in \(configuration.dataDirectory)"
        guard let restoration else {
            return writeToStandardOutput(
                "\(nodeDescription) was already restored from this backup\n")
        }
        if let flaw = restoration.flaw {
            writeToStandardError(
                "holdfast restore: WARNING: the source is damaged: \(flaw). Any sale, cancellation "
                    + "or refund after \(restoration.time.text) is MISSING\n")
        }
        let url = configuration.httpURL
        let nextSteps = repairFile.map {
            let leftOut = point == .end ? nil : LeftOut.path(in: configuration)
            return repairAdvice(keyFile: $0, leftOut: leftOut, at: url)
        }
        writeToStandardOutput(
            "restored \(nodeDescription): \(restoration.summary)\n"
                + "Make sure that the old cluster has stopped selling.\n"
                + (restoration.clockLead.map(message(onClockLead:)) ?? "")
                + restoration.uncancelledEvents.map {
                    "\($0.id.text) (\($0.name.lineForTerminal)) won't be cancelled: its "
                        + "cancel_at is cleared, and its sale stays stopped.\n"
                }.joined()
                + (nextSteps ?? advice(on: restoration.pausedEvents, at: url)))
    }

    private static func message(onClockLead lead: Milliseconds) -> String {
        "The old cluster's clock was \(lead.rawValue / 1_000) s ahead of this machine's. The new "
            + "cluster begins at this machine's time.\n"
    }

    /// - Parameter leftOut: the file with the changes that the restore has left out on purpose.
    private static func repairAdvice(keyFile: String, leftOut: String?, at url: String) -> String {
        // Without `--honour`, the repair would repeat the mistake.
        let changes = leftOut.map { ["--honour", "--changes", $0] } ?? ["--changes", "FILE"]
        let line = shellLine(changes + ["--apply", "--url", url, "--key-file", keyFile])
        return "Shops and tills are locked out. Start the nodes, then run this with the shop's "
            + "stored webhooks as --changes, and with the provider's export:\n"
            + "  holdfast order compare \(line)\n"
    }

    /// The commands that reopen the sale, for the operator to keep and paste.
    private static func advice(on paused: [NamedEvent], at url: String) -> String {
        guard !paused.isEmpty else { return "" }
        let options = "--url \(url) --key-file admin-key"
        return
            "Sales are paused. Once you know who has paid since (`holdfast order compare`), run\n"
            + "these commands where your `admin-key` is:\n"
            + paused.map {
                // The name is quoted, because an interactive zsh knows no comments.
                "  holdfast event resume \($0.id.text) \(options)   "
                    + "# \(shellLine([$0.name.lineForTerminal]))\n"
            }.joined()
    }
}
