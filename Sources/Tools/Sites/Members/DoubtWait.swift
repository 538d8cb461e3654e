import CommandSupport
import HTTPProtocol
import SystemIO

/// The nodes whose logs were damaged, and that stop the sale while they wait for a member that may
/// have the lost entries. `holdfast cluster accept-loss` ends that wait.
struct DoubtWait {
    private let cluster: ClusterStatus
    let nodes: [ClusterStatus]
    /// The members that run, but have lost their data.
    private let wiped: [String]

    init(in cluster: ClusterStatus, _ client: ClusterClient) {
        self.cluster = cluster
        let reports = cluster.leader == nil ? client.reports(of: cluster) : []
        nodes = reports.map(\.status).filter { !$0.awaited.isEmpty }
        wiped = reports.filter(\.status.members.isEmpty).map(\.node)
    }

    static var verb: Subcommand {
        Subcommand(
            "accept-loss", "stop waiting for members that may have the only copy of the last sales",
            description: """
                If a node's log was damaged, the cluster sells nothing until the members that may
                have the lost sales return. Use this command only if you can't bring them back with
                their data. It names them, and asks first.
                """,
            parameters: [
                .yes,
                .option("--wait SECONDS", "how long to wait for a leader, 30 by default"),
                .url, .operatorKey,
            ],
            examples: ["holdfast cluster accept-loss --key-file admin-key"], action: acceptLoss)
    }

    /// What `holdfast cluster status` says. Nil if no node waits.
    var advice: String? {
        guard !nodes.isEmpty else { return nil }
        return waits.map { "in doubt: \($0)\n" }.joined()
            + wiped.map { "without data: node \($0)\n" }.joined()
            + "Start the awaited members with their data. If you can't, run `holdfast cluster "
            + "accept-loss`.\n"
    }

    private var waits: [String] {
        nodes.map { node in
            "node \(node.node) may have lost its last entries, and waits for node "
                + node.awaited.joined(separator: " and node ")
        }
    }

    private static func acceptLoss(_ arguments: ParsedArguments) throws -> Int32 {
        let retry = try StartupRetry(arguments, seconds: 30)
        func look() throws -> DoubtWait {
            DoubtWait(in: try retry.status(of: arguments.url), retry.client)
        }
        let shown = try look()
        guard !shown.cluster.members.isEmpty else {
            throw CommandError("node \(shown.cluster.node) has no data; give --url another node")
        }
        guard !shown.nodes.isEmpty else {
            throw CommandError("no node waits for a member, so there is no loss to accept")
        }
        writeToStandardError(shown.waits.map { "\($0)\n" }.joined())
        try confirm(
            "The last sales, payments and refunds before the outage may be lost, and their seats "
                + "sold again. Go on without the awaited members?", arguments)
        // The answer may have taken minutes, and covers only the members that were named.
        let wait = try look()
        guard Set(wait.waits).isSubset(of: shown.waits) else {
            throw CommandError("the nodes now wait for other members. Nothing was done.")
        }
        for node in wait.nodes {
            let isAsked = node.node == wait.cluster.node
            let url = isAsked ? arguments.url : wait.cluster.member(node.node)?.url ?? "-"
            try retry.client.change(.post, "\(url)/cluster/accept-loss")
        }
        guard let leader = try retry.clusterStatus(at: arguments.url).leader else {
            throw CommandError(
                "the wait has ended, but no node leads yet; see `holdfast cluster status`")
        }
        writeToStandardOutput(
            "node \(leader) leads. Keep the awaited members' disks, and follow \"Sales that the "
                + "cluster lacks\" in the runbook\n")
        return ExitCode.success
    }
}
