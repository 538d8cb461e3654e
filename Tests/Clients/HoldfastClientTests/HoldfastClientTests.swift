import Foundation
import Synchronization
import Testing

@testable import HoldfastClient

// Calls against a cluster that answers from a script.

/// Gives each request the next answer, and records the requests.
private final class Script: Sendable {
    private let state: Mutex<(answers: [WebAnswer?], requests: [HoldfastRequest])>
    private let now = Mutex(ContinuousClock.now)

    init(_ answers: [WebAnswer?]) { state = Mutex((answers, [])) }

    var requests: [HoldfastRequest] { state.withLock { $0.requests } }

    func client(timeLimit: Duration = .seconds(30)) -> HoldfastClient {
        HoldfastClient(
            nodes: ["http://a:1", "http://b:2/"].compactMap { URL(string: $0) }, key: "k-1",
            timeLimit: timeLimit,
            time: ClientClock(
                now: { self.now.withLock { $0 } },
                wait: { pause in self.now.withLock { $0 += pause } })
        ) { request in
            self.state.withLock { state in
                state.requests.append(request)
                return state.answers.isEmpty ? nil : state.answers.removeFirst()
            }
        }
    }
}

private func answer(_ status: Int, _ body: String = "") -> WebAnswer {
    WebAnswer(status: status, body: Data(body.utf8))
}

