import Foundation
import HoldfastClient
import Synchronization
import Testing

// The default transport against a node whose every byte comes from a script.

/// It lives until the tests end, so no other test finds a kept connection to its port.
private final class ScriptedNode: Sendable {
    enum Step {
        case answer(String)
        case answerAndClose(String)
    }

    struct Request {
        let connection: Int
        let head: String
        let body: Data

        var callID: Substring? { head.firstMatch(of: /Holdfast-Call: (\S+)/)?.1 }
    }

    private let listener: Listener
    private let state: Mutex<(steps: [Step], requests: [Request])>
    let closedCount = Atomic(0)

    var requests: [Request] { state.withLock { $0.requests } }

    /// After the last step, the node answers each request with its first line and its body.
    init(_ steps: [Step] = []) throws {
        listener = try Listener()
        state = Mutex((steps, []))
        Thread.detachNewThread {
            for number in 0... {
                let socket = accept(self.listener.descriptor, nil, nil)
                guard socket >= 0 else { return }
                Thread.detachNewThread { self.serve(socket, number: number) }
            }
        }
    }

    func client(key: String? = nil) -> HoldfastClient {
        var client = HoldfastClient(node: listener.url, key: key, timeLimit: .seconds(600))
        client.onRetry = { _ in }
        return client
    }

    private func serve(_ socket: Int32, number: Int) {
        while let request = Self.read(from: socket, number: number) {
            let step = state.withLock { state in
                state.requests.append(request)
                return state.steps.isEmpty ? nil : state.steps.removeFirst()
            }
            let line = request.head.prefix { !$0.isNewline }
            let echo = response(200, line + String(decoding: request.body, as: UTF8.self))
            switch step ?? .answer(echo) {
            case .answer(let text): send(socket, text, text.utf8.count, Int32(MSG_NOSIGNAL))
            case .answerAndClose(let text):
                send(socket, text, text.utf8.count, Int32(MSG_NOSIGNAL))
                shutdown(socket, Int32(SHUT_RDWR))
            }
        }
        close(socket)
        closedCount.add(1, ordering: .relaxed)
    }

    private static func read(from socket: Int32, number: Int) -> Request? {
        var bytes: [UInt8] = []
        while !bytes.reversed().starts(with: "\n\r\n\r".utf8) {
            var byte: UInt8 = 0
            guard recv(socket, &byte, 1, 0) == 1 else { return nil }
            bytes.append(byte)
        }
        let head = String(decoding: bytes, as: UTF8.self)
        let length = head.firstMatch(of: /Content-Length: (\d+)/).flatMap { Int($0.1) } ?? 0
        var body = [UInt8](repeating: 0, count: length)
        guard length == 0 || recv(socket, &body, length, Int32(MSG_WAITALL)) == length else {
            return nil
        }
        return Request(connection: number, head: head, body: Data(body))
    }
}

private func response(_ status: Int, _ body: String, header: String = "Server: s") -> String {
    "HTTP/1.1 \(status) S\r\n\(header)\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
}

