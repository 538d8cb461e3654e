package import CommandSupport
import NodeDirectory
import SystemIO

/// `holdfast state diff DIR DIR`.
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
                        .word("DIR"),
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
            between: try StoppedNode(directory: arguments.words[0]),
            and: try StoppedNode(directory: arguments.words[1]),
            rowsMax: rows)
        switch arguments.form {
        case .text: writeToStandardOutput(difference.text)
        case .json: writeJSON { difference.writeDifference(to: &$0) }
        }
        return difference.isEmpty ? ExitCode.success : ExitCode.failure
    }
}
