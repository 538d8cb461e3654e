import Testing

@testable import API

private let keyed = [("Idempotency-Key", "k")]
private let event = "/events/\(Sample.eventText)"
private let hold = "/reservations/\(Sample.holdText)"

/// One call with a body in which a further field can stand, at `@`.
private struct Call: CustomTestStringConvertible {
    let method: String
    let path: String
    let body: String
    let fields: [String]
    var testDescription: String { "\(method) \(path) \(fields)" }

    init(_ method: String, _ path: String, _ body: String, _ fields: [String]) {
        self.method = method
        self.path = path
        self.body = body
        self.fields = fields
    }
}

private let newEvent =
    #"{"name":"N","venue_id":"\#(Sample.venueText)","starts_at":"2026-11-22T12:35:30Z","#
    + #""currency":"EUR","prices":{"*":1}"#
private let venue = #"{"name":"N","sections":[{"id":"P","name":"N","rows":"#

private let calls = [
    Call(
        "POST", "/events", newEvent + ",@}",
        [
            "name", "venue_id", "starts_at", "on_sale_at", "currency", "prices",
            "hold_ttl_seconds", "max_seats_per_user",
        ]),
    Call(
        "POST", "/events",
        newEvent + #","hold_ttl_seconds":{"min":1,"default":2,"max":3,@}}"#, ["default"]),
    Call(
        "POST", "/venues", venue + #"[{"id":"A","seats":["1"]}]}],@}"#, ["name", "sections"]),
    Call(
        "POST", "/venues", venue + #"[{"id":"A","seats":["1"]}],@}]}"#, ["name", "color", "rows"]),
    Call("POST", "/venues", venue + #"[{"id":"A","seats":["1"],@}]}]}"#, ["seats"]),
    Call(
        "POST", event + "/reservations",
        #"{"client_reservation_id":"k","user_id":"u","seat_ids":["P-A-1"],@}"#,
        ["client_reservation_id", "user_id", "seat_ids", "ttl_seconds"]),
    Call("PATCH", hold, #"{"extend_seconds":9,@}"#, ["extend_seconds", "release_seat_ids"]),
    Call(
        "POST", hold + "/commit", #"{"payment_token":"t","idempotency_key":"k",@}"#,
        ["payment_token", "idempotency_key"]),
    Call(
        "POST", event + "/blocks", #"{"seat_ids":["a"],"blocked":true,@}"#,
        ["seat_ids", "blocked"]),
    Call(
        "POST", "/cluster/members",
        #"{"node_id":"4","incarnation":"000000000000004d","raft_address":"f:1","#
            + #""http_url":"http://f:2",@}"#,
        ["node_id", "incarnation", "raft_address", "http_url", "replaces"]),
]

/// Variants of the name with other case, other separators, singular or plural, and typos.
private func mistyped(_ name: String) -> [String] {
    let words = name.split(separator: "_")
    let camel =
        words[0] + words.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    let middle = name.index(name.startIndex, offsetBy: name.count / 2 - 1)
    let next = name.index(after: middle)
    var swapped = name
    swapped.replaceSubrange(middle...next, with: [name[next], name[middle]])
    let forms = [
        String(camel), name.uppercased(), name.replacing("_", with: "-"),
        name.replacing("_", with: ""),
        name.hasSuffix("s") ? String(name.dropLast()) : name + "s",
        name.replacingCharacter(at: middle, with: "x"),
        name.replacingCharacter(at: middle, with: ""),
        name.replacingCharacter(at: middle, with: "\(name[middle])\(name[middle])"), swapped,
    ]
    return forms.filter { $0 != name }
}

extension String {
    fileprivate func replacingCharacter(at index: Index, with text: String) -> String {
        String(self[..<index]) + text + self[self.index(after: index)...]
    }
}

@Test(arguments: calls)
private func aFieldThatIsNearlyAKnownOneIsNamed(_ call: Call) throws {
    var client = Client()
    #expect(
        try client.refusal(
            call.method, call.path, headers: keyed,
            call.body.replacing(",@", with: #","x":{"note":[1]},"comment":"c""#)) == nil)
    for field in call.fields {
        for name in mistyped(field) {
            let body = call.body.replacing("@", with: "\"\(name)\":null")
            let refusal = try client.refusal(call.method, call.path, headers: keyed, body)
            #expect(refusal?.status == 400, "\(name)")
            #expect(
                refusal?.advice == ["is unknown; use \(field)"], "\(name): \(refusal?.body ?? "")")
            #expect(refusal?.blamed.first?.hasSuffix(name) == true, "\(name)")
        }
    }
}

/// Fields of other versions, and fields of answers that a client may send back.
@Test func fieldsOfOtherVersionsAreIgnored() throws {
    var client = Client()
    let names: [(Int, [String])] = [
        (
            0,
            [
                "refunds", "event_id", "revision", "pick", "created_at", "amounts", "waiting_room",
                "user_id", "seats", "hold_id",
            ]
        ),
        (2, ["venue_id", "layout_hash", "standing"]), (3, ["price", "seats"]),
        (4, ["accessible", "standing", "name"]),
        (
            5,
            [
                "quantity", "sections", "price_max", "together", "accessible", "order_id",
                "hold_id", "event_id",
                "status", "created_at", "expires_at", "amount", "currency", "revision",
            ]
        ),
        (6, ["seat_ids"]),
        (
            7,
            ["method", "payment_id", "seconds"]
        ),
        (8, ["revision", "event_id"]),
        (
            9,
            [
                "cluster_id", "role", "term", "leader_id", "leader_url", "commit_index",
                "applied_index", "members", "state_digest", "shards", "founder",
            ]
        ),
    ]
    for (callIndex, names) in names {
        let call = calls[callIndex]
        for name in names {
            let body = call.body.replacing("@", with: "\"\(name)\":1")
            let refusal = try client.refusal(call.method, call.path, headers: keyed, body)
            #expect(refusal == nil, "\(call) \(name): \(refusal?.body ?? "")")
        }
    }
}

@Test func aParameterThatIsNearlyAKnownOneIsNamed() throws {
    var client = Client()
    for (target, known) in [
        ("/events?From=2026-11-22T10:35:30Z", "from"),
        ("/events?form=2026-11-22T10:35:30Z", "from"),
        ("/events?TO=x", "to"), ("/events?Q=x", "q"), ("/events?limits=5", "limit"),
        ("/events?Cursor=x", "cursor"), ("/events?consistancy=local", "consistency"),
        ("\(event)/seatmap?includes=availability", "include"), ("/users/u/orders?Limit=1", "limit"),
        ("\(hold)?Consistency=local", "consistency"),
    ] {
        let refusal = try client.refusal("GET", target)
        #expect(refusal?.status == 400, "\(target)")
        #expect(
            refusal?.advice == ["is unknown; use \(known)"], "\(target): \(refusal?.body ?? "")")
    }
    for ignored in ["_=1", "t=1", "utm_source=x", "after=x", "status=x", "user_id=u", "page=2"] {
        #expect(try client.refusal("GET", "/events?" + ignored) == nil, "\(ignored)")
    }
}
