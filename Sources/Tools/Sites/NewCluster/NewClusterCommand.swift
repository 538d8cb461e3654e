import API
package import CommandSupport
import HTTPProtocol
import NodeDirectory
import Primitives
import SystemIO

/// `holdfast new-cluster`, which writes the configurations, secrets and keys of a new cluster. This
/// file has its help, and validates its options.
package enum NewClusterCommand {
    private static let description = """
        Generates the cluster's id, secrets and keys, and writes a folder for each node and one for
        the backup program. You copy each to /etc on its machine. Then the command prints the next
        steps. It starts nothing.

        HOST is the address or name at which the other nodes reach this one. Each node also uses
        PORT + 1000, for the other nodes. Three nodes survive the loss of one, five the loss of two.
        For a further node of a running cluster, use `holdfast new-node`.

        With --shop, it writes everything for a public shop on one machine: a node that sells to
        anybody, payments, mail, the backup, and an nginx site with the pages. `holdfast-install`
        then starts all of it, with HTTPS.

        DIR/admin-key is for operators and organizers (`--key-file`), DIR/shop-key for the shop's
        servers, and DIR/seller-key for your own checkout, a box office, and programs that follow
        `GET /changes`. DIR has the only copy of these keys, so keep it safe.
        """

    private static let parameters: [Parameter] = [
        .option("--node HOST[:PORT]", "a node's address. Repeat for each").repeatable,
        .option("--shop DOMAIN", "the shop's public name, such as tickets.example.org"),
        .option(
            "--smtp ACCOUNT",
            "with --shop: your mail provider, as USER@HOST or USER@HOST:PORT. The default port is",
            "587. Leave out USER@ if the server needs no login. Without this option, buyers get",
            "no mail"),
        .option(
            "--from ADDRESS",
            "with --smtp: the sender, such as \"Globe <tickets@globe.example>\". The default is",
            "tickets@DOMAIN"),
        .option("--dir DIR", "folder to create, holdfast-cluster by default. It must not exist")
            .repeatable,
        .option(
            "--payments WORD",
            "who takes the money. `own` is your shop or box office. With `simulated`, every card",
            "works and no money moves. It is the default only for a trial on one machine. With",
            "--kubernetes, the overlay has the default"
        ).repeatable.choices(["own", "stripe", "razorpay", "simulated"]),
        .option(
            "--publishable-key KEY",
            "for Stripe: pk_live_…, with which the pages show Stripe's form"),
        .option(
            "--return-url URL",
            "for Stripe: your shop's public address, to which banks send buyers back"),
        .option(
            "--domain DOMAIN",
            "the cluster's public name. DIR/edge gets an nginx site for it, and `holdfast-install",
            "DIR` sets up all machines, with HTTPS"),
        .option(
            "--inside ADDRESS",
            "with --domain or --shop: the address or network of your shop's servers, as the edge",
            "sees it. The edge never limits them. Repeat for each"
        ).repeatable,
        .option(
            "--origin URL",
            "a site that may show the seat map, such as https://shop.example.org. Anybody can",
            "then read maps. Repeat for each site"
        ).repeatable,
        .option(
            "--webhooks URL",
            "your shop's receiver. DIR/webhooks gets the files of the service holdfast-webhooks,",
            "and DIR/hook-secret is for your shop. /health then fails unless the webhooks and the",
            "backup run"),
        .option(
            "--at-once N",
            "with --webhooks: how many deliveries your receiver can take at the same time. The",
            "default is 1"),
        .option(
            "--edge ADDRESS",
            "your proxy in front of the nodes, such as nginx. Nodes trust the client address that",
            "it reports. Repeat for each proxy that doesn't run on a --node"
        ).repeatable,
        .option(
            "--groups N",
            "divide the nodes, in their order, into N groups of the same size. Each is a cluster",
            "with a leader of its own. DIR/edge gets the files with which nginx or HAProxy",
            "chooses between them"),
        .option(
            "--beside FILE",
            "add the nodes as a new group to those that run. FILE is the node.json of a running",
            "node. Repeat for each group. The new group gets the keys and settings of group 0.",
            "With --kubernetes, FILE is its kubernetes.yaml"
        ).repeatable,
        .option("--kubernetes", "write a ConfigMap and a Secret for cluster-configs/kubernetes"),
    ]

    package static var command: Subcommand {
        Subcommand(
            "new-cluster", "write the configurations, secrets and keys of a new cluster",
            forms: [
                "--node HOST[:PORT]... --payments WORD [OPTIONS]",
                "--shop DOMAIN --payments WORD [OPTIONS]",
                "--kubernetes [--payments WORD | --beside FILE] [--dir DIR]",
            ], description: description, parameters: parameters,
            examples: [
                "holdfast new-cluster --payments own --node alpha --node beta --node gamma",
                "holdfast new-cluster --shop tickets.example.org --payments own",
            ]
        ) { arguments in
            let groups = try NewGroups(arguments)
            let folder = try NewFolder(
                arguments.value("--dir")?.withoutTrailingSlashes ?? NewFolder.defaultPath)
            try folder.write(groups.keyFiles)
            // The remaining files are readable by their Unix group, because the node needs that
            // once they are in /etc. Until then, the folder's mode hides them.
            FileSystem.makeNewFilesGroupReadable()
            try folder.write(groups.files)
            writeToStandardOutput(groups.nextSteps(in: folder.path))
            if groups.groups[0].leavesPaymentsToOverlay {
                writeToStandardError("warning: \(NewCluster.overlayWarning).\n")
            } else if groups.groups[0].isSimulated {
                writeToStandardError(
                    "warning: \(PaymentProviderKind.simulationWarning). To sell, use --payments "
                        + "own, stripe or razorpay.\n")
            }
            return ExitCode.success
        }
    }
}

