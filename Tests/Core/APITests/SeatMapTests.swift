import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let path = "/events/\(Sample.eventText)/seatmap"
private let availability =
    #""availability":{"as_of":"2026-11-22T10:35:30.000Z","#
    + #""counts":{"available":3,"held":2,"booked":1,"blocked":1},"#
    + #""sections":{"P":{"A":"AHH","B":"BX"},"":{"B":"AA"}}}}"#

private func tag(_ form: String, revision: Int = 9) -> String {
    "\"\(revision)-00000000.1795343730000-\(form)-\(SchemaFingerprint.text)\""
}

@Test func fullSeatMapIsRendered() throws {
    var client = Client()
    let answer = try client.response("GET", path, to: .seatMap(Sample.seatMapView()))
    #expect(answer.status == 200)
    #expect(
        answer.body
            == #"{"event_id":"\#(Sample.eventText)","revision":9,"#
            + #""layout":{"hash":"\#(Sample.layoutHashText)","sections":\#(Sample.sectionsJSON)},"#
            + availability)
    #expect(answer["content-type"] == "application/json")
    #expect(answer["cache-control"] == "private, max-age=5, stale-while-revalidate=3")
    #expect(answer["etag"] == tag("f"))
    #expect(answer["vary"] == "Accept, Authorization")
    #expect(answer["holdfast-revision"] == "9")
    #expect(answer["holdfast-staleness-ms"] == "12")
}

@Test func seatMapIsRenderedWithoutItsLayout() throws {
    var client = Client()
    let answer = try client.response(
        "GET", path + "?include=availability", to: .seatMap(Sample.seatMapView()))
    #expect(answer.body == #"{"event_id":"\#(Sample.eventText)","revision":9,"# + availability)
    #expect(answer["etag"] == tag("a"))
}

@Test func binarySeatMapHasTwoBitsPerSeat() throws {
    var client = Client()
    let answer = try client.response(
        "GET", path + "?include=availability", headers: [("Accept", "application/octet-stream")],
        to: .seatMap(Sample.seatMapView()))
    // A H H B | X A A: 0 1 1 2 | 3 0 0, the first seat lowest.
    #expect(answer.bytes == [9, 0, 0, 0, 0, 0, 0, 0, 7, 0, 0, 0, 0b1001_0100, 0b0000_0011])
    #expect(answer["content-type"] == "application/octet-stream")
    #expect(answer["etag"] == tag("b"))
}

/// A map that was rendered a moment ago is not sent instead.
@Test func anArchivedEventHasNoMap() throws {
    var client = Client()
    _ = try client.response("GET", path, to: .seatMap(Sample.seatMapView()))
    let answer = try client.response("GET", path, to: .outcome(.refused(.eventArchived)))
    #expect(answer.status == 410)
    #expect(answer.body.contains(#""code":"event_archived""#))
    #expect(answer["cache-control"] == "no-store")
}

@Test func seatMapMaxAgeIsConfigurable() throws {
    var client = Client()
    client.configuration.seatMapMaxAgeSeconds = 15
    client.configuration.seatMapStaleSeconds = 0
    let answer = try client.response("GET", path, to: .seatMap(Sample.seatMapView()))
    #expect(answer["cache-control"] == "private, max-age=15, stale-while-revalidate=0")
}

@Test func unchangedSeatMapIsAnswered304() throws {
    var client = Client()
    for known in [
        tag("f"), "W/\(tag("f"))", "*", "\"x\", \(tag("f"))",
    ] {
        let answer = try client.response(
            "GET", path, headers: [("If-None-Match", known)], to: .seatMap(Sample.seatMapView()))
        #expect(answer.status == 304, "\(known)")
        #expect(answer.body == "")
        #expect(answer["etag"] == tag("f"))
        #expect(answer["content-type"] == nil)
        #expect(answer["holdfast-revision"] == "9")
    }
    // The last tag is from a version that named no history.
    for stale in [tag("f", revision: 8), tag("a"), #""9-1795343730000-f""#] {
        let answer = try client.response(
            "GET", path, headers: [("If-None-Match", stale)], to: .seatMap(Sample.seatMapView()))
        #expect(answer.status == 200)
    }
}

/// Asks a renderer for maps, at times that the test chooses.
private struct MapClient {
    var renderer = ResponseRenderer(Client.configuration)

    enum Answer: Equatable {
        case revision(String?, staleness: String?)
        case wait(milliseconds: Int64)
        case refused(String?)
        case nothing
    }

    private func incoming(_ query: String) throws -> Incoming {
        var client = Client()
        return try client.decode("GET", path + query, body: []).0
    }

    private func time(_ milliseconds: Int64) -> MonotonicTime {
        .zero + Milliseconds(10_000 + milliseconds)
    }

