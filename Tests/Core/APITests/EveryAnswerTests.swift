import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Raft
import Testing

@testable import API

// Headers that every answer has.

private let log = EventLogPage(
    layout: Sample.layout,
    rows: [EventLogRow(eventNumber: 1, at: .zero, owner: "root", action: .orderCancelled)],
    hasMore: true)

private let drawing = Drawing(
    venue: Sample.venueView().content.venue, hash: 1, document: Array(#"{"size":[1,1]}"#.utf8))

private let checkIn = CheckIn(at: .zero, gate: "North", scanID: nil)

private let verdicts: [ScanVerdict] = [
    .admitted(seat: "P-A-1", checkIn, ticketType: nil, holder: Annotations()),
    .alreadyAdmitted(seat: "P-A-1", checkIn), .cancelled(seat: "P-A-1"), .unknown,
]

private let attendance = Attendance(
    layout: Sample.layout, sections: [(2, 1, 0)], duplicates: [], voids: [])

private let tickets = TicketPage(
    layout: Sample.layout,
    tickets: Sample.orderView().tickets.map { TicketPage.Ticket(seat: $0, code: $1) }, next: 3)

/// The answers that the core may give to any request.
private let forAll: [Answer] = [
    .notLeader(LeaderHint(leader: NodeID(1), term: Term(7))), .unavailable(.noLeader),
    .unavailable(.stale(nil, max: .seconds(5))), .unavailable(.overloaded),
    .unavailable(.storageFull), .unavailable(.memoryFull),
    .outcomeUnknown, .outcome(.refused(.notFound(.event))),
]

private let reads: [(Endpoint, Answer)] = [
    (.readVenue, .outcome(.venue(Sample.venueView(), .first))),
    (.listVenues, .feature(.venues([Sample.venueView()], next: nil))),
    (.readShop, .outcome(.feature(.shop(.blank)))),
    (.readEvent, .outcome(.event(Sample.eventView(), .first))),
    (.listEvents, .events(EventPage(events: [Sample.eventView()], next: nil))),
    (.readSeatMap, .seatMap(Sample.seatMapView())), (.readLayout, .layout(Sample.layout)),
    (.readHold, .outcome(.hold(Sample.holdView(), .first))),
    (.readOrder, .outcome(.order(Sample.orderView(), .first))),
    (.listUserOrders, .orders(OrderPage(orders: [Sample.orderView()], next: nil))),
    (.searchOrders, .orders(OrderPage(orders: [Sample.orderView()], next: nil))),
    (.suggestSeats, .feature(.suggestedSeats(["P-A-1"]))),
    (.readEventTotals, .feature(.totals(EventTotals(event: Sample.orderView().event.content)))),
    (.listEventOrders, .eventOrders(Sample.eventOrders)),
    (.listEventPayments, .eventOrders(Sample.eventOrders)),
    (.readLedger, .feature(.ledger(LedgerPage(from: LedgerPosition(at: .zero), limit: 1)))),
    (.listOpenRefunds, .feature(.openRefunds(OpenRefundPage()))),
    (.listChanges, .changes(Sample.feedPage)),
    (.readQueue, .outcome(.queue(Sample.queueView))),
    (.readTicket, .outcome(.ticket(Sample.ticketView(.lobby), .first))),
    (.listAllotments, .feature(.allotments([Sample.allotment]))),
    (.listUserHolds, .holds([Sample.holdView()])),
    (.readSeatHistory, .feature(.seatHistory(Sample.seatHistory))),
    (.readEventLog, .feature(.eventLog(log))),
    (.listKeys, .feature(.keys([sampleKey], hasMore: true))),
    (.readDrawing, .outcome(.feature(.drawing(drawing)))),
    (.readWishes, .outcome(.wishes(.list(Sample.wishList)))),
    (.readWish, .outcome(.wishes(.wish(Sample.wish, .first)))),
    (.listOpenWishes, .feature(.openWishes([Sample.wish], next: 200))),
    (.readBallotHall, .feature(.ballotHall(Sample.ballotHall))),
    (.readAttendance, .feature(.attendance(attendance))),
    (.listTickets, .feature(.tickets(tickets))),
    (.searchTickets, .feature(.tickets(tickets))),
    (.readTicketEvent, .feature(.eventOfTicket(Sample.eventView()))),
]

private let writes: [(Endpoint, Answer)] = [
    (.createVenue, .outcome(.venue(Sample.venueView(), .first))),
    (.amendVenue, .outcome(.venue(Sample.venueView(), .first))),
    (.erasePersonalData, .outcome(.done)), (.letOut, .outcome(.done)),
    (
        .issueCertificate,
        .outcome(
            .feature(.certificate(CertificateID(beside: Sample.event, bits: 1), .zero, .first))
        )
    ),
    (.setDrawing, .outcome(.feature(.drawing(drawing)))),
    (.admitGuests, .outcome(.feature(.door(.verdict(verdicts[0]))))),
    (.admitGuests, .outcome(.feature(.door(.verdict(verdicts[1]))))),
    (.admitGuests, .outcome(.feature(.door(.verdicts(verdicts.map { ("code", $0) }))))),
    (.createEvent, .outcome(.event(Sample.eventView(), .first))),
    (.amendEvent, .outcome(.event(Sample.eventView(), .first))),
    (.setBlocked, .outcome(.blocked(event: Sample.event, revision: Revision(9)))),
    (.setQueue, .outcome(.queue(Sample.queueView))),
    (.setAllotment, .outcome(.allotment(Sample.allotment))),
    (.setWishes, .outcome(.wishes(.list(Sample.wishList)))), (.withdrawWish, .outcome(.released)),
    (.makeWish, .outcome(.wishes(.wish(Sample.wish, .replayed)))),
    (.reissueOrder, .outcome(.order(Sample.orderView(), .first))),
    (.bookOrders, .outcome(.orders([Sample.orderView()], .first))),
    (.resendTickets, .outcome(.done)),
    (.setShop, .outcome(.feature(.shop(.blank)))),
    (.refundOrder, .outcome(.order(Sample.orderView(), .first))),
    (.amendOrder, .outcome(.order(Sample.orderView(), .first))),
    (.joinQueue, .outcome(.ticket(Sample.ticketView(.lobby), .first))),
    (.hold, .outcome(.hold(Sample.holdView(), .replayed))),
    (.hold, .outcome(.hold(Sample.holdView(.expired), .replayed))),
    (.amendHold, .outcome(.hold(Sample.holdView(), .first))), (.releaseHold, .outcome(.released)),
    (.purchase, .outcome(.order(Sample.orderView(), .first))),
    (.purchase, .paymentPending(Sample.orderView(.pending))),
    (.purchase, .tokenMissing), (.purchase, .outcome(.refused(.noProvider))),
    (.payOutRefund, .outcome(.refused(.amountChanged(0, "EUR")))),
    (.purchase, .outcome(.refused(.amountChanged(-500, "EUR")))),
    (.settlePayment, .outcome(.order(Sample.orderView(), .first))),
    (.payOutRefund, .outcome(.paidOut(amount: 500, .first))),
    (
        .reportPayout,
        .outcome(
            .payout(
                PayoutView(status: .pending, amount: 5, currency: "EUR", otherPayouts: 0), .first))
    ),
    (.reportPayout, .outcome(.refused(.feature(.paymentDisputed)))),
    (.reportDispute, .outcome(.done)),
    (.reportDispute, .outcome(.feature(.disputeAbovePayment(500, "EUR")))),
    (.reportDispute, .outcome(.refused(.feature(.paidInCash)))),
    (.reportPayout, .outcome(.refused(.feature(.notSameMoney)))),
    (.payOutRefund, .outcome(.refused(.feature(.notSameMoney)))),
    (.revokeKey, .outcome(.done)),
    (.cancelOrder, .outcome(.order(Sample.orderView(.cancelled), .first))),
    (.webhook, .outcome(.payment(Sample.paymentDetails(.succeeded), .first))),
    (.transferLeadership, .outcome(.done)), (.flush, .outcome(.done)),
    (.beginSnapshot, .outcome(.done)), (.acceptLoss, .outcome(.done)),
    (.addMember, .outcome(.done)), (.removeMember, .outcome(.done)),
]

private func answer(_ endpoint: Endpoint, _ answer: Answer) throws -> Received {
    var client = Client()
    return try client.response(
        "\(endpoint.method)".uppercased(), sampleTarget(of: endpoint),
        headers: [("X-Request-Id", "r-7"), ("Idempotency-Key", "k")], to: answer)
}

/// Every answer of the core matches `GET /openapi.json` in status, code and every member.
@Test(arguments: Endpoint.allCases)
func everyAnswerIsAsDescribed(_ endpoint: Endpoint) throws {
    let document = try #require(Description.ordinary)
    var answers = (reads + writes).filter { $0.0 == endpoint }.map(\.1)
    if endpoint.route.isForLeader {
        answers += [.notLeader(LeaderHint(leader: NodeID(1), term: Term(7)))]
    }
    if endpoint.route.isRead { answers += [.unavailable(.noLeader), .unavailable(.overloaded)] }
    for said in answers {
        let received = try answer(endpoint, said)
        #expect(document.findings(received, of: endpoint) == [], "\(endpoint): \(said)")
    }
}

@Test(arguments: Endpoint.allCases)
func everyAnswerHasItsRequestID(_ endpoint: Endpoint) throws {
    let own = (reads + writes).filter { $0.0 == endpoint }.map(\.1)
    for said in own + forAll {
        let received = try answer(endpoint, said)
        #expect(received["request-id"] == "r-7", "\(endpoint): \(said)")
    }
}

/// Problems that are found before the core is asked.
@Test(arguments: Endpoint.allCases)
func everyProblemHasItsRequestID(_ endpoint: Endpoint) throws {
    var client = Client()
    let method = "\(endpoint.method)".uppercased()
    var refusals = 0
    for (key, target, type) in [
        ("nobody's", sampleTarget(of: endpoint), "application/json"),
        (Client.admin, sampleTarget(of: endpoint), "text/plain"),
        (Client.admin, sampleTarget(of: endpoint) + "/nowhere", "application/json"),
        (Client.admin, sampleTarget(of: endpoint) + "?consistency=perfect", "application/json"),
    ] {
        client.key = key
        let headers = [("X-Request-Id", "r-7"), ("Content-Type", type)]
        guard let refused = try client.refusal(method, target, headers: headers, "{") else {
            // Safe to skip: some calls need no key or body. Refusals are counted below.
            continue
        }
        #expect(refused["request-id"] == "r-7", "\(target)")
        refusals += 1
    }
    #expect(refusals > 0)
    let unasked = try client.refusal(
        "TRACE", sampleTarget(of: endpoint), headers: [("X-Request-Id", "r-7")])
    #expect(unasked?.status == 405)
    #expect(unasked?["request-id"] == "r-7")
}

/// Without a readable head the id is random.
@Test(arguments: HTTPParseError.allCases)
func everyParseErrorHasARequestID(_ error: HTTPParseError) throws {
    let refused = try Client.receive(
        RequestDecoder(Client.configuration).problemResponse(Problem(error), of: nil, random: { 1 })
    )
    #expect(refused["request-id"]?.isEmpty == false)
    #expect(refused["request-id"] == refused.document?["request_id"]?.text)
}

@Test func everyReadReportsItsStaleness() throws {
    // A stream is continuous, and each of its events has a revision.
    let streams: [Endpoint] = [.followEvent, .readCertificate]
    let others = Endpoint.allCases.filter { $0.route.isRead && !streams.contains($0) }
    #expect(Set(reads.map(\.0)) == Set(others))
    for (endpoint, found) in reads {
        #expect(try answer(endpoint, found)["holdfast-staleness-ms"] == "12", "\(endpoint)")
        let missing = try answer(endpoint, .outcome(.refused(.notFound(.event))))
        #expect(missing.status == 404 && missing["holdfast-staleness-ms"] == "12", "\(endpoint)")
    }
    for (endpoint, done) in writes {
        #expect(try answer(endpoint, done)["holdfast-staleness-ms"] == nil, "\(endpoint)")
    }
}

/// An answer that was fresh enough for the core may wait too long until it is rendered.
@Test func localReadNeverExceedsTheStalenessLimit() throws {
    var client = Client()
    for (endpoint, found) in reads where endpoint != .readSeatMap {
        for consistency in ["local", "linearizable"] {
            let path = sampleTarget(of: endpoint)
            let target = path + (path.contains("?") ? "&" : "?") + "consistency=\(consistency)"
            let last = try client.response("GET", target, to: found, staleness: .seconds(5))
            #expect(last.status == 200, "\(target)")
            let late = try client.response(
                "GET", target, to: found, staleness: Milliseconds(5_001))
            #expect(late.status == (consistency == "local" ? 503 : 200), "\(target)")
        }
    }
}
