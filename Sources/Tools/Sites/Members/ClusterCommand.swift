package import CommandSupport
import NodeDirectory
import HTTPProtocol
import SystemIO

/// `holdfast cluster …`: shows and changes the members, over HTTP.
package enum ClusterCommand {
    private static let description = """
        To add a node, write its files with `holdfast new-node`, and start it. If it can't join, the
        command says why and leaves the members as they were. A change is also rejected if the
        remaining members could not form a majority. If you interrupt this command, a change that
        has begun continues, and you can repeat the command.
        """

    package static var command: Subcommand {
        Subcommand(
            "cluster", "list, add, remove and replace members, and transfer leadership",
            description: description,
            verbs: [
                Subcommand(
                    "status", "list the members; exits with 1 if there is no known leader",
                    parameters: [
                        .url,
                        .keyFile("a key, which this command doesn't need").repeatable,
                        .option("--json", "print the API's response"),
                        .option(
                            "--wait SECONDS",
                            "how long to wait for a node that is starting, 10 by default"),
                    ],
                    examples: ["holdfast cluster status --url http://10.0.0.1:8101"], action: status
                ),
                change(
                    "add", "add the running node at URL, and wait until it votes",
                    [
                        .positional(
                            "URL", "a new node, or a member that has moved, to update its addresses"
                        ), folder,
                    ],
                    example: "holdfast cluster add http://10.0.0.4:8101 --key-file admin-key"
                ) { try $0.add($1[0], replacing: nil) },
                change(
                    "remove", "remove a member", [.positional("ID"), folder, yes],
                    example: "holdfast cluster remove 3 --key-file admin-key"
                ) { try $0.remove($1[0]) },
                change(
                    "replace", "add the node at URL, and remove member ID once the new node votes",
                    [.positional("ID"), .positional("URL"), folder, yes],
                    example: "holdfast cluster replace 3 http://10.0.0.4:8101 --key-file admin-key"
                ) { try $0.add($1[1], replacing: $1[0]) },
                change(
                    "transfer",
                    "transfer leadership to a member, by default the most up-to-date one",
                    [.positional("[ID]")],
                    example: "holdfast cluster transfer 2 --key-file admin-key"
                ) { try $0.transfer(to: $1.first) },
                DoubtWait.verb,
            ])
    }

    private static let folder = Parameter.option(
        "--dir DIR", "also write the change into the folder of `holdfast new-cluster`, for",
        "`holdfast-install` and `check-shop`")
    private static let yes = Parameter.option(
        "--yes", "don't ask before removing a healthy member while another is down")

    private static func change(
        _ name: String, _ summary: String, _ parameters: [Parameter], example: String,
        _ run: @escaping (MemberChanges, [String]) throws -> Void
    ) -> Subcommand {
        let wait = Parameter.option(
            "--wait SECONDS",
            "how long to wait for a node that is starting, and for a new node that makes",
            "no progress. The default is 30")
        return Subcommand(
            name, summary, description: name == "transfer" ? "" : description,
            parameters: parameters + [wait, .url, .operatorKey], examples: [example]
        ) { arguments in
            let folder = arguments.value("--dir").map(SiteFolder.init)
            let retry = try StartupRetry(arguments, seconds: 30)
            try run(MemberChanges(retry, arguments, folder), arguments.positionals)
            return ExitCode.success
        }
    }

    private static func status(_ arguments: ParsedArguments) throws -> Int32 {
        let retry = try StartupRetry(arguments, seconds: 10)
        let client = retry.client
        let status = try retry.clusterStatus(at: arguments.url)
        switch arguments.form {
        case .json: writeToStandardOutput(json: status.bytes)
        case .text:
            let wait = DoubtWait(in: status, client)
            writeToStandardOutput(status.table(waiting: wait.nodes.map(\.node)))
            // After the table, because a node may answer late.
            let reports = client.reports(of: status)
            for (impairment, nodes) in reports.groups(by: \.impairments) {
                writeToStandardOutput("\(impairment.code): \(impairment.detail) (\(nodes))\n")
            }
            for (program, nodes) in reports.groups(by: { $0.program.map { [$0] } ?? [] }) {
                writeToStandardOutput("\(program) (\(nodes))\n")
            }
            writeToStandardOutput(levelLines(of: status, reports.map(\.status)))
            let simulated = PaymentProviderKind.simulated.rawValue
            if reports.contains(where: { $0.status.paymentProvider == simulated }) {
                writeToStandardOutput("warning: \(PaymentProviderKind.simulationWarning)\n")
            }
            writeToStandardOutput(wait.advice ?? explanation(of: status, client))
        }
        return status.leader == nil ? ExitCode.failure : ExitCode.success
    }
}

extension ClusterCommand {
    /// The cluster's feature level, and the members that keep it below the newest program's.
    private static func levelLines(of status: ClusterStatus, _ reports: [ClusterStatus]) -> String {
        guard let level = status.featureLevel else { return "" }
        let newest = reports.compactMap(\.programLevel).max() ?? level
        let causes = status.members.compactMap { member -> String? in
            let own = reports.first { $0.node == member.id }
            // A node of 0.7.0 doesn't say what its members accept, so any node's report will do.
            let accepted = ([own].compactMap(\.self) + reports).lazy
                .compactMap { $0.member(member.id)?.levelMax }.first
            guard level < newest, accepted ?? level < newest else { return nil }
            guard let program = own?.programLevel else { return "node \(member.id): it is silent" }
            if let accepted, accepted < program {
                return "node \(member.id): its feature_level_max is \(accepted)"
            }
            return program < newest ? "node \(member.id): it runs an older version" : nil
        }
        return "feature level \(level)\n" + causes.map { "held back by \($0)\n" }.joined()
    }

    /// If there is no leader, names the members that have no data. They look healthy, but can't
    /// help to elect a leader.
    private static func explanation(of status: ClusterStatus, _ client: ClusterClient) -> String {
        guard status.leader == nil else { return "" }
        let empty = client.emptyMembers(of: status)
        guard !empty.isEmpty else { return "" }
        return "without data: node \(empty.joined(separator: ", node ")). They wait for a leader, "
            + "which the others must elect. If they don't form a majority, change nothing and "
            + "see \"No leader\" in Sources/Documentation/Operations/Runbook/Cluster.md\n"
    }
}

extension [(node: String, status: ClusterStatus)] {
    /// Each distinct report, with the nodes that made it: `node 1, node 3`.
    fileprivate func groups<Thing: Equatable>(
        by things: (ClusterStatus) -> [Thing]
    ) -> [(thing: Thing, nodes: String)] {
        var groups: [(thing: Thing, nodes: String)] = []
        for (node, status) in self {
            for thing in things(status) {
                if let index = groups.firstIndex(where: { $0.thing == thing }) {
                    groups[index].nodes += ", node \(node)"
                } else {
                    groups.append((thing, "node \(node)"))
                }
            }
        }
        return groups
    }
}
