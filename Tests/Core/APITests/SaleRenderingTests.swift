import HTTPProtocol
import Inventory
import NodeCore
import Primitives
import Testing

@testable import API

private let holds = "/events/\(Sample.eventText)/reservations"
private let hold = "/reservations/\(Sample.holdText)"
private let order = "/orders/\(Sample.orderText)"

@Test func sampleIDsMatchTheirTexts() {
    #expect(Sample.venue.text == Sample.venueText)
    #expect(Sample.event.text == Sample.eventText)
    #expect(Sample.hold.text == Sample.holdText)
    #expect(Sample.order.text == Sample.orderText)
    #expect(Sample.payment.text == Sample.paymentText)
    #expect(Sample.refund.text == Sample.refundText)
    #expect(Sample.layout.hashText == Sample.layoutHashText)
}

@Test func newHoldIsRenderedByteForByte() throws {
    let client = Client()
    let incoming = try client.incoming("POST", holds, headers: [("X-Request-Id", "r1")])
    var renderer = ResponseRenderer(client.configuration)
    let step = renderer.respond(
        to: incoming,
        with: Reply(
            id: RequestID(1), answer: .outcome(.hold(Sample.holdView(), .first)), freshAsOf: .zero),
        at: .zero)
    guard case .respond(let response) = step else {
        Issue.record("\(step)")
        return
    }
    let body = Sample.holdJSON("held")
    #expect(
        String(decoding: Client.wire(response), as: UTF8.self)
            == "HTTP/1.1 201 Created\r\nDate: Sun, 22 Nov 2026 10:35:30 GMT\r\n"
            + "Request-Id: r1\r\nContent-Type: application/json\r\nCache-Control: no-store\r\n"
            + "Location: /reservations/hold_001g0000000000000000000000006\r\n"
            + "Content-Length: \(body.utf8.count)\r\n\r\n" + body)
}

