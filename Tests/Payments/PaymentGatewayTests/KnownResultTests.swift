import HTTPProtocol
import PaymentProviders
import Primitives
import ProviderStandIns
import SystemIO
import TestSupport
import Testing

@testable import PaymentGateway

/// Which of the provider's events are passed on after a node was given the payment's result.
struct KnownResultTests {
    private let clock = ManualClock()
    private let provider: StubServer
    private let fixture: GatewayFixture

    init() throws {
        let loop = try makeLoop(.manual(clock))
        provider = try StubServer(loop: loop) {
            $0.path == "/v1/payment_intents"
                ? StubServer.intent("requires_payment_method") : .silence
        }
        fixture = try GatewayFixture(provider: provider.address, loop: loop) {
            $0.triesMax = 1
        }
    }

    private func awaitCalls(_ count: Int) throws {
        try fixture.iterate { provider.requests.count >= count }
    }

    private func event(_ status: String, id: String = "pi_1") -> String {
        #"{"id":"evt_\#(id)","type":"payment_intent.\#(status)","livemode":false,"data":"#
            + #"{"object":{"id":"\#(id)","object":"payment_intent","status":"\#(status)","#
            + #""amount":4500,"amount_received":4500,"currency":"eur","#
            + #""metadata":{"holdfast_attempt":"pay_1"}}}}"#
    }

    private func deliver(_ event: String, meanwhile: () throws -> Void = {}) throws {
        var headers = HeaderBlock()
        let signature = StripeSignature.header(
            Array(event.utf8), secrets: WebhookSecrets("whsec_1"), at: fixture.loop.instant.wall)
        headers.add("Stripe-Signature") { $0 += signature.utf8 }
        var status: UInt16?
        try fixture.send(.post, "/webhooks", event, headers: headers) { status = $0.status }
        try meanwhile()
        try fixture.iterate { status != nil }
        #expect(status == 200)
    }

    /// A node asks about the payment, and is given this status.
    private func report(_ status: String, id: String = "pi_1") throws {
        provider.answer = { _ in StubServer.intent(status, id: id) }
        _ = try fixture.call(.get, "/v1/payments?attempt_id=pay_1&payment_id=\(id)")
    }

    @Test(arguments: ["succeeded", "canceled"])
    func aWebhookAboutAReturnedResultCostsNoLookupAndNoNotice(status: String) throws {
        try report(status)
        let calls = provider.requests.count
        clock.advance(by: .seconds(1))
        try deliver(event(status))
        #expect(provider.requests.count == calls)
        #expect(fixture.notices.isEmpty)
    }

    @Test(arguments: [true, false])
    func aWebhookWaitsBrieflyForTheConfirmsAnswer(isAnswered: Bool) throws {
        try fixture.purchase()
        try awaitCalls(2)
        try deliver(event("succeeded")) {
            try fixture.iterate { fixture.gateway.earlyEvents.isInFlight("pi_1") }
            guard isAnswered else { return clock.advance(by: .seconds(1)) }
            provider.release(StubServer.intent("succeeded"))
        }
        #expect(fixture.notices == (isAnswered ? [] : ["succeeded"]))
    }

    /// Nodes don't ask again about a payment that has ended, so an answer is not enough.
    @Test(arguments: [("canceled", "pi_1"), ("succeeded", "pi_2")], [true, false])
    func aLateSuccessOrASecondChargeGetsOneNotice(
        first: (status: String, id: String), isReturned: Bool
    ) throws {
        try report(first.status, id: first.id)
        if isReturned { try report("succeeded") }
        for _ in 1...2 { try deliver(event("succeeded")) }
        #expect(fixture.notices == ["succeeded"])
    }

    @Test func aMuchLaterWebhookIsPassedOnForARestoredCluster() throws {
        try report("succeeded")
        clock.advance(by: .seconds(121))
        fixture.gateway.iterate(waitingAtMost: .zero)
        try deliver(event("succeeded"))
        #expect(fixture.notices == ["succeeded"])
    }

    @Test func aReviewSkipsReturnedResults() throws {
        try report("succeeded")
        let page = #"{"data":[\#(event("succeeded")),\#(event("succeeded", id: "pi_2"))]}"#
        provider.answer = { _ in .json(.ok, page) }
        clock.advance(by: .seconds(6))
        try fixture.iterate { !fixture.notices.isEmpty }
        #expect(fixture.nodes[0].requests.first?.json?["data"]?["payment_id"]?.text == "pi_2")
    }

    /// Another copy of the program may have told the next leader that the payment is cancelled.
    @Test func aSuccessAtRazorpayGetsOneNoticeAndNoLookup() throws {
        let loop = try makeLoop()
        let order =
            #"{"id":"order_1","entity":"order","status":"paid","amount":4500,"currency":"INR","#
            + #""receipt":"pay_1","notes":{"holdfast_attempt":"pay_1"}}"#
        let paid =
            #"{"id":"pay_x","entity":"payment","status":"captured","captured":true,"#
            + #""amount":4500,"currency":"INR","order_id":"order_1"}"#
        let razorpay = try StubServer(loop: loop) {
            .json(.ok, $0.path.hasSuffix("payments") ? #"{"items":[\#(paid)]}"# : order)
        }
        let fixture = try GatewayFixture(
            provider: razorpay.address, loop: loop,
            adapter: RazorpayAdapter(keyID: "k", keySecret: "s", webhookSecrets: [[1]]))
        let reply = try fixture.call(.post, "/v1/payments/order_1/confirm", "{}")
        #expect(reply.body?["status"]?.text == "succeeded")
        for type in ["payment.captured", "order.paid"] {
            let body = #"{"event":"\#(type)","payload":{"payment":{"entity":\#(paid)}}}"#
            let code = HMACSHA256.authenticate(Array(body.utf8), key: [1])
            var headers = HeaderBlock()
            headers.add("X-Razorpay-Signature") { $0 += Hex.encode(code).utf8 }
            #expect(try fixture.call(.post, "/webhooks", body, headers: headers).status == 200)
        }
        #expect(razorpay.requests.count { $0.path.contains("order_1") } == 2)
        #expect(fixture.notices == ["succeeded"])
    }
}
