import HTTPProtocol
import NodeCore
import PaymentProtocol
import Primitives
import Raft
import Testing

@testable import API

private let files: [(path: String, bytes: [UInt8])] = [
    ("buyer/index.html", Array("<title>buyer</title>".utf8)),
    ("operator/index.html", Array("<title>operator</title>".utf8)),
    ("buyer/app.js", Array("start()".utf8)),
]

private func page(
    _ path: String, headers: [(String, String)] = [], key: String? = nil,
    openMonitoring: Bool = true
) throws -> Received {
    var client = Client()
    client.key = key
    client.configuration.openMonitoring = openMonitoring
    let (incoming, decision) = try client.decode("GET", path, headers: headers, body: [])
    guard case .page = decision else { throw UnreadableResponse() }
    return try Client.receive(WebPages(files, client.configuration).response(to: incoming))
}

@Test(arguments: [
    ("/", "<title>buyer</title>", "text/html; charset=utf-8"),
    ("/operate", "<title>operator</title>", "text/html; charset=utf-8"),
    ("/pages/buyer/app.js", "start()", "text/javascript; charset=utf-8"),
])
func pagesComeWithAStrictPolicy(_ path: String, _ text: String, _ type: String) throws {
    let answer = try page(path)
    #expect(answer.status == 200 && answer.body == text)
    #expect(answer["content-type"] == type)
    let policy = answer["content-security-policy"] ?? ""
    #expect(policy.hasPrefix("default-src 'none'; script-src 'self'; style-src 'self'"))
    #expect(policy.contains("connect-src 'self' http://127.0.0.1:8101 http://127.0.0.1:8102"))
    #expect(!policy.contains("unsafe"))
    let again = try page(path, headers: [("If-None-Match", try #require(answer["etag"]))])
    #expect(again.status == 304 && again.body.isEmpty)
}

private let stripe = #"""
    {"provider": "stripe", "script": "https://js.stripe.com/v3/", "sources": {"script-src":
     ["https://js.stripe.com"], "frame-src": ["https://js.stripe.com", "https://hooks.stripe.com"],
     "connect-src": ["https://api.stripe.com"]}}
    """#

/// The buyer's page gets the provider's form from the payment program, and its policy allows it.
@Test func onlyTheBuyersPageAllowsTheProvidersForm() throws {
    var client = Client()
    var pages = WebPages(files, client.configuration)
    func get(_ path: String) throws -> Received {
        let (incoming, decision) = try client.decode("GET", path, body: [])
        guard case .page = decision else { throw UnreadableResponse() }
        return try Client.receive(pages.response(to: incoming))
    }
    let early = try get("/payment-form")
    #expect(early.status == 503 && early.code == "not_ready" && early["retry-after"] == "1")
    let strict = try get("/")["content-security-policy"]
    pages.paymentForm = PaymentForm(try JSONValue(parsing: Array(stripe.utf8)))
    let form = try get("/payment-form")
    #expect(form.status == 200)
    #expect(form.body == #"{"provider":"stripe","script":"https://js.stripe.com/v3/"}"#)
    let page = try get("/")
    let policy = try #require(page["content-security-policy"])
    #expect(policy.contains("; script-src 'self' https://js.stripe.com; style-src 'self'; "))
    #expect(policy.contains("; frame-src https://js.stripe.com https://hooks.stripe.com; "))
    #expect(policy.contains(" https://api.stripe.com; "))
    #expect(page["cross-origin-opener-policy"] == "same-origin-allow-popups")
    for path in ["/operate", "/pages/buyer/app.js"] {
        let other = try get(path)
        #expect(other["content-security-policy"] == strict)
        #expect(other["cross-origin-opener-policy"] == "same-origin")
    }
    pages.paymentForm = PaymentForm(try JSONValue(parsing: Array(#"{"provider":"own"}"#.utf8)))
    #expect(try get("/payment-form").body == #"{"provider":"own"}"#)
    #expect(try get("/")["content-security-policy"] == strict)
}

/// A page needs them to continue when its own node stops.
@Test func pagesKnowTheOtherNodes() throws {
    let answer = try page("/pages/common/nodes.js")
    #expect(answer.body.hasPrefix(#"export const nodes = ["http://127.0.0.1:8101","#))
    var client = Client()
    client.key = nil
    client.configuration.openSales = true
    let headers = [("Origin", "http://127.0.0.1:8102"), ("Content-Type", "application/json")]
    for (method, path) in [
        ("GET", "/events"), ("POST", "/events/\(Sample.eventText)/reservations"),
    ] {
        let incoming = try client.incoming(method, path, headers: headers)
        let answer = try Client.receive(incoming.response(.ok) { _ in })
        #expect(answer["access-control-allow-origin"] == "http://127.0.0.1:8102")
    }
    let other = try client.incoming("GET", "/events", headers: [("Origin", "http://evil.example")])
    #expect(try Client.receive(other.response(.ok) { _ in })["access-control-allow-origin"] == nil)
}

/// If strangers may not read the cluster's status, the pages must not reveal the members either.
@Test func memberAddressesNeedTheSameKeyAsTheStatus() throws {
    for path in ["/", "/operate", "/pages/buyer/app.js", "/pages/common/nodes.js"] {
        for key in [nil, Client.buyer, "unknown"] {
            let answer = try page(path, key: key, openMonitoring: false)
            #expect(answer.status == 200)
            #expect(!answer.body.contains("127.0.0.1"), "\(path)")
            let policy = answer["content-security-policy"] ?? ""
            #expect(policy.contains("connect-src 'self'") && !policy.contains("127.0.0.1"))
        }
    }
    // The operator's page asks again with the key that it was given.
    for key in [Client.monitoring, Client.operating] {
        let answer = try page("/pages/common/nodes.js", key: key, openMonitoring: false)
        #expect(answer.body.contains("http://127.0.0.1:8101"))
    }
}

@Test func unknownPageFileIsNotFound() throws {
    #expect(try page("/pages/buyer/other.js").status == 404)
    #expect(try page("/pages/..%2F..%2Fetc/passwd").status == 404)
}

/// A page can't follow a redirect to a node that it doesn't know.
@Test func writesFromAPageAreForwarded() throws {
    var client = Client()
    client.configuration.openSales = true
    client.key = nil
    let hint = LeaderHint(leader: NodeID(1), term: Term(7))
    let path = "/events/\(Sample.eventText)/reservations"
    func isForwarded(_ headers: [(String, String)]) throws -> Bool {
        let incoming = try client.incoming("POST", path, headers: headers)
        return RequestDecoder(client.configuration).shouldForward(
            incoming, bodyBytes: 100, to: hint)
    }
    #expect(try !isForwarded([]))
    #expect(try isForwarded([("Sec-Fetch-Site", "same-origin"), ("Sec-Fetch-Mode", "cors")]))
    #expect(
        try isForwarded([
            ("Origin", "http://127.0.0.1:8101"), ("Content-Type", "application/json"),
        ]))
}

/// The operator's page asks each member.
@Test func membersPagesReadOneAnothersMetrics() throws {
    var client = Client()
    client.configuration.openSales = true
    client.key = nil
    func origin(_ page: String, _ path: String) throws -> String? {
        let incoming = try client.incoming("GET", path, headers: [("Origin", page)])
        return try Client.receive(incoming.metrics([]))["access-control-allow-origin"]
    }
    #expect(try origin("http://127.0.0.1:8101", "/metrics") == "http://127.0.0.1:8101")
    #expect(try origin("http://elsewhere.example", "/metrics") == nil)
}

@Test func killRouteWorksOnlyIfEnabled() throws {
    var client = Client()
    #expect(try client.refusal("POST", "/cluster/kill", "")?.status == 403)
    client.configuration.mayBeKilled = true
    guard case (_, .kill) = try client.decode("POST", "/cluster/kill", body: []) else {
        throw UnreadableResponse()
    }
    client.key = Client.buyer
    #expect(try client.refusal("POST", "/cluster/kill", "")?.status == 403)
}
