import Primitives
import SystemIO
import Testing

@testable import HTTPConnections

/// A client uses the descriptors that its process's servers don't need.
struct BorrowingTests {
    /// Three can be lent beside the headroom, and one if the servers are full.
    private let allowance = ConnectionAllowance(connectionsMax: 258, descriptorsMax: 259)

    @Test func busyClientReturnsDescriptorsUntilServersHaveAllTheirConnections() throws {
        let server = try ScriptedServer(connectionsMax: 100)
        server.client?.allowance = allowance
        for _ in 0..<9 { try server.send() }
        try server.iterate { server.peers.count { !$0.text.isEmpty } >= 3 }
        #expect(server.loop.registrationCount == 3)
        #expect((0..<300).count { _ in allowance.take() } == 256)
        for peer in server.peers { try peer.send("HTTP/1.1 204 No Content\r\n\r\n") }
        try server.iterate { server.outcomes.count == 3 }
        #expect((0..<300).count { _ in allowance.take() } == 2)
        #expect(server.loop.registrationCount == 1)
        #expect(server.client?.requestsInFlight == 6)
    }

    @Test func serverWaitsForALentDescriptorAndClosesNoClient() throws {
        var loan = allowance.borrow()
        let others = [allowance.borrow(), allowance.borrow()]
        #expect((0..<255).allSatisfy { _ in allowance.take() })
        let server = try TestServer(.atOnce, allowance)
        let clients = try (0..<2).map { _ in try RawClient(server) }
        server.iterate { server.connectionCount == 1 }
        server.pass(Milliseconds(600))
        #expect(server.loop.registrationCount == 1, "a ready listener would keep the loop spinning")
        _ = loan.take()
        server.pass(Milliseconds(600))
        server.iterate { server.connectionCount == 2 }
        withExtendedLifetime((others, clients)) {}
    }

    @Test func failedConnectsAndTimeoutsReturnTheirDescriptors() throws {
        let closed = try ListeningSocket(at: .ipv4(0x7F02_0009, port: 0)).address
        let server = try ScriptedServer(after: [closed])
        server.client?.allowance = allowance
        for _ in 0..<3 { try server.send(timeout: Milliseconds(10)) }
        try server.iterate { server.peers.count { !$0.text.isEmpty } == 3 }
        #expect(allowance.lendableCount == 0)
        try server.pass(Milliseconds(60))
        #expect(server.labels == ["timed out", "timed out", "timed out"])
        #expect(allowance.lendableCount == 3)
    }
}
