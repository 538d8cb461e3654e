import API
import HTTPConnections
import Inventory
import NodeCore
import Primitives
import Raft
import Testing
import Wire

@testable import NodeRuntime

// No request is rejected during a change of leader.

private let hold = "DELETE /reservations/hold_001g0000000000000000000000006"

@Suite struct LeaderlessTests {
    @Test(arguments: HTTPThreads.allCases)
    func aRequestWithoutALeaderWaitsForTheNextLeader(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        try client.send([hold])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .unavailable(.noLeader))
        for handler in stage.handlers { handler.leaderDidChange(NodeID(2)) }
        stage.iterate { stage.node.submitted.count == 2 }
        stage.answer(1, .outcome(.released))
        #expect(client.await(1).map(\.status) == [204])
    }

    /// The node to which the request was forwarded is no longer the leader.
    @Test(arguments: HTTPThreads.allCases)
    func aRequestIsForwardedAgainToTheNewLeader(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, ["leader_routing": #""forward""#])
        let client = try WireClient(stage)
        try client.send([hold])
        stage.iterate { stage.node.submitted.count == 1 }
        for leader in [NodeID(1), NodeID(2)] {
            for handler in stage.handlers { handler.leaderDidChange(leader) }
            stage.answer(
                stage.node.submitted.count - 1,
                .notLeader(LeaderHint(leader: leader, term: Term(3))))
            stage.iterate { stage.node.forwarded.last?.leader == leader }
            let id = stage.node.forwarded[stage.node.forwarded.count - 1].request.id
            let answer =
                leader == NodeID(1)
                ? ForwardResponse(
                    id: id, status: 503, headers: [:], body: Array(#"{"code":"no_leader"}"#.utf8))
                : ForwardResponse(id: id, status: 204, headers: [:], body: [])
            let asked = stage.node.submitted.count
            stage.handlers[RequestID(id).handler].receiveForwardResponse(answer)
            if leader == NodeID(1) { stage.iterate { stage.node.submitted.count > asked } }
        }
        #expect(client.await(1).map(\.status) == [204])
    }

    /// The client gets an error if there has been no leader for a long time, or if the request has
    /// waited too long.
    @Test(arguments: [(0, 0, 1_999, true), (0, 0, 2_000, false), (9_000, 7_000, 9_001, false)])
    func aRequestDoesNotWaitForALeaderForever(led: Int64, started: Int64, now: Int64, isKept: Bool)
        throws
    {
        func time(_ milliseconds: Int64) -> MonotonicTime {
            .zero + Milliseconds(milliseconds)
        }
        var requests = LeaderlessRequests(since: .zero)
        let request = try PendingRequest.sample(1, startedAt: time(started))
        #expect(requests.keep(request, leaderSeenAt: time(led), at: time(now)) == isKept)
    }
}
