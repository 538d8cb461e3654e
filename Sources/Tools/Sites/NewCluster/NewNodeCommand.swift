package import CommandSupport
import SystemIO

/// `holdfast new-node`, which writes the configuration and secrets of a further member.
package enum NewNodeCommand {
    private static let description = """
        Writes the folder DIR/node-N for a further member of a running cluster, in the same form as
        `holdfast new-cluster`. It has all of FILE's settings except the node's id and addresses,
        and a copy of every secret that FILE names. If the member has a payment program of its own,
        that program's files are copied too. Then the command prints the next steps. It starts
        nothing, and overwrites nothing.

        HOST is the address or name at which the other nodes reach the new one. PORT is 8101 by
        default. The node also uses PORT + 1000, for the other nodes.
        """

    package static var command: Subcommand {
        Subcommand(
            "new-node", "write the configuration and secrets of a further member",
            description: description,
            parameters: [
                .positional("HOST[:PORT]"),
                .option("--like FILE", "a member's node.json, as the member runs it today")
                    .required,
                .option(
                    "--id N",
                    "the new node's id, from 1 to 65535. Use one that the cluster never had"
                ).required,
                .option(
                    "--dir DIR",
                    "where to create node-N, holdfast-cluster by default. DIR may exist"),
            ],
            examples: ["holdfast new-node 10.0.0.4 --like /etc/holdfast/node.json --id 4"]
        ) { arguments in
            guard let id = try arguments.integer("--id", in: 1...65_535) else {
                throw CommandError.misused("--id is missing")
            }
            guard let node = NewCluster.Node(arguments.positionals[0], id: id) else {
                throw CommandError.misused("\(arguments.positionals[0]) is not HOST or HOST:PORT")
            }
            let new = try NewNode(node, like: try arguments.required("--like"))
            let directory =
                arguments.value("--dir")?.withoutTrailingSlashes ?? NewFolder.defaultPath
            let folder = try NewFolder("\(directory)/node-\(id)")
            // The files are readable by their Unix group, because the node needs that once they are
            // in /etc. Until then, the folder's mode hides them.
            FileSystem.makeNewFilesGroupReadable()
            for file in new.files { try folder.write(file.bytes, to: file.path) }
            writeToStandardOutput(new.nextSteps(in: folder.path, of: directory))
            for warning in new.warnings { writeToStandardError("warning: \(warning).\n") }
            return ExitCode.success
        }
    }
}
