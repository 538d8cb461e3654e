import HTTPProtocol
import HTTPConnections
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import holdfast_bench

/// A caller, the nodes that it calls, and the answers that it got.
private final class Calls {
    let loop: EventLoop
    private let clock: ManualClock
    let nodes: ClusterNodes
    private var caller: Caller?
    private(set) var answers: [(status: UInt16, body: String)] = []

    init(
        _ loop: EventLoop, _ clock: ManualClock, _ testNodes: [StubServer],
        timeout: Milliseconds = .seconds(3_600)
    ) {
        self.loop = loop
        self.clock = clock
        nodes = ClusterNodes(testNodes.map(\.address))
        let caller = Caller(loop: loop, nodes: nodes, timeout: timeout)
        caller.handler = { [unowned self] status, body in
            answers.append((status, String(decoding: [UInt8](copying: body), as: UTF8.self)))
        }
        self.caller = caller
    }

    func begin(_ destination: Destination = .leader) {
        caller?.call(destination) { $0.appendRequest("POST", "/here", body: Array("body".utf8)) }
    }

    /// Makes a call and runs the loop until it is answered, skipping pauses between attempts.
    func call(_ destination: Destination = .leader) {
        let before = answers.count
        begin(destination)
        iterate {
            self.clock.advance(by: Milliseconds(1))
            return self.answers.count > before
        }
    }

    func iterate(until isDone: () -> Bool) {
        #expect(throws: Never.self) {
            try TestSupport.iterate(
                { loop.iterate(waitingAtMost: Milliseconds(10)) }, until: isDone)
        }
    }

    func abandon() { caller?.abandon() }
}

struct CallerTests {
    private let loop: EventLoop
    /// Time advances only when a test moves the clock.
    private let clock = ManualClock()

    init() throws { loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock)) }

    /// Runs the loop while time passes, one millisecond per iteration.
    private func pass(_ span: Milliseconds) {
        for _ in 0..<span.rawValue {
            clock.advance(by: Milliseconds(1))
            loop.iterate(waitingAtMost: .zero)
        }
    }

    private func node(
        _ reply: @escaping (IncomingRequest) -> StubServer.Answer
    ) throws -> StubServer { try StubServer(loop: loop, answer: reply) }

    @Test func successiveCallsShareOneConnection() throws {
        var bodies: [[UInt8]] = []
        let only = try node { request in
            bodies.append(request.body)
            return .answer(.created, body: "\"\(bodies.count)\"")
        }
        let calls = Calls(loop, clock, [only])
        let registrations = loop.registrationCount
        for _ in 0..<5 { calls.call() }
        #expect(calls.answers.map(\.status) == [201, 201, 201, 201, 201])
        #expect(calls.answers.map(\.body) == ["\"1\"", "\"2\"", "\"3\"", "\"4\"", "\"5\""])
        #expect(bodies.allSatisfy { $0 == Array("body".utf8) })
        // Both ends of one connection.
        #expect(loop.registrationCount == registrations + 2)
        #expect(calls.nodes.tally == CallTally())
    }

    @Test func aRedirectIsFollowedAndRemembered() throws {
        let leader = try node { _ in .answer(.created) }
        let follower = try node { _ in
            .redirect("http://\(leader.address)/here")
        }
        let calls = Calls(loop, clock, [follower, leader])
        calls.call()
        calls.call()
        #expect(calls.answers.map(\.status) == [201, 201])
        #expect(follower.requests.count == 1 && leader.requests.count == 2)
        #expect(calls.nodes.tally == CallTally(redirected: 1))
    }

    @Test func aRedirectLoopIsFollowedWithPauses() throws {
        let first = try node { _ in .hangUp }
        let second = try node { _ in
            .redirect("http://\(first.address)/here")
        }
        first.answer = { _ in .redirect("http://\(second.address)/here")
        }
        let calls = Calls(loop, clock, [first, second])
        calls.begin()
        var asked: Int { first.requests.count + second.requests.count }
        // The second redirect in a row is followed at once too.
        calls.iterate { asked == 3 }
        for pause in [20, 20, 20] {
            let before = asked
            for _ in 0..<20 { loop.iterate(waitingAtMost: .zero) }
            pass(Milliseconds(Int64(pause - 1)))
            #expect(asked == before)
            pass(Milliseconds(1))
            calls.iterate { asked == before + 1 }
        }
        first.answer = { _ in .answer(.created) }
        second.answer = first.answer
        calls.iterate {
            pass(Milliseconds(1))
            return !calls.answers.isEmpty
        }
        #expect(calls.answers.map(\.status) == [201])
    }

    /// The client's timeout uses the real clock.
    @Test func aBlockingClientWaitsForEachAnswer() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        let only = try StubServer(loop: loop) { request in
            request.pathText == "/venues"
                ? .answer(.created, body: #"{"venue_id":"ven_1"}"#)
                : .answer(.unprocessableContent, body: #"{"code":"invalid_field"}"#)
        }
        let driver = try Driver(at: [only])
        let id = try driver.create("/venues", "venue_id", part: "1", body: Array("{}".utf8))
        #expect(id == "ven_1")
        #expect(
            throws: BenchError.unexpected(
                call: "POST /events", status: 422, body: #"{"code":"invalid_field"}"#)
        ) {
            try driver.create("/events", "event_id", part: "2", body: Array("{}".utf8))
        }
    }

    @Test func aBlockingClientTimesOut() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        let silent = try StubServer(loop: loop) { _ in .silence }
        let client = BlockingClient(loop: loop, nodes: ClusterNodes([silent.address]))
        #expect(throws: BenchError.unanswered(call: "GET /x", seconds: 0)) {
            _ = try client.perform("GET /x", within: Milliseconds(200)) {
                $0.appendRequest("GET", "/x")
            }
        }
    }

    /// This happens when the client is given only a follower's address.
    @Test func aBlockingClientNamesALeaderThatItWasNotGiven() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        let follower = try StubServer(loop: loop) { _ in
            .redirect("http://127.0.0.1:1/x")
        }
        let client = BlockingClient(loop: loop, nodes: ClusterNodes([follower.address]))
        let leader = SocketAddress.ipv4(0x7F00_0001, port: 1)
        #expect(throws: BenchError.unanswered(call: "GET /x", seconds: 0, unknownLeader: leader)) {
            _ = try client.perform("GET /x", within: Milliseconds(200)) {
                $0.appendRequest("GET", "/x")
            }
        }
    }
}
