import CommandSupport
import PaymentGateway
import PaymentPrograms
import PaymentProviders
import SystemIO
import Telemetry

/// The command line of `holdfast-payments PROVIDER …`, the program that connects the nodes to a
/// payment provider. It serves them, or only tries the account with `--check` or `--rehearse`.
enum PaymentProgram {
    private static let description = """
        It stores no data, so you can kill it at any time and run several at once. After SIGTERM or
        SIGINT, it finishes current requests and exits within five seconds. A second SIGINT stops it
        immediately. GET /healthz and GET /metrics are for operators. It logs to standard error, one
        JSON object per line.
        """

    static func tree(logger: Logger = .ofProcess) -> CommandTree {
        let providers = [
            command(.stripe, logger), command(.razorpay, logger),
            ProviderCommand.simulated(logger: logger),
        ]
        return CommandTree(
            "holdfast-payments",
            title: "holdfast-payments: connects Holdfast's nodes to a payment provider",
            version: (
                "print the version",
                "holdfast-payments \(ProgramBuild.version)\ncommit \(ProgramBuild.commit)\n"
            ),
            groups: [.init("provider", isFeatured: true, providers)])
    }

    static func command(_ kind: PaymentArguments.Kind, _ logger: Logger) -> Subcommand {
        let name = kind.rawValue
        return Subcommand(
            name, "take payments through \(kind == .stripe ? "Stripe" : "Razorpay")",
            forms: [
                "--listen HOST:PORT --node-secret-file FILE --node URL... --key-file FILE "
                    + "--webhook-secret-file FILE [OPTIONS]",
                "--key-file FILE --check|--rehearse [OPTIONS]",
            ], description: description,
            parameters: PaymentArguments.parameters
                + (kind == .stripe ? PaymentArguments.stripeParameters : []),
            examples: ["holdfast-payments \(name) --key-file api-key --check"]
        ) { serve(try PaymentArguments(kind, $0), logger) }
    }

    /// - Returns: the process's exit code.
    static func run(_ arguments: [String], logger: Logger = .ofProcess) -> Int32 {
        StopSignal.endProcess()
        FileSystem.makeNewFilesGroupReadable()
        // `X --help` becomes `help X`, so that it prints help even if X isn't a provider.
        let isHelp = asksForHelp(arguments) && arguments.first != CommandTree.completionRequest
        return tree(logger: logger).run(isHelp ? ["help"] + arguments.prefix(1) : arguments)
    }

    private static func check(_ arguments: PaymentArguments) -> Int32 {
        do {
            let configuration = try arguments.configuration()
            try Tunnel.requireLibrary(for: [configuration.providerURL])
            guard !arguments.isRehearsal || configuration.adapter.hasTestKey else {
                throw UsageError(
                    "--rehearse makes payments, so it needs a test key, not a live one")
            }
            try AccountCheck.run(configuration, isRehearsal: arguments.isRehearsal)
            writeToStandardOutput("\(configuration.providerURL) accepts the API key\n")
            let count = arguments.isRehearsal ? try Rehearsal(configuration).run() : 0
            if count > 0 { throw UsageError("\(count) of the flows didn't go as expected") }
            return ExitCode.success
        } catch {
            writeToStandardError("holdfast-payments: \(error)\n")
            return ExitCode.failure
        }
    }

    private static func serve(_ arguments: PaymentArguments, _ logger: Logger) -> Int32 {
        if arguments.isCheck { return check(arguments) }
        do {
            let configuration = try arguments.configuration()
            try Tunnel.requireLibrary(for: [configuration.providerURL])
            let process = try ServerProcess(logger: logger) { loop in
                try PaymentGateway(loop: loop, configuration: configuration, logger: logger)
            }
            logger.info(
                "started",
                [
                    "address": "\(process.service.address.map { "\($0)" } ?? "")",
                    "provider": "\(arguments.kind.rawValue)",
                    "provider_url": .string(configuration.providerURL),
                    "version": .string(ProgramBuild.version),
                    "commit": .string(ProgramBuild.commit),
                ])
            process.service.watchNodeList()
            for warning in arguments.warnings {
                logger.warn("check the options", ["reason": .string(warning)])
            }
            return process.run()
        } catch {
            logger.error("could not start", ["reason": .string("\(error)")])
            return ExitCode.failure
        }
    }
}

extension PaymentGateway: StoppableService {
    package static var failureMessage: StaticString { "gateway failure" }
}

/// The entry point. It contains no closures, because they would belong to the main actor and crash
/// on other threads.
@main
struct HoldfastPayments {
    static func main() {
        exitAtOnce(PaymentProgram.run(Array(CommandLine.arguments.dropFirst())))
    }
}
