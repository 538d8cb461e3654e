import CommandSupport
import NodeDirectory
import Primitives
import SystemIO

/// `holdfast restore FILE|DIR --config CONFIG`.
enum RestoreCommand {
    private static let help = """
        USAGE: holdfast restore FILE --config CONFIG [--open]
               holdfast restore DIR --config CONFIG [--open]

        Creates a node of a new cluster from a file that `holdfast backup` has saved. Use it
        instead of `holdfast init`. Run it with the same FILE for every member in CONFIG's
        `members`, then start them all. The command checks all of FILE before it writes anything,
        and never overwrites data. If it is interrupted, run it again. If FILE was already
        restored, the command says so and succeeds.

        DIR is the `data_dir` of a stopped node of the old cluster. The command takes all data from
        its files and log, and changes nothing there. If several nodes are left, use the one with
        the latest entries. For several members, use copies of the same DIR.

        CONFIG is the new cluster's configuration. It needs a `cluster_id` that was never used, its
        own members, and as many `shards` as before.

        STOP THE OLD CLUSTER'S NODES FOR GOOD BEFORE YOU START THE NEW ONES. Otherwise both clusters
        sell the same seats.

        All sales, holds, payments and cancellations since the backup are lost, and those seats are
        free again. So every event that was on sale starts paused. Find out who has paid (`holdfast
        order compare`), then resume each event (`holdfast event resume`).

        --open   don't pause events. Use this if nothing was sold since the backup, or only to look
                 at the data. Use it for all members or for none

        """

    static var command: Subcommand {
        Subcommand(
            "restore", "create a new node's data directory from a backup or an old node",
            help: help, .configuration(words: ["FILE"], flags: ["--open"])
        ) { arguments in
            let configuration = try arguments.configuration
            let place = "node \(configuration.nodeID) in \(configuration.dataDirectory)"
            let made = try restore(
                DataDirectory(of: configuration), from: arguments.words[0],
                arguments.has("--open") ? .unchanged : .paused)
            writeToStandardOutput(
                made.map {
                    "restored \(place): \($0.summary)\n"
                        + "Make sure that the old cluster has stopped selling.\n"
                        + ($0.clockLead.map(note(onClockLead:)) ?? "")
                        + advice(on: $0.pausedEvents, at: configuration.httpURL)
                } ?? "\(place) was already restored from this backup\n")
            return ExitCode.success
        }
    }

    /// - Returns: nil if the node already existed.
    private static func restore(
        _ directory: DataDirectory, from path: String, _ sales: SalesAfterRestoration
    ) throws -> Restoration? {
        guard FileSystem.isDirectory(path) else {
            return try directory.restore(from: try BackupFile(path), sales: sales)
        }
        return try directory.restore(from: try StoppedNode(directory: path), sales: sales)
    }

    private static func note(onClockLead lead: Milliseconds) -> String {
        "The old cluster's clock was \(lead.rawValue / 1_000) s ahead of this machine's. The new "
            + "cluster begins at this machine's time.\n"
    }

    /// The commands that reopen the sale, for the operator to keep and paste.
    private static func advice(on paused: [PausedEvent], at url: String) -> String {
        guard !paused.isEmpty else { return "" }
        let options = "--url \(url) --key-file admin-key"
        return
            "Sales are paused. Once you know who has paid since (`holdfast order compare`), run\n"
            + "these commands where your `admin-key` is:\n"
            + paused.map {
                "  holdfast event resume \($0.id) \(options)   # \($0.name.lineForTerminal)\n"
            }.joined()
    }
}
