package import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

// The commands that read the files of stopped nodes, and change nothing: `history`, `log dump` and
// `state diff`.

/// `holdfast history DIR EVENT_ID SEAT_ID`: prints who had a seat and when, from a stopped node's
/// files. `SeatHistory` does the work.
package enum HistoryCommand {
    private static let description = """
        Prints everything that a node still knows about one seat, oldest first: holds, releases,
        expiries, payments, bookings and cancellations, with their log entries as far as the log
        goes back. Then it prints the seat's current state. Most requests for a taken seat are
        rejected immediately and aren't logged. To explain such a rejection, compare its time with
        the times here.
        """

    package static var command: Subcommand {
        Subcommand(
            "history", "show who had a seat, and when", description: description,
            parameters: [.stoppedNode, .positional("EVENT_ID"), .positional("SEAT_ID"), .json],
            examples: ["holdfast history /var/lib/holdfast evt_… Stalls-A-1"]
        ) { arguments in
            let (event, seat) = (arguments.positionals[1], arguments.positionals[2])
            let history = try SeatHistory(
                ofSeat: seat, event: event, in: try StoppedNode(directory: arguments.positionals[0])
            )
            switch arguments.form {
            case .text: writeToStandardOutput(history.text)
            case .json:
                writeJSON {
                    $0.field("event_id", event)
                    $0.field("seat_id", seat)
                    history.writeHistory(to: &$0)
                }
            }
            return ExitCode.success
        }
    }
}

/// `holdfast log dump DIR`: prints the commands in the Raft log of a stopped node or a backup
/// folder.
package enum LogCommand {
    private static let description = """
        DIR is a stopped node's directory, or a folder of `holdfast backup --follow`.

        Prints the log's commands, one per line, with index, term and time. If the log is damaged,
        the command prints the entries before the damage, says where it is, and exits with 1. Not
        every command took effect: the last entries may not be committed, and a command may have
        been rejected. For the outcome of commands about one seat, use `holdfast history`.
        """

    package static var command: Subcommand {
        Subcommand(
            "log", "print the log of a node or a backup folder",
            verbs: [
                Subcommand(
                    "dump", "print the log's commands", description: description,
                    parameters: [
                        .stoppedNode,
                        .option("--from INDEX", "first entry to print, by default the oldest"),
                        .option("--to INDEX", "last entry to print"),
                        .json,
                    ],
                    examples: ["holdfast log dump /var/lib/holdfast --from 100 --to 200"],
                    action: dump)
            ])
    }

    private static func dump(_ arguments: ParsedArguments) throws -> Int32 {
        let directory = arguments.positionals[0]
        let first = try arguments.integer("--from") ?? UInt64(1)
        let end = min(try arguments.integer("--to") ?? .max, UInt64.max - 1) + 1
        let indexes = LogIndex(first)..<LogIndex(max(first, end))
        var isFound = false
        func show(_ entry: LoggedEntry) {
            isFound = true
            switch arguments.form {
            case .text: writeToStandardOutput(entry.text)
            case .json: writeJSON { entry.writeEntry(to: &$0) }
            }
        }
        let found =
            BackupFolder.exists(directory)
            ? try BackupFolder(directory).readLog(indexes, show)
            : try StoppedNode(directory: directory).readLog(indexes, show)
        if found.tornBytes > 0 {
            writeToStandardError(
                "holdfast log: \(found.tornBytes) bytes of an incomplete write follow entry "
                    + "\(found.last.rawValue); the next start removes them, and nothing is lost\n")
        }
        if let damage = found.damage {
            writeToStandardError(
                "holdfast log: after entry \(found.last.rawValue) \(directory)/wal is damaged: "
                    + "\(damage)\n")
            return ExitCode.failure
        }
        if isFound { return ExitCode.success }
        writeToStandardError("holdfast log: no such entries: \(found.extent)\n")
        return ExitCode.failure
    }
}

extension LogEnd {
    fileprivate var extent: String {
        last < first
            ? "there are none after \(last.rawValue)"
            : "there are \(first.rawValue) to \(last.rawValue)"
    }
}

/// `holdfast state diff DIR DIR`: prints the rows that differ between two stopped nodes.
/// `StateDifference` does the work.
package enum StateCommand {
    private static let rowsMax = 20

    private static let description = """
        Compares the data of two stopped nodes at the same log entry, which it computes in memory.
        For each shard, it prints whether the data is equal, or the rows that differ. It ignores
        holds that have ended, as the digest does.

        Exits with 0 if everything is equal, and with 1 if something differs or can't be compared.
        """

    package static var command: Subcommand {
        Subcommand(
            "state", "compare the data of two nodes",
            verbs: [
                Subcommand(
                    "diff", "print the rows that differ between two stopped nodes",
                    description: description,
                    parameters: [
                        .stoppedNode,
                        .positional("DIR"),
                        .option(
                            "--rows N", "most rows to print for each shard, \(rowsMax) by default"),
                        .json,
                    ],
                    examples: ["holdfast state diff node-1/data node-2/data"], action: compare)
            ])
    }

    private static func compare(_ arguments: ParsedArguments) throws -> Int32 {
        let rows = try arguments.integer("--rows") ?? rowsMax
        let difference = try StateDifference(
            between: try StoppedNode(directory: arguments.positionals[0]),
            and: try StoppedNode(directory: arguments.positionals[1]),
            rowsMax: rows)
        switch arguments.form {
        case .text: writeToStandardOutput(difference.text)
        case .json: writeJSON { difference.writeDifference(to: &$0) }
        }
        return difference.isEmpty ? ExitCode.success : ExitCode.failure
    }
}
