package import API
import NodeDirectory
import HTTPProtocol
import HTTPConnections
import NodeCore
import Primitives
import Raft
import SystemIO
package import Telemetry
import Wire

/// Assembles a node's parts, and binds the addresses in its configuration.
struct NodeAssembly {
    private let configuration: NodeConfiguration
    private let mailboxes: NodeMailboxes
    private let logger: Logger
    private let shared: SharedResources
    private let random: PRNG

    init(
        _ configuration: NodeConfiguration, _ mailboxes: NodeMailboxes, _ logger: Logger,
        _ metrics: NodeMetrics
    ) {
        self.configuration = configuration
        self.mailboxes = mailboxes
        self.logger = logger
        shared = SharedResources(
            configuration, fixed: FixedDocuments(configuration, inBackground: true),
            metrics: metrics, mailboxes: mailboxes, logger: logger)
        var random = SecureRandom()
        self.random = PRNG(seed: random.nextUInt64())
    }

    /// A node, its HTTP loops, and where it listens.
    struct Product {
        let node: Node
        let loops: [HandOver<HTTPLoop>]
        let http: [SocketAddress]
        let raft: [SocketAddress]
    }

    /// Creates the node, which listens at once and serves from its first iteration on.
    func node(
        from recovered: borrowing RecoveredNode<PosixDisk>, devClock: DevClock? = nil
    ) throws(StartError) -> Product {
        let loop: EventLoop
        do { loop = try EventLoop(wakeup: mailboxes.wakeup) } catch { throw .system(error) }
        loop.wallLead = devClock?.lead ?? .zero
        var random = random
        var core = NodeCore(
            recovered.identity.adapt(configuration.core),
            inventory: recovered.inventory, log: recovered.restored, calls: recovered.calls,
            random: PRNG(seed: random.next()), at: loop.instant)
        core.zoneOffsetSeconds = { zone, time in LocalTime.all([time], in: zone)?[0].offsetSeconds }
        let node = Node(
            of: configuration.clusterID, loop: loop, core: core, logger: logger,
            metrics: shared.metrics, mailboxes: mailboxes,
            addresses: MemberAddresses(configuration), provider: try provider(loop))
        let peers = PeerMeshConfiguration(
            identity: recovered.identity.node,
            origin: LogOrigin(
                recovered.identity.bootstrap, shardCount: recovered.identity.shardCount),
            secret: ClusterSecret(
                configuration.clusterSecret.saved, or: configuration.otherClusterSecret?.saved),
            peers: [])
        let raft = try listen("raft_listen", configuration.raftListen)
        let http = try listenForClients(devClock?.host)
        let addresses = (http: http.addresses, raft: raft.addresses)
        let handler = RequestHandler(
            number: 0, loop: loop, configuration: configuration, shared: shared, node: node)
        handler.serve(node)
        (node.devClock, handler.devClock) = (devClock, devClock)
        var loops: [HandOver<HTTPLoop>] = []
        do throws(SystemError) {
            if configuration.httpLoops == 0 {
                handler.serve(
                    try HTTPServer(
                        loop: loop, listener: http, limits: configuration.server,
                        allowance: shared.connections, service: handler))
            } else {
                loops = try HTTPLoop.all(
                    of: configuration, mailboxes, listener: http, shared: shared)
            }
            let mesh = try PeerMesh(
                loop: loop, configuration: peers, listener: raft, random: random, receiver: node)
            node.attach(mesh, handler, loops: mailboxes.loops.map { HandlerLink($0.inbox) })
        } catch {
            throw .system(error)
        }
        // This must come after `attach`, because it gives the core its first input. A new
        // single-node cluster first listens for other members, and its core must stay idle
        // meanwhile. `attach` has put such a node into the phase `listening`, in which inputs are
        // dropped.
        node.watchMemory(
            MemoryGauge(configured: configuration.memoryBytesMax), for: mailboxes.memory)
        return Product(node: node, loops: loops, http: addresses.http, raft: addresses.raft)
    }

    private func provider(_ loop: EventLoop) throws(StartError) -> ProviderLink? {
        guard let text = configuration.payments.url else { return nil }
        let key = "payment_provider.url"
        let client: ProviderLink.Client? =
            mailboxes.payments.map { .onHTTPThread($0) }
            ?? PaymentClient(configuration.payments, on: loop, shared.connections)
            .map { .onThisThread($0) }
        guard let url = HTTPURL(text), url.scheme == .http, let client else {
            throw configuration.unusable(key, text, "is not an address that this node can reach")
        }
        let host = url.host.contains(":") ? "[\(url.host)]" : url.host
        return ProviderLink(
            address: "\(host):\(url.port)", kind: configuration.payments.provider.rawValue,
            client: client)
    }

    private func listenForClients(_ host: (any DevHost)?) throws(StartError) -> ListeningSocket {
        if let listener = host?.takeListener() { return listener }
        return try listen("http_listen", configuration.httpListen)
    }

    private func listen(_ key: String, _ value: String) throws(StartError) -> ListeningSocket {
        let addresses = try resolve(key, value)
        do {
            return try ListeningSocket(at: addresses)
        } catch {
            throw configuration.unusable(key, value, "\(error)")
        }
    }

    private func resolve(_ key: String, _ value: String) throws(StartError) -> [SocketAddress] {
        do {
            return try SocketAddress.resolve(value)
        } catch {
            throw configuration.unusable(key, value, "\(error)")
        }
    }
}

extension DirectoryIdentity {
    /// Adapts the core's configuration to this directory's node.
    func adapt(_ configured: NodeCoreConfiguration) -> NodeCoreConfiguration {
        var core = configured
        core.raft.incarnation = node.incarnation
        core.bootstrapIndex = bootstrapIndex
        // `bootstrap` is `.none` for a node that joined, and has a `state` only after a restore.
        core.beganWithBackup = bootstrap.state != nil
        // A joining node learns the members from the log.
        if bootstrap == .none { core.raft.bootstrap = .unknown }
        return core
    }
}

extension NodeMetrics {
    /// The metrics of a node: one series for each route and shard.
    package init(shards: [String], program: ProgramVersion) {
        let routes = Endpoint.allCases.map {
            RouteLabels(method: "\($0.method.name)", route: "\($0.path)")
        }
        self.init(routes: routes, shards: shards, build: program.labels, incidents: HealthCode.all)
    }
}
