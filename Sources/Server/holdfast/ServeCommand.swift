import CommandSupport
import NodeDirectory
import NodeRuntime
import SystemIO

/// `holdfast serve --config FILE`.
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
