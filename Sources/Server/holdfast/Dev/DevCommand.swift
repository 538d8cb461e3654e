import CommandSupport
import HTTPProtocol
import NodeDirectory
import SystemIO

/// `holdfast dev`.
enum DevCommand {
    static var command: Subcommand {
        Subcommand(
            "dev", "run a node for development and tests", help: "",
            CommandSyntax(options: ["--port", "--host", "--payments", "--webhooks", "--dir"])
        ) { try run(DevOptions($0)) }
    }

    private static func run(_ options: DevOptions) throws -> Int32 {
        // From here on, a signal waits for the node, so that the folder is always removed.
        StopSignal.block()
        FileSystem.hideNewFiles()
        let listener = try listen(options)
        let path = try options.directory ?? FileSystem.makeTemporaryFolder(named: "holdfast-dev")
        defer {
            // The sender of webhooks may save its cursor meanwhile.
            for _ in 0..<3 where options.directory == nil { FileSystem.removeAll(path) }
        }
        return try DevProcess(options, in: DevFolder(path), listener: listener).run()
    }

    private static func listen(_ options: DevOptions) throws(CommandFailure) -> ListeningSocket {
        do {
            return try ListeningSocket(at: options.addresses)
        } catch {
            throw CommandFailure("\(error). Choose another --host or --port; 0 takes a free port")
        }
    }
}

struct DevOptions {
    let addresses: [SocketAddress]
    let payments: PaymentProviderKind
    let webhookReceiver: String?
    /// Nil for a temporary one.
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
        guard webhookReceiver.map({ HTTPURL($0) != nil }) ?? true else {
            throw UsageError("--webhooks: must be an http or https URL without a user name")
        }
        directory = arguments.value("--dir")
        guard directory != "" else { throw UsageError("--dir: must not be empty") }
    }
}
