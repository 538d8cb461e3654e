import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let keyed = [("Idempotency-Key", "k1")]

private func event(_ changes: [String: String?] = [:], more: String = "") -> String {
    var fields: [(String, String)] = [
        ("name", #""Nacht""#), ("venue_id", "\"\(Sample.venueText)\""),
        ("starts_at", #""2026-11-22T12:35:30+01:00""#), ("currency", #""EUR""#),
        ("prices", #"{"P":4500,"*":900}"#),
    ]
    for (name, value) in changes {
        fields.removeAll { $0.0 == name }
        if let value { fields.append((name, value)) }
    }
    return "{" + fields.map { "\"\($0)\":\($1)" }.joined(separator: ",") + more + "}"
}

private func createEvent(_ client: inout Client, _ body: String) throws -> CreateEvent {
    guard case .createEvent(let event) = try client.write("POST", "/events", headers: keyed, body)
    else { throw UnreadableResponse() }
    return event
}

@Test func statingDefaultTermsDoesNotChangeAnEventRequest() throws {
    var client = Client()
    let plain = try createEvent(&client, event())
    let defaults = #","status":"on_sale","listed":true,"off_sale_at":null"#
    #expect(try createEvent(&client, event(more: defaults)) == plain)
    let others = try [
        #","status":"paused""#, #","listed":false"#, #","off_sale_at":"2026-11-22T10:00:00Z""#,
    ].map { try createEvent(&client, event(more: $0)) }
    #expect(others.allSatisfy { $0.hasTerms })
    #expect(Set(others.map(\.terms)).count == 3)
    let ended = event(more: #","status":"ended""#)
    #expect(try client.refusal("POST", "/events", headers: keyed, ended)?.blamed == ["status"])
}

@Test func anEventIsReadWithItsDefaults() throws {
    var client = Client()
    let new = try createEvent(&client, event())
    #expect(new.event == EventID.derived(owner: Client.admin, key: "k1", in: .first, shardCount: 8))
    #expect(new.owner == Client.admin)
    #expect(new.name == "Nacht")
    #expect(new.venue == Sample.venue)
    #expect(new.startsAt == Sample.now + .seconds(3_600))
    #expect(new.onSaleAt == nil)
    #expect(new.currency == "EUR")
    #expect(new.prices.map(\.section) == ["P", "*"])
    #expect(new.prices.map(\.amount) == [4_500, 900])
    #expect(new.ttl == HoldTTL(minSeconds: 1, defaultSeconds: 600, maxSeconds: 900))
    #expect(new.maxSeatsPerUser == nil)
}

@Test func eventIsDecodedWithAllFields() throws {
    var client = Client()
    let new = try createEvent(
        &client,
        event(
            more: #","on_sale_at":"1970-01-01T00:00:01Z","max_seats_per_user":4,"#
                + #""hold_ttl_seconds":{"max":900,"min":1,"default":5}"#))
    #expect(new.onSaleAt == WallTime(1_000))
    #expect(new.ttl == HoldTTL(minSeconds: 1, defaultSeconds: 5, maxSeconds: 900))
    #expect(new.maxSeatsPerUser == 4)
    let plain = try createEvent(
        &client,
        event(more: #","on_sale_at":null,"max_seats_per_user":null,"hold_ttl_seconds":null"#))
    #expect(plain.onSaleAt == nil)
    #expect(plain.maxSeatsPerUser == nil)
}

@Test func anEventsIDFollowsFromItsCreatorAndKey() throws {
    var client = Client()
    let first = try createEvent(&client, event())
    #expect(try createEvent(&client, event(["name": #""Other""#])).event == first.event)
    client.key = Client.organizer
    #expect(try createEvent(&client, event()).event != first.event)
}

/// The letter é, composed and decomposed.
@Test func sectionsThatLookAlikeMayComeInAnyOrder() throws {
    var client = Client()
    let sections = [#""\u00e9":1"#, #""e\u0301":2"#]
    let hashes = try [sections, sections.reversed()].map {
        try createEvent(&client, event(["prices": "{\($0.joined(separator: ","))}"])).bodyHash
    }
    #expect(hashes[0] == hashes[1])
}

@Test func equivalentEventBodiesHaveTheSameHash() throws {
    var client = Client()
    let first = try createEvent(&client, event()).bodyHash
    for same in [
        event().replacing("\":", with: "\" : "),
        event(["name": #""\u004eacht""#]), event(["prices": #"{"*":900,"P":4500}"#]),
        event(["starts_at": #""2026-11-22T11:35:30.000Z""#]),
    ] {
        #expect(try createEvent(&client, same).bodyHash == first)
    }
    for other in [
        event(["name": #""Nachts""#]), event(["prices": #"{"*":901,"P":4500}"#]),
        event(["starts_at": #""2026-11-22T11:35:30.001Z""#]), event(["currency": #""USD""#]),
        event(more: #","max_seats_per_user":1"#),
        event(more: #","hold_ttl_seconds":{"min":1,"default":600,"max":900}"#),
        event(more: #","on_sale_at":"2026-11-22T11:35:30Z""#),
    ] {
        #expect(try createEvent(&client, other).bodyHash != first)
    }
}

@Test(arguments: [
    (event(["name": nil]), 400, "invalid_field", "name"),
    (event(["name": #""""#]), 400, "invalid_field", "name"),
    (event(["venue_id": "7"]), 400, "invalid_field", "venue_id"),
    (event(["starts_at": #""tomorrow""#]), 400, "invalid_field", "starts_at"),
    (event(["starts_at": "1795343730"]), 400, "invalid_field", "starts_at"),
    (event(["on_sale_at": #""2026-02-30T00:00:00Z""#]), 400, "invalid_field", "on_sale_at"),
    (event(["currency": #""eur""#]), 400, "invalid_field", "currency"),
    (event(["currency": #""EURO""#]), 400, "invalid_field", "currency"),
    (event(["prices": "{}"]), 400, "invalid_field", "prices"),
    (event(["prices": "[]"]), 400, "invalid_field", "prices"),
    (event(["prices": #"{"P":"45"}"#]), 400, "invalid_field", "prices.P"),
    (event(["prices": #"{"P":1.5}"#]), 400, "invalid_field", "prices.P"),
    (event(["prices": #"{"P":-1}"#]), 422, "invalid_field", "prices.P"),
    (event(["prices": #"{"P":1000000000001}"#]), 422, "invalid_field", "prices.P"),
    (event(["max_seats_per_user": "0"]), 422, "invalid_field", "max_seats_per_user"),
    (event(["max_seats_per_user": #""4""#]), 400, "invalid_field", "max_seats_per_user"),
    (
        event(["hold_ttl_seconds": #"{"min":1,"default":60}"#]), 400, "invalid_field",
        "hold_ttl_seconds.max"
    ),
    (
        event(["hold_ttl_seconds": #"{"min":0,"default":60,"max":90}"#]), 422, "ttl_out_of_range",
        "hold_ttl_seconds"
    ),
    (
        event(["hold_ttl_seconds": #"{"min":1,"default":60,"max":901}"#]), 422,
        "ttl_out_of_range", "hold_ttl_seconds"
    ),
    (
        event(["hold_ttl_seconds": #"{"min":61,"default":60,"max":90}"#]), 422,
        "ttl_out_of_range", "hold_ttl_seconds"
    ),
])
func invalidEventNamesTheField(
    _ body: String, _ status: Int, _ code: String, _ field: String
) throws {
    var client = Client()
    let refusal = try #require(try client.refusal("POST", "/events", headers: keyed, body))
    #expect(refusal.status == status)
    #expect(refusal.code == code)
    #expect(refusal.blamed == [field])
}

@Test func anEventAtAnImpossibleVenueIsNotFound() throws {
    var client = Client()
    let refusal = try client.refusal(
        "POST", "/events", headers: keyed, event(["venue_id": #""ven_1""#]))
    #expect(refusal?.status == 404)
}

@Test func creationsNeedAnIdempotencyKey() throws {
    var client = Client()
    for path in ["/events", "/venues"] {
        let refusal = try #require(try client.refusal("POST", path, "{}"))
        #expect(refusal.status == 400)
        #expect(refusal.code == "idempotency_key_missing")
        let long = [("Idempotency-Key", String(repeating: "k", count: 129))]
        #expect(
            try client.refusal("POST", path, headers: long, "{}")?.blamed == ["Idempotency-Key"])
    }
}

private func venue(_ sections: String, name: String = #""Hall""#) -> String {
    #"{"name":\#(name),"sections":\#(sections)}"#
}

@Test func aVenuesLayoutIsReadEncodedAndHashed() throws {
    var client = Client()
    let text = venue(
        #"[{"id":"P","name":"Parquet","color":"red","rows":["#
            + #"{"id":"A","seats":{"from":1,"to":3}},{"id":"B","seats":["\"x\"","\\y"]}]},"#
            + #"{"id":"","name":"Balcony","color":null,"#
            + #""rows":[{"id":"B","seats":{"to":11,"from":10}}]}]"#)
    guard case .createVenue(let new) = try client.write("POST", "/venues", headers: keyed, text)
    else {
        Issue.record("refused")
        return
    }
    #expect(new.content.venue == VenueID.derived(owner: Client.admin, key: "k1", in: .first))
    #expect(new.content.owner == Client.admin)
    #expect(new.content.name == "Hall")
    #expect(Array(new.layout.joined()) == LayoutCodec.encode(Sample.sections))
    #expect(new.content.layoutHash == LayoutCodec.hash(ofEncoded: Array(new.layout.joined())))
    guard
        case .createVenue(let other) = try client.write(
            "POST", "/venues", headers: keyed, text.replacing("Hall", with: "Hull"))
    else {
        Issue.record("a request creates no venue")
        return
    }
    #expect(other.content.venue == new.content.venue)
    #expect(other.content.layoutHash == new.content.layoutHash)
    #expect(other.content.bodyHash != new.content.bodyHash)
}

/// The hash is of what was sent, so that a venue of version 0.1 is recognised when it is sent
/// again.
@Test func aVenuesIDsAreStoredAsTheyLook() throws {
    var client = Client()
    func layout(_ id: String, _ row: String, _ label: String) throws -> NewVenue {
        let text = venue(section(#"[{"id":"\#(row)","seats":["\#(label)","2"]}]"#, id: "\"\(id)\""))
        guard
            case .createVenue(let new) = try client.write("POST", "/venues", headers: keyed, text)
        else { throw UnreadableResponse() }
        return new
    }
    let plain = try layout("Ä", "A 1", "12")
    for (id, row, label) in [
        ("A\u{308}", " A 1", "12 "), ("Ä\u{A0}", "A\u{A0}1", "\u{FEFF}12"),
        ("\u{200E}Ä", "A  1", "12"),
    ] {
        let other = try layout(id, row, label)
        #expect(other.layout == plain.layout)
        #expect(other.content.bodyHash != plain.content.bodyHash)
    }
    let twice = venue(section(#"[{"id":"A","seats":["12","12 "]}]"#))
    #expect(
        try client.refusal("POST", "/venues", headers: keyed, twice)?.blamed
            == ["sections[0].rows[0].seats[1]"])
}

private func section(_ rows: String, id: String = #""P""#) -> String {
    #"[{"id":\#(id),"name":"N","rows":\#(rows)}]"#
}

/// A venue's parts in the log are limited, even if a node's settings admit larger bodies.
@Test func aLayoutOfMoreThanAVenueHasRoomForIsRefused() throws {
    let long = String(repeating: "x", count: 110)
    let labels = (0..<150_000).map { "\"\(long)\($0)\"" }.joined(separator: ",")
    let body = Array(venue(section(#"[{"id":"A","seats":[\#(labels)]}]"#)).utf8)
    let problem = try #require(throws: Problem.self) { _ = try VenueBody(body) }
    #expect(problem.code == .limitExceeded)
    #expect(problem.errors.map(\.field) == ["sections"])
}

@Test(arguments: [
    (venue("[]"), 400, "invalid_field", "sections"),
    (venue("{}"), 400, "invalid_field", "sections"),
    (venue(section(#"[{"id":"A","seats":["1"]}]"#), name: #""""#), 400, "invalid_field", "name"),
    (venue(#"[{"name":"N","rows":[]}]"#), 400, "invalid_field", "sections[0].id"),
    (venue(section("[]")), 400, "invalid_field", "sections[0].rows"),
    (venue(section(#"[{"id":"A"}]"#)), 400, "invalid_field", "sections[0].rows[0].seats"),
    (
        venue(section(#"[{"id":"A","seats":[]}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats"
    ),
    (venue(section(#"[{"id":"","seats":["1"]}]"#)), 400, "invalid_field", "sections[0].rows[0].id"),
    (
        venue(section(#"[{"id":"A","seats":"1"}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats"
    ),
    (
        venue(section(#"[{"id":"A","seats":["1",2]}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats[1]"
    ),
    (
        venue(section(#"[{"id":"A","seats":["1","1"]}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats[1]"
    ),
    (
        venue(section(#"[{"id":"A","seats":{"from":1}}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats.to"
    ),
    (
        venue(section(#"[{"id":"A","seats":{"from":1.5,"to":2}}]"#)), 400, "invalid_field",
        "sections[0].rows[0].seats.from"
    ),
    (
        venue(section(#"[{"id":"A","seats":{"from":-1,"to":2}}]"#)), 422, "invalid_field",
        "sections[0].rows[0].seats.from"
    ),
    (
        venue(section(#"[{"id":"A","seats":{"from":3,"to":2}}]"#)), 422, "invalid_field",
        "sections[0].rows[0].seats"
    ),
    (
        venue(section(#"[{"id":"A","seats":{"from":0,"to":4294967295}}]"#)), 422,
        "limit_exceeded", "sections[0].rows[0].seats"
    ),
    (
        venue(section(#"[{"id":"A","seats":["1"]},{"id":"A","seats":["2"]}]"#)), 400,
        "invalid_field", "sections[0].rows[1].id"
    ),
    (
        venue(
            #"[{"id":"P","name":"N","rows":[{"id":"A","seats":["1"]}]},"#
                + #"{"id":"P","name":"M","rows":[{"id":"B","seats":["1"]}]}]"#),
        400, "invalid_field", "sections[1].id"
    ),
    (
        venue(
            #"[{"id":"P","name":"N","rows":[{"id":"A","seats":["1"]}]},"#
                + #"{"id":"","name":"M","rows":[{"id":"P-A","seats":["1"]}]}]"#),
        400, "invalid_field", "sections[1].rows[0].seats[0]"
    ),
])
func aWrongVenueSaysWhere(
    _ body: String, _ status: Int, _ code: String, _ field: String
) throws {
    var client = Client()
    let refusal = try #require(try client.refusal("POST", "/venues", headers: keyed, body))
    #expect(refusal.status == status)
    #expect(refusal.code == code)
    #expect(refusal.blamed == [field])
}

/// A direction mark that is pasted with a name reverses the text after it on a ticket.
@Test(arguments: ["\u{202E}", "\u{2067}", "\u{200F}", "\u{200B}", "\u{FEFF}", "\u{AD}"])
func invisibleCharactersAreRemovedFromNames(_ sign: String) throws {
    var client = Client()
    let sections =
        #"[{"id":"\#(sign)P","name":"Ränge\#(sign) 1","rows":"#
        + #"[{"id":"A\#(sign)","seats":["1\#(sign)2"]}]}]"#
    let operation = try client.write(
        "POST", "/venues", headers: keyed, #"{"name":"\#(sign)Hall","sections":\#(sections)}"#)
    guard case .createVenue(let venue) = operation else { throw UnreadableResponse() }
    let layout = try LayoutCodec.decode(venue.layout.flatMap(\.self))
    #expect(venue.content.name == "Hall")
    #expect(layout.sections.first?.name == "Ränge 1")
    #expect(layout.seatName(SeatIndex(0)) == "P-A-12")
    #expect(try createEvent(&client, event(["name": "\"Na\(sign)cht\""])).name == "Nacht")
    let change = try client.write(
        "PATCH", "/events/\(Sample.eventText)", "{\"name\":\"Na\(sign)cht\"}")
    guard case .amendEvent(let amended, _) = change else { throw UnreadableResponse() }
    #expect(amended.name == "Nacht")
}

/// Joiners that shape letters stay. Elsewhere they are invisible, and would make lookalike seats.
@Test func joinersThatShapeLettersAreKept() throws {
    #expect("می\u{200C}خواهم".normalized.unicodeScalars.contains("\u{200C}"))
    #expect("👩\u{200D}🎤".normalized.unicodeScalars.count == 3)
    #expect("1\u{200C}2".normalized == "12" && "1\u{FE0E}2\u{34F}".normalized == "12")
}

/// A venue that an earlier version stored isn't changed, but must be safe to display.
@Test func storedNameIsShownWithoutInvisibleCharacters() throws {
    var sections = Sample.sections
    sections[0].name = "Ra\u{202E}ng"
    var venue = Sample.venueView()
    venue.layout = Layout(sections: sections, hash: 0xAC)
    venue.content.name = "\u{202E}Hall"
    var client = Client()
    let answer = try client.response(
        "GET", "/venues/\(Sample.venueText)", to: .outcome(.venue(venue, .first)))
    #expect(answer.document?["name"]?.text == "Hall")
    #expect(answer.document?["sections"]?[0]?["name"]?.text == "Rang")
    var content = Sample.eventContent()
    content.name = "Na\u{202E}cht"
    let event = try client.response(
        "GET", "/events/\(Sample.eventText)",
        to: .outcome(.event(Sample.eventView(content), .first)))
    #expect(event.document?["name"]?.text == "Nacht")
}
