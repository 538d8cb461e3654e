import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// How long a server waits, and for what.
struct DeadlineTests {
    @Test(arguments: [
        "G", "GET / HTTP/1.1\r\nHost: a\r\n", post("/", "body").dropLast(1).description,
        get("/", "Transfer-Encoding: chunked") + "3\r\nab",
    ])
    func aRequestThatTakesTooLongToArriveIs408(_ request: String) throws {
        let client = try RawClient(TestServer(limits: .with(\.requestTimeout, .seconds(1))))
        try client.begin(request)
        client.server.pass(Milliseconds(999))
        client.receive()
        #expect(client.end == .open && client.received.isEmpty)
        client.server.pass(sweep)
        client.awaitEnd()
        #expect(
            client.parsed() == [
                RawClient.Response(status: 408, body: "too slow", closes: true)
            ])
        #expect(client.server.requests.isEmpty)
    }

    @Test func unfinishedRequestsAreRefusedOnceTheyTakeTooMuchMemory() throws {
        var limits = HTTPServerLimits()
        limits.inputBytesTotalMax = 4_000
        let server = try TestServer(limits: limits)
        let clients = try (0..<3).map { _ in try RawClient(server) }
        let start = "GET / HTTP/1.1\r\nHost: a\r\nX: " + String(repeating: "y", count: 3_000)
        try clients[0].begin(start)
        try clients[1].send(start)
        clients[1].awaitEnd()
        try clients[0].send("\r\nConnection: close\r\n\r\n")
        clients[0].awaitEnd()
        // The memory is free again.
        try clients[2].begin(start)
        try clients[2].send("\r\nConnection: close\r\n\r\n")
        clients[2].awaitEnd()
        #expect(clients.map { $0.parsed().map(\.status) } == [[200], [503], [200]])
    }

    @Test func tricklingBytesDoNotExtendTheDeadline() throws {
        let client = try RawClient(TestServer(limits: .with(\.requestTimeout, .seconds(1))))
        try client.begin("GET / HTTP/1.1\r\nHost: a\r\nX: ")
        for _ in 0..<99 {
            try client.send("y")
            client.server.pass(Milliseconds(10))
        }
        client.receive()
        #expect(client.end == .open && client.received.isEmpty)
        client.server.pass(sweep)
        client.awaitEnd()
        #expect(client.parsed().map(\.status) == [408])
    }

    @Test func eachRequestHasItsOwnDeadline() throws {
        let client = try RawClient(TestServer(limits: .with(\.requestTimeout, .seconds(1))))
        for number in 1...4 {
            try client.begin("GET /\(number)")
            client.server.pass(Milliseconds(900))
            try client.send(" HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(client.responses(number).count == number)
        }
        #expect(client.end == .open)
    }

    @Test func aConnectionWithoutARequestEndsSilently() throws {
        let client = try RawClient(TestServer(limits: .with(\.idleTimeout, .seconds(1))))
        client.server.iterate { client.server.connectionCount == 1 }
        client.server.pass(Milliseconds(999))
        #expect(client.server.connectionCount == 1)
        client.server.pass(sweep)
        client.awaitEnd()
        #expect(client.received.isEmpty)
        #expect(client.server.connectionCount == 0)
    }

    @Test func aKeptAliveConnectionEndsWhenItStaysIdle() throws {
        let client = try RawClient(TestServer(limits: .with(\.idleTimeout, .seconds(1))))
        client.server.iterate { client.server.connectionCount == 1 }
        client.server.pass(Milliseconds(900))
        try client.send(get("/"))
        #expect(client.responses(1).map(\.closes) == [false])
        client.server.pass(Milliseconds(999))
        #expect(client.server.connectionCount == 1)
        client.server.pass(sweep)
        client.awaitEnd()
        #expect(client.server.connectionCount == 0)
    }

    /// The service has its own timeout. No deadline of the server cuts it short, whatever the
    /// connection waited for before.
    @Test(arguments: [get("/"), get("/", "Connection: close"), get("/") + "GET /par"])
    func noDeadlineAppliesWhileTheServiceWorks(_ request: String) throws {
        var limits = HTTPServerLimits()
        limits.idleTimeout = .seconds(1)
        limits.requestTimeout = .seconds(1)
        let client = try RawClient(TestServer(.manually, limits: limits))
        client.server.iterate { client.server.connectionCount == 1 }
        client.server.pass(Milliseconds(900))
        try client.send(request)
        client.server.iterate { client.server.requests.count == 1 }
        client.server.pass(.seconds(60))
        client.receive()
        #expect(client.end == .open)
        client.server.answer(0)
        #expect(client.responses(1).map(\.status) == [200])
    }

    @Test func aLingeringClientIsClosedAfterTheTimeout() throws {
        let client = try RawClient(TestServer(limits: .with(\.lingerTimeout, .seconds(1))))
        try client.send("BAD\r\n\r\n")
        client.awaitEnd()
        client.server.pass(Milliseconds(999))
        #expect(client.server.connectionCount == 1)
        client.server.pass(sweep)
        #expect(client.server.connectionCount == 0)
    }

    @Test func aStalledReaderIsClosedButASlowOneIsNot() throws {
        let server = try TestServer(limits: .with(\.idleTimeout, .seconds(1)))
        // More than the kernel buffers for both ends.
        server.answerBody = [UInt8](repeating: 0x78, count: 32 << 20)
        let stopped = try RawClient(server)
        let slow = try RawClient(server)
        try stopped.send(get("/"))
        try slow.send(get("/"))
        server.iterate { server.requests.count == 2 }
        for round in 1...13 where server.connectionCount == 2 {
            server.pass(Milliseconds(100))
            server.iterate {
                slow.receive(atMost: 250_000)
                return slow.received.count >= round * 1_000_000
            }
        }
        #expect(server.connectionCount == 1)
        server.iterate {
            slow.receive()
            return slow.received.count > 32 << 20 || slow.end != .open
        }
        #expect(slow.parsed().map(\.body.utf8.count) == [32 << 20])
        stopped.awaitEnd()
        #expect(stopped.parsed().isEmpty)
    }

    /// A deadline of one second is checked every quarter of a second.
    private let sweep = Milliseconds(251)
}
