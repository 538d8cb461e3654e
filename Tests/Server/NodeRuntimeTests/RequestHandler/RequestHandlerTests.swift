import HTTPProtocol
import Inventory
import NodeCore
@testable import NodeRuntime
import PaymentProtocol
import Primitives
import Raft
import Telemetry
import Testing
import Wire

// Clients see the same behaviour whichever threads run the node's HTTP.

private let hold = "DELETE /reservations/hold_001g0000000000000000000000006"
private let event = "evt_001g0000000000000000000000004"
private let leader = LeaderHint(leader: NodeID(1), term: Term(7))

@Suite struct RequestHandlerTests {
    @Test(arguments: HTTPThreads.allCases)
    func responsesKeepTheOrderOfTheRequests(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        let read = "GET /reservations/hold_001g0000000000000000000000006"
        try client.send([String](repeating: read, count: 8))
        let answer = Answer.outcome(.refused(.notFound(.hold)))
        stage.iterate { stage.node.submitted.count == 8 }
        for number in [3, 7, 1, 2, 5] { stage.answer(number, answer) }
        stage.iterate()
        client.receive()
        #expect(client.responses.isEmpty)
        for number in [6, 4, 0] { stage.answer(number, answer) }
        client.await(8)
        #expect(client.responses.map(\.requestID) == (0..<8).map { "r\($0)" })
        #expect(client.responses.allSatisfy { $0.status == 404 })
    }

    @Test func aWriteWhoseClientHasHungUpIsWithdrawnWithoutACallID() throws {
        let stage = try HandlerStage(.onTheNodesThread)
        let client = try WireClient(stage)
        try client.send([hold])
        try client.hangUp()
        stage.iterate {
            client.receive()
            return client.hasEnded || !stage.node.submitted.isEmpty
        }
        #expect(client.responses.map(\.status) == [408] && stage.node.submitted.isEmpty)
    }

    @Test(arguments: HTTPThreads.allCases)
    func eachClientGetsItsOwnAnswer(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let clients = try (0..<40).map { number in
            let client = try WireClient(stage)
            try client.send([hold], id: "c\(number)-")
            return client
        }
        stage.iterate { stage.node.submitted.count == 40 }
        #expect(Set(stage.node.submitted.map(\.id)).count == 40)
        // With two loops, both have some of forty connections.
        let handlers = Set(stage.node.submitted.map(\.id.handler))
        #expect(handlers == (threads == .onTwoLoops ? [1, 2] : [0]))
        for number in (0..<40).reversed() {
            stage.answer(number, number % 2 == 0 ? .outcome(.released) : .outcomeUnknown)
        }
        for (number, client) in clients.enumerated() {
            #expect(client.await(1).map(\.requestID) == ["c\(number)-0"])
        }
        let statuses = clients.flatMap(\.responses).map(\.status)
        #expect(statuses.count { $0 == 204 } == 20)
        #expect(statuses.count { $0 == 504 } == 20)
    }

    /// Every thread shows the form that the payment program has reported to the node.
    @Test(arguments: HTTPThreads.allCases)
    func handlersShowTheLatestPaymentForm(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        func provider() throws -> String? {
            let count = client.responses.count
            try client.send(["GET /payment-form"])
            return client.await(count + 1).last?.body?["provider"]?.text
        }
        #expect(try provider() == "none")
        for handler in stage.handlers { handler.learn(PaymentForm(ofProvider: "stripe")) }
        stage.iterate()
        var shown = try provider()
        // A loop receives the update in an iteration of its own.
        for _ in 0..<1_000 where shown == "none" { shown = try provider() }
        #expect(shown == "stripe")
    }

