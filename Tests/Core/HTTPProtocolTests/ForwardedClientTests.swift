import HTTPProtocol
import Testing

/// The edge is 10.0.0.1, and a load balancer in front of it is 10.0.0.2. Both are trusted.
private func client(at peer: String = "10.0.0.1", _ fields: String...) throws -> String {
    let lines = fields.map { "\($0)\r\n" }.joined()
    let request = try #require(head(of: "GET / HTTP/1.1\r\nHost: a\r\n\(lines)\r\n"))
    let networks = try ["10.0.0.0/30", "2001:db8::/32"].map { try #require(IPNetwork($0)) }
    let found = request.client(at: try #require(IPAddress(utf8(peer)[...])), trusting: networks)
    let names = ["10.0.0.1", "10.0.0.2", "192.0.2.1", "192.0.2.2", "2a00::1", "198.51.100.9"]
    return names.first { IPAddress(utf8($0)[...]) == found } ?? "somebody else"
}

@Suite struct ForwardedClientTests {
    @Test(
        arguments: [
            "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 192.0.2.2, 192.0.2.1",
            "X-Forwarded-For:  192.0.2.1 , 10.0.0.2", "X-Forwarded-For: 192.0.2.1:4711",
            "Forwarded: for=192.0.2.1", "Forwarded: FOR=\"192.0.2.1:4711\";proto=https;by=10.0.0.1",
            "Forwarded: for=192.0.2.2, proto=http; for=192.0.2.1, for=10.0.0.2",
            "X-Forwarded-For: junk, 192.0.2.1",
        ])
    func theClientIsTheLastUntrustedAddress(_ field: String) throws {
        #expect(try client(field) == "192.0.2.1")
    }

    @Test(arguments: ["X-Forwarded-For: 2a00::1", "Forwarded: for=\"[2a00::1]:80\""])
    func theClientMayHaveAnIPv6Address(_ field: String) throws {
        #expect(try client(field) == "2a00::1")
    }

    /// Repeated lines of a header form one list.
    @Test func theClientIsFoundInTheLastHeaderLine() throws {
        let lines = ["X-Forwarded-For: 192.0.2.2", "X-Forwarded-For: 192.0.2.1"]
        #expect(try client(lines[0], lines[1]) == "192.0.2.1")
    }

    @Test func forwardingHeadersFromAnUntrustedPeerAreIgnored() throws {
        #expect(try client(at: "198.51.100.9", "X-Forwarded-For: 192.0.2.1") == "198.51.100.9")
        #expect(try client(at: "198.51.100.9", "Forwarded: for=192.0.2.1") == "198.51.100.9")
        #expect(try client() == "10.0.0.1")
    }

    @Test(
        arguments: [
            ("X-Forwarded-For: unknown", "10.0.0.1"), ("X-Forwarded-For: ", "10.0.0.1"),
            ("X-Forwarded-For: 192.0.2.1, _hidden, 10.0.0.2", "10.0.0.2"),
            ("Forwarded: for=192.0.2.1; =", "10.0.0.1"), ("Forwarded: for=_hidden", "10.0.0.1"),
            ("Forwarded: for=192.0.2.1 for=192.0.2.2", "10.0.0.1"),
            ("Forwarded: for=192.0.2.1, by=10.0.0.1", "10.0.0.1"),
        ])
    func anUnreadableListFallsBackToTheLastKnownProxy(_ field: String, found: String) throws {
        #expect(try client(field) == found)
    }

    /// The proxy set one header, and passed on whatever its client wrote in the other.
    @Test func conflictingHeadersFallBackToTheProxy() throws {
        let customary = "X-Forwarded-For: 192.0.2.1"
        #expect(try client(customary, "Forwarded: for=192.0.2.2") == "10.0.0.1")
        #expect(try client(customary, "Forwarded: for=192.0.2.1") == "192.0.2.1")
    }
}
