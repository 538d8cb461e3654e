import Dispatch
import HTTPProtocol
import Primitives
import Synchronization
import Testing

@testable import HTTPConnections

extension TestServer {
    fileprivate func beginLive(at slot: ResponseSlot) -> Bool {
        guard let server, server.reserveLive() else { return false }
        return server.begin(at: slot, with: HTTPResponse(.ok))
    }
}

/// Two threads must not both take the last slot.
@Test func slotsForLiveAnswersAreTakenOnce() {
    let allowance = ConnectionAllowance(connectionsMax: 1_000)
    let taken = Atomic(0)
    DispatchQueue.concurrentPerform(iterations: 4) { _ in
        for _ in 0..<400 where allowance.takeLive() { taken.add(1, ordering: .relaxed) }
    }
    #expect(taken.load(ordering: .relaxed) == 750)
    allowance.giveBackLive()
    #expect(allowance.takeLive() && !allowance.takeLive())
}

/// Answers that stay open and are written as events happen.
@Suite struct LiveBodyTests {
    private static let bytesMax = 100_000

    private func client(_ requests: [String]) throws -> RawClient {
        let client = try RawClient(TestServer(.manually))
        try client.send(requests.joined())
        client.server.iterate { client.server.requests.count == requests.count }
        return client
    }

    private func write(_ text: String, to number: Int, _ server: TestServer) -> Bool {
        let slot = server.requests[number].slot
        return server.server?.append(
            LivePiece(Array(text.utf8)), at: slot, bytesMax: Self.bytesMax) ?? false
    }

    private func receive(_ client: RawClient, until isThere: (String) -> Bool) {
        client.server.iterate {
            client.receive()
            return isThere(client.text)
        }
    }

    @Test func aLiveAnswerArrivesPieceByPieceAndEnds() throws {
        let client = try client([get("/0"), get("/1")])
        let server = client.server
        let slot = server.requests[1].slot
        #expect(server.beginLive(at: slot) == true)
        #expect(write("one", to: 1, server))
        server.iterate()
        client.receive()
        #expect(client.received.isEmpty)
        // The live answer begins once the request before it is answered.
        server.answer(0)
        receive(client) { $0.contains("one") }
        #expect(client.text.contains("Transfer-Encoding: chunked"))
        #expect(write("two", to: 1, server))
        receive(client) { $0.contains("two") }
        #expect(!client.text.hasSuffix("0\r\n\r\n"))
        server.server?.end(at: slot)
        #expect(client.responses(2).last?.body == "onetwo")
        // Nothing is sent after the end.
        _ = write("three", to: 1, server)
        client.awaitEnd()
        #expect(client.responses(2).last?.body == "onetwo")
    }

    @Test func aSlowReaderOfALiveAnswerIsDisconnected() throws {
        let client = try client([get("/0")])
        let server = client.server
        #expect(server.beginLive(at: server.requests[0].slot) == true)
        let piece = String(repeating: "x", count: 50_000)
        var pieces = 0
        while write(piece, to: 0, server), pieces < 1_000 {
            pieces += 1
            server.iterate()
        }
        #expect(pieces < 1_000)
        #expect(server.server?.connectionCount == 0)
    }

    /// They don't all end at once, because the clients reconnect.
    @Test func liveAnswersEndAfterTheirTimeout() throws {
        var limits = HTTPServerLimits()
        limits.liveTimeout = .seconds(10)
        let server = try TestServer(.manually, limits: limits)
        let clients = try (0..<4).map { _ in try RawClient(server) }
        for client in clients { try client.send(get("/")) }
        server.iterate { server.requests.count == 4 }
        for request in server.requests {
            #expect(server.beginLive(at: request.slot) == true)
        }
        server.pass(.seconds(9))
        #expect(server.connectionCount == 4)
        var counts: Set<Int> = []
        for _ in 0..<8 {
            server.pass(Milliseconds(600))
            for client in clients { client.receive() }
            counts.insert(clients.count { $0.end == .open })
        }
        #expect(counts.count > 2 && counts.contains(0), "\(counts)")
        #expect(clients.allSatisfy { $0.text.hasSuffix("0\r\n\r\n") })
    }

    @Test func aClientThatLeavesALiveAnswerIsNoticed() throws {
        var client: RawClient? = try client([get("/0")])
        let server = try #require(client?.server)
        #expect(server.beginLive(at: server.requests[0].slot) == true)
        server.iterate()
        #expect(server.server?.connectionCount == 1)
        client = nil
        server.iterate { server.server?.connectionCount == 0 }
    }

    @Test func aLiveAnswerToHEADHasNoBody() throws {
        let client = try client(["HEAD / HTTP/1.1\r\nHost: a\r\n\r\n"])
        let server = client.server
        let slot = server.requests[0].slot
        #expect(server.beginLive(at: slot) == false)
        #expect(client.text.isEmpty)
        receive(client) { $0.hasSuffix("\r\n\r\n") }
        #expect(client.text.hasPrefix("HTTP/1.1 200"))
    }
}