    @Test(arguments: HTTPThreads.allCases)
    func aRefusalNamesItsSeats(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        let body = #"{"client_reservation_id":"k","user_id":"u","seat_ids":["S-A-1","S-A-3"]}"#
        try client.send(["POST /events/\(event)/reservations\n\(body)"])
        stage.iterate { stage.node.submitted.count == 1 }
        guard case .write(.hold(let new)) = stage.node.submitted[0].operation else {
            Issue.record("\(stage.node.submitted)")
            return
        }
        #expect(new.seats == ["S-A-1", "S-A-3"])
        let row = LayoutRow(id: "A", seats: .range(first: 1, last: 3))
        let layout = Layout(
            sections: [LayoutSection(id: "S", name: "S", color: nil, rows: [row])], hash: 1)
        let conflicts = [SeatConflict(seat: SeatIndex(2), state: .booked)]
        stage.answer(0, .outcome(.refused(.seatsUnavailable(conflicts, in: layout))))
        let answer = client.await(1)[0]
        #expect(answer.status == 409)
        #expect(answer.body?["conflicts"]?[0]?["seat_id"]?.text == "S-A-3")
        #expect(answer.body?["conflicts"]?[0]?["state"]?.text == "booked")
        #expect(answer.body?["conflicts"]?[1] == nil)
        #expect(stage.metrics.holds[.seatsUnavailable].value == 1)
    }

    @Test(arguments: HTTPThreads.allCases)
    func statelessRequestsAreAnsweredWithoutTheCore(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        try client.send(["GET /healthz", "GET /nowhere", "PUT /events", "POST /cluster/flush"])
        #expect(client.await(4).map(\.status) == [200, 404, 405, 401])
        try client.send(["GET /metrics", "POST /events/\(event)/reservations\n{"])
        #expect(client.await(6).suffix(2).map(\.status) == [200, 400])
        #expect(stage.node.submitted.isEmpty)
    }

    /// This includes requests that are decided by their head alone, and those with no valid head.
    @Test(arguments: HTTPThreads.allCases)
    func metricsCountEveryResponse(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        try client.send([
            "GET /nowhere", "PUT /events", "POST /cluster/flush", "GET /healthz",
            "POST /events/\(event)/reservations\n" + String(repeating: " ", count: 70_000),
        ])
        #expect(client.await(5).map(\.status) == [404, 405, 401, 200, 413])
        let garbled = try WireClient(stage)
        try garbled.send(["GET"])
        #expect(garbled.await(1).map(\.status) == [400])
        let scrape = String(decoding: stage.metrics.prometheusText(), as: UTF8.self)
        func series(_ route: String, _ method: String, _ status: Int) -> String {
            "holdfast_http_request_duration_seconds_count{"
                + #"route="\#(route)",method="\#(method)",status="\#(status)"} 1"# + "\n"
        }
        for line in [
            series("other", "other", 404), series("other", "other", 405),
            series("other", "other", 400), series("/cluster/flush", "POST", 401),
            series("/healthz", "GET", 200), series("/events/{id}/reservations", "POST", 413),
        ] {
            #expect(scrape.contains(line), "\(line)")
        }
    }

    @Test(arguments: HTTPThreads.allCases)
    func aFollowerRedirectsToTheLeader(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        try client.send([hold])
        stage.iterate { stage.node.submitted.count == 1 }
        stage.answer(0, .notLeader(leader))
        let answer = client.await(1)[0]
        #expect(answer.status == 307)
        #expect(answer.location == "http://127.0.0.1:8101" + hold.dropFirst("DELETE ".count))
        #expect(stage.node.forwarded.isEmpty)
    }

    /// The limit applies to the node, not to each loop.
    @Test(arguments: HTTPThreads.allCases)
    func connectionsAreLimitedAcrossAllLoops(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, ["http_connections_max": "16"])
        var clients = try (0..<20).map { _ in
            let client = try WireClient(stage)
            // Idle connections would be closed to make space.
            try client.send(["GET /healthz"], beginning: "GET")
            return client
        }
        func answered() -> [Bool] {
            for client in clients { client.receive() }
            return clients.map { $0.responses.count == 1 }
        }
        stage.iterate { answered().count { $0 } == 16 }
        for _ in 0..<20 { stage.iterate() }
        #expect(answered().count { $0 } == 16)
        #expect(stage.metrics.httpConnections.value == 16)
        // Freed slots are reused, whichever loop has them.
        let served = answered()
        clients = zip(clients, served).filter { !$0.1 }.map(\.0)
        #expect(clients.count == 4)
        stage.iterate { answered().allSatisfy { $0 } }
        clients = []
        stage.iterate { stage.metrics.httpConnections.value == 0 }
    }
}
