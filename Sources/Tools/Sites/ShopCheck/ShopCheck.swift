import API
import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// The checks of `holdfast check-shop`. Each returns a sentence about what it has found to be true,
/// or throws an error that describes the problem and its fix.
struct ShopCheck {
    typealias Answer = ClusterClient.Answer

    let directory: String
    /// The nodes' URLs. They come from the cluster's folder, and not from a node's list of members.
    /// Anybody with an operator's API key can change that list, and would then receive the keys
    /// that these checks send.
    let memberURLs: [String]
    /// Why each node that is down hasn't answered, by its URL. No check waits for it again.
    private(set) var outages: [String: any Error] = [:]
    let startedAt = SystemClock.monotonicNow()
    let origins: [String]
    let admin: ClusterClient
    let buyer: ClusterClient
    let seller: ClusterClient
    let keylessClient: ClusterClient

    /// How long a failing check is retried: longer than an election, and than the pause between two
    /// calls of the backup or webhook program.
    static let retryTime = Milliseconds.seconds(12)
    /// How long a node may take to answer at all. That is longer than systemd takes to restart it.
    private static let restartTime = Milliseconds.seconds(4)

    /// The nodes to check. If all are down, it has all, so that no check passes without evidence.
    var nodeURLs: [String] {
        let running = memberURLs.filter { outages[$0] == nil }
        return running.isEmpty ? memberURLs : running
    }

    /// Ends a sentence about the nodes.
    var exceptions: String {
        outages.isEmpty ? "" : " (not checked: \(outages.keys.sorted().joined(separator: ", ")))"
    }

    init(directory: String) throws(CommandError) {
        guard !FileSystem.exists("\(directory)/group-0") else {
            throw CommandError("\(directory) has several groups, and only one can be checked")
        }
        let configuration = SiteFolder(directory).firstConfiguration
        let group = try RunningGroup(configuration: configuration)
        guard !group.addresses.isEmpty else {
            throw CommandError("\(configuration) has no members")
        }
        self.directory = directory
        memberURLs = group.addresses.map { "http://\($0)" }
        origins = group.origins
        admin = try ClusterClient(keyFile: "\(directory)/admin-key")
        buyer = try ClusterClient(keyFile: "\(directory)/shop-key")
        seller = try ClusterClient(keyFile: "\(directory)/seller-key")
        keylessClient = try ClusterClient(keyFile: nil)
        for url in memberURLs {
            do { try awaitAnswer(from: url) } catch { outages[url] = error }
        }
    }

    private func awaitAnswer(from url: String) throws {
        _ = try retrying(for: Self.restartTime) {
            // A client gives up early on a silent node if it knows others. Each attempt needs a new
            // client, because a client then avoids that node.
            let client = try ClusterClient(keyFile: nil)
            client.nodes = memberURLs
            return try get("\(url)/healthz", as: client)
        }
    }

    // MARK: the cluster

    func nodes() throws -> String {
        if let outage = memberURLs.compactMap({ outages[$0] }).first { throw outage }
        return try retrying {
            let statuses = try nodeURLs.map(status)
            guard let leader = statuses.first(where: { $0.role == .leader }),
                statuses.allSatisfy({ $0.cluster == leader.cluster && $0.leader == leader.node })
            else {
                throw CommandError(
                    "the nodes don't follow one leader. A new cluster needs `holdfast init "
                        + "--new-cluster` on each. Otherwise, see \"No leader\" in the runbook.")
            }
            guard Set(leader.members.map(\.id)) == Set(statuses.map(\.node)) else {
                throw CommandError("the members have changed. \(updateMembers)")
            }
            for (url, status) in zip(nodeURLs, statuses) {
                if let impairment = status.impairments.first {
                    throw CommandError(
                        "\(url): \(impairment.detail) Look up \(impairment.code) in the runbook.")
                }
                guard let member = leader.member(status.node), member.isHealthy, member.votes,
                    try get("\(url)/readyz").status == 200
                else { throw CommandError("\(url) doesn't keep up. \(Self.seeLog())") }
            }
            return "all \(statuses.count) are ready, and node \(leader.node) leads"
        }
    }

