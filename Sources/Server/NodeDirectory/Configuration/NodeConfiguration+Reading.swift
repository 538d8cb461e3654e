import API
import HTTPProtocol
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import Raft
import SystemIO
import Telemetry
import Wire
import WriteAheadLog

/// Reads a node's configuration file. Each setting has one line, with its key, its allowed range,
/// and the property that stores it. A missing key keeps that property's default.
extension NodeConfiguration {
    /// The shortest secret, in bytes.
    static let secretBytesMin = 16
    /// A data directory has a node if it contains this file.
    package static let identityFileName = "identity"
    /// The keys' version is in a file beside the configuration, whose name gets this suffix. It
    /// isn't a setting, because earlier versions refuse unknown settings.
    package static let keysVersionSuffix = ".keys"

    /// Reads and validates a configuration file. The files that it names are opened read-only.
    package init(file: String) throws(ConfigurationError) {
        try self.init(file: file) { path throws(DiskError) in
            do throws(SystemError) {
                return try readFile(path)
            } catch {
                throw DiskError(operation: "open", path: path, errno: error.errno)
            }
        }
    }

    /// Parses JSON that may have `//` comments and trailing commas. `contents` supplies the bytes
    /// of the configuration file, and of the secret files that it names.
    package init(
        file path: String, contents: @escaping FileContents
    ) throws(ConfigurationError) {
        var root = try ConfigurationFile(path: path, contents: contents).root()
        file = path
        clusterID = ClusterID(try root.randomID("cluster_id"))
        let node = try root.nodeID()
        dataDirectory = try root.dataDirectory()
        httpListen = try root.address("http_listen", ports: 0...65_535)
        raftListen = try root.address("raft_listen", ports: 0...65_535)
        httpURL = try root.url("http_url")
        let members = try root.members()
        clusterSecret = try root.clusterSecret()
        otherClusterSecret = try root.optionalText("other_cluster_secret_file").map {
            path throws(ConfigurationError) in
            try root.secret("other_cluster_secret_file", at: path)
        }
        core = NodeCoreConfiguration(
            raft: RaftConfiguration(NodeInstance(node), bootstrap: .unknown))
        elections = ElectionTiming(core.raft)
        api = APIConfiguration(
            node: node, clusterID: clusterID.hex, members: members,
            stalenessMax: core.stalenessMax)
        try readCluster(&root)
        try readHolds(&root)
        try readPayments(&root)
        try readStorage(&root)
        try readHTTP(&root)
        try readCallers(&root)
        try root.finish()
        try check(root)
        deriveSettings()
        core.keys = InstalledKeys(
            version: Self.keysVersion(in: try? contents(path + Self.keysVersionSuffix)),
            fingerprints: api.keys.flatMap { key in
                [
                    InstalledKeys.fingerprint(of: key.digest),
                    InstalledKeys.fingerprint(of: key.digest, inRole: key.role.rawValue),
                ]
            })
    }

    /// Reads the number that `holdfast-install` gave to the keys. It is 0 without such a file.
    package static func keysVersion(in file: [UInt8]?) -> UInt32 {
        UInt32(String(decoding: file ?? [], as: UTF8.self).filter { !$0.isWhitespace }) ?? 0
    }

    // MARK: optional settings

    private mutating func readCluster(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        try root.read("group", 0...255, into: &api.group.rawValue)
        try root.read("groups", 1...256, into: &api.groupCount)
        try root.read("shards", 1...64, into: &api.shardCount)
        // A level below the program's own keeps a downgrade possible.
        try root.read(
            "feature_level_max",
            Int64(FeatureLevel.oldestWritten.rawValue)...Int64(FeatureLevel.current.rawValue),
            into: &core.featureLevel.rawValue)
        try root.read("heartbeat_ms", 10...1_000, .milliseconds, into: &elections.heartbeat)
        try root.read(
            "election_timeout_min_ms", 40...60_000, .milliseconds, into: &elections.timeoutMin)
        try root.read(
            "election_timeout_max_ms", 50...120_000, .milliseconds, into: &elections.timeoutMax)
        try root.read(
            "disconnect_timeout_ms", 10...120_000, .milliseconds, into: &elections.disconnect)
        let ticksPerSecond = 1_000 / NodeCoreConfiguration.tick.rawValue
        core.raft.doubtTicks =
            try root.limit("doubt_wait_seconds", 0...86_400).map { Int($0 * ticksPerSecond) }
            ?? .max
    }

