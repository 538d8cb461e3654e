import HTTPProtocol
import Testing

@testable import API

// In an open sale a request needs no key, so a website could make its visitors' browsers send it.

private let path = "/events/\(Sample.eventText)/reservations"

private func status(
    _ method: String, _ path: String, headers: [(String, String)]
) throws -> Int {
    var client = Client()
    client.key = nil
    client.configuration.openSales = true
    switch try client.admit(method, path, headers: headers) {
    case .admitted: return 200
    case .refused(let response): return Int(response.status.rawValue)
    }
}

/// Browsers send an untyped or plain-text body to another origin without asking, but send JSON only
/// if the server agrees.
@Test(arguments: [
    [("Origin", "https://evil.example")], [("Origin", "null")], [("Origin", "http://h:81")],
    [("Origin", "http://h.evil.example")], [("Origin", "")], [("Sec-Fetch-Site", "cross-site")],
    [("Origin", "https://a.h"), ("Sec-Fetch-Site", "same-site")],
    [("Origin", "http://h"), ("Sec-Fetch-Site", "cross-site")],
    [("Origin", "https://evil.example"), ("X-Forwarded-Host", "shop.example")],
])
func crossOriginBodyMustBeDeclaredAsJSON(_ headers: [(String, String)]) throws {
    let json = headers + [("Content-Type", "application/json")]
    for (method, path) in [
        ("POST", path), ("PATCH", "/reservations/x"), ("POST", "/reservations/x/commit"),
    ] {
        #expect(try status(method, path, headers: headers) == 415, "\(method) \(headers)")
        #expect(try status(method, path, headers: json) == 200, "\(method) \(headers)")
    }
    // Browsers preflight DELETE because of its method, and a read changes nothing.
    #expect(try status("DELETE", "/reservations/x", headers: headers) == 200)
    #expect(try status("GET", "/events", headers: headers) == 200)
}

/// Programs name no origin, and a proxy may have given the request another `Host`.
@Test(arguments: [
    [], [("Origin", "http://h")], [("Origin", "https://H")], [("Origin", "http://h:80")],
    [("Origin", "https://shop.example"), ("X-Forwarded-Host", "a, shop.example:443")],
    [("Origin", "https://shop.example"), ("Sec-Fetch-Site", "same-origin")],
    [("Origin", "null"), ("Sec-Fetch-Site", "same-origin")], [("Sec-Fetch-Site", "none")],
    [("Origin", "http://127.0.0.1:8102")],
])
func sameOriginBodyNeedsNoContentType(_ headers: [(String, String)]) throws {
    #expect(try status("POST", path, headers: headers) == 200, "\(headers)")
}

// Pages of origins that the configuration names.

private func sharingClient() -> Client {
    var client = Client()
    client.key = nil
    client.configuration.openSales = true
    client.configuration.corsOrigins = ["https://shop.example", "http://h:81"].compactMap(
        WebOrigin.init)
    return client
}

private let json = ("Content-Type", "application/json")

@Suite struct AllowedOriginTests {
    @Test(arguments: ["https://shop.example", "http://h:81"])
    func allowedOriginMayReadTheAnswer(_ origin: String) throws {
        let client = sharingClient()
        let incoming = try client.incoming(
            "POST", path, headers: [("Origin", origin), json])
        for response in [
            incoming.response(.ok) { _ in },
            incoming.problemResponse(Problem(.seatsUnavailable, "")),
        ] {
            let answer = try Client.receive(response)
            #expect(answer["access-control-allow-origin"] == origin)
            #expect(answer["access-control-expose-headers"]?.contains("Retry-After") == true)
            #expect(answer["access-control-expose-headers"]?.contains("Holdfast-Warning") == true)
            #expect(answer["vary"] == "Origin")
        }
    }

    /// Browsers send a preflight for all but the simplest requests.
    @Test func allowedOriginPassesThePreflight() throws {
        for (method, path) in [("POST", path), ("DELETE", "/reservations/x"), ("GET", "/events")] {
            let asked = [
                ("Origin", "https://shop.example"), ("Access-Control-Request-Method", method),
                ("Access-Control-Request-Headers", "content-type"),
            ]
            guard
                case .refused(let response) = try sharingClient().admit(
                    "OPTIONS", path, headers: asked)
            else { throw UnreadableResponse() }
            let answer = try Client.receive(response)
            #expect(answer.status == 204)
            #expect(answer["access-control-allow-origin"] == "https://shop.example")
            #expect(answer["access-control-allow-methods"] == method)
            #expect(answer["access-control-allow-headers"]?.contains("Content-Type") == true)
            #expect(answer["access-control-allow-headers"]?.contains("Prefer") == true)
        }
    }

