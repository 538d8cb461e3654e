import HTTPConnections
import Primitives
package import SystemIO
package import Telemetry

/// `holdfast provider`: runs the simulated payment provider as a separate process.
package enum ProviderCommand {
    /// The text of `--help`, below the first line.
    package static let help = """
        USAGE: holdfast provider --listen HOST:PORT --dir DIR --webhook-secret-file FILE
                                 [--webhook-url URL]...

          --listen HOST:PORT          address of its API; with port 0, the system chooses a port
          --dir DIR                   folder of its book; created if it is missing
          --webhook-secret-file FILE  file with the secret that signs webhooks
          --webhook-url URL           a node's URL for webhooks. If you repeat this option, it tries
                                      the nodes in turn

        It writes every charge to its book before it responds. GET /charges shows the money
        captured and refunded. It runs until SIGTERM or SIGINT. Then it finishes current requests
        and exits within five seconds. A second SIGINT stops it immediately. It logs to standard
        error, one JSON object per line.

        """

    package static let syntax = CommandSyntax(
        options: ["--listen", "--dir", "--webhook-secret-file"], repeatable: ["--webhook-url"])

    /// Runs the provider until a signal ends it. Call it on the main thread, before any other
    /// starts.
    /// - Returns: the process's exit code.
    package static func serve(_ arguments: ProviderArguments, logger: Logger) -> Int32 {
        do {
            let secret = try readSecret(arguments.webhookSecretFile)
            let process = try ServerProcess(logger: logger) { loop in
                try ProviderService(
                    loop: loop,
                    configuration: ProviderConfiguration(
                        listen: arguments.listen, directory: arguments.directory,
                        webhookSecret: secret, webhookURLs: arguments.webhookURLs))
            }
            greet(process.service, logger)
            if arguments.namesNodes { process.service.webhooks.watchNodeList(logger: logger) }
            return process.run()
        } catch {
            logger.error("could not start", ["reason": .string("\(error)")])
            return ExitCode.failure
        }
    }

    private static func greet(_ service: ProviderService, _ logger: Logger) {
        logger.info(
            "started",
            [
                "address": "\(service.address.map { "\($0)" } ?? "")",
                "payments": .integer(Int64(service.paymentCount)),
                "torn_bytes": .integer(Int64(service.tornBytes)),
            ])
        if let address = service.address, !address.isLoopback {
            logger.warn(
                "anybody who reaches this address can pay with any token; use it only for trials",
                ["address": "\(address)"])
        }
    }
}

extension ProviderService: StoppableService {
    package static var failureMessage: StaticString { "ledger failure" }
}

extension Logger {
    /// Writes to standard error, for a process that isn't a node.
    package static var ofProcess: Logger {
        Logger(level: .info, node: nil, now: SystemClock.wallNow, sink: LogOutput().writeLine)
    }
}

/// The arguments of `holdfast provider`.
package struct ProviderArguments {
    /// All addresses of one name.
    let listen: [SocketAddress]
    let directory: String
    let webhookSecretFile: String
    let webhookURLs: [ServerURL]
    /// Whether the URLs are from `--node`. `--webhook-url` may name any receiver.
    private(set) var namesNodes = false

    package init(_ words: ParsedArguments) throws(UsageError) {
        listen = try words.addresses("--listen")
        directory = try words.needed("--dir")
        webhookSecretFile = try words.needed("--webhook-secret-file")
        webhookURLs = try words.webhookURLs("--webhook-url")
    }

    /// Parses the arguments of `holdfast-payments simulated`.
    package init(ofPaymentProgram arguments: [String]) throws(UsageError) {
        let words = try ParsedArguments(
            arguments,
            CommandSyntax(
                options: ["--listen", "--dir", "--node-secret-file"], repeatable: ["--node"]))
        listen = try words.addresses("--listen")
        directory = try words.needed("--dir")
        webhookSecretFile = try words.needed("--node-secret-file")
        webhookURLs = try words.webhookURLs("--node", path: "/payments/webhooks/simulated")
        namesNodes = true
    }
}
