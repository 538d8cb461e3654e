import Inventory
import NodeCore
import Primitives
import Raft
import Testing

@testable import API

private func status(
    _ role: RoleName = .leader, leader: NodeID? = NodeID(2), members: [MemberStatus] = [],
    impairments: [Impairment] = []
) -> Answer {
    .status(
        StatusView(
            id: NodeID(2), role: role, term: Term(7), leader: leader, commitIndex: LogIndex(100),
            appliedIndex: LogIndex(99), members: members, digest: 0xAB,
            incarnation: Incarnation(0x4D),
            bootstrapNode: NodeInstance(NodeID(1), Incarnation(0xF)),
            featureLevel: .v3, impairments: impairments))
}

@Test func clusterStatusIsRendered() throws {
    var client = Client()
    client.key = nil
    let answer = try client.response(
        "GET", "/cluster/status",
        to: status(members: [
            MemberStatus(
                id: NodeID(1), role: .follower, matchIndex: LogIndex(98), isHealthy: true),
            MemberStatus(id: NodeID(2), role: .leader, matchIndex: LogIndex(100), isHealthy: true),
            MemberStatus(id: NodeID(9), role: .learner, matchIndex: nil, isHealthy: false),
            MemberStatus(
                id: NodeID(10), role: .learner, matchIndex: nil, isHealthy: false,
                contact: Contact(raftAddress: "ten:9101", httpURL: "http://ten:8101")),
        ]))
    #expect(answer.status == 200)
    #expect(
        answer.body
            == #"{"cluster_id":"c1","node_id":"2","role":"leader","term":7,"leader_id":"2","#
            + #""leader_url":"http://127.0.0.1:8102","commit_index":100,"applied_index":99,"#
            + #""members":[{"node_id":"1","role":"follower","http_url":"http://127.0.0.1:8101","#
            + #""raft_address":"127.0.0.1:9101","match_index":98,"healthy":true},"#
            + #"{"node_id":"2","role":"leader","http_url":"http://127.0.0.1:8102","#
            + #""raft_address":"127.0.0.1:9102","match_index":100,"healthy":true},"#
            + #"{"node_id":"9","role":"learner","http_url":null,"raft_address":null,"#
            + #""match_index":null,"healthy":false},"#
            + #"{"node_id":"10","role":"learner","http_url":"http://ten:8101","#
            + #""raft_address":"ten:9101","match_index":null,"healthy":false}],"#
            + #""state_digest":{"index":99,"value":"00000000000000ab"},"#
            + #""shards":8,"incarnation":"000000000000004d","#
            + #""founder":"1-000000000000000f","http_url":"http://127.0.0.1:8102","#
            + #""raft_address":"127.0.0.1:9102","feature_level":3,"removed":false,"#
            + #""impairments":[],"payment_provider":"none"}"#)
    #expect(answer["cache-control"] == "no-store")
}

