import Inventory
import NodeCore
import Primitives
import Raft
import Testing

@testable import API

private func query(_ text: String) throws -> EventQuery {
    var client = Client()
    guard case (.events(let query), .local) = try client.read("/events" + text) else {
        throw UnreadableResponse()
    }
    return query
}

@Test func aCatalogPageHasItsDefaults() throws {
    let query = try query("")
    #expect(query.from == nil)
    #expect(query.to == nil)
    #expect(query.words.isEmpty)
    #expect(query.after == nil)
    #expect(query.limit == 50)
}

@Test func catalogQueryIsDecodedWithAllParameters() throws {
    let position = EventPosition(startsAt: WallTime(77), event: Sample.event)
    let query = try query(
        "?from=2026-11-22T10:35:30Z&to=2026-11-22T12:35:30%2B01:00&q=Gro%C3%9FE+NACHT%20rock"
            + "&limit=200&cursor=\(EventCursor.text(position))&unknown=1")
    #expect(query.from == Sample.now)
    #expect(query.to == Sample.now + .seconds(3_600))
    #expect(query.words == ["grosse", "nacht", "rock"])
    #expect(query.after == position)
    #expect(query.limit == 200)
}

@Test(arguments: [
    ("2026-11-22T11:35:30+01:00", Sample.now), ("2026-11-22+11:35:30+01:00", Sample.now),
    ("2026-11-22t10:35:30z", Sample.now), ("2026-11-22%2010:35:30Z", Sample.now),
    ("2026-11-21T23:59:60Z", WallTime(1_795_305_600_000)),
    ("1969-12-31T23:59:59Z", WallTime(-1_000)),
    ("0001-01-01T00:00:00Z", WallTime(-62_135_596_800_000)),
])
func queryTimesAreReadInEveryCommonNotation(_ text: String, _ time: WallTime) throws {
    #expect(try query("?from=\(text)").from == time)
    #expect(try query("?to=\(text)").to == time)
}

@Test func cursorsRoundTrip() {
    for (time, shard, bits) in [
        (0 as Int64, 0 as UInt8, 0 as UInt128), (.max, 255, .max), (-1, 63, 1),
        (1_795_343_730_123, 7, 1 << 127),
    ] {
        let position = EventPosition(
            startsAt: WallTime(time),
            event: EventID(group: .first, shard: ShardID(shard), bits: bits))
        let text = EventCursor.text(position)
        #expect(EventCursor.position(text) == position)
        #expect(EventCursor.position(String(text.dropLast())) == nil)
        #expect(EventCursor.position(text + "0") == nil)
        #expect(EventCursor.position("8" + text.dropFirst()) == nil)
    }
}

@Test(arguments: [
    ("limit=0", "limit"), ("limit=201", "limit"), ("limit=", "limit"), ("limit=5x", "limit"),
    ("limit=-1", "limit"), ("limit=1.0", "limit"), ("limit=%2B5", "limit"),
    ("q=a+b+c+d+e+f+g+h+i", "q"),
    ("limit=99999999999999999999", "limit"), ("limit=5&limit=5", "limit"),
    ("from=yesterday", "from"), ("to=2026-11-22", "to"), ("from=", "from"),
    ("cursor=x", "cursor"), ("q=+", "q"), ("consistency=strong", "consistency"),
    ("consistency=", "consistency"), ("consistency=Linearizable", "consistency"), ("q=%zz", "q"),
    ("q=%FF", "q"),
])
func aBadQueryParameterIsNamed(_ text: String, _ field: String) throws {
    var client = Client()
    let refusal = try #require(try client.refusal("GET", "/events?" + text))
    #expect(refusal.status == 400)
    #expect(refusal.code == "invalid_field")
    #expect(refusal.blamed == [field])
}