extension NewCluster {
    private static let nodesMax = 7

    /// The cluster that the options of `holdfast new-cluster` describe. Without nodes, it is for
    /// Kubernetes. It has the nodes of all new groups, and `NewGroups` divides it.
    init(
        _ arguments: ParsedArguments, groups: Int = 1, model: RunningGroup? = nil
    ) throws(CommandError) {
        let site = try NewSite(arguments)
        let shop = try NewShop(arguments, site: site)
        if shop != nil { try Self.checkShopOptions(arguments) }
        var nodes: [Node] = []
        for text in shop == nil ? arguments.values("--node") : ["127.0.0.1"] {
            guard let node = Node(text, id: nodes.count + 1) else {
                throw .misused("--node must be HOST or HOST:PORT, not \(text)")
            }
            // Each node also uses its port + 1000, for Raft.
            let isTaken = nodes.contains { other in
                other.host == node.host && [0, 1_000].contains(abs(other.port - node.port))
            }
            guard !isTaken else { throw .misused("\(text) uses a port of another node") }
            nodes.append(node)
        }
        // Exactly one of `--kubernetes` and a list of nodes is required.
        guard arguments.has("--kubernetes") == nodes.isEmpty, nodes.count <= Self.nodesMax * groups
        else { throw .misused("--node is required, 1 to \(Self.nodesMax) times, or else --shop") }
        let provider = model?.payments?.rawValue ?? arguments.value("--payments") ?? "simulated"
        guard let payments = Payments(rawValue: provider) else {
            throw .misused("--payments must be own, stripe, razorpay or simulated")
        }
        let edges = arguments.values("--edge")
        if let edge = edges.first(where: { !Self.isAddress($0) }) {
            throw .misused("--edge must be an address, not \(edge)")
        }
        let returnURL = arguments.value("--return-url")
        // The URL will be written between double quotes in a file that a shell reads.
        if let url = returnURL,
            HTTPURL(url) == nil || url.contains(where: "\"$`\\ ".contains) || payments != .stripe
        {
            throw .misused("--return-url must be an http or https URL, and needs --payments stripe")
        }
        let publishableKey = arguments.value("--publishable-key")
        if let key = publishableKey,
            !key.hasPrefix("pk_") || !NewShop.isSafeInQuotes(key) || key.contains(" ")
                || payments != .stripe
        {
            throw .misused("--publishable-key must begin with pk_, and needs --payments stripe")
        }
        self.init(nodes: nodes, payments: payments, edges: edges)
        self.returnURL = returnURL ?? (payments == .stripe ? shop.map { $0.url + "/" } : nil)
        self.publishableKey = publishableKey
        self.shop = shop
        self.site = site
        self.templateGroup = model
        leavesPaymentsToOverlay =
            nodes.isEmpty && model == nil && arguments.value("--payments") == nil
        try readCheckoutOptions(arguments)
    }

