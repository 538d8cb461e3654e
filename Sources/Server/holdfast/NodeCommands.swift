import CommandSupport
import NodeDirectory
import NodeRuntime
import Sites
import SystemIO

// The commands that run a node, and that check its configuration beforehand.

/// `holdfast serve --config FILE`, which runs a node.
enum ServeCommand {
    private static let description = """
        Runs until SIGTERM or SIGINT. Then the node finishes current requests and exits within three
        seconds. A second SIGINT stops it immediately. After SIGTERM, the node first serves requests
        for another `shutdown_delay_ms`, so that load balancers notice; another signal skips this
        delay. It logs to standard error, one JSON object per line.
        """

    static var command: Subcommand {
        Subcommand(
            "serve", "run a node", description: description, parameters: [.configuration],
            examples: ["holdfast serve --config /etc/holdfast/node.json"]
        ) { arguments in
            enlargeMallocCache(CommandLine.arguments)
            Thread.nameCurrent("holdfast")
            switch try NodeProcess(try arguments.configuration).run() {
            case .exit(let code): return code
            case .restartProcess: throw StartError.system(restartProcess(CommandLine.arguments))
            }
        }
    }
}

/// `holdfast check --config FILE`, which checks whether a node could start with a configuration.
enum CheckCommand {
    private static let description = """
        Checks a changed configuration before you restart the node with it. The command changes
        nothing, so the node can keep running. It reads the file and the secrets that it names, and
        compares them with the node in `data_dir` and this machine's addresses. It exits with 1 if
        the node would fail to start. Run it as the node's user, who may not be able to read all
        files that you can. It doesn't check whether another program uses the ports.
        """

    static var command: Subcommand {
        Subcommand(
            "check", "check whether a node can start with a configuration",
            description: description, parameters: [.configuration],
            examples: ["holdfast check --config /etc/holdfast/node.json"]
        ) { arguments in
            let configuration = try arguments.configuration
            return report(StartCheck(configuration), of: configuration)
        }
    }

    private static func report(_ check: StartCheck, of configuration: NodeConfiguration) -> Int32 {
        for warning in check.warnings { writeToStandardOutput("warning: \(warning)\n") }
        guard check.errors.isEmpty else {
            for error in check.errors { writeToStandardError("holdfast check: \(error)\n") }
            return ExitCode.failure
        }
        let node = "node \(configuration.nodeID)"
        let directory = configuration.dataDirectory
        writeToStandardOutput(
            check.isInitialised
                ? "\(configuration.file): \(node) in \(directory) can start\n"
                : "\(configuration.file): valid for \(node), which `holdfast init` has yet to "
                    + "create in \(directory)\n")
        return ExitCode.success
    }
}
