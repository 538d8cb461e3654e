import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft

extension NamedSchema {
    /// The response of `GET /cluster/status`: the cluster as one node sees it.
    static let clusterStatus = ResponseBody<(StatusView, APIConfiguration)>("ClusterStatus") {
        subject, fields in
        let (status, configuration) = (subject?.0, subject?.1)
        let contact = { (id: NodeID) in subject.flatMap { $0.contact(of: id, $1) } }
        let own = subject.flatMap { $1.member($0.id) }
        // The node that founded the cluster. Its incarnation is a random number that tells it from
        // another node with the same id.
        let founder = status?.bootstrapNode.map {
            "\($0.node)-\(Hex.encode($0.incarnation.rawValue))"
        }
        fields.always("cluster_id", configuration?.clusterID)
        fields.always("node_id", status?.id.description, as: .nodeID)
        fields.always("role", status?.role.apiName, as: roles)
        fields.always("term", status?.term.rawValue)
        fields.nullable("leader_id", status?.leader?.description, as: .nodeID)
        fields.nullable("leader_url", status?.leader.flatMap(contact)?.httpURL)
        fields.always("commit_index", status?.commitIndex.rawValue)
        fields.always("applied_index", status?.appliedIndex.rawValue)
        fields.list("members", status?.members.map { ($0, contact($0.id)) }, .member)
        fields.always("state_digest", status, .stateDigest)
        fields.always("shards", configuration?.shardCount)
        // The fields that `POST /cluster/members` needs to add this node.
        fields.always("incarnation", status.map { Hex.encode($0.incarnation.rawValue) })
        fields.nullable("founder", founder)
        fields.nullable("http_url", own?.httpURL)
        fields.nullable("raft_address", own?.raftAddress)
        fields.always("feature_level", status?.featureLevel.rawValue)
        fields.always("removed", status?.isRemoved)
        fields.ifTrue("may_be_killed", configuration?.mayBeKilled)
        fields.list("impairments", status?.impairments, .impairment)
        fields.when(status?.awaited != []) {
            $0.always("waits_for", status?.awaited.map(\.description), as: .list(of: .nodeID))
        }
        fields.optional("payment_provider", configuration?.paymentProvider)
        fields.optional("program", configuration?.program, .program)
    }

    private static let stateDigest = ResponseBody<StatusView> { status, fields in
        fields.always("index", status?.appliedIndex.rawValue)
        fields.always("value", status.map { Hex.encode($0.digest) })
    }

    static let program = ResponseBody<ProgramVersion>("Program") { program, fields in
        fields.always("version", program?.version)
        fields.always("commit", program?.commit)
        fields.always("peer_protocol", program?.peerProtocol)
        fields.always("commands", program?.commands)
        fields.always("files", program?.files)
    }

    static let member = ResponseBody<(MemberStatus, Contact?)>("Member") { subject, fields in
        let (member, contact) = (subject?.0, subject?.1)
        fields.always("node_id", member?.id.description, as: .nodeID)
        fields.always("role", member?.role.apiName, as: roles)
        fields.nullable("http_url", contact?.httpURL)
        fields.nullable("raft_address", contact?.raftAddress)
        fields.nullable("match_index", member?.matchIndex?.rawValue)
        fields.always("healthy", member?.isHealthy)
        fields.optional("feature_level_max", member?.featureLevel?.rawValue)
    }

    private static let roles = Schema.oneOf(
        [RoleName.leader, .follower, .candidate, .learner].map(\.apiName))
}

extension StatusView {
    /// A member's addresses from the log, or otherwise from this node's configuration.
    fileprivate func contact(of id: NodeID, _ configuration: APIConfiguration) -> Contact? {
        members.first { $0.id == id }?.contact
            ?? configuration.member(id).map {
                Contact(raftAddress: $0.raftAddress, httpURL: $0.httpURL)
            }
    }
}

extension RoleName {
    var apiName: String {
        switch self {
        case .leader: "leader"
        case .follower: "follower"
        case .candidate: "candidate"
        case .learner: "learner"
        }
    }
}
