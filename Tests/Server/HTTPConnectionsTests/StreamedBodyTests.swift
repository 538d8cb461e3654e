import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// Answers whose bodies come from another thread, piece by piece.
@Suite struct StreamedBodyTests {
    private static let pieceBytes = 50_000

    /// A client that has sent the given number of requests, none of which is answered yet.
    private func client(
        asking count: Int = 1, limits: HTTPServerLimits = HTTPServerLimits()
    ) throws -> RawClient {
        let client = try RawClient(TestServer(.manually, limits: limits))
        try client.send((0..<count).map { get("/\($0)") }.joined())
        client.server.iterate { client.server.requests.count == count }
        return client
    }

    /// Begins the response to a request. The body comes from the returned pipe.
    private func begin(_ number: Int, _ server: TestServer, bytes: Int?) throws -> BytePipe {
        let pipe = try BytePipe(bytesMax: 128 * 1_024, receiver: server.loop.wakeup)
        server.server?.respond(
            at: server.requests[number].slot, with: HTTPResponse(.ok),
            StreamedBody(from: pipe, bytes: bytes))
        return pipe
    }

    /// Sends pieces of one letter each from another thread, until the pipe refuses them.
    private func send(_ pieces: Int, into pipe: BytePipe) throws -> Thread {
        try Thread.start(name: "sender") {
            for number in 0..<pieces {
                let letter = UInt8(ascii: "a") + UInt8(number % 26)
                let piece = [UInt8](repeating: letter, count: Self.pieceBytes)
                guard pipe.send(piece) else { return }
            }
            _ = pipe.finish()
        }
    }

    private func expect(_ body: String, _ pieces: Int) {
        let bytes = Array(body.utf8)
        let letters = stride(from: 0, to: bytes.count, by: Self.pieceBytes).map {
            bytes[$0] - UInt8(ascii: "a")
        }
        #expect(body.utf8.count == pieces * Self.pieceBytes)
        #expect(letters == (0..<pieces).map { UInt8($0 % 26) })
    }

    @Test(arguments: [40 * pieceBytes, nil])
    func aStreamedAnswerArrivesWholeAndInOrder(_ bytes: Int?) throws {
        let client = try client(asking: 3)
        client.server.answer(2)
        let pipe = try begin(1, client.server, bytes: bytes)
        let sender = try send(40, into: pipe)
        client.server.iterate()
        client.receive()
        #expect(client.received.isEmpty)
        client.server.answer(0)
        let responses = client.responses(3)
        #expect(responses.map(\.status) == [200, 200, 200])
        #expect(responses.first?.body == "/0" && responses.last?.body == "/2")
        expect(responses[1].body, 40)
        sender.join()
        // The connection stays open.
        try client.send(get("/3"))
        client.server.iterate { client.server.requests.count == 4 }
        client.server.answer(3)
        #expect(client.responses(4).last?.body == "/3")
    }

    @Test func aStreamWaitsForASlowReaderWithBoundedMemory() throws {
        let client = try client()
        let pipe = try begin(0, client.server, bytes: 400 * Self.pieceBytes)
        let sender = try send(400, into: pipe)
        client.server.iterate {
            client.server.server?.connections[0]?.pipeline.output.isEmpty == false
        }
        for _ in 0..<200 {
            client.server.iterate()
            #expect(client.server.server?.connections[0]?.pipeline.output.count ?? 0 < 700_000)
        }
        expect(client.responses(1)[0].body, 400)
        sender.join()
    }

    /// The client can tell that the body is incomplete, because the connection ends first.
    @Test(arguments: [true, false])
    func anIncompleteStreamEndsTheConnection(_ senderFails: Bool) throws {
        let client = try client()
        let pipe = try begin(0, client.server, bytes: 1_000)
        #expect(pipe.send([UInt8](repeating: 0x61, count: 999)))
        client.server.iterate {
            client.receive()
            return client.text.hasSuffix("aaa")
        }
        let sender = try Thread.start(name: "sender") {
            if senderFails { pipe.fail() } else { _ = pipe.finish() }
        }
        client.awaitEnd()
        sender.join()
        #expect(client.parsed().isEmpty)
        #expect(client.text.contains("Content-Length: 1000"))
        #expect(client.server.connectionCount == 0)
    }

    @Test func aStreamsSenderLearnsThatTheClientIsGone() throws {
        let server = try TestServer(.manually)
        var client: RawClient? = try RawClient(server)
        try client?.send(get("/"))
        server.iterate { server.requests.count == 1 }
        let sender = try send(10_000, into: try begin(0, server, bytes: 10_000 * Self.pieceBytes))
        server.iterate { server.server?.connections[0]?.pipeline.output.isEmpty == false }
        client = nil
        server.iterate { server.connectionCount == 0 }
        sender.join()
        // A body for a connection that is already closed is refused too.
        let late = try begin(0, server, bytes: nil)
        #expect(!late.send([1]))
    }

    @Test func aStreamDropsAReaderThatReadsNothing() throws {
        let client = try client(limits: .with(\.idleTimeout, Milliseconds(50)))
        let pipe = try begin(0, client.server, bytes: 10_000 * Self.pieceBytes)
        // A slow source is not the client's fault.
        client.server.pass(Milliseconds(200))
        #expect(client.server.connectionCount == 1)
        let sender = try send(10_000, into: pipe)
        // The sockets buffer a few megabytes before they are full.
        client.server.iterate {
            client.server.pass(Milliseconds(1))
            return client.server.connectionCount == 0
        }
        sender.join()
    }

    @Test func aStreamedAnswerToHEADHasNoBody() throws {
        let client = try RawClient(TestServer(.manually))
        try client.send("HEAD /0 HTTP/1.1\r\nHost: a\r\n\r\n")
        client.server.iterate { client.server.requests.count == 1 }
        let pipe = try begin(0, client.server, bytes: nil)
        #expect(!pipe.send([1]))
        #expect(client.responses(1, answering: .head).map(\.status) == [200])
        #expect(!client.text.contains("Content-Length"))
    }
}