private func refusal(_ status: Int, code: String = "any") -> String {
    response(status, #"{"code": "\#(code)", "status": \#(status), "detail": ""}"#)
}

@Suite(.timeLimit(.minutes(3))) struct ConnectionTests {
    @Test func aClientForEachBuyerOpensNoNewConnection() async throws {
        let node = try ScriptedNode()
        for buyer in 0..<20 { try await node.client(key: "token-\(buyer)").release("hold_1") }
        #expect(node.requests.map(\.connection) == Array(repeating: 0, count: 20))
        #expect(node.requests.allSatisfy { $0.head.contains("User-Agent: ") })
    }

    @Test func concurrentCallsGetTheirOwnAnswersWhateverTheirSize() async throws {
        let client = try ScriptedNode().client()
        try await withThrowingTaskGroup { group in
            for number in 0..<60 {
                let body = Data(repeating: 0x41, count: number == 0 ? 8_000_000 : number)
                group.addTask {
                    let answer = try await client.call("PUT", ["\(number)"], body: body)
                    let isOwn = answer == Data("PUT /\(number) HTTP/1.1".utf8) + body
                    #expect(isOwn)
                }
            }
            try await group.waitForAll()
        }
    }

    @Test func anAnswerWithoutALengthEndsWithItsConnection() async throws {
        let answer = "HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n{}"
        let client = try ScriptedNode([.answerAndClose(answer)]).client()
        #expect(try await client.call("GET", ["shop"]) == Data("{}".utf8))
    }

    @Test(arguments: [nil, Data("{}".utf8)])
    func aKeptConnectionThatBreaksCountsAsALostAttempt(body: Data?) async throws {
        let node = try ScriptedNode([
            .answer(response(200, "")), .answerAndClose(""), .answer(refusal(409)),
        ])
        try await node.client().release("hold_1")
        let problem = await #expect(throws: Problem.self) {
            try await node.client().call("POST", ["keys"], body: body)
        }
        #expect(problem?.afterLostAnswer == true)
        try #require(node.requests.map(\.connection) == [0, 0, 1])
        #expect(
            node.requests[1].callID != nil && node.requests[1].callID == node.requests[2].callID)
    }

    @Test func nothingIsSentOverAConnectionThatTheNodeHasClosed() async throws {
        let node = try ScriptedNode([.answerAndClose(response(200, "")), .answer(refusal(409))])
        try await node.client().release("hold_1")
        while node.closedCount.load(ordering: .relaxed) == 0 {
            try await Task.sleep(for: .milliseconds(1))
        }
        let problem = await #expect(throws: Problem.self) { try await node.client().release("h") }
        #expect(problem?.afterLostAnswer == false)
    }

    @Test func aServerThatClosesAtOnceGetsOneConnectionForEachAttempt() async throws {
        let listener = try Listener()
        let count = Atomic(0)
        Thread.detachNewThread {
            while case let socket = accept(listener.descriptor, nil, nil), socket >= 0 {
                count.add(1, ordering: .relaxed)
                close(socket)
            }
        }
        let client = HoldfastClient(node: listener.url, timeLimit: .zero)
        for _ in 1...20 { await #expect(throws: NoAnswer.self) { try await client.release("h") } }
        let connections = count.load(ordering: .relaxed)
        #expect(connections == 20)
    }

    @Test(arguments: [
        (refusal(503, code: "overloaded"), 0), (refusal(503, code: "no_leader"), 1),
        (refusal(503, code: "storage_full"), 0), (refusal(503, code: "memory_full"), 0),
        (refusal(504), 1), (response(503, "<h1>"), 1),
        (response(200, "", header: "Connection: close"), 1), (response(200, "") + "HTTP/1.1 4", 1),
    ])
    func aConnectionIsKeptOnlyIfItAndItsMachineAreSound(_ answer: String, next: Int) async throws {
        let node = try ScriptedNode([.answer(answer)])
        for _ in 1...2 { try await node.client().release("hold_1") }
        #expect(node.requests[1].connection == next)
    }

    @Test(arguments: [
        "HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nServer: s\r\n", "HTTP/1.1 100 Continue\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{", "SSH-2.0\r\n", "HTTP/1.1 99999 OK\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n",
        "HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n{",
        response(307, "", header: "Location: nowhere"),
        response(504, "", header: "Retry-After: \(Int.min)"),
    ])
    func aBrokenAnswerCountsAsALostAttempt(_ answer: String) async throws {
        let node = try ScriptedNode([.answerAndClose(answer), .answer(refusal(409))])
        let problem = await #expect(throws: Problem.self) { try await node.client().release("h") }
        #expect(problem?.status == 409 && problem?.afterLostAnswer == true)
    }

    @Test(arguments: [
        "99999999999999999999-01-01T00:00:00.000Z", "2027-01-01T00:00:00.99999999999999999999Z",
        "2027-01-01T9223372036854775807:00:00.000Z", "2027-01-01T00:00:00.000+9223372036854775807",
    ])
    func anAbsurdTimeOrWaitInAnAnswerIsAnError(_ time: String) async throws {
        let hold = #"""
            {"hold_id": "h", "seat_ids": [], "status": "held", "amount": 1, "currency": "EUR",
             "expires_at": "\#(time)"}
            """#
        let node = try ScriptedNode([
            .answer(response(200, hold)),
            .answer(response(503, "", header: "Retry-After: \(Int.max)")),
        ])
        await #expect(throws: (any Error).self) { try await node.client().readHold("h") }
        await #expect(throws: NoAnswer.self) { try await node.client().readHold("h") }
    }

    @Test func aLineBreakInAnArgumentAddsNoHeader() async throws {
        let (node, text) = (try ScriptedNode(), "a\r\nAdded: 1")
        _ = try await node.client(key: text).call("GET", [text], query: [text: text])
        await #expect(throws: Problem.self) { try await node.client().call("PUT", [], key: text) }
        await #expect(throws: (any Error).self) { try await node.client().call(text, ["shop"]) }
        #expect(node.requests.map { $0.head.contains("\r\nAdded") } == [false])
    }
}
