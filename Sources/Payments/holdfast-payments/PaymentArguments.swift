import CommandSupport
import HTTPConnections
import HTTPProtocol
import PaymentPrograms
import PaymentGateway
import PaymentProviders
import Primitives
import SystemIO

/// The arguments of `holdfast-payments stripe` or `holdfast-payments razorpay`.
struct PaymentArguments {
    /// The provider's name in the nodes' configuration, and in the path for its notices.
    enum Kind: String {
        case stripe
        case razorpay

        var providerURL: String {
            switch self {
            case .stripe: StripeAdapter.url
            case .razorpay: RazorpayAdapter.url
            }
        }
    }

    let kind: Kind
    /// Whether the program only tries the account, and so needs nothing but its key.
    let isCheck: Bool
    let isRehearsal: Bool
    /// The addresses to listen on. One host name may resolve to several.
    let listen: [SocketAddress]
    let nodeSecretFile: String?
    let nodes: [ServerURL]
    let keyFile: String
    let webhookSecretFile: String?
    let providerURL: String
    let returnURL: String
    /// Nil for the provider's default limit.
    let callsPerSecond: Int?
    let callsAtOnce: Int?
    /// How many groups (separate clusters) share the account's limits.
    let groupCount: Int
    let methods: StripeAdapter.Methods
    let publishableKey: String?
    let statementSuffix: String?
    /// Settings that are accepted, but probably fail for buyers.
    private(set) var warnings: [String] = []

    static let parameters: [Parameter] = [
        .option(
            "--listen HOST:PORT",
            "address for the nodes, and for the provider's webhooks at POST /webhooks. The nodes'",
            "calls need no key, so let only /webhooks be reached from outside"),
        .nodeSecretFile,
        .node,
        .option("--key-file FILE", "file with the API key; KEY_ID:KEY_SECRET for Razorpay"),
        .option(
            "--webhook-secret-file FILE",
            "file with the secret that signs the provider's webhooks. While you change the",
            "secret, put each one on its own line"),
        .option("--provider-url URL", "address to use instead of the provider's own, for tests"),
        .option(
            "--return-url URL",
            "where buyers return from their bank's page, by default the first node"),
        .option(
            "--calls-per-second N",
            "the provider's limit for one kind of call, 25 by default. The total for all kinds is",
            "four times as high, or the same in Stripe's sandbox. Programs for one account share",
            "the limit"),
        .option(
            "--calls-at-once N",
            "most calls in progress, 50 by default, and more in proportion to --calls-per-second"),
        .option(
            "--groups N",
            "how many groups share the account. This program then keeps to one group's share of",
            "both limits"),
        .option(
            "--check",
            "don't serve. Try the key and its permissions without moving money, and exit with 0",
            "or say what is wrong"),
        .option(
            "--rehearse",
            "don't serve. With a test key, play every flow that needs no browser, and print each",
            "difference from what Holdfast expects"),
    ]
    static let stripeParameters: [Parameter] = [
        .option(
            "--payment-methods WHICH",
            "`automatic`, the default, offers the methods enabled in the account's dashboard;",
            "`card` offers only cards"
        ).choices(["automatic", "card"]),
        .option("--publishable-key KEY", "lets the buyers' pages show Stripe's payment form"),
        .option("--statement-suffix TEXT", "text after the account's name on card statements"),
    ]

    init(_ kind: Kind, _ arguments: ParsedArguments) throws(UsageError) {
        self.kind = kind
        let isCheck = arguments.has("--check") || arguments.has("--rehearse")
        self.isCheck = isCheck
        isRehearsal = arguments.has("--rehearse")
        func requiredUnlessChecking(_ option: String) throws(UsageError) -> String? {
            isCheck ? arguments.value(option) : try arguments.required(option)
        }
        listen =
            isCheck && arguments.value("--listen") == nil ? [] : try arguments.addresses("--listen")
        nodeSecretFile = try requiredUnlessChecking("--node-secret-file")
        nodes = try arguments.webhookURLs("--node", path: "/payments/webhooks/\(kind.rawValue)")
        // The first node is the default return URL. A check needs no node, so it uses a
        // placeholder.
        guard
            let firstNode = arguments.values("--node").first
                ?? (isCheck ? "https://example.com" : nil)
        else {
            throw UsageError("--node: missing")
        }
        keyFile = try arguments.required("--key-file")
        webhookSecretFile = try requiredUnlessChecking("--webhook-secret-file")
        providerURL = try Self.url("--provider-url", arguments, else: kind.providerURL)
            .withoutTrailingSlashes
        returnURL = try Self.url("--return-url", arguments, else: firstNode)
        callsPerSecond = try arguments.integer("--calls-per-second", in: CallLimits.range)
        callsAtOnce = try arguments.integer("--calls-at-once", in: CallLimits.range)
        groupCount = try arguments.integer("--groups", in: 1...256) ?? 1
        let methodsName = arguments.value("--payment-methods") ?? "automatic"
        guard let methods = StripeAdapter.Methods(rawValue: methodsName) else {
            throw UsageError("--payment-methods: must be automatic or card, not \(methodsName)")
        }
        self.methods = methods
        publishableKey = arguments.value("--publishable-key")
        // The error omits the value, which may be a secret key.
        guard publishableKey?.hasPrefix("pk_") ?? true else {
            throw UsageError("--publishable-key: must begin with pk_")
        }
        statementSuffix = arguments.value("--statement-suffix")
        guard statementSuffix.map(Self.isSuffix) ?? true else {
            throw UsageError(
                "--statement-suffix: must have at most 22 characters, at least one letter, and "
                    + "none of < > \\ ' \" *")
        }
        if kind == .stripe, arguments.value("--return-url") == nil {
            warnings.append("without --return-url, banks send buyers back to \(returnURL)")
        }
        // A statement has 22 characters: the account's prefix of 2 to 10, then `* `, then the
        // suffix.
        if let length = statementSuffix?.count, length > 10 {
            warnings.append(
                "--statement-suffix only fits if the account's prefix has at most "
                    + "\(max(0, 20 - length)) characters")
        }
    }

