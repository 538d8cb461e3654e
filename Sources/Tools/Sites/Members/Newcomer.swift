import CommandSupport
import HTTPProtocol

/// A running node that an operator wants to add to a cluster, and the checks that it can join.
struct Newcomer {
    /// As the operator typed it.
    let url: String
    let status: ClusterStatus

    var id: String { status.node }

    init(at url: String, _ retry: StartupRetry) throws(CommandError) {
        self.url = url
        do throws(CommandError) {
            var status = try retry.status(of: url)
            // Until its first tick, a node of 0.7.0 reports level 1 instead of its own.
            retry.wait(for: "\(url) to start") {
                let isStarting = status.members.isEmpty && status.featureLevel == 1
                if !isStarting { return true }
                status = (try? retry.client.status(of: url)) ?? status
                return false
            }
            self.status = status
        } catch  where !error.isMisuse {
            throw CommandError(
                "\(error.reason). Start the new node first with `holdfast init --join` and "
                    + "`holdfast serve`, or its service. If it has exited, its log says why")
        }
    }

    /// Throws if the node could never join.
    /// - Parameter memberURL: the address of a member, as the operator typed it.
    func check(
        against cluster: ClusterStatus, at memberURL: String, _ client: ClusterClient
    ) throws(CommandError) {
        if let own = Self.group(at: url, client), let group = Self.group(at: memberURL, client),
            own != group
        {
            throw CommandError(
                "the node at \(url) belongs to group \(own), not \(group); pass a member of its "
                    + "group with --url, or correct its `group` and initialise it again")
        }
        guard status.cluster == cluster.cluster else {
            throw CommandError(
                "the node at \(url) belongs to cluster \(status.cluster), not "
                    + "\(cluster.cluster); correct its cluster_id and initialise it again")
        }
        guard status.shards == cluster.shards else {
            throw CommandError(
                "`shards` is \(status.shards ?? 0) at \(url), but \(cluster.shards ?? 0) in the "
                    + "cluster; correct it on the new node, and initialise that node again")
        }
        try checkHistory(against: cluster)
        try checkLevel(against: cluster)
    }

    private static func group(at url: String, _ client: ClusterClient) -> Int64? {
        (try? client.send(.init(method: .get, url: "\(url)/groups"), with: .none))?
            .document?["group"]?.integer
    }

    /// Throws if the node has bootstrapped its own cluster, or is about to. It has a different log
    /// under the same cluster id, so it would never accept this cluster's entries.
    private func checkHistory(against cluster: ClusterStatus) throws(CommandError) {
        // The bootstrap node is the member that began a log.
        let isElsewhere =
            status.bootstrapNode != nil && cluster.bootstrapNode != nil
            && status.bootstrapNode != cluster.bootstrapNode
        let isAboutToFound = status.awaitsBootstrap && cluster.member(id) == nil
        guard isElsewhere || isAboutToFound else { return }
        let state = isElsewhere ? "is in a cluster of its own" : "is about to found a cluster"
        throw CommandError(
            "the node at \(url) \(state) because it was initialised without --join. "
                + "If it is the new node, stop it, move its `identity`, `wal` and `shards` to "
                + "another folder, and run `holdfast init --join` on it")
    }

    /// Throws if the node doesn't support the cluster's feature level. Such a node would exit at
    /// the first entry that it can't read, and by then it may have replaced a voter.
    private func checkLevel(against cluster: ClusterStatus) throws(CommandError) {
        guard let needed = cluster.featureLevel else { return }
        let commands = status.programLevel
        // A node that knows no members reports the highest level that it accepts.
        let accepted = status.members.isEmpty ? status.featureLevel : nil
        guard let level = accepted ?? commands, level < needed else { return }
        let problem =
            if let commands, commands >= needed {
                "has feature_level_max \(level), but the cluster is at feature level \(needed); "
                    + "raise or remove that setting, and restart the node"
            } else {
                "is too old: it supports feature level \(commands ?? level), but the cluster is "
                    + "at \(needed); upgrade it to the members' version"
            }
        throw CommandError("the node at \(url) \(problem)")
    }
}
