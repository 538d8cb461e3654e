import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let queue = "/events/\(Sample.eventText)/queue"
private let holds = "/events/\(Sample.eventText)/reservations"

private func settings(_ body: String) throws -> SetQueue? {
    var client = Client()
    guard
        case .feature(.waitingRoom(.set(let queue))) = try client.write("PUT", queue, body)
    else { return nil }
    return queue
}

// MARK: the operator

@Test func aWaitingRoomTakesItsSettings() throws {
    let all = try settings(
        #"{"state":"open","rate_per_second":50,"active_max":2000,"session_seconds":600,"#
            + #""draw":true}"#)
    #expect(
        all
            == SetQueue(
                event: Sample.event, state: .open, ratePerSecond: 50, activeMax: 2_000,
                sessionSeconds: 600, hasDraw: true, secret: Digest256(high: 101, low: 102)))
    // An operator in a hurry shouldn't have to repeat the other settings.
    let secret = Digest256(high: 101, low: 102)
    #expect(
        try settings(#"{"state":"paused"}"#)
            == SetQueue(event: Sample.event, state: .paused, secret: secret))
    #expect(try settings(#"{"state":"open","active_max":null}"#)?.activeMax == 0)
    #expect(try settings(#"{"rejoin":false}"#)?.allowsRejoin == false)
}

