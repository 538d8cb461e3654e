import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import SystemIO
import Telemetry
import Testing

@testable import NodeRuntime

// How request handlers shut down, and how they answer while the node is too busy.

private let hold = "DELETE /reservations/hold_001g0000000000000000000000006"

@Suite struct DrainTests {
    @Test(arguments: HTTPThreads.allCases)
    func drainingAnswersPendingRequestsAndThenCloses(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let idle = try (0..<8).map { _ in
            let client = try WireClient(stage)
            try client.send(["GET /healthz"])
            client.await(1)
            return client
        }
        let asking = try (0..<8).map { _ in
            let client = try WireClient(stage)
            try client.send([hold])
            return client
        }
        stage.iterate { stage.node.submitted.count == 8 }
        for handler in stage.handlers { handler.drain() }
        stage.iterate {
            for client in idle { client.receive() }
            return idle.allSatisfy(\.hasEnded)
        }
        #expect(asking.allSatisfy { !$0.hasEnded && $0.responses.isEmpty })
        #expect(stage.node.drained < stage.handlers.count)
        for number in 0..<8 { stage.answer(number, .outcome(.released)) }
        stage.iterate { stage.node.drained == stage.handlers.count }
        for client in asking {
            #expect(client.await(1).map(\.status) == [204])
            #expect(client.responses[0].closes)
        }
    }

    /// Requests that were sent before the drain are answered before the node may exit.
    @Test(arguments: HTTPThreads.allCases)
    func drainingAnswersUnreadRequests(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let clients = try (0..<8).map { _ in try WireClient(stage) }
        stage.iterate { stage.metrics.httpConnections.value == 8 }
        for client in clients { try client.send([hold]) }
        for handler in stage.handlers { handler.drain() }
        stage.iterate { stage.node.submitted.count == 8 }
        #expect(stage.node.drained < stage.handlers.count)
        for number in 0..<8 { stage.answer(number, .outcome(.released)) }
        stage.iterate { stage.node.drained == stage.handlers.count }
    }

    /// The leader may have executed the request, so the client gets its outcome or "unknown".
    @Test(arguments: HTTPThreads.allCases)
    func drainingWaitsForForwardedRequests(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, ["leader_routing": #""forward""#])
        let client = try WireClient(stage)
        try client.send([hold])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .notLeader(LeaderHint(leader: NodeID(1), term: Term(3))))
        stage.iterate { stage.node.forwarded.count == 1 }
        for handler in stage.handlers { handler.drain() }
        for _ in 0..<20 { stage.iterate() }
        #expect(stage.node.drained < stage.handlers.count)
        #expect(client.await(1).map(\.status) == [504])
        stage.iterate { stage.node.drained == stage.handlers.count }
    }

    /// The node's last answers are still in the mailboxes when it exits.
    @Test func loopsSendTheirLastAnswersBeforeExiting() throws {
        let stage = try HandlerStage(.onTwoLoops)
        let clients = try (0..<8).map { _ in
            let client = try WireClient(stage)
            try client.send([hold])
            return client
        }
        stage.iterate { stage.node.submitted.count == 8 }
        for number in 0..<8 { stage.answer(number, .outcome(.released)) }
        for handler in stage.handlers { handler.flush() }
        stage.end()
        for client in clients {
            client.receive()
            #expect(client.responses.map(\.status) == [204])
            #expect(client.hasEnded)
        }
    }
}

@Suite struct DrainAnnouncementTests {
    @Test(arguments: HTTPThreads.allCases)
    func anAnnouncedDrainFailsReadinessButKeepsServing(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        for handler in stage.handlers { handler.announceEnd(in: .seconds(3_600)) }
        let client = try WireClient(stage)
        try client.send([hold])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .outcome(.released))
        // Once this answer arrives, the loop has received the announcement too.
        #expect(client.await(1).map(\.status) == [204])
        try client.send(["GET /readyz"])
        #expect(client.await(2).map(\.status) == [204, 503])
        #expect(client.responses[1].body?["code"]?.text == "not_ready")
        #expect(client.responses.allSatisfy { !$0.closes })
    }

    @Test(arguments: HTTPThreads.allCases)
    func responsesCloseConnectionsOnceTheNoticeRunsOut(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        for handler in stage.handlers { handler.announceEnd(in: .zero) }
        stage.iterate {
            let client = try? WireClient(stage)
            try? client?.send(["GET /healthz"])
            return client?.await(1).first?.closes ?? false
        }
    }
}

@Suite struct FullMailboxTests {
    /// The answer arrives even though the mailbox is never emptied. Ending a hold has reserved
    /// space.
    @Test func aFullMailboxIsReportedAtOnce() throws {
        let stage = try HandlerStage(.onTwoLoops, ["queue_depth_max": "16"])
        func clients(_ count: Int, _ request: String) throws -> [WireClient] {
            try (0..<count).map { _ in
                let client = try WireClient(stage)
                try client.send([request])
                return client
            }
        }
        let buyers = try clients(20, "GET /orders/ord_001g0000000000000000000000008")
        let refused = try awaitAnswers(buyers, count: 4)
        #expect(refused.map(\.status) == [503, 503, 503, 503])
        #expect(refused.allSatisfy { $0.body?["code"]?.text == "overloaded" })
        let releasing = try clients(5, hold)
        #expect(try awaitAnswers(releasing, count: 1).map(\.status) == [503])
        stage.iterate { stage.node.submitted.count == 20 }
        for number in 0..<20 { stage.answer(number, .outcome(.released)) }
        stage.iterate {
            for client in buyers + releasing { client.receive() }
            return (buyers + releasing).allSatisfy { $0.responses.count == 1 }
        }
        #expect(releasing.count { $0.responses[0].status == 204 } == 4)
    }

    /// The answers that arrived while the node's loop was not running.
    private func awaitAnswers(
        _ clients: [WireClient], count: Int
    ) throws -> [WireClient.Response] {
        let end = SystemClock.monotonicNow() + .seconds(60)
        while clients.flatMap(\.responses).count < count, SystemClock.monotonicNow() < end {
            for client in clients { client.receive() }
        }
        return clients.flatMap(\.responses)
    }

    /// An answer is never dropped. If it finds no space, it is sent later, in order.
    @Test func aFullMailboxDelaysTheNodesAnswers() throws {
        let inbox = Mailbox<HandlerMessage>(capacity: 2, wakeup: try Wakeup())
        let link = HandlerLink(inbox)
        for number in 1...5 { link.notForwarded(RequestID(UInt64(number))) }
        var seen: [UInt64] = []
        for count in [2, 2, 1, 0] {
            link.flush()
            var batch: [HandlerMessage] = []
            inbox.drain(into: &batch)
            #expect(batch.count == count)
            for case .notForwarded(let id) in batch { seen.append(id.rawValue) }
        }
        #expect(seen == [1, 2, 3, 4, 5])
    }
}
