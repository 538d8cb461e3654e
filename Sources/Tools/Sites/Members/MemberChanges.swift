import CommandSupport
import HTTPProtocol
import Primitives
import SystemIO

/// Implements `holdfast cluster add`, `replace`, `remove` and `transfer`. Each calls the cluster's
/// HTTP API, and waits until the change is complete.
struct MemberChanges {
    private let retry: StartupRetry
    /// The URL of any member.
    private let url: String
    /// The cluster's folder (`--dir`), in which the change is recorded too.
    private let folder: SiteFolder?
    private let arguments: ParsedArguments

    private var client: ClusterClient { retry.client }

    init(_ retry: StartupRetry, _ arguments: ParsedArguments, _ folder: SiteFolder?) {
        self.retry = retry
        self.arguments = arguments
        url = arguments.url
        self.folder = folder
    }

    func add(_ newURL: String, replacing replaced: String?) throws(CommandError) {
        let node = try Newcomer(at: newURL.withoutTrailingSlashes, retry)
        let asked = try retry.status(of: url)
        try node.check(against: asked, at: url, client)
        let cluster = clusterStatus(fallingBackTo: node) ?? asked
        if let replaced { try checkID(of: node, in: cluster, replacing: replaced) }
        // A wrong folder must be refused before anything changes.
        _ = try siteMembers(of: cluster, adding: node.id, removing: replaced)
        if let replaced, let status = try finishedReplacement(of: replaced, by: node, in: cluster) {
            return try reportAdded(node.id, replacing: replaced, to: status)
        }
        if let replaced { try confirmRemoval(of: replaced, from: cluster) }
        var catchUp = CatchUp(of: node, retry)
        try addLearner(node, to: cluster, replacing: replaced)
        let status: ClusterStatus
        do throws(CommandError) {
            status = try catchUp.awaitVote(replacing: replaced) {
                clusterStatus(fallingBackTo: node)
            }
        } catch {
            // Only a new node is removed again. An existing member that has lost its data is a
            // learner too, and must stay.
            let isNew = cluster.member(node.id) == nil || replaced != nil
            let members = withdraw(node, isNew: isNew, replacing: replaced)
            throw CommandError("\(error.reason). \(members)")
        }
        try reportAdded(node.id, replacing: replaced, to: status)
    }

    /// Returns the cluster's status. If the member at `url` knows no leader, asks the new node
    /// instead, because that member may be the one that has just been replaced.
    private func clusterStatus(fallingBackTo node: Newcomer) -> ClusterStatus? {
        let status = try? client.clusterStatus(at: url)
        guard status?.leader == nil, let other = try? client.clusterStatus(at: node.url),
            other.leader != nil
        else { return status }
        return other
    }

    private func checkID(
        of node: Newcomer, in cluster: ClusterStatus, replacing replaced: String
    ) throws(CommandError) {
        guard node.id != replaced else {
            throw CommandError(
                "the node at \(node.url) is node \(node.id) itself, so there is nothing to "
                    + "replace. Give the new node another id")
        }
        if let member = cluster.member(node.id), member.url != node.status.introduction?.url {
            throw CommandError(
                "the id \(node.id) belongs to the member at \(member.url); give the new node "
                    + "another id")
        }
    }

    /// Returns the cluster's status if an earlier run of the command has already made the
    /// replacement, and nil if the new node doesn't vote yet. If both nodes vote, the cluster may
    /// be about to remove the old one, so this waits five seconds before it throws.
    private func finishedReplacement(
        of replaced: String, by node: Newcomer, in cluster: ClusterStatus
    ) throws(CommandError) -> ClusterStatus? {
        guard cluster.member(node.id)?.votes == true else { return nil }
        for _ in 0..<5 {
            if let status = clusterStatus(fallingBackTo: node), status.member(replaced) == nil {
                return status
            }
            client.wait(.seconds(1))
        }
        throw CommandError(
            "node \(node.id) already votes; run only `holdfast cluster remove \(replaced)`")
    }

    /// Makes the node a learner, or updates its addresses if it is a member.
    private func addLearner(
        _ node: Newcomer, to cluster: ClusterStatus, replacing replaced: String?
    ) throws(CommandError) {
        guard let introduction = node.status.introduction else {
            throw CommandError("the node at \(node.url) doesn't report its addresses")
        }
        let body = jsonBody { object in
            object.field("node_id", node.id)
            object.field("incarnation", introduction.incarnation)
            object.field("http_url", introduction.url)
            object.field("raft_address", introduction.raftAddress)
            object.field("replaces", replaced)
        }
        // If the node is the leader and has a new address, ask it directly, because the others
        // redirect to its old address.
        let leads = node.status.role == .leader && cluster.member(node.id) != nil
        let target = "\(leads ? node.url : url)/cluster/members"
        _ = try client.answer(
            to: .init(method: .post, url: target, body: body, retryPolicy: .always))
    }

