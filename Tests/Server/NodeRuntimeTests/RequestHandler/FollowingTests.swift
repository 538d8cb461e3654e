import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import SystemIO
import Telemetry
import Testing

@testable import NodeRuntime

private func event(_ number: Int) -> EventID {
    EventID(group: .first, shard: ShardID(1), bits: UInt128(number))
}

private func seats(of event: EventID, count: Int, revision: UInt32) -> Answer {
    let row = LayoutRow(id: "A", seats: .range(first: 1, last: .init(count)))
    let layout = Layout(
        sections: [LayoutSection(id: "S", name: "S", color: nil, rows: [row])], hash: 1)
    let content = CreateEvent(
        event: event, owner: "o", bodyHash: 0, name: "N",
        venue: VenueID(group: .first, shard: .system, bits: 1),
        startsAt: .zero, onSaleAt: nil, currency: "EUR",
        prices: [SectionPrice(section: "*", amount: 1)],
        ttl: HoldTTL(minSeconds: 1, defaultSeconds: 1, maxSeconds: 1), maxSeatsPerUser: nil)
    let view = EventView(
        content: EventContent(event: content, layout: layout, createdAt: .zero),
        revision: Revision(.init(revision)))
    let state: SeatState = revision % 2 == 0 ? .available : .held
    var map = SeatMapView(event: view, asOf: .zero, states: Array(repeating: state, count: count))
    map.versions = Array(repeating: revision, count: count)
    return .seatMap(map)
}

extension HandlerStage {
    /// Answers every request for seats, starting with the request at this index.
    fileprivate func answerWithSeats(from start: Int = 0, count: Int = 3, revision: UInt32 = 0) {
        for number in start..<node.submitted.count {
            switch node.submitted[number].operation {
            case .read(.seatMap(let event, _), _), .read(.followedSeats(let event), _):
                answer(number, seats(of: event, count: count, revision: revision))
            default: continue
            }
        }
    }

    /// Opens streams of events, as many as there are connections for, and keeps them open.
    fileprivate func follow(
        _ count: Int, seats: Int = 3, _ event: (Int) -> EventID
    ) throws -> [WireClient] {
        let clients = try (0..<count).map { number in
            let client = try WireClient(self)
            try client.send(["GET /events/\(event(number).text)/stream"])
            return client
        }
        var answered = node.submitted.count
        iterate {
            answerWithSeats(from: answered, count: seats)
            answered = node.submitted.count
            for client in clients { client.receive() }
            return clients.allSatisfy { $0.status != nil }
        }
        return clients
    }
}