    /// Whether the text follows Stripe's rules for card statements
    /// (docs.stripe.com/get-started/account/statement-descriptors).
    private static func isSuffix(_ text: String) -> Bool {
        text.utf8.count <= 22 && text.contains(where: \.isLetter)
            && text.utf8.allSatisfy { (0x20...0x7E).contains($0) }
            && !text.contains { "<>\\'\"*".contains($0) }
    }

    private static func url(
        _ flag: String, _ arguments: ParsedArguments, else other: String
    ) throws(UsageError) -> String {
        guard let text = arguments.value(flag) else { return other }
        guard HTTPURL(text) != nil else {
            throw UsageError("\(flag): \(text): not an http or https URL")
        }
        return text
    }

    /// Reads the files with the API key and the secrets. Errors never show their contents.
    func configuration() throws -> GatewayConfiguration {
        let key = try line(keyFile, "the API key")
        let secrets = try webhookSecretFile.map(lines) ?? []
        if let webhookSecretFile, secrets.isEmpty {
            throw UsageError("\(webhookSecretFile) must contain the webhook secret")
        }
        let adapter: any ProviderAdapter
        switch kind {
        case .stripe:
            // The publishable key and the API key must both be live, or both be test keys.
            let isLive = key.contains("_live_")
            if let publishableKey, publishableKey.hasPrefix("pk_live_") != isLive {
                throw UsageError(
                    "--publishable-key: must be for the same mode as the key in \(keyFile)"
                )
            }
            adapter = StripeAdapter(
                key: key, webhookSecrets: secrets, returnURL: returnURL, methods: methods,
                statementSuffix: statementSuffix, publishableKey: publishableKey)
        case .razorpay:
            let parts = key.split(separator: ":", maxSplits: 1).map(String.init)
            guard parts.count == 2 else {
                throw UsageError("\(keyFile) must contain KEY_ID:KEY_SECRET")
            }
            adapter = RazorpayAdapter(
                keyID: parts[0], keySecret: parts[1], webhookSecrets: secrets)
        }
        var configuration = GatewayConfiguration(
            listen: listen, adapter: adapter, providerURL: providerURL, nodes: nodes,
            nodeSecret: try nodeSecretFile.map { try readSecret($0) } ?? SavedSecret(file: []))
        let whole = CallLimits(
            adapter, operationsPerSecond: callsPerSecond, callsAtOnce: callsAtOnce)
        guard let share = whole.divided(by: groupCount) else {
            throw UsageError(
                "--groups: each group needs \(CallLimits.range.lowerBound) calls per second. Have "
                    + "the account's limit raised, and pass it with --calls-per-second")
        }
        configuration.limits = share
        return configuration
    }

    /// The file's only line.
    /// - Parameter content: what the file should contain, for the error message.
    private func line(_ path: String, _ content: String) throws -> String {
        let found = try lines(path)
        guard found.count == 1, let text = String(validating: found[0], as: UTF8.self),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else { throw UsageError("\(path) must contain \(content) on one line without spaces") }
        return text
    }

    /// The file's non-empty lines, trimmed.
    private func lines(_ path: String) throws -> [[UInt8]] {
        let text = try readFile(path).textOfSecret ?? []
        return text.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }.compactMap {
            let isBlank = { (byte: UInt8) in byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t")
            }
            guard let end = $0.lastIndex(where: { !isBlank($0) }) else { return nil }
            return Array($0[...end].drop(while: isBlank))
        }
    }
}
