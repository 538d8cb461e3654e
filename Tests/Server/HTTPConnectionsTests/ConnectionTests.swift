import HTTPProtocol
import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// How many connections there may be, and how they end.
struct ConnectionTests {
    @Test func connectionsBeyondTheLimitWaitAndAreServedWhenOthersEnd() throws {
        var limits = HTTPServerLimits()
        limits.connectionsMax = 2
        let server = try TestServer(limits: limits)
        var clients = try (0..<4).map { _ in try RawClient(server) }
        // Each begins another request, so that none is idle.
        for (number, client) in clients.enumerated() { try client.send(get("/\(number)") + "G") }
        server.iterate { server.requests.count == 2 }
        server.pass(Milliseconds(20))
        #expect(server.connectionCount == 2)
        #expect(server.requests.count == 2)
        for number in 3...4 {
            clients.removeFirst()
            // This happens within a few iterations, not at the next sweep.
            var iterations = 0
            server.iterate {
                iterations += 1
                return server.requests.count == number
            }
            #expect(iterations < 20)
            #expect(server.connectionCount == 2)
        }
        #expect(clients.flatMap { $0.responses(1) }.map(\.body) == ["/2", "/3"])
    }

    /// Clients with idle connections must not keep others out.
    @Test func newConnectionsReplaceIdleOnes() throws {
        var limits = HTTPServerLimits()
        limits.connectionsMax = 40
        let server = try TestServer(.manually, limits: limits)
        let busy = try RawClient(server)
        try busy.send(get("/busy"))
        server.iterate { server.requests.count == 1 }
        let idle = try (1..<40).map { _ in
            server.pass(Milliseconds(1))
            return try RawClient(server)
        }
        server.iterate { server.connectionCount == 40 }
        let new = try RawClient(server)
        try new.send(get("/new"))
        server.iterate { server.requests.count == 2 }
        for number in 0...1 { server.answer(number) }
        #expect(busy.responses(1).map(\.body) == ["/busy"])
        #expect(new.responses(1).map(\.body) == ["/new"])
        for client in idle { client.receive() }
        #expect(idle.map(\.end).prefix(32).allSatisfy { $0 != .open })
        #expect(idle.map(\.end).suffix(7).allSatisfy { $0 == .open })
    }

    /// Clients that begin a request and never end it must not keep others out.
    @Test func newConnectionsReplaceTheSlowest() throws {
        var limits = HTTPServerLimits()
        limits.connectionsMax = 2
        let server = try TestServer(limits: limits)
        let slow = try (0..<2).map { _ in try RawClient(server) }
        for client in slow { try client.send("G") }
        server.iterate { server.connectionCount == 2 }
        let new = try RawClient(server)
        try new.send(get("/new"))
        server.pass(Milliseconds(900))
        #expect(server.requests.isEmpty)
        server.pass(Milliseconds(600))
        server.iterate { server.requests.count == 1 }
        #expect(new.responses(1).map(\.body) == ["/new"])
        for client in slow { client.awaitEnd() }
    }

    /// Closing a connection on one server makes space on the other.
    @Test func serversWithOneAllowanceShareTheLimit() throws {
        let allowance = ConnectionAllowance(connectionsMax: 3)
        let servers = try (0..<2).map { _ in try TestServer(.atOnce, allowance) }
        func iterate(until isDone: () -> Bool) {
            servers[0].iterate {
                servers[1].iterate()
                return isDone()
            }
        }
        var clients = try [0, 1, 0, 1].map { try RawClient(servers[$0]) }
        for client in clients { try client.send(get("/") + "G") }
        iterate { servers.map(\.requests.count).reduce(0, +) == 3 }
        for _ in 0..<20 { iterate { true } }
        #expect(servers.map(\.connectionCount).reduce(0, +) == 3)
        let full = servers.firstIndex { $0.requests.count == 2 }
        #expect(full != nil)
        clients.removeAll { $0.server === servers[full ?? 0] }
        iterate {
            for server in servers { server.pass(Milliseconds(1)) }
            return servers.map(\.requests.count) == [2, 2]
        }
    }

    /// The answer makes the client's kernel reset the connection before the server has closed it.
    @Test func aClientThatSendsConnectionCloseAndLeavesIsHarmless() throws {
        let server = try TestServer()
        var client: RawClient? = try RawClient(server)
        try client?.send(get("/", "Connection: close"))
        client = nil
        server.iterate { server.requests.count == 1 && server.connectionCount == 0 }
    }

