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

private func advice(_ name: String) -> String { "is unknown; did you mean \"\(name)\"?" }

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
    for field in call.fields {
        for name in mistyped(field) {
            let body = call.body.replacing("@", with: "\"\(name)\":null")
            let refusal = try client.refusal(call.method, call.path, headers: keyed, body)
            #expect(refusal?.status == 400, "\(name)")
            #expect(
                refusal?.advice == [advice(field)], "\(name): \(refusal?.body ?? "")")
            #expect(refusal?.blamed.first?.hasSuffix(name) == true, "\(name)")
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
            refusal?.advice == [advice(known)], "\(target): \(refusal?.body ?? "")")
    }
    for ignored in ["_=1", "t=1", "utm_source=x", "after=x", "status=x", "user_id=u", "page=2"] {
        #expect(try client.refusal("GET", "/events?" + ignored) == nil, "\(ignored)")
    }
}
