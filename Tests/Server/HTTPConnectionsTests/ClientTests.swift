import Glibc
import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import Testing

/// The outcome that a client reports for each request, whatever the server does.
struct ClientTests {
    /// Long enough for the client to check its deadlines.
    private let sweep = Milliseconds(51)
    private let ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

    @Test func aRequestIsAnsweredAndTheConnectionIsUsedAgain() throws {
        let server = try ScriptedServer()
        for number in 1...3 {
            try server.send(.post, "/\(number)", body: "b")
            try server.iterate { server.peers.first?.text.hasSuffix("\r\n\r\nb") == true }
            #expect(server.client?.requestsInFlight == 1)
            try server.peers[0].send(ok)
            try server.iterate { server.outcomes.count == number }
            #expect(server.client?.requestsInFlight == 0)
        }
        #expect(server.labels == ["200 ok", "200 ok", "200 ok"])
        #expect(server.peers.count == 1)
        #expect(server.peers[0].text.hasPrefix("POST /1 HTTP/1.1\r\nHost: a\r\n"))
    }

    @Test func requestsWaitForAFreeConnectionInOrder() throws {
        let server = try ScriptedServer(connectionsMax: 2)
        for number in 1...5 { try server.send(.get, "/\(number)") }
        try server.iterate {
            server.peers.count == 2 && server.peers.allSatisfy { !$0.text.isEmpty }
        }
        #expect(server.client?.requestsInFlight == 5)
        try server.pass(Milliseconds(10))
        #expect(server.peers.count == 2)
        while server.outcomes.count < 5 {
            for peer in server.peers where server.outcomes.count < 5 {
                let answered = server.outcomes.count
                try peer.send(ok)
                try server.iterate { server.outcomes.count > answered }
            }
        }
        #expect(server.labels.allSatisfy { $0 == "200 ok" })
        let asked = server.peers.map { $0.text.ranges(of: "GET").count }
        #expect(asked.reduce(0, +) == 5)
    }