    /// Removes a new learner that failed to catch up. Otherwise the leader would promote it
    /// whenever it does catch up, and remove the replaced member while nobody watches.
    /// - Returns: a sentence about the members, for the error message.
    private func withdraw(_ node: Newcomer, isNew: Bool, replacing replaced: String?) -> String {
        let advice = "To give up, run `holdfast cluster remove \(node.id)`"
        guard let cluster = clusterStatus(fallingBackTo: node) else { return advice }
        guard cluster.member(node.id)?.votes != true else {
            return "It is a voter, so repair it or replace it"
        }
        guard isNew else { return "It stays a learner. \(advice)" }
        do throws(CommandError) {
            _ = try client.answer(
                to: .init(
                    method: .delete, url: "\(url)/cluster/members/\(node.id)", retryPolicy: .always,
                    handledStatuses: [404]))
            // The learner may have caught up while its removal waited.
            if let replaced, let after = clusterStatus(fallingBackTo: node),
                after.member(replaced) == nil
            {
                return "Node \(replaced) is no longer a member, so add a node with `cluster add`"
            }
            return "The members are as before, and you can repeat this command"
        } catch {
            return "It may still be a learner (\(error.reason)). \(advice)"
        }
    }

    /// Prepares the change to the cluster's folder. Nil without `--dir`.
    private func siteMembers(
        of cluster: ClusterStatus, adding added: String? = nil, removing removed: String?
    ) throws(CommandError) -> SiteMembers? {
        guard let folder else { return nil }
        let ids = cluster.members.map(\.id).filter { $0 != removed } + [added].compactMap { $0 }
        return try SiteMembers(ids, ofCluster: cluster.cluster, in: folder)
    }

    /// Updates the folder, and prints the lists of addresses that the operator has to update.
    private func record(_ cluster: ClusterStatus, without removed: String?) throws(CommandError) {
        do {
            try siteMembers(of: cluster, removing: removed)?.write()
        } catch {
            throw CommandError(
                "the members have changed, but the folder hasn't: \(error). Repeat this command")
        }
        let members = cluster.members.filter { $0.id != removed }
        writeToStandardOutput(AddressLists(members: members, folder: folder).text)
    }

    private func reportAdded(
        _ id: String, replacing replaced: String?, to cluster: ClusterStatus
    ) throws(CommandError) {
        try record(cluster, without: replaced)
        printLine("node \(id) now votes")
        if let replaced { printLine("node \(replaced) was removed; stop its process") }
    }

    /// Warns if a healthy voter is to go while another is down, because the id may be mistyped.
    private func confirmRemoval(of id: String, from cluster: ClusterStatus) throws(CommandError) {
        guard let member = cluster.member(id), member.isHealthy, member.votes else { return }
        let doubts = cluster.members.filter { $0.votes && !$0.isHealthy }.map {
            "node \(id) is healthy, but node \($0.id) is down. Start or replace node \($0.id) "
                + "first, or the cluster may not survive another failure."
        }
        try confirm(despite: doubts, arguments)
    }

    func remove(_ id: String) throws(CommandError) {
        _ = try retry.status(of: url)
        let cluster = try client.clusterStatus(at: url)
        let wasMember = cluster.member(id) != nil
        // A wrong folder must be refused before anything changes.
        _ = try siteMembers(of: cluster, removing: id)
        try confirmRemoval(of: id, from: cluster)
        do throws(CommandError) {
            let call = ClusterClient.Call(
                method: .delete, url: "\(url)/cluster/members/\(id)", handledStatuses: [404])
            let answer = try client.answer(to: call)
            // The node was already removed, or its id was mistyped.
            if answer.status == 404, !wasMember {
                if folder != nil { try record(cluster, without: id) }
                return writeToStandardError("holdfast cluster: \(answer.detail)\n")
            }
        } catch {
            // Ignore the error if the member is gone anyway. A leader that has since died may have
            // begun the removal.
            guard wasMember, let status = try? client.clusterStatus(at: url),
                status.leader != nil, status.member(id) == nil
            else { throw error }
        }
        try record(cluster, without: id)
        printLine("node \(id) was removed; stop its process")
    }

    func transfer(to id: String?) throws(CommandError) {
        let before = try retry.status(of: url)
        if let id, id == before.leader { return printLine("node \(id) is already the leader") }
        var body: [UInt8] = []
        body.appendJSONObject { $0.field("to", id) }
        try client.change(.post, "\(url)/cluster/transfer", body)
        for _ in 0..<50 {
            if let leader = try? client.status(of: url).leader, leader != before.leader {
                return printLine("node \(leader) is now the leader")
            }
            client.wait(Milliseconds(100))
        }
        throw CommandError(
            "node \(before.leader ?? "?") is still the leader because the other node didn't take "
                + "over in time; see `holdfast cluster status` for healthy nodes")
    }

    private func printLine(_ text: String) { writeToStandardOutput(text + "\n") }
}
