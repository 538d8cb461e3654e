import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let event = "/events/\(Sample.eventText)"
private let venue = "/venues/\(Sample.venueText)"
private let venueJSON =
    #"{"venue_id":"\#(Sample.venueText)","name":"Hall","time_zone":null,"#
    + #""layout_hash":"\#(Sample.layoutHashText)","sections":\#(Sample.sectionsJSON),"#
    + #""address":null,"group":0}"#

@Test func newVenueAndItsReplayAreRendered() throws {
    var client = Client()
    for (replay, replayed) in [(Replay.first, nil), (.replayed, "true" as String?)] {
        let answer = try client.response(
            "POST", "/venues", to: .outcome(.venue(Sample.venueView(), replay)))
        #expect(answer.status == 201)
        #expect(answer["location"] == venue)
        #expect(answer["idempotent-replayed"] == replayed)
        #expect(answer["content-type"] == "application/json")
        #expect(answer.body == venueJSON)
    }
}

@Test func aVenueIsRead() throws {
    var client = Client()
    let answer = try client.response(
        "GET", venue, to: .outcome(.venue(Sample.venueView(), .first)))
    #expect(answer.status == 200)
    #expect(answer.body == venueJSON)
    #expect(answer["cache-control"] == "private, max-age=30")
    #expect(answer["location"] == nil)
    #expect(answer["holdfast-revision"] == nil)
    #expect(answer["holdfast-staleness-ms"] == "12")
}

