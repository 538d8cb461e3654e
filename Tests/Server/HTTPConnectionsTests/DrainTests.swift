import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// How a server shuts down: it answers all requests that have arrived, and closes idle connections.
struct DrainTests {
    @Test func drainingClosesIdleConnectionsAtOnce() throws {
        let server = try TestServer()
        let fresh = try RawClient(server)
        let used = try RawClient(server)
        try used.send(get("/"))
        #expect(used.responses(1).count == 1)
        server.iterate { server.connectionCount == 2 }
        server.server?.drain()
        #expect(server.connectionCount == 0)
        fresh.awaitEnd()
        used.awaitEnd()
        #expect(fresh.end == .closed && used.end == .closed)
    }

    /// This way, few clients send a request on a connection that is being closed.
    @Test func withoutKeepAliveEachConnectionEndsWithItsNextResponse() throws {
        let server = try TestServer()
        let used = try RawClient(server)
        try used.send(get("/"))
        #expect(used.responses(1).map(\.closes) == [false])
        server.server?.disableKeepAlive()
        let fresh = try RawClient(server)
        for client in [used, fresh] {
            try client.send(get("/a") + get("/b"))
            client.awaitEnd()
            #expect(client.parsed().suffix(2).map(\.closes) == [false, true])
        }
    }

    @Test func drainingAnswersPendingRequestsAndTheLastSaysClose() throws {
        let server = try TestServer(.manually)
        let client = try RawClient(server)
        try client.send(get("/a") + get("/b"))
        server.iterate { server.requests.count == 2 }
        server.server?.drain()
        server.pass(Milliseconds(10))
        server.answer(0)
        server.answer(1)
        client.awaitEnd()
        #expect(client.parsed().map(\.body) == ["/a", "/b"])
        #expect(client.parsed().map(\.closes) == [false, true])
        // The client leaves its end open.
        #expect(server.connectionCount == 1)
        server.pass(.seconds(6))
        #expect(server.connectionCount == 0)
    }

    /// All the requests have arrived, and each waits for the answer before it.
    @Test func writesThatWaitForOneAnotherAreAllAnswered() throws {
        let server = try TestServer(.manually)
        let client = try RawClient(server)
        try client.send(post("/a", "x") + post("/b", "x") + get("/c") + post("/d", "x"))
        try client.socket.shutdownSending()
        server.iterate { server.requests.count == 1 }
        server.server?.drain()
        for number in 0..<4 {
            server.iterate { server.requests.count == number + 1 }
            server.answer(number)
        }
        client.awaitEnd()
        #expect(client.parsed().map(\.body) == ["/a", "/b", "/c", "/d"])
        #expect(client.parsed().map(\.closes) == [false, false, false, true])
    }

    @Test func aPartlyReceivedRequestMayFinishDuringTheDrain() throws {
        let server = try TestServer()
        let client = try RawClient(server)
        try client.send("GET /a HTT")
        server.iterate { server.connectionCount == 1 }
        server.server?.drain()
        server.pass(Milliseconds(10))
        try client.send("P/1.1\r\nHost: a\r\n\r\n" + get("/b"))
        client.awaitEnd()
        #expect(client.parsed().map(\.body) == ["/a"])
        #expect(client.parsed().map(\.closes) == [true])
    }

    @Test func aRequestThatArrivedBeforeTheDrainIsAnswered() throws {
        let server = try TestServer()
        let client = try RawClient(server)
        server.iterate { server.connectionCount == 1 }
        try client.send(get("/a"))
        // The loop has not turned since.
        server.server?.drain()
        client.awaitEnd()
        #expect(client.parsed().map(\.body) == ["/a"])
    }

    @Test func allRequestsThatArrivedBeforeTheDrainAreAnswered() throws {
        let server = try TestServer()
        let client = try RawClient(server)
        server.iterate { server.connectionCount == 1 }
        try client.send(get("/a") + post("/b", "x") + get("/c"))
        server.server?.drain()
        client.awaitEnd()
        #expect(client.parsed().map(\.body) == ["/a", "/bx", "/c"])
        #expect(client.parsed().map(\.closes) == [false, false, true])
    }

    @Test func connectionsInTheBacklogAreServed() throws {
        let server = try TestServer()
        let clients = try (0..<150).map { _ in try RawClient(server) }
        for client in clients { try client.send(get("/")) }
        server.server?.drain()
        for client in clients { client.awaitEnd() }
        #expect(clients.allSatisfy { $0.parsed().count == 1 })
    }

    /// Otherwise a client would wait for an answer until the process ends.
    @Test func connectionsAfterTheDrainAreRefusedAtOnce() throws {
        let server = try TestServer()
        let address = try #require(server.server?.address)
        let early = try RawClient(server)
        try early.send(get("/"))
        server.server?.drain()
        #expect(throws: SystemError.self) {
            try StreamSocket.connect(to: address).connectionResult()
        }
        early.awaitEnd()
        #expect(early.responses(1).count == 1)
    }
}
