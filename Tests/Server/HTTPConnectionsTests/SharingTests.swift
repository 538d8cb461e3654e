import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// One client's requests must not take all of the thread's time, nor its responses all memory.
struct SharingTests {
    @Test func oneRequestDoesNotWaitForAnotherConnectionsBacklog() throws {
        let server = try TestServer()
        server.workSpan = Milliseconds(10)
        let greedy = try RawClient(server)
        let modest = try RawClient(server)
        server.iterate { server.connectionCount == 2 }
        let paths = (0..<40).map { "/\($0)" }
        try greedy.send(paths.map { get($0) }.joined())
        try modest.send(get("/modest"))
        server.iterate { server.paths.contains("/modest") }
        #expect(server.requests.count < 12, "\(server.paths)")
        #expect(greedy.responses(40).map(\.body) == paths)
        #expect(modest.responses(1).map(\.body) == ["/modest"])
    }

    /// Each connection gets its share, however many requests the others have sent.
    @Test func connectionsWithManyRequestsAlternate() throws {
        let server = try TestServer()
        server.workSpan = Milliseconds(30)
        let clients = try (0..<3).map { _ in try RawClient(server) }
        server.iterate { server.connectionCount == 3 }
        for (number, client) in clients.enumerated() {
            try client.send((0..<20).map { get("/\(number)/\($0)") }.joined())
        }
        server.iterate { server.requests.count >= 12 }
        for number in 0..<3 {
            let count = server.paths.count { $0.hasPrefix("/\(number)/") }
            #expect(count >= 2, "\(server.paths)")
        }
        for client in clients { #expect(client.responses(20).count == 20) }
    }

    /// Once its time slice is used up an iteration reads no more requests.
    @Test func anIterationEndsEvenIfMoreRequestsAreWaiting() throws {
        let server = try TestServer()
        server.workSpan = Milliseconds(10)
        let clients = try (0..<30).map { _ in try RawClient(server) }
        server.iterate { server.connectionCount == 30 }
        for client in clients { try client.send(get("/")) }
        server.iterate()
        #expect(server.requests.count < 6)
        server.iterate { server.requests.count == 30 }
        for client in clients { #expect(client.responses(1).count == 1) }
    }

    /// Nobody reads, and the kernel buffers a few megabytes for each connection.
    @Test func anIterationSendsNoMoreThanItsShare() throws {
        let server = try TestServer(.manually)
        let clients = try (0..<40).map { _ in try RawClient(server) }
        for client in clients { try client.send(get("/")) }
        server.iterate { server.requests.count == 40 }
        let body = String(repeating: "x", count: 8 << 20)
        for number in 0..<40 { server.answer(number, body) }
        func waiting() -> Int {
            server.server?.connections.reduce(0) { $0 + ($1?.pipeline.output.count ?? 0) } ?? 0
        }
        var before = waiting()
        #expect(before > 40 << 23)
        for _ in 0..<5 {
            server.iterate()
            let now = waiting()
            #expect(before - now <= 10 << 20)
            before = now
        }
        // Each client gets its whole response in the end.
        for client in clients {
            server.iterate {
                client.receive(atMost: 1 << 20)
                return client.received.count > 8 << 20 || client.end != .open
            }
        }
        #expect(clients.allSatisfy { $0.received.count > 8 << 20 })
    }

    @Test func connectionsWhoseResponsesAreNotReadAreClosed() throws {
        var limits = HTTPServerLimits()
        limits.outputBytesTotalMax = 30 << 20
        let server = try TestServer(limits: limits)
        server.answerBody = [UInt8](repeating: 0, count: 16 << 20)
        let clients = try (0..<4).map { _ in try RawClient(server) }
        for client in clients {
            try client.send(get("/"))
            server.pass(Milliseconds(5))
        }
        #expect(server.connectionCount == 4)
        server.pass(.seconds(2))
        let waiting = server.server?.connections.compactMap { $0?.pipeline.output.count } ?? []
        #expect(waiting.reduce(0, +) <= limits.outputBytesTotalMax)
        #expect(!waiting.isEmpty)
        // The newest connection is closed last.
        let last = server.server?.connections.last ?? nil
        #expect(last != nil && clients.last?.end == .open)
    }
}