@Test func beaconIsNamedFirstAndGetsItsValueLater() throws {
    let named = try settings(
        #"{"state":"open","beacon":{"chain":"drand-quicknet","round":12345}}"#)
    #expect(named?.beacon == DrawBeacon(chain: "drand-quicknet", round: 12_345))
    #expect(named?.hasDraw == true)
    let text = String(repeating: "0", count: 62) + "aB"
    for body in [#"{"beacon":{"value":"\#(text)"}}"#, #"{"value":"\#(text)"}"#] {
        let command = try settings(body)
        #expect(command?.state == nil && command?.hasDraw == nil)
        #expect(command?.beaconValue == Digest256(high: 0, low: 0xab))
    }
}

@Test(arguments: [
    (#"{}"#, 400, "state"), (#"{"state":"shut"}"#, 400, "state"),
    (#"{"state":"open","rate_per_second":0}"#, 422, "rate_per_second"),
    (#"{"state":"open","active_max":0}"#, 422, "active_max"),
    (#"{"state":"open","active_max":1,"active_max":null}"#, 400, "active_max"),
    (#"{"state":"open","session_seconds":7201}"#, 422, "session_seconds"),
    (#"{"state":"open","draw":1}"#, 400, "draw"),
    (#"{"state":"open","beacon":null}"#, 400, "beacon"),
    (#"{"state":"open","beacon":{"round":1}}"#, 400, "beacon.chain"),
    (#"{"state":"open","beacon":{"chain":"c","round":0}}"#, 422, "beacon.round"),
    (#"{"beacon":{"value":"9f02"}}"#, 400, "beacon.value"),
    (#"{"state":"open","max_active":5}"#, 400, "max_active"),
    (#"{"state":"open","rate":5}"#, 400, "rate"),
])
func invalidWaitingRoomSettingsAreRefused(_ body: String, _ status: Int, _ field: String) throws {
    var client = Client()
    let refused = try client.refusal("PUT", queue, body)
    #expect(refused?.status == status, "\(body)")
    #expect(refused?.blamed == [field], "\(body)")
}

// MARK: the buyer

@Test func aHoldBringsItsTicketInBodyOrHeader() throws {
    let plain = #"{"client_reservation_id":"k","user_id":"u","seat_ids":["P-A-1"]"#
    func ticket(_ more: String, _ header: String?) throws -> TicketID? {
        var client = Client()
        let headers = header.map { [("Queue-Ticket", $0)] } ?? []
        let (_, decision) = try client.decode(
            "POST", holds, headers: headers, body: Array((plain + more + "}").utf8))
        guard case .submit(.write(.hold(let hold))) = decision else {
            throw UnreadableResponse()
        }
        return hold.ticket
    }
    let field = #","queue_ticket":"\#(Sample.ticketText)""#
    #expect(try ticket("", nil) == nil)
    #expect(try ticket(field, nil) == Sample.ticket)
    #expect(try ticket("", Sample.ticketText) == Sample.ticket)
    #expect(try ticket(field, Sample.ticketText) == Sample.ticket)
    #expect(throws: UnreadableResponse.self) { try ticket(field, "que_other") }
    // The core refuses this ticket if there is a waiting room, and ignores it otherwise.
    #expect(try ticket("", "nonsense") == TicketID(beside: Sample.event, bits: 0))
}

@Test(arguments: [
    (AdmissionError.noTicket, "Join it"), (.otherTicket, "doesn't belong to this user"),
    (.waiting, "not been admitted yet"), (.over, "already used"),
])
func admissionRefusalGivesTheReason(_ error: AdmissionError, _ message: String) throws {
    var client = Client()
    let received = try client.response(
        "POST", holds, to: .outcome(.refused(.admissionRequired(error))))
    #expect(received.status == 403)
    #expect(received.code == "admission_required")
    #expect(received.document?["detail"]?.text?.contains(message) == true)
}

@Test func aTicketSaysHowLongTheWaitIs() throws {
    func document(_ state: TicketView.State) throws -> String {
        var client = Client()
        return try client.response(
            "GET", "\(queue)/\(Sample.ticketText)",
            to: .outcome(.ticket(Sample.ticketView(state), .first))
        ).body
    }
    let start = #"{"ticket":"\#(Sample.ticketText)","state":"#
    #expect(
        try document(.lobby) == start
            + #""lobby","number":null,"ahead":null,"wait_seconds":null,"admitted_until":null,"#
            + #""queue_state":"open"}"#)
    #expect(
        try document(.waiting(number: 61, ahead: 20, seconds: 3...9)) == start
            + #""waiting","number":61,"ahead":20,"wait_seconds":[3,9],"admitted_until":null,"#
            + #""queue_state":"open"}"#)
    #expect(
        try document(.admitted(number: 40, until: Sample.now)) == start
            + #""admitted","number":40,"ahead":0,"wait_seconds":null,"#
            + #""admitted_until":"\#(Sample.nowText)","queue_state":"open"}"#)
    #expect(
        try document(.over(number: 4)) == start
            + #""over","number":4,"ahead":null,"wait_seconds":null,"admitted_until":null,"#
            + #""queue_state":"open"}"#)
}

@Test func joiningMakesATicketOnce() throws {
    var client = Client()
    for (replay, header) in [(Replay.first, String?.none), (.replayed, "true")] {
        let received = try client.response(
            "POST", queue, to: .outcome(.ticket(Sample.ticketView(.lobby), replay)))
        #expect(received.status == 201)
        #expect(received["location"] == "\(queue)/\(Sample.ticketText)")
        #expect(received["idempotent-replayed"] == header)
        #expect(received["cache-control"] == "no-store")
    }
}

// MARK: the public

@Test func waitingRoomStateIsPubliclyCacheable() throws {
    var client = Client()
    client.key = nil
    func received(_ change: (inout QueueView) -> Void) throws -> Received {
        var view = Sample.queueView
        change(&view)
        return try client.response("GET", queue, to: .outcome(.queue(view)))
    }
    let open = try received { $0.prices = [PriceCount(amount: 4_500, remaining: 12)] }
    #expect(open["cache-control"] == "public, max-age=1")
    let commitment =
        String(repeating: "0", count: 31) + "1" + String(repeating: "0", count: 31) + "2"
    let start = #""serving":40,"joined":100,"rate_per_second":50,"remaining":12,"rejoin":false,"#
    #expect(
        open.body == #"{"state":"open",\#(start)"draw":{"commitment":"\#(commitment)"},"#
            + #""prices":[{"amount":4500,"remaining":12}]}"#)
    #expect(try received { $0.isSoldOut = true }.document?["state"]?.text == "sold_out")
    let closed = try received { view in
        view.draw?.beacon = DrawBeacon(chain: "c", round: 9)
        view.draw?.entries = LobbyView(
            count: 81_500, digest: Digest256(high: 0, low: 7), closedAt: Sample.now)
    }
    let draw = try #require(closed.document?["draw"])
    #expect(draw["beacon"]?["round"]?.integer == 9 && draw["beacon"]?["value"] == nil)
    #expect(draw["entries"]?.integer == 81_500 && draw["closed_at"]?.text == Sample.nowText)
    #expect(draw["entries_digest"]?.text?.hasSuffix("07") == true && draw["rests_on"] == nil)
    let drawn = try received { $0.draw?.secret = Digest256(high: 0, low: 3) }
    #expect(drawn.document?["draw"]?["secret"]?.text?.hasSuffix("03") == true)
}

@Test func malformedOrUnknownTicketIsNotFound() throws {
    var client = Client()
    for path in ["\(queue)/nothing", "/events/evt_x/queue/\(Sample.ticketText)"] {
        #expect(try client.refusal("GET", path)?.status == 404, "\(path)")
    }
    let missing = try client.response("POST", queue, to: .outcome(.refused(.notFound(.queue))))
    #expect(missing.document?["detail"]?.text?.contains("without a ticket") == true)
}

@Test func theListOfADrawHasALineForEachTicket() {
    let tickets = [TicketID(group: .first, shard: ShardID(3), bits: 7), Sample.ticket]
    let lines = DrawEntries(event: Sample.event, tickets: tickets, next: nil).lines
    let digests = tickets.map { Hex.encode(SHA256.digest(Array($0.text.utf8)).bytes) + "\n" }
    #expect(String(decoding: lines, as: UTF8.self) == digests.joined())
}

extension EventStreamTests {
    @Test func streamReportsTheNumberBeingServed() {
        func view(_ serving: UInt32, joined: Int) -> SeatMapView {
            var view = self.view(7)
            view.features.queue = QueueView(
                event: Sample.event, state: .open, isSoldOut: false, serving: serving,
                joined: joined, active: 1, ratePerSecond: 5, activeMax: 0, sessionSeconds: 600,
                remaining: 3, draw: nil)
            return view
        }
        func text(_ piece: [UInt8]?) -> String { String(decoding: piece ?? [], as: UTF8.self) }
        var stream = EventStream(view(1, joined: 4))
        #expect(text(stream.beginning(after: nil)).contains("event: queue\ndata: {"))
        #expect(text(stream.beginning(after: known(7))).contains(#""serving":1"#))
        // A new arrival doesn't matter to the buyers who are ahead.
        #expect(stream.advance(to: view(1, joined: 5)) == nil)
        let next = text(stream.advance(to: view(2, joined: 6)))
        #expect(next.hasPrefix("event: queue\n") && next.contains(#""serving":2"#))
        #expect(stream.advance(to: view(2, joined: 6)) == nil)
    }
}

/// A client that has cached the event must learn that it now has a waiting room.
@Test func eventShowsThatItHasAWaitingRoom() throws {
    var client = Client()
    var view = Sample.eventView()
    let before = try client.response(
        "GET", "/events/\(Sample.eventText)", to: .outcome(.event(view, .first)))
    view.needsTicket = true
    let known = [("If-None-Match", try #require(before["etag"]))]
    let answer = try client.response(
        "GET", "/events/\(Sample.eventText)", headers: known, to: .outcome(.event(view, .first)))
    #expect(answer.status == 200)
    #expect(answer.document?["waiting_room"] == .boolean(true))
}
