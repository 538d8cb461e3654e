import HTTPProtocol
import NodeCore
import Primitives
import Raft

extension RouteGroup {
    /// The routes with which operators inspect the cluster, change its members and leader, and
    /// download backups.
    static let cluster = RouteGroup(
        routes: [
            Route(
                .clusterStatus, .get, "/cluster/status", for: .monitoring,
                "Read the cluster's status as this node sees it",
                [.largeResponse, .forOperatorsPage],
                answers: [.json(.ok, .clusterStatus)]
            ) { _, _ in .submit(.administer(.status)) },
            Route(
                .addMember, .post, "/cluster/members", for: .operator,
                "Add a node, or change its addresses", body: .json(.newMember), answers: [.empty],
                refusals: [.idempotencyInProgress, .noQuorum, .limitExceeded]
            ) { request, _ throws(Problem) in
                let member = try request.body(MemberBody()).member
                return .submit(.administer(.changeMembers(.add(member))))
            },
            Route(
                .removeMember, .delete, "/cluster/members/{id}", [.nodeID], for: .operator,
                "Remove a node", answers: [.empty], refusals: [.idempotencyInProgress, .noQuorum]
            ) { request, _ throws(Problem) in
                guard let node = NodeID(text: request.incoming.parameter) else {
                    throw Problem(.notFound, "There is no member with this id.")
                }
                return .submit(.administer(.changeMembers(.remove(node))))
            },
            Route(
                .transferLeadership, .post, "/cluster/transfer", for: .operator,
                "Transfer leadership to another node", body: .json(.transfer),
                answers: [.json(.accepted, .progress)], refusals: [.idempotencyInProgress]
            ) { request, _ throws(Problem) in
                // Without a body, the leader chooses its successor.
                let anySuccessor = TransferBody()
                let wanted = request.bytes.isEmpty ? anySuccessor : try request.body(anySuccessor)
                return .submit(.administer(.transferLeadership(to: wanted.successor)))
            },
            Route(
                .flush, .post, "/cluster/flush", for: .operator,
                "Flush this node's changes to its SQLite files", [.anyNode], answers: [.empty]
            ) { _, _ in .submit(.administer(.flush)) },
            Route(
                .beginSnapshot, .post, "/cluster/snapshot", for: .operator,
                "Take a snapshot on this node", [.anyNode], answers: [.json(.accepted, .progress)]
            ) { _, _ in .submit(.administer(.snapshot)) },
            Route(
                .acceptLoss, .post, "/cluster/accept-loss", for: .operator,
                "End this node's wait for members that may have its last sales", [.anyNode],
                answers: [.empty]
            ) { _, _ in .submit(.administer(.acceptLoss)) },
            Route(
                .backup, .get, "/cluster/backup", for: .operator,
                "Download a backup of the whole cluster as a tar archive", [.largeResponse],
                answers: [.other("application/x-tar", .bytes)],
                refusals: [.notReady, .overloaded, .storageFull, .memoryFull]
            ) { _, _ in .backup(nil) },
            Route(
                .readLog, .get, "/cluster/log", for: .operator,
                "Read committed entries of the log, for `holdfast backup --follow`",
                [.largeResponse],
                query: [
                    DescribedParameter("after", .integer(LogQuery.indexes)),
                    DescribedParameter("saved", .integer(LogQuery.indexes)),
                    DescribedParameter("history", .integer(LogQuery.uint32Values)),
                    DescribedParameter("checksum", .integer(LogQuery.uint32Values)),
                    DescribedParameter("entries", .integer(1...LogQuery.tailEntriesMax)),
                ],
                answers: [.other("application/octet-stream", .bytes)],
                refusals: [.notReady, .overloaded, .revisionMismatch]
            ) { request, _ throws(Problem) in .backup(try LogQuery(try request.query())) },
            Route(
                .killNode, .post, "/cluster/kill", for: .operator,
                "Kill this node, if may_be_killed is true", [.forOperatorsPage],
                answers: [.empty], refusals: [.forbidden]
            ) { request, _ throws(Problem) in
                // Only a node that was set up for experiments can be killed by a call.
                guard request.configuration.mayBeKilled else {
                    throw Problem(
                        .forbidden, "This node can't be killed because may_be_killed is false.")
                }
                return .kill
            },
        ],
        documents: [.newMember, .transfer, .clusterStatus, .program, .member, .progress])
}

extension NamedSchema {
    fileprivate static let newMember = NamedSchema(
        "MemberRequest",
        examples: [
            (
                "fourth",
                #"""
                {"node_id": "4", "incarnation": "5d0c8e31a7b2f946", "raft_address":
                 "10.0.0.4:9100", "http_url": "http://10.0.0.4:8100", "replaces": "2"}
                """#
            )
        ]
    ) { _ in MemberBody().schema }

    fileprivate static let transfer = NamedSchema(
        "Transfer", examples: [("best", "{}"), ("named", #"{"to": "3"}"#)]
    ) { _ in TransferBody().schema }

    static let progress = ResponseBody<String>("Progress") { status, fields in
        fields.always("status", status, as: .oneOf(["transferring", "copying"]))
    }
}