    private mutating func readHolds(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        var ttl = try root.object("hold_ttl_seconds")
        try ttl.read("min", 1...86_400, into: &api.holdTTL.minSeconds)
        try ttl.read("default", 1...86_400, into: &api.holdTTL.defaultSeconds)
        try ttl.read("max", 1...86_400, into: &api.holdTTL.maxSeconds)
        try root.read(
            "replay_window_seconds", 60...604_800, into: &core.expiryStep.replayWindowSeconds)
        // The maximum is 6 GiB, because one shard can store 8 GiB of released and expired holds
        // (`EndedHolds`), and holds that are live now may still be added.
        try root.read(
            "ended_holds_bytes_max", 1_048_576...6_442_450_944, into: &core.endedHoldBytesMax)
        try root.read("seats_per_hold_max", 1...100, into: &api.seatsPerRequestMax)
        var sellersMax = api.seatsPerRequestMax
        try root.read("seller_seats_per_hold_max", 1...100, into: &sellersMax)
        if sellersMax != api.seatsPerRequestMax { api.sellerSeatsPerRequestMax = sellersMax }
        try ttl.finish()
        try root.read("archive_after_days", 0...36_500, .days, into: &core.retirement.archiveAge)
        if let days = try root.limit("history_days", 0...36_500) {
            core.retirement.purgeAge = .seconds(days * 86_400)
        }
        try root.read("staleness_max_ms", 50...600_000, .milliseconds, into: &core.stalenessMax)
        try root.read("seatmap_max_age_seconds", 5...15, into: &api.seatMapMaxAgeSeconds)
    }

    private mutating func readPayments(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        var provider = try root.object("payment_provider")
        payments.provider = try provider.requiredChoice("kind")
        try root.read("commit_patience_ms", 0...30_000, .milliseconds, into: &core.purchaseTimeout)
        try root.read("payment_calls_max", 1...16_384, into: &payments.callsMax)
        try root.read("payment_deadline_seconds", 1...3_600, .seconds, into: &core.paymentDeadline)
        try root.read(
            "payment_action_seconds", 60...3_600, .seconds, into: &core.paymentActionTimeout)
        try root.read(
            "seller_payment_seconds", 60...2_592_000, .seconds, into: &core.sellerPaymentTimeout)
        try root.read("changes_days", 1...365, .days, into: &core.feedAge)
        switch payments.provider {
        // With `own`, a payment program is optional. Without one, the secret's key is read and
        // ignored, because `finish` rejects every key that wasn't read.
        case .own where try provider.optionalText("url") == nil:
            _ = try provider.optionalText("webhook_secret_file")
        case .simulated, .stripe, .razorpay, .own:
            payments.url = try provider.outboundURL("url")
            payments.webhookSecret = try provider.secretFile("webhook_secret_file")
        case .nobody:
            // These keys may remain in a file in which only the kind was changed.
            for key in ["url", "webhook_secret_file"] { _ = try provider.optionalText(key) }
        }
        try provider.finish()
    }

    private mutating func readStorage(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        try root.read("queue_depth_max", 16...1_048_576, into: &core.queueDepthMax)
        try root.read(
            "write_behind_depth_max", 1_000...10_000_000, into: &core.writeBehindRowsMax)
        try root.read(
            "uncommitted_bytes_max", 1_048_576...1_073_741_824,
            into: &core.raft.uncommittedBytesMax)
        try root.read("log_segment_bytes", 65_536...1_073_741_824, into: &log.segmentBytes)
        try root.read("log_bytes_max", 1_048_576...1_099_511_627_776, into: &logBytesMax)
        try root.read("log_retention_seconds", 0...604_800, .seconds, into: &core.logRetention)
        try root.read("disk_free_bytes_min", 0...1_099_511_627_776, into: &diskFreeBytesMin)
        memoryBytesMax = try root.number("memory_bytes_max", 16_777_216...1 << 50).map { Int($0) }
        try root.read(
            "snapshot_bytes_per_second_max", 65_536...10_737_418_240,
            into: &snapshotBytesPerSecondMax)
    }

