import HTTPProtocol
import NodeCore
import Primitives
import Testing

@testable import API

private let holds = "/events/\(Sample.eventText)/reservations"
private let json = [("Content-Type", "application/json")]

/// Makes calls under the given limits, all at the same instant.
private struct Door {
    var client = Client()
    var quotas: CallQuotas

    init(_ limits: CallLimit..., trusting proxies: [String] = []) throws {
        client.configuration.openSales = true
        var rules = CallRules()
        rules.limits = limits
        rules.trustedProxies = proxies.compactMap(IPNetwork.init)
        quotas = try #require(CallQuotas(rules, key: [UInt8](0..<16)))
    }

    /// The answer to a call above the limit, or nil if the call is allowed.
    mutating func call(
        _ method: String = "GET", _ target: String = "/events", key: String? = nil,
        from peer: String? = "192.0.2.1", _ headers: [(String, String)] = []
    ) throws -> Received? {
        client.key = key
        let incoming = try client.incoming(method, target, headers: json + headers)
        let address = peer.flatMap { IPAddress(Array($0.utf8)[...]) }
        return try quotas.take(incoming, from: address, at: .zero).map {
            try Client.receive(incoming.problemResponse($0))
        }
    }

    /// Like `call`, for a hold that names this user.
    mutating func hold(for user: String) throws -> Problem? {
        client.key = nil
        let (incoming, decision) = try client.decode(
            "POST", holds, headers: json,
            body: Array(
                #"{"client_reservation_id":"k","user_id":"\#(user)","seat_ids":["A"]}"#.utf8))
        guard case .submit(let operation) = decision else { throw UnreadableResponse() }
        return quotas.take(operation, of: incoming, from: nil, at: .zero)
    }
}

@Suite struct CallQuotasTests {
    /// The headers follow draft-ietf-httpapi-ratelimit-headers.
    @Test func rateLimitedAnswerNamesTheQuotaAndTheRetryTime() throws {
        var door = try Door(CallLimit(.reads, by: .address, quota: 2, windowSeconds: 60))
        #expect(try door.call() == nil)
        #expect(try door.call() == nil)
        let answer = try #require(try door.call())
        #expect(answer.status == 429)
        #expect(answer.code == "rate_limited")
        #expect(answer["retry-after"] == "30")
        #expect(answer["ratelimit"] == #""reads-by-address";r=0;t=30"#)
        #expect(answer["ratelimit-policy"] == #""reads-by-address";q=2;w=60"#)
    }

    @Test func quotaCountsOnlyItsClassOfCalls() throws {
        var door = try Door(CallLimit(.reads, by: .address, quota: 1, windowSeconds: 60))
        #expect(try door.call() == nil)
        #expect(try door.call("POST", holds) == nil)
        #expect(try door.call("GET", "/healthz") == nil)
        #expect(try door.call("GET", "/events/\(Sample.eventText)") != nil)
    }

    /// A shop calls for all its buyers, and each key has a quota of its own.
    @Test func addressQuotaDoesNotApplyToCallsWithAKey() throws {
        var door = try Door(
            CallLimit(.reads, by: .address, quota: 1, windowSeconds: 60),
            CallLimit(.reads, by: .key, quota: 2, windowSeconds: 60))
        #expect(try door.call() == nil)
        #expect(try door.call() != nil)
        #expect(try door.call(key: Client.buyer) == nil)
        #expect(try door.call(key: Client.buyer, from: "192.0.2.2") == nil)
        #expect(try door.call(key: Client.buyer) != nil)
        #expect(try door.call(key: Client.seller) == nil)
    }

    @Test func oneSubscriberSharesOneQuota() throws {
        var door = try Door(CallLimit(.reads, by: .address, quota: 1, windowSeconds: 60))
        #expect(try door.call(from: "2001:db8::1") == nil)
        #expect(try door.call(from: "2001:db8::ffff:1") != nil)
        #expect(try door.call(from: "2001:db8:0:1::1") == nil)
        #expect(try door.call(from: "192.0.2.1") == nil)
        #expect(try door.call(from: "::ffff:192.0.2.1") != nil)
        #expect(try door.call(from: "192.0.2.2") == nil)
    }

    @Test func forwardedAddressCountsOnlyFromATrustedProxy() throws {
        var door = try Door(
            CallLimit(.reads, by: .address, quota: 1, windowSeconds: 60),
            trusting: ["10.0.0.1"])
        func named(_ client: String) -> [(String, String)] { [("X-Forwarded-For", client)] }
        #expect(try door.call(from: "10.0.0.1", named("192.0.2.1")) == nil)
        #expect(try door.call(from: "10.0.0.1", named("192.0.2.2")) == nil)
        #expect(try door.call(from: "10.0.0.1", named("192.0.2.1")) != nil)
        #expect(try door.call(from: "198.51.100.9", named("192.0.2.3")) == nil)
        #expect(try door.call(from: "198.51.100.9", named("192.0.2.4")) != nil)
    }

    /// Only the node that the client called knows the address.
    @Test func addressQuotaDoesNotApplyToForwardedRequests() throws {
        var door = try Door(CallLimit(.holds, by: .address, quota: 1, windowSeconds: 60))
        for _ in 0..<3 { #expect(try door.call("POST", holds, from: nil) == nil) }
    }

    @Test func userQuotaCountsHoldsByTheirUserID() throws {
        var door = try Door(CallLimit(.holds, by: .user, quota: 1, windowSeconds: 60))
        #expect(try door.hold(for: "a") == nil)
        #expect(try door.hold(for: "b") == nil)
        #expect(try door.hold(for: "a")?.code == .rateLimited)
        #expect(try door.call("POST", holds) == nil)
    }

    @Test func quotaOfABroadClassCountsItsNarrowClassesToo() throws {
        var door = try Door(
            CallLimit(.queue, by: .address, quota: 2, windowSeconds: 60),
            CallLimit(.commits, by: .address, quota: 1, windowSeconds: 60))
        let event = "/events/\(Sample.eventText)"
        #expect(try door.call("POST", "\(event)/queue") == nil)
        #expect(try door.call("POST", "\(event)/wishes") == nil)
        #expect(try door.call("GET", "\(event)/queue") != nil)
        let commit = "/reservations/hold_001g0000000000000000000000006/commit"
        #expect(try door.call("POST", commit) == nil)
        #expect(try door.call("POST", commit) != nil)
    }

    @Test func doorGetsFiftyTimesTheBackOfficeQuotaUnlessItHasItsOwn() throws {
        let scans = "/events/\(Sample.eventText)/admissions"
        let office = CallLimit(.backOffice, by: .key, quota: 1, windowSeconds: 60)
        var shared = try Door(office)
        for _ in 0..<50 { #expect(try shared.call("POST", scans, key: Client.organizer) == nil) }
        #expect(try shared.call("POST", scans, key: Client.organizer) != nil)
        var own = try Door(office, CallLimit(.door, by: .key, quota: 2, windowSeconds: 60))
        for _ in 0..<2 { #expect(try own.call("POST", scans, key: Client.organizer) == nil) }
        #expect(try own.call("POST", scans, key: Client.organizer) != nil)
        #expect(try own.call("POST", "/events", key: Client.organizer) == nil)
    }

    @Test func thereAreNoQuotasByDefault() {
        #expect(CallQuotas(CallRules(), key: [UInt8](0..<16)) == nil)
    }
}
