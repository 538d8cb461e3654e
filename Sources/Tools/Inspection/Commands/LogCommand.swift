package import CommandSupport
import NodeDirectory
import Primitives
import SystemIO

/// `holdfast log dump DIR`.
package enum LogCommand {
    private static let help = """
        USAGE: holdfast log dump DIR [--from INDEX] [--to INDEX] [--json]

        Prints the log's commands, one per line, with index, term and time. If the log is damaged,
        the command prints the entries before the damage, says where it is, and exits with 1.
        Not every command took effect: the last entries may not be committed, and a command may
        have been rejected. For the outcome of commands about one seat, use `holdfast history`.

        OPTIONS
          --from INDEX             first entry to print, by default the oldest
          --to INDEX               last entry to print
        \(Subcommand.stoppedNodeOptions)
        """

    package static var command: Subcommand {
        Subcommand(
            "log", "print a node's log", help: help,
            verbs: [
                .init(
                    "dump",
                    CommandSyntax(words: ["DIR"], options: ["--from", "--to"], flags: ["--json"]),
                    dump)
            ])
    }

    private static func dump(_ arguments: CommandWords) throws -> Int32 {
        let directory = arguments.words[0]
        let first = try arguments.integer("--from") ?? UInt64(1)
        let end = min(try arguments.integer("--to") ?? .max, UInt64.max - 1) + 1
        let indexes = LogIndex(first)..<LogIndex(max(first, end))
        var isFound = false
        let found = try StoppedNode(directory: directory).readLog(indexes) { entry in
            isFound = true
            switch arguments.form {
            case .text: writeToStandardOutput(entry.text)
            case .json: writeJSON { entry.writeEntry(to: &$0) }
            }
        }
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
