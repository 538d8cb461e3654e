import CommandSupport
import SystemIO

/// Everything that one run of `holdfast new-cluster` writes: a cluster, several groups, or further
/// groups beside those that already run. Groups are separate clusters that share a public address
/// and the same keys.
struct NewGroups {
    typealias File = NewCluster.File

    private static let groupsMax = 256
    /// More groups than this exceed a provider's usual rate limit. An account may make 25 calls a
    /// second, and each group's payment program needs 5 (`CallLimits`).
    private static let groupsAtUsualLimitMax = 5

    private let running: [RunningGroup]
    /// Never empty.
    let groups: [NewCluster]

    init(_ arguments: ParsedArguments) throws(CommandError) {
        let running = try Self.runningGroups(arguments)
        let capacity = Self.groupsMax - running.count
        guard let count = Int(arguments.value("--groups") ?? "1"), count >= 1, count <= capacity
        else {
            throw .misused("--groups must be 1…\(capacity)")
        }
        // One cluster with the nodes of all new groups, which is divided at the end.
        var undivided = try NewCluster(arguments, groups: count, model: running.first)
        guard undivided.shop == nil || running.count + count == 1 else {
            throw .misused("--shop can't be combined with --groups or --beside")
        }
        guard count == 1 || !undivided.nodes.isEmpty else {
            throw .misused("with --kubernetes, add one group at a time with --beside")
        }
        guard undivided.nodes.count.isMultiple(of: count) else {
            throw .misused(
                "\(undivided.nodes.count) nodes don't make \(count) groups of the same size")
        }
        let taken = running.flatMap(\.addresses)
        for node in undivided.nodes {
            guard !taken.contains(node.address) else {
                throw .misused("\(node.address) is a node of a group that already runs")
            }
            // A node that shares a machine with a running node keeps its data beside its
            // configuration.
            if taken.contains(where: { $0.hasPrefix(node.host + ":") }) { undivided.isLocal = true }
        }
        let size = undivided.nodes.count / count
        self.running = running
        groups = (0..<count).map { index in
            undivided.asGroup(
                running.count + index, of: running.count + count,
                nodes: undivided.nodes.dropFirst(index * size).prefix(size))
        }
    }

    /// Reads the groups that `--beside` names, in the order of their numbers.
    private static func runningGroups(
        _ arguments: ParsedArguments
    ) throws(CommandError) -> [RunningGroup] {
        var groups: [RunningGroup] = []
        for path in arguments.values("--beside") {
            guard arguments.value("--payments") == nil else {
                throw .misused("with --beside, the payment provider is that of group 0")
            }
            guard !arguments.hasAny(["--domain", "--origin"]) else {
                throw .misused("with --beside, the domain and the origins are those of group 0")
            }
            if arguments.has("--kubernetes") { return [try RunningGroup(manifest: path)] }
            let hasWebhooks = arguments.value("--webhooks") != nil
            groups.append(try RunningGroup(configuration: path, watchesWebhooks: hasWebhooks))
        }
        groups.sort { $0.number < $1.number }
        // The numbers must be 0, 1, 2…, and no file may know of more groups than were given.
        guard groups.map(\.number) == Array(groups.indices),
            groups.allSatisfy({ $0.groupCount <= groups.count })
        else {
            throw .misused("--beside needs one file of each group that runs, beginning with 0")
        }
        return groups
    }

    private var count: Int { running.count + groups.count }

    var keyFiles: [File] { groups[0].keyFiles }

    var files: [File] {
        let first = groups[0]
        let isForKubernetes = first.nodes.isEmpty
        if isForKubernetes { return first.kubernetesFiles }
        if let shop = first.shop { return shop.files(for: first) }
        let site = (first.site?.files(for: first) ?? []).map {
            File(path: "edge/\($0.path)", text: $0.text)
        }
        if count == 1 { return first.files + first.daemonFiles + site }
        let addresses = running.map(\.addresses) + groups.map { $0.nodes.map(\.address) }
        let ofGroups = groups.flatMap { cluster in
            (cluster.files + cluster.daemonFiles).map {
                File(path: "group-\(cluster.group)/\($0.path)", text: $0.text)
            }
        }
        return ofGroups + EdgeFiles(groups: addresses).files + site
    }

    func nextSteps(in directory: String) -> String {
        if count == 1 { return groups[0].nextSteps(in: directory) }
        let isForKubernetes = groups[0].nodes.isEmpty
        if isForKubernetes {
            return "Apply \(directory)/kubernetes.yaml in the new group's namespace.\n"
        }
        var text =
            running.isEmpty
            ? "\(directory) has the only copy of the keys, so keep it safe.\n"
            : """
            The keys are those of group 0. Copy the backup's key from there. If you have them, also
            copy the webhooks' key and secret, and the files of "buyer_tokens".

            """
        for cluster in groups {
            text += "\nGROUP \(cluster.group)\n"
            text += cluster.startingSteps(in: "\(directory)/group-\(cluster.group)")
        }
        text += """

            EDGES
            Check the addresses in the file that you need, install it on each edge, and reload:
              nginx:   copy \(directory)/edge/holdfast-groups.conf to /etc/nginx/
              HAProxy: in haproxy.cfg, replace everything after the line "# --- the nodes" with
                       \(directory)/edge/haproxy-groups.cfg

            """
        text += groups[0].site?.nextSteps(in: directory) ?? ""
        if groups[0].payments.isRealProvider, count > Self.groupsAtUsualLimitMax {
            text += """

                PAYMENTS
                The provider's usual limit is too low for \(count) groups. Have it raised, and add
                --calls-per-second to the ARGUMENTS of every payment program before it starts.

                """
        }
        guard !running.isEmpty else { return text }
        return text + """

            LAST
            Set "groups": \(count) in the configuration of each older node, and restart them one by
            one. If the groups share a provider's account, also restart the older payment programs
            with --groups \(count). If you run `holdfast mail` or `webhooks`, each new group needs
            a copy.

            """
    }
}