/// A replay shows the hold as it is now, unless it has ended.
@Test(arguments: [
    (HoldStatus.held, 201, "held", ""),
    (.paymentPending, 201, "payment_pending", ""),
    (.booked, 201, "booked", #","order_id":"ord_001g0000000000000000000000008""#),
    (.expired, 410, "hold_expired", ""), (.released, 410, "hold_released", ""),
])
func replayedHoldIsRenderedInEveryState(
    _ state: HoldStatus, _ status: Int, _ name: String, _ tail: String
) throws {
    var client = Client()
    let answer = try client.response(
        "POST", holds, to: .outcome(.hold(Sample.holdView(state), .replayed)))
    #expect(answer.status == status)
    if status == 201 {
        #expect(answer.body == Sample.holdJSON(name, tail: tail))
        #expect(answer["idempotent-replayed"] == "true")
        #expect(answer["location"] == hold)
    } else {
        #expect(answer.code == name)
        #expect(answer["content-type"] == "application/problem+json")
    }
}

@Test(arguments: [
    (HoldStatus.held, "held", ""), (.paymentPending, "payment_pending", ""),
    (.booked, "booked", #","order_id":"ord_001g0000000000000000000000008""#),
    (.expired, "expired", ""), (.released, "released", ""),
])
func aHoldIsReadInEveryState(_ state: HoldStatus, _ name: String, _ tail: String) throws {
    var client = Client()
    let answer = try client.response(
        "GET", hold, to: .outcome(.hold(Sample.holdView(state), .first)))
    #expect(answer.status == 200)
    #expect(answer.body == Sample.holdJSON(name, tail: tail))
    #expect(answer["cache-control"] == "no-store")
    #expect(answer["holdfast-revision"] == "9")
    #expect(answer["holdfast-staleness-ms"] == "12")
    #expect(answer["location"] == nil)
    #expect(answer["etag"] == nil)
}

@Test func amendedHoldIsRendered() throws {
    var client = Client()
    for (replay, replayed) in [(Replay.first, nil), (.replayed, "true" as String?)] {
        let answer = try client.response(
            "PATCH", hold, to: .outcome(.hold(Sample.holdView(.released), replay)))
        #expect(answer.status == 200)
        #expect(answer.body == Sample.holdJSON("released"))
        #expect(answer["idempotent-replayed"] == replayed)
    }
}

@Test func aReleaseHasNoContent() throws {
    var client = Client()
    let answer = try client.response("DELETE", hold, to: .outcome(.released))
    #expect(answer.status == 204)
    #expect(answer.body == "")
    #expect(answer["content-length"] == nil)
    #expect(answer["request-id"] != nil)
}

@Test func confirmedPurchaseIsRendered() throws {
    var client = Client()
    for (replay, replayed) in [(Replay.first, nil), (.replayed, "true" as String?)] {
        let answer = try client.response(
            "POST", hold + "/commit", to: .outcome(.order(Sample.orderView(), replay)))
        #expect(answer.status == 200)
        #expect(answer.body == Sample.orderJSON() + "}")
        #expect(answer["idempotent-replayed"] == replayed)
        #expect(answer["cache-control"] == "no-store")
    }
}

@Test func pendingPurchaseIsRenderedAs202() throws {
    var client = Client()
    let view = Sample.orderView(.pending, payments: [Sample.payment(Sample.payment, .pending)])
    let answer = try client.response("POST", hold + "/commit", to: .paymentPending(view))
    #expect(answer.status == 202)
    #expect(answer["location"] == order)
    #expect(answer["retry-after"] == "1")
    #expect(
        answer.body
            == Sample.orderJSON("pending", confirmedAt: "null", "pending")
            + #","payments":[\#(Sample.paymentJSON(Sample.paymentText, "pending"))]}"#)
}

@Test func anOrderNamesThePaymentThatDecided() throws {
    var client = Client()
    let declined = Sample.payment(Sample.payment, .declined)
    let paid = Sample.payment(Sample.secondPayment, .succeeded)
    let late = Sample.payment(Sample.payment, .cancelled)
    let both =
        #","payments":[\#(Sample.paymentJSON(Sample.paymentText, "declined")),"#
        + #"\#(Sample.paymentJSON(Sample.secondPaymentText, "succeeded")),"#
        + #"\#(Sample.paymentJSON(Sample.paymentText, "cancelled"))]}"#
    let answer = try client.response(
        "GET", order,
        to: .outcome(.order(Sample.orderView(payments: [declined, paid, late]), .first)))
    #expect(answer.status == 200)
    #expect(answer.body == Sample.orderJSON(payment: Sample.secondPaymentText) + both)
    #expect(answer["cache-control"] == "no-store")
    #expect(answer["holdfast-revision"] == "9")

    let failed = try client.response(
        "GET", order,
        to: .outcome(.order(Sample.orderView(.failed, payments: [declined]), .first)))
    #expect(
        failed.body
            == Sample.orderJSON("failed", confirmedAt: "null", "declined")
            + #","payments":[\#(Sample.paymentJSON(Sample.paymentText, "declined"))]}"#)
}

@Test func cancelledOrderIsRendered() throws {
    var client = Client()
    for (replay, replayed) in [(Replay.first, nil), (.replayed, "true" as String?)] {
        let answer = try client.response(
            "POST", order + "/cancel",
            to: .outcome(.order(Sample.orderView(.cancelled), replay)))
        #expect(answer.status == 200)
        #expect(
            answer.body
                == Sample.orderJSON("cancelled", confirmedAt: "null")
                + #","payments":[\#(Sample.paymentJSON())]}"#)
        #expect(answer["idempotent-replayed"] == replayed)
    }
}

@Test func usersOrdersAreRendered() throws {
    var client = Client()
    let one = Sample.orderJSON() + #","payments":[\#(Sample.paymentJSON())]}"#
    for (orders, data) in [([], ""), ([Sample.orderView(), Sample.orderView()], "\(one),\(one)")] {
        let answer = try client.response(
            "GET", "/users/u/orders", to: .orders(OrderPage(orders: orders, next: nil)))
        #expect(answer.status == 200)
        #expect(answer.body == #"{"data":[\#(data)],"next_cursor":null,"has_more":false}"#)
        #expect(answer["cache-control"] == "no-store")
    }
}

@Test func blockResultIsRendered() throws {
    var client = Client()
    let answer = try client.response(
        "POST", "/events/\(Sample.eventText)/blocks",
        to: .outcome(.blocked(event: Sample.event, revision: Revision(10))))
    #expect(answer.status == 200)
    #expect(answer.body == #"{"event_id":"\#(Sample.eventText)","revision":10}"#)
}

/// A provider repeats a webhook that is answered with an error.
@Test(arguments: [
    Outcome.done, .order(Sample.orderView(), .first), .refused(.notFound(.payment)),
    .refused(.holdExpired), .payment(Sample.paymentDetails(.declined), .replayed),
])
func aWebhookIsNeverAnsweredWithARefusal(_ outcome: Outcome) throws {
    let client = Client()
    let head = try Client.head("POST", "/payments/webhooks/simulated")
    guard
        case .admitted(let incoming, _) = RequestDecoder(client.configuration).admit(
            head, random: { 1 })
    else {
        Issue.record("refused")
        return
    }
    var renderer = ResponseRenderer(client.configuration)
    func answer(_ answer: Answer) throws -> Received {
        let reply = Reply(id: RequestID(1), answer: answer, freshAsOf: nil)
        let step = renderer.respond(to: incoming, with: reply, at: .zero)
        guard case .respond(let response) = step else { throw UnreadableResponse() }
        return try Client.receive(response)
    }
    let received = try answer(.outcome(outcome))
    #expect(received.status == 200)
    #expect(received.body == #"{"received":true}"#)
    #expect(try answer(.unavailable(.noLeader)).status == 503)
    #expect(try answer(.outcomeUnknown).status == 504)
    let hint = LeaderHint(leader: NodeID(1), term: Term(3))
    #expect(try answer(.notLeader(hint)).status == 503)
}