    /// The options for a shop that has its own pages and checkout.
    private mutating func readCheckoutOptions(_ arguments: ParsedArguments) throws(CommandError) {
        guard !nodes.isEmpty || !arguments.hasAny(["--domain", "--origin", "--webhooks"]) else {
            throw .misused("--kubernetes can't be combined with --domain, --origin or --webhooks")
        }
        // A public cluster must not give its tickets away by default.
        guard site == nil || arguments.value("--payments") != nil else {
            throw .misused(
                "--domain needs --payments own, stripe or razorpay, or simulated for a trial")
        }
        let isOnOneMachine = Set(nodes.map(\.host)).count <= 1
        guard isOnOneMachine || templateGroup != nil || arguments.value("--payments") != nil else {
            throw .misused(
                "nodes on several machines need --payments own, stripe or razorpay, or simulated "
                    + "for a trial")
        }
        origins = arguments.values("--origin")
        if let text = origins.first(where: { WebOrigin($0) == nil || !NewShop.isSafeInQuotes($0) })
        {
            throw .misused(
                "--origin must be like https://shop.example.org, in lower case and without a "
                    + "path, not \(text)")
        }
        webhooks = try NewWebhooks(arguments)
    }

    private static func checkShopOptions(_ arguments: ParsedArguments) throws(CommandError) {
        guard !arguments.hasAny(["--node", "--edge", "--domain"]), !arguments.has("--kubernetes")
        else {
            throw .misused("--shop can't be combined with --node, --edge, --domain or --kubernetes")
        }
        // A public shop must not give its tickets away by default.
        guard let payments = arguments.value("--payments") else {
            throw .misused(
                "--shop needs --payments stripe, razorpay or own, or simulated for a trial")
        }
        guard payments != "stripe" || arguments.value("--publishable-key") != nil else {
            throw .misused("a shop with Stripe needs --publishable-key, or nobody can pay")
        }
    }
}

/// A folder for configurations and secrets, which only its owner can read.
struct NewFolder {
    static let defaultPath = "holdfast-cluster"

    let path: String

    /// Creates the folder. Throws if it exists, because it may hold the only copy of some keys.
    init(_ path: String) throws {
        guard !FileSystem.exists(path) else {
            throw CommandError(
                "\(path) already exists, and its keys are never overwritten; choose another "
                    + "folder with --dir, or delete this one if nothing needs it")
        }
        FileSystem.makeNewFilesOwnerOnly()
        var disk = PosixDisk()
        try disk.makeDirectory(path)
        self.path = path
    }

    func write(_ files: [NewCluster.File]) throws {
        for file in files { try write(Array(file.text.utf8), to: file.path) }
    }

    func write(_ bytes: [UInt8], to file: String) throws {
        let parts = "\(path)/\(file)".split(separator: "/", omittingEmptySubsequences: false)
        let folder = parts.dropLast().joined(separator: "/")
        var disk = PosixDisk()
        try disk.makeDirectory(folder)
        try disk.writeFile(String(parts.last ?? ""), in: folder, bytes)
    }
}