    private mutating func readHTTP(
        _ root: inout ConfigurationObject
    ) throws(ConfigurationError) {
        httpLoops = Self.httpLoops(processors: usableProcessorCount, memoryBytes: memoryLimit)
        try root.read("http_loops", 0...64, into: &httpLoops)
        try root.read("http_connections_max", 16...1_000_000, into: &server.connectionsMax)
        try root.read(
            "stream_bytes_per_second_max", 65_536...10_737_418_240,
            into: &streamBytesPerSecondMax)
        try root.read("header_bytes_max", 1_024...65_535, into: &server.http.headBytesMax)
        try root.read("url_bytes_max", 256...65_535, into: &server.http.targetBytesMax)
        try root.read("body_bytes_max", 1_024...16_777_216, into: &api.bodyBytesMax)
        try root.read("import_bytes_max", 65_536...268_435_456, into: &api.venueBodyBytesMax)
        try root.read(
            "request_timeout_ms", 100...300_000, .milliseconds, into: &server.requestTimeout)
        try root.read(
            "idle_timeout_ms", 1_000...3_600_000, .milliseconds, into: &server.idleTimeout)
        try root.read("shutdown_delay_ms", 0...600_000, .milliseconds, into: &shutdownDelay)
        try root.read("leader_routing", into: &api.leaderRouting)
        try root.read("open_sales", into: &api.openSales)
        try root.read("open_reads", into: &api.openReads)
        try root.read("sends_mail", into: &api.sendsMail)
        api.watched = try root.texts("watch").map { watchedName throws(ConfigurationError) in
            guard let program = WatchedProgram(rawValue: watchedName) else {
                throw root.error(
                    "watch", .badForm(expected: "a list of backup, mail, webhooks or offsite"))
            }
            return program
        }
        try root.read("open_monitoring", into: &api.openMonitoring)
        try root.read("may_be_killed", into: &api.mayBeKilled)
        api.keys = try root.apiKeys()
        try root.read("log_level", into: &logLevel)
        try root.read("request_log", into: &requestLog)
    }

    // MARK: derived settings

    private mutating func deriveSettings() {
        core.raft = raft
        core.group = group
        core.settingDigests = settingDigests
        core.freeBytesMin = diskFreeBytesMin
        core.paymentProvider = payments.provider.rawValue
        api.paymentProvider = payments.provider.rawValue
        core.hasPaymentProgram = payments.url != nil
        // Razorpay's buyers pay in the provider's own window.
        core.paysInWindow = payments.provider == .razorpay
        core.writeBehindRowsEarly = min(core.writeBehindRowsEarly, core.writeBehindRowsMax / 2)
        core.freshnessInterval = min(
            core.freshnessInterval, Milliseconds(core.stalenessMax.rawValue / 4))
        api.stalenessMax = core.stalenessMax
        api.forwardedBytesMax = ForwardSender.bodyBytesMax
        // With `own`, webhooks of a former provider may still arrive. The file doesn't say which
        // provider that was, so the secret is accepted for each of them.
        let senders =
            payments.provider == .own ? [.simulated, .stripe, .razorpay] : [payments.provider]
        api.webhookSecrets = (payments.webhookSecret?.saved.readings ?? []).flatMap { secret in
            senders.map { WebhookSecret(provider: $0.rawValue, secret: secret) }
        }
        server.http.bodyBytesMax = api.bodyBytesMax
    }

    /// The Raft configuration. Raft counts time in ticks, so each duration is rounded down to whole
    /// ticks, but to at least one.
    private var raft: RaftConfiguration {
        func ticks(_ span: Milliseconds) -> Int {
            max(1, Int(span.rawValue / NodeCoreConfiguration.tick.rawValue))
        }
        do {
            let contacts = members.map {
                ($0.id, Contact(raftAddress: $0.raftAddress, httpURL: $0.httpURL))
            }
            var raft = RaftConfiguration(
                NodeInstance(nodeID),
                bootstrap: try .bootstrap(Dictionary(uniqueKeysWithValues: contacts)))
            raft.heartbeatTicks = ticks(elections.heartbeat)
            raft.electionTicksMin = ticks(elections.timeoutMin)
            raft.electionTicksMax = ticks(elections.timeoutMax)
            raft.disconnectTicks = ticks(elections.disconnect)
            raft.uncommittedBytesMax = core.raft.uncommittedBytesMax
            raft.doubtTicks = core.raft.doubtTicks
            try raft.validate()
            return raft
        } catch {
            invariantFailure("INV-73: a checked configuration can't work: \(error)")
        }
    }
}

