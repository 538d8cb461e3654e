import HTTPProtocol
import Primitives
import Raft

/// The body of `POST /cluster/members`, which adds a node. The operator copies the values from the
/// new node's own `GET /cluster/status`. The incarnation is a random number that tells this node
/// from an earlier one with the same id, whose data was wiped.
struct MemberBody: RequestBody {
    private var id = NodeID(1)
    private var incarnation = Incarnation.zero
    private var raftAddress = ""
    private var httpURL = ""
    private var replaced: NodeID?

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.required("node_id", &id, .nodeID)
        fields.required("incarnation", &incarnation, IncarnationKind())
        fields.required("raft_address", &raftAddress, .text(.string.withExample("10.0.0.4:9100")))
        fields.required("http_url", &httpURL, .text(.string.withExample("http://10.0.0.4:8100")))
        fields.nullable("replaces", &replaced, .nodeID)
    }

    func check() throws(Problem) {
        guard raftAddress.contains(":"), !raftAddress.contains("/"),
            HTTPURL("http://\(raftAddress)") != nil,
            raftAddress.utf8.count <= ClusterMembership.textBytesMax
        else { throw .invalid("raft_address", "must be host:port") }
        guard HTTPURL(httpURL) != nil, !httpURL.hasSuffix("/"),
            httpURL.utf8.count <= ClusterMembership.textBytesMax
        else { throw .invalid("http_url", "must be http://host:port without a trailing slash") }
    }

    var member: Member {
        // A new node joins as a learner. Once it has caught up, it becomes a voter, either in
        // addition to the others or in place of the node that `replaces` names.
        Member(
            id: id, incarnation: incarnation,
            contact: Contact(raftAddress: raftAddress, httpURL: httpURL),
            pendingPromotion: replaced.map { .successor(of: $0) } ?? .voter)
    }
}

/// The body of `POST /cluster/transfer`, which hands leadership to another node.
struct TransferBody: RequestBody {
    /// Nil if the leader should choose its successor.
    private(set) var successor: NodeID?

    init() {}

    mutating func visitFields(_ fields: inout BodyReader) {
        fields.nullable("to", &successor, .nodeID)
    }
}

private struct IncarnationKind: FieldKind {
    var schema: Schema {
        Schema("string").with("pattern", .string("^[0-9A-Fa-f]{16}$"))
            .withExample("5d0c8e31a7b2f946")
    }

    func read(_ body: inout BodyReader) throws(JSONError) -> Incarnation {
        let text = try body.json.string()
        if text.utf8.count == 16, let number = UInt64(text, radix: 16) {
            return Incarnation(number)
        }
        body.reject(.invalid(body.json.path, "must be 16 hexadecimal digits"))
        return .zero
    }
}

private struct NodeIDKind: FieldKind {
    var schema: Schema { .nodeID }

    func read(_ body: inout BodyReader) throws(JSONError) -> NodeID {
        if let id = NodeID(text: try body.json.string()) { return id }
        body.reject(
            .unprocessable(body.json.path, "must be a node id, a string from \"1\" to \"65535\""))
        return NodeID(1)
    }
}

extension FieldKind where Self == NodeIDKind {
    fileprivate static var nodeID: Self { NodeIDKind() }
}

extension NodeID {
    /// Parses a node's id: a decimal number from 1 to 65535, without a sign or leading zeros.
    init?(text: String) {
        guard let number = UInt16(text), number > 0, "\(number)" == text else { return nil }
        self.init(number)
    }
}