    @Test func allowedOriginMayReadARefusal() throws {
        let headers = [("Origin", "https://shop.example"), ("Content-Type", "text/plain")]
        guard
            case .refused(let response) = try sharingClient().admit(
                "POST", path, headers: headers)
        else { throw UnreadableResponse() }
        let answer = try Client.receive(response)
        #expect(answer.status == 415)
        #expect(answer["access-control-allow-origin"] == "https://shop.example")
    }
}

@Suite struct OtherOriginTests {
    @Test(arguments: ["https://evil.example", "http://shop.example", "null", ""])
    func otherOriginGetsNoCORSPermission(_ origin: String) throws {
        let incoming = try sharingClient().incoming("GET", "/events", headers: [("Origin", origin)])
        let answer = try Client.receive(incoming.response(.ok) { _ in })
        #expect(answer["access-control-allow-origin"] == nil)
        // A cache must not give this answer to a page of an allowed origin.
        #expect(answer["vary"] == "Origin")
        let asked = [("Origin", origin), ("Access-Control-Request-Method", "POST")]
        guard
            case .refused(let refusal) = try sharingClient().admit(
                "OPTIONS", path, headers: asked)
        else { throw UnreadableResponse() }
        #expect(refusal.status == .methodNotAllowed)
    }

    /// Only servers call the routes that need a back-office key.
    @Test func backOfficeRoutesAllowNoOrigin() throws {
        var client = sharingClient()
        client.key = Client.admin
        let incoming = try client.incoming(
            "POST", "/events", headers: [("Origin", "https://shop.example"), json])
        let answer = try Client.receive(incoming.response(.ok) { _ in })
        #expect(answer["access-control-allow-origin"] == nil)
        #expect(answer["vary"] == nil)
    }
}

@Suite struct LoopbackOriginTests {
    private func isAllowed(_ origin: String, members: [String]) throws -> Bool {
        var client = Client()
        client.configuration.members = zip(client.configuration.members, members).map {
            MemberAddress(id: $0.id, httpURL: $1, raftAddress: $0.raftAddress)
        }
        let incoming = try client.incoming("GET", "/cluster/status", headers: [("Origin", origin)])
        let answer = try Client.receive(incoming.response(.ok) { _ in })
        return answer["access-control-allow-origin"] == origin
    }

    private static let hosts = ["localhost", "127.0.0.1", "[::1]"]

    @Test(arguments: hosts, hosts)
    func memberOnLoopbackIsAllowedUnderEachName(_ page: String, _ member: String) throws {
        let members = ["http://\(member):8101", "http://\(member):8102"]
        #expect(try isAllowed("http://\(page):8102", members: members))
    }

    @Test(arguments: [
        "http://localhost:5000", "http://localhost:81020", "http://localhost",
        "https://localhost:8102", "http://localhost.shop.example:8102",
    ])
    func otherLoopbackOriginIsNotAllowed(_ origin: String) throws {
        #expect(
            try !isAllowed(origin, members: ["http://127.0.0.1:8101", "http://127.0.0.1:8102"]))
    }

    @Test(arguments: [["http://10.0.0.1:8100", "http://10.0.0.2:8100"], ["http://127.0.0.1:8100"]])
    func productionNodeDoesNotAllowLocalhost(_ members: [String]) throws {
        #expect(try !isAllowed("http://localhost:8100", members: members))
    }
}

@Test(arguments: [
    "https://shop.example/", "https://shop.example/a", "https://Shop.example", "shop.example", "*",
    "null", "https://shop.example:443", "http://shop.example:80", "https://a.example?b", "",
])
func originMustBeWrittenAsBrowsersSendIt(_ text: String) {
    #expect(WebOrigin(text) == nil)
    #expect(WebOrigin("https://shop.example:8443") != nil)
}
