import CommandSupport
import NodeDirectory
import Sites
import SystemIO

/// `holdfast init --config FILE`, which creates a new node's data directory.
enum InitCommand {
    private static let description = """
        Creates the node's identity, an empty log and empty shards in the configuration's
        `data_dir`. It never overwrites data. If the same node is already there, the command says so
        and succeeds.

        Without an option, a new node founds a cluster with the other nodes in `members`. The
        cluster begins once all of them run. Type this yourself, once. Anything that runs at every
        start, such as a unit, container or script, must use --join, because it can't know whether a
        folder is empty because the node is new or because a disk isn't mounted.
        """

    static var command: Subcommand {
        Subcommand(
            "init", "create a new node's data directory",
            forms: ["--config FILE [--join | --new-cluster]"], description: description,
            parameters: [
                .configuration,
                .option(
                    "--join",
                    "don't found a cluster. Once started, the node waits to join one. A member",
                    "that has lost its data gets it from the others. To add a new node, run",
                    "`holdfast cluster add` with its URL"),
                .option(
                    "--new-cluster",
                    "found a cluster, even if this node already waits to join one, running or",
                    "not. Rejected if FILE.began shows that this cluster_id was already used"),
            ],
            examples: [
                "holdfast init --config /etc/holdfast/node.json",
                "holdfast init --config /etc/holdfast/node.json --join",
            ]
        ) { arguments in
            let (joins, founds) = (arguments.has("--join"), arguments.has("--new-cluster"))
            guard !joins || !founds else {
                throw CommandError.misused("--join and --new-cluster can't be combined")
            }
            let configuration = try arguments.configuration
            let directory = DataDirectory(of: configuration)
            // A systemd unit runs its command at every start, so it never founds a cluster.
            let origin: NodeOrigin =
                if joins || isSystemdUnitCommand() {
                    .joiner
                } else if founds {
                    .newCluster
                } else {
                    .bootstrapNode
                }
            let result = try directory.initialise(as: origin)
            writeToStandardOutput(
                summary(of: result, "node \(configuration.nodeID)", directory) + "\n")
            return ExitCode.success
        }
    }

    private static func summary(
        of result: Initialisation, _ node: String, _ directory: DataDirectory
    ) -> String {
        let folder = directory.configuration.dataDirectory
        return switch result {
        case .created: "initialised \(node) in \(folder)"
        case .createdToRejoin:
            "initialised \(node) in \(folder). It will get its data from the other members, "
                + "because its cluster already exists (\(directory.foundingRecordPath)). If a disk "
                + "should be mounted there, mount it before you start the node"
        case .foundingRequested:
            "\(node) in \(folder) will create the cluster once all members are set up and running"
        case .alreadyExists(let origin): "\(node) is already in \(folder), created \(origin)"
        }
    }
}