/// Subscribers who only watch must leave space for buyers.
@Suite struct FollowingTests {
    @Test(arguments: HTTPThreads.allCases)
    func subscribersLeaveConnectionsForOtherClients(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads, ["http_connections_max": "16"])
        let clients = try stage.follow(20) { _ in event(1) }
        #expect(clients.count { $0.status == 200 } == 12)
        let refused = clients.filter { $0.status == 503 }
        #expect(refused.count == 8)
        let answer = try #require(refused.first?.responses.first)
        #expect(answer.body?["code"]?.text == "overloaded" && answer.retryAfter != nil)
        // Other clients are served even while all subscribers stay connected.
        for _ in 0..<3 {
            let other = try WireClient(stage)
            try other.send(["GET /healthz"])
            stage.iterate {
                other.receive()
                return !other.responses.isEmpty
            }
            #expect(other.responses.map(\.status) == [200])
        }
    }

    /// Each snapshot takes the budget of more than four seconds.
    @Test func httpThreadsShareOneStreamBudget() throws {
        let stage = try HandlerStage(.onTwoLoops, ["stream_bytes_per_second_max": "65536"])
        let start = SystemClock.monotonicNow()
        let first = try stage.follow(1, seats: 300_000) { _ in event(1) }
        let others = try stage.follow(12, seats: 300_000) { _ in event(1) }
        let earned = Int(SystemClock.monotonicNow().milliseconds(since: start).rawValue / 4_000)
        let admitted = others.count { $0.status == 200 }
        // Both threads may admit a stream before either has paid for it.
        #expect(first[0].status == 200 && admitted <= 2 * earned)
    }

    @Test func newStreamsWaitForTheBudget() throws {
        let clock = ManualClock()
        let stage = try HandlerStage(
            .onTheNodesThread, ["stream_bytes_per_second_max": "65536"], clock: .manual(clock))
        let first = try stage.follow(1, seats: 30_000) { _ in event(1) }
        let second = try WireClient(stage)
        try second.send(["GET /healthz", "GET /events/\(event(1).text)/stream"])
        second.await(1)
        for _ in 0..<10 {
            let answered = stage.node.submitted.count
            clock.advance(by: Milliseconds(100))
            stage.iterate()
            stage.answerWithSeats(from: answered, count: 30_000)
        }
        #expect(first[0].status == 200 && stage.metrics.subscribers.value == 2)
    }

    @Test func aHotEventsStreamsEndAndNewOnesAreRefusedWithoutTheCore() throws {
        let clock = ManualClock()
        let stage = try HandlerStage(
            .onTheNodesThread, ["stream_bytes_per_second_max": "65536"], clock: .manual(clock))
        let clients = try stage.follow(5, seats: 500) { _ in event(1) }
        #expect(clients.allSatisfy { $0.status == 200 })
        for revision in 1...30 as ClosedRange<UInt32> {
            let answered = stage.node.submitted.count
            clock.advance(by: Milliseconds(150))
            stage.iterate()
            stage.answerWithSeats(from: answered, count: 500, revision: revision)
        }
        try #require(stage.metrics.subscribers.value == 0)
        let asked = stage.node.submitted.count
        #expect(try stage.follow(1) { _ in event(1) }[0].await(1).first?.retryAfter == "10")
        #expect(stage.node.submitted.count == asked)
        #expect(try stage.follow(1) { _ in event(2) }[0].status == 200)
    }

    /// A chain of theatres has thousands of events, and each has a subscriber.
    @Test(arguments: HTTPThreads.allCases)
    func subscribersMayFollowManyEvents(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        // One at a time, because a slow machine would refuse reads that wait long for a slot.
        let clients = try (0..<600).flatMap { number in try stage.follow(1) { _ in event(number) } }
        #expect(clients.allSatisfy { $0.status == 200 })
    }

    /// The node has begun to shut down by the time the core answers.
    @Test(arguments: HTTPThreads.allCases)
    func subscribersDoNotDelayShutdown(_ threads: HTTPThreads) throws {
        let stage = try HandlerStage(threads)
        let client = try WireClient(stage)
        try client.send(["GET /events/\(event(1).text)/stream"])
        stage.iterate { stage.node.submitted.count == 1 }
        for handler in stage.handlers { handler.drain() }
        stage.iterate()
        stage.answerWithSeats()
        for _ in 0..<400 where stage.node.drained < stage.handlers.count { stage.iterate() }
        #expect(stage.node.drained == stage.handlers.count)
        client.receive()
        #expect(client.responses.map(\.status) == [503])
    }
}

/// The output queued for a client that doesn't read is limited to one large answer.
@Test func largeAnswersAreSentOneAtATime() throws {
    let stage = try HandlerStage(.onTheNodesThread)
    let client = try WireClient(stage)
    try client.send((1...5).map { "GET /events/\(event($0).text)/seatmap" })
    for _ in 0..<20 { stage.iterate() }
    #expect(stage.node.submitted.count == 1)
    for number in 0..<5 {
        stage.iterate { stage.node.submitted.count == number + 1 }
        stage.answerWithSeats(from: number)
    }
    #expect(client.await(5).map(\.status) == [200, 200, 200, 200, 200])
}
