import HTTPProtocol
import Primitives
import SystemIO
import TestSupport
import Testing

@testable import HTTPConnections

/// These tunnels have no TLS, because our servers have none. `Tests/EndToEnd` tests certificates.
struct TunnelTests {
    private let loop: EventLoop

    init() throws { loop = try makeLoop() }

    private func post(
        _ bodies: [[UInt8]], to address: SocketAddress
    ) throws -> [Result<ClientResponse, HTTPClientError>] {
        let url = ServerURL(tunnellingTo: try #require(HTTPURL("http://\(address)/")))
        let client = HTTPClient(loop: loop, server: url, connectionsMax: 1, waitingMax: 8)
        var results: [Result<ClientResponse, HTTPClientError>] = []
        for body in bodies {
            let request = HTTPRequest(.post, url.target, host: url.host, body: body)
            client.send(request, timeout: .seconds(3_600)) { results.append($0) }
        }
        try loop.iterate { results.count == bodies.count }
        withExtendedLifetime(client) {}
        return results
    }

    @Test func tunnelCarriesBodiesInBothDirections() throws {
        let server = try StubServer(loop: loop) {
            .json(.ok, String(decoding: $0.body, as: UTF8.self))
        }
        let bodies = [1, 60_000, 2].map { Array(String(repeating: "x", count: $0).utf8) }
        #expect(try post(bodies, to: server.address).map { try $0.get().body } == bodies)
    }

    @Test func burstOfRequestsOpensOnlyAFewTunnelsAtOnce() throws {
        let server = try StubServer(loop: loop) { _ in .json(.ok, "{}") }
        let url = ServerURL(tunnellingTo: try #require(HTTPURL("http://\(server.address)/")))
        let client = HTTPClient(loop: loop, server: url, connectionsMax: 40, waitingMax: 40)
        var answered = 0
        for _ in 0..<40 {
            client.send(HTTPRequest(.get, url.target, host: url.host), timeout: .seconds(3_600)) {
                if case .success = $0 { answered += 1 }
            }
        }
        #expect(client.connectingCount == 8)
        try loop.iterate { client.requestsInFlight == 0 }
        #expect(answered == 40)
        #expect(server.requests.count == 40)
    }

    @Test func stalledHandshakesDoNotHoldUpNewTunnels() throws {
        let clock = ManualClock()
        let loop = try EventLoop(wakeup: Wakeup(), clock: .manual(clock))
        let silent = try ListeningSocket(at: .loopback)
        let url = ServerURL(tunnellingTo: try #require(HTTPURL("https://\(silent.address)/")))
        let client = HTTPClient(loop: loop, server: url, connectionsMax: 40, waitingMax: 40)
        let request = HTTPRequest(.get, url.target, host: url.host)
        for _ in 0..<40 { client.send(request, timeout: .seconds(60)) { _ in } }
        clock.advance(by: .seconds(1))
        loop.iterate(waitingAtMost: .zero)
        #expect(client.connectingCount == 16)
        _ = consume silent
    }

    @Test func tunnelThatCannotConnectHasSentNothing() throws {
        let address = try ListeningSocket(at: .loopback).address
        guard case .failure(.notSent(let reason)) = try post([[1]], to: address)[0] else {
            throw HTTPClientError.unanswered(reason: "the request counts as sent")
        }
        #expect(reason.contains("connect"))
    }

    @Test func tunnelThatBreaksLeavesTheOutcomeUnknown() throws {
        let server = try StubServer(loop: loop) { _ in .hangUp }
        guard case .failure(.unanswered) = try post([[1]], to: server.address)[0] else {
            throw HTTPClientError.notSent(reason: "the request doesn't count as sent")
        }
        #expect(server.requests.count == 1)
    }
}
