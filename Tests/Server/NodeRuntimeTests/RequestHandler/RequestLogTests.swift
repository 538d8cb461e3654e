import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Synchronization
import SystemIO
import Telemetry
import Testing
import Wire

@testable import NodeRuntime

// Which requests a node logs, and what their lines say. Time moves only when a test moves it.

private let release = "DELETE /reservations/hold_001g0000000000000000000000006"

/// A stage with one client, whose log is kept in memory.
private final class LoggingStage {
    private final class Output: Sendable { let lines = Mutex<[[UInt8]]>([]) }

    let stage: HandlerStage
    let client: WireClient
    let clock = ManualClock()
    private let output = Output()

    init(_ settings: [String: String] = [:], level: LogLevel = .info) throws {
        let logger = Logger(level: level, node: nil, now: { .zero }) { [output] line in
            output.lines.withLock { $0.append(line) }
        }
        stage = try HandlerStage(.onTheNodesThread, settings, clock: .manual(clock), logger: logger)
        client = try WireClient(stage)
    }

    /// The lines without their time, braces and quotes.
    var lines: [String] {
        output.lines.withLock { $0 }.map { line in
            let fields = String(decoding: line.dropLast(2), as: UTF8.self).split(separator: ",")
            return fields.dropFirst().joined(separator: " ").filter { $0 != "\"" }
        }
    }

    func advance(_ milliseconds: Int64) {
        clock.advance(by: Milliseconds(milliseconds))
        stage.iterate()
    }

    /// Sends a request, and waits until the core has it.
    func submit(_ request: String = release) throws {
        let count = stage.node.submitted.count
        try client.send([request])
        stage.iterate { stage.node.submitted.count > count }
    }

    func answer(_ answer: Answer) { stage.answer(stage.node.submitted.count - 1, answer) }

    func call(taking milliseconds: Int64 = 0, _ answer: Answer) throws {
        try submit()
        advance(milliseconds)
        self.answer(answer)
        client.await(client.responses.count + 1)
    }
}

@Suite struct RequestLogTests {
    private let route = "message:request request_id:r0 method:DELETE route:/reservations/{id}"

    @Test func onlyFailedAndSlowRequestsAreLoggedByDefault() throws {
        let node = try LoggingStage()
        try node.call(taking: 2_000, .outcome(.released))
        try node.call(.outcome(.refused(.holdExpired)))
        #expect(node.lines.isEmpty)
        try node.call(taking: 2_001, .outcome(.released))
        try node.call(taking: 5, .unavailable(.storageFull))
        let expected = [
            "status:204 reason:slow total_ms:2001 log_ms:2001",
            "status:503 code:storage_full reason:failed retry_after_seconds:1 total_ms:5 log_ms:5",
        ]
        #expect(node.lines == expected.map { "level:warn \(route) \($0)" })
    }

    @Test(arguments: [("all", 120), ("none", 0), ("slow", 0)])
    func onlyAllIgnoresTheLevelAndTheRate(_ mode: String, _ count: Int) throws {
        let node = try LoggingStage(["request_log": "\"\(mode)\""], level: .error)
        for _ in 1...60 {
            try node.call(.outcome(.released))
            try node.call(.unavailable(.overloaded))
        }
        #expect(node.lines.count == count)
    }

    @Test func aFloodIsCountedAndHidesNoOtherReason() throws {
        let node = try LoggingStage()
        for _ in 1...57 { try node.call(.unavailable(.overloaded)) }
        try node.call(taking: 3_000, .outcome(.released))
        #expect(node.lines.count == 51)
        node.advance(7_000)
        let summary = "level:warn message:requests left out of the log reason:failed count:7"
        #expect(node.lines.dropFirst(51) == [summary])
        try node.call(.unavailable(.overloaded))
        #expect(node.lines.count == 53)
    }

    @Test func theTimeIsSplitIntoElectionAndForwarding() throws {
        let node = try LoggingStage(["leader_routing": #""forward""#])
        try node.submit()
        node.answer(.unavailable(.noLeader))
        node.advance(900)
        node.answer(.notLeader(LeaderHint(leader: NodeID(1), term: Term(3))))
        let id = try #require(node.stage.node.forwarded.first).request.id
        node.advance(1_500)
        node.stage.handlers[0].receiveForwardResponse(
            ForwardResponse(id: id, status: 204, headers: ["Request-Id": "r0"], body: []))
        let times = "total_ms:2400 election_ms:900 forward_ms:1500"
        #expect(
            node.lines == ["level:warn \(route) status:204 reason:slow forwarded_to:1 \(times)"])
    }

    @Test func theProvidersTimeIsToldFromTheLogs() throws {
        let node = try LoggingStage()
        try node.submit()
        node.advance(2_500)
        var reply = Reply(
            id: node.stage.node.submitted[0].id, answer: .outcome(.released), freshAsOf: nil)
        reply.providerMilliseconds = 2_000
        node.stage.handlers[0].receiveReply(reply)
        #expect(node.lines.first?.hasSuffix("total_ms:2500 log_ms:500 provider_ms:2000") == true)
    }

    @Test func aRequestThatNeverArrivesWholeIsLogged() throws {
        let node = try LoggingStage()
        try node.client.send(
            [], beginning: "\(release) HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n")
        node.stage.iterate {
            node.clock.advance(by: .seconds(1))
            return !node.lines.isEmpty
        }
        #expect(node.lines[0].contains("status:408 code:request_timeout reason:slow"))
        #expect(node.lines[0].hasSuffix("receive_ms:30000"))
    }

    @Test func aCallerWhoHasLeftIsLogged() throws {
        let node = try LoggingStage()
        do {
            let leaving = try WireClient(node.stage)
            try leaving.send([release])
            node.stage.iterate { node.stage.node.submitted.count == 1 }
            withExtendedLifetime(leaving) {}
        }
        node.advance(600)
        node.answer(.outcome(.released))
        #expect(node.lines.first?.contains("reason:abandoned caller_left:true") == true)
    }
}