extension ElectionTiming {
    fileprivate init(_ raft: RaftConfiguration) {
        func span(_ ticks: Int) -> Milliseconds {
            Milliseconds(Int64(ticks) * NodeCoreConfiguration.tick.rawValue)
        }
        heartbeat = span(raft.heartbeatTicks)
        timeoutMin = span(raft.electionTicksMin)
        timeoutMax = span(raft.electionTicksMax)
        disconnect = span(raft.disconnectTicks)
    }
}

extension ConfigurationObject {
    fileprivate mutating func nodeID() throws(ConfigurationError) -> NodeID {
        guard let id = try number("node_id", 1...65_535) else { throw error("node_id", .missing) }
        return NodeID(UInt16(id))
    }

    /// Reads a limit of time. Nil if it is missing, or "forever".
    fileprivate mutating func limit(
        _ key: String, _ range: ClosedRange<Int64>
    ) throws(ConfigurationError) -> Int64? {
        // Reading the key twice would list it twice among the known ones.
        var copy = self
        guard let text = try? copy.optionalText(key) else { return try number(key, range) }
        self = copy
        guard text == "forever" else {
            throw error(key, .wrongType(expected: "a whole number, or \"forever\""))
        }
        return nil
    }

    /// Reads `data_dir`, without surrounding spaces. Version 0.1 took such spaces as part of the
    /// folder's name, so they are kept if that folder has a node.
    fileprivate mutating func dataDirectory() throws(ConfigurationError) -> String {
        let text = try text("data_dir")
        let untrimmedPath = file.resolve(text)
        var name = text.unicodeScalars[...]
        while name.last?.isBlank == true { name.removeLast() }
        name = name.drop(while: \.isBlank)
        let needsNoTrimming = name.isEmpty || name.count == text.unicodeScalars.count
        let identity = "\(untrimmedPath)/\(NodeConfiguration.identityFileName)"
        if needsNoTrimming { return untrimmedPath }
        let untrimmedPathHasNode = (try? file.contents(identity)) != nil
        if untrimmedPathHasNode { return untrimmedPath }
        return file.resolve(String(name))
    }

    fileprivate mutating func members() throws(ConfigurationError) -> [MemberAddress] {
        var members: [MemberAddress] = []
        for var object in try objects("members") {
            let id = try object.nodeID()
            let raftAddress = try object.address("raft_address", ports: 1...65_535)
            members.append(
                MemberAddress(
                    id: id, httpURL: try object.url("http_url"), raftAddress: raftAddress))
            try object.finish()
        }
        return members
    }

    /// Takes either the secret itself or a file that holds it, but not both.
    fileprivate mutating func clusterSecret() throws(ConfigurationError) -> ConfiguredSecret {
        let text = try optionalText("cluster_secret")
        guard let path = try optionalText("cluster_secret_file") else {
            guard let text else { throw error("cluster_secret_file", .missing) }
            let secret = SavedSecret(
                quoted: text, textBytesMin: NodeConfiguration.secretBytesMin)
            return try checkedSecret("cluster_secret", secret, in: file.path)
        }
        guard text == nil else {
            throw error(
                "cluster_secret_file",
                .inconsistent("set either cluster_secret or cluster_secret_file, not both"))
        }
        return try secret("cluster_secret_file", at: path)
    }

    fileprivate mutating func apiKeys() throws(ConfigurationError) -> [APIKey] {
        var keys: [APIKey] = []
        for var object in try objects("api_keys") {
            keys.append(
                APIKey(
                    name: try object.text("name"), digest: try object.digest("sha256"),
                    role: try object.requiredChoice("role")))
            try object.finish()
        }
        return keys
    }
}
