import CommandSupport
import HTTPProtocol
import NodeDirectory
import SystemIO

/// `holdfast dev`, which runs a single node for development and tests, without any setup.
enum DevCommand {
    private static let description = """
        Runs one real node, without rate limits, until SIGINT or SIGTERM. Pages on localhost may
        call it. It logs each request to standard error. When it is ready, it prints its URL and
        three keys. If standard output is no terminal, that is one line of JSON:

          {"url": "…", "keys": {"admin": "…", "seller": "…", "buyer": "…"}}

        POST /dev/clock with {"advance_seconds": N} and the admin's key sets its clock forward, and
        answers once everything that became due has happened. Signatures keep the real time. The
        secret of webhooks is whsec_ and the seller's key in Base64. The secret of buyers' tokens is
        the buyer's key, and their kid is dev.
        """

    static var command: Subcommand {
        Subcommand(
            "dev", "run a node for development and tests", description: description,
            parameters: [
                .option("--port N", "8101 by default; 0 takes a free one"),
                .option(
                    "--host ADDRESS", "where to listen, 127.0.0.1 by default. In a container, use",
                    "0.0.0.0"),
                .option(
                    "--payments KIND", "`own`, the default, if your shop takes the money, or",
                    "`simulated` for cards such as tok_visa. A terminal then also gets a link with",
                    "which the buyer's page sells"
                ).choices(["own", "simulated"]),
                .option("--webhooks URL", "post each change to this receiver"),
                .option(
                    "--dir DIR", "keep the data, the keys and the clock here for the next start.",
                    "By default, they are removed at the end"),
            ],
            examples: [
                "holdfast dev",
                "holdfast dev --dir .holdfast/dev --webhooks http://localhost:5000/hooks",
            ]
        ) { try run(DevOptions($0)) }
    }

    private static func run(_ options: DevOptions) throws -> Int32 {
        // Block the stop signals until the node handles them, so that the folder is always removed.
        StopSignal.block()
        FileSystem.makeNewFilesOwnerOnly()
        let listener = try listen(options)
        let path = try options.directory ?? DevFolder.makeTemporaryPath()
        defer {
            // Try three times, because the webhook sender may write its cursor file during the
            // removal.
            for _ in 0..<3 where options.directory == nil { FileSystem.removeAll(path) }
        }
        let folder = try DevFolder(path, isTemporary: options.directory == nil)
        return try DevProcess(options, in: folder, listener: listener).run()
    }

    private static func listen(_ options: DevOptions) throws(CommandError) -> ListeningSocket {
        do {
            return try ListeningSocket(at: options.addresses)
        } catch {
            throw CommandError("\(error). Choose another --host or --port; 0 takes a free port")
        }
    }
}

struct DevOptions {
    let addresses: [SocketAddress]
    let payments: PaymentProviderKind
    let webhookReceiver: String?
    /// Nil for a temporary folder.
    let directory: String?

    init(_ arguments: ParsedArguments) throws(UsageError) {
        let port: UInt16 = try arguments.integer("--port") ?? 8_101
        let host = arguments.value("--host") ?? "127.0.0.1"
        let isBareIPv6 = host.contains(":") && !host.hasPrefix("[")
        do throws(AddressError) {
            addresses = try SocketAddress.resolve("\(isBareIPv6 ? "[\(host)]" : host):\(port)")
        } catch {
            throw UsageError("--host: \(error)")
        }
        let kind = PaymentProviderKind(rawValue: arguments.value("--payments") ?? "own")
        guard let kind, kind == .own || kind == .simulated else {
            throw UsageError("--payments: must be own or simulated")
        }
        payments = kind
        webhookReceiver = arguments.value("--webhooks")
        if let webhookReceiver, HTTPURL(webhookReceiver) == nil {
            throw UsageError("--webhooks: must be an http or https URL without a user name")
        }
        directory = arguments.value("--dir")
        guard directory != "" else { throw UsageError("--dir: must not be empty") }
    }
}
