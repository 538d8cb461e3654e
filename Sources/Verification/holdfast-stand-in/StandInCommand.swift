import PaymentPrograms
import Primitives
import ProviderStandIns
import SystemIO
import Telemetry

/// `holdfast-stand-in`: runs a test double of Stripe or Razorpay as a separate process.
enum StandInCommand {
    private static let help = """
        holdfast-stand-in: imitates payment providers; no money moves

        USAGE: holdfast-stand-in stripe|razorpay --listen HOST:PORT --dir DIR --key-file FILE
                                 --webhook-secret-file FILE [--webhook-url URL] [--misbehave SEED]
                                 [--calls-per-second N]
               holdfast-stand-in sign stripe|razorpay --webhook-secret-file FILE [--time SECONDS]

          --listen HOST:PORT          address of the provider's API; with port 0, the system chooses
                                      a port
          --dir DIR                   folder of its book; created if it is missing
          --key-file FILE             file with the API key; KEY_ID:KEY_SECRET for Razorpay
          --webhook-secret-file FILE  file with the secret that signs webhooks; the previous secret
                                      may follow on a second line
          --webhook-url URL           URL that receives webhooks
          --misbehave SEED            lose requests and answers, reject calls, fail, and send
                                      webhooks twice, late, out of order or never
          --calls-per-second N        limit for one kind of call. The total for all kinds is four
                                      times as high, as if Stripe had raised your limits

        GET /charges shows the money captured and refunded. You can kill it at any time, and it
        continues from there when restarted. It logs to standard error, one JSON object per line.

        sign prints the signature of a webhook with the body on standard input. Stripe's signature
        includes the time, in seconds since 1970.

        """

    /// Runs the command to its end, on the main thread.
    /// - Returns: the process's exit code.
    static func run(_ arguments: [String]) -> Int32 {
        let rest = arguments.dropFirst()
        if asksForHelp(arguments) {
            writeToStandardOutput(help)
            return 0
        }
        do throws(UsageError) {
            switch arguments.first {
            case "stripe":
                let options = try ParsedArguments(ofStandIn: rest)
                let provider = StripeStandIn(
                    key: try options.key(), webhookSecrets: try options.webhookSecrets(),
                    limits: try options.integer("--calls-per-second", in: 0...1_000_000)
                        .map { StripeLimits(operation: $0) })
                return try serve(provider, options)
            case "razorpay":
                let options = try ParsedArguments(ofStandIn: rest)
                let key = try options.key()
                guard options.value("--calls-per-second") == nil else {
                    throw UsageError("--calls-per-second: only for stripe")
                }
                guard key.contains(":") else {
                    throw UsageError("--key-file: must contain KEY_ID:KEY_SECRET")
                }
                let provider = RazorpayStandIn(
                    key: key, webhookSecrets: try options.webhookSecrets())
                return try serve(provider, options)
            case "sign": return try sign(rest)
            default: throw UsageError("missing or unknown command; use stripe, razorpay or sign")
            }
        } catch {
            let text = "holdfast-stand-in: \(error); see `holdfast-stand-in --help`\n"
            writeToStandardError(text)
            return ExitCode.usage
        }
    }

    private static func serve<Account: ProviderAccount>(
        _ provider: ProviderStandIn<Account>, _ arguments: ParsedArguments
    ) throws(UsageError) -> Int32 {
        let listen = try arguments.addresses("--listen")
        let directory = try arguments.required("--dir")
        let webhookURL = try arguments.webhookURL()
        let seed: UInt64? = try arguments.integer("--misbehave")
        let logger = Logger(
            level: .info, node: nil, now: SystemClock.wallNow, sink: LogOutput().writeLine)
        // `block()` also makes a broken connection an error of the call, instead of a signal. The
        // stop signals are unblocked again, so they end the process at once. That is safe because
        // everything that was answered is on disk.
        StopSignal.block()
        StopSignal.unblock()
        do {
            let service = try StandInService(
                loop: try EventLoop(wakeup: Wakeup()), listen: listen, directory: directory,
                provider: provider, seed: seed, webhookURL: webhookURL)
            logger.info(
                "started",
                [
                    "address": "\(service.address.map { "\($0)" } ?? "")",
                    "inputs": .integer(Int64(service.replayedCount)),
                ])
            if let address = service.address, !address.isLoopback {
                logger.warn(
                    "anybody who reaches this address can act as a buyer; use it only for trials",
                    ["address": "\(address)"])
            }
            while true { try service.iterate() }
        } catch {
            logger.error("could not continue", ["reason": .string("\(error)")])
            return 1
        }
    }

    private static func sign(_ arguments: ArraySlice<String>) throws(UsageError) -> Int32 {
        let options = try ParsedArguments(ofStandIn: arguments.dropFirst())
        let secrets = try options.webhookSecrets()
        let body: [UInt8]
        do throws(SystemError) {
            body = try readFile("/dev/stdin")
        } catch {
            throw UsageError("standard input: \(error)")
        }
        let signature: String
        switch arguments.first {
        case "stripe":
            let seconds = try options.integer("--time", in: 0...Int64(1 << 40))
            let time = seconds.map { WallTime($0 * 1_000) }
            signature = StripeSignature.header(
                body, secrets: secrets, at: time ?? SystemClock.wallNow())
        case "razorpay": signature = RazorpaySignature.header(body, secret: secrets.current)
        default: throw UsageError("sign: use stripe or razorpay")
        }
        writeToStandardOutput("\(signature)\n")
        return 0
    }
}

/// The entry point. It contains no closures, because they would belong to the main actor.
@main
struct HoldfastStandIn {
    static func main() {
        FileSystem.makeNewFilesGroupReadable()
        exitAtOnce(StandInCommand.run(Array(CommandLine.arguments.dropFirst())))
    }
}