    @Test func aResponseToAClientThatIsGoneIsDropped() throws {
        let server = try TestServer(.manually)
        var client: RawClient? = try RawClient(server)
        try client?.send(get("/a") + get("/b"))
        server.iterate { server.requests.count == 2 }
        client?.resetAtEnd()
        client = nil
        server.iterate { server.connectionCount == 0 }
        server.answer(1)
        server.answer(0)
        server.iterate()
        // The next connection reuses the slot, and must not get a late response.
        let next = try RawClient(server)
        try next.send(get("/c"))
        server.iterate { server.requests.count == 3 }
        server.answer(0)
        server.pass(Milliseconds(5))
        next.receive()
        #expect(next.received.isEmpty)
        server.answer(2)
        #expect(next.responses(1).map(\.body) == ["/c"])
    }

    @Test func aClientThatVanishesDuringAResponseIsForgotten() throws {
        let server = try TestServer()
        server.answerBody = [UInt8](repeating: 0x78, count: 32 << 20)
        var client: RawClient? = try RawClient(server)
        try client?.send(get("/"))
        server.iterate { server.requests.count == 1 }
        server.pass(Milliseconds(5))
        client?.resetAtEnd()
        client = nil
        server.iterate { server.connectionCount == 0 }
    }

    @Test func aSlowReadersFurtherRequestsAreNotRead() throws {
        let server = try TestServer()
        // More than the kernel's buffers and the server's own hold together.
        server.answerBody = [UInt8](repeating: 0x78, count: 500_000)
        let client = try RawClient(server)
        try client.send((0..<60).map { get("/\($0)") }.joined())
        server.pass(Milliseconds(50))
        let asked = server.requests.count
        #expect((1..<60).contains(asked))
        server.iterate {
            client.receive()
            return client.received.count > 60 * 500_000
        }
        #expect(server.paths == (0..<60).map { "/\($0)" })
    }

    @Test func anAbandonedRequestClosesItsConnectionWithoutAResponse() throws {
        let server = try TestServer(.manually)
        let client = try RawClient(server)
        try client.send(get("/a") + get("/b"))
        server.iterate { server.requests.count == 2 }
        server.server?.abandon(server.requests[0].slot)
        client.awaitEnd()
        #expect(client.received.isEmpty)
        #expect(server.connectionCount == 0)
        server.answer(1)
        server.iterate()
    }

    /// The service may abandon a request from within `respond`. Later requests on that connection
    /// must not be read.
    @Test func nothingIsReadAfterAnAbandonedRequest() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        let service = AbandoningService()
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0))
        let address = listener.address
        let server = try HTTPServer(
            loop: loop, listener: listener, limits: HTTPServerLimits(), service: service)
        service.server = server
        let socket = try StreamSocket.connect(to: address)
        var output = OutputBuffer(byteLimit: 1)
        output.append(Array((get("/a") + get("/b")).utf8))
        #expect(try output.flush(to: socket) == .everything)
        while service.count == 0 {
            loop.iterate(waitingAtMost: .seconds(1))
            server.flush()
        }
        loop.iterate(waitingAtMost: .zero)
        #expect(service.count == 1)
        #expect(server.connectionCount == 0)
        service.server = nil
    }

    private final class AbandoningService: HTTPService {
        weak var server: HTTPServer<AbandoningService>?
        var count = 0
        func validateHead(_ head: RequestHead, on _: ConnectionID) -> HeadDecision {
            .accept(bodyBytesMax: 0)
        }
        func respond(to request: IncomingRequest, at slot: ResponseSlot) {
            count += 1
            server?.abandon(slot)
        }
        func errorResponse(to error: RequestError, head: RequestHead?) -> HTTPResponse {
            HTTPResponse(.badRequest)
        }
    }

    @Test func aReleasedServerLeavesNothingOnTheLoop() throws {
        let server = try TestServer(.manually)
        let client = try RawClient(server)
        try client.send(get("/"))
        server.iterate { server.requests.count == 1 }
        server.stop()
        #expect(server.loop.registrationCount == 0)
        client.awaitEnd()
        server.answer(0)
    }
}
