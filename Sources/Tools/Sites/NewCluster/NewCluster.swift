import HTTPProtocol
import Primitives
import SystemIO

/// The description of a cluster that `holdfast new-cluster` sets up: its nodes' addresses, its
/// options, and its freshly generated secrets. This type turns them into the files for each
/// machine.
///
/// A *group* is one of several clusters that share a public address. An *edge* is the nginx or
/// HAProxy in front of the nodes.
package struct NewCluster {
    struct Node {
        var id: Int
        /// A name or an address. An IPv6 address is in brackets.
        var host: String
        var port: Int

        /// Parses `HOST` or `HOST:PORT`.
        init?(_ text: String, id: Int) {
            self.id = id
            let parts = text.split(separator: ":", omittingEmptySubsequences: false)
            // The port must leave room for the Raft port (+ 1,000) and the payment program's (+
            // 1,999).
            let hasPort = text.hasPrefix("[") ? !text.hasSuffix("]") : parts.count == 2
            guard let url = HTTPURL("http://\(text)\(hasPort ? "" : ":8101")"),
                !text.contains("/"), text.hasPrefix("[") || parts.count <= 2,
                !text.hasPrefix("-"), !Self.isMistypedAddress(url.host),
                url.port <= UInt16.max - 1_999
            else { return nil }
            port = Int(url.port)
            host = url.host.contains(":") ? "[\(url.host)]" : url.host
            // Use the address, because a node with a name would listen on every address.
            if host.lowercased() == "localhost" { host = "127.0.0.1" }
        }

        /// Whether the host looks like an invalid IPv4 address. 10.0.0.300 would pass for a name.
        private static func isMistypedAddress(_ host: String) -> Bool {
            host.allSatisfy { $0 == "." || $0.isNumber } && !NewCluster.isAddress(host)
        }

        var address: String { "\(host):\(port)" }
        var url: String { "http://\(address)" }
        var raftPort: Int { port + 1_000 }
        var raftAddress: String { "\(host):\(raftPort)" }

        /// The address to listen on. A node with a name listens on all addresses, because a machine
        /// may resolve its own name to a loopback address, as Debian does.
        var listeningHost: String { NewCluster.isAddress(host) ? host : "0.0.0.0" }
    }

    enum Payments: String {
        case simulated
        case stripe
        case razorpay
        case own

        /// Whether a real payment provider takes the money. Nodes reach it through a payment
        /// program.
        var isRealProvider: Bool { self == .stripe || self == .razorpay }
    }

    struct File {
        var path: String
        var text: String
    }

    /// The API keys, which are the same in all groups.
    struct Keys {
        let admin = NewCluster.random(24)
        let shop = NewCluster.random(24)
        let seller = NewCluster.random(24)
        let backup = NewCluster.random(24)
    }

    private(set) var nodes: [Node]
    let payments: Payments
    /// Whether the cluster is for Kubernetes, and `--payments` is missing.
    var leavesPaymentsToOverlay = false
    let edges: [String]
    /// The shop's public address, for Stripe.
    var returnURL: String?
    /// Lets the pages show Stripe's form.
    var publishableKey: String?
    var shop: NewShop?
    var site: NewSite?
    var webhooks: NewWebhooks?
    /// The pages that may show the map.
    var origins: [String] = []
    let mailKey = random(24)
    /// With `--beside`, the running group whose keys and settings this one copies.
    var templateGroup: RunningGroup?
    /// Whether some nodes share a machine, for trying things out. If so, each node's data is beside
    /// its configuration.
    var isLocal: Bool
    private(set) var group = 0
    private var groupCount = 1
    let keys = Keys()
    private(set) var id = random(16)
    private(set) var clusterSecret = random(32)
    private(set) var webhookSecret = random(32)

    init(nodes: [Node], payments: Payments, edges: [String]) {
        self.nodes = nodes
        self.payments = payments
        self.edges = edges
        isLocal = Set(nodes.map(\.host)).count < nodes.count
    }

    /// A cluster of these nodes with the same keys and options, but its own id and secrets.
    func asGroup(_ number: Int, of count: Int, nodes: ArraySlice<Node>) -> NewCluster {
        var cluster = self
        cluster.nodes = Array(nodes)
        for index in cluster.nodes.indices { cluster.nodes[index].id = index + 1 }
        cluster.group = number
        cluster.groupCount = count
        cluster.id = Self.random(16)
        cluster.clusterSecret = Self.random(32)
        cluster.webhookSecret = Self.random(32)
        return cluster
    }

    package static func random(_ count: Int) -> String {
        Hex.encode(SecureRandom.bytes(count: count))
    }

    package static func digest(_ key: String) -> String {
        Hex.encode(SHA256.digest(Array(key.utf8)).bytes)
    }

    static func isAddress(_ host: String) -> Bool {
        SocketAddress("\(host.contains(":") && !host.hasPrefix("[") ? "[\(host)]" : host):0") != nil
    }

    // MARK: files

    /// The files with the API keys. A group beside a running one has none, because it uses that
    /// group's keys.
    var keyFiles: [File] {
        guard templateGroup == nil else { return [] }
        var files = [
            ("admin-key", keys.admin), ("shop-key", keys.shop), ("seller-key", keys.seller),
        ]
        if let webhooks { files.append(("hook-secret", webhooks.secret)) }
        return files.map { File(path: $0, text: $1 + "\n") }
    }

    /// The files for `/etc` on each machine.
    var files: [File] {
        nodes.flatMap { node in
            let folder = "node-\(node.id)/holdfast"
            var files = [
                File(path: "\(folder)/node.json", text: configuration(of: node)),
                File(path: "\(folder)/cluster-secret", text: clusterSecret + "\n"),
            ]
            if payments != .own {
                files.append(File(path: "\(folder)/webhook-secret", text: webhookSecret + "\n"))
            }
            guard hasPaymentProgram(node) else { return files }
            let program = "node-\(node.id)/holdfast-payments"
            files += [
                File(path: "\(program)/settings", text: paymentSettings),
                File(path: "\(program)/webhook-secret", text: webhookSecret + "\n"),
            ]
            return files
        }
    }

    /// Whether `holdfast-install` can set up all machines. That needs a single group with a public
    /// name, and a machine for each node.
    var isInstallable: Bool { site != nil && shop == nil && !isLocal && groupCount == 1 }

    /// Whether each node's machine runs the webhook program. One of them sends, and the others
    /// wait.
    var hasStandbys: Bool { nodes.count > 1 && !isLocal }

    /// The suffix of systemd's instance names, such as `@2`, with which the backup and webhook
    /// services of several groups can share a machine.
    var serviceSuffix: String { isLocal || group == 0 ? "" : "@\(group)" }

    /// The files of the backup and webhook programs.
    var daemonFiles: [File] { backupFiles + (webhooks?.files(for: self) ?? []) }

    /// The files for `/etc` on each machine that keeps a backup.
    private var backupFiles: [File] {
        let folder = isLocal ? "backup/holdfast-backup" : "/etc/holdfast-backup"
        let target = isLocal ? "\(folder)/data" : "/var/lib/holdfast-backup\(serviceSuffix)"
        let settings = """
            # Arguments of `holdfast backup`; see `holdfast backup --help`.
            ARGUMENTS="\(nodes.map(\.url).joined(separator: ",")) --follow \(target) \
            --key-file \(folder)/key --keep-days 30"

            """
        let key = File(path: "backup/holdfast-backup/key", text: keys.backup + "\n")
        return [File(path: "backup/holdfast-backup/settings\(serviceSuffix)", text: settings)]
            + (templateGroup == nil ? [key] : [])
    }

    /// Whether this node's machine runs a payment program. Real payments go through a program
    /// beside each node. The simulated provider keeps its own record of payments, so it runs only
    /// once.
    func hasPaymentProgram(_ node: Node) -> Bool {
        hasProvider && payments != .own && (node.id == 1 || payments.isRealProvider && !isLocal)
    }

    /// Whether the provider's webhooks can go from the edge to a program on the same machine.
    var hasPaymentProgramAtEdge: Bool {
        payments.isRealProvider && edges.isEmpty && groupCount == 1
    }

    /// False only if this group copies a running group that has no `payment_provider`.
    var hasProvider: Bool { templateGroup == nil || templateGroup?.payments != nil }

    var isSimulated: Bool { hasProvider && payments == .simulated }

    private func configuration(of node: Node) -> String {
        let dataDirectory = isLocal ? "data" : "/var/lib/holdfast"
        // An edge may run beside any node. Proxies must be given as addresses, not names.
        let others = edges + (templateGroup?.trustedProxies ?? [])
        let proxies = ["127.0.0.1"] + nodes.map(\.host).filter(Self.isAddress) + others
        let trusted = proxies.reduce(into: [String]()) { list, proxy in
            let address = proxy.filter { !"[]".contains($0) }
            if !list.contains(address) { list.append(address) }
        }
        return """
            \(node.heading(by: "new-cluster"))
            {
                "cluster_id": "\(id)",
            \(groupSettings)\(node.ownSettings(dataDirectory: dataDirectory))
                // The first members; the same in every file.
                "members": [
            \(nodes.map(\.entry).joined())    ],
                "cluster_secret_file": "cluster-secret",

                // Nodes forward writes to the leader, so clients needn't reach every node.
                "leader_routing": "forward",

                // Edges that may name the client they forward for.
                "trusted_proxies": \(Self.list(trusted)),

            \(templateGroup?.sharedSettings ?? sharedSettings)\
            \(hasProvider ? providerSettings : "")}

            """
    }

    /// A single group needs no settings.
    private var groupSettings: String {
        groupCount == 1 ? "" : "    \"group\": \(group),\n    \"groups\": \(groupCount),\n"
    }

    private var sharedSettings: String {
        """
            // Digests of keys: `printf %s "$KEY" | sha256sum`.
            "api_keys": [
        \(keyLines)    ],

            // If true, buyers need no key. The built-in buyer's page depends on that.
            "open_sales": \(shop != nil),
            // The box office sells to groups.
            "seller_seats_per_hold_max": 100,
        \(mapSettings)\(watchSettings)\(shopSettings)
            // Rate limits. Those by address apply only to callers without a key.
            "limits": [
                { "calls": "holds", "by": "user", "quota": 100, "window_seconds": 300 },
                { "calls": "joins", "by": "user", "quota": 30, "window_seconds": 60 },
                { "calls": "joins", "by": "address", "quota": 1000, "window_seconds": 600 },
                { "calls": "wishes", "by": "user", "quota": 30, "window_seconds": 3600 },
                { "calls": "wishes", "by": "address", "quota": 300, "window_seconds": 21600 },
                { "calls": "resends", "by": "address", "quota": 30, "window_seconds": 3600 },
                { "calls": "payments", "by": "user", "quota": 10, "window_seconds": 600 },
                { "calls": "payments", "by": "address", "quota": 60, "window_seconds": 3600 },
                { "calls": "door", "by": "key", "quota": 30000, "window_seconds": 60 },
                { "calls": "back_office", "by": "key", "quota": 600, "window_seconds": 60 },
                { "calls": "orders", "by": "key", "quota": 360000, "window_seconds": 60 },
        \(shopLimits)    ],

        """
    }

    private var providerSettings: String {
        guard payments != .own else {
            return """

                    // Your shop takes the money, and commits with `paying` or `paid`.
                    "payment_provider": { "kind": "own" },

                """
        }
        return """

                "payment_provider": {
                    "kind": "\(payments.rawValue)",
                    "url": "http://\(paymentHost):\(paymentPort)",
                    "webhook_secret_file": "webhook-secret",
                },

            """
    }

    private var keyLines: String {
        var holders = [
            ("operations", keys.admin, "admin"), ("shop", keys.shop, "buyer"),
            ("seller", keys.seller, "seller"), ("backup", keys.backup, "operator"),
        ]
        if shop?.mailServer != nil { holders.append(("mail", mailKey, "seller")) }
        if let webhooks { holders.append(("webhooks", webhooks.key, "seller")) }
        return holders.map { Self.keyEntry(name: $0, key: $1, role: $2) + ",\n" }.joined()
    }

    /// An element of `api_keys`.
    package static func keyEntry(name: String, key: String, role: String) -> String {
        #"        { "name": "\#(name)", "sha256": "\#(digest(key))", "role": "\#(role)" }"#
    }

    private static func list(_ texts: [String]) -> String {
        "[" + texts.map { "\"\($0)\"" }.joined(separator: ", ") + "]"
    }

    private var mapSettings: String {
        guard !origins.isEmpty else { return "" }
        return """
                // These pages may show the map. Anybody may read it, so an edge can cache it.
                "cors_origins": \(Self.list(origins)),
                "open_reads": true,

            """
    }

    private var watchSettings: String {
        guard shop != nil || webhooks != nil else { return "" }
        let others = [shop?.mailServer.map { _ in "mail" }, webhooks.map { _ in "webhooks" }]
        return """
                // GET /health fails if one of these programs is silent.
                "watch": \(Self.list(["backup"] + others.compactMap { $0 })),

            """
    }

    private var shopSettings: String {
        guard let shop else { return "" }
        return """
                "sends_mail": \(shop.mailServer != nil),
                // Keeps the node's address out of the pages.
                "open_monitoring": false,
                // There is no other node to which nginx could turn in the meantime.
                "shutdown_delay_ms": 0,

            """
    }

    /// Extra rate limits by address for a public shop. Limits by user aren't enough, because a
    /// buyer without a key can choose a new `user_id` for each hold.
    private var shopLimits: String {
        guard shop != nil else { return "" }
        return """
                    { "calls": "holds", "by": "address", "quota": 200, "window_seconds": 60 },
                    { "calls": "commits", "by": "address", "quota": 200, "window_seconds": 60 },
                    { "calls": "queue", "by": "address", "quota": 1200, "window_seconds": 60 },
                    { "calls": "reads", "by": "address", "quota": 6000, "window_seconds": 60 },
                    { "calls": "unpaid_seats", "by": "address", "quota": 60, \
            "window_seconds": 7200 },

            """
    }

    /// Anyone who reaches the payment program can issue refunds, so it listens only on loopback if
    /// that is enough.
    private var paymentHost: String { payments == .simulated ? nodes[0].host : "127.0.0.1" }
    var paymentPort: Int { nodes[0].port + 1_999 }

    /// The payment program's arguments, in a file that both systemd and shells can read.
    private var paymentSettings: String {
        let folder = isLocal ? "node-1/holdfast-payments" : "/etc/holdfast-payments"
        let own =
            payments == .simulated
            ? "--dir \(isLocal ? "\(folder)/data" : "/var/lib/holdfast-payments")"
            : "--key-file \(folder)/key --webhook-secret-file \(folder)/provider-secret"
        let host = payments == .simulated ? nodes[0].listeningHost : paymentHost
        let share = groupCount > 1 && payments != .simulated ? " --groups \(groupCount)" : ""
        let targets =
            nodes.map { " --node \($0.url)" }.joined()
            + (returnURL.map { " --return-url \($0)" } ?? "")
            + (publishableKey.map { " --publishable-key \($0)" } ?? "")
        return """
            # Arguments of `holdfast-payments`; see `man holdfast-payments`.
            ARGUMENTS="\(payments.rawValue) --listen \(host):\(paymentPort) \(own) \
            --node-secret-file \(folder)/webhook-secret\(targets)\(share)"

            """
    }
}