@Test func eventLogIsNarrowedByType() throws {
    var client = Client()
    let target = "/events/\(Sample.eventText)/log?type=queue.changed"
    guard case .feature(.eventLog(_, let filter, _)) = try client.read(target).0 else {
        throw UnreadableResponse()
    }
    #expect(filter.action == .queueChanged)
}

/// Each read with its default consistency.
@Test(arguments: [
    ("/venues/\(Sample.venueText)", Consistency.local), ("/events", .local),
    ("/events/\(Sample.eventText)", .local), ("/events/\(Sample.eventText)/seatmap", .local),
    ("/layouts/\(Sample.layoutHashText)", .local),
    ("/reservations/\(Sample.holdText)", .linearizable),
    ("/orders/\(Sample.orderText)", .linearizable), ("/users/u/orders", .linearizable),
])
func readsAreAsFreshAsRequested(_ path: String, _ normal: Consistency) throws {
    var client = Client()
    #expect(try client.read(path).1 == normal)
    #expect(try client.read(path + "?consistency=linearizable").1 == .linearizable)
    #expect(try client.read(path + "?consistency=local").1 == .local)
    #expect(try client.refusal("GET", path + "?consistency=x")?.blamed == ["consistency"])
}

@Test func readPathsDecodeToTheirOperations() throws {
    var client = Client()
    func expect(_ path: String, _ isWanted: (ReadOperation) -> Bool) throws {
        #expect(isWanted(try client.read(path).0), "\(path)")
    }
    try expect("/venues/\(Sample.venueText)") {
        if case .venue(Sample.venue) = $0 { true } else { false }
    }
    try expect("/events/\(Sample.eventText)") {
        if case .event(Sample.event) = $0 { true } else { false }
    }
    try expect("/events/\(Sample.eventText)/seatmap") {
        if case .seatMap(Sample.event, nil) = $0 { true } else { false }
    }
    try expect("/layouts/\(Sample.layoutHashText)") {
        if case .layout(0xAB) = $0 { true } else { false }
    }
    try expect("/reservations/\(Sample.holdText)") {
        if case .hold(Sample.hold) = $0 { true } else { false }
    }
    try expect("/orders/\(Sample.orderText)") {
        if case .order(Sample.order) = $0 { true } else { false }
    }
    let position = OrderPosition(createdAt: Sample.now, order: Sample.order)
    try expect("/users/j%C3%BCrgen/orders?limit=9&cursor=\(OrderCursor.text(position))") {
        guard case .orders(let query) = $0 else { return false }
        return query.user == "jürgen" && query.after == position && query.limit == 9
    }
}

@Test func userIDInAPathIsValidatedLikeAnyID() throws {
    var client = Client()
    let long = String(repeating: "u", count: 129)
    #expect(try client.refusal("GET", "/users/\(long)/orders")?.blamed == ["user_id"])
    #expect(try client.refusal("GET", "/users/%07/orders")?.blamed == ["user_id"])
}

@Test(arguments: [
    ("", nil, SeatMapForm.full), ("", "application/octet-stream", .full),
    ("?include=availability", nil, .availability),
    ("?include=availability", "*/*", .availability),
    ("?include=availability", "application/json", .availability),
    ("?include=availability", "application/octet-stream", .binary),
    ("?include=availability", "application/json;q=0.5, application/octet-stream", .binary),
    ("?include=availability", "application/json, application/octet-stream;q=0.5", .availability),
])
func aSeatMapHasThreeForms(_ query: String, _ accept: String?, _ form: SeatMapForm) throws {
    var client = Client()
    let headers = accept.map { [("Accept", $0)] } ?? []
    let (incoming, _) = try client.decode(
        "GET", "/events/\(Sample.eventText)/seatmap\(query)", headers: headers, body: [])
    #expect(incoming.seatMapForm == form)
    #expect(
        try client.refusal("GET", "/events/\(Sample.eventText)/seatmap?include=x")?.blamed
            == ["include"])
}

