import HTTPProtocol

/// A node's answer to `GET /cluster/status`, decoded as far as the commands need it: the node's
/// role, the leader and the members.
package struct ClusterStatus {
    /// A node's role in Raft. Its description is the API's text.
    package enum Role: Hashable, CustomStringConvertible {
        case leader, follower, candidate, learner
        /// A role that only a later version knows. It keeps its text, because the table prints it.
        case unknown(String)

        init(_ text: String) {
            let known: [Self] = [.leader, .follower, .candidate, .learner]
            self = known.first { $0.description == text } ?? .unknown(text)
        }

        package var description: String {
            switch self {
            case .leader: "leader"
            case .follower: "follower"
            case .candidate: "candidate"
            case .learner: "learner"
            case .unknown(let text): text
            }
        }
    }

    package struct Member {
        package var id: String
        package var role: Role?
        /// The member's two addresses, or `-` if the node doesn't report them.
        package var url: String
        package var raftAddress: String
        /// The highest log index that the member is known to have.
        package var match: Int64?
        package var isHealthy: Bool
        /// The highest feature level that the member accepts. Nil if the node doesn't report it.
        package var levelMax: Int64?
        package var votes: Bool { role != .learner }

        fileprivate init(_ member: JSONValue) {
            id = member["node_id"]?.text ?? ""
            role = member["role"]?.text.map(Role.init)
            url = member["http_url"]?.text ?? "-"
            raftAddress = member["raft_address"]?.text ?? "-"
            match = member["match_index"]?.integer
            isHealthy = member["healthy"] == .boolean(true)
            levelMax = member["feature_level_max"]?.integer
        }
    }

    /// Something that doesn't work, although the node answers.
    package struct Impairment: Hashable {
        package var code: String
        package var detail: String
    }

    package let bytes: [UInt8]
    package let cluster: String
    package let node: String
    package let role: Role
    package let term: Int64
    package let leader: String?
    package let leaderURL: String?
    package let commit: Int64
    package let members: [Member]
    package let impairments: [Impairment]
    /// The members that may have the only copy of entries that this node has lost.
    package let awaited: [String]
    package let shards: Int64?
    package let featureLevel: Int64?
    /// The highest feature level that the node's program supports.
    package let programLevel: Int64?
    /// Whether the node has been removed from the cluster.
    package let isRemoved: Bool
    /// Identifies the member that has bootstrapped the cluster. It is equal on all nodes of one
    /// cluster, and on no others. Nil before the bootstrap.
    package let bootstrapNode: String?
    /// The node's program version, for people.
    package let program: String?
    package let paymentProvider: String?
    /// The details that the leader needs to add this node.
    package let introduction: (incarnation: String, url: String, raftAddress: String)?

    /// Returns nil if the bytes aren't a status document.
    package init?(_ bytes: [UInt8]) {
        guard let document = try? JSONValue(parsing: bytes),
            let cluster = document["cluster_id"]?.text, let node = document["node_id"]?.text,
            let role = document["role"]?.text, let term = document["term"]?.integer,
            let commit = document["commit_index"]?.integer,
            case .array(let members)? = document["members"]
        else { return nil }
        self.bytes = bytes
        self.cluster = cluster
        self.node = node
        self.role = Role(role)
        self.term = term
        self.commit = commit
        shards = document["shards"]?.integer
        featureLevel = document["feature_level"]?.integer
        programLevel = document["program"]?["commands"]?.integer
        bootstrapNode = document["founder"]?.text
        isRemoved = document["removed"] == .boolean(true)
        awaitsBootstrap = document["founder"] == .null && !members.isEmpty
        leader = document["leader_id"]?.text
        leaderURL = document["leader_url"]?.text
        self.members = members.map(Member.init)
        impairments = document.list("impairments").map {
            Impairment(code: $0["code"]?.text ?? "", detail: $0["detail"]?.text ?? "")
        }
        awaited = document.list("waits_for").compactMap(\.text)
        paymentProvider = document["payment_provider"]?.text
        program = document["program"].flatMap(Self.describe)
        if let incarnation = document["incarnation"]?.text, let url = document["http_url"]?.text,
            let raftAddress = document["raft_address"]?.text
        {
            introduction = (incarnation, url, raftAddress)
        } else {
            introduction = nil
        }
    }

    /// Describes the node's program in the order and wording of `holdfast version`.
    private static func describe(_ program: JSONValue) -> String? {
        guard let version = program["version"]?.text, let commit = program["commit"]?.text,
            let peers = program["peer_protocol"]?.text,
            let commands = program["commands"]?.integer, let files = program["files"]?.integer
        else { return nil }
        return "holdfast \(version), peer protocol \(peers), commands \(commands), "
            + "files \(files), commit \(commit)"
    }

    /// Whether the node has yet to bootstrap its cluster.
    package let awaitsBootstrap: Bool

    package func member(_ id: String) -> Member? { members.first { $0.id == id } }

    /// The status as a table for people.
    /// - Parameter waiting: the members that are in doubt, and so don't vote.
    package func table(waiting: [String]) -> String {
        let head = ["NODE", "ROLE", "HEALTHY", "MATCH", "URL", "RAFT"]
        let rows = members.map { member in
            [
                member.id, member.role?.description ?? "",
                waiting.contains(member.id) ? "in doubt" : member.isHealthy ? "yes" : "no",
                member.match.map { "\($0)" } ?? "-", member.url, member.raftAddress,
            ]
        }
        let state =
            if let leader {
                "node \(leader) leads term \(term)"
            } else if isRemoved {
                "node \(node) was removed; try another node, or add it again"
            } else if member(node) == nil {
                "node \(node) is not a member; try another node, or add it"
            } else {
                "no leader"
            }
        let title = "cluster \(cluster): \(state), commit index \(commit)"
        return "\(title)\n" + textTable(head, rows)
    }
}
