import API
import CommandSupport
import Daemons
import HTTPConnections
import HTTPProtocol
import NodeCore
import NodeDirectory
import NodeRuntime
import PaymentPrograms
import Primitives
import Sites
import SystemIO
import Telemetry

/// Runs everything that `holdfast dev` starts in one process: the node, the simulated payment
/// provider and the webhook sender. The provider shares the node's thread, and so its clock. The
/// webhook sender has threads of its own.
final class DevProcess: DevHost {
    private let options: DevOptions
    private let folder: DevFolder
    private let address: SocketAddress
    private var listener: ListeningSocket?
    private var provider: ProviderService?
    private var webhooks: DevWebhooks?
    private var logger: Logger?
    private var hasAnnounced = false
    /// A random secret for the peers' port and the provider's webhooks. No other process uses
    /// these.
    private let secret = Array(NewCluster.random(24).utf8)

    /// Where this machine reaches the node.
    private var url: String {
        let listensEverywhere = ["0.0.0.0:0", "[::]:0"].contains(address.with(port: 0).description)
        return listensEverywhere ? "http://127.0.0.1:\(address.port)" : "http://\(address)"
    }

    init(_ options: DevOptions, in folder: DevFolder, listener: consuming ListeningSocket) {
        self.options = options
        self.folder = folder
        address = listener.address
        self.listener = consume listener
    }

    /// Runs until a signal or a failure ends the node.
    /// - Returns: the exit code.
    func run() throws -> Int32 {
        var providerListener: ListeningSocket?
        if options.payments == .simulated {
            providerListener = try ListeningSocket(at: SocketAddress.resolve("127.0.0.1:0"))
        }
        let configuration = try configuration(provider: providerListener?.address)
        try DataDirectory(of: configuration).initialise(as: .bootstrapNode)
        let node = try NodeProcess(configuration, devClock: DevClock(lead: folder.lead, host: self))
        logger = node.logger
        if options.payments == .simulated {
            let webhookURL = ServerURL("\(url)/payments/webhooks/simulated")
            provider = try ProviderService(
                loop: node.loop,
                configuration: ProviderConfiguration(
                    listen: [], directory: "\(folder.path)/provider",
                    webhookSecret: SavedSecret(file: secret),
                    webhookURLs: webhookURL.map { [$0] } ?? []),
                listener: providerListener.take())
        }
        if let receiver = options.webhookReceiver {
            webhooks = try DevWebhooks(
                to: receiver, from: url, filesIn: folder.path, logger: node.logger)
        }
        let ending = node.run()
        // Releasing the node closes its connections. Silence the webhook sender first, or it would
        // log that as an error.
        withExtendedLifetime(node) { webhooks?.silence() }
        // The other ending is a restart from a peer's snapshot, and this node has no peers.
        guard case .exit(let code) = ending else { return ExitCode.failure }
        return code
    }

    /// The settings of `new-cluster --origin`, without limits.
    private func configuration(provider: SocketAddress?) throws -> NodeConfiguration {
        let keys = [
            NewCluster.keyEntry(name: "operations", key: folder.keys.admin, role: "admin"),
            NewCluster.keyEntry(name: "seller", key: folder.keys.seller, role: "seller"),
            NewCluster.keyEntry(name: "shop", key: folder.keys.buyer, role: "buyer"),
        ]
        let program = provider.map { #""url": "http://\#($0)", "webhook_secret_file": "secret""# }
        let text = """
            {
                "cluster_id": "\(folder.clusterID)", "node_id": 1, "data_dir": ".",
                "http_listen": "\(address)", "http_url": "\(url)", "http_loops": 0,
                "raft_listen": "127.0.0.1:0", "cluster_secret_file": "secret",
                // Nobody dials the only member.
                "members": [{"node_id": 1, "raft_address": "127.0.0.1:1", "http_url": "\(url)"}],
                "api_keys": [\(keys.joined(separator: ","))],
                "buyer_tokens": [{"kid": "\(DevFolder.tokenKeyID)", "secret_file": "shop-key"}],
                "payment_provider": {"kind": "\(options.payments.rawValue)", \(program ?? "")},
                "open_reads": true, "seller_seats_per_hold_max": 100, "request_log": "all",
                "log_segment_bytes": 1048576,
            }
            """
        // None of these files is read from the disk.
        let file = "\(folder.path)/dev.json"
        let tokenSecret = Array(folder.tokenSecret.utf8)
        var configuration = try NodeConfiguration(file: file) { [secret] path in
            if path == file { return Array(text.utf8) }
            return path.hasSuffix("/shop-key") ? tokenSecret : secret
        }
        configuration.api.isDev = true
        // Don't cache seat maps, because a test reads one right after it has changed a seat.
        configuration.api.seatMapInterval = .zero
        // Keep the feed (`GET /changes`) for ever. Otherwise, setting the clock a week forward
        // would remove changes before anybody could read them.
        configuration.core.feedAge = DevClock.leadMax + DevClock.leadMax
        return configuration
    }

    // MARK: DevHost

    func takeListener() -> ListeningSocket? { listener.take() }

    func save(lead: Milliseconds) throws { try folder.save(lead: lead) }

    func runDueProviderWork() {
        runProvider()
        provider?.answerWaitingClients()
    }

    func beginWebhookFlush() { webhooks?.beginFlush() }

    var areWebhooksFlushed: Bool { webhooks?.isFlushed ?? true }

    func didIterate(isReady: Bool) {
        runProvider()
        guard isReady, !hasAnnounced else { return }
        hasAnnounced = true
        writeToStandardOutput(isStandardOutputTerminal ? greeting : announcement)
    }

    private func runProvider() {
        do throws(ProviderError) {
            try provider?.finishIteration()
        } catch {
            logger?.error("the simulated provider has failed", ["reason": "\(error)"])
            provider?.stop()
            provider = nil
        }
    }

    private var announcement: String {
        let (admin, seller, buyer) = folder.keys
        return """
            {"url": "\(url)", "keys": {"admin": "\(admin)", "seller": "\(seller)", \
            "buyer": "\(buyer)"}}

            """
    }

    private var greeting: String {
        """

        Holdfast is ready at \(url), for development only. Stop it with Ctrl-C.

          admin-key    \(folder.keys.admin)
          seller-key   \(folder.keys.seller)
          shop-key     \(folder.keys.buyer)
          hook-secret  \(folder.webhookSecret)

        These are also files in \(folder.path)\(options.directory == nil ? ", until it stops" : "").
        Put a show on sale at \(url)/organize, with the admin's key.
        \(buyersLink)

        """
    }

    /// The buyer's page can pay only through a provider. It gets a token, because `open_sales`
    /// would let a shop that forgets its key pass its tests.
    private var buyersLink: String {
        options.payments == .simulated ? "Buy at \(url)/#token/\(folder.signBuyerToken())\n" : ""
    }
}
