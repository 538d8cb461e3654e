import HTTPConnections
import HTTPProtocol
import Primitives
import SystemIO
import Testing

/// The options with which a client copes with other people's servers and networks.
struct ClientToleranceTests {
    private let server: ScriptedServer

    init() throws { server = try ScriptedServer() }

    private func exchange(on peer: Int, _ response: String = "HTTP/1.1 204 \r\n\r\n") throws {
        let count = server.outcomes.count
        try server.iterate { server.peers.count > peer && !server.peers[peer].text.isEmpty }
        try server.peers[peer].send(response)
        try server.iterate { server.outcomes.count > count }
    }

    @Test(arguments: [
        "A: 1\r\n folded", "Content-Length: 0\r\nTransfer-Encoding: chunked",
        "A: " + String(repeating: "x", count: 20_000),
    ])
    func statusLineDecidesIfTheHeadersAreMalformed(headers: String) throws {
        server.client?.trustsStatusLine = true
        try server.send(.post)
        try exchange(on: 0, "HTTP/1.1 202 Accepted\r\n\(headers)\r\n\r\n")
        #expect(server.labels == ["202 "])
    }

    @Test func malformedStatusLineIsNeverTrusted() throws {
        server.client?.trustsStatusLine = true
        try server.send(.post)
        try exchange(on: 0, "SSH-2.0-OpenSSH_9.2\r\n\r\n")
        #expect(server.labels == ["unanswered"])
    }

    @Test func requestOnAStaleConnectionIsResentOnlyOnce() throws {
        server.client?.resendsOnStaleConnection = true
        try server.send(.post, "/first")
        try exchange(on: 0)
        try server.send(.post, "/second")
        for _ in 1...2 {
            try server.iterate { server.peers.first?.text.contains("/second") == true }
            #expect(server.labels == ["204 "])
            server.drop(0)
        }
        try server.iterate { server.outcomes.count == 2 }
        #expect(server.labels == ["204 ", "unanswered"])
    }

    @Test func idleConnectionIsClosedWithoutAFurtherRequest() throws {
        server.client?.idleMax = Milliseconds(10)
        try server.send()
        try exchange(on: 0)
        #expect(server.loop.registrationCount == 1)
        try server.pass(Milliseconds(60))
        #expect(server.loop.registrationCount == 0)
    }

    @Test func connectionThatWasIdleForTooLongIsNotUsed() throws {
        server.client?.idleMax = Milliseconds(10)
        try server.send()
        try exchange(on: 0)
        try server.pass(Milliseconds(11))
        try server.send(.get, "/second")
        try exchange(on: 1)
        #expect(!server.peers[0].text.contains("/second"))
    }
}
