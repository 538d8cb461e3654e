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
    /// All addresses of one name.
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
    /// How many groups share the account's limits.
    let groupCount: Int
    let methods: StripeAdapter.Methods
    let publishableKey: String?
    let statementSuffix: String?
    /// Settings that are accepted, but probably fail for buyers.
    private(set) var warnings: [String] = []

    private static let options: Set = [
        "--listen", "--node-secret-file", "--key-file", "--webhook-secret-file",
        "--provider-url", "--return-url", "--calls-per-second", "--calls-at-once", "--groups",
    ]
    private static let stripeOptions: Set = [
        "--payment-methods", "--publishable-key", "--statement-suffix",
    ]

    init(_ kind: Kind, _ arguments: [String]) throws(UsageError) {
        self.kind = kind
        let words = try ParsedArguments(
            arguments,
            CommandSyntax(
                options: kind == .stripe ? Self.options.union(Self.stripeOptions) : Self.options,
                repeatable: ["--node"], flags: ["--check", "--rehearse"]))
        let isCheck = words.has("--check") || words.has("--rehearse")
        (self.isCheck, isRehearsal) = (isCheck, words.has("--rehearse"))
        func toServe(_ option: String) throws(UsageError) -> String? {
            isCheck ? words.value(option) : try words.needed(option)
        }
        listen = isCheck && words.value("--listen") == nil ? [] : try words.addresses("--listen")
        nodeSecretFile = try toServe("--node-secret-file")
        nodes = try words.webhookURLs("--node", path: "/payments/webhooks/\(kind.rawValue)")
        guard
            let firstNode = words.values("--node").first ?? (isCheck ? "https://example.com" : nil)
        else {
            throw UsageError("--node: missing")
        }
        keyFile = try words.needed("--key-file")
        webhookSecretFile = try toServe("--webhook-secret-file")
        providerURL = try Self.url("--provider-url", words, else: kind.providerURL)
            .withoutTrailingSlashes
        returnURL = try Self.url("--return-url", words, else: firstNode)
        callsPerSecond = try words.integer("--calls-per-second", in: CallLimits.range)
        callsAtOnce = try words.integer("--calls-at-once", in: CallLimits.range)
        groupCount = try words.integer("--groups", in: 1...256) ?? 1
        let word = words.value("--payment-methods") ?? "automatic"
        guard let methods = StripeAdapter.Methods(rawValue: word) else {
            throw UsageError("--payment-methods: must be automatic or card, not \(word)")
        }
        self.methods = methods
        publishableKey = words.value("--publishable-key")
        // The error omits the value, which may be a secret key.
        guard publishableKey?.hasPrefix("pk_") ?? true else {
            throw UsageError("--publishable-key: must begin with pk_")
        }
        statementSuffix = words.value("--statement-suffix")
        guard statementSuffix.map(Self.isSuffix) ?? true else {
            throw UsageError(
                "--statement-suffix: must have at most 22 characters, at least one letter, and "
                    + "none of < > \\ ' \" *")
        }
        if kind == .stripe, words.value("--return-url") == nil {
            warnings.append("without --return-url, banks send buyers back to \(returnURL)")
        }
        // The account's prefix has 2 to 10 characters, and `* ` follows it.
        if let length = statementSuffix?.count, length > 10 {
            warnings.append(
                "--statement-suffix only fits if the account's prefix has at most "
                    + "\(max(0, 20 - length)) characters")
        }
    }

    /// docs.stripe.com/get-started/account/statement-descriptors.
    private static func isSuffix(_ text: String) -> Bool {
        text.utf8.count <= 22 && text.contains(where: \.isLetter)
            && text.utf8.allSatisfy { (0x20...0x7E).contains($0) }
            && !text.contains { "<>\\'\"*".contains($0) }
    }

    private static func url(
        _ flag: String, _ words: ParsedArguments, else other: String
    ) throws(UsageError) -> String {
        guard let text = words.value(flag) else { return other }
        guard HTTPURL(text) != nil else {
            throw UsageError("\(flag): \(text): not an http or https URL")
        }
        return text
    }

    /// Reads the files. Errors never show their contents.
    func configuration() throws -> GatewayConfiguration {
        let key = try line(keyFile, "the API key")
        let secrets = try webhookSecretFile.map(lines) ?? []
        if let webhookSecretFile, secrets.isEmpty {
            throw UsageError("\(webhookSecretFile) must contain the webhook secret")
        }
        let adapter: any ProviderAdapter
        switch kind {
        case .stripe:
            guard publishableKey.map({ $0.hasPrefix("pk_live_") == key.contains("_live_") }) ?? true
            else {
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

    private func line(_ path: String, _ content: String) throws -> String {
        let found = try lines(path)
        guard found.count == 1, let text = String(validating: found[0], as: UTF8.self),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else { throw UsageError("\(path) must contain \(content) on one line without spaces") }
        return text
    }

    /// The file's non-empty lines, trimmed.
    private func lines(_ path: String) throws -> [[UInt8]] {
        let text = try readFile(path).decodedText ?? []
        return text.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }.compactMap {
            let isBlank = { (byte: UInt8) in byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t")
            }
            guard let end = $0.lastIndex(where: { !isBlank($0) }) else { return nil }
            return Array($0[...end].drop(while: isBlank))
        }
    }
}