    /// The answer to the request when the core replies with this revision.
    mutating func ask(
        _ revision: UInt64, at milliseconds: Int64, query: String = "",
        staleness: Int64 = 3, asOf: WallTime = Sample.now
    ) throws -> Answer {
        let reply = Reply(
            id: RequestID(1), answer: .seatMap(Sample.seatMapView(revision: revision, asOf: asOf)),
            freshAsOf: time(milliseconds - staleness))
        let step = renderer.respond(
            to: try incoming(query), with: reply, at: time(milliseconds))
        switch step {
        case .respond(let response): return try MapClient.answer(response)
        case .wait(let until):
            return .wait(milliseconds: Int64(until.nanoseconds / 1_000_000) - 10_000)
        }
    }

    mutating func askCache(at milliseconds: Int64, query: String = "") throws -> Answer {
        try renderer.cachedResponse(to: try incoming(query), at: time(milliseconds))
            .map(MapClient.answer) ?? .nothing
    }

    private static func answer(_ response: HTTPResponse) throws -> Answer {
        let received = try Client.receive(response)
        guard received.status == 200 else { return .refused(received.document?["detail"]?.text) }
        #expect(
            received.document?["revision"]?.integer.map(String.init)
                == received["holdfast-revision"])
        return .revision(
            received["holdfast-revision"], staleness: received["holdfast-staleness-ms"])
    }
}

@Test func seatMapIsRenderedOncePerInterval() throws {
    var asker = MapClient()
    #expect(try asker.askCache(at: 0) == .nothing)
    #expect(try asker.ask(1, at: 0) == .revision("1", staleness: "3"))
    #expect(try asker.askCache(at: 99) == .revision("1", staleness: "102"))
    #expect(
        try asker.askCache(at: 99, query: "?include=availability")
            == .revision("1", staleness: "102"))
    #expect(try asker.ask(2, at: 99) == .revision("1", staleness: "102"))
    #expect(try asker.askCache(at: 100) == .nothing)
    #expect(try asker.ask(2, at: 100) == .revision("2", staleness: "3"))
    #expect(try asker.ask(3, at: 199) == .revision("2", staleness: "102"))
    #expect(try asker.ask(3, at: 200) == .revision("3", staleness: "3"))
}

@Test func aMapThatHasNotChangedIsConfirmedNotRendered() throws {
    var asker = MapClient()
    #expect(try asker.ask(1, at: 0) == .revision("1", staleness: "3"))
    #expect(
        try asker.ask(1, at: 150, staleness: 5, asOf: Sample.now + .seconds(1))
            == .revision("1", staleness: "5"))
    #expect(try asker.askCache(at: 249) == .revision("1", staleness: "104"))
    // Confirmed just now, but rendered long ago: a change shows at once.
    #expect(try asker.ask(2, at: 160) == .revision("2", staleness: "3"))
}

@Test func aLinearizableReadWaitsForTheNextRendering() throws {
    var asker = MapClient()
    let query = "?consistency=linearizable"
    #expect(try asker.ask(1, at: 0, query: query) == .revision("1", staleness: "3"))
    #expect(try asker.askCache(at: 10, query: query) == .nothing)
    #expect(try asker.ask(1, at: 10, query: query) == .revision("1", staleness: "3"))
    #expect(try asker.ask(2, at: 20, query: query) == .wait(milliseconds: 100))
    #expect(try asker.ask(3, at: 30, query: query) == .wait(milliseconds: 100))
    // The first waiting request renders the newest map, whichever revision it brought.
    #expect(try asker.ask(2, at: 100, query: query) == .revision("3", staleness: "73"))
    #expect(try asker.ask(3, at: 100, query: query) == .revision("3", staleness: "3"))
    #expect(try asker.ask(4, at: 100, query: query) == .wait(milliseconds: 200))
}

@Test func lateOlderSeatMapDoesNotReplaceANewerOne() throws {
    var asker = MapClient()
    #expect(try asker.ask(5, at: 0) == .revision("5", staleness: "3"))
    #expect(try asker.ask(4, at: 500) == .revision("5", staleness: "503"))
    #expect(try asker.askCache(at: 500) == .nothing)
}

