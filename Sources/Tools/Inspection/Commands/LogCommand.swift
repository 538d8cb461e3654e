package import CommandSupport
import NodeDirectory
import Primitives
import SystemIO

/// `holdfast log dump DIR`.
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
        let directory = arguments.words[0]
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
            BackupFolder.isAt(directory)
            ? try BackupFolder(directory).readLog(indexes, show)
            : try StoppedNode(directory: directory).readLog(indexes, show)
        if found.tornBytes > 0 {
            writeToStandardError(
                "holdfast log: \(found.tornBytes) bytes of an incomplete write follow entry "
                    + "\(found.last.rawValue); the next start removes them, and nothing is lost\n")
        }
        guard let damage = found.damage else {
            if isFound { return ExitCode.success }
            writeToStandardError("holdfast log: no such entries: \(found.extent)\n")
            return ExitCode.failure
        }
        writeToStandardError(
            "holdfast log: after entry \(found.last.rawValue) \(directory)/wal is damaged: "
                + "\(damage)\n")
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
