package import CommandSupport
package import HTTPConnections
package import Primitives
package import SystemIO
package import Telemetry

/// `holdfast provider`: runs the simulated payment provider as a separate process.
package enum ProviderCommand {
    private static let description = """
        It writes every charge to its book before it responds. GET /charges shows the money captured
        and refunded. It runs until SIGTERM or SIGINT. Then it finishes current requests and exits
        within five seconds. A second SIGINT stops it immediately. It logs to standard error, one
        JSON object per line.
        """

    private static let shared: [Parameter] = [
        .option("--listen HOST:PORT", "address of its API; with port 0, the system chooses a port")
            .required,
        .option("--dir DIR", "folder of its book; created if it is missing").required,
    ]

    package static var command: Subcommand {
        Subcommand(
            "provider", "run the simulated payment provider", description: description,
            parameters: shared + [
                .option("--webhook-secret-file FILE", "file with the secret that signs webhooks")
                    .required,
                .option(
                    "--webhook-url URL",
                    "a node's URL for webhooks. If you repeat this option, it tries the nodes in",
                    "turn"
                ).repeatable,
            ],
            examples: [
                "holdfast provider --listen 127.0.0.1:8200 --dir book --webhook-secret-file "
                    + "secret"
            ]
        ) { serve(try ProviderArguments($0), logger: .ofProcess) }
    }

    /// The same provider as the subcommand `holdfast-payments simulated`.
    package static func simulated(logger: Logger) -> Subcommand {
        Subcommand(
            "simulated", "run the simulated payment provider, which moves no money",
            description: description,
            parameters: shared + [.nodeSecretFile.required, .node],
            examples: [
                "holdfast-payments simulated --listen 127.0.0.1:8200 --dir book "
                    + "--node-secret-file secret"
            ]
        ) { serve(try ProviderArguments(ofPaymentProgram: $0), logger: logger) }
    }

    /// Runs the provider until a signal ends it. Call it on the main thread, before any other
    /// thread starts.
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
            logStartup(process.service, logger)
            if arguments.namesNodes { process.service.webhooks.watchNodeList(logger: logger) }
            return process.run()
        } catch {
            logger.error("could not start", ["reason": .string("\(error)")])
            return ExitCode.failure
        }
    }

    private static func logStartup(_ service: ProviderService, _ logger: Logger) {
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

extension Parameter {
    package static let nodeSecretFile = option(
        "--node-secret-file FILE", "file with the secret in the nodes' `webhook_secret_file`")
    package static let node = option(
        "--node URL", "a node's address, such as http://10.0.0.1:8101. If you repeat this option,",
        "notices go to the first node that accepts them"
    ).repeatable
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
    /// The addresses to listen on. One host name may resolve to several.
    let listen: [SocketAddress]
    /// The folder of the provider's book, which is its record of all payments.
    let directory: String
    let webhookSecretFile: String
    let webhookURLs: [ServerURL]
    /// Whether the URLs are from `--node`, and so are known to be nodes. `--webhook-url` may name
    /// any receiver.
    private(set) var namesNodes = false

    package init(_ arguments: ParsedArguments) throws(UsageError) {
        listen = try arguments.addresses("--listen")
        directory = try arguments.required("--dir")
        webhookSecretFile = try arguments.required("--webhook-secret-file")
        webhookURLs = try arguments.webhookURLs("--webhook-url")
    }

    /// Parses the arguments of `holdfast-payments simulated`.
    package init(ofPaymentProgram arguments: ParsedArguments) throws(UsageError) {
        listen = try arguments.addresses("--listen")
        directory = try arguments.required("--dir")
        webhookSecretFile = try arguments.required("--node-secret-file")
        webhookURLs = try arguments.webhookURLs("--node", path: "/payments/webhooks/simulated")
        namesNodes = true
    }
}

extension ParsedArguments {
    /// Parses and resolves a repeatable option's URLs.
    /// - Parameter path: appended to each URL.
    package func webhookURLs(
        _ option: String, path: String = ""
    ) throws(UsageError) -> [ServerURL] {
        try values(option).map { text throws(UsageError) in
            let base = path.isEmpty ? text : text.withoutTrailingSlashes
            guard let url = ServerURL(base + path) else {
                throw UsageError(
                    "\(option): \(text): not an http(s) URL whose host can be resolved")
            }
            return url
        }
    }
}

/// Reads a secret that is shared with the nodes, in the same way as they do.
package func readSecret(_ path: String) throws -> SavedSecret {
    let secret = SavedSecret(file: try readFile(path))
    guard 1...4_096 ~= secret.bytes.count else {
        throw UsageError("\(path) must contain 1 to 4096 bytes")
    }
    return secret
}