private let hold = #"""
    {"hold_id": "hold_1", "seat_ids": ["A-1"], "status": "held", "amount": 4500, "currency": "EUR",
     "expires_at": "2026-11-22T19:49:53.139Z", "revision": 7}
    """#

@Test func everyRequestPrefersStrictHandling() async throws {
    let script = Script([answer(201, hold)])
    _ = try await script.client().hold(["A-1"], of: "evt_1", for: "u", key: "k")
    #expect(script.requests.first?.headers["Prefer"] == "handling=strict")
}

@Test func aHoldIsRepeatedUnchangedUntilItIsAnswered() async throws {
    var redirect = answer(307)
    redirect.location = URL(string: "http://c:3")
    let script = Script([nil, redirect, answer(504), answer(201, hold)])
    let held = try await script.client().hold(["A-1"], of: "evt_1", for: "u/1", key: "once")
    #expect(held.id == "hold_1")
    #expect(held.seats == ["A-1"])
    #expect(abs(held.expiresAt.timeIntervalSince1970 - 1_795_376_993.139) < 0.001)
    let requests = script.requests
    #expect(
        requests.map(\.url.absoluteString)
            == ["http://a:1", "http://b:2", "http://c:3", "http://a:1"].map {
                $0 + "/events/evt_1/reservations"
            })
    #expect(Set(requests.map(\.body)).count == 1)
    #expect(String(decoding: requests[0].body ?? Data(), as: UTF8.self).contains("once"))
    #expect(requests.allSatisfy { $0.headers["Authorization"] == "Bearer k-1" })
}

@Test func ticketsAndNamesTravelBothWays() async throws {
    let order = #"""
        {"order_id": "ord_1", "seat_ids": ["A-1"], "status": "confirmed", "amount": 2000,
         "refunded": 0, "currency": "EUR", "moved_to": "ord_2", "holder": {"name": "Ann"},
         "seats": [{"seat_id": "A-1", "amount": 2000, "ticket_type": "child"}]}
        """#
    let script = Script([answer(201, hold), answer(200, order)])
    _ = try await script.client().hold(
        ["A-1"], of: "evt_1", for: "u-1", key: "once", tickets: ["A-1": "child"], reference: "b-7",
        metadata: ["club": "7"], holder: Holder(name: "Ann"))
    let rest = try await script.client().cancel("ord_1", refund: 0)
    let sent = script.requests.map { String(decoding: $0.body ?? Data(), as: UTF8.self) }
    for field in [
        #""tickets":{"A-1":"child"}"#, #""reference":"b-7""#, #""metadata":{"club":"7"}"#,
        #""holder":{"name":"Ann"}"#,
    ] { #expect(sent[0].contains(field)) }
    #expect(sent[1] == #"{"refund":0}"#)
    #expect(rest.pricedSeats?.map(\.ticketType) == ["child"])
    #expect(rest.movedTo == "ord_2")
    #expect(rest.holder == Holder(name: "Ann"))
}

@Test func aRefundCanNameItsPayment() async throws {
    let script = Script([answer(422)])
    _ = try? await script.client().refund("ord_1", amount: 5, paymentID: "pay_1", key: "k")
    #expect(script.requests.first?.body == Data(#"{"amount":5,"payment_id":"pay_1"}"#.utf8))
}

@Test func aWarningIsLoggedWithoutTheHoldsID() async throws {
    var warned = answer(200, hold)
    warned.warning = "second charge"
    let lines = Mutex([String]())
    var client = Script([warned]).client()
    client.onWarning = { line in lines.withLock { $0.append(line) } }
    _ = try await client.change("hold_1", fields: ChangeFields(), key: "k")
    #expect(lines.withLock { $0 } == ["Holdfast: PATCH /reservations/{id}: second charge"])
}

@Test func erasureGoesOnAfterAGroupFails() async throws {
    let script = Script([answer(200, #"{"groups": [0, 1]}"#), nil, answer(204)])
    let failure = await #expect(throws: GroupFailure.self) {
        try await script.client(timeLimit: .milliseconds(50)).erase("u")
    }
    #expect(failure?.group == 0)
    #expect(script.requests.last?.url.query == "group=1")
}

@Test func aRefusalIsThrownAtOnce() async throws {
    let problem = #"""
        {"code": "seats_unavailable", "status": 409, "detail": "Taken.",
         "conflicts": [{"seat_id": "A-1", "state": "held"}]}
        """#
    let script = Script([answer(409, problem)])
    let refusal = await #expect(throws: Problem.self) {
        try await script.client().hold(["A-1"], of: "evt_1", for: "u-1", key: "once")
    }
    #expect(refusal?.code == "seats_unavailable")
    #expect(refusal?.conflicts?.map(\.seat) == ["A-1"])
    #expect(script.requests.count == 1)
}

@Test(arguments: [nil, 2_500] as [Int64?])
func aCommitSendsTheExpectedAmountOnlyIfItHasOne(_ amount: Int64?) async throws {
    let changed = #"""
        {"code": "amount_changed", "status": 409, "detail": "", "amount": 4000, "currency": "EUR"}
        """#
    let script = Script([answer(409, changed)])
    let fields = PaymentFields(token: "tok_visa", expectedAmount: amount)
    let refusal = await #expect(throws: Problem.self) {
        try await script.client().pay(for: "hold_1", fields: fields, key: "k")
    }
    let sent = String(decoding: script.requests.first?.body ?? Data(), as: UTF8.self)
    #expect(sent.contains(#""expected_amount":2500"#) == (amount != nil))
    #expect(sent.contains("expected_amount") == (amount != nil))
    #expect(refusal?.amount == 4_000)
    #expect(refusal?.currency == "EUR")
}

/// After a lost answer, the caller must not be told that nothing was done.
@Test func anUnknownOutcomeIsNotReportedAsARefusal() async throws {
    let unavailable = #"{"code": "no_leader", "status": 503, "detail": "Nothing was done."}"#
    let refused = Script([answer(503, unavailable), answer(503, unavailable)])
    await #expect(throws: Problem.self) {
        try await refused.client(timeLimit: .milliseconds(50)).order("ord_1")
    }
    let open = Script([nil, answer(503, unavailable), answer(503, unavailable)])
    await #expect(throws: NoAnswer.self) {
        try await open.client(timeLimit: .milliseconds(150)).order("ord_1")
    }
}

@Test(arguments: [(429, "rate_limited"), (409, "idempotency_in_progress")])
func aRequestToWaitDoesNotSettleALostAnswer(_ status: Int, _ code: String) async throws {
    let wait = answer(status, #"{"code": "\#(code)", "status": \#(status), "detail": "Later."}"#)
    await #expect(throws: Problem.self) { try await Script([wait]).client().release("hold_1") }
    let script = Script([nil, wait, answer(204)])
    try await script.client().release("hold_1")
    #expect(script.requests.count == 3)
}

@Test func aRequestThatIsRepeatedAfterAnAnswerHasANewID() async throws {
    let wait = answer(409, #"{"code": "idempotency_in_progress", "status": 409, "detail": ""}"#)
    let script = Script([nil, wait, answer(504), answer(204), answer(204)])
    let client = script.client()
    for _ in 1...2 { try await client.release("hold_1") }
    let ids = script.requests.map { $0.headers["Holdfast-Call"] }
    #expect(ids.map(ids.firstIndex) == [0, 0, 2, 2, 4])
}

/// An answer as it arrives from an edge.
private func refusal(_ status: Int, afterLostAttempt: Bool = false) -> WebAnswer {
    let headers = afterLostAttempt ? [("Holdfast-Lost-Attempt", "true")] : []
    let body = #"{"code": "any", "status": \#(status), "detail": ""}"#
    return WebAnswer(HoldfastResponse(status: status, headers: headers, body: Data(body.utf8)))
}

@Test func aRefusedHoldSaysWhetherTheClientOrTheEdgeHasLostAnAttempt() async throws {
    let taken = refusal(409)
    for (answers, isLost) in [
        ([taken], false), ([refusal(503), taken], false), ([nil, taken], true),
        ([refusal(409, afterLostAttempt: true)], true),
        ([refusal(503, afterLostAttempt: true), taken], true),
    ] as [([WebAnswer?], Bool)] {
        let problem = await #expect(throws: Problem.self) {
            try await Script(answers).client().hold(["A-1"], of: "evt_1", for: "u", key: "k")
        }
        #expect(problem?.afterLostAnswer == isLost)
    }
}

@Test func equalRefusalsOfDifferentCallsAreEqual() async throws {
    var problems: [Problem?] = []
    for answers in [[refusal(409)], [nil, refusal(409)], [refusal(410)]] {
        problems.append(
            await #expect(throws: Problem.self) { try await Script(answers).client().order("o") })
    }
    #expect(problems[0]?.requestID != problems[1]?.requestID)
    #expect(problems[0] == problems[1] && problems[0] != problems[2] && Set(problems).count == 2)
}

@Test func anEdgesLostAttemptOrItsOwnErrorPageLeavesTheOutcomeUnknown() async throws {
    let lost = [429, 503].map { refusal($0, afterLostAttempt: true) }
    for first in lost + [answer(503, "<h1>")] {
        let client = Script([first, refusal(503)]).client(timeLimit: .milliseconds(50))
        await #expect(throws: NoAnswer.self) { try await client.release("hold_1") }
    }
}

@Test func eachRetryIsLoggedWithItsReasonAndTheRequestsID() async throws {
    var limited = answer(429, #"{"code": "rate_limited", "status": 429, "detail": ""}"#)
    (limited.limit, limited.retryAfter) = (#""holds-by-user";q=20;w=60"#, .seconds(3))
    var redirect = answer(307)
    redirect.location = URL(string: "http://a:1")
    let script = Script([nil, redirect, limited, limited, answer(204)])
    let lines = Mutex<[String]>([])
    var client = script.client()
    client.onWarning = { line in lines.withLock { $0.append(line) } }
    _ = try await client.call("DELETE", ["users", "ann", "personal-data"], query: ["q": "secret"])
    let ids = Set(script.requests.map { $0.headers["X-Request-Id"] })
    let id = try #require(ids.count == 1 ? ids.first ?? nil : nil)
    let limit = "429 rate_limited (limit holds-by-user: 20 per 60 s)"
    let reasons = [
        "http://a:1: no answer. Retrying in 0.1 s", "http://a:1: \(limit). Retrying now",
        "http://a:1: \(limit). Retrying in 3 s",
    ]
    let expected = reasons.map {
        "Holdfast: DELETE /users/{id}/personal-data: \($0) (request \(id))"
    }
    #expect(lines.withLock { $0 } == expected)
}

@Test func onRetryAlsoGetsRedirects() async throws {
    var redirect = answer(307)
    redirect.location = URL(string: "http://b:2")
    let retries = Mutex<[Retry]>([])
    var client = Script([redirect, answer(504), answer(204)]).client()
    client.onRetry = { retry in retries.withLock { $0.append(retry) } }
    try await client.release("hold_1")
    #expect(retries.withLock { $0.map(\.isRoutine) } == [true, false])
    #expect(retries.withLock { $0.map(\.wait) } == [.zero, .milliseconds(100)])
}

@Test(arguments: [nil, 404])
func anErrorNamesItsRequest(_ status: Int?) async throws {
    let script = Script([status.map { answer($0) }])
    let error = await #expect(throws: (any Error).self) {
        try await script.client(timeLimit: .milliseconds(50)).release("hold_1")
    }
    let id = try #require(script.requests.first?.headers["X-Request-Id"])
    #expect((error as? NoAnswer)?.requestID ?? (error as? Problem)?.requestID == id)
    #expect(error?.localizedDescription.hasSuffix("(request \(id))") == true)
}

@Test func eventsOfGroupsAreMergedUpToTheFirstPageEnd() async throws {
    func page(_ days: [Int], next: String) -> String {
        let events = days.map {
            #"{"event_id": "evt_\#($0)", "name": "Show", "currency": "EUR", "prices": {}, "#
                + #""starts_at": "2030-01-0\#($0)T20:00:00.000Z"}"#
        }
        return #"{"data": [\#(events.joined(separator: ","))], "next_cursor": \#(next)}"#
    }
    let script = Script([
        answer(200, #"{"groups": [0, 1, 2]}"#), answer(200, page([1, 6], next: #""a""#)),
        answer(200, page([3, 4], next: #""b""#)), answer(200, page([2, 5], next: "null")),
    ])
    let merged = try await script.client().events()
    #expect(merged.events.map(\.id) == ["evt_1", "evt_2", "evt_3", "evt_4"])
    #expect(merged.next == "b")
    #expect(script.requests.last?.url.query == "group=2")
}

@Test func pathsAndQueriesAreEscaped() async throws {
    let script = Script([
        answer(200, #"{"groups": [0]}"#), answer(200, #"{"data": [], "next_cursor": null}"#),
        answer(204),
    ])
    let page = try await script.client().events(named: "Café & Co")
    #expect(page.events.isEmpty)
    try await script.client().release("hold/1")
    #expect(
        script.requests.map(\.url.absoluteString) == [
            "http://a:1/groups", "http://a:1/events?q=Caf%C3%A9%20%26%20Co",
            "http://a:1/reservations/hold%2F1",
        ])
}

@Test func aRowHasLabelsObjectsAndAisles() throws {
    let json = #"{"id": "A", "seats": ["1", {"id": "2", "accessible": true}, null, {"id": "3"}]}"#
    let row: SeatMap.Row = try decoded(Data(json.utf8))
    #expect(row.seats.map { $0?.id } == ["1", "2", nil, "3"])
    #expect(row.seats.map { $0?.accessible } == [false, true, nil, false])
}