@Test func theAgeOfARenderingCountsForItsStaleness() throws {
    var asker = MapClient()
    #expect(try asker.ask(1, at: 0, staleness: 4_950) == .revision("1", staleness: "4950"))
    #expect(try asker.askCache(at: 50) == .revision("1", staleness: "5000"))
    // Now the rendered map is too stale to serve, and a newer one may not be rendered yet.
    #expect(try asker.askCache(at: 51) == .nothing)
    #expect(try asker.ask(2, at: 51) == .wait(milliseconds: 100))
    #expect(try asker.ask(2, at: 100) == .revision("2", staleness: "3"))
    // A map that the core allowed may have become too stale on its way here.
    #expect(try asker.ask(3, at: 300, staleness: 5_000) == .revision("3", staleness: "5000"))
    guard case .refused(let detail) = try asker.ask(4, at: 400, staleness: 5_001) else {
        Issue.record("too stale, and served")
        return
    }
    #expect(detail?.contains("5001 ms ago; the limit is 5000 ms") == true)
}

/// Its revisions start again, and another venue may have another layout.
@Test func recreatedEventHasItsOwnSeatMap() throws {
    var cache = SeatMapCache(
        interval: Milliseconds(100), countMax: 2, seatsMax: 1_000, stalenessMax: .seconds(5))
    let old = Sample.seatMapView(revision: 7)
    var new = old
    new.event = EventView(
        content: EventContent(
            event: old.event.content.event, layout: old.event.content.layout,
            createdAt: old.event.content.createdAt + .seconds(9)),
        revision: .zero)
    new.states = old.states.map { _ in .available }
    let late = MonotonicTime.zero + .seconds(1)
    for (view, time, shown) in [
        (old, MonotonicTime.zero, 7), (new, late, 0), (old, late + .seconds(1), 0),
    ] as [(SeatMapView, MonotonicTime, UInt64)] {
        guard case .ready(let index) = cache.lookUp(view, time, .linearizable, at: time) else {
            Issue.record("it waits")
            return
        }
        #expect(cache.entries[index].bodies.view.event.revision == Revision(shown))
    }
}

/// A map without a known age answers the linearizable read that asked for it, and no local one.
@Test func aMapOfUnknownAgeIsNotServedFromMemory() throws {
    var client = Client()
    var renderer = ResponseRenderer(client.configuration)
    let (asked, _) = try client.decode("GET", path + "?consistency=linearizable", body: [])
    let reply = Reply(
        id: RequestID(1), answer: .seatMap(Sample.seatMapView()), freshAsOf: nil)
    guard case .respond = renderer.respond(to: asked, with: reply, at: .zero) else {
        Issue.record("it waits")
        return
    }
    let (local, _) = try client.decode("GET", path, body: [])
    #expect(renderer.cachedResponse(to: local, at: .zero) == nil)
}

@Test func onlySeatMapsAreCached() throws {
    var client = Client()
    var renderer = ResponseRenderer(client.configuration)
    let (incoming, _) = try client.decode("GET", "/events/\(Sample.eventText)", body: [])
    #expect(renderer.cachedResponse(to: incoming, at: .zero) == nil)
}

@Test func differentBytesHaveDifferentTags() throws {
    func layout() -> [UInt8] { .json(.layout, Sample.seatMapView().event.content.layout) }
    var bodies = SeatMapBodies(of: Sample.seatMapView())
    for form in SeatMapForm.allCases {
        let body = bodies.body(form, layout: layout)
        #expect(bodies.body(form, layout: layout) == body)
        var other = SeatMapBodies(of: Sample.seatMapView(asOf: Sample.now + .seconds(1)))
        // Caches rely on different bytes having different tags.
        #expect(other.tag(form) != bodies.tag(form))
        #expect((other.body(form, layout: layout) == body) == (form == .binary))
    }
}

@Test(arguments: [(2, 1_000), (9, 2 * Sample.seatMapView().states.count)])
func numberOfCachedSeatMapsIsLimited(countMax: Int, seatsMax: Int) {
    var cache = SeatMapCache(
        interval: Milliseconds(100), countMax: countMax, seatsMax: seatsMax,
        stalenessMax: .seconds(5))
    func view(_ number: UInt128) -> SeatMapView {
        var content = Sample.eventContent()
        content.event = EventID(group: .first, shard: ShardID(0), bits: number)
        return SeatMapView(
            event: Sample.eventView(content), asOf: Sample.now, states: Sample.seatMapView().states)
    }
    for (number, time) in [(1, 0), (2, 10), (1, 20), (3, 30)] as [(UInt128, Int64)] {
        _ = cache.lookUp(view(number), .zero, .local, at: .zero + Milliseconds(time))
    }
    let now = MonotonicTime.zero + Milliseconds(31)
    #expect(cache.entries.count == 2)
    #expect(cache.fresh(EventID(group: .first, shard: ShardID(0), bits: 1), at: now) != nil)
    #expect(cache.fresh(EventID(group: .first, shard: ShardID(0), bits: 2), at: now) == nil)
    #expect(cache.fresh(EventID(group: .first, shard: ShardID(0), bits: 3), at: now) != nil)
}
