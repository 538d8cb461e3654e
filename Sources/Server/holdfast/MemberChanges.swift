import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Changes the cluster's members, and waits until each change is complete.
struct MemberChanges {
    private let client: ClusterClient
    /// The URL of any member.
    private let url: String

    /// How long a new member may make no progress.
    private static let timeoutSeconds = 60

    init(_ client: ClusterClient, _ url: String) {
        self.client = client
        self.url = url
    }

    func add(_ newURL: String, replacing replaced: String?) throws(CommandFailure) {
        let node: ClusterStatus
        do throws(CommandFailure) {
            node = try client.status(of: newURL)
        } catch {
            throw CommandFailure(
                "\(error.reason). Start the new node first with `holdfast init --join` and "
                    + "`holdfast serve`")
        }
        let cluster = try client.status(of: url)
        guard node.cluster == cluster.cluster else {
            throw CommandFailure(
                "the node at \(newURL) belongs to cluster \(node.cluster), not "
                    + "\(cluster.cluster); correct its cluster_id and initialise it again")
        }
        guard node.shards == cluster.shards else {
            throw CommandFailure(
                "`shards` is \(node.shards ?? 0) at \(newURL), but \(cluster.shards ?? 0) in the "
                    + "cluster; correct the new node's and initialise it again")
        }
        try checkIsFree(node, newURL, cluster, replacing: replaced)
        if let replaced, try hasReplaced(replaced, by: node, in: cluster) {
            return sayAdded(node.node, replacing: replaced)
        }
        guard let introduction = node.introduction else {
            throw CommandFailure("the node at \(newURL) runs an older version; upgrade it first")
        }
        var body: [UInt8] = []
        body.appendJSONObject { object in
            object.field("node_id", node.node)
            object.field("incarnation", introduction.incarnation)
            object.field("http_url", introduction.url)
            object.field("raft_address", introduction.raftAddress)
            object.field("replaces", replaced)
        }
        // Ask a leader that has moved directly, because the others redirect to its old address.
        let leads = node.role == "leader" && cluster.member(node.node) != nil
        try client.change(.post, "\(leads ? newURL : url)/cluster/members", body)
        try awaitVoter(node.node, at: newURL, replacing: replaced)
        sayAdded(node.node, replacing: replaced)
    }

    private func sayAdded(_ id: String, replacing replaced: String?) {
        say("node \(id) now votes")
        if let replaced { say("node \(replaced) was removed; stop its process") }
    }

    /// Whether an earlier call has already made the replacement. Throws if the node votes alongside
    /// the one that it should replace, because that call's last step takes only a moment.
    private func hasReplaced(
        _ replaced: String, by node: ClusterStatus, in cluster: ClusterStatus
    ) throws(CommandFailure) -> Bool {
        guard cluster.member(node.node)?.votes == true else { return false }
        for _ in 0..<5 {
            if try client.clusterStatus(at: url).member(replaced) == nil { return true }
            client.wait(.seconds(1))
        }
        throw CommandFailure(
            "node \(node.node) already votes; run only `holdfast cluster remove \(replaced)`")
    }

    /// Throws if the node has bootstrapped its own cluster, or is about to. It has a different log
    /// under the same cluster id, so it would never accept this cluster's entries.
    private func checkIsFree(
        _ node: ClusterStatus, _ newURL: String, _ cluster: ClusterStatus,
        replacing replaced: String?
    ) throws(CommandFailure) {
        let member = cluster.member(node.node)
        let isElsewhere =
            node.bootstrapNode != nil && cluster.bootstrapNode != nil
            && node.bootstrapNode != cluster.bootstrapNode
        if isElsewhere || node.awaitsBootstrap && member == nil {
            let state = isElsewhere ? "is in a cluster of its own" : "is about to found a cluster"
            throw CommandFailure(
                "the node at \(newURL) \(state) because it was initialised without --join. "
                    + "If it is the new node, stop it, move its `identity`, `wal` and `shards` to "
                    + "another folder, and run `holdfast init --join` on it")
        }
        guard node.node != replaced else {
            throw CommandFailure(
                "the node at \(newURL) is node \(node.node) itself, so there is nothing to "
                    + "replace. Give the new node another id")
        }
    }

    /// Waits until the node votes, and prints how much of the log it has.
    private func awaitVoter(
        _ id: String, at newURL: String, replacing replaced: String?
    ) throws(CommandFailure) {
        var (told, idleSeconds) = (Int64(-1), 0)
        while idleSeconds < Self.timeoutSeconds {
            if let status = try? client.clusterStatus(at: url), let member = status.member(id) {
                let isGone = replaced.map { status.member($0) == nil } ?? true
                if member.votes, isGone { return }
                // Only the leader knows the match index, and its status may need a key.
                let match = member.match ?? (try? client.status(of: newURL))?.commit ?? 0
                if match != told {
                    say("node \(id) has \(match) of \(status.commit) entries")
                    (told, idleSeconds) = (match, 0)
                }
            }
            client.wait(.seconds(1))
            idleSeconds += 1
        }
        throw CommandFailure(
            "node \(id) is a learner and has made no progress for \(Self.timeoutSeconds) s; see "
                + "its log. It will vote once it has caught up and enough members' clocks agree. "
                + "To give up, run `holdfast cluster remove \(id)`")
    }

    func remove(_ id: String) throws(CommandFailure) {
        let wasMember = try client.clusterStatus(at: url).member(id) != nil
        do throws(CommandFailure) {
            let call = ClusterClient.Call(
                method: .delete, url: "\(url)/cluster/members/\(id)", returned: [404])
            let answer = try client.answer(to: call)
            // The node was already removed, or its id was mistyped.
            if answer.status == 404, !wasMember {
                return writeToStandardError("holdfast cluster: \(answer.detail)\n")
            }
        } catch {
            // A leader that has since died may have begun the removal.
            guard wasMember, let status = try? client.clusterStatus(at: url),
                status.leader != nil, status.member(id) == nil
            else { throw error }
        }
        say("node \(id) was removed; stop its process")
    }

    func transfer(to id: String?) throws(CommandFailure) {
        let before = try client.status(of: url)
        if let id, id == before.leader { return say("node \(id) is already the leader") }
        var body: [UInt8] = []
        body.appendJSONObject { $0.field("to", id) }
        try client.change(.post, "\(url)/cluster/transfer", body)
        for _ in 0..<50 {
            if let leader = try? client.status(of: url).leader, leader != before.leader {
                return say("node \(leader) is now the leader")
            }
            client.wait(Milliseconds(100))
        }
        throw CommandFailure(
            "node \(before.leader ?? "?") is still the leader because the other node didn't take "
                + "over in time; see `holdfast cluster status` for healthy nodes")
    }

    private func say(_ text: String) { writeToStandardOutput(text + "\n") }
}