    @Test func oneRequestTooManyIsNotSent() throws {
        let server = try ScriptedServer(connectionsMax: 1, waitingMax: 2)
        for number in 1...3 { try server.send(.get, "/\(number)") }
        // The completion is not called before `send` returns.
        #expect(server.outcomes.isEmpty)
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["not sent"])
    }

    @Test func withoutAServerNothingIsSent() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        // No other test listens at this address.
        let address = try ListeningSocket(at: .ipv4(0x7F02_0001, port: 0)).address
        let client = HTTPClient(loop: loop, addresses: [address], connectionsMax: 2, waitingMax: 9)
        let request = HTTPRequest(
            .get, try #require(RequestTarget("/")), host: try #require(HTTPHost("a")))
        var reasons: [String] = []
        for _ in 0..<3 {
            client.send(request, timeout: .seconds(60)) { outcome in
                if case .failure(.notSent(let reason)) = outcome { reasons.append(reason) }
            }
        }
        while reasons.count < 3 { loop.iterate(waitingAtMost: .seconds(10)) }
        #expect(reasons.allSatisfy { $0.contains("refused") })
        #expect(client.requestsInFlight == 0)
    }

    /// Nothing listens at one other address, and a link-local one without a scope is unreachable.
    @Test func aClientTriesEachOfTheServersAddresses() throws {
        let closed = try ListeningSocket(at: .ipv4(0x7F02_0003, port: 0)).address
        let server = try ScriptedServer(
            after: [closed, .ipv6(high: 0xFE80 << 48, low: 1, port: 1)], connectionsMax: 2)
        for number in 1...2 { try server.send(.get, "/\(number)") }
        try server.iterate {
            server.peers.count == 2 && server.peers.allSatisfy { !$0.text.isEmpty }
        }
        for peer in server.peers { try peer.send(ok) }
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["200 ok", "200 ok"])
    }

    @Test func aRequestWithoutAnAnswerTimesOutAndItsConnectionIsNotUsedAgain() throws {
        let server = try ScriptedServer(connectionsMax: 1)
        try server.send(timeout: .seconds(5))
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.pass(Milliseconds(4_999))
        #expect(server.outcomes.isEmpty)
        try server.pass(sweep)
        #expect(server.labels == ["timed out"])
        // The late answer must not be taken for the next request's.
        try server.peers[0].send("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlate")
        try server.send()
        try server.iterate { server.peers.count == 2 && !server.peers[1].text.isEmpty }
        try server.peers[1].send(ok)
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["timed out", "200 ok"])
    }

    @Test func aRequestThatWaitsTooLongIsNotSent() throws {
        let server = try ScriptedServer(connectionsMax: 1)
        try server.send()
        try server.send(timeout: .seconds(5))
        try server.pass(Milliseconds(4_999))
        #expect(server.outcomes.isEmpty)
        try server.pass(sweep)
        #expect(server.labels == ["not sent"])
        #expect(server.client?.requestsInFlight == 1)
    }

    @Test func waitingForAConnectionDoesNotShortenTheResponseTimeout() throws {
        let server = try ScriptedServer(connectionsMax: 1)
        for _ in 1...2 { try server.send(timeout: .seconds(5)) }
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.pass(Milliseconds(4_900))
        try server.peers[0].send(ok)
        try server.iterate { server.outcomes.count == 1 }
        try server.pass(Milliseconds(4_900))
        try server.peers[0].send(ok)
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["200 ok", "200 ok"])
    }

    @Test(arguments: [
        "", "HTTP/1.1 200 OK\r\nContent-Len", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhal",
    ])
    func aServerThatClosesEarlyLeavesARequestUnanswered(_ part: String) throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(part)
        server.drop(0)
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["unanswered"])
    }

    @Test func aMalformedResponseLeavesARequestUnanswered() throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send("SMTP ready\r\n")
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["unanswered"])
    }

    @Test func aBodyBeyondTheLimitIsUnanswered() throws {
        let server = try ScriptedServer(limits: HTTPLimits(bodyBytesMax: 3))
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nmuch")
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["unanswered"])
    }

    @Test func aBodyThatEndsWithTheConnectionIsWhole() throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send("HTTP/1.1 200 OK\r\n\r\nwhole")
        try server.pass(Milliseconds(5))
        #expect(server.outcomes.isEmpty)
        server.drop(0)
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["200 whole"])
    }

    @Test func interimResponsesAreSkippedAndHeadHasNoBody() throws {
        let server = try ScriptedServer()
        try server.send(.head)
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(
            "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n")
        try server.iterate { server.outcomes.count == 1 }
        try server.send()
        try server.iterate { server.peers[0].text.contains("GET") }
        try server.peers[0].send(ok)
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["200 ", "200 ok"])
    }

    @Test func aConnectionThatTheServerWantsClosedIsNotReused() throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
        try server.iterate { server.outcomes.count == 1 }
        try server.send()
        try server.iterate { server.peers.count == 2 }
    }

    /// The server closed the kept-alive connection, and the loop has not turned since.
    @Test func aStaleConnectionIsNotUsed() throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(ok)
        try server.iterate { server.outcomes.count == 1 }
        server.drop(0)
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(ok)
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["200 ok", "200 ok"])
    }

    /// Otherwise a server could answer the next request before it is asked.
    @Test(arguments: ["", "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil", "H"])
    func unsolicitedBytesEndTheConnection(_ unasked: String) throws {
        let server = try ScriptedServer(connectionsMax: 1)
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        try server.peers[0].send(ok + unasked)
        // The next request is already waiting for the first to finish.
        try server.send()
        let answering = unasked.isEmpty ? 0 : 1
        try server.iterate {
            server.peers.count == answering + 1
                && server.peers[answering].text.ranges(of: "GET").count == 2 - answering
        }
        try server.peers[answering].send(ok)
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["200 ok", "200 ok"])
    }

    /// A server may refuse a body that it has not read; the answer is what counts.
    @Test func aResponseBeforeTheRequestIsFullySentCounts() throws {
        let server = try ScriptedServer(connectionsMax: 1)
        try server.send(.post, "/", body: String(repeating: "b", count: 32 << 20))
        try server.iterate { server.peers.count == 1 }
        let refusal = "HTTP/1.1 413 Content Too Large\r\nContent-Length: 0\r\n\r\n"
        try server.peers[0].send(refusal)
        try server.iterate { server.outcomes.count == 1 }
        #expect(server.labels == ["413 "])
        // The rest of the body is not sent, so nothing may follow on this connection.
        try server.send()
        try server.iterate { server.peers.count == 2 && !server.peers[1].text.isEmpty }
        #expect(server.peers[1].text.hasPrefix("GET / "))
    }

    @Test func aCompletionThatSendsAgainIsNotCalledRecursively() throws {
        let loop = try EventLoop(wakeup: Wakeup())
        let address = try ListeningSocket(at: .ipv4(0x7F02_0002, port: 0)).address
        let client = HTTPClient(loop: loop, addresses: [address], connectionsMax: 1, waitingMax: 1)
        let request = HTTPRequest(
            .get, try #require(RequestTarget("/")), host: try #require(HTTPHost("a")))
        var failures = 0
        func again() {
            client.send(request, timeout: .seconds(60)) { _ in
                failures += 1
                if failures < 2_000 { again() }
            }
        }
        again()
        while failures < 2_000 { loop.iterate(waitingAtMost: .seconds(10)) }
        #expect(client.requestsInFlight == 0)
    }

    @Test func aReleasedClientLeavesNothingOnTheLoop() throws {
        let server = try ScriptedServer()
        try server.send()
        try server.iterate { server.peers.first?.text.isEmpty == false }
        server.stop()
        #expect(server.loop.registrationCount == 0)
        try server.pass(Milliseconds(60))
        #expect(server.outcomes.isEmpty)
    }

    @Test func aConnectionAttemptTimesOut() throws {
        let clock = ManualClock()
        let loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        // A full backlog: the kernel drops further attempts to connect.
        let listener = try ListeningSocket(at: .ipv4(0x7F00_0001, port: 0), backlog: 1)
        var fillers: [Filler] = []
        for _ in 0..<4 { fillers.append(Filler(try .connect(to: listener.address))) }
        let client = HTTPClient(
            loop: loop, addresses: [listener.address], connectionsMax: 1, waitingMax: 9,
            connectTimeout: .seconds(1))
        let request = HTTPRequest(
            .get, try #require(RequestTarget("/")), host: try #require(HTTPHost("a")))
        var outcome: ScriptedServer.Outcome?
        client.send(request, timeout: .seconds(60)) { outcome = $0 }
        loop.iterate(waitingAtMost: .zero)
        clock.advance(by: Milliseconds(999))
        loop.iterate(waitingAtMost: .zero)
        #expect(outcome == nil)
        clock.advance(by: sweep)
        loop.iterate(waitingAtMost: .zero)
        guard case .failure(.notSent)? = outcome else {
            Issue.record("\(String(describing: outcome))")
            return
        }
        withExtendedLifetime(fillers) {}
    }

    private final class Filler {
        let socket: StreamSocket
        init(_ socket: consuming StreamSocket) { self.socket = socket }
    }
}