@Test(
    arguments: [
        (8...11, #""8","9","10","11""#), (99...100, #""99","100""#), (0...0, #""0""#),
        (4_294_967_294...4_294_967_295, #""4294967294","4294967295""#),
    ] as [(ClosedRange<UInt32>, String)])
func numberedSeatsComeBackAsAList(_ numbers: ClosedRange<UInt32>, _ list: String) {
    let seats = RowSeats.range(first: numbers.lowerBound, last: numbers.upperBound)
    var bytes = Array("seats:".utf8)
    SeatLabels(row: LayoutRow(id: "A", seats: seats)).appendJSON(to: &bytes)
    #expect(String(decoding: bytes, as: UTF8.self) == "seats:[\(list)]")
}

/// Plain labels are written many at a time.
@Test(arguments: [[], [0], [70], [0, 1, 63, 64, 129]])
func labelsComeBackAsTheyWere(_ odd: [Int]) throws {
    var labels = (0..<130).map { "\($0)ä" }
    for index in odd { labels[index] = "\"\(index)\\" }
    var bytes: [UInt8] = []
    SeatLabels(row: LayoutRow(id: "A", seats: .labels(labels))).appendJSON(to: &bytes)
    #expect(try JSONValue(parsing: bytes) == .array(labels.map { .string($0) }))
}

@Test func newEventAndItsReplayAreRendered() throws {
    var client = Client()
    for (replay, replayed) in [(Replay.first, nil), (.replayed, "true" as String?)] {
        let answer = try client.response(
            "POST", "/events", to: .outcome(.event(Sample.eventView(), replay)))
        #expect(answer.status == 201)
        #expect(answer["location"] == event)
        #expect(answer["idempotent-replayed"] == replayed)
        #expect(answer.body == Sample.eventJSON)
    }
}

@Test func anEventIsRead() throws {
    var client = Client()
    let answer = try client.response(
        "GET", event, to: .outcome(.event(Sample.eventView(), .first)))
    #expect(answer.status == 200)
    #expect(answer.body == Sample.eventJSON)
    #expect(answer["etag"]?.hasPrefix(#""9-00000000."#) == true)
    #expect(answer["holdfast-revision"] == "9")
    let content = Sample.eventContent(onSaleAt: Sample.now, maxSeatsPerUser: 4)
    let full = try client.response(
        "GET", event, to: .outcome(.event(Sample.eventView(content), .first)))
    #expect(full.document?["on_sale_at"]?.text == Sample.nowText)
    #expect(full.document?["max_seats_per_user"]?.integer == 4)
}

/// Released programs gave these tags to documents that had fewer fields.
@Test(arguments: [
    (event, Answer.outcome(.event(Sample.eventView(), .first)), "9-\(Sample.now.rawValue)"),
    (venue, .outcome(.venue(Sample.venueView(), .first)), "000000000000000000000000000000cd"),
    ("/layouts/\(Sample.layoutHashText)", .layout(Sample.layout), Sample.layoutHashText),
])
func tagsFromReleasedVersionsNoLongerMatch(_ path: String, _ answer: Answer, _ tag: String) throws {
    var client = Client()
    let known = [("If-None-Match", "\"\(tag)\"")]
    let response = try client.response("GET", path, headers: known, to: answer)
    #expect(response.status == 200 && !response.body.isEmpty)
}

/// A client that has cached a cancelled event, or a list with it, must see the refunds' progress.
@Test func anEventsTagChangesWithItsRefunds() throws {
    var client = Client()
    var view = Sample.eventView()
    let answers: [(EventView) -> Answer] = [
        { .outcome(.event($0, .first)) }, { .events(EventPage(events: [$0], next: nil)) },
    ]
    for answer in answers {
        var tags: Set<String> = []
        for (due, done) in [(0, 0), (2, 0), (1, 1), (0, 2)] {
            (view.refunds.due, view.refunds.done) = (due, done)
            let path = if case .events = answer(view) { "/events" } else { event }
            tags.insert(try #require(try client.response("GET", path, to: answer(view))["etag"]))
        }
        #expect(tags.count == 4)
    }
}

/// A cluster that is restored from a backup counts revisions from there once more.
@Test func entityTagsNameTheHistory() throws {
    let answers: [(String, (EventView) -> Answer)] = [
        (event, { .outcome(.event($0, .first)) }),
        ("/events", { .events(EventPage(events: [$0], next: nil)) }),
        (
            event + "/seatmap",
            {
                .seatMap(
                    SeatMapView(
                        event: $0, asOf: Sample.now, states: Sample.seatMapView().states))
            }
        ),
    ]
    for (path, answer) in answers {
        let tags = try [1, 2 as UInt32].map { history in
            var view = Sample.eventView()
            view.history = HistoryID(history)
            var client = Client()
            return try client.response("GET", path, to: answer(view))["etag"]
        }
        #expect(tags[0] != nil && tags[0] != tags[1], "\(path)")
    }
}

@Test func catalogPageIsRendered() throws {
    var client = Client()
    let position = EventPosition(startsAt: Sample.now, event: Sample.event)
    let views = [Sample.eventView(), Sample.eventView()]
    for (page, body) in [
        (EventPage(events: [], next: nil), #"{"data":[],"next_cursor":null,"has_more":false}"#),
        (
            EventPage(events: views, next: position),
            #"{"data":[\#(Sample.eventJSON),\#(Sample.eventJSON)],"#
                + #""next_cursor":"\#(EventCursor.text(position))","has_more":true}"#
        ),
    ] {
        let answer = try client.response("GET", "/events?limit=2", to: .events(page))
        #expect(answer.status == 200)
        #expect(answer.body == body)
        #expect(answer["cache-control"] == "private, max-age=30")
        let tag = try #require(answer["etag"])
        #expect(tag.count == 34)
        let again = try client.response(
            "GET", "/events?limit=2", headers: [("If-None-Match", tag)], to: .events(page))
        #expect(again.status == 304)
        #expect(again.body == "")
        #expect(again["etag"] == tag)
        #expect(again["cache-control"] == "private, max-age=30")
    }
}

@Test func aPagesTagChangesWithItsContent() throws {
    var client = Client()
    let tags = try [9, 10].map { revision in
        try client.response(
            "GET", "/events",
            to: .events(EventPage(events: [Sample.eventView(revision: revision)], next: nil)))[
                "etag"]
    }
    #expect(tags[0] != tags[1])
}

@Test func layoutIsCachedAsImmutable() throws {
    var client = Client()
    let path = "/layouts/\(Sample.layoutHashText)"
    let answer = try client.response("GET", path, to: .layout(Sample.layout))
    #expect(answer.status == 200)
    #expect(
        answer.body == #"{"hash":"\#(Sample.layoutHashText)","sections":\#(Sample.sectionsJSON)}"#)
    #expect(answer["cache-control"] == "private, max-age=31536000, immutable")
    let tag = try #require(answer["etag"])
    let known = [("If-None-Match", "\"x\", W/\(tag)")]
    #expect(
        try client.response("GET", path, headers: known, to: .layout(Sample.layout)).status == 304)
}

@Test func linearizableReadsAreNotCacheable() throws {
    var client = Client()
    for (path, answer) in [
        (venue, Answer.outcome(.venue(Sample.venueView(), .first))),
        (event, .outcome(.event(Sample.eventView(), .first))),
        ("/events", .events(EventPage(events: [], next: nil))),
        ("/layouts/\(Sample.layoutHashText)", .layout(Sample.layout)),
        (event + "/seatmap", .seatMap(Sample.seatMapView())),
    ] {
        let response = try client.response("GET", path + "?consistency=linearizable", to: answer)
        #expect(response.status == 200)
        #expect(response["cache-control"] == "no-store", "\(path)")
    }
}

@Test func missingCatalogResourceIs404() throws {
    var client = Client()
    for (path, missing) in [
        (venue, Missing.venue), (event, .event), (event + "/seatmap", .event),
        ("/layouts/\(Sample.layoutHashText)", .venue),
    ] {
        let answer = try client.response("GET", path, to: .outcome(.refused(.notFound(missing))))
        #expect(answer.status == 404)
        #expect(answer.code == "not_found")
        #expect(answer.document?["instance"]?.text == path)
    }
}

@Test func headResponseHasTheLengthButNoBody() throws {
    var client = Client()
    let answer = try client.response(
        "HEAD", event, to: .outcome(.event(Sample.eventView(), .first)))
    #expect(answer.status == 200)
    #expect(answer.body == "")
    #expect(answer["content-length"] == "\(Sample.eventJSON.utf8.count)")
    #expect(answer["etag"]?.hasPrefix(#""9-00000000."#) == true)
}

@Test func stalenessIsLeftOutBeforeItIsKnown() throws {
    var client = Client()
    let answer = try client.response(
        "GET", event, to: .outcome(.event(Sample.eventView(), .first)), staleness: nil)
    #expect(answer["holdfast-staleness-ms"] == nil)
}

/// Labels are counted up digit by digit.
@Test(arguments: [
    (0 as UInt32, 12 as UInt32), (8, 11), (98, 101), (5, 5), (999, 1_001),
    (UInt32.max - 2, UInt32.max),
])
func labelsOfARangeAreItsNumbers(_ first: UInt32, _ last: UInt32) {
    var bytes: [UInt8] = []
    SeatLabels(row: LayoutRow(id: "A", seats: .range(first: first, last: last))).appendJSON(
        to: &bytes)
    let numbers = (first...last).map { "\"\($0)\"" }.joined(separator: ",")
    #expect(String(decoding: bytes, as: UTF8.self) == "[\(numbers)]")
}

/// A shared cache may keep only what anybody may read. A private one must not give the answer to a
/// request with another key.
@Test func sharedCachesKeepOnlyWhatNeedsNoKey() throws {
    var client = Client()
    let layout = "/layouts/\(Sample.layoutHashText)"
    let reads: [(String, Answer)] = [
        ("/venues/\(Sample.venueText)", .outcome(.venue(Sample.venueView(), .first))),
        ("/events", .events(EventPage(events: [Sample.eventView()], next: nil))),
        ("/events/\(Sample.eventText)", .outcome(.event(Sample.eventView(), .first))),
        ("/events/\(Sample.eventText)/seatmap", .seatMap(Sample.seatMapView())),
        (layout, .layout(Sample.layout)),
    ]
    for (path, answer) in reads {
        client.configuration.openSales = false
        let keyed = try client.response("GET", path, to: answer)
        #expect(keyed["cache-control"]?.hasPrefix("private, ") == true, "\(path)")
        #expect(keyed.fields.text("vary")?.contains("Authorization") == true, "\(path)")
        client.configuration.openSales = true
        let open = try client.response("GET", path, to: answer)
        #expect(open["cache-control"]?.contains("private") == false, "\(path)")
        #expect(open.fields.text("vary")?.contains("Authorization") != true, "\(path)")
        let rest = keyed["cache-control"]?.dropFirst("private, ".count)
        let forBrowsers = open["cache-control"]?.split(separator: ",")
            .filter { $0 != " s-maxage=1" }.joined(separator: ",")
        #expect(forBrowsers?.hasSuffix(rest ?? "?") == true, "\(path)")
    }
}