@Test func statusNamesTheNodesProgramVersion() throws {
    var client = Client()
    client.configuration.program = ProgramVersion(
        version: "1.2.3", commit: "abc", peerProtocol: "11 to 12", commands: 6, files: 10)
    let answer = try client.response("GET", "/cluster/status", to: status())
    #expect(
        answer.body.hasSuffix(
            #","program":{"version":"1.2.3","commit":"abc","peer_protocol":"11 to 12","#
                + #""commands":6,"files":10}}"#))
}

@Test func statusWithoutALeaderHasNoLeaderURL() throws {
    var client = Client()
    let answer = try client.response(
        "GET", "/cluster/status", to: status(.candidate, leader: nil))
    #expect(
        answer.body.contains(#""role":"candidate","term":7,"leader_id":null,"leader_url":null,"#))
}

@Test(arguments: [
    (RoleName.leader, 200), (.follower, 503), (.candidate, 503), (.learner, 503),
])
func onlyTheLeaderSaysItLeads(_ role: RoleName, _ expected: Int) throws {
    var client = Client()
    let answer = try client.response("GET", "/leaderz", to: status(role))
    #expect(answer.status == expected)
    if expected == 200 {
        #expect(answer.body == #"{"status":"leader"}"#)
    } else {
        #expect(answer.code == "not_leader")
    }
}

@Test(
    arguments: [
        (NodeID(1), Milliseconds(5_000), 200), (NodeID(1), Milliseconds(5_001), 503),
        (NodeID(1), nil, 503), (nil, Milliseconds(0), 503),
    ] as [(NodeID?, Milliseconds?, Int)])
func aReadyNodeIsCaughtUpAndConnected(
    _ leader: NodeID?, _ staleness: Milliseconds?, _ expected: Int
) throws {
    var client = Client()
    let answer = try client.response(
        "GET", "/readyz", to: status(.follower, leader: leader), staleness: staleness)
    #expect(answer.status == expected)
    #expect(expected == 503 || answer.body == #"{"status":"ready"}"#)
    #expect(answer.code == (expected == 503 ? "not_ready" : nil))
}

/// Payments, releases and reads still work.
@Test(arguments: [("/readyz", "ready"), ("/leaderz", "leader")])
func impairedNodeStaysReadyAndListsItsImpairments(
    _ path: String, _ name: String
) throws {
    var client = Client()
    let answer = try client.response("GET", path, to: status(impairments: [.storageFull]))
    #expect(answer.status == 200)
    #expect(
        answer.body.hasPrefix(
            #"{"status":"\#(name)","impairments":[{"code":"storage_full","detail":"Too many"#))
}

@Test func aNodeThatIsNotReadySaysWhy() throws {
    var client = Client()
    let answer = try client.response(
        "GET", "/readyz", to: status(.follower, leader: nil, impairments: [.clockDiffers]))
    #expect(answer.status == 503)
    #expect(answer.body.contains("This node's clock differs from the other nodes'"))
}

@Test func operatorActionsAreRendered() throws {
    var client = Client()
    let transfer = try client.response("POST", "/cluster/transfer", to: .outcome(.done))
    #expect(transfer.status == 202)
    #expect(transfer["location"] == "/cluster/status")
    #expect(transfer.body == #"{"status":"transferring"}"#)
    let elsewhere = try client.response(
        "POST", "/cluster/transfer",
        to: .notLeader(LeaderHint(leader: NodeID(1), term: Term(7))))
    #expect(elsewhere.status == 307)
    #expect(elsewhere["location"] == "http://127.0.0.1:8101/cluster/transfer")
    let snapshot = try client.response("POST", "/cluster/snapshot", to: .outcome(.done))
    #expect(snapshot.status == 202)
    #expect(snapshot.body == #"{"status":"copying"}"#)
    let flush = try client.response("POST", "/cluster/flush", to: .outcome(.done))
    #expect(flush.status == 204)
    #expect(flush.body == "")
}

@Test(arguments: [
    (TransferError.notLeader(leader: NodeID(1)), 503, "no_leader"),
    (.unfitTarget, 422, "invalid_field"),
    (.transferring(to: NodeID(1)), 409, "idempotency_in_progress"),
])
func everyTransferErrorHasItsProblem(_ refusal: TransferError, _ status: Int, _ code: String) throws
{
    var client = Client()
    let answer = try client.response("POST", "/cluster/transfer", to: .transferFailed(refusal))
    #expect(answer.status == status)
    #expect(answer.code == code)
    #expect(answer["retry-after"] == (status == 422 ? nil : "1"))
}

@Test(arguments: [
    (MembershipChangeError.notLeader(leader: nil), 503, "no_leader"),
    (.transferring(to: NodeID(1)), 409, "idempotency_in_progress"),
    (.noSuccessor, 409, "no_quorum"),
    (.changeInProgress, 409, "idempotency_in_progress"), (.notAMember(NodeID(9)), 404, "not_found"),
    (.notAVoter(NodeID(9)), 422, "invalid_field"), (.lastVoter, 409, "no_quorum"),
    (.tooMany(limit: 7), 422, "limit_exceeded"),
    (.noQuorum(silent: [NodeID(2), NodeID(3)], skewed: []), 409, "no_quorum"),
])
func everyMembershipChangeErrorHasItsProblem(
    _ refusal: MembershipChangeError, _ status: Int, _ code: String
) throws {
    var client = Client()
    let answer = try client.response(
        "DELETE", "/cluster/members/2", to: .membershipChangeFailed(refusal))
    #expect(answer.status == status)
    #expect(answer.code == code)
    #expect(
        (answer["retry-after"] == nil) == ["not_found", "no_quorum"].contains(code) || status == 422
    )
}

@Test func backupResponseDescribesTheBackup() throws {
    var client = Client()
    let (incoming, decision) = try client.decode("GET", "/cluster/backup", body: [])
    guard case .backup = decision else {
        Issue.record("\(decision)")
        return
    }
    let view = BackupView(bytes: 7, index: LogIndex(23), staleness: Milliseconds(12))
    let begun = try Client.receive(incoming.backup(view, of: "39ae26b1ffff"))
    #expect(begun.status == 200)
    #expect(begun["content-type"] == "application/x-tar")
    #expect(
        begun["content-disposition"] == "attachment; filename=\"holdfast-39ae26b1-23.tar\"")
    #expect(begun["holdfast-staleness-ms"] == "12")
    #expect(begun["request-id"] != nil)
    #expect(try Client.receive(incoming.backup(nil, of: "39ae26b1ffff")).status == 200)
}

@Test(arguments: [
    (BackupRefusal.busy, "overloaded", "60"), (.unavailable, "overloaded", "5"),
    (.storageFull, "storage_full", "60"), (.failed, "not_ready", "60"),
])
func everyBackupRefusalHasItsProblem(_ refusal: BackupRefusal, _ code: String, _ seconds: String)
    throws
{
    let incoming = try Client().incoming("GET", "/cluster/backup")
    let answer = try Client.receive(incoming.problemResponse(refusal))
    #expect(answer.status == 503)
    #expect(answer.code == code)
    #expect(answer["retry-after"] == seconds)
}
