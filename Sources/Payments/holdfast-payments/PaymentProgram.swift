import PaymentPrograms
import PaymentGateway
import PaymentProviders
import SystemIO
import Telemetry

/// `holdfast-payments PROVIDER …`.
enum PaymentProgram {
    static let help = """
        holdfast-payments: connects Holdfast's nodes to a payment provider

        USAGE: holdfast-payments stripe|razorpay --listen HOST:PORT --node-secret-file FILE
                                 --node URL... --key-file FILE --webhook-secret-file FILE
                                 [--provider-url URL] [--return-url URL]
                                 [--calls-per-second N] [--calls-at-once N] [--groups N]
                                 [--payment-methods automatic|card] [--publishable-key KEY]
                                 [--statement-suffix TEXT]
               holdfast-payments stripe|razorpay --key-file FILE --check|--rehearse [OPTION]...
               holdfast-payments simulated --listen HOST:PORT --node-secret-file FILE
                                 [--node URL]... --dir DIR
               holdfast-payments --version

          --listen HOST:PORT          address for the nodes, and for the provider's webhooks at
                                      POST /webhooks. The nodes' calls need no key, so let only
                                      /webhooks be reached from outside
          --node-secret-file FILE     file with the secret in the nodes' `webhook_secret_file`
          --node URL                  a node's address, such as http://10.0.0.1:8101. If you
                                      repeat this option, notices go to the first node that accepts
                                      them
          --key-file FILE             file with the API key; KEY_ID:KEY_SECRET for Razorpay
          --webhook-secret-file FILE  file with the secret that signs the provider's webhooks. While
                                      you change the secret, put each one on its own line
          --provider-url URL          address to use instead of the provider's own, for tests
          --return-url URL            where buyers return from their bank's page, by default the
                                      first node
          --calls-per-second N        the provider's limit for one kind of call, 25 by default. The
                                      total for all kinds is four times as high, or the same in
                                      Stripe's sandbox. Programs for one account share the limit
          --calls-at-once N           most calls in progress, 50 by default, and more in proportion
                                      to --calls-per-second
          --groups N                  how many groups share the account. This program then keeps to
                                      one group's share of both limits
          --payment-methods WHICH     only for Stripe: `automatic`, the default, offers the methods
                                      enabled in the account's dashboard; `card` offers only cards
          --publishable-key KEY       only for Stripe: lets the buyers' pages show its payment form
          --statement-suffix TEXT     only for Stripe: text after the account's name on card
                                      statements
          --check                     don't serve. Try the key and its permissions without moving
                                      money, and exit with 0 or say what is wrong
          --rehearse                  don't serve. With a test key, play every flow that needs no
                                      browser, and print each difference from what Holdfast expects
          --dir DIR                   folder of the simulated provider's book

        It stores no data, so you can kill it at any time and run several at once. After SIGTERM or
        SIGINT, it finishes current requests and exits within five seconds. A second SIGINT stops
        it immediately. GET /healthz and GET /metrics are for operators. It logs to standard error,
        one JSON object per line.

        """

    /// - Returns: the process's exit code.
    static func run(_ arguments: [String], logger: Logger = .ofProcess) -> Int32 {
        StopSignal.endProcess()
        FileSystem.restrictNewFiles()
        if asksForHelp(arguments) || arguments == ["help"] {
            writeToStandardOutput(help)
            return ExitCode.success
        }
        if arguments == ["--version"] || arguments == ["version"] {
            writeToStandardOutput(
                "holdfast-payments \(ProgramBuild.version)\ncommit \(ProgramBuild.commit)\n")
            return ExitCode.success
        }
        do throws(UsageError) {
            let rest = Array(arguments.dropFirst())
            switch arguments.first {
            case "stripe": return serve(try PaymentArguments(.stripe, rest), logger)
            case "razorpay": return serve(try PaymentArguments(.razorpay, rest), logger)
            case "simulated":
                return ProviderCommand.serve(
                    try ProviderArguments(ofPaymentProgram: rest), logger: logger)
            case nil:
                throw UsageError("missing payment provider; use stripe, razorpay or simulated")
            case let word?:
                throw UsageError(
                    "\(word): unknown payment provider; use stripe, razorpay or simulated")
            }
        } catch {
            writeToStandardError(
                "holdfast-payments: \(error); see `holdfast-payments --help`\n")
            return ExitCode.usage
        }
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