@Test func healthIsAnsweredWithoutTheCore() throws {
    var client = Client()
    let answer = try #require(try client.refusal("GET", "/healthz"))
    #expect(answer.status == 200)
    #expect(answer.body == #"{"status":"alive"}"#)
    #expect(answer["cache-control"] == "no-store")
}

@Test func theCoreIsAskedForItsStatus() throws {
    var client = Client()
    for path in ["/readyz", "/leaderz", "/cluster/status"] {
        let (_, decision) = try client.decode("GET", path, body: [])
        guard case .submit(.administer(.status)) = decision else {
            Issue.record("\(path): \(decision)")
            continue
        }
    }
    let (incoming, decision) = try client.decode("GET", "/metrics", body: [])
    guard case .metrics = decision else {
        Issue.record("\(decision)")
        return
    }
    let metrics = try Client.receive(incoming.metrics(Array("up 1\n".utf8)))
    #expect(metrics.body == "up 1\n")
    #expect(metrics["content-type"] == "text/plain; version=0.0.4; charset=utf-8")
}

@Test func transferRequestMayNameASuccessor() throws {
    var client = Client()
    for (body, successor) in [
        ("", nil), ("{}", nil), (#"{"to":null}"#, nil), (#"{"to":"1"}"#, NodeID(1)),
    ] {
        let (_, decision) = try client.decode(
            "POST", "/cluster/transfer", body: Array(body.utf8))
        guard case .submit(.administer(.transferLeadership(let to))) = decision else {
            Issue.record("\(body): \(decision)")
            continue
        }
        #expect(to == successor)
    }
    for (body, status) in [(#"{"to":1}"#, 400), (#"{"to":"0"}"#, 422), (#"{"to":"01"}"#, 422)] {
        let refusal = try client.refusal("POST", "/cluster/transfer", body)
        #expect(refusal?.status == status)
        #expect(refusal?.blamed == ["to"])
    }
    let (_, decision) = try client.decode("POST", "/cluster/flush", body: [])
    guard case .submit(.administer(.flush)) = decision else {
        Issue.record("\(decision)")
        return
    }
}

@Test func newMemberIsDecodedFromTheFieldsOfItsStatus() throws {
    var client = Client()
    func body(_ changed: String = "", _ value: String = "") -> String {
        let fields = [
            ("node_id", #""4""#), ("incarnation", #""000000000000004d""#),
            ("raft_address", #""four:9101""#), ("http_url", #""http://four:8101""#),
            ("replaces", #""2""#),
        ]
        return "{"
            + fields.map { #""\#($0.0)":\#($0.0 == changed ? value : $0.1)"# }.joined(
                separator: ",")
            + "}"
    }
    let (_, decision) = try client.decode("POST", "/cluster/members", body: Array(body().utf8))
    guard case .submit(.administer(.changeMembers(.add(let member)))) = decision else {
        Issue.record("\(decision)")
        return
    }
    #expect(
        member
            == Member(
                id: NodeID(4), incarnation: Incarnation(0x4D),
                contact: Contact(raftAddress: "four:9101", httpURL: "http://four:8101"),
                pendingPromotion: .successor(of: NodeID(2))))
    for (field, value) in [
        ("node_id", #""0""#), ("node_id", "4"), ("incarnation", #""4d""#),
        ("raft_address", #""four""#), ("raft_address", #""four:9101/""#),
        ("http_url", #""four:8101""#), ("http_url", #""http://four:8101/""#), ("replaces", #""x""#),
    ] {
        let refusal = try client.refusal("POST", "/cluster/members", body(field, value))
        #expect(refusal?.blamed == [field], "\(field) \(value)")
    }
    let (_, removal) = try client.decode("DELETE", "/cluster/members/4", body: [])
    guard case .submit(.administer(.changeMembers(.remove(NodeID(4))))) = removal else {
        Issue.record("\(removal)")
        return
    }
    #expect(try client.refusal("DELETE", "/cluster/members/four")?.status == 404)
}
