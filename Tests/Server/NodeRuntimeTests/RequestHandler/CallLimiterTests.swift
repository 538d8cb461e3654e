import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Telemetry
import Testing
import Wire

@testable import NodeRuntime

// How handlers count calls against their callers' quotas. Quotas take a day to refill here, longer
// than any test lasts.

private func limit(_ calls: String, by caller: String, _ quota: Int) -> [String: String] {
    [
        "limits": """
        [{"calls": "\(calls)", "by": "\(caller)", "quota": \(quota), "window_seconds": 86400}]
        """
    ]
}

private func hold(for user: String) -> String {
    """
    POST /events/evt_001g0000000000000000000000004/reservations
    {"client_reservation_id": "k", "user_id": "\(user)", "seat_ids": ["A"]}
    """
}

@Suite struct CallLimiterTests {
    /// The quota is the same whichever thread serves the connection.
    @Test(arguments: HTTPThreads.allCases)
    func aCallerHasOneQuotaForAllConnections(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, limit("commits", by: "address", 3))
        let release = "DELETE /reservations/hold_001g0000000000000000000000006"
        var refused = 0
        for _ in 0..<8 {
            let client = try WireClient(stage)
            let asked = stage.node.submitted.count
            try client.send([release])
            stage.iterate {
                client.receive()
                return stage.node.submitted.count > asked || !client.responses.isEmpty
            }
            if let answer = client.responses.first {
                #expect(answer.status == 429)
                #expect(answer.body?["code"]?.text == "rate_limited")
                refused += 1
            }
        }
        #expect(refused == 5)
        #expect(stage.node.submitted.count == 3)
        #expect(stage.metrics.limitedCalls[.commits].value == 5)
    }

    @Test func eachUserHasASeparateQuota() throws {
        let stage = try HandlerStage(.onTheNodesThread, limit("holds", by: "user", 1))
        for (user, isTaken) in [("a", true), ("b", true), ("a", false)] {
            let client = try WireClient(stage)
            try client.send([hold(for: user)])
            if isTaken {
                let asked = stage.node.submitted.count
                stage.iterate { stage.node.submitted.count > asked }
            } else {
                #expect(client.await(1).map(\.status) == [429])
            }
        }
        #expect(stage.node.submitted.count == 2)
    }

    /// Bodies of 64 KiB are parsed elsewhere, and any body can be padded to that size.
    @Test func aPaddedRequestCountsAgainstTheQuota() throws {
        let stage = try HandlerStage(.onTheNodesThread, limit("holds", by: "user", 1))
        let body = hold(for: "a").split(separator: "\n", maxSplits: 1)[1]
        let padded = hold(for: "a") + String(repeating: " ", count: 65_536 - body.utf8.count)
        let clients = try (0..<2).map { _ in
            let client = try WireClient(stage)
            try client.send([padded])
            return client
        }
        stage.iterate {
            for client in clients { client.receive() }
            return stage.node.submitted.count + clients.flatMap(\.responses).count == 2
        }
        #expect(clients.flatMap(\.responses).map(\.status) == [429])
    }

    /// A request that found no leader is submitted again, which is not a second call.
    @Test func aRequestThatWaitsForALeaderCountsOnce() throws {
        let stage = try HandlerStage(.onTheNodesThread, limit("holds", by: "user", 1))
        let client = try WireClient(stage)
        try client.send([hold(for: "a")])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .unavailable(.noLeader))
        stage.handlers[0].leaderDidChange(NodeID(2))
        stage.iterate { stage.node.submitted.count == 2 }
        stage.answer(1, .outcome(.released))
        #expect(client.await(1).map(\.status) == [204])
    }

    /// All holds reach the leader, so the leader's count covers the whole cluster.
    @Test func theLeaderCountsForwardedRequests() throws {
        let stage = try HandlerStage(.onTheNodesThread, limit("holds", by: "user", 1))
        let parts = hold(for: "a").split(separator: "\n", maxSplits: 1)
        for id in 1...2 as ClosedRange<UInt64> {
            stage.receive(
                ForwardRequest(
                    id: id, method: "POST", target: String(parts[0].dropFirst(5)),
                    headers: ["host": "a"], body: Array(parts[1].utf8)),
                from: NodeID(id == 1 ? 1 : 3))
        }
        #expect(stage.node.submitted.count == 1)
        #expect(stage.node.answered.map(\.response.status) == [429])
    }
}