    func provider() throws -> String {
        for url in nodeURLs {
            let kind = try status(of: url).paymentProvider
            guard kind != "own" else { continue }
            let harm = kind == "simulated" ? ", so buyers get tickets for free" : ""
            throw CommandError(
                "the provider of \(url) is \(kind ?? "unknown")\(harm). "
                    + Self.set(#""payment_provider": {"kind": "own"}"#))
        }
        return "all nodes leave payments to your shop" + exceptions
    }

    func health() throws -> String {
        for url in nodeURLs {
            let answer = try get("\(url)/health", as: admin)
            guard answer.status != 200 else { continue }
            let details = answer.document?.list("problems").compactMap { $0["detail"]?.text } ?? []
            throw CommandError(details.isEmpty ? answer.detail : details.joined(separator: " "))
        }
        return "no node knows of a problem" + exceptions
    }

    /// Checks that the backup's time in the nodes' metrics advances. A node advances that time only
    /// while the backup matches its log.
    func backup() throws -> String {
        let before = try backupTime()
        try retrying {
            // After a restart, a node sets the time at the backup's first request, whatever the
            // backup has (`BackupLag`). So only a second, later value proves anything.
            let first = before > 0 ? before : try backupTime()
            admin.wait(.seconds(2))
            guard first > 0, try backupTime() > first else {
                throw CommandError(
                    "no backup keeps up with the nodes. Start the service holdfast-backup. "
                        + Self.seeLog(of: "holdfast-backup"))
            }
        }
        return try "its folder has the latest changes" + checkCopies(of: .backup)
    }

    private func backupTime() throws -> Double {
        metrics(after: "holdfast_backup_complete_timestamp_seconds ").compactMap { Double($0) }
            .max() ?? 0
    }

    /// The rest of each line of the nodes' metrics that has this prefix.
    func metrics(after prefix: String) -> [Substring] {
        let answers = nodeURLs.compactMap { try? get("\($0)/metrics", as: admin) }
        let lines = answers.flatMap {
            String(decoding: $0.bytes, as: UTF8.self).split(separator: "\n")
        }
        return lines.filter { $0.hasPrefix(prefix) }.map { $0.dropFirst(prefix.count) }
    }

    // MARK: calls

    func status(of url: String) throws -> ClusterStatus {
        let answer = try get("\(url)/cluster/status", as: admin)
        guard let status = ClusterStatus(answer.bytes) else {
            throw CommandError("\(url): \(answer.detail) Is it a node of \(directory)?")
        }
        return status
    }

    func get(_ url: String, as client: ClusterClient? = nil) throws -> Answer {
        try send(ClusterClient.Call(method: .get, url: url, bodyBytesMax: 64 << 20), as: client)
    }

    /// - Parameter client: nil sends no key.
    func send(_ call: ClusterClient.Call, as client: ClusterClient?) throws -> Answer {
        if let outage = outages.first(where: { call.url.hasPrefix($0.key + "/") }) {
            throw outage.value
        }
        do {
            return try (client ?? keylessClient).send(call, with: .key)
        } catch {
            let isNode = nodeURLs.contains { call.url.hasPrefix($0 + "/") }
            let fix =
                isNode
                ? "Start the node. \(Self.seeLog()) Was it removed? \(updateMembers)"
                : "Check the domain's addresses, the certificate and its chain, and nginx."
            throw CommandError("\(error). \(fix)")
        }
    }

    /// Repeats a check that may fail for a moment, such as right after a restart.
    func retrying<Finding>(
        for time: Milliseconds = retryTime, _ check: () throws -> Finding
    ) throws -> Finding {
        let end = SystemClock.monotonicNow() + time
        while true {
            do { return try check() } catch {
                guard SystemClock.monotonicNow() < end else { throw error }
            }
            admin.wait(Milliseconds(500))
        }
    }

    private var updateMembers: String {
        "Repeat your last `holdfast cluster` command with --dir \(directory)."
    }

    static func set(_ setting: String) -> String {
        "Set \(setting) in each /etc/holdfast/node.json, and restart the nodes one by one."
    }

    static func seeLog(of service: String = "holdfast") -> String {
        "If it runs, see `journalctl -u \(service)`."
    }
}
